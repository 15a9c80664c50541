// The group's availability: fetches the suggestions and the participants' times, and renders them.

import { DAY_MILLISECONDS, MINUTE_MILLISECONDS, fetchJson } from "../common/elements.js";
import { renderSuggestions } from "./event-best.js";
import { renderHeatmap } from "./event-heatmap.js";
import { fetchPage } from "./event-tab.js";
import { fetchIntervals } from "./event-table.js";

const latestLoads = new Map(); // by the id of their section

/** Parses a time zone's transitions: [minutes since the epoch, UTC offset in minutes, abbreviation]. */
const parseTransitions = (transitions) => transitions.map(([since, offset, abbreviation]) => (
  { since: since * MINUTE_MILLISECONDS, offset: offset * MINUTE_MILLISECONDS, abbreviation }
));

const findTransition = (time, transitions) => transitions.filter(({ since }) => since <= time).pop() ?? transitions[0];

/** Returns the timestamp of a local time, such as `2030-01-08T10:00`. If that occurs twice, the first one counts. */
function fromLocal(localTime, transitions) {
  const wallTime = Date.parse(`${localTime}Z`);
  const hasBegun = ({ since, offset }) => since + Math.max(offset, findTransition(since - 1, transitions).offset) <= wallTime;
  const transition = transitions.filter(hasBegun).pop() ?? transitions[0];
  return wallTime - transition.offset;
}

/**
 * Returns functions that format times in the page's time zone. The server supplies the UTC offsets, because the time zone
 * data of browsers is often out of date. `Intl` therefore only ever formats UTC here.
 */
function createFormatters({ zone, eventZone, clocks, isAboutDays: isAllDay }) {
  const transitionsByZone = JSON.parse(clocks);
  const pageTransitions = parseTransitions(transitionsByZone[zone]);
  const eventTransitions = parseTransitions(transitionsByZone[eventZone]);
  const getTransition = (time) => findTransition(time, pageTransitions);
  const toLocal = (time) => Number(time) + getTransition(time).offset;
  const createFormatter = (options) => {
    const format = new Intl.DateTimeFormat(document.documentElement.lang, { timeZone: "UTC", ...options });
    return (time) => format.format(toLocal(time));
  };
  const formatDay = createFormatter({ weekday: "short", day: "numeric", month: "short" });
  const formatWeekday = createFormatter({ weekday: "long" });
  const formatTime = createFormatter({ timeStyle: "short" });
  const formatTimeWithZone = (time) => `${formatTime(time)} ${getTransition(time).abbreviation}`;
  const isSameDay = (first, second) => formatDay(first) === formatDay(second);
  const isWholeDay = (start, end) => isAllDay || (end - start >= DAY_MILLISECONDS && toLocal(start) % DAY_MILLISECONDS === 0);

  /** Returns the formatter for times within an interval. It names the zone if the offset changes in between. */
  function getTimeFormatter(start, end) {
    return getTransition(start).offset === getTransition(end).offset ? formatTime : formatTimeWithZone;
  }

  /** Returns the day to put before `time`, unless that is on the same day as `start`. */
  function formatDayPrefix(start, time) {
    return isSameDay(start, time) ? "" : `${formatDay(time)}, `;
  }

  /** Formats a slot. If it is longer than the meeting's `minutes`, it is the range from which a start is chosen. */
  function formatSlot(slot, minutes = Infinity) {
    const [start, end] = [slot.start, slot.end].map(Date.parse);
    if (isWholeDay(start, end)) return formatDay(start);
    const formatBound = getTimeFormatter(start, end);
    const formatWithDay = (time) => `${formatDay(time)}, ${formatBound(time)}`;
    const endLabel = isSameDay(start, end - 1) ? formatBound(end) : formatWithDay(end);
    if (end - start > minutes * MINUTE_MILLISECONDS) {
      return interpolate(gettext("%(day)s, between %(start)s and %(end)s"), { day: formatDay(start), start: formatBound(start), end: endLabel });
    }
    return interpolate(gettext("%(start)s to %(end)s"), { start: formatWithDay(start), end: endLabel });
  }

  function formatWeeklySlot(slot, minutes) {
    const [start, end] = [slot.start, slot.end].map(Date.parse);
    if (isWholeDay(start, end)) return formatWeekday(start);
    const endLabel = isSameDay(start, end - 1) ? formatTime(end) : `${formatWeekday(end)}, ${formatTime(end)}`;
    const values = { weekday: formatWeekday(start), start: formatTime(start), end: endLabel };
    const isRange = end - start > minutes * MINUTE_MILLISECONDS;
    return interpolate(isRange ? gettext("%(weekday)ss, between %(start)s and %(end)s") : gettext("%(weekday)ss, %(start)s to %(end)s"), values);
  }

  /** Formats one or two times, given in minutes since the epoch. */
  function formatTimeRange(minutes) {
    return minutes.map((minute) => formatTime(minute * MINUTE_MILLISECONDS)).join("–");
  }

  /** Returns the local time, such as `2030-01-08T10:00`, of a minute since the epoch. */
  function toLocalTime(minute) {
    return new Date(toLocal(minute * MINUTE_MILLISECONDS)).toISOString().slice(0, 16);
  }

  /** Returns the timestamp of a local time in the event's time zone, such as `2030-01-08T10:00`. */
  function parseEventTime(localTime) {
    return fromLocal(localTime, eventTransitions);
  }

  /** Formats the day, in the page's time zone, of a local time in the event's time zone. */
  function formatEventDay(localTime) {
    return formatDay(parseEventTime(localTime));
  }

  return {
    getTimeFormatter, formatDay, formatDayPrefix, formatSlot, formatWeeklySlot, formatTimeRange, formatEventDay,
    parseEventTime, toLocalTime,
  };
}

