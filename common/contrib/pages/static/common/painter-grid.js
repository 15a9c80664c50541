// The model and the rendering of the availability grid. It stores one state per quarter hour, and shows rows of 15, 30
// or 60 minutes. cells.py describes the values of the checkboxes.

const FREE = "free";
const MAYBE = "maybe";
const UNMARKED = "";
const PARTLY = "partly"; // a cell whose quarters differ
const QUARTER_BITS = [8, 4, 2, 1];
const FULL_HOUR_MASK = 15;
const STATE_LABELS = { [UNMARKED]: "", [FREE]: "", [MAYBE]: gettext(", if needed"), [PARTLY]: gettext(", in part") };

const getCellName = (value) => value.split("/")[0];

function formatOthersCount(count) {
  if (!count) return "";
  return count === "1" ? gettext(", 1 other") : interpolate(gettext(", %(count)s others"), { count });
}

/** Adds the minutes of a quarter to the label of its hour: 13:00 and 1 PM become 13:30 and 1:30 PM. */
function formatQuarter(hourLabel, quarter) {
  const minutes = 15 * (quarter % 4);
  return minutes ? hourLabel.replace(/(:\d\d)?( [AP]M)?$/, `:${minutes}$2`) : hourLabel;
}

/** Returns the states of the four quarters of a checkbox. A quarter that cannot be selected is null. */
function readCheckbox(checkbox) {
  if (!checkbox) return QUARTER_BITS.map(() => null);
  const selectable = Number(checkbox.dataset.quarters ?? FULL_HOUR_MASK);
  const [free = selectable, maybe = 0] = checkbox.value.split("/").slice(1).map(Number);
  return QUARTER_BITS.map((bit) => {
    if (!(selectable & bit)) return null;
    if (checkbox.checked && free & bit) return FREE;
    if (checkbox.checked && maybe & bit) return MAYBE;
    return UNMARKED;
  });
}

/** Returns the value of a cell with these states, or "" if it is unmarked. */
function formatCell(cellName, states) {
  const toMask = (state) => QUARTER_BITS.reduce((mask, bit, quarter) => (states[quarter] === state ? mask | bit : mask), 0);
  const free = toMask(FREE);
  const maybe = toMask(MAYBE);
  if (maybe) return `${cellName}/${free}/${maybe}`;
  if (free === FULL_HOUR_MASK) return cellName;
  return free ? `${cellName}/${free}` : "";
}

function writeCheckbox(checkbox, states) {
  const cellName = getCellName(checkbox.value);
  checkbox.checked = states.some(Boolean);
  checkbox.value = formatCell(cellName, states) || cellName;
}

class Grid {
  /** Moves the checkboxes into a hidden element of the form, so that `render` can replace them with paintable cells. */
  constructor(table, { hourRange }) {
    const rows = [...table.tBodies[0].rows];
    this.table = table;
    this.hourRange = hourRange; // the hours that are not collapsed, such as [7, 22]
    this.hourLabels = rows.map((row) => row.cells[0].textContent.trim());
    this.followsGap = rows.map((row) => row.classList.contains("after-gap"));
    this.checkboxes = rows.map((row) => [...row.cells].slice(1).map((cell) => cell.querySelector("input")));
    this.visibleColumns = this.checkboxes[0].map((_, column) => column);
    this.countOthers = () => 0; // receives the name of an hour's cell, and the minutes at which some of its quarters start
    this.readCheckboxes();
    const container = document.createElement("div");
    container.hidden = true;
    container.append(...this.checkboxes.flat().filter(Boolean));
    table.after(container);
    table.setAttribute("role", "grid");
    table.setAttribute("aria-multiselectable", "true");
    this.step = [4, 2, 1].find((step) => this.isUniform(step)); // quarters per row
  }

  /** Sets `states[quarter][column]` from the checkboxes. */
  readCheckboxes() {
    this.states = this.checkboxes.flatMap((checkboxes) => {
      const statesByColumn = checkboxes.map(readCheckbox);
      return QUARTER_BITS.map((_, quarter) => statesByColumn.map((states) => states[quarter]));
    });
  }

  writeCheckboxes() {
    this.checkboxes.forEach((checkboxes, hour) => checkboxes.forEach((checkbox, column) => {
      if (checkbox) writeCheckbox(checkbox, QUARTER_BITS.map((_, quarter) => this.states[4 * hour + quarter][column]));
    }));
  }

  /** Returns whether, with rows of `step` quarters, the quarters of each cell would have the same state. */
  isUniform(step) {
    return this.states.every((states, quarter) => {
      const firstOfRow = this.states[quarter - (quarter % step)];
      return states.every((state, column) => state === firstOfRow[column]);
    });
  }

