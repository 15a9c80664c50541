// If the organizer changes a poll's days, hours or time zone, the grid on an open page is outdated, and only a new page
// has the new one. A reload would lose the visitor's place, so the old grid is covered until she asks for that page.

import { createElement } from "../common/elements.js";
import { getPageUrl, setAddress } from "./event-tab.js";

export const ALL_QUARTERS = 15;
const NEW_GRID_PARAM = "new_grid"; // tells a page that the button on the cover has loaded it
const storageKey = `w2meet-grid ${location.pathname}`;

/** Returns the days, hours and time zone of the poll as one string, with which two copies of the form are compared. */
export function getOfferedHours(form) {
  return [...form.querySelectorAll("[name=asked], [name=asked_in]")].map(({ value }) => value).sort().join();
}

/**
 * Adds a hidden cover to the grid, and returns it. Its button awaits `prepareToLeave`, and loads the new page if that
 * returns true. The new page has the time zone of this one, so that the visitor's marks keep their meaning.
 */
export function addCover(form, isAllDay, prepareToLeave) {
  const button = createElement("button", { type: "button" }, isAllDay ? gettext("Show the new days") : gettext("Show the new hours"));
  const message = createElement("p", {}, gettext("The days or hours have changed."));
  const cover = createElement("div", { id: "cover", hidden: true }, createElement("div", { className: "notice unsure" }, message, button));
  const liveRegion = createElement("div", {}, cover);
  liveRegion.setAttribute("role", "status");
  form.querySelector("[data-painter]").after(liveRegion);
  button.addEventListener("click", async () => {
    if (await prepareToLeave()) replacePage(() => location.replace(getPageUrl({ [NEW_GRID_PARAM]: "" })));
  });

  // A covered grid takes no input. The attribute `inert` would do that too, but would take the focus away from a cell.
  function stopIfCovered(event) {
    const isUndoKey = event.key === "z";
    if (cover.hidden || !(isUndoKey || event.target.closest("[data-painter], [data-fill], [data-undo]"))) return;
    event.stopPropagation();
    if (event.key === " ") event.preventDefault(); // or the page would scroll
  }
  for (const type of ["pointerdown", "click", "keydown"]) form.addEventListener(type, stopIfCovered, { capture: true });
  return cover;
}

/** On a page that the button on the cover has loaded, goes to the grid, and tidies the address bar. */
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
  const getState = () => ({ hours: getOfferedHours(form), marks: getMarks(form), name: form.elements.before.value });
  const current = getState();
  const previous = JSON.parse(sessionStorage.getItem(storageKey)) ?? current;
  const isNextPerson = previous.name && !current.name; // at the same device
  const isDropped = ([cell, quarters]) => quarters & ~current.marks[cell];
  if (!isNextPerson && previous.hours !== current.hours && Object.entries(previous.marks).some(isDropped)) {
    const notice = document.getElementById("new-hours");
    notice.textContent = gettext("The days or hours have changed. Check your marks.");
    notice.hidden = false;
    notice.scrollIntoView({ block: "nearest" });
  }
  addEventListener("pagehide", () => sessionStorage.setItem(storageKey, JSON.stringify(getState())));
}
