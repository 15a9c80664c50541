"use strict";

// Safari resets a form with autocomplete="off" when its page returns from the back/forward cache. That would undo what
// scripts have entered, such as the time zone or the hours of a grid.
function setAutocomplete(value) {
  for (const form of document.querySelectorAll("form[autocomplete]")) form.autocomplete = value;
}
addEventListener("pagehide", ({ persisted }) => { if (persisted) setAutocomplete("on"); });
addEventListener("pageshow", () => setAutocomplete("off"));

// A logout deletes the cookie that `data-visit` repeats. Pages of that login may still be open or cached, also those of
// the other services, which Clear-Site-Data does not reach. They are loaded again, and their tab's drafts are deleted.
{
  const key = "w2meet_visit";
  const { visit } = document.documentElement.dataset;
  const hasEnded = (value) => Boolean(value) && !document.cookie.split("; ").includes(`${key}=${value}`);

  const updateStorage = () => {
    try {
      if (hasEnded(sessionStorage.getItem(key))) sessionStorage.clear();
      if (visit) sessionStorage.setItem(key, visit); // also if it has ended: leaving this page can write a draft
    } catch (error) {
      console.info(error); // storage is blocked
    }
  };

  const leaveIfEnded = () => {
    if (!hasEnded(visit) || document.hidden) return;
    updateStorage();
    document.documentElement.hidden = true;
    document.querySelector("[data-unsaved]")?.removeAttribute("data-unsaved");
    history.replaceState(null, "", location.pathname + location.search); // or a reload could repeat a POST
    location.reload();
  };

  updateStorage();
  for (const type of ["pageshow", "visibilitychange", "focus"]) addEventListener(type, leaveIfEnded, true);
}
