"use strict";

// Adds a search field to each time zone list, which filters its options. It selects one only while no other matches.

/** Returns each word after a space, without accents, so that a search matches only from the start of a word. */
const toWords = (text) => ` ${text.normalize("NFKD").toLowerCase().replace(/[\p{M}'’]/gu, "").replace(/[^\p{L}\d]+/gu, " ").trim()}`;

for (const select of document.querySelectorAll("select[data-zones]")) {
  const allOptions = [...select.options];
  const search = Object.assign(document.createElement("input"), {
    type: "search", className: "zone-search", placeholder: gettext("Search for a city"), autocomplete: "off",
  });
  const hint = Object.assign(document.createElement("span"), { className: "helptext" });
  search.setAttribute("aria-label", search.placeholder);
  hint.setAttribute("aria-live", "polite");
  let chosenZone, onlyMatch;
  search.addEventListener("change", () => { onlyMatch = null; }); // the search is over, so its match counts as chosen
  search.addEventListener("input", () => {
    if (select.value !== onlyMatch) chosenZone = select.value;
    const words = toWords(search.value);
    const matches = allOptions.filter(({ value }) => toWords(value).includes(words));
    onlyMatch = matches.length === 1 ? matches[0].value : null;
    select.replaceChildren(...allOptions.filter((option) => !matches.length || matches.includes(option) || option.value === chosenZone));
    select.value = onlyMatch ?? chosenZone;
    const advice = matches.length ? gettext("Choose one of the matches in the list.") : gettext("Not in the list. Try a large city nearby.");
    hint.textContent = onlyMatch || !words.trim() ? "" : advice;
  });
  select.addEventListener("change", () => { hint.textContent = ""; });
  select.after(search, hint);
}
