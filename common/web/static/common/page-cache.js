"use strict";

// Safari resets a form with autocomplete="off" when its page returns from the back/forward cache. That would undo what
// scripts have entered, such as the time zone or the hours of a grid.
function setAutocomplete(value) {
  for (const form of document.querySelectorAll("form[autocomplete]")) form.autocomplete = value;
}
addEventListener("pagehide", ({ persisted }) => { if (persisted) setAutocomplete("on"); });
addEventListener("pageshow", () => setAutocomplete("off"));
