"use strict";

// Accessibility fixes for which REST framework's template has no block.
document.documentElement.lang = "en";
document.querySelector(".dropdown-toggle")?.setAttribute("aria-label", "Formats");
document.querySelector(".response-info pre")?.setAttribute("tabindex", "0"); // so that it can be scrolled with the keyboard
// Bootstrap hides the dialog itself. This attribute would hide its buttons from screen readers while it is open.
document.getElementById("deleteModal")?.removeAttribute("aria-hidden");
document.getElementById("deleteModal")?.setAttribute("aria-label", "Delete?");
