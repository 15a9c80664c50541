"use strict";

// Handles everything that can reload or replace the page: the visitor's time zone, and personal links. This script blocks
// the parser and runs before all others, so that the page never changes after the visitor can interact with it.

// On phones, creating the first DateTimeFormat takes 0.2 s.
const browserTimeZone = globalThis.Temporal?.Now.timeZoneId() ?? Intl.DateTimeFormat().resolvedOptions().timeZone;

/** Hides the page, and calls `navigate` to load its replacement. */
function replacePage(navigate) {
  document.documentElement.hidden = true;
  addEventListener("pagehide", () => { document.documentElement.hidden = false; }); // for the back/forward cache
  navigate();
}

/** Sets the time zone cookie. Reloads if the page was rendered for another zone (`data-zone`) or day (`data-today`). */
function setTimeZoneCookie({ zone = browserTimeZone, today }) {
  const cookie = `w2meet_zone=${browserTimeZone}`;
  const hasCookie = () => document.cookie.split("; ").includes(cookie);
  if (hasCookie()) return;
  document.cookie = `${cookie}; path=/; max-age=31536000; samesite=lax`;
  const isSameDay = !today || new Date(`${today}T00:00`).toDateString() === new Date().toDateString();
  const isStale = zone !== browserTimeZone || !isSameDay;
  if (isStale && hasCookie()) replacePage(() => location.reload()); // the browser may block cookies
}

/** Selects the browser's time zone in each list with [data-own-zone]. */
function selectBrowserTimeZone() {
  for (const select of document.querySelectorAll("[data-own-zone]")) {
    const isListed = [...select.options].some(({ value }) => value === browserTimeZone);
    // The list only has geographic zones. The server also accepts these, but rejects others, such as Etc/Unknown.
    if (!isListed && !/^(Etc\/GMT[+-]\d+|\w+)$/.test(browserTimeZone)) return;
    if (!isListed) select.add(new Option(browserTimeZone, browserTimeZone));
    select.value = browserTimeZone;
    for (const label of document.querySelectorAll("[data-shown-zone]")) label.textContent = browserTimeZone;
    // The page shows the result of a query without a time zone: repeat it in the browser's.
    if (select.form.matches("[data-asked]")) {
      const url = new URL(location);
      url.searchParams.set(select.name, select.value);
      replacePage(() => location.replace(url));
    }
  }
}

/** Opens a personal link to an event. Browsers do not send the fragment with its key, so this submits it in a form. */
function openPersonalLink() {
  const key = location.hash.match(/^#([0-9a-z]{24})(?![0-9a-z])/)?.[1]; // a quotation mark may follow
  const form = document.getElementById("key");
  if (!form || !key) return;
  history.replaceState(null, "", location.pathname);
  form.elements.key.value = key;
  replacePage(() => form.submit());
}

setTimeZoneCookie(document.documentElement.dataset);
for (const listener of [selectBrowserTimeZone, openPersonalLink]) {
  document.addEventListener("readystatechange", listener, { once: true }); // after parsing, before deferred scripts
}
addEventListener("hashchange", openPersonalLink);
