// The event form: its start and end times, and the calendar in which the organizer selects dates.

const DAY_MILLISECONDS = 86_400_000;
const ARROW_STEPS = { ArrowLeft: -1, ArrowRight: 1, ArrowUp: -7, ArrowDown: 7 };
const form = document.querySelector(".event-new");
const checkboxes = [...document.querySelectorAll(".calendar input")];

// Browsers without :has() show both the dates and the weekdays. The last selection decides between them.
form.addEventListener("change", ({ target }) => {
  if (["dates", "weekdays"].includes(target.name)) form.elements.kind.value = target.name;
});

// The start and end times.

const { timezone, start, end, evening, all_day: allDay, duration, "initial-end": savedEnd } = form.elements;
let isEndExplicit = Boolean(savedEnd); // as opposed to a default
let timesAtFocus = []; // when the start field got the focus, because its value changes with each typed digit

/** Moves the end along with the start. An end that the organizer has set stays, if it is still after the start. */
function moveEnd() {
  const [previousStart, previousEnd] = timesAtFocus;
  const keepsEnd = isEndExplicit && (previousEnd || DAY_MILLISECONDS) > start.valueAsNumber;
  const shiftedEnd = (start.valueAsNumber + previousEnd - previousStart + DAY_MILLISECONDS) % DAY_MILLISECONDS;
  const newEnd = keepsEnd ? previousEnd : shiftedEnd;
  if (newEnd >= 0) end.valueAsNumber = newEnd; // NaN if a field is empty
}

/** Updates the notes below the times: their time zone, and whether they end on the next day. */
function updateTimeNotes() {
  document.querySelector("[data-shown-zone]").textContent = timezone.value;
  const overnightNote = document.getElementById("overnight");
  overnightNote.hidden = !(end.valueAsNumber && end.valueAsNumber <= start.valueAsNumber);
  if (overnightNote.hidden) return;
  const options = { timeStyle: "short", timeZone: "UTC" };
  overnightNote.querySelector("span").textContent = end.valueAsDate.toLocaleTimeString(document.documentElement.lang, options);
}

const roundDownToQuarter = (time) => time.replace(/\d\d$/, (minutes) => String(minutes - (minutes % 15)).padStart(2, "0"));

start.addEventListener("focus", () => { timesAtFocus = [start.valueAsNumber, end.valueAsNumber]; });
timezone.form.addEventListener("input", ({ target }) => {
  if (target === start) moveEnd();
  if (target === end) isEndExplicit = true;
  if (target === allDay) duration.value = allDay.checked ? "1440" : "60";
  updateTimeNotes();
});
timezone.form.addEventListener("focusout", () => { // some browsers ignore `step`, and offer every minute
  for (const field of timezone.form.querySelectorAll("[type=time]")) field.value = roundDownToQuarter(field.value);
  updateTimeNotes();
});
addEventListener("pageshow", updateTimeNotes); // after Back, the browser has restored the fields
evening.hidden = false;
evening.addEventListener("click", () => {
  start.value = "18:00";
  end.value = "23:00";
  isEndExplicit = true;
  updateTimeNotes();
});

// Keyboard navigation in the calendar: one day is a tab stop, and the arrow keys reach the others.

function setCalendarTabStop(tabStop) {
  for (const checkbox of checkboxes) checkbox.tabIndex = checkbox === tabStop ? 0 : -1;
}

for (const [index, checkbox] of checkboxes.entries()) {
  checkbox.addEventListener("focus", () => setCalendarTabStop(checkbox));
  checkbox.addEventListener("keydown", (event) => {
    const next = checkboxes[index + ARROW_STEPS[event.key]];
    if (!next || event.ctrlKey || event.altKey || event.metaKey) return;
    event.preventDefault();
    const details = next.closest("details");
    if (details) details.open = true;
    next.focus();
  });
}
if (checkboxes.length) setCalendarTabStop(checkboxes.find((checkbox) => checkbox.checked) ?? checkboxes[0]);

// Dragging toggles the first day, and gives all days up to the pointer the same state. A vertical touch scrolls as usual.

let drag = null;
document.addEventListener("pointerdown", ({ target, button, isPrimary }) => {
  const first = checkboxes.indexOf(target);
  if (first < 0 || button || !isPrimary) return;
  drag = { first, last: first, checked: !target.checked, previousStates: checkboxes.map((checkbox) => checkbox.checked) };
});
document.addEventListener("pointermove", ({ clientX, clientY }) => {
  if (!drag) return;
  const last = checkboxes.indexOf(document.elementFromPoint(clientX, clientY)?.closest("label")?.control);
  if (last < 0 || last === drag.last) return;
  drag.last = last;
  drag.hasMoved = true;
  checkboxes.forEach((checkbox, index) => {
    const isInRange = Math.min(drag.first, last) <= index && index <= Math.max(drag.first, last);
    checkbox.checked = isInRange ? drag.checked : drag.previousStates[index];
  });
});
document.addEventListener("pointerup", () => {
  const wasDragged = drag?.hasMoved;
  drag = null;
  if (!wasDragged) return;
  // The click that follows would toggle the day under the pointer again.
  const cancelClick = (event) => event.preventDefault();
  document.addEventListener("click", cancelClick, { capture: true, once: true });
  setTimeout(() => document.removeEventListener("click", cancelClick, { capture: true }));
});
document.addEventListener("pointercancel", () => {
  if (drag) checkboxes.forEach((checkbox, index) => { checkbox.checked = drag.previousStates[index]; });
  drag = null;
});
