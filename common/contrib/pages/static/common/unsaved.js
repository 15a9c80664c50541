"use strict";

// Warns before the visitor leaves a page with unsaved changes, unless a script is about to save them (data-unsaved="soon").
// A form with [data-track] is unsaved while one of its fields is edited.

function isEdited(field) {
  if (field.options) return field.selectedIndex !== Math.max([...field.options].findIndex((option) => option.defaultSelected), 0);
  return field.checked !== field.defaultChecked || (field.defaultValue ?? field.value) !== field.value;
}

let isLeavingBySubmit = false;
addEventListener("submit", (event) => { isLeavingBySubmit = !event.defaultPrevented; });
addEventListener("pageshow", () => { isLeavingBySubmit = false; });
addEventListener("beforeunload", (event) => {
  const isUnsaved = document.querySelector("[data-unsaved='']") || [...document.querySelectorAll("[data-track] [name]")].some(isEdited);
  if (isUnsaved && !isLeavingBySubmit && !document.documentElement.hidden) event.preventDefault(); // see `replacePage`
});
