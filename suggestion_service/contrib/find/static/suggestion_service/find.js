"use strict";

function updateStart(link, start) {
  const url = new URL(link.href);
  const params = url.searchParams;
  if (params.has("first_meeting")) {
    params.set("first_meeting", start); // in the calendar file of a series, `start` and `end` are the window
  } else {
    const duration = Date.parse(params.get("end")) - Date.parse(params.get("start"));
    params.set("start", start);
    params.set("end", new Date(Date.parse(start) + duration).toISOString());
  }
  link.href = url;
}

// When the visitor selects a start time for a suggestion, update its links and keep the duration.
for (const select of document.querySelectorAll(".short select")) {
  const suggestion = select.closest("li");
  select.parentElement.hidden = false;
  select.addEventListener("change", () => {
    const [option] = select.selectedOptions;
    for (const link of suggestion.querySelectorAll(".actions a")) updateStart(link, option.value);
    if (option.dataset.heading) suggestion.querySelector("h2").textContent = option.dataset.heading;
    // The times in other time zones are those of the suggested start.
    for (const line of suggestion.querySelectorAll("[data-local-times]")) line.hidden = !option.defaultSelected;
  });
}

// If the field is prefilled with the visitor's own email, place the cursor after it, ready for the other attendees.
const attendeesField = document.querySelector("form:not([data-asked]) textarea[name=attendees]");
if (attendeesField?.value.endsWith("\n")) {
  attendeesField.focus();
  attendeesField.setSelectionRange(attendeesField.value.length, attendeesField.value.length);
}
