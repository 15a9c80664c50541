// Autosaves a participant's response without reloading the page: two seconds after the last change, or immediately when
// the page is hidden. The Save button is only needed to submit a response without any marked hour.

import { ALL_QUARTERS, addCover, getOfferedHours, reportDroppedMarks } from "./event-hours.js";
import { addTabName, getTabName, setAddress, setTabName } from "./event-tab.js";

const DEBOUNCE_MILLISECONDS = 2_000;
const DOUBLE_TAP_MILLISECONDS = 500; // a second tap must not land on the new grid
const RETRY_SECONDS = 10;
const TIMEOUT_MILLISECONDS = 30_000;
const IN_FLIGHT_MILLISECONDS = 10_000; // a reload this soon after a save may have reached the server first
const MAX_KEEPALIVE_BYTES = 60_000; // browsers limit the size of requests that outlive their page
const RETRYABLE_STATUSES = [429, 502, 503, 504];
const ALL_DAY_ROW = 24; // takes the place of the hour in a cell name

const getCellName = (value) => value.split("/")[0];

/** Indexes checkbox values by cell name, such as 2030-01-08.09/12 by 2030-01-08.09. */
const indexByCell = (values) => new Map(values.map((value) => [getCellName(value), value]));

/** Returns a value that differs from `value` in every quarter, so that the server treats the whole cell as changed. */
function invertCell(cell, value = `${cell}/0`) {
  const [, free = ALL_QUARTERS, ifNeeded = 0] = value.split("/");
  return `${cell}/${ALL_QUARTERS ^ free ^ ifNeeded}`;
}

// The field `shown` is the baseline: the cells as last saved. The server only applies the differences to it.

const parseBaseline = (form) => indexByCell(form.elements.shown.value.split(" ").filter(Boolean));

/** Formats entries of the baseline. An unknown value (null) is inverted from `cells`. Unmarked cells are omitted. */
const formatBaseline = (entries, cells) => entries
  .map(([cell, value]) => (value === null ? invertCell(cell, cells.get(cell)) : value))
  .filter((value) => value && !value.endsWith("/0"))
  .join(" ");

/** Shows in each cell of the grid how many other participants are available, according to the heat map. */
export function showOthersCounts({ days }) {
  const form = document.getElementById("answer");
  if (!form) return;
  const counts = new Map();
  for (const { day: weekday, hours } of days) {
    for (const { start, available } of hours) {
      const others = available.filter((name) => name !== form.elements.before.value);
      for (const column of [start.slice(0, 10), weekday]) {
        for (const row of [start.slice(11, 13), ALL_DAY_ROW]) counts.set(`${column}.${row}`, others.length || "");
      }
    }
  }
  for (const checkbox of form.querySelectorAll("[name=free]")) {
    checkbox.dataset.others = counts.get(getCellName(checkbox.value)) ?? "";
  }
  form.querySelector("[data-painter]").dispatchEvent(new Event("counted"));
}

/**
 * Enables autosave, and calls `afterSave` after every attempt. Returns a function that updates the form from a
 * newer copy of it: it shows changes that were saved elsewhere, and covers the grid if the poll has other days or hours.
 */
