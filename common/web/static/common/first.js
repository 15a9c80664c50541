"use strict";

// What may replace a page: the visitor's time zone, and a personal link. This script stops the parser and comes before all
// others, so that no page changes or loads again once somebody can type or tap.

// Phones take 0.2 s for their first DateTimeFormat.
const ownZone = globalThis.Temporal?.Now.timeZoneId() ?? Intl.DateTimeFormat().resolvedOptions().timeZone;

/** Loads a page again before it is seen. */
function replacePage(load) {
  document.documentElement.hidden = true;
  addEventListener("pagehide", () => { document.documentElement.hidden = false; }); // for those who come back
  load();
}

/** Tells the server in a cookie. The first page may be drawn for another zone (`data-zone`) or day (`data-today`). */
function tellZone({ zone = ownZone, today }) {
  const cookie = `w2meet_zone=${ownZone}`;
  const isKnown = () => document.cookie.split("; ").includes(cookie);
  if (isKnown()) return;
  document.cookie = `${cookie}; path=/; max-age=31536000; samesite=lax`;
  const isToday = !today || new Date(`${today}T00:00`).toDateString() === new Date().toDateString();
  // The browser may refuse cookies.
  if (!(zone === ownZone && isToday) && isKnown()) replacePage(() => location.reload());
}

/** Chooses the zone in the forms that ask for it. */
function chooseZone() {
  for (const field of document.querySelectorAll("[data-own-zone]")) {
    const isListed = [...field.options].some(({ value }) => value === ownZone);
    // The list leaves out those that are no places. The server refuses others, such as Etc/Unknown.
    if (!isListed && !/^(Etc\/GMT[+-]\d+|\w+)$/.test(ownZone)) return;
    if (!isListed) field.add(new Option(ownZone, ownZone));
    field.value = ownZone;
    for (const shown of document.querySelectorAll("[data-shown-zone]")) shown.textContent = ownZone;
    // Without a time zone in the question, search again in the browser's.
    if (field.form.matches("[data-asked]")) {
      const address = new URL(location);
      address.searchParams.set(field.name, field.value);
      replacePage(() => location.replace(address));
    }
  }
}

/** Opens the personal link of an event. What follows # never reaches a server on its own: the form for it does. */
function openPersonalLink() {
  const key = location.hash.match(/^#([0-9a-z]{24})(?![0-9a-z])/)?.[1]; // a quote may follow
  const form = document.getElementById("key");
  if (!form || !key) return;
  history.replaceState(null, "", location.pathname);
  form.elements.key.value = key;
  replacePage(() => form.submit());
}

tellZone(document.documentElement.dataset);
for (const act of [chooseZone, openPersonalLink]) {
  document.addEventListener("readystatechange", act, { once: true }); // all is parsed, and other scripts wait
}
addEventListener("hashchange", openPersonalLink);
