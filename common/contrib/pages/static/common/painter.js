// Turns a table of checkboxes, which works without JavaScript, into a grid that can be painted.

for (const root of document.querySelectorAll("[data-painter]")) initPainter(root);

function initPainter(root) {
  const table = root.querySelector("table");
  const form = root.closest("form");
  const undoButton = form.querySelector("[data-undo]");
  const paintButton = form.querySelector("[data-paint]");
  const earlierButton = form.querySelector("[data-earlier]");
  const laterButton = form.querySelector("[data-later]");
  const grid = new Grid(table, { hourRange: root.dataset.hours?.split("-").map(Number) });
  const undoStack = [];
  const getBrush = () => form.querySelector("[name=painter-brush]:checked")?.value ?? FREE;
  /** Returns the brush, or UNMARKED if the rectangle is already filled with it. */
  const getToggledState = (from, to, includeHidden) => (grid.isFilled(from, to, getBrush(), includeHidden) ? UNMARKED : getBrush());

  // Strokes. A stroke sets the rectangle between its first and its current cell to one state.

  let stroke = null;

  function beginStroke(from, state) {
    finishStroke();
    stroke = { from, state, previousStates: grid.states };
    extendStroke(from);
  }

  function extendStroke(to, includeHidden) {
    grid.fill(stroke.previousStates, stroke.from, to, stroke.state, includeHidden);
  }

  function finishStroke() {
    if (stroke && JSON.stringify(stroke.previousStates) !== JSON.stringify(grid.states)) undoStack.push(stroke.previousStates);
    stroke = null;
    grid.writeCheckboxes();
    undoButton.disabled = !undoStack.length;
    if (root.querySelector("[type=checkbox]:checked")) hideEmptyGridWarnings();
    root.dispatchEvent(new Event("input", { bubbles: true }));
  }

  function hideEmptyGridWarnings() {
    const previousTop = root.getBoundingClientRect().top;
    for (const warning of document.querySelectorAll("[data-until-marked]")) warning.hidden = true;
    scrollBy(0, root.getBoundingClientRect().top - previousTop); // keep the grid under the pointer
  }

  function fill(from, to, state = getToggledState(from, to), includeHidden = false) {
    beginStroke(from, state);
    extendStroke(to, includeHidden);
    finishStroke();
  }

  function restore(states) {
    if (states) grid.states = states;
    stroke = null;
    grid.updateCells();
    finishStroke();
  }

  const toggleCell = (cell) => fill(grid.getPosition(cell), grid.getPosition(cell));
  table.addEventListener("click", ({ target, detail }) => {
    // Assistive technology may send a click without pointer events. Any other click has already painted.
    if (!detail && target.matches("td[tabindex]")) toggleCell(target);
    const header = target.closest("th");
    if (!header) return;
    const { row, column } = grid.getPosition(header);
    if (header.scope === "col") fill({ row: 0, column }, { row: grid.lastPosition.row, column });
    else fill({ row, column: 0 }, { row, column: grid.lastPosition.column });
  });

  // Space toggles a cell. Shift with the arrow keys paints a stroke.
  table.addEventListener("keydown", (event) => {
    if (event.key !== " " || !event.target.matches("td")) return;
    event.preventDefault();
    toggleCell(event.target);
  });
  document.addEventListener("keyup", (event) => { if (event.key === "Shift" && stroke) finishStroke(); });

  function showCounts(countOthers) {
    grid.countOthers = countOthers;
    grid.updateCells();
  }

  /** Shows a Map from the name of each cell to its states. Returns false, and does nothing, during a stroke. */
  function setCells(cells, { isUndoable = false } = {}) {
    if (stroke) return false;
    const previousStates = grid.states;
    for (const checkbox of grid.checkboxes.flat().filter(Boolean)) writeCheckbox(checkbox, cells.get(getCellName(checkbox.value)));
    grid.readCheckboxes();
    grid.updateCells();
    if (!isUndoable) undoStack.length = 0;
    else if (String(previousStates) !== String(grid.states)) undoStack.push(previousStates);
    undoButton.disabled = !undoStack.length;
    return true;
  }

  function render() {
    grid.render();
    const cells = grid.cells.flat().filter(({ cell, quarters }) => quarters.length && !cell.hidden).map(({ cell }) => cell);
    setTabStop(table, cells.find((cell) => cell.dataset.cell) ?? cells[0]);
    const [from, to] = grid.getVisibleHours();
    earlierButton.hidden = from === 0;
    laterButton.hidden = to === grid.hourLabels.length;
  }

  // The toolbars.

  function undo() {
    if (stroke) finishStroke();
    restore(undoStack.pop());
  }

  form.addEventListener("keydown", (event) => {
    const isUndoShortcut = event.key === "z" && !event.shiftKey && (event.ctrlKey || event.metaKey);
    if (!isUndoShortcut || event.target.matches("input, select, textarea")) return;
    event.preventDefault();
    undo();
  });
  undoButton.addEventListener("click", undo);

  const isPaintMode = () => paintButton.getAttribute("aria-pressed") === "true";
  paintButton.addEventListener("click", () => {
    paintButton.setAttribute("aria-pressed", !isPaintMode());
    table.classList.toggle("painting", isPaintMode());
  });
  earlierButton.addEventListener("click", () => {
    grid.hourRange[0] = 0;
    render();
  });
  laterButton.addEventListener("click", () => {
    grid.hourRange[1] = grid.hourLabels.length;
    render();
  });

  const getRow = (hour) => (hour - grid.getVisibleHours()[0]) * 4 / grid.step;
  for (const button of form.querySelectorAll("[data-fill]")) {
    button.addEventListener("click", () => {
      if (button.dataset.only) { // columns and hours, such as "0-4 9-17"
        const [[firstColumn, lastColumn], [startHour, endHour]] = button.dataset.only.split(" ").map((range) => range.split("-").map(Number));
        fill({ row: getRow(startHour), column: firstColumn }, { row: getRow(endHour) - 1, column: lastColumn }, FREE, true);
        return;
      }
      const first = { row: 0, column: 0 };
      const state = button.dataset.fill === "all" ? getToggledState(first, grid.lastPosition, true) : UNMARKED;
      fill(first, grid.lastPosition, state, true);
      markSeen(headers.keys()); // the button also applies to days on other pages
    });
  }

  const stepSelect = form.querySelector("[name=painter-step]");
  if (stepSelect) {
    stepSelect.value = 15 * grid.step;
    stepSelect.addEventListener("change", () => {
      grid.step = Number(stepSelect.value) / 15;
      render();
    });
  }

  // Paging. The `asked` inputs submit the hours that the participant has seen: days that were never shown stay unanswered.

  const headers = [...table.tHead.rows[0].cells].slice(1);
  const days = headers.map(({ dataset: { date, name }, textContent }) => ({ date, name: name ?? textContent }));
  const seenInputs = headers.map((header) => [...header.querySelectorAll("[name=asked]")]);
  function markAllUnseen() {
    for (const input of seenInputs.flat()) input.disabled = true;
  }
  markAllUnseen();
  function markSeen(columns) {
    for (const input of [...columns].flatMap((column) => seenInputs[column])) input.disabled = false;
  }
  // Applying the weekly availability covers all days.
  form.addEventListener("click", ({ target }) => {
    if (["week", "confirmed_week"].includes(target.name)) markSeen(headers.keys());
  });
  for (const header of headers) {
    const clickableHeader = createHeaderCell("", "", "col");
    Object.assign(clickableHeader.dataset, header.dataset);
    clickableHeader.firstChild.append(...header.childNodes);
    header.replaceWith(clickableHeader);
  }
  root.style.overflow = "visible"; // headers cannot stick inside a scroll container, and paging makes it unnecessary
  const container = root.closest("details") ?? root; // a collapsed grid has no width
  const pager = new WeekPager(table, days, container, (columns) => {
    markSeen(columns);
    grid.visibleColumns = columns;
    render();
  });
  pager.onShiftArrow = (cell, nextCell) => {
    if (!cell.matches("td") || !nextCell.matches("td")) return;
    if (!stroke) beginStroke(grid.getPosition(cell), cell.dataset.cell === getBrush() ? getBrush() : UNMARKED);
    extendStroke(grid.getPosition(nextCell));
  };

  /** Opens the grid on the page with this date if that has a mark, or else on the page with the latest mark. */
  function openAtMark(date) {
    const isMarked = (column) => grid.states.some((states) => states[column]);
    const markedPages = pager.pages.filter((columns) => columns.some(isMarked));
    const page = markedPages.find((columns) => columns.some((column) => days[column].date === date)) ?? markedPages.pop();
    markAllUnseen();
    pager.turnPage(Math.max(0, pager.pages.indexOf(page)) - pager.pageIndex);
  }
  root.painter = { setCells, showCounts, openAtMark };

  for (const element of form.querySelectorAll("[data-scripted], [data-plain]")) element.hidden = element.matches("[data-plain]");
  if (!root.hasAttribute("data-maybe")) form.querySelector("[data-brushes]").hidden = true;
  const painter = {
    begin(cell) {
      const position = grid.getPosition(cell);
      beginStroke(position, getToggledState(position, position));
    },
    paint: (cell) => extendStroke(grid.getPosition(cell)),
    finish: finishStroke,
    cancel: () => restore(stroke?.previousStates),
  };
  const hint = form.querySelector("[data-how]");
  listenToPointers(table, form.querySelector(".painter-bar"), painter, { pager, isPaintMode, hint, paintButton });
}
