"use strict";

// Submits each form with [data-send] in the background. If the server is unreachable or overloaded, the page stays open
// with the visitor's input, so that it can be submitted again. [data-again] marks a form whose page is itself the
// response to a POST, and [data-creates] one that edits nothing stored.

const RETRYABLE_STATUSES = [429, 502, 503, 504];
const TIMEOUT_MILLISECONDS = 30_000;

// After a save, Back can show the form from the back/forward cache, with its old initial values. The server would take a
// correction for "unchanged", so such a page is loaded again. A form's confirmation has the same path, and counts too.

const SAVE_KEY = `w2meet-saved ${location.pathname}`;
const lastSaveAtLoad = getLastSave();
let hasSavedHere = false; // for when storage is blocked

function getLastSave() {
  try {
    return sessionStorage.getItem(SAVE_KEY);
  } catch {
    return null;
  }
}

function recordSave() {
  hasSavedHere = true;
  try {
    sessionStorage.setItem(SAVE_KEY, Date.now());
  } catch (error) {
    console.info(error);
  }
}

addEventListener("pageshow", ({ persisted }) => {
  if (!persisted || (!hasSavedHere && getLastSave() === lastSaveAtLoad)) return;
  // The outdated form must neither warn of unsaved changes nor autosave them.
  document.querySelector("[data-unsaved]")?.removeAttribute("data-unsaved");
  replacePage(() => location.replace(location.pathname + location.search)); // a reload could repeat a POST
});

function formatRetryHint(response) {
  if (!response) return gettext("The server can’t be reached. Check your connection, then save again.");
  const seconds = Number(response.headers.get("Retry-After"));
  if (!seconds) return gettext("Too much is going on at the moment. Save again in a minute.");
  return interpolate(gettext("Too much is going on at the moment. Save again in %(count)s seconds."), { count: seconds });
}

/** Returns the message of our own error page. A response from a proxy has none, and a network error has no response. */
async function getSubmitErrorMessage(response) {
  const html = (await response?.text().catch(() => "")) ?? "";
  const message = new DOMParser().parseFromString(html, "text/html").querySelector("[role=alert]")?.textContent;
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
    const response = await fetch(form.action, {
      method: "POST",
      body: new URLSearchParams(formData),
      headers: { Prefer: "return=minimal" },
      signal: AbortSignal.timeout(TIMEOUT_MILLISECONDS),
    }).catch(() => null);
    if (response?.status === 204) {
      form.removeAttribute("data-unsaved");
      const url = new URL(response.headers.get("Location"), location);
      if (url.pathname !== "/login" && !form.hasAttribute("data-creates")) recordSave();
      followRedirect(form, url);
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
