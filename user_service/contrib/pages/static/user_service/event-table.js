// A table of each participant's availability by day, to print or to export as CSV.

import { MINUTE_MILLISECONDS, createElement, fetchJson, sortNames } from "../common/elements.js";

// Spreadsheets expect semicolons in locales with a decimal comma.
const CSV_DELIMITER = (0.5).toLocaleString(document.documentElement.lang).includes(",") ? ";" : ",";

const toEpochMinutes = (time) => Date.parse(time) / MINUTE_MILLISECONDS;

/**
 * Fetches the event's `quorum`, and intervals within the window of a query: the `hours` that the event offers and, by
 * participant, the `busy` times and `notPreferred`, which also includes the times marked "if needed".
 */
export async function fetchIntervals({ event, start, end, timezone, repeat }) {
  const body = JSON.stringify({ event, start, end, timezone, repeat }); // only the window of a series can be as long as a year
  const options = { method: "POST", headers: { "Content-Type": "application/json" }, body };
  const { event: quorum, hours, busy, if_needed: notPreferred = {} } = await fetchJson("/events/query", options);
  return { quorum, hours, busy: new Map(Object.entries(busy)), notPreferred: new Map(Object.entries(notPreferred)) };
}

/**
 * Sets `ifNeeded` on each slot: who can attend it, but only if needed. For a series, `listOccurrences` returns the slot's
 * interval on each date, in minutes since the epoch. One of these is enough to name a participant.
 */
export async function addIfNeededNames(result, slots, listOccurrences = ({ start, end }) => [[start, end].map(toEpochMinutes)]) {
  const { busy, notPreferred } = await fetchIntervals(result);
  const overlaps = (intervals, [start, end]) => intervals.some(([from, to]) => from < end && start < to);
  const isOnlyIfNeeded = (name, interval) => overlaps(notPreferred.get(name), interval) && !overlaps(busy.get(name), interval);
  for (const slot of slots) {
    const occurrences = listOccurrences(slot);
    slot.ifNeeded = [...notPreferred.keys()].filter((name) => occurrences.some((interval) => isOnlyIfNeeded(name, interval)));
  }
}

/** Quotes a field. An apostrophe prevents formula injection, also after anything that a spreadsheet may take for a delimiter. */
const formatCsvField = (text) => `"${text.replace(/(^|[,;|\t\r\n])(?=[=+\-@\t\r])/g, "$1'").replaceAll('"', '""')}"`;
const formatCsv = (rows) => rows.map((fields) => `${fields.map(formatCsvField).join(CSV_DELIMITER)}\r\n`).join("");

function subtractIntervals(intervals, removed) {
  let remaining = intervals;
  for (const [from, to] of removed) {
    remaining = remaining
      .flatMap(([start, end]) => [[start, Math.min(end, from)], [Math.max(start, to), end]])
      .filter(([start, end]) => start < end);
  }
  return remaining;
}

/** Describes when a participant is available within the `hours` of one day. */
function formatDayAvailability(hours, busy, notPreferred, formatTimeRange) {
  const free = subtractIntervals(hours, busy);
  const preferred = subtractIntervals(hours, notPreferred);
  const coversAllHours = (intervals) => String(intervals) === String(hours);
  if (coversAllHours(preferred)) return gettext("yes");
  if (!preferred.length && coversAllHours(free)) return gettext("if needed");
  const formatIfNeeded = (interval) => interpolate(gettext("%(name)s (if needed)"), { name: formatTimeRange(interval) });
  return [...preferred.map(formatTimeRange), ...subtractIntervals(free, preferred).map(formatIfNeeded)].join(", ");
}

/** Returns one table for each week, with one row for each participant. */
function renderWeekTables({ hours, busy, notPreferred }, days, formatTimeRange) {
  const participants = sortNames(busy.keys());

  /** Returns the texts of a day's column, in the order of `participants`. */
  function formatColumn(day) {
    const quarters = [...day.cells.values()].flat();
    const [dayStart, dayEnd] = [quarters[0].start, quarters[quarters.length - 1].end];
    const withinDay = (intervals) => intervals.filter(([start, end]) => start < dayEnd && dayStart < end);
    const dayHours = withinDay(hours).map(([start, end]) => [Math.max(start, dayStart), Math.min(end, dayEnd)]);
    return participants.map((name) => {
      const notPreferredTimes = notPreferred.get(name) ?? busy.get(name);
      return formatDayAvailability(dayHours, withinDay(busy.get(name)), withinDay(notPreferredTimes), formatTimeRange);
    });
  }

  return groupByWeek(days.map(({ date }) => date)).map((columnIndexes) => {
    const week = columnIndexes.map((index) => days[index]);
    const titles = [gettext("Name"), ...week.map(({ name }) => name)];
    const headers = titles.map((title) => createElement("th", { scope: "col", textContent: title }));
    const columns = week.map(formatColumn);
    const rows = participants.map((name, index) => {
      const cells = columns.map((texts) => createElement("td", { textContent: texts[index] }));
      return createElement("tr", {}, createElement("th", { scope: "row", textContent: name }), ...cells);
    });
    const tableHead = createElement("thead", {}, createElement("tr", {}, ...headers));
    return createElement("table", {}, tableHead, createElement("tbody", {}, ...rows));
  });
}

function renderActions(tables) {
  const printButton = createElement("button", { type: "button", className: "quiet", textContent: gettext("Print") });
  printButton.addEventListener("click", () => window.print());
  const download = `${document.getElementById("group").dataset.title}.csv`;
  const csvLink = createElement("a", { className: "button quiet", textContent: gettext("Save as CSV"), href: "#", download });
  csvLink.addEventListener("click", () => {
    const rows = tables.flatMap((table) => [...table.rows]).map(({ cells }) => [...cells].map(({ textContent }) => textContent));
    const csv = `\uFEFF${formatCsv(rows)}`; // Excel needs the byte order mark to detect UTF-8
    csvLink.href = `data:text/csv;charset=utf-8,${encodeURIComponent(csv)}`;
  }, { once: true });
  return createElement("p", { className: "actions" }, printButton, csvLink);
}

/** Returns a <details> element that renders the tables when it is first opened. `days` are the columns of the heat map. */
export function renderParticipantTable(intervals, days, formatTimeRange) {
  const details = createElement("details", { className: "who" }, createElement("summary", { textContent: gettext("Table of all answers") }));
  details.addEventListener("toggle", () => {
    const tables = renderWeekTables(intervals, days, formatTimeRange);
    details.append(renderActions(tables), createElement("div", { className: "scroll" }, ...tables));
  }, { once: true });
  details.open = Boolean(document.querySelector(".who[open]")); // it may replace one that is open
  return details;
}
