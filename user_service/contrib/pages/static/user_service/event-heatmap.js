// The event's heat map: how many participants are available for all of each cell, and who.

import { MINUTE_MILLISECONDS, createElement, sortNames } from "../common/elements.js";
import { Attendance, countGroup, getCommonGroup } from "./event-attendance.js";
import { showOthersCounts } from "./event-answer.js";
import { renderParticipantTable } from "./event-table.js";

const COLOR_LEVELS = 9; // as in heat.css
let visibleDays = []; // preserves the page when new answers arrive

/** Describes who can come in a cell, which is a list of quarters. */
function formatCellAttendance(cell, attendance) {
  const group = getCommonGroup(cell);
  const [available, missing, ifNeeded] = [group, ~group, cell[0].ifNeeded].map((each) => attendance.toNames(each));
  const formatName = (name) => (ifNeeded.includes(name) ? interpolate(gettext("%(name)s (if needed)"), { name }) : name);
  const summary = available.length
    ? gettext("%(number)s of %(count)s who have answered can come: %(names)s.")
    : gettext("%(number)s of %(count)s who have answered can come.");
  const names = sortNames(available).map(formatName).join(", ");
  const sentences = [interpolate(summary, { number: available.length, count: attendance.names.length, names })];
  if (missing.length && available.length) {
    sentences.push(interpolate(gettext("Not: %(names)s."), { names: sortNames(missing).join(", ") }));
  }
  return sentences.join(" ");
}

/** Returns a key that sorts by the time of day. An hour that a clock change repeats follows its first occurrence. */
const getRowKey = ({ hour, isRepeated, minute }) => `${hour} ${Number(isRepeated)} ${minute}`;

/**
 * Arranges quarters in cells, with one column for each calendar day. A row starts at each full hour, and at each time at
 * which the poll's hours begin or an answer changes on any day. Everyone is therefore free for all of a cell or none of it.
 *
 * `columns` maps each date to its cells by row key. `rows` maps each row key, in order, to a quarter that starts the row.
 */
function layOutQuarters(quarters, isAllDay) {
  const startsRow = (quarter, index) => {
    const previous = quarters[index - 1];
    if (quarter.minute === "00" || previous?.end !== quarter.start) return true;
    return ["hour", "isRepeated", "free", "ifNeeded"].some((name) => quarter[name] !== previous[name]);
  };
  const getKey = isAllDay ? () => "" : getRowKey;
  const rows = new Map(quarters.filter(startsRow).map((quarter) => [getKey(quarter), quarter]));
  const columns = new Map();
  let cell;
  for (const quarter of quarters) {
    if (!columns.has(quarter.date)) columns.set(quarter.date, new Map());
    const [column, rowKey] = [columns.get(quarter.date), getKey(quarter)];
    if (rows.has(rowKey) && !column.has(rowKey)) {
      cell = [];
      column.set(rowKey, cell);
    }
    cell.push(quarter);
  }
  return { columns, rows: new Map([...rows].sort(([a], [b]) => (a < b ? -1 : 1))) };
}

function formatDate(date, options) {
  return new Intl.DateTimeFormat(document.documentElement.lang, { timeZone: "UTC", ...options }).format(new Date(date));
}

