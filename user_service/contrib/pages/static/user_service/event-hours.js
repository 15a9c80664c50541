// A grid cannot change its days or hours, so the page is loaded again if those of its poll change. A page leaves a note
// of its grid in sessionStorage, from which the next one learns where the visitor was, and whether a mark was dropped.

import { getPageUrl, setAddress } from "./event-tab.js";

export const ALL_QUARTERS = 15;
const storageKey = `w2meet-grid ${location.pathname}`;
let hasReportedLoss = false;
let earlierHours = []; // the `asked` values that the visitor has seen in earlier grids

/** Returns a string that changes when the event offers other hours. */
export function getOfferedHours(form) {
  return [...form.querySelectorAll("[name=asked], [name=asked_in]")].map(({ value }) => value).sort().join();
}

/** Returns the bitmask of the marked quarters by cell name. */
function getMarks(form) {
  return Object.fromEntries([...form.querySelectorAll("[name=free]:checked")].map(({ value, dataset }) => {
    const [cell, free = ALL_QUARTERS, ifNeeded = 0] = value.split("/");
    return [cell, (free | ifNeeded) & (dataset.quarters ?? ALL_QUARTERS)];
  }));
}

const hasDroppedMarks = (marks, newMarks) => Object.entries(marks).some(([cell, quarters]) => quarters & ~newMarks[cell]);

const getVisibleDays = (form) => JSON.parse(form.querySelector("[data-painter]").dataset.visibleDays);

/** Returns whether a form that no script has changed starts with these days. */
function startsWithDays(form, days) {
  const headers = form.querySelectorAll("[data-painter] [data-name]");
  return days.every((day, column) => headers[column]?.dataset.name === day);
}

const getAskedValues = (form, state) => [...form.querySelectorAll(`[name=asked]:${state}`)].map(({ value }) => value);
const getDay = (askedValue) => askedValue.split(".")[0];

/** Returns the earlier hours of the days that she has not seen since they changed. */
function getEarlierHours(form) {
  const unseenDays = getAskedValues(form, "disabled").map(getDay);
  return earlierHours.filter((value) => unseenDays.includes(getDay(value)));
}

/** Shows a line above the grid, or hides it if `text` is empty. */
export function showHoursNotice(text) {
  const notice = document.getElementById("new-hours");
  if (notice.textContent === text) return;
  notice.hidden = !text;
  notice.textContent = text;
  notice.scrollIntoView({ block: "nearest" });
}

/** Returns what a visitor would miss after a reload that she has not asked for. */
const getPlace = (form) => ({
  address: location.href,
  top: scrollY,
  days: getVisibleDays(form),
  seenHours: [...getAskedValues(form, "enabled"), ...getEarlierHours(form)],
  pollTimezone: form.elements.asked_in.value,
  brush: form.querySelector("[name=painter-brush]:checked").value,
  isTyping: document.activeElement === form.elements.name,
  hasNotice: hasReportedLoss,
});

function saveNote(form, place = null) {
  sessionStorage.setItem(storageKey, JSON.stringify({ hours: getOfferedHours(form), marks: getMarks(form), place }));
}

/**
 * Loads the page that has the grid of `newForm`, and returns true. If there is unsaved input, pass a function that saves
 * its draft. Returns false, and stays, if that input, a mark or the visible days would be lost unnoticed.
 */
export function loadNewGrid(form, newForm, saveDraft) {
  const url = getPageUrl(); // it keeps the time zone of the marks
  try {
    saveNote(form, getPlace(form));
    saveDraft?.();
  } catch (error) { // storage is blocked or full
    console.info(error);
    if (saveDraft || hasDroppedMarks(getMarks(form), getMarks(newForm))) return false;
    if (!startsWithDays(newForm, getVisibleDays(form))) return false;
    url.searchParams.delete("timezone"); // without the note, it would stay in the address bar
  }
  form.removeAttribute("data-unsaved"); // or leaving would warn, and autosave the marks that are dropped
  replacePage(() => location.replace(url)); // a reload could repeat a POST
  return true;
}

/** Continues where the previous page was left. Call it after the draft is restored. Throws if storage is blocked. */
export function resumeGrid(form) {
  const { hours, marks = {}, place } = JSON.parse(sessionStorage.getItem(storageKey)) ?? {};
  sessionStorage.removeItem(storageKey);
  const days = place?.days ?? [];
  if (place) {
    setAddress(place.address);
    if (place.pollTimezone === form.elements.asked_in.value) earlierHours = place.seenHours;
    // The grid has started on its first page, which she may never see.
    for (const input of form.querySelectorAll("[name=asked]")) input.disabled = !earlierHours.includes(input.value);
    form.addEventListener("formdata", ({ formData }) => {
      for (const value of getEarlierHours(form)) formData.append("asked", value);
    });
    form.querySelector("[data-painter]").dispatchEvent(new CustomEvent("showdays", { detail: days }));
    scrollTo(0, place.top);
    form.querySelector(`[name=painter-brush][value=${place.brush}]`).checked = true;
    if (place.isTyping) form.elements.name.focus(); // or half a name would be autosaved
  }
  const hasLostDays = days.some((day) => !getVisibleDays(form).includes(day));
  hasReportedLoss = place?.hasNotice || hasLostDays || (hours !== getOfferedHours(form) && hasDroppedMarks(marks, getMarks(form)));
  if (hasReportedLoss) showHoursNotice(gettext("The days or hours have changed. Check your marks."));
  // Save, or a reload by the visitor, can bring the new grid before this page has heard of it.
  addEventListener("pagehide", () => { if (!sessionStorage.getItem(storageKey)) saveNote(form); });
  addEventListener("pageshow", () => sessionStorage.removeItem(storageKey)); // for the back/forward cache
}
