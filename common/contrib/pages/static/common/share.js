"use strict";

// Copies a link, or passes it to the phone's share sheet. Without JavaScript, the link can be selected by hand.

const COPY_FEEDBACK_MILLISECONDS = 3_000;

async function copyToClipboard(button, text, successLabel) {
  button.dataset.label ??= button.textContent; // after an earlier click, it may still show `successLabel`
  try {
    await navigator.clipboard.writeText(text);
    button.textContent = successLabel;
  } catch { // the Clipboard API requires HTTPS or localhost
    const textarea = Object.assign(document.createElement("textarea"), { value: text });
    document.body.append(textarea);
    textarea.select();
    button.textContent = document.execCommand("copy") ? successLabel : gettext("Not copied. Select the link");
    textarea.remove();
  }
  setTimeout(() => { button.textContent = button.dataset.label; }, COPY_FEEDBACK_MILLISECONDS);
}

/** Shows the buttons that depend on this script. A secret link is only offered to a share sheet. */
function showShareButtons() {
  for (const button of document.querySelectorAll("[data-copy], [data-tell]")) {
    button.hidden = "secret" in button.dataset && !navigator.share;
  }
}

showShareButtons();
document.addEventListener("sectionsreplaced", showShareButtons); // dispatched by event.js after it has replaced parts of the page
document.addEventListener("focusin", ({ target }) => { if (target.matches("[data-share] input")) target.select(); });
document.addEventListener("click", (event) => {
  const { target } = event;
  if (target.matches("[data-copy]")) {
    event.preventDefault(); // it may be a link, as a fallback without JavaScript
    const url = target.closest("[data-share]")?.querySelector("input").value ?? target.href;
    copyToClipboard(target, url, gettext("Copied"));
  } else if (target.matches("[data-tell]")) {
    const { tell: text, url } = target.dataset;
    if (navigator.share) navigator.share({ text, url }).catch(() => {}); // rejects if the visitor cancels
    else copyToClipboard(target, `${text}\n${url}`.trim(), gettext("Copied. Paste it into your chat"));
  }
});
