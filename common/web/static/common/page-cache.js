"use strict";

// Safari resets a form with autocomplete="off" when its page returns from the back/forward cache. That would undo what
// scripts have entered, such as the time zone or the hours of a grid.
function setAutocomplete(value) {
  for (const form of document.querySelectorAll("form[autocomplete]")) form.autocomplete = value;
}
addEventListener("pagehide", ({ persisted }) => { if (persisted) setAutocomplete("on"); });
addEventListener("pageshow", () => setAutocomplete("off"));

// A logout deletes the cookie that `data-visit` repeats. Pages of that login may still be open or cached, also those of
// the other services. They are loaded again, or replaced with `data-exit-url`, and their tab's drafts are deleted.
{
  const key = "w2meet_visit";
  const { visit: servedVisit, exitUrl } = document.documentElement.dataset;
  const hasEnded = (value) => Boolean(value) && !document.cookie.split("; ").includes(`${key}=${value}`);
  // A proxy may make all cookies HttpOnly. Only a cookie that this script has seen can end.
  const isCookieHidden = hasEnded(servedVisit);
  const visit = isCookieHidden ? "" : servedVisit;

  const updateStorage = () => {
    try {
      if (hasEnded(sessionStorage.getItem(key))) sessionStorage.clear();
      if (visit) sessionStorage.setItem(key, visit); // also if it has ended: leaving this page can write a draft
    } catch (error) {
      console.info(error); // storage is blocked
    }
  };

  const leaveIfEnded = (event) => {
    const mayHaveEnded = isCookieHidden && event.persisted; // then only the server can tell
    if (!mayHaveEnded && (!hasEnded(visit) || document.hidden)) return;
    event.stopImmediatePropagation(); // other scripts would update the page
    updateStorage();
    document.documentElement.hidden = true;
    document.querySelector("[data-unsaved]")?.removeAttribute("data-unsaved");
    const url = (visit && exitUrl) || location.pathname + location.search;
    history.replaceState(null, "", url); // or a reload could repeat a POST
    location.reload();
  };

  updateStorage();
  for (const type of ["pageshow", "visibilitychange", "focus"]) addEventListener(type, leaveIfEnded, true);
}
