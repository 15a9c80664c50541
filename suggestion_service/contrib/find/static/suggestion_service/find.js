"use strict";

// When the visitor selects a start time for a suggestion, update its links and keep the duration.
for (const select of document.querySelectorAll(".short select")) {
  select.parentElement.hidden = false;
  select.addEventListener("change", () => {
    for (const link of select.closest("li").querySelectorAll("a")) {
      const url = new URL(link.href);
      const duration = Date.parse(url.searchParams.get("end")) - Date.parse(url.searchParams.get("start"));
      url.searchParams.set("start", select.value);
      url.searchParams.set("end", new Date(Date.parse(select.value) + duration).toISOString());
      link.href = url;
    }
  });
}

// If the field is prefilled with the visitor's own email, place the cursor after it, ready for the other attendees.
const attendeesField = document.querySelector("form:not([data-asked]) textarea[name=attendees]");
if (attendeesField?.value.endsWith("\n")) {
  attendeesField.focus();
  attendeesField.setSelectionRange(attendeesField.value.length, attendeesField.value.length);
}
