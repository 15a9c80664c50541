// A participant's answer. The Save button is only needed for a first answer without any marked hour.

import { Autosave, hasSameCells, readCells, readSavedCells } from "../common/autosave.js";
import { countGroup, getCommonGroup } from "./event-attendance.js";
import { getOfferedHours } from "./event-hours.js";
import { getTabName, setAddress, setTabName } from "./event-tab.js";

const ALL_DAY_ROW = 24; // takes the place of the hour in a cell name
const WEEKDAYS = ["sunday", "monday", "tuesday", "wednesday", "thursday", "friday", "saturday"];
const NAME_NOTICES = "[data-renamed], [data-taken]";
const ADDED_PARTICIPANT = 0; // the owner of a form with which the organizer adds someone: it equals no name

/** Shows in each cell of the grid how many other participants are free for all of it, or for what is left of it today. */
export function showOthersCounts(attendance) {
  const form = document.getElementById("answer");
  if (!form) return;
  const quartersByCell = new Map(); // an hour that a clock change repeats has one cell
  for (const quarter of attendance.quarters) {
    for (const column of [quarter.date, WEEKDAYS[new Date(quarter.date).getUTCDay()]]) {
      for (const cellName of [`${column}.${quarter.hour}`, `${column}.${ALL_DAY_ROW}`]) {
        if (!quartersByCell.has(cellName)) quartersByCell.set(cellName, []);
        quartersByCell.get(cellName).push(quarter);
      }
    }
  }
  const others = ~attendance.toGroup([form.elements.before.value]);
  form.querySelector("[data-painter]").painter.showCounts((cellName, minutes) => {
    const quarters = quartersByCell.get(cellName)?.filter(({ minute }) => minutes.includes(Number(minute)));
    return countGroup(getCommonGroup(quarters ?? []) & others);
  });
}

export class AnswerAutosave extends Autosave {
  constructor(form) {
    super(form);
    this.nameField = form.elements.name;
    this.savedNameField = form.elements.before;
    this.isFirstAnswer = !this.savedNameField.value;
    this.suggestedName = this.wasRedisplayed ? "" : this.nameField.defaultValue;
    this.savedAt = 0;

    // On a phone, "Go" should only close the keyboard: submitting a name alone would mean that no time suits.
    this.nameField.addEventListener("keydown", (event) => {
      if (event.key !== "Enter" || form.querySelector("[name=free]:checked")) return;
      event.preventDefault();
      this.nameField.blur();
    });
    this.nameField.addEventListener("input", () => {
      for (const notice of form.querySelectorAll(NAME_NOTICES)) notice.hidden = true;
    });
    this.nameField.addEventListener("blur", () => { if (this.isNameEdited()) this.update(); });
  }

  isNameEdited() {
    return this.nameField.value.trim() !== (this.savedNameField.value || this.suggestedName);
  }

  /** The typed name may get its page through a personal link, a login, or "No, I’m someone else". */
  getOwners() {
    if (this.form.elements.form_id.value && !this.savedNameField.value) return [ADDED_PARTICIPANT];
    const mayBeNewGuest = this.form.querySelector("[data-renamed]:not([hidden]) [form=visitor]");
    const names = [this.savedNameField.value, this.nameField.value.trim() || this.savedNameField.value];
    return [...names, ...(mayBeNewGuest ? [""] : [])].map((name) => name.toLowerCase());
  }

  getEditedFields() {
    return this.isNameEdited() ? { name: this.nameField.value, form_id: this.form.elements.form_id.value } : {};
  }

  canSave() {
    const isTyping = document.activeElement === this.nameField && this.isNameEdited();
    const hasAnswer = Boolean(this.savedNameField.value) || this.getChanges().size > 0;
    return hasAnswer && Boolean(this.nameField.value.trim()) && !isTyping;
  }

  /** Phones show only a few days at once. A first answer leaves the others unanswered, so point them out. */
  getStatus(isUnsaved) {
    if (isUnsaved && !this.nameField.value) return gettext("Write your name.");
    const unseenDays = [...this.form.querySelectorAll("thead th")].filter((header) => header.querySelector("[name=asked]:disabled"));
    if (isUnsaved || !this.hasSaved || !this.isFirstAnswer || !unseenDays.length) return super.getStatus(isUnsaved);
    return interpolate(gettext("Saved. More days above: %(count)s ›"), { count: unseenDays.length });
  }

  handleSaved(response, formData) {
    const name = formData.get("name").trim();
    this.savedAt = performance.now();
    this.savedNameField.value = name;
    this.nameField.removeAttribute("aria-invalid");
    const savedUrl = new URL(response.headers.get("Location"), location);
    setTabName(savedUrl.searchParams.get("as") ?? getTabName() ?? name);
    if (/[?&](person|new)\b/.test(location.search)) setAddress(savedUrl);
  }

  /** Shows the server's notice if the name is taken, or if it is new: another person may be using this device. */
  handleRejected(page) {
    const message = super.handleRejected(page);
    if (page.querySelector("#answer[data-removed]")) this.startOver();
    const index = [...page.querySelectorAll(NAME_NOTICES)].findIndex((notice) => !notice.hidden);
    if (index < 0) return message;
    const [notice, oldNotice] = [page, this.form].map((root) => root.querySelectorAll(NAME_NOTICES)[index]);
    if (!oldNotice.hidden) return null;
    notice.firstElementChild.textContent ||= message;
    oldNotice.replaceWith(notice);
    notice.scrollIntoView({ block: "nearest" });
    return null;
  }

  /** Makes all that the form shows a new answer, of which nothing is saved yet. */
  startOver() {
    this.form.elements.shown.value = this.savedNameField.value = "";
    this.savedCells = readSavedCells(this.form);
    this.hasSaved = false;
  }

  /** Shows what was saved elsewhere, from a newer copy of the form. Covers the grid if the poll has other days or hours. */
  takeNews(newForm, requestedAt) {
    const cover = document.getElementById("cover");
    cover.hidden = getOfferedHours(newForm) === getOfferedHours(this.form);
    const { login } = this.form.elements;
    const hasLostLogin = login.value && login.value !== newForm.elements.login.value; // that copy is someone else's
    if (this.request || requestedAt < this.savedAt || hasLostLogin) return;
    login.value = newForm.elements.login.value;
    const newCells = cover.hidden ? readSavedCells(newForm) : new Map();
    const savedCells = new Map([...this.savedCells].map(([cell, states]) => [cell, newCells.get(cell) ?? states]));
    const cells = new Map([...savedCells, ...this.getChanges()]);
    const { name, before, new_guest: newGuest } = newForm.elements;
    if (!newGuest) this.form.elements.new_guest?.remove();
    if (hasSameCells(savedCells, this.savedCells) && before.value === this.savedNameField.value) return;
    if (!hasSameCells(cells, readCells(this.form)) && !this.painter.setCells(cells)) return;
    if (!this.isNameEdited()) this.nameField.value = name.value;
    this.savedCells = savedCells;
    this.savedNameField.value = before.value;
    this.suggestedName = name.value;
    this.hasSaved &&= Boolean(before.value);
    if (!before.value) document.getElementById("saved")?.remove();
    this.update();
  }
}
