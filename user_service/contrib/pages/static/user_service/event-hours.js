// A grid cannot change its days or hours, so the page is loaded again if those of its poll change. A page leaves a note
// of its grid in sessionStorage, from which the next one learns whether a mark was dropped.

import { getPageUrl, setAddress } from "./event-tab.js";

export const ALL_QUARTERS = 15;
const storageKey = `w2meet-grid ${location.pathname}`;
let hasReportedDroppedMarks = false;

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
  brush: form.querySelector("[name=painter-brush]:checked").value,
  isTyping: document.activeElement === form.elements.name,
  hasNotice: hasReportedDroppedMarks,
});

function saveNote(form, place = null) {
  sessionStorage.setItem(storageKey, JSON.stringify({ hours: getOfferedHours(form), marks: getMarks(form), place }));
}

/**
 * Loads the page that has the grid of `newForm`, and returns true. If there is unsaved input, pass a function that saves
 * its draft. Returns false, and stays, if that input or a mark would be lost unnoticed.
 */
export function loadNewGrid(form, newForm, saveDraft) {
  const url = getPageUrl(); // it keeps the time zone of the marks
  try {
    saveNote(form, getPlace(form));
    saveDraft?.();
  } catch (error) { // storage is blocked or full
    console.info(error);
    if (saveDraft || hasDroppedMarks(getMarks(form), getMarks(newForm))) return false;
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
  if (place) {
    setAddress(place.address);
    scrollTo(0, place.top);
    form.querySelector(`[name=painter-brush][value=${place.brush}]`).checked = true;
    if (place.isTyping) form.elements.name.focus(); // or half a name would be autosaved
  }
  hasReportedDroppedMarks = place?.hasNotice || (hours !== getOfferedHours(form) && hasDroppedMarks(marks, getMarks(form)));
  if (hasReportedDroppedMarks) showHoursNotice(gettext("The days or hours have changed. Check your marks."));
  // Save, or a reload by the visitor, can bring the new grid before this page has heard of it.
  addEventListener("pagehide", () => { if (!sessionStorage.getItem(storageKey)) saveNote(form); });
  addEventListener("pageshow", () => sessionStorage.removeItem(storageKey)); // for the back/forward cache
}
