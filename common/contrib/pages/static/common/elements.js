// Helpers for the modules of the event page.

export const MINUTE_MILLISECONDS = 60_000;
export const DAY_MILLISECONDS = 86_400_000;

/** Creates an element. Children may be strings, which are never parsed as HTML. */
export function createElement(tag, properties = {}, ...children) {
  const element = Object.assign(document.createElement(tag), properties);
  element.append(...children);
  return element;
}

/** Fetches and parses a JSON response. Throws if its status is not 2xx. */
export async function fetchJson(url, options) {
  const response = await fetch(url, options);
  if (!response.ok) throw new Error(`${response.status}`);
  return response.json();
}

/** Returns a copy of `names`, sorted by the rules of the page's language. */
export const sortNames = (names) => [...names].sort(new Intl.Collator(document.documentElement.lang).compare);

/** Formats a timestamp as a UTC date, such as `2030-01-08`. */
export const toIsoDate = (timestamp) => new Date(timestamp).toISOString().slice(0, 10);
