"use strict";

// Adds a search field to each time zone list, which filters its options.

const normalizeSearchText = (text) => text.normalize("NFKD").toLowerCase().replace(/[^a-z]+/g, " ").trim();

for (const select of document.querySelectorAll("select[data-zones]")) {
  const allOptions = [...select.options];
  const searchInput = Object.assign(document.createElement("input"), {
    type: "search",
    className: "zone-search",
    placeholder: gettext("Search for a city"),
    autocomplete: "off",
  });
  searchInput.setAttribute("aria-label", gettext("Search for a city"));
  searchInput.addEventListener("input", () => {
    const previousValue = select.value;
    const searchText = normalizeSearchText(searchInput.value);
    const matches = allOptions.filter((option) => normalizeSearchText(option.value).includes(searchText));
    select.replaceChildren(...(matches.length ? matches : allOptions));
    if (searchInput.value && matches.length) matches[0].selected = true;
    else select.value = previousValue;
  });
  select.after(searchInput);
}
