"use strict";

// "Keep mine" and "Discard mine" both settle the draft of kept.js, so the next page must not offer it as unsaved. The
// draft stays, in case the server redirects to the login.

addEventListener("submit", () => {
  if (!navigator.onLine) return; // the form will not arrive
  for (const key of Object.keys(sessionStorage).filter((name) => name.startsWith(`w2meet-week ${location.pathname} `))) {
    sessionStorage.setItem(key, JSON.stringify({ ...JSON.parse(sessionStorage.getItem(key)), isUnsaved: false }));
  }
});
