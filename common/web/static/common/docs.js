"use strict";

// Swagger UI applies its dark colors only in a layout with a field for the URL of the document.
document.documentElement.classList.toggle("dark-mode", matchMedia("(prefers-color-scheme: dark)").matches);
