"use strict";

// Suggests people from the visitor's own meetings. Tapping one adds them to the attendees.

async function suggestContacts(container) {
  const response = await fetch(container.dataset.source, { credentials: "include" });
  if (!response.ok) return;
  const { results: contacts } = await response.json();
  const form = container.closest("form");
  const { attendees, optional_attendees: optionalAttendees } = form.elements;

  function hideListedContacts() {
    const listed = new Set(`${attendees.value} ${optionalAttendees.value}`.toLowerCase().split(/[\s,;<>]+/));
    for (const button of container.children) button.hidden = listed.has(button.value);
    container.hidden = [...container.children].every((button) => button.hidden);
  }

  function addAttendee(email) {
    attendees.value = `${attendees.value.trimEnd()}\n${email}\n`.trimStart();
    attendees.scrollTop = attendees.scrollHeight;
    hideListedContacts();
    // The button is hidden now, so keyboard users need a new position.
    (container.querySelector("button:not([hidden])") ?? form.querySelector(".submit")).focus({ preventScroll: true });
  }

  for (const { email, name } of contacts) {
    const isAmbiguous = contacts.some((other) => other.name === name && other.email !== email);
    const textContent = isAmbiguous ? email : name;
    const button = Object.assign(document.createElement("button"), { type: "button", className: "quiet", value: email, title: email, textContent });
    button.setAttribute("aria-label", interpolate(gettext("Add %(name)s"), { name: textContent }));
    button.addEventListener("click", () => addAttendee(email));
    container.append(button);
  }
  form.addEventListener("input", hideListedContacts);
  hideListedContacts();
}

const contactsContainer = document.getElementById("contacts");
if (contactsContainer) suggestContacts(contactsContainer).catch(console.info); // the search works without suggestions
