"use strict";

// Shows the result of each calendar that is being synced. After the last attempt, "Check again" remains.

const DELAYS_SECONDS = [1, 2, 2, 5, 10, 30];

async function showSyncResults() {
  for (const seconds of DELAYS_SECONDS) {
    const syncingRows = [...document.querySelectorAll("[data-calendar][data-syncing]")];
    if (!syncingRows.length) return;
    await new Promise((resolve) => setTimeout(resolve, seconds * 1000));
    const response = await fetch(location.pathname).catch(() => null);
    if (!response?.ok) continue;
    const page = new DOMParser().parseFromString(await response.text(), "text/html");
    if (!page.getElementById("saved")) document.getElementById("saved")?.remove(); // a sync has failed
    for (const row of page.querySelectorAll("[data-calendar]:not([data-syncing])")) {
      const oldRow = syncingRows.find(({ dataset }) => dataset.calendar === row.dataset.calendar);
      const isInUse = oldRow?.matches(":focus-within, :has([open], fieldset)");
      if (!oldRow || isInUse) continue;
      oldRow.replaceWith(row);
      const isTyping = document.activeElement.matches("input");
      if (!isTyping && row.querySelector(".bad")) row.scrollIntoView(); // a save has scrolled to the top
    }
  }
}

showSyncResults();
