"""Constants and helpers for tests that drive Chromium with Playwright."""

import re
from collections.abc import Callable

from playwright.sync_api import Locator, Page

TIMEZONE = "Europe/Berlin"
TIMEOUT_MILLISECONDS = 20_000
PHONE = {"viewport": {"width": 390, "height": 844}, "has_touch": True, "is_mobile": True}
# Not every automated browser dispatches this event when the tab changes.
SWITCH_TAB = "document.dispatchEvent(new Event('visibilitychange'))"
OpenPage = Callable[..., Page]


def get_center(locator: Locator) -> tuple[float, float]:
    """Return the point in the middle of an element."""
    box = locator.bounding_box()
    assert box
    return box["x"] + box["width"] / 2, box["y"] + box["height"] / 2


class Touchscreen:
    """Simulates multi-touch input. A page with a paused clock does not detect a long press."""

    def __init__(self, page: Page) -> None:
        self._session = page.context.new_cdp_session(page)
        self._points: list[tuple[float, float]] = []

    def _send(self, event_type: str) -> None:
        points = [{"x": x, "y": y, "id": index} for index, (x, y) in enumerate(self._points)]
        self._session.send("Input.dispatchTouchEvent", {"type": event_type, "touchPoints": points})

    def put(self, *points: tuple[float, float]) -> None:
        for point in points:
            self._points.append(point)
            self._send("touchStart")

    def move(self, right: float, down: float, steps: int = 10) -> None:
        for _ in range(steps):
            self._points = [(x + right / steps, y + down / steps) for x, y in self._points]
            self._send("touchMove")

    def lift(self) -> None:
        self._points = []
        self._send("touchEnd")


# All text of a page, including that for screen readers.
PAGE_TEXT_SCRIPT = """[document.body.innerText, ...[...document.querySelectorAll("body *")].flatMap((element) =>
  ["aria-label", "title", "placeholder", "alt"].map((name) => element.getAttribute(name) ?? ""))].join("\\n")"""


def find_untranslated_messages(page: Page, catalog: dict[str, list[str]]) -> list[str]:
    """Return the English messages that a page shows although `catalog` translates them."""
    # Some words belong to both languages.
    translations = "\n".join(form for forms in catalog.values() for form in forms)
    english = [text for text in catalog if len(text) > 4 and "%" not in text and text not in translations]
    page_text = page.evaluate(PAGE_TEXT_SCRIPT)
    # The substring test comes first, because compiling a pattern for every message is slow.
    return [text for text in english if text in page_text and re.search(rf"\b{re.escape(text)}(?!\w)", page_text)]


def weekly_interval(day: str, start: str, end: str) -> dict[str, str]:
    """Return an interval of a weekly availability, in the format of the API."""
    return {"day": day, "start": start, "end": end}
