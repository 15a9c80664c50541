// Saves a grid, on a poll's page and in My week. Painted hours are saved two seconds after the last stroke. Leaving the
// page saves them at once, waits, and asks if something is still unsaved. Until the server has confirmed a change, a
// draft in sessionStorage has it too, which the next page restores.
//
// The form has `data-unsaved="soon"` while a save is on its way, and `data-unsaved=""` while it needs the visitor. A link
// or button with `data-keeps-draft` leads back to this grid, and therefore does not ask.

const DEBOUNCE_MILLISECONDS = 2_000;
const RETRY_SECONDS = 10;
const MAX_KEEPALIVE_BYTES = 60_000; // browsers limit the size of requests that outlive their page

// Cells are a Map from a cell's name to the states of its four quarters: see `readCheckbox`.

const getCheckboxes = (form) => [...form.querySelectorAll("[data-painter] [type=checkbox]")];
export const readCells = (form) => new Map(getCheckboxes(form).map((checkbox) => [getCellName(checkbox.value), readCheckbox(checkbox)]));
export const hasSameCells = (first, second) => String([...first]) === String([...second]);

/** Returns the cells as the server has stored them, from the field `shown`. */
export function readSavedCells(form) {
  const values = new Map(form.elements.shown.value.split(" ").map((value) => [getCellName(value), value]));
  return new Map(getCheckboxes(form).map(({ value, dataset }) => {
    const cell = getCellName(value);
    return [cell, readCheckbox({ value: values.get(cell) ?? cell, checked: values.has(cell), dataset })];
  }));
}

/** Returns whether a click on this link or submit button replaces the page. */
function leavesPage(control, { ctrlKey, metaKey, shiftKey }) {
  if (control.form) return control.form.checkValidity();
  return !(ctrlKey || metaKey || shiftKey || control.matches("[target], [download], [href^='#']"));
}

/**
 * A subclass describes the other fields of its form with `getEditedFields()`, which returns those that are not saved, and
 * `canSave()`. `getOwners()` returns whose form this is, and after that who else may take over its draft.
 */
export class Autosave {
  constructor(form) {
    this.form = form;
    this.painter = form.querySelector("[data-painter]").painter;
    this.statusElement = form.querySelector("[data-state]");
    this.savedCells = readSavedCells(form);
    this.unconfirmedCells = new Set(); // their names: they were sent, so their saved value is unknown
    this.wasRedisplayed = form.hasAttribute("data-unsaved");
    this.isHeld = this.wasRedisplayed; // what was rejected, or left long ago, is only sent when the visitor goes on
    this.isClosed = false; // the page is about to be replaced
    this.hasSaved = false;
    this.problem = ""; // why the last save has failed
    this.timer = null;
    this.request = null;
  }

  start() {
    // After Back, the HTML can be from the browser's cache, and older than the last save.
    if (lastSaveAtLoad && performance.getEntriesByType("navigation")[0]?.type === "back_forward") return loadAgain();
    const { form } = this;
    form.addEventListener("input", ({ target }) => { if (target.form === form || target.matches("[data-painter]")) this.handleInput(); });
    form.addEventListener("submit", ({ defaultPrevented }) => {
      this.isHeld ||= !defaultPrevented; // send.js leaves to the browser what the server has rejected
      this.markUnconfirmed();
      this.update(TIMEOUT_MILLISECONDS); // in case the page is still open by then
    });
    form.addEventListener("sent", () => this.close()); // by send.js, like the next one
    form.addEventListener("conflict", () => {
      this.isHeld = true;
      this.update();
      this.close(true); // the visitor may leave the next page without a decision
    });
    addEventListener("click", (event) => this.handleClick(event));
    document.addEventListener("visibilitychange", () => { if (document.hidden && this.timer) this.save(); });
    // In Firefox, a page from the back/forward cache gets an outdated sessionStorage. This listener keeps it out of there.
    if (navigator.userAgent.includes("Firefox/")) addEventListener("unload", () => {});
    addEventListener("pagehide", () => { this.isClosed ||= hasSavedHere; }); // the draft now belongs to the next page
    if (!this.wasRedisplayed) this.restoreDraft();
    if (this.isUnsaved()) this.update(); // also for strokes from before this script was loaded
  }