export function enableAutosave(form, afterSave) {
  const { name: nameField, before: savedNameField } = form.elements;
  const statusElement = form.querySelector("[data-state]");
  const painter = form.querySelector("[data-painter]");
  const renameNotice = form.querySelector("[data-renamed]");
  const nameTakenNotice = form.querySelector("[data-taken]");
  const isAllDay = Boolean(painter.querySelector(`[name=free][value*=".${ALL_DAY_ROW}"]`));
  const isFirstResponse = !savedNameField.value;
  let baseline = parseBaseline(form); // a cell is null if its saved value is unknown
  let changedAt = 0;
  let saveTimer = null;
  let pendingSave = null;

  const getCheckboxes = () => [...painter.querySelectorAll("[name=free]")];
  const hasMarkedHours = () => Boolean(form.querySelector("[name=free]:checked"));
  const isAddingParticipant = () => Boolean(form.elements.form_id?.value) && !savedNameField.value;
  // A name is not submitted while it is being typed.
  const getNameToSave = () => (document.activeElement === nameField ? savedNameField.value : nameField.value.trim());

  /** Loads these cells into the grid. Returns false, and does nothing, during a stroke. */
  function loadCells(cells) {
    const writeCheckboxes = () => {
      for (const checkbox of getCheckboxes()) {
        const cell = getCellName(checkbox.value);
        checkbox.checked = Boolean(cells.get(cell));
        checkbox.value = cells.get(cell) || cell;
      }
    };
    return painter.dispatchEvent(new CustomEvent("replace", { detail: writeCheckboxes, cancelable: true }));
  }

  /** Returns whether the name has changed, and if so asks for confirmation: another person may be using this device. */
  function checkRename() {
    const before = savedNameField.value;
    const name = getNameToSave();
    const isRenamed = Boolean(before && name) && name.toLowerCase() !== before.toLowerCase();
    if (isRenamed) renameNotice.firstElementChild.textContent = interpolate(gettext("Is %(before)s now called %(name)s?"), { before, name });
    renameNotice.hidden = !isRenamed;
    return isRenamed;
  }

  function showStatus(text, isError = false) {
    statusElement.textContent = text;
    statusElement.classList.toggle("notice", isError);
    statusElement.classList.toggle("bad", isError);
  }

  /** Phones show only a few days at once. A first response leaves the others unanswered, so point them out. */
  function getSavedMessage() {
    const unseenDays = [...painter.querySelectorAll("thead th")].filter((header) => header.querySelector("[name=asked]:disabled"));
    if (!isFirstResponse || !unseenDays.length) return gettext("Saved");
    return interpolate(gettext("Saved. More days above: %(count)s ›"), { count: unseenDays.length });
  }

  /** Schedules a save if there is a name and a marked hour, and returns whether it did. If not, leaving the page warns. */
  function scheduleSave(delay = DEBOUNCE_MILLISECONDS) {
    changedAt = performance.now();
    const canSave = !checkRename() && Boolean(getNameToSave()) && hasMarkedHours();
    form.dataset.unsaved = canSave ? "soon" : "";
    clearTimeout(saveTimer);
    if (canSave) saveTimer = setTimeout(save, delay);
    return canSave;
  }

  function handleChange() {
    if (scheduleSave()) showStatus("");
    else if (!nameField.value && hasMarkedHours()) showStatus(gettext("Write your name."));
    else showStatus(gettext("Not saved yet"));
  }

  function save() {
    if (pendingSave && !document.hidden) return scheduleSave();
    clearTimeout(saveTimer);
    pendingSave = submit().finally(() => { pendingSave = null; });
  }

  async function submit() {
    const formData = new FormData(form);
    formData.set("name", getNameToSave());
    formData.set("by_itself", "1");
    form.removeAttribute("data-unsaved");
    const cells = indexByCell(formData.getAll("free"));
    if (String(new URLSearchParams(formData)).length >= MAX_KEEPALIVE_BYTES) omitUnchangedCells(formData, cells);
    const body = String(new URLSearchParams(formData));
    const response = await fetch(form.action, {
      method: "POST",
      body,
      headers: { "Content-Type": "application/x-www-form-urlencoded", Prefer: "return=minimal" },
      keepalive: body.length < MAX_KEEPALIVE_BYTES,
      signal: AbortSignal.timeout?.(TIMEOUT_MILLISECONDS), // missing in iOS 15
    }).catch(() => null);
    if (!response || RETRYABLE_STATUSES.includes(response.status)) handleUnavailable(response);
    else if (response.status === 204) handleSaved(response, formData.get("name"), cells);
    else handleRejected(await response.text().catch(() => ""));
    afterSave();
  }

  function omitUnchangedCells(formData, cells) {
    formData.delete("free");
    for (const [cell, value] of cells) if (baseline.get(cell) === null) formData.append("free", value);
    formData.set("shown", formatBaseline([...baseline].filter(([, value]) => value === null), cells));
  }

  function handleSaved(response, name, cells) {
    for (const cell of baseline.keys()) baseline.set(cell, cells.get(cell));
    savedNameField.value = name;
    for (const error of form.querySelectorAll("[role=alert], .errorlist")) error.remove();
    nameField.removeAttribute("aria-invalid");
    changedAt = performance.now();
    const savedUrl = new URL(response.headers.get("Location"), location);
    setTabName(savedUrl.searchParams.get("as") ?? getTabName() ?? name);
    if (/[?&](person|new)\b/.test(location.search)) setAddress(savedUrl);
    if (form.hasAttribute("data-unsaved")) return; // changed again during the request
    if (nameField.value.trim() === savedNameField.value) {
      showStatus(getSavedMessage());
    } else { // the name is being typed
      form.dataset.unsaved = "";
      showStatus(gettext("Not saved yet"));
    }
  }

  function handleUnavailable(response) {
    scheduleSave(1000 * (Number(response?.headers.get("Retry-After")) || RETRY_SECONDS));
    form.dataset.unsaved = "";
    showStatus(gettext("Not saved yet"));
  }

  function handleRejected(html) {
    const page = new DOMParser().parseFromString(html, "text/html");
    form.dataset.unsaved = "";
    const message = page.querySelector("[role=alert], .errorlist, [data-renamed]:not([hidden]) p")?.textContent;
    const isNameTaken = page.querySelector("[data-taken]")?.hidden === false;
    showStatus(isNameTaken || message === undefined ? gettext("Not saved yet") : message, true);
    if (isNameTaken && nameTakenNotice.hidden) {
      nameTakenNotice.replaceChildren(...page.querySelector("[data-taken]").children); // a login, or a personal link
      nameTakenNotice.hidden = false;
      nameTakenNotice.firstElementChild.textContent = message;
      nameTakenNotice.scrollIntoView({ block: "nearest" });
    }
  }

  // Once a changed cell has been submitted, its saved value is unknown until the server confirms it.
  form.addEventListener("formdata", ({ formData }) => {
    const cells = indexByCell(formData.getAll("free"));
    for (const cell of new Set([...cells.keys(), ...baseline.keys()])) {
      if (cells.get(cell) !== baseline.get(cell)) baseline.set(cell, null);
    }
    formData.set("shown", formatBaseline([...baseline], cells));
  });
  form.addEventListener("input", ({ target }) => { if (target === nameField || target.matches("[data-painter]")) handleChange(); });
  // On a phone, "Go" should only close the keyboard: submitting a name alone would mean that no time suits.
  nameField.addEventListener("keydown", (event) => {
    if (event.key !== "Enter" || hasMarkedHours()) return;
    event.preventDefault();
    nameField.blur();
  });
  nameField.addEventListener("input", () => { nameTakenNotice.hidden = true; });
  nameField.addEventListener("blur", () => { if (form.hasAttribute("data-unsaved")) handleChange(); });
  document.addEventListener("visibilitychange", () => {
    if (!document.hidden && document.documentElement.hidden) return; // it is being replaced by a page that needs the draft
    if (!document.hidden) return sessionStorage.removeItem(getDraftKey());
    const hadUnsavableChanges = form.dataset.unsaved === ""; // it is "soon" if an autosave is about to save them
    const canSave = form.hasAttribute("data-unsaved") && scheduleSave();
    if (canSave) save();
    if (hadUnsavableChanges) saveDraft(savedNameField.value);
    else if (canSave && !isAddingParticipant()) saveDraft(savedNameField.value, Date.now()); // the next form is for someone else
  });
  // A manual submit waits for a pending autosave, which could otherwise arrive later and overwrite it.
  form.addEventListener("submit", (event) => {
    scheduleSave(TIMEOUT_MILLISECONDS); // in case the page is still open by then
    showStatus("");
    if (!pendingSave || !form.requestSubmit) return;
    event.preventDefault();
    event.stopImmediatePropagation();
    pendingSave.then(() => form.requestSubmit(event.submitter));
  }, { capture: true });
  // Unless a script has taken over the submit, the browser is about to load another page.
  addEventListener("submit", (event) => { if (!event.defaultPrevented) form.removeAttribute("data-unsaved"); });

  // The link was rendered before the last changes, which may add the participant whom the next page has to show.
  document.addEventListener("click", async (event) => {
    const link = event.target.closest("#switch-timezone");
    if (!link || event.ctrlKey || event.metaKey || event.shiftKey) return;
    event.preventDefault();
    const url = new URL(link.href);
    await pendingSave;
    if (form.hasAttribute("data-unsaved") && scheduleSave()) save();
    await pendingSave;
    if (url.searchParams.has("person") && savedNameField.value) url.searchParams.set("person", savedNameField.value);
    location.assign(addTabName(url));
  });

  // Drafts. Unsaved changes are kept in sessionStorage. A draft belongs to one participant and one time zone.

  function getDraftKey(participant = savedNameField.value, timezone = form.elements.timezone.value) {
    const kind = isAddingParticipant() ? "added" : "answer";
    return `w2meet-${kind} ${location.pathname} ${timezone} ${participant.toLowerCase()}`;
  }

  function saveDraft(participant, submittedAt = null) {
    const changes = getCheckboxes()
      .map((checkbox) => [getCellName(checkbox.value), checkbox.checked ? checkbox.value : undefined])
      .filter(([cell, value]) => value !== baseline.get(cell));
    sessionStorage.setItem(getDraftKey(participant), JSON.stringify([nameField.value, changes, submittedAt]));
  }

  function restoreDraft() {
    // The time zone of an all-day poll may have changed since the draft, but a whole day is the same in all of them.
    const isOwnInAnyTimezone = (key) => key === getDraftKey(savedNameField.value, key.split(" ")[2]);
    const key = (isAllDay && Object.keys(sessionStorage).find(isOwnInAnyTimezone)) || getDraftKey();
    const draft = sessionStorage.getItem(key);
    if (!draft) return;
    sessionStorage.removeItem(key);
    const [name, changes, submittedAt] = JSON.parse(draft);
    if (submittedAt && Date.now() - submittedAt > IN_FLIGHT_MILLISECONDS) return;
    loadCells(new Map([...baseline, ...changes]));
    nameField.value = name;
    form.closest("details")?.setAttribute("open", "");
    handleChange();
  }

  // This button starts a response for another participant: carry over the new name.
  renameNotice.querySelector("[form]")?.addEventListener("click", () => {
    sessionStorage.setItem(getDraftKey(""), JSON.stringify([nameField.value, []]));
  });
  document.getElementById("paste")?.addEventListener("submit", () => saveDraft(nameField.value));
  try {
    restoreDraft();
    reportDroppedMarks(form);
  } catch (error) { // storage is blocked
    console.info(error);
  }
  // On a slow connection, the visitor may have marked hours before this script was loaded.
  if (getCheckboxes().some((checkbox) => checkbox.checked !== checkbox.defaultChecked)) handleChange();

  const cover = addCover(form, isAllDay, async () => {
    if (form.matches("[aria-busy=true]")) return false; // its button or Save is about to load the new page
    form.ariaBusy = true;
    await new Promise((resolve) => setTimeout(resolve, DOUBLE_TAP_MILLISECONDS));
    await pendingSave;
    form.ariaBusy = false;
    try {
      if (form.hasAttribute("data-unsaved")) saveDraft(savedNameField.value);
    } catch { // storage is blocked or full
      if (!confirm(gettext("Your changes aren’t saved yet. Discard them?"))) return false;
    }
    clearTimeout(saveTimer);
    form.removeAttribute("data-unsaved"); // or leaving would warn
    return true;
  });

  return function updateForm(newForm, requestedAt) {
    if (!newForm) return; // the poll takes no more responses
    cover.hidden = getOfferedHours(newForm) === getOfferedHours(form);

    const isEditing = form.hasAttribute("data-unsaved") || document.activeElement === nameField;
    if (!cover.hidden || pendingSave || requestedAt < changedAt || isEditing) return;
    const cells = parseBaseline(newForm);
    const isUnchanged = [...cells.keys(), ...baseline.keys()].every((cell) => cells.get(cell) === baseline.get(cell));
    if (!isUnchanged && !loadCells(cells)) return;
    baseline = cells;
    nameField.value = newForm.elements.name.value;
    savedNameField.value = newForm.elements.before.value;
    if (!newForm.elements.new_guest) form.elements.new_guest?.remove();
  };
}
