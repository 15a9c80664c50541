"""A browser, the whole system, and users."""

from collections.abc import Callable, Iterator
from typing import Any

import pytest
import requests
from cryptography.fernet import Fernet
from playwright.sync_api import Browser, Locator, Page, expect, sync_playwright

from tests.support import chromium, factories
from tests.support.servers import System

ZONE = "Europe/Berlin"
PATIENCE_MILLISECONDS = 20_000

PHONE = {"viewport": {"width": 390, "height": 844}, "has_touch": True, "is_mobile": True}

# Not every driven browser tells a page that its tab is left, or in front again.
SWITCH_TAB = "document.dispatchEvent(new Event('visibilitychange'))"

Open = Callable[..., Page]

expect.set_options(timeout=PATIENCE_MILLISECONDS)


def center(locator: Locator) -> tuple[float, float]:
    """Return the point in the middle of an element."""
    box = locator.bounding_box()
    assert box
    return box["x"] + box["width"] / 2, box["y"] + box["height"] / 2


class Fingers:
    """Touches the screen with several fingers. A page whose clock stands still sees no finger that is held still."""

    def __init__(self, page: Page) -> None:
        self._session = page.context.new_cdp_session(page)
        self._points: list[tuple[float, float]] = []

    def _send(self, kind: str) -> None:
        points = [{"x": x, "y": y, "id": number} for number, (x, y) in enumerate(self._points)]
        self._session.send("Input.dispatchTouchEvent", {"type": kind, "touchPoints": points})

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


@pytest.fixture(scope="package")
def browser() -> Iterator[Browser]:
    """Chromium."""
    with sync_playwright() as playwright:
        running = playwright.chromium.launch(executable_path=chromium.path(), args=list(chromium.OPTIONS))
        yield running
        running.close()


@pytest.fixture(scope="package")
def system(browser: Browser, tmp_path_factory: pytest.TempPathFactory) -> Iterator[System]:
    """The system, with one worker per service and a key to encrypt the addresses of calendars."""
    settings = {"WEB_CONCURRENCY": "1", "CALENDAR_KEYS": Fernet.generate_key().decode()}
    with System(DATA_DIR=str(tmp_path_factory.mktemp("data")), **settings) as running:
        yield running


@pytest.fixture
def ann(system: System) -> Iterator[str]:
    """The path of Ann, who is free on Mondays from 9 to 12."""
    email = factories.create_user(system.users, "ann", "monday 09-12", timezone=ZONE)
    yield f"/users/{email}"
    requests.delete(f"{system.users}/users/{email}", timeout=30)


@pytest.fixture
def bob(system: System) -> Iterator[str]:
    """The email of Bob, who is free on Mondays from 10 to 14."""
    email = factories.create_user(system.users, "bob", "monday 10-14", timezone=ZONE)
    yield email
    requests.delete(f"{system.users}/users/{email}", timeout=30)


@pytest.fixture
def open_page(browser: Browser, system: System) -> Iterator[Open]:
    """Return a function that opens a URL in a new window. At the end, check what `Watch` has found."""
    contexts = []
    watches = []

    def open_page(address: str, **options: Any) -> Page:
        context = browser.new_context(**{"viewport": {"width": 1200, "height": 900}, "locale": "en-GB"} | options)
        contexts.append(context)
        watches.append(chromium.ErrorCollector(context, tuple(system.urls.values())))
        page = context.new_page()
        page.goto(address)
        return page

    yield open_page
    for context in contexts:
        context.close()
    assert [fault for watch in watches for fault in watch.faults] == []
