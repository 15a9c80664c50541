"use strict";

// Submits each form with [data-send] in the background. If the server is unreachable or overloaded, the page stays open
// with the visitor's input, so that it can be submitted again. [data-again] marks a form whose page is itself the
// response to a POST, and [data-creates] one that edits nothing stored.

const RETRYABLE_STATUSES = [429, 502, 503, 504];
const TIMEOUT_MILLISECONDS = 30_000;
const DRAFT_KEY = `w2meet-draft ${location.pathname}`; // see autosave.js

// sessionStorage may be blocked or full.

function readStorage(key) {
  try {
    return JSON.parse(sessionStorage.getItem(key));
  } catch {
    return null;
  }
}

/** Stores a value, or removes it if it is null. Returns whether that has worked. */
function writeStorage(key, value) {
  try {
    if (value === null) sessionStorage.removeItem(key);
    else sessionStorage.setItem(key, JSON.stringify(value));
    return true;
  } catch {
    return false;
  }
}

// After a save, Back can show the form from the back/forward cache, with its old values. Such a page is loaded again.
// A form's confirmation has the same path, and counts too.

const SAVE_KEY = `w2meet-saved ${location.pathname}`;
const lastSaveAtLoad = readStorage(SAVE_KEY);
let hasSavedHere = false; // for when storage is blocked

function recordSave() {
  hasSavedHere = true;
  writeStorage(SAVE_KEY, Date.now());
}

const loadAgain = () => replacePage(() => location.replace(location.pathname + location.search)); // a reload could repeat a POST
addEventListener("pageshow", ({ persisted }) => {
  if (persisted && (hasSavedHere || readStorage(SAVE_KEY) !== lastSaveAtLoad)) loadAgain();
});

/** Resolves to null if the server is unreachable. A body below `maxKeepaliveBytes` is sent even if the page is closed. */
function postForm(form, formData, maxKeepaliveBytes = 0) {
  const body = new URLSearchParams(formData);
  return fetch(form.action, {
    method: "POST",
    body,
    headers: { Prefer: "return=minimal" },
    keepalive: String(body).length < maxKeepaliveBytes,
    signal: AbortSignal.timeout?.(TIMEOUT_MILLISECONDS), // missing in iOS 15
  }).catch(() => null);
}

/** A form whose session has expired is redirected too. */
const isSaved = (response) => response.status === 204 && !response.headers.get("Location").startsWith("/login?");

async function parsePage(response) {
  return new DOMParser().parseFromString((await response?.text().catch(() => "")) ?? "", "text/html");
}

function formatRetryHint(response) {
  if (!response) return gettext("The server can’t be reached. Check your connection, then save again.");
  const seconds = Number(response.headers.get("Retry-After"));
  if (!seconds) return gettext("Too much is going on at the moment. Save again in a minute.");
  return interpolate(gettext("Too much is going on at the moment. Save again in %(count)s seconds."), { count: seconds });
}

/** Returns the message of our own error page. A response from a proxy has none, and a network error has no response. */
async function getSubmitErrorMessage(response) {
  const message = (await parsePage(response)).querySelector("[role=alert]")?.textContent;
  const outcome = response?.status === 429 ? gettext("Not saved yet.") : gettext("This may not be saved yet.");
  return message ?? `${outcome} ${formatRetryHint(response)} ${gettext("What you entered is still here.")}`;
}

function followRedirect(form, url) {
  if (url.pathname === location.pathname) {
    // A URL that differs only in its fragment would not reload the page. The query can select what the form edits.
    history.replaceState(null, "", url.search ? `${url.search}&sent` : "?sent");
    location.replace(url);
  } else if (form.hasAttribute("data-again")) {
    location.replace(url); // going back would prompt to resubmit the form
  } else {
    location.assign(url);
  }
}

function submitInBackground(form) {
  const errorNotice = Object.assign(document.createElement("p"), { className: "notice bad" });
  errorNotice.setAttribute("role", "alert");
  let isSubmitting = false;
  let wasRejected = false; // if so, the browser submits the form again itself, and shows the page with the errors

  async function submit(submitter) {
    const formData = new FormData(form);
    if (submitter?.name) formData.append(submitter.name, submitter.value);
    const response = await postForm(form, formData);
    if (response && isSaved(response)) form.dispatchEvent(new Event("sent"));
    if (response?.status === 412) form.dispatchEvent(new Event("conflict")); // the next page decides about the input
    if (response?.status === 204) {
      form.removeAttribute("data-unsaved");
      if (isSaved(response) && !form.hasAttribute("data-creates")) recordSave();
      followRedirect(form, new URL(response.headers.get("Location"), location));
    } else if (response && !RETRYABLE_STATUSES.includes(response.status)) {
      wasRejected = true;
      form.requestSubmit(submitter);
    } else {
      errorNotice.textContent = await getSubmitErrorMessage(response);
      (form.querySelector(".painter-bar") ?? form).append(errorNotice);
      errorNotice.scrollIntoView({ block: "nearest" });
    }
  }

  form.addEventListener("submit", async (event) => {
    if (wasRejected || event.submitter?.formNoValidate) return; // such a button only loads another part of the form
    event.preventDefault();
    if (isSubmitting) return;
    form.ariaBusy = isSubmitting = true;
    errorNotice.remove();
    await submit(event.submitter);
    form.ariaBusy = isSubmitting = false;
  });
  addEventListener("pageshow", () => { wasRejected = false; });
}

document.querySelector("form [role=alert]")?.scrollIntoView({ block: "center" }); // phones ignore autofocus

// iOS 15 lacks these functions, so there the browser submits the form as usual.
if (AbortSignal.timeout && HTMLFormElement.prototype.requestSubmit) {
  for (const form of document.querySelectorAll("form[data-send]")) submitInBackground(form);
}
