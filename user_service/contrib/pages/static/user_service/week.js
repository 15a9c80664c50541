// My week. The hours are saved by themselves, and the name, the time zone and sharing only by Save.

import { Autosave, hasSameCells, readCells } from "../common/autosave.js";

const form = document.getElementById("week");
const originalKey = `w2meet-week-before ${location.pathname} ${form.dataset.caller}`;
let isSwitchingUser = false;

class WeekAutosave extends Autosave {
  getOwners() {
    return [form.dataset.caller];
  }

  getEditedFields() {
    const settings = isSwitchingUser ? [] : [...form.querySelectorAll(".who [name]")];
    const edited = settings.filter((field) => this.wasRedisplayed || isEdited(field));
    return Object.fromEntries(edited.map(({ name }) => [name, form.elements[name].value]));
  }

  /** Hours that are meant for another person, or in another time zone, wait for Save. */
  canSave() {
    const edited = this.getEditedFields();
    return this.getChanges().size > 0 && !("name" in edited || "timezone" in edited);
  }
}

const autosave = new WeekAutosave(form);
autosave.start();

// On a shared device, the strokes may be someone else's. So until Save, even a later page of this tab can undo them.

const previous = readStorage(originalKey);
const currentCells = readCells(form);
let originalCells = new Map(autosave.savedCells);
if (previous && hasSameCells(previous.current, currentCells)) {
  originalCells = new Map(previous.original);
  autosave.painter.setCells(originalCells);
  autosave.painter.setCells(currentCells, { isUndoable: true });
}
const storeOriginal = () => writeStorage(originalKey, { original: [...originalCells], current: [...readCells(form)] });
form.addEventListener("input", storeOriginal);
for (const type of ["sent", "conflict"]) form.addEventListener(type, () => writeStorage(originalKey, null));

form.addEventListener("click", ({ target }) => {
  if (!target.matches("[href$='?switch']") || hasSameCells(originalCells, readCells(form))) return;
  if (confirm(gettext("Undo the changes to this week before you leave?"))) {
    isSwitchingUser = true;
    autosave.painter.setCells(originalCells);
  }
  originalCells = readCells(form);
  storeOriginal();
  autosave.handleInput();
});
