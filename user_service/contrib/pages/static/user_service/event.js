// The entry point of the event page. Polls for changes, and keeps the page up to date.

import { AnswerAutosave } from "./event-answer.js";
import { renderGroup } from "./event-group.js";
import { loadNewGrid, revealNewGrid } from "./event-hours.js";
import { claimTab, fetchPage, getTabName, setTabName } from "./event-tab.js";
// Indirect dependencies. Importing them here lets the browser fetch all modules in parallel.
import "../common/autosave.js";
import "../common/elements.js";
import "./event-attendance.js";
import "./event-best.js";
import "./event-heatmap.js";
import "./event-table.js";

const POLL_MILLISECONDS = 20_000;
const IDLE_MILLISECONDS = 60_000; // after this long without input, a focused field no longer counts as in use
const eventData = document.getElementById("event").dataset;

// Each section with [data-live] is replaced when its HTML changes, or later if the visitor is using it, unless it is the
// outcome. Elements with [data-kept] are moved into the new section. A section that the page no longer has becomes empty.
// Listeners for a section's elements belong on the document, because they would be lost with the element.

const getComparableHtml = (section) => section.outerHTML.replaceAll(/name="csrfmiddlewaretoken" value="\w+"/g, "");
const getLiveSections = () => [...document.querySelectorAll("[data-live]")];
const servedHtmlById = new Map(getLiveSections().map((section) => [section.id, getComparableHtml(section)]));
const versionById = new Map(getLiveSections().map(({ id }) => [id, eventData.version]));
// The event's ETag does not cover this notice: reservations are written after their event, and other meetings change them.
const getNotice = (root) => root.querySelector("#reservations")?.textContent;

let lastInputAt = 0;
for (const type of ["pointerdown", "keydown"]) addEventListener(type, () => { lastInputAt = performance.now(); });

function isInUse(section) {
  if (section.id === "outcome" || performance.now() - lastInputAt >= IDLE_MILLISECONDS) return false;
  const controls = [...section.querySelectorAll("a, button, input, select, summary")].filter((control) => !control.closest("[data-kept]"));
  // Safari does not focus a clicked control, so also look for changes.
  return controls.some((control) => control === document.activeElement || isEdited(control));
}

function replaceSection(newSection) {
  const oldSection = document.getElementById(newSection.id);
  const focused = document.activeElement;
  for (const element of oldSection.querySelectorAll("[data-kept]")) newSection.querySelector(`#${element.id}`)?.replaceWith(element);
  for (const { id } of oldSection.querySelectorAll("details[id][open]")) newSection.querySelector(`#${id}`)?.setAttribute("open", "");
  const changedCheckboxes = [...oldSection.querySelectorAll("[name=required]")].filter(isEdited);
  const checkedByValue = new Map(changedCheckboxes.map(({ value, checked }) => [value, checked]));
  for (const checkbox of newSection.querySelectorAll("[name=required]")) {
    checkbox.checked = checkedByValue.get(checkbox.value) ?? checkbox.checked;
    if (checkedByValue.size) checkbox.closest("details").open = true;
  }
  oldSection.replaceWith(newSection);
  const sameLink = [...newSection.querySelectorAll("#outcome a")].find(({ text }) => text === focused.text && oldSection.contains(focused));
  (newSection.contains(focused) ? focused : sameLink)?.focus({ preventScroll: true });
}

/** Shows the page which says that the event was canceled or deleted. */
async function showEnd() {
  const newPage = await fetchPage({}, 404).catch(() => null);
  const newMain = newPage?.querySelector("main#main"); // a proxy's page has none
  if (!newMain) return;
  autosave?.close();
  document.title = newPage.title;
  document.querySelector("main").replaceWith(newMain);
}

/** Reloads the live sections that have news: another ETag, or another notice. Their HTML also changes with the time. */
async function refresh() {
  if (document.hidden || !getLiveSections().length) return;
  const eventResponse = await fetch(eventData.source, { headers: { Accept: "application/json" } }).catch(() => null);
  if (eventResponse?.status === 404) return showEnd();
  const version = eventResponse?.ok && eventResponse.headers.get("ETag").replace("W/", "");
  // The ETag does not cover whether invitations are delivered.
  const isOutdated = ({ id, dataset }) => versionById.get(id) !== version || "sending" in dataset;
  if (!version || !(getLiveSections().some(isOutdated) || getNotice(document))) return;

  const requestedAt = performance.now();
  const requestedName = getTabName();
  const newPage = await fetchPage().catch(() => null);
  if (!newPage || autosave?.form.ariaBusy === "true") return; // a link or button is waiting for a save
  if (getTabName() === requestedName) setTabName(newPage.getElementById("event").dataset.tabName ?? null);

  const getNewSection = (old) => newPage.getElementById(old.id) ?? old.cloneNode();
  const hasNews = (old) => isOutdated(old) || getNotice(old) !== getNotice(getNewSection(old));
  const sections = getLiveSections().filter((old) => hasNews(old) && !isInUse(old)).map(getNewSection);
  const getGridTop = () => document.querySelector("[data-painter]")?.getBoundingClientRect().top ?? 0;
  const previousGridTop = getGridTop();
  document.getElementById("reopened").hidden = Boolean(autosave) || !newPage.getElementById("answer"); // offers the grid
  for (const section of sections) {
    const html = getComparableHtml(section);
    if (html !== servedHtmlById.get(section.id)) replaceSection(section);
    servedHtmlById.set(section.id, html);
    versionById.set(section.id, version);
  }
  if (sections.some(({ id }) => id === "heading")) document.title = newPage.title;
  const newForm = newPage.getElementById("answer"); // missing if the poll takes no more answers
  if (newForm) autosave?.takeNews(newForm, requestedAt);
  // Keep the grid under the pointer. But a visitor who reads something above it must not be scrolled away from that.
  if (previousGridTop < innerHeight) scrollBy(0, getGridTop() - previousGridTop);
  document.dispatchEvent(new Event("sectionsreplaced"));
  if (sections.some(({ id }) => id === "group")) renderGroup();
}

const getScheduleFields = () => [...document.querySelectorAll("#agree [data-kept] :is(input, select)")];

/** Adds what the organizer has entered, and whom, to the link that shows this page in another time zone, if that is clicked. */
function keepScheduleFields({ target }) {
  const link = target.closest("#switch-timezone");
  if (!link) return;
  const url = new URL(link.href);
  const pageParams = new URLSearchParams(location.search);
  for (const field of getScheduleFields()) {
    if (!isEdited(field) && !pageParams.has(field.name)) continue;
    url.searchParams.set(field.name, field.value);
    url.searchParams.set("typed_in", eventData.timezone);
  }
  if (url.searchParams.has("person") && pageParams.has("person")) url.searchParams.set("person", pageParams.get("person"));
  link.href = url;
}

let autosave = null;
if (claimTab()) {
  renderGroup();
  document.addEventListener("click", keepScheduleFields);
  const answerForm = document.getElementById("answer");
  autosave = answerForm && new AnswerAutosave(answerForm);
  autosave?.start();
  answerForm?.addEventListener("attempted", refresh);
  document.addEventListener("click", ({ target }) => { if (target.matches("[data-new-grid]")) loadNewGrid(autosave); });
  revealNewGrid();
  setInterval(refresh, POLL_MILLISECONDS);
  document.addEventListener("visibilitychange", refresh);
  // After Back, the browser restores what the organizer has entered only at this point.
  addEventListener("pageshow", () => { if (getScheduleFields().some(isEdited)) renderGroup(); });
}
