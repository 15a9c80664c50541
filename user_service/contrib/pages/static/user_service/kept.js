"use strict";

// Autosave for the weekly availability. Phones do not warn before leaving a page, so painted hours are saved when the
// page is hidden. Changes that cannot be saved are kept as a draft in sessionStorage. The draft is restored on the same
// user's next visit, or after a login, which redirects to #kept.

const form = document.getElementById("week");
const { name: nameField, version: versionField } = form.elements;
const shownSharingField = form.elements.shown_sharing ?? {}; // missing with ACCESS=open
const undoNotice = form.querySelector("[data-away]");
const draftNotice = document.getElementById("kept");
const draftKey = `w2meet-week ${location.pathname} ${form.dataset.keep}`;
const wasRejected = form.hasAttribute("data-unsaved");
const hasChangedHours = () => Boolean(form.querySelector("[data-changed]"));
const serializeSharing = () => `${form.elements.rule?.value} ${form.elements.people?.value}`;

/** Returns the editable fields as a query string. */
const serializeForm = () => String(new URLSearchParams([...new FormData(form)].filter(([name]) => !/^(csrf|version$|shown_sharing$)/.test(name))));
// The form as of the last manual save. "Undo" restores it: on a shared device, the autosaved hours may be someone else's.
let savedByHand = serializeForm();

/** Calls `updateFields`, and then makes the grid treat its checkboxes as the saved state. */
function resetGrid(updateFields = () => {}) {
  form.querySelector("[data-painter]").dispatchEvent(new CustomEvent("replace", { detail: updateFields }));
}

/** Fills in the form from a result of `serializeForm`. */
function restoreForm(serialized) {
  const params = new URLSearchParams(serialized);
  const getCellName = (value) => value.split("/")[0];
  const zoneSearch = form.querySelector(".zone-search"); // it may have removed the time zone from the list
  zoneSearch.value = "";
  zoneSearch.dispatchEvent(new Event("input"));
  resetGrid(() => {
    for (const field of [...form.elements]) {
      const isCheckable = ["checkbox", "radio"].includes(field.type);
      const restored = params.getAll(field.name).find((value) => !isCheckable || getCellName(value) === getCellName(field.value));
      if (isCheckable) field.checked = restored !== undefined;
      if (restored !== undefined) field.value = restored;
    }
  });
  versionField.setAttribute("data-changed", ""); // marks the form as unsaved
  form.dispatchEvent(new Event("input"));
}

function saveDraft({ isUnsaved }) {
  const draft = { isUnsaved, text: serializeForm(), version: versionField.value, shownSharing: shownSharingField.value, savedByHand };
  sessionStorage.setItem(draftKey, JSON.stringify(draft));
}

async function autosave() {
  const submitted = serializeForm();
  const response = await fetch(form.action, {
    method: "POST",
    body: new URLSearchParams(new FormData(form)),
    headers: { Prefer: "return=minimal" },
    keepalive: true,
  }).catch(() => null);
  const etag = response?.status === 204 && response.headers.get("ETag"); // missing if the session has expired
  if (!etag) return;
  versionField.value = etag;
  if (serializeForm() !== submitted) return; // changed again during the request
  resetGrid();
  shownSharingField.value = serializeSharing();
  for (const element of form.querySelectorAll("[data-changed]")) element.removeAttribute("data-changed");
  for (const option of form.elements.timezone.options) option.defaultSelected = option.selected;
  for (const radio of form.elements.rule ?? []) radio.defaultChecked = radio.checked;
  for (const field of form.querySelectorAll("[type=text], textarea")) field.defaultValue = field.value;
  form.dispatchEvent(new Event("input"));
  draftNotice.hidden = true;
  undoNotice.hidden = submitted === savedByHand;
  if (document.hidden) saveDraft({ isUnsaved: false });
}

function restoreDraft() {
  const draft = JSON.parse(sessionStorage.getItem(draftKey));
  sessionStorage.removeItem(draftKey);
  if (!draft) return;
  if (draft.text === savedByHand) { // the server has saved the draft
    undoNotice.hidden = draft.savedByHand === savedByHand;
    savedByHand = draft.savedByHand;
  } else if (draft.isUnsaved || location.hash === "#kept") {
    restoreForm(draft.text);
    versionField.value = draft.version; // if the week has changed elsewhere, Save then shows both versions
    shownSharingField.value = draft.shownSharing;
    draftNotice.hidden = false;
    draftNotice.focus();
  }
}

/** Shows the chosen settings outside their fields, which may be collapsed. */
function showSettings() {
  const show = (selector, text) => { for (const element of form.querySelectorAll(selector)) element.textContent = text; };
  show("[data-shown-name]", nameField.value);
  show("[data-shown-zone]", form.elements.timezone.value);
  show("#sharing summary b", form.querySelector("[name=rule]:checked")?.labels[0].textContent.trim() ?? "");
}

form.addEventListener("input", ({ target }) => {
  showSettings();
  undoNotice.hidden = true;
  if (["rule", "people"].includes(target.name)) shownSharingField.value = "";
});
undoNotice.querySelector("button").addEventListener("click", () => {
  restoreForm(savedByHand);
  autosave();
});
form.addEventListener("submit", () => {
  savedByHand = serializeForm();
  saveDraft({ isUnsaved: false }); // in case the server redirects to the login
});
form.addEventListener("click", (event) => {
  if (!event.target.matches("[href$='?switch']")) return;
  // When switching users, either of them may have painted these hours, so they are saved for neither.
  const hasChanges = wasRejected || hasChangedHours();
  if (hasChanges && !confirm(gettext("Your changes aren’t saved yet. Discard them?"))) event.preventDefault();
  else form.removeAttribute("data-unsaved");
});
addEventListener("beforeunload", () => {
  const isRenamed = nameField.value !== nameField.defaultValue; // needs a confirmation
  const willAutosave = !wasRejected && navigator.onLine && !isRenamed && hasChangedHours();
  if (willAutosave && form.hasAttribute("data-unsaved")) form.dataset.unsaved = "soon"; // suppresses the warning
});
document.addEventListener("visibilitychange", () => {
  if (!document.hidden) return sessionStorage.removeItem(draftKey);
  if (!form.hasAttribute("data-unsaved")) return;
  if (hasChangedHours()) autosave(); // first, because storage may be blocked
  saveDraft({ isUnsaved: true });
});

restoreDraft();
