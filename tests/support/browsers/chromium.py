"""Debian's Chromium for Playwright, and checks of what pages load and log."""

import os
import re
import shutil
import subprocess

import pytest
import requests
from playwright.sync_api import BrowserContext, ConsoleMessage, Page, Request, Route

OPTIONS = (
    "--headless",
    "--no-sandbox",
    "--disable-gpu",
    "--disable-quic",
    "--no-first-run",
    "--disable-background-networking",
    "--disable-component-update",
    "--disable-sync",
)
# The headless shell takes a third of the time.
_NAMES = ("chromium-headless-shell", "chromium")
# Chromium logs every error response, even if the test expects it.
_EXPECTED = tuple(
    f"Failed to load resource: {why}"
    for why in ("the server responded with a status of", "net::ERR_FAILED", "net::ERR_INTERNET_DISCONNECTED")
)

# Functions that iOS 15.0 lacks, by MDN's compatibility data. Left out are those of media, graphics and devices.
_MISSING_IN_IOS_15 = {
    "globalThis": "cookieStore navigation reportError requestIdleCallback scheduler structuredClone",
    "AbortSignal": "any timeout",
    "AbortSignal.prototype": "reason throwIfAborted",
    "Array": "fromAsync",
    "Array.prototype": "at findLast findLastIndex toReversed toSorted toSpliced with",
    "Crypto.prototype": "randomUUID",
    "Document.prototype": "caretPositionFromPoint startViewTransition",
    "Element.prototype": "checkVisibility getHTML moveBefore setHTMLUnsafe",
    "HTMLDetailsElement.prototype": "name",
    "HTMLDialogElement.prototype": "close requestClose show showModal",
    "HTMLElement.prototype": "attachInternals hidePopover inert popover showPopover togglePopover",
    "HTMLFormElement.prototype": "requestSubmit",
    "HTMLInputElement.prototype": "showPicker",
    "HTMLSelectElement.prototype": "showPicker",
    "Intl": "DurationFormat supportedValuesOf",
    "Iterator.prototype": "drop every filter find flatMap forEach map reduce some take toArray",
    "Map": "groupBy",
    "Navigator.prototype": "connection locks permissions storage userActivation vibrate wakeLock",
    "Object": "groupBy hasOwn",
    "Promise": "try withResolvers",
    "RegExp": "escape",
    "Response": "json",
    "Set.prototype": "difference intersection isDisjointFrom isSubsetOf isSupersetOf symmetricDifference union",
    "String.prototype": "at isWellFormed toWellFormed",
    "SubmitEvent.prototype": "submitter",
    "URL": "canParse parse",
    "URLSearchParams.prototype": "size",
}
# CSS that it does not understand, of what our pages use. A browser drops the declaration, or the whole rule.
_CSS_MISSING_IN_IOS_15 = re.compile(
    r":has(?=\()|:focus-visible|(?<=overflow-wrap: )anywhere|(?<=[ ;])appearance|color-mix|text-wrap"
)


def path() -> str:
    """Return the path of Chromium, and install it if possible. If it is missing, fail in CI and skip elsewhere."""
    if os.geteuid() == 0 and shutil.which("apt-get") and not shutil.which(_NAMES[0]):
        subprocess.run(["apt-get", "update", "--quiet"], check=False)
        subprocess.run(["apt-get", "install", "--yes", "--quiet", "--no-install-recommends", _NAMES[0]], check=False)
    for name in _NAMES:
        if executable := shutil.which(name):
            return executable
    missing = f"There is no {_NAMES[0]} here, so NO page was tried in a browser. apt-get install {_NAMES[0]}"
    if os.environ.get("CI"):
        pytest.fail(missing)
    pytest.skip(missing)


def emulate_ios_15(context: BrowserContext) -> None:
    """Remove the features that iOS 15.0 lacks, before any script of a page runs."""
    for owner, names in _MISSING_IN_IOS_15.items():
        context.add_init_script(f"for (const name of '{names}'.split(' ')) delete {owner}[name]")

    def drop(route: Route) -> None:
        stylesheet = requests.get(route.request.url, timeout=30).text
        route.fulfill(body=_CSS_MISSING_IN_IOS_15.sub("-unknown", stylesheet), content_type="text/css")

    context.route("**/*.css", drop)


class ErrorCollector:
    """Collects the errors of pages: requests to other hosts, and errors and warnings on the console."""

    def __init__(self, context: BrowserContext, hosts: tuple[str, ...]) -> None:
        self.hosts = hosts
        self.errors: list[str] = []
        context.on("page", self._page)

    def _page(self, page: Page) -> None:
        page.on("console", self._console)
        page.on("pageerror", lambda error: self.errors.append(f"{page.url}: {error}"))
        page.on("request", self._request)

    def _console(self, message: ConsoleMessage) -> None:
        if message.type in {"error", "warning"} and not message.text.startswith(_EXPECTED):
            self.errors.append(f"{message.page.url if message.page else ''}: {message.text}")

    def _request(self, request: Request) -> None:
        if not request.url.startswith((*self.hosts, "data:")):
            self.errors.append(f"{request.frame.url} loads {request.url}")