/** Returns the nodes of the heat map, for the result of `fetchIntervals`. `groupData` is the dataset of #group. */
export function renderHeatmap(intervals, groupData, { formatTimeRange, formatSlot, toLocalTime }) {
  const { isWeekly, isAboutDays: isAllDay, duration } = groupData;
  const attendance = new Attendance(intervals, toLocalTime);
  showOthersCounts(attendance);
  const bestQuarters = attendance.findBestQuarters(isAllDay ? 1 : Number(duration)); // a day's quarters are all alike
  const hint = isAllDay ? gettext("Tap a day to see who can come.") : gettext("Tap an hour to see who can come.");
  const details = createElement("p", { className: "details", textContent: hint });

  function renderCell(cell) {
    const count = countGroup(getCommonGroup(cell));
    const button = createElement("button", { type: "button", tabIndex: -1, textContent: count || "" });
    button.className = `h${Math.ceil((count / attendance.names.length) * COLOR_LEVELS)}`;
    button.classList.toggle("best", cell.some((quarter) => bestQuarters.has(quarter)));
    const [start, end] = [cell[0].start, cell[cell.length - 1].end].map((time) => new Date(time * MINUTE_MILLISECONDS).toISOString());
    const description = `${formatSlot({ start, end })} – ${formatCellAttendance(cell, attendance)}`;
    button.setAttribute("aria-label", description);
    for (const type of ["click", "mouseenter", "focus"]) {
      button.addEventListener(type, () => { details.textContent = description; });
    }
    return button;
  }

  function formatRowLabel({ start, isRepeated }) {
    if (isAllDay) return gettext("All day");
    const hour = formatTimeRange([start]).replace(/:00(?=\s)/, ""); // "6:00 PM" becomes "6 PM"
    return isRepeated ? interpolate(gettext("%(hour)s again"), { hour }) : hour;
  }

  const { columns, rows } = layOutQuarters(attendance.quarters, isAllDay);
  const days = [...columns].map(([date, cells]) => {
    const weekday = formatDate(date, { weekday: "short" });
    const dayAndMonth = formatDate(date, { day: "numeric", month: "short" });
    return { date, cells, weekday, dayAndMonth, name: `${weekday} ${dayAndMonth}` };
  });
  const headers = days.map(({ weekday, dayAndMonth }) => {
    const header = createElement("th", { scope: "col" }, weekday);
    if (!isWeekly) header.append(createElement("br"), dayAndMonth);
    return header;
  });
  const tableRows = [...rows.values()].map((quarter, index, all) => {
    const header = createElement("th", { scope: "row", textContent: formatRowLabel(quarter) });
    const row = createElement("tr", {}, header, ...days.map(() => createElement("td")));
    row.classList.toggle("after-gap", quarter.hour - all[index - 1]?.hour > 1);
    row.classList.toggle("part", [all[index - 1], all[index + 1]].some((other) => other?.hour === quarter.hour));
    return row;
  });
  const tableHead = createElement("thead", {}, createElement("tr", {}, createElement("td"), ...headers));
  const table = createElement("table", { className: "heat" }, tableHead, createElement("tbody", {}, ...tableRows));
  table.setAttribute("role", "grid");
  table.setAttribute("aria-labelledby", "can-meet");
  const wrapper = createElement("div", {}, table);
  if (isWeekly) {
    const textContent = interpolate(gettext("The week from %(day)s"), { day: days[0].name });
    wrapper.prepend(createElement("p", { className: "small", textContent }));
  }

  /** Shows these columns, and fills in their cells the first time. */
  function showColumns(visibleColumns) {
    visibleDays = visibleColumns.map((column) => pagerDays[column].name);
    for (const { cells } of table.rows) {
      [...cells].slice(1).forEach((cell, column) => { cell.hidden = !visibleColumns.includes(column); });
    }
    for (const column of visibleColumns) {
      [...rows.keys()].forEach((rowKey, rowIndex) => {
        const cell = tableRows[rowIndex].cells[column + 1];
        const quarters = days[column].cells.get(rowKey);
        if (quarters && !cell.hasChildNodes()) cell.append(renderCell(quarters));
      });
    }
    setTabStop(table, table.querySelector("td:not([hidden]) button"));
  }

  const previousDays = visibleDays; // the pager starts by showing the first page
  const pagerDays = isWeekly ? days.map(({ weekday }) => ({ name: weekday })) : days;
  const container = document.getElementById("overview") ?? document.getElementById("heatmap"); // a collapsed heat map has no width
  new WeekPager(table, pagerDays, container, showColumns).showDays(previousDays);
  document.getElementById("who").replaceChildren(renderParticipantTable(intervals, days, formatTimeRange));
  return [wrapper, details];
}