  /** Returns the first hour to show and the exclusive last one: `hourRange`, extended to all marked hours. */
  getVisibleHours() {
    if (!this.hourRange) return [0, this.hourLabels.length];
    const isMarked = (hour) => this.states.slice(4 * hour, 4 * hour + 4).flat().some(Boolean);
    const markedHours = [...this.hourLabels.keys()].filter(isMarked);
    const [from, to] = this.hourRange;
    return [Math.min(from, ...markedHours), Math.max(to, ...markedHours.map((hour) => hour + 1))];
  }

  get lastPosition() {
    return { row: this.cells.length - 1, column: this.checkboxes[0].length - 1 };
  }

  getPosition(cell) {
    return { row: cell.parentElement.sectionRowIndex, column: cell.cellIndex - 1 };
  }

  /** Rebuilds the rows of the table and `cells[row][column]`. */
  render() {
    const body = document.createElement("tbody");
    const [from, to] = this.getVisibleHours();
    this.cells = [];
    body.className = `step-${this.step}`;
    let previousHour = null;
    for (let start = 4 * from; start < 4 * to; start += this.step) {
      const rowQuarters = Array.from({ length: this.step }, (_, offset) => start + offset);
      const firstQuarter = rowQuarters.find((quarter) => this.states[quarter].some((state) => state !== null));
      if (firstQuarter === undefined) continue; // the event starts or ends within this hour
      const row = body.insertRow();
      const hour = Math.floor(start / 4);
      const time = formatQuarter(this.hourLabels[hour], firstQuarter);
      const startsHour = hour !== previousHour;
      row.className = startsHour ? "hour" : "part";
      row.classList.toggle("after-gap", startsHour && this.followsGap[hour]);
      row.append(createHeaderCell(startsHour ? time : `:${15 * (firstQuarter % 4)}`, time, "row"));
      previousHour = hour;
      this.cells.push(this.checkboxes[hour].map((checkbox, column) => {
        const cell = row.insertCell();
        const quarters = rowQuarters.filter((quarter) => this.states[quarter][column] !== null);
        cell.setAttribute("role", "gridcell");
        cell.hidden = !this.visibleColumns.includes(column);
        if (quarters.length) cell.tabIndex = -1;
        const label = checkbox && formatQuarter(checkbox.getAttribute("aria-label"), quarters[0]);
        return { cell, column, checkbox, quarters, label };
      }));
    }
    this.table.tBodies[0].replaceWith(body);
    [...this.table.tHead.rows[0].cells].slice(1).forEach((header, column) => {
      header.hidden = !this.visibleColumns.includes(column);
    });
    this.updateCells();
  }

  /** Shows each cell's state, and the number of other participants who are free for all of it. */
  updateCells() {
    for (const { cell, column, checkbox, quarters, label } of this.cells.flat()) {
      if (!quarters.length || cell.hidden) continue; // `render` updates a cell when it becomes visible
      const minutes = quarters.map((quarter) => 15 * (quarter % 4));
      const others = String(this.countOthers(getCellName(checkbox.value), minutes) || "");
      const states = new Set(quarters.map((quarter) => this.states[quarter][column]));
      const state = states.size > 1 ? PARTLY : [...states][0];
      if (cell.dataset.cell === state && cell.dataset.others === others) continue;
      Object.assign(cell.dataset, { cell: state, others });
      cell.setAttribute("aria-selected", state !== UNMARKED);
      cell.setAttribute("aria-label", label + STATE_LABELS[state] + formatOthersCount(others));
    }
  }

  /** Resets the grid to `baseStates`, and sets the rectangle between two positions to `state`. */
  fill(baseStates, from, to, state, includeHidden = false) {
    const isBetween = (value, a, b) => Math.min(a, b) <= value && value <= Math.max(a, b);
    this.states = baseStates.map((states) => [...states]);
    this.cells.forEach((cells, row) => cells.forEach(({ cell, column, quarters }) => {
      if (cell.hidden && !includeHidden) return;
      if (!isBetween(row, from.row, to.row) || !isBetween(column, from.column, to.column)) return;
      for (const quarter of quarters) this.states[quarter][column] = state;
    }));
    this.updateCells();
  }

  /** Returns whether the whole rectangle between two positions has this state. */
  isFilled(from, to, state, includeHidden = false) {
    return this.cells.slice(from.row, to.row + 1)
      .flatMap((cells) => cells.slice(from.column, to.column + 1))
      .filter(({ cell }) => includeHidden || !cell.hidden)
      .every(({ column, quarters }) => quarters.every((quarter) => this.states[quarter][column] === state));
  }
}

/** Creates the header of a row or column, with a button that paints all of it. */
function createHeaderCell(text, ariaLabel, scope) {
  const header = document.createElement("th");
  header.scope = scope;
  const button = Object.assign(document.createElement("button"), { type: "button", textContent: text, tabIndex: -1 });
  if (text !== ariaLabel) button.setAttribute("aria-label", ariaLabel);
  header.append(button);
  return header;
}
