// Keeps a tab with its participant, although all tabs of a browser share the active key of a poll. The tab remembers a
// name, and sends it as the parameter `as`: see `get_tab_credentials`. The organizer's name is "", and a visitor who has
// not answered has none (null).

const { dataset } = document.getElementById("event");
const storageKey = `w2meet-tab ${location.pathname}`;
let tabName = dataset.tabName ?? null;

const isPollUrl = (url) => url.startsWith(location.origin + location.pathname);

export const getTabName = () => tabName;

export function setTabName(name) {
  tabName = name;
  writeStorage(storageKey, name);
}

/** Returns the URL with the tab's name. */
export function addTabName(href, name = tabName) {
  const url = new URL(href);
  if (name !== null) url.searchParams.set("as", name);
  return url;
}

/** Returns the URL of this tab's page, with further query parameters. */
export function getPageUrl(params = {}) {
  const url = addTabName(location);
  url.hash = "";
  // In another tab of this browser, the time zone may have been switched.
  url.searchParams.delete("clock");
  for (const [name, value] of Object.entries({ timezone: dataset.timezone, ...params })) url.searchParams.set(name, value);
  return url;
}

/** Returns the document that this tab would get now. Throws if the request fails with another status than `allowed`. */
export async function fetchPage(params, allowed = 200) {
  const response = await fetch(getPageUrl(params));
  if (response.status !== allowed) throw new Error(`${response.status}`);
  return parsePage(response);
}

/** Shows this URL in the address bar, without the tab's name, because the visitor may send the address to others. */
export function setAddress(href) {
  const url = new URL(href, location);
  url.search = url.search.slice(1).split("&").filter((param) => !/^(as|switched)(=|$)/.test(param)).join("&");
  if (url.href !== location.href) history.replaceState(null, "", url);
}

/** Returns whether the server has used the active key for a tab that belongs to `name`. */
function isForSomeoneElse(name) {
  const params = new URLSearchParams(location.search);
  if (name === null || name === tabName || params.has("as") || params.has("switched") || "submitted" in dataset) return false;
  // A visitor who comes from elsewhere, such as the login, starts anew if the browser can no longer act for that name.
  const isNewVisit = performance.getEntriesByType("navigation")[0]?.type === "navigate" && !isPollUrl(document.referrer);
  return !isNewVisit || JSON.parse(dataset.tabNames).includes(name);
}

/** Returns whether the page stays. If it shows someone else, it is replaced by that of the tab's participant. */
export function claimTab() {
  if (document.documentElement.hidden) return false; // first.js is already replacing it
  if (!dataset.tabNames) return true; // a booking
  const rememberedName = readStorage(storageKey);
  if (isForSomeoneElse(rememberedName)) {
    if (JSON.parse(dataset.tabNames).length) {
      replacePage(() => location.replace(addTabName(location, rememberedName)));
      return false;
    }
    tabName = rememberedName; // the browser can act for nobody, as after a logout, so the page would be the same
  }
  setTabName(tabName);
  setAddress(location);
  addEventListener("pageshow", () => setTabName(tabName)); // for the back/forward cache
  addEventListener("formdata", ({ formData }) => { if (tabName !== null) formData.set("as", tabName); });
  for (const type of ["click", "auxclick"]) {
    addEventListener(type, ({ target }) => {
      const link = target.closest("main a[href]:not([href^='#'])");
      if (link && isPollUrl(link.href)) link.href = addTabName(link.href);
    }, { capture: true });
  }
  return true;
}