  getChanges() {
    const isChanged = ([cell, states]) => this.unconfirmedCells.has(cell) || String(states) !== String(this.savedCells.get(cell));
    return new Map([...readCells(this.form)].filter(isChanged));
  }

  markUnconfirmed() {
    for (const [cell] of this.getChanges()) this.unconfirmedCells.add(cell);
  }

  isUnsaved() {
    return this.getChanges().size > 0 || Object.keys(this.getEditedFields()).length > 0;
  }

  handleInput() {
    Object.assign(this, { isHeld: false, isClosed: false, problem: "" });
    this.update();
  }

  /** Schedules a save if one is possible, and brings the form, the draft and the status up to date. */
  update(delay = DEBOUNCE_MILLISECONDS) {
    if (this.isClosed || document.documentElement.hidden) return; // see `replacePage`
    const isUnsaved = this.isUnsaved();
    clearTimeout(this.timer);
    this.timer = isUnsaved && !this.isHeld && this.canSave() ? setTimeout(() => this.save(), delay) : null;
    const changes = this.getChanges();
    this.form.elements.shown.value = this.formatShown(this.savedCells, changes);
    this.isDraftStored = writeStorage(DRAFT_KEY, isUnsaved ? this.buildDraft(changes) : null);
    recordSave(); // a cached copy of this page is outdated

    const isOnItsWay = Boolean(this.timer) && !this.problem;
    if (isUnsaved) this.form.dataset.unsaved = isOnItsWay ? "soon" : "";
    else delete this.form.dataset.unsaved;
    document.getElementById("saved")?.classList.toggle("outdated", isUnsaved);
    const isError = isUnsaved && this.isHeld && Boolean(this.problem);
    this.statusElement.className = isError ? "notice bad" : "";
    this.statusElement.textContent = isOnItsWay ? "" : (isUnsaved && this.problem) || this.getStatus(isUnsaved);
  }

  getStatus(isUnsaved) {
    if (isUnsaved) return gettext("Not saved yet");
    return this.hasSaved ? gettext("Saved") : "";
  }

  /** The server applies the differences to `shown`. A changed cell is inverted there, so that all of it counts. */
  formatShown(cells, changes) {
    const invert = (states) => states?.map((state) => (state === UNMARKED ? FREE : UNMARKED));
    return [...cells].map(([cell, states]) => formatCell(cell, invert(changes.get(cell)) ?? states)).filter(Boolean).join(" ");
  }

  save() {
    if (this.request && !document.hidden) return this.update(); // one at a time, unless there may be no later chance
    clearTimeout(this.timer);
    this.timer = null;
    this.request = this.send().finally(() => { this.request = null; });
    return this.request;
  }

  async send() {
    const changes = this.getChanges();
    const { name } = getCheckboxes(this.form)[0];
    const formData = new FormData(this.form);
    formData.set("by_itself", "1");
    formData.set("shown", this.formatShown(changes, changes));
    formData.delete(name);
    for (const [cell, states] of changes) if (states.some(Boolean)) formData.append(name, formatCell(cell, states));
    this.markUnconfirmed();
    const response = await postForm(this.form, formData, MAX_KEEPALIVE_BYTES);
    if (!response || RETRYABLE_STATUSES.includes(response.status)) {
      this.problem = gettext("Not saved yet");
    } else if (isSaved(response)) {
      for (const [cell, states] of changes) {
        this.savedCells.set(cell, states);
        this.unconfirmedCells.delete(cell);
      }
      Object.assign(this, { hasSaved: true, problem: "" });
      for (const error of this.form.querySelectorAll("[role=alert], .errorlist")) error.remove();
      this.handleSaved?.(response, formData);
    } else {
      this.problem = this.handleRejected(await parsePage(response)) ?? gettext("Not saved yet");
      this.isHeld = true;
    }
    const retrySeconds = Number(response?.headers.get("Retry-After")) || RETRY_SECONDS;
    this.update(this.problem ? 1000 * retrySeconds : DEBOUNCE_MILLISECONDS);
    this.form.dispatchEvent(new Event("attempted"));
  }