/** Fills the element with this id, if the page has it, with the nodes that `load` returns for its `data-source`. */
async function loadSection(id, load) {
  const container = document.getElementById(id);
  if (!container) return;
  const loading = load(container.dataset.source, document.getElementById("group").dataset).catch((error) => {
    console.info(error);
    return [gettext("This can’t be loaded right now. Reload the page to try again.")];
  });
  latestLoads.set(id, loading);
  const nodes = await loading;
  if (latestLoads.get(id) === loading) container.replaceChildren(...nodes); // unless a newer request has started
}

/** A page has the query and the UTC offsets of one series. If the organizer has selected another, this fetches its page. */
async function loadBestTimes() {
  const fields = [...document.querySelectorAll("#often [name]")].map(({ name, value }) => [name, value]);
  const isServed = fields.every(([name, value]) => document.getElementById("best").dataset[name] === value);
  const page = isServed ? document : await fetchPage({ ...Object.fromEntries(fields), typed_in: "" });
  const [{ source, error }, groupData] = ["best", "group"].map((id) => page.getElementById(id).dataset);
  if (error) return [error];
  return renderSuggestions(await fetchJson(source), groupData, createFormatters(groupData));
}

/** `url` is the heat map of availability-service. That has whole hours, so only its query is used. */
async function loadHeatmap(url, groupData) {
  const intervals = await fetchIntervals(Object.fromEntries(new URL(url, location).searchParams));
  return renderHeatmap(intervals, groupData, createFormatters(groupData));
}

export function renderGroup() {
  const scheduleForm = document.getElementById("agree");
  const showBestTimes = () => {
    const repeat = scheduleForm?.elements.repeat;
    // The recurrence also applies to a time that the organizer enters by hand.
    if (repeat) document.getElementById("repeated").textContent = repeat.selectedOptions[0].text;
    return loadSection("best", loadBestTimes);
  };
  if (scheduleForm) {
    scheduleForm.onchange = ({ target }) => { if (["repeat", "first", "until"].includes(target.name)) showBestTimes(); };
  }
  const isFirstLoad = !latestLoads.has("best"); // the list pushes the error of a typed time down
  showBestTimes().then(() => { if (isFirstLoad) document.getElementById("id_begin_error")?.scrollIntoView({ block: "center" }); });

  const showHeatmap = () => loadSection("heatmap", loadHeatmap);
  const collapsedHeatmap = document.querySelector("details:not([open]) > #heatmap");
  // The grid of the answer form shows the numbers of the heat map, so it needs them at once.
  if (collapsedHeatmap && !document.getElementById("answer")) collapsedHeatmap.parentElement.addEventListener("toggle", showHeatmap, { once: true });
  else showHeatmap();
}
