// The list of suggested times, from which the organizer can schedule the event.

import { DAY_MILLISECONDS, MINUTE_MILLISECONDS, createElement, sortNames, toIsoDate } from "../common/elements.js";
import { addIfNeededNames } from "./event-table.js";

const START_STEP_MILLISECONDS = 15 * MINUTE_MILLISECONDS;
const MAX_LIST_ITEMS = 4; // names or dates
const MAX_MISSING_NAMES = 10;
const { lang } = document.documentElement;
const listFormat = new Intl.ListFormat(lang.startsWith("en") ? "en-GB" : lang);
const selectedStarts = new Set(); // the starts that the organizer has selected, which are preserved when new answers arrive

/** Returns an option for each possible start within a suggestion. Without `minutes`, the meeting fills all of it. */
function renderStartOptions({ start, end, available, skipped, absences }, minutes, { getTimeFormatter, formatDayPrefix }) {
  const firstStart = Date.parse(start);
  const lastEnd = Date.parse(end);
  const formatTime = getTimeFormatter(firstStart, lastEnd);
  const duration = minutes ? minutes * MINUTE_MILLISECONDS : lastEnd - firstStart;
  const midnight = Date.parse(`${start.slice(0, 10)}T00:00${start.slice(19)}`);
  const options = [];
  for (let time = firstStart; time + duration <= lastEnd; time += START_STEP_MILLISECONDS) {
    const slot = [time, time + duration].map((timestamp) => new Date(timestamp).toISOString());
    // If a series starts after midnight, its dates move to the next day too.
    const moveDate = (date) => toIsoDate(Date.parse(date) + time - midnight);
    const skippedDates = skipped?.filter((date) => date > start).map(moveDate);
    const startLabel = formatDayPrefix(firstStart, time) + formatTime(time);
    const label = interpolate(gettext("%(start)s to %(end)s"), { start: startLabel, end: formatTime(time + duration) });
    const value = [...slot, ...(skippedDates ?? available)].join("/");
    const isSelected = selectedStarts.has(slot[0]);
    const getAbsences = () => Object.entries(absences ?? {}).map(([name, dates]) => [name, dates.map(moveDate)]);
    options.push(Object.assign(new Option(label, value, isSelected, isSelected), { getAbsences }));
  }
  return options;
}

/** Returns the button that schedules a suggestion, after a menu of its starts if it has several. */
function renderScheduleActions(options, title, isPrimary) {
  const select = createElement("select", {}, ...options);
  const button = createElement("button", { name: "slot", className: isPrimary ? "" : "quiet" }, gettext("Schedule"));
  select.setAttribute("aria-label", `${gettext("Start")}, ${title}`);
  button.setAttribute("aria-label", `${gettext("Schedule")}: ${title}`);
  select.addEventListener("change", () => {
    for (const { value, selected } of options) selectedStarts[selected ? "add" : "delete"](value.split("/")[0]);
  });
  button.addEventListener("click", () => {
    button.value = select.value; // a named menu would be sent with every button
    button.form.elements.absences.value = JSON.stringify(Object.fromEntries(select.selectedOptions[0].getAbsences()));
  });
  return createElement("div", { className: "actions" }, options.length > 1 ? select : "", button);
}

/** Describes who can attend. It only says "everyone" if the event has a quorum, and that many have answered. */
function formatAttendance({ available, missing }, hasQuorum) {
  const values = { count: available.length, name: available[0], names: formatShortList(sortNames(missing), MAX_MISSING_NAMES) };
  const areSeveral = available.length > 1;
  if (missing.length) {
    return interpolate(areSeveral ? gettext("%(count)s can come, but not %(names)s") : gettext("Only %(name)s can come"), values);
  }
  if (hasQuorum) return gettext("Everyone can come");
  if (available.length === 2) return gettext("Both people who answered can come");
  if (areSeveral) return interpolate(gettext("All %(count)s people who answered can come"), values);
  return interpolate(gettext("%(name)s can come. No one else has answered yet"), values);
}

/** Joins the first items of a list, and counts the rest. */
function formatShortList(items, maxItems = MAX_LIST_ITEMS) {
  const count = items.length - maxItems;
  if (count <= 0) return listFormat.format(items);
  return listFormat.format([...items.slice(0, maxItems), interpolate(gettext("%(count)s more"), { count })]);
}

/** Returns the interval of each meeting of a series, in minutes since the epoch. Its times are in the event's time zone. */
function listMeetings({ start, end, until, skipped }, repeat, parseEventTime) {
  const [firstDay, endDay] = [start, end].map((time) => Date.parse(time.slice(0, 10)));
  const getWeekOfMonth = (day) => Math.ceil(new Date(day).getUTCDate() / 7);
  const toMinutes = (day, time) => parseEventTime(toIsoDate(day) + time.slice(10, 16)) / MINUTE_MILLISECONDS;
  const step = (repeat === "fortnightly" ? 14 : 7) * DAY_MILLISECONDS;
  const meetings = [];
  for (let day = firstDay; day <= Date.parse(until); day += step) {
    const isSeriesDate = repeat !== "monthly" || getWeekOfMonth(day) === getWeekOfMonth(firstDay);
    if (isSeriesDate && !skipped.includes(toIsoDate(day))) meetings.push([toMinutes(day, start), toMinutes(day + endDay - firstDay, end)]);
  }
  return meetings;
}

