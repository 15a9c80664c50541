// The entry point of the event page. Polls for changes, and keeps the page up to date.

import { enableAutosave } from "./event-response.js";
import { renderGroup } from "./event-group.js";
import { revealNewGrid } from "./event-hours.js";
import { claimTab, fetchPage, getTabName, setTabName } from "./event-tab.js";
// Indirect dependencies. Importing them here lets the browser fetch all modules in parallel.
import "../common/elements.js";
import "./event-best.js";
import "./event-heatmap.js";
import "./event-table.js";

const POLL_MILLISECONDS = 20_000;
const IDLE_MILLISECONDS = 60_000; // after this long without input, a focused field no longer counts as in use
const eventData = document.getElementById("event").dataset;

// Each section with [data-live] is replaced when its HTML changes, or later if the visitor is using it. Elements with
// [data-kept] are moved into the new section. A section that the page no longer has becomes empty. Listeners for a
// section's elements belong on the document, because they would be lost with the element.

const getComparableHtml = (section) => section.outerHTML.replaceAll(/name="csrfmiddlewaretoken" value="\w+"/g, "");
const getLiveSections = () => [...document.querySelectorAll("[data-live]")];
const servedHtmlById = new Map(getLiveSections().map((section) => [section.id, getComparableHtml(section)]));
const versionById = new Map(getLiveSections().map(({ id }) => [id, eventData.version]));
// The event's ETag does not cover this notice: reservations are written after their event, and other meetings change them.
const getNotice = (root) => root.querySelector("#reservations")?.textContent;

let lastInputAt = 0;
for (const type of ["pointerdown", "keydown"]) addEventListener(type, () => { lastInputAt = performance.now(); });

function isChanged(field) {
  if (field.options) return field.selectedIndex !== Math.max([...field.options].findIndex((option) => option.defaultSelected), 0);
  return field.checked !== field.defaultChecked || (field.defaultValue ?? field.value) !== field.value;
}

function isInUse(section) {
  if (performance.now() - lastInputAt >= IDLE_MILLISECONDS) return false;
  const controls = [...section.querySelectorAll("a, button, input, select, summary")].filter((control) => !control.closest("[data-kept]"));
  // Safari does not focus a clicked control, so also look for changes.
  return controls.some((control) => control === document.activeElement || isChanged(control));
}

function replaceSection(newSection) {
  const oldSection = document.getElementById(newSection.id);
  const focused = document.activeElement;
  for (const element of oldSection.querySelectorAll("[data-kept]")) newSection.querySelector(`#${element.id}`)?.replaceWith(element);
  for (const { id } of oldSection.querySelectorAll("details[id][open]")) newSection.querySelector(`#${id}`)?.setAttribute("open", "");
  const changedCheckboxes = [...oldSection.querySelectorAll("[name=required]")].filter(isChanged);
  const checkedByValue = new Map(changedCheckboxes.map(({ value, checked }) => [value, checked]));
  for (const checkbox of newSection.querySelectorAll("[name=required]")) {
    checkbox.checked = checkedByValue.get(checkbox.value) ?? checkbox.checked;
    if (checkedByValue.size) checkbox.closest("details").open = true;
  }
  oldSection.replaceWith(newSection);
  if (newSection.contains(focused)) focused.focus({ preventScroll: true });
}

/** Reloads the live sections that have news: another ETag, or another notice. Their HTML also changes with the time. */
async function refresh() {
  if (document.hidden) return;
  const eventResponse = await fetch(eventData.source, { headers: { Accept: "application/json" } }).catch(() => null);
  const version = eventResponse?.ok && eventResponse.headers.get("ETag").replace("W/", "");
  const isOutdated = ({ id }) => versionById.get(id) !== version;
  if (!version || !(getLiveSections().some(isOutdated) || getNotice(document))) return;

  const requestedAt = performance.now();
  const requestedName = getTabName();
  const newPage = await fetchPage().catch(() => null);
  if (!newPage) return;
  if (getTabName() === requestedName) setTabName(newPage.getElementById("event").dataset.tabName ?? null);

  const getNewSection = (old) => newPage.getElementById(old.id) ?? old.cloneNode();
  const hasNews = (old) => isOutdated(old) || getNotice(old) !== getNotice(getNewSection(old));
  const sections = getLiveSections().filter((old) => hasNews(old) && !isInUse(old)).map(getNewSection);
  const getGridTop = () => document.querySelector("[data-painter]")?.getBoundingClientRect().top ?? 0;
  const previousGridTop = getGridTop();
  for (const section of sections) {
    const html = getComparableHtml(section);
    if (html !== servedHtmlById.get(section.id)) replaceSection(section);
    servedHtmlById.set(section.id, html);
    versionById.set(section.id, version);
  }
  if (sections.some(({ id }) => id === "heading")) document.title = newPage.title;
  updateResponseForm?.(newPage.getElementById("answer"), requestedAt);
  // Keep the grid under the pointer. But a visitor who reads something above it must not be scrolled away from that.
  if (previousGridTop < innerHeight) scrollBy(0, getGridTop() - previousGridTop);
  document.dispatchEvent(new Event("sectionsreplaced"));
  if (sections.some(({ id }) => id === "group")) renderGroup();
}

const getScheduleFields = () => [...document.querySelectorAll("#agree [data-kept] :is(input, select)")];

/** Adds what the organizer has entered to the link that shows this page in another time zone, if that is clicked. */
function keepScheduleFields({ target }) {
  const link = target.closest("#switch-timezone");
  if (!link) return;
  const url = new URL(link.href);
  const pageParams = new URLSearchParams(location.search);
  for (const field of getScheduleFields()) {
    if (!isChanged(field) && !pageParams.has(field.name)) continue;
    url.searchParams.set(field.name, field.value);
    url.searchParams.set("typed_in", eventData.timezone);
  }
  link.href = url;
}

let updateResponseForm = null;
if (claimTab()) {
  renderGroup();
  document.addEventListener("click", keepScheduleFields); // before the listener of `enableAutosave`, which follows the link
  const responseForm = document.getElementById("answer");
  updateResponseForm = responseForm && enableAutosave(responseForm, refresh);
  revealNewGrid();
  setInterval(refresh, POLL_MILLISECONDS);
  document.addEventListener("visibilitychange", refresh);
  // After Back, the browser restores what the organizer has entered only at this point.
  addEventListener("pageshow", () => { if (getScheduleFields().some(isChanged)) renderGroup(); });
}
