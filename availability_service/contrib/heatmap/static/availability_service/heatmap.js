// Shows in a panel who is free in the hour that the visitor taps, clicks or reaches with the arrow keys. While the mouse
// is over the map, the panel shows the hour under it.

const panel = document.getElementById("told");
const panelHint = [...panel.children];
const detailsByHash = new Map([...document.querySelectorAll("#who a")].map((anchor) => [`#${anchor.id}`, anchor.nextElementSibling]));
document.getElementById("who").remove();

// The links of each day's hours, in order, across all tables.
const days = [];
for (const table of document.querySelectorAll("table.heat")) {
  table.setAttribute("role", "grid");
  const rows = [...table.tBodies[0].rows].map((row) => [...row.querySelectorAll("td")]);
  days.push(...(rows[0] ?? []).map((_, column) => rows.flatMap((cells) => [...cells[column].children])));
}
const hours = days.flat();
let tabStop = hours.find((hour) => hour.matches(".best")) ?? hours[0];
let selectedHour = null;

for (const hour of hours) hour.tabIndex = hour === tabStop ? 0 : -1;

function showDetails(hour) {
  if (!hour) return panel.replaceChildren(...panelHint);
  const heading = document.createElement("h2");
  heading.textContent = hour.getAttribute("aria-label").split(": ")[0];
  panel.replaceChildren(heading, ...detailsByHash.get(hour.hash).cloneNode(true).children);
}

function selectHour(hour) {
  selectedHour?.removeAttribute("aria-current");
  hour.setAttribute("aria-current", "true");
  tabStop.tabIndex = -1;
  hour.tabIndex = 0;
  tabStop = selectedHour = hour;
  panel.parentElement.classList.add("chosen");
  showDetails(hour);
}

/** Returns the hour to which a key moves the focus, or undefined at the edge of the map. */
function getAdjacentHour(hour, key) {
  const dayIndex = days.findIndex((day) => day.includes(hour));
  const dayStep = { ArrowLeft: -1, ArrowRight: 1 }[key];
  if (dayStep) { // the same hour of the adjacent day, or the nearest one
    const distance = (other) => Math.abs(other.closest("tr").rowIndex - hour.closest("tr").rowIndex);
    return days[dayIndex + dayStep]?.reduce((nearest, other) => (distance(other) < distance(nearest) ? other : nearest));
  }
  const day = days[dayIndex];
  const index = day.indexOf(hour);
  const indexByKey = { ArrowUp: Math.max(index - 1, 0), ArrowDown: index + 1, Home: 0, End: day.length - 1 };
  return day[indexByKey[key]];
}

const heatmap = document.querySelector(".weeks");
heatmap.addEventListener("click", (event) => {
  const hour = event.target.closest("a");
  if (!hour) return;
  event.preventDefault();
  selectHour(hour);
});
heatmap.addEventListener("focusin", (event) => selectHour(event.target));
heatmap.addEventListener("keydown", (event) => {
  if (!/^(Arrow|Home$|End$)/.test(event.key) || event.ctrlKey || event.altKey || event.metaKey) return;
  event.preventDefault();
  getAdjacentHour(event.target, event.key)?.focus();
});
heatmap.addEventListener("pointerover", (event) => {
  const hour = event.target.closest("a");
  if (hour && event.pointerType === "mouse") showDetails(hour);
});
heatmap.addEventListener("pointerleave", () => showDetails(selectedHour));
