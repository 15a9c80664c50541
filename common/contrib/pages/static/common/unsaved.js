"use strict";

// Warns before the visitor leaves a page with unsaved changes, unless a script is about to save them (data-unsaved="soon").
// A form with [data-track] also shows in its [data-state] element that it has unsaved changes.

function isEdited(field) {
  if (!field.name || ["hidden", "submit"].includes(field.type) || field.closest("[data-painter]")) return false;
  if (field.type === "select-one") return !field.selectedOptions[0]?.defaultSelected;
  return field.checked !== field.defaultChecked || field.value !== field.defaultValue;
}

for (const form of document.querySelectorAll("form[data-track]")) {
  const wasRejected = form.hasAttribute("data-unsaved"); // set by the server when it redisplays the form
  const updateStatus = () => {
    const isUnsaved = wasRejected || Boolean(form.querySelector("[data-changed]")) || [...form.elements].some(isEdited);
    form.toggleAttribute("data-unsaved", isUnsaved);
    const statusElement = form.querySelector("[data-state]");
    if (statusElement) statusElement.textContent = isUnsaved ? gettext("Not saved yet") : "";
  };
  form.addEventListener("input", updateStatus);
  addEventListener("pageshow", () => { if (!document.documentElement.hidden) updateStatus(); }); // see `replacePage`
}

let isLeavingBySubmit = false;
addEventListener("submit", (event) => { isLeavingBySubmit = !event.defaultPrevented; });
addEventListener("pageshow", () => { isLeavingBySubmit = false; });
addEventListener("beforeunload", (event) => {
  if (!isLeavingBySubmit && document.querySelector("[data-unsaved='']")) event.preventDefault();
});
