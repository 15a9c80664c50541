// If the organizer changes a poll's days, hours or time zone, the grid on an open page is outdated, and only a new page
// has the new one. A reload would lose the visitor's place, so the old grid is covered until she asks for that page.

import { getPageUrl, setAddress } from "./event-tab.js";

export const ALL_QUARTERS = 15;
export const cover = document.getElementById("cover");
const NEW_GRID_PARAM = "new_grid"; // tells a page that the button on the cover has loaded it
const storageKey = `w2meet-grid ${location.pathname}`;

/** Returns the days, hours and time zone of the poll as one string, with which two copies of the form are compared. */
export function getOfferedHours(form) {
  return [...form.querySelectorAll("[name=asked], [name=asked_in]")].map(({ value }) => value).sort().join();
}

/** Stops a click or a key that would change a covered grid. Unlike the attribute `inert`, this leaves the focus in place. */
export function stopIfCovered(event) {
  const isUndoKey = event.key === "z";
  const isForGrid = isUndoKey || event.target.closest("[data-painter], [data-fill], [data-undo]");
  if (isForGrid && !cover.hidden) event.stopPropagation();
}

/** Replaces this page with a current one in the same time zone, so that the visitor's marks keep their meaning. */
export function loadNewGrid() {
  replacePage(() => location.replace(getPageUrl({ [NEW_GRID_PARAM]: "" })));
}

/** On a page that `loadNewGrid` has loaded, goes to the grid, and removes the added parameters from the address bar. */
export function revealNewGrid() {
  const url = new URL(location);
  if (!url.searchParams.has(NEW_GRID_PARAM)) return;
  for (const name of [NEW_GRID_PARAM, "timezone"]) url.searchParams.delete(name);
  setAddress(url);
  const grid = document.getElementById("grid");
  if (!grid) return; // the poll has been closed meanwhile
  grid.closest("details")?.setAttribute("open", "");
  grid.tabIndex = -1;
  grid.focus({ preventScroll: true });
  grid.scrollIntoView();
}

/** Returns the marked quarter hours of each cell as a bitmask, such as `{ "2030-01-08.09": 12 }` for 9:00 to 9:30. */
function getMarks(form) {
  return Object.fromEntries([...form.querySelectorAll("[name=free]:checked")].map(({ value, dataset }) => {
    const [cell, free = ALL_QUARTERS, ifNeeded = 0] = value.split("/");
    return [cell, (free | ifNeeded) & (dataset.quarters ?? ALL_QUARTERS)];
  }));
}

/**
 * Tells the visitor if the poll's hours have changed since her previous page, and this grid lacks one of her marks.
 *
 * Every page stores its hours and marks for the next one, because Save or a reload can bring a new grid too. Call this
 * after her unsaved marks are restored. Throws if the browser blocks sessionStorage.
 */
export function reportDroppedMarks(form) {
  const previous = JSON.parse(sessionStorage.getItem(storageKey));
  const hours = getOfferedHours(form);
  const marks = getMarks(form);
  const isDropped = ([cell, quarters]) => quarters & ~marks[cell];
  if (previous && previous.hours !== hours && Object.entries(previous.marks).some(isDropped)) {
    const notice = document.getElementById("new-hours");
    notice.hidden = false;
    notice.scrollIntoView({ block: "nearest" });
  }
  addEventListener("pagehide", () => sessionStorage.setItem(storageKey, JSON.stringify({ hours, marks: getMarks(form) })));
}
