"use strict";

// Pages through the days of a wide table: a week at a time, or as many days as fit.

const DAYS_PER_WEEK = 7;
const ALWAYS_FITTING_DAYS = 4; // these fit on any phone, and measuring the width would delay the first paint
const DAY_MILLISECONDS = 86_400_000;
const SWIPE_PIXELS = 40;
const ARROW_STEPS = { ArrowLeft: [0, -1], ArrowRight: [0, 1], ArrowUp: [-1, 0], ArrowDown: [1, 0] }; // rows, columns
const DATE_COLUMN_REM = 2.75;
const WEEKDAY_COLUMN_REM = 2;
const HOUR_COLUMN_REM = 3;

/** Returns pages of column indexes. Weeks count from the first date. Short weeks share a page, and long ones are split. */
function groupByWeek(dates, pageSize = DAYS_PER_WEEK) {
  const weeks = new Map();
  dates.forEach((date, column) => {
    const week = date ? Math.floor((Date.parse(date) - Date.parse(dates[0])) / DAY_MILLISECONDS / DAYS_PER_WEEK) : 0;
    weeks.set(week, [...(weeks.get(week) ?? []), column]);
  });
  const pages = [];
  for (const columns of weeks.values()) {
    const lastPage = pages[pages.length - 1];
    if (lastPage && lastPage.length + columns.length <= pageSize) lastPage.push(...columns);
    else for (let start = 0; start < columns.length; start += pageSize) pages.push(columns.slice(start, start + pageSize));
  }
  return pages;
}

function computePageSize(container, dates) {
  if (dates.length <= ALWAYS_FITTING_DAYS) return DAYS_PER_WEEK;
  const rem = parseFloat(getComputedStyle(document.documentElement).fontSize);
  const columnRem = dates.some(Boolean) ? DATE_COLUMN_REM : WEEKDAY_COLUMN_REM;
  const fittingColumns = Math.floor((container.clientWidth / rem - HOUR_COLUMN_REM) / columnRem);
  return Math.max(1, Math.min(fittingColumns, DAYS_PER_WEEK));
}

/** Makes `element` the only tab stop of a table (roving tabindex). */
function setTabStop(table, element) {
  for (const previous of table.querySelectorAll("[tabindex='0']")) previous.tabIndex = -1;
  if (element) element.tabIndex = 0;
}

const getFocusable = (cell) => (cell?.matches("[tabindex]") ? cell : cell?.querySelector("button"));

/**
 * Returns the focusable cell of a column that is nearest to `row`, because days can have different hours. It searches
 * above (`rowStep` -1), below (1), or in the same section of the table (0).
 */
function findNearestCell(table, row, column, rowStep) {
  const rows = rowStep
    ? [...table.rows].filter(({ rowIndex }) => Math.sign(rowIndex - row) === rowStep)
    : [...table.rows[row].parentElement.rows];
  rows.sort((a, b) => Math.abs(a.rowIndex - row) - Math.abs(b.rowIndex - row));
  return rows.map(({ cells }) => cells[column]).find(getFocusable);
}

/**
 * Adds paging by buttons and swipes to a table, and navigation by arrow keys. `days` has a `name` for each column, and a
 * `date` unless the column is a weekday. `container` limits the width. `onPageChange` receives the visible columns.
 */
class WeekPager {
  constructor(table, days, container, onPageChange) {
    const dates = days.map(({ date }) => date);
    this.pages = groupByWeek(dates, computePageSize(container, dates));
    this.days = days;
    this.pageIndex = 0;
    this.onPageChange = onPageChange;
    this.onShiftArrow = () => {}; // receives the previous and the next cell
    this.isSwipeBlocked = () => false;
    table.addEventListener("keydown", (event) => this.handleArrowKey(event, table));
    table.addEventListener("focusin", ({ target }) => setTabStop(table, target));
    this.label = document.createElement("b");
    this.label.setAttribute("role", "status");
    this.previousButton = this.createButton(-1, "‹", gettext("Earlier days"));
    this.nextButton = this.createButton(1, "›", gettext("Later days"));
    if (this.pages.length > 1) {
      const bar = Object.assign(document.createElement("div"), { className: "weeks" });
      bar.append(this.previousButton, this.label, this.nextButton);
      table.before(bar);
      this.listenToSwipes(table);
    }
    this.turnPage(0);
  }

  createButton(step, text, ariaLabel) {
    const button = Object.assign(document.createElement("button"), { type: "button", className: "quiet", textContent: text });
    button.setAttribute("aria-label", ariaLabel);
    button.addEventListener("click", () => this.turnPage(step));
    return button;
  }

  turnPage(step) {
    this.pageIndex = Math.max(0, Math.min(this.pageIndex + step, this.pages.length - 1));
    const columns = this.pages[this.pageIndex];
    const firstAndLast = new Set([columns[0], columns[columns.length - 1]].map((column) => this.days[column].name));
    this.label.textContent = [...firstAndLast].join(" – ");
    this.previousButton.disabled = this.pageIndex === 0;
    this.nextButton.disabled = this.pageIndex === this.pages.length - 1;
    this.onPageChange(columns);
  }

  /** Turns to the page that has the most of these days, or else to the first one. */
  showDays(names) {
    const counts = this.pages.map((columns) => columns.filter((column) => names.includes(this.days[column].name)).length);
    this.turnPage(counts.indexOf(Math.max(...counts)) - this.pageIndex);
  }

  handleArrowKey(event, table) {
    if (!ARROW_STEPS[event.key] || event.ctrlKey || event.altKey || event.metaKey) return;
    event.preventDefault();
    const [rowStep, columnStep] = ARROW_STEPS[event.key];
    const cell = event.target.closest("td, th");
    const [row, column] = [cell.parentElement.rowIndex, cell.cellIndex + columnStep];
    if (table.rows[row].cells[column]?.hidden) this.turnPage(columnStep);
    const nextCell = findNearestCell(table, row, column, rowStep);
    if (!nextCell) return;
    getFocusable(nextCell).focus();
    if (event.shiftKey && cell.isConnected) this.onShiftArrow(cell, nextCell); // turning the page may replace the cells
  }

  listenToSwipes(table) {
    let touchStart = null;
    table.classList.add("swiped");
    table.addEventListener("pointerdown", (event) => { touchStart = event.pointerType === "touch" && event.isPrimary ? event : null; });
    table.addEventListener("pointerup", ({ clientX, clientY }) => {
      if (!touchStart || this.isSwipeBlocked()) return;
      const dx = clientX - touchStart.clientX;
      const dy = clientY - touchStart.clientY;
      touchStart = null;
      if (Math.abs(dx) > SWIPE_PIXELS && Math.abs(dx) > 2 * Math.abs(dy)) this.turnPage(dx < 0 ? 1 : -1);
    });
  }
}
