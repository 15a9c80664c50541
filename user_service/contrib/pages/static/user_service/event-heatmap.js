// The event's heat map: how many participants are available in each hour, and who.

import { createElement, sortNames } from "../common/elements.js";
import { showOthersCounts } from "./event-response.js";
import { addIfNeededNames, renderParticipantTable, toEpochMinutes } from "./event-table.js";

const COLOR_LEVELS = 9; // as in heat.css
let visibleDays = []; // preserves the page when new responses arrive

function formatHourAttendance({ available, ifNeeded = [], partly = [], missing }, participantCount) {
  const formatName = (name) => (ifNeeded.includes(name) ? interpolate(gettext("%(name)s (if needed)"), { name }) : name);
  const summary = available.length
    ? gettext("%(number)s of %(count)s who have answered can come: %(names)s.")
    : gettext("%(number)s of %(count)s who have answered can come.");
  const names = sortNames(available).map(formatName).join(", ");
  const sentences = [interpolate(summary, { number: available.length, count: participantCount, names })];
  if (partly.length) {
    const entries = partly.map(({ email, minutes }) => interpolate(gettext("%(name)s (%(minutes)s minutes)"), { name: email, minutes }));
    sentences.push(interpolate(gettext("For a part of it: %(names)s."), { names: sortNames(entries).join(", ") }));
  }
  if (missing.length && available.length) {
    sentences.push(interpolate(gettext("Not: %(names)s."), { names: sortNames(missing).join(", ") }));
  }
  return sentences.join(" ");
}

/**
 * Arranges hours in one column for each calendar day.
 *
 * `columns` maps each date to its hours by row key. `rows` maps each row key, in order, to the hour that labels the row.
 * A row key is the hour of the day. An hour that repeats at the end of daylight saving time adds 0.5.
 */
function layOutHours(days) {
  const columns = new Map();
  const rows = new Map();
  const getMinutes = ({ start }) => start.slice(14, 16);
  for (const hour of days.flatMap(({ hours }) => hours)) {
    const hourOfDay = Number(hour.start.slice(11, 13)); // in the page's time zone
    const date = hour.start.slice(0, 10);
    if (!columns.has(date)) columns.set(date, new Map());
    const column = columns.get(date);
    const rowKey = column.has(hourOfDay) ? hourOfDay + 0.5 : hourOfDay;
    column.set(rowKey, hour);
    // An event may start at half past, so the earliest start labels the row.
    if (!rows.has(rowKey) || getMinutes(hour) < getMinutes(rows.get(rowKey))) rows.set(rowKey, hour);
  }
  return { columns, rows: new Map([...rows].sort(([a], [b]) => a - b)) };
}

/** Merges the hours of each day of an all-day event. They all have the same attendance. */
function mergeHours(days) {
  return days.map((day) => ({ ...day, hours: [{ ...day.hours[0], end: day.hours[day.hours.length - 1].end }] }));
}

function formatDate(date, options) {
  return new Intl.DateTimeFormat(document.documentElement.lang, { timeZone: "UTC", ...options }).format(new Date(date));
}

/** Returns the nodes for a heat map from availability-service. `groupData` is the dataset of #group. */
export async function renderHeatmap(heatmap, groupData, { formatTimeRange, formatSlot }) {
  const { isWeekly, isAboutDays: isAllDay, hasUnsure: hasIfNeeded } = groupData;
  if (isAllDay) heatmap.days = mergeHours(heatmap.days);
  const allHours = heatmap.days.flatMap(({ hours }) => hours);
  if (hasIfNeeded) await addIfNeededNames(heatmap, allHours);
  showOthersCounts(heatmap);
  const participantCount = heatmap.people_count;
  const hint = isAllDay ? gettext("Tap a day to see who can come.") : gettext("Tap an hour to see who can come.");
  const details = createElement("p", { className: "details", textContent: hint });

  // Hours rank by how long the meeting is possible in them, and then by attendance.
  const rank = (hour) => hour.quorum_minutes * (participantCount + 1) + hour.available_count;
  const bestRank = Math.max(1, ...allHours.map(rank));

  function renderHour(hour) {
    const textContent = `${hour.available_count || ""}${hour.partly?.length ? "+" : ""}`;
    const button = createElement("button", { type: "button", tabIndex: -1, textContent });
    button.className = `h${Math.ceil((hour.available_count / participantCount) * COLOR_LEVELS)}`;
    button.classList.toggle("best", rank(hour) === bestRank);
    const description = `${formatSlot(hour)} – ${formatHourAttendance(hour, participantCount)}`;
    button.setAttribute("aria-label", description);
    for (const type of ["click", "mouseenter", "focus"]) {
      button.addEventListener(type, () => { details.textContent = description; });
    }
    return button;
  }

  function formatRowLabel(rowKey, { start }) {
    // "6:00 PM" becomes "6 PM".
    const hour = isAllDay ? gettext("All day") : formatTimeRange([toEpochMinutes(start)]).replace(/:00(?=\s)/, "");
    return Number.isInteger(rowKey) ? hour : interpolate(gettext("%(hour)s again"), { hour });
  }

  const { columns, rows } = layOutHours(heatmap.days);
  const days = [...columns].map(([date, hours]) => {
    const weekday = formatDate(date, { weekday: "short" });
    const dayAndMonth = formatDate(date, { day: "numeric", month: "short" });
    return { date, hours, weekday, dayAndMonth, name: `${weekday} ${dayAndMonth}` };
  });
  const headers = days.map(({ weekday, dayAndMonth }) => {
    const header = createElement("th", { scope: "col" }, weekday);
    if (!isWeekly) header.append(createElement("br"), dayAndMonth);
    return header;
  });
  const tableRows = [...rows].map(([rowKey, hour], index) => {
    const header = createElement("th", { scope: "row", textContent: formatRowLabel(rowKey, hour) });
    const followsGap = index > 0 && !rows.has(Math.ceil(rowKey) - 1);
    return createElement("tr", { className: followsGap ? "after-gap" : "" }, header, ...days.map(() => createElement("td")));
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
        const hour = days[column].hours.get(rowKey);
        if (hour && !cell.hasChildNodes()) cell.append(renderHour(hour));
      });
    }
    setTabStop(table, table.querySelector("td:not([hidden]) button"));
  }

  const previousDays = visibleDays; // the pager starts by showing the first page
  const pagerDays = isWeekly ? days.map(({ weekday }) => ({ name: weekday })) : days;
  const container = document.getElementById("overview") ?? document.getElementById("heatmap"); // a collapsed heat map has no width
  new WeekPager(table, pagerDays, container, showColumns).showDays(previousDays);
  document.getElementById("who").replaceChildren(renderParticipantTable(heatmap, days, formatTimeRange));
  return [wrapper, details];
}
