"use strict";

// Keeps the lists of meetings and events up to date.

async function refreshEventList() {
  const response = await fetch(location);
  const page = new DOMParser().parseFromString(await response.text(), "text/html");
  const newList = page.getElementById("events"); // missing on an error page
  if (newList) document.getElementById("events").replaceWith(newList);
}

// A page from the back/forward cache may be out of date.
addEventListener("pageshow", ({ persisted }) => { if (persisted) refreshEventList().catch(console.info); });
