// If the organizer changes a poll's days, hours or time zone, the grid on an open page is outdated, and only a new page
// has the new one. A reload would lose the visitor's place, so the old grid is covered until she asks for that page.

import { getPageUrl, setAddress } from "./event-tab.js";

const DOUBLE_TAP_MILLISECONDS = 500; // a second tap must not land on the new grid
const NEW_GRID_PARAM = "new_grid"; // tells a page that the button on the cover has loaded it, and at which date

/** Returns the days, hours and time zone of the poll as one string, with which two copies of the form are compared. */
export function getOfferedHours(form) {
  return [...form.querySelectorAll("[name=asked], [name=asked_in]")].map(({ value }) => value).sort().join();
}

/** Loads the new page in the time zone of this one. */
export async function loadNewGrid(autosave) {
  const lastCell = document.querySelector("[data-painter] td[tabindex='0']");
  const date = lastCell?.closest("table").rows[0].cells[lastCell.cellIndex].dataset.date ?? "";
  await new Promise((resolve) => setTimeout(resolve, DOUBLE_TAP_MILLISECONDS));
  if (!autosave || await autosave.leave(true)) replacePage(() => location.replace(getPageUrl({ [NEW_GRID_PARAM]: date })));
}

/** On a page that the button on the cover has loaded, goes to the grid, and tidies the address bar. */
export function revealNewGrid() {
  const url = new URL(location);
  const date = url.searchParams.get(NEW_GRID_PARAM);
  if (date === null) return;
  for (const name of [NEW_GRID_PARAM, "timezone"]) url.searchParams.delete(name);
  setAddress(url);
  const grid = document.getElementById("grid");
  if (!grid) return; // the poll has been closed meanwhile
  grid.closest("details")?.setAttribute("open", "");
  grid.querySelector("[data-painter]").painter.openAtMark(date);
  grid.focus({ preventScroll: true });
  grid.scrollIntoView();
}