  /** Returns the message to show, if there is one. */
  handleRejected(page) {
    return page.querySelector("[role=alert], .errorlist")?.textContent;
  }

  // Leaving.

  async handleClick(event) {
    const control = event.target.closest("a[href], button:not([type=button])");
    if (!control || event.defaultPrevented || !leavesPage(control, event)) return;
    const isOwnButton = control.form === this.form; // it saves too, and an autosave must not arrive after it
    if (isOwnButton ? !this.request : !this.form.hasAttribute("data-unsaved")) return;
    event.preventDefault();
    if (isOwnButton) await this.request;
    if (isOwnButton || await this.leave(control.hasAttribute("data-keeps-draft"))) setTimeout(() => control.click()); // after this click
  }

  /** Saves what can be saved, and returns whether the page may be left. */
  async leave(keepsDraft) {
    if (this.form.ariaBusy === "true") return false; // it is already being left
    this.form.ariaBusy = true;
    await this.request;
    if (this.timer) await this.save();
    this.form.ariaBusy = false;
    const isKept = keepsDraft && this.isDraftStored;
    if (this.isUnsaved() && !isKept && !confirm(gettext("Your changes aren’t saved yet. Discard them?"))) return false;
    this.close(isKept);
    return true;
  }

  close(keepsDraft = false) {
    clearTimeout(this.timer);
    Object.assign(this, { isClosed: true, timer: null });
    delete this.form.dataset.unsaved;
    if (!keepsDraft) writeStorage(DRAFT_KEY, null);
  }

  // Drafts. In another time zone, a quarter is recognized by `data-start`, which numbers the first quarter of its cell.

  buildDraft(changes) {
    const starts = new Map(getCheckboxes(this.form).map(({ value, dataset }) => [getCellName(value), dataset.start]));
    return {
      owners: this.getOwners(),
      timezone: this.form.dataset.timezone,
      fields: this.getEditedFields(),
      cells: [...changes].map(([cell, states]) => [cell, starts.get(cell), states]),
      dueUntil: this.timer ? Date.now() + TIMEOUT_MILLISECONDS : 0, // later, it could overwrite a newer change
    };
  }

  restoreDraft() {
    const draft = readStorage(DRAFT_KEY);
    const [owner] = this.getOwners();
    if (!draft?.owners.includes(owner)) return;
    const isSameTimezone = draft.timezone === this.form.dataset.timezone;
    const getKey = (cell, start, quarter) => (isSameTimezone ? `${cell} ${quarter}` : Number(start) + quarter);
    const drafted = new Map(draft.cells.flatMap(([cell, start, states]) => (
      states.map((state, quarter) => [getKey(cell, start, quarter), state])
    )));
    const cells = getCheckboxes(this.form).map((checkbox) => {
      const cell = getCellName(checkbox.value);
      const restore = (state, quarter) => (state === null ? null : drafted.get(getKey(cell, checkbox.dataset.start, quarter)) ?? state);
      return [cell, readCheckbox(checkbox).map(restore)];
    });
    this.painter.setCells(new Map(cells));
    this.markUnconfirmed(); // the previous page's save may still be on its way
    for (const [name, value] of Object.entries(draft.fields)) {
      this.form.elements[name].value = value;
      this.form.querySelector(`[name=${name}]`).closest("details")?.setAttribute("open", "");
    }
    this.isHeld = draft.dueUntil < Date.now() && draft.owners[0] === owner;
    if (this.isUnsaved()) this.form.closest("details")?.setAttribute("open", "");
    this.update();
  }
}
