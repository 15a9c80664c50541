"use strict";

// Converts what earlier releases stored in the browser. Load it after start.js.

/** Migrates the list that releases up to 1.3 kept in localStorage. Requesting an event adds it to the server's list. */
async function migrateLegacyEvents() {
  const events = JSON.parse(localStorage.getItem("w2meet-events") ?? "[]");
  if (!events.length) return;
  for (const { path } of events.reverse()) await fetch(path, { method: "HEAD" });
  localStorage.removeItem("w2meet-events");
  await refreshEventList();
}

migrateLegacyEvents().catch(console.info); // storage is blocked, or the server is unreachable
