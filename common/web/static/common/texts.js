"use strict";

// `TEXTS`, which the page has written before this, are the translations of all texts in our scripts.
const gettext = (text) => TEXTS[text] ?? text;
const interpolate = (text, values) => text.replace(/%\((\w+)\)s/g, (_, name) => values[name]);
