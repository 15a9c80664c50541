"use strict";

// The page defines `TEXTS` before this script: the translations of all messages in our scripts.
const gettext = (text) => TEXTS[text] ?? text;
const interpolate = (text, values) => text.replace(/%\((\w+)\)s/g, (_, name) => values[name]);
