"use strict";

// Keeps the lists of meetings and events up to date.

async function refreshEventList() {
  const response = await fetch(location);
  const page = new DOMParser().parseFromString(await response.text(), "text/html");
  const newList = page.getElementById("events"); // missing on an error page
  if (newList) document.getElementById("events").replaceWith(newList);
}

/** Migrates the list that earlier releases kept in localStorage. Requesting an event adds it to the server's list. */
async function migrateLegacyEvents() {
  const events = JSON.parse(localStorage.getItem("w2meet-events") ?? "[]");
  if (!events.length) return;
  for (const { path } of events.reverse()) await fetch(path, { method: "HEAD" });
  localStorage.removeItem("w2meet-events");
  await refreshEventList();
}

migrateLegacyEvents().catch(console.info); // storage is blocked, or the server is unreachable

// A page from the back/forward cache may be out of date.
addEventListener("pageshow", ({ persisted }) => { if (persisted) refreshEventList().catch(console.info); });
