"use strict";

// Swagger UI only enables dark mode by itself in its standalone layout, which we do not use.
document.documentElement.classList.toggle("dark-mode", matchMedia("(prefers-color-scheme: dark)").matches);