function formatIfNeeded({ ifNeeded = [] }) {
  return formatShortList(sortNames(ifNeeded).map((name) => interpolate(gettext("%(name)s (if needed)"), { name })));
}

/** Returns lines about a series: who can attend, who only if needed, who is absent on which dates, and which dates are skipped. */
function formatSeriesDetails(series, participants, hasQuorum, formatEventDay) {
  const { start, skipped, meetings_count: meetingCount } = series;
  const absences = new Map(Object.entries(series.absences));
  const formatDates = (dates) => formatShortList(dates.map((date) => formatEventDay(date + start.slice(10, 16))));
  const missing = [...absences.keys()].filter((name) => absences.get(name).length === meetingCount);
  const available = participants.filter((name) => !missing.includes(name));
  const sometimesAbsent = sortNames(available)
    .filter((name) => absences.has(name))
    .map((name) => `${name} (${formatDates(absences.get(name))})`);
  const lines = [formatAttendance({ available, missing }, hasQuorum), formatIfNeeded(series)];
  if (sometimesAbsent.length) lines.push(interpolate(gettext("Not each time: %(names)s"), { names: formatShortList(sometimesAbsent) }));
  if (skipped.length) lines.push(interpolate(gettext("No meeting on %(days)s"), { days: formatDates(skipped) }));
  return lines;
}

/** Returns the nodes for a response of suggestion-service. `groupData` is the dataset of #group. */
export async function renderSuggestions(result, groupData, formatters) {
  const { areComplete: hasQuorum, isAboutDays: isAllDay, isAlone, hasUnsure: hasIfNeeded } = groupData;
  const { formatDay, formatEventDay, formatSlot, formatWeeklySlot, parseEventTime } = formatters;
  const { duration, repeat, attendees, optional_attendees: optionalAttendees = [] } = result;
  const participants = [...attendees, ...optionalAttendees];
  // Show the best suggestion, and all others that suit at least half of the participants. Times that suit only one
  // are omitted if there is a better one.
  const minCount = Math.max(participants.length / 2, Math.min(result.suggestions[0]?.available_count ?? 0, 2));
  const suggestions = result.suggestions.filter(({ available_count: count }, index) => index === 0 || count >= minCount);
  // For an event, `partial` stands for every kind of incomplete calendar, and names nobody.
  const calendarText = gettext("Someone’s calendar isn’t fully synced, which can block free times or hide appointments.");
  const calendarNote = result.calendars?.partial.length ? createElement("p", { className: "small" }, calendarText) : "";
  if (!suggestions.length) return [calendarNote, gettext("No time suits enough people yet.")];
  const listOccurrences = repeat ? (series) => listMeetings(series, repeat, parseEventTime) : undefined;
  if (hasIfNeeded) await addIfNeededNames(result, suggestions, listOccurrences);
  const canSchedule = Boolean(document.getElementById("agree"));

  const items = suggestions.map((suggestion, index) => {
    const title = repeat === "weekly" ? formatWeeklySlot(suggestion, duration) : formatSlot(suggestion, duration);
    const lines = repeat
      ? formatSeriesDetails(suggestion, participants, hasQuorum, formatEventDay)
      : [formatAttendance(suggestion, hasQuorum), formatIfNeeded(suggestion)];
    if (repeat === "weekly") lines.unshift(interpolate(gettext("From %(time)s"), { time: formatEventDay(suggestion.start.slice(0, 16)) }));
    const startsNow = !isAllDay && Date.parse(suggestion.start) <= Date.now() + START_STEP_MILLISECONDS;
    const [secondStart] = listOccurrences?.(suggestion)[1] ?? [];
    if (canSchedule && startsNow && secondStart) {
      const day = formatDay(secondStart * MINUTE_MILLISECONDS);
      lines.push(interpolate(gettext("Earlier times may work if you start on %(day)s"), { day }));
    }
    const description = createElement("span", {}, createElement("b", { textContent: title }));
    for (const line of lines.filter(Boolean)) {
      description.append(createElement("br"), createElement("span", { className: "small", textContent: line }));
    }
    const item = createElement("li", { className: suggestion.missing?.length === 0 ? "complete" : "" }, description);
    if (canSchedule) {
      const options = renderStartOptions(suggestion, isAllDay ? 0 : duration, formatters);
      item.append(renderScheduleActions(options, title, index === 0 && !isAlone));
    }
    return item;
  });
  const list = createElement("ol", { className: "rows" }, ...items);
  if (!canSchedule) return [calendarNote, list];
  // From these, the server learns whom the list has shown as free.
  const known = createElement("input", { type: "hidden", name: "known", value: participants.join("/") });
  return [calendarNote, list, known, createElement("input", { type: "hidden", name: "absences" })];
}
