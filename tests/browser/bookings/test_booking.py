"""Booking on a phone: from two email addresses to a meeting that blocks both users' time."""

from time import time

import pytest
import requests
from playwright.sync_api import Page, expect

from tests import texts
from tests.support.browsers.accessibility import assert_accessible
from tests.support.browsers.browser import PHONE, TIMEZONE, OpenPage, find_untranslated_messages
from tests.support.system.servers import System

MAX_TAPS = 3


def fetch_busy_times(system: System, email: str) -> list[list[int]]:
    now = int(time()) // 60
    query = {"emails": [email], "start": now, "end": now + 15 * 24 * 60}
    result = requests.post(f"{system.users}/users/availability/query", json=query, timeout=30).json()
    busy: list[list[int]] = result.get("busy", {}).get(email, [])
    return busy


@pytest.mark.parametrize(
    "language", ["en", *(pytest.param(other, marks=pytest.mark.extended) for other in ("de", "fr", "es"))]
)
def test_two_users_book_a_meeting_in_three_taps(
    open_page: OpenPage, system: System, ann: str, bob: str, language: str
) -> None:
    catalog = {} if language == "en" else texts.load_catalog(language)
    emails = [ann.removeprefix("/users/"), bob]
    page = open_page(f"{system.suggestions}/find", locale=language, timezone_id=TIMEZONE, **PHONE)
    taps = 0

    def translate(text: str) -> str:
        return catalog[text][0] if catalog else text

    def check(page: Page) -> None:
        assert find_untranslated_messages(page, catalog) == []
        assert page.evaluate("document.documentElement.scrollWidth") <= PHONE["viewport"]["width"]
        assert_accessible(page)  # this changes the size of the window
        page.set_viewport_size(PHONE["viewport"])

    def tap(role: str, text: str) -> None:
        nonlocal taps
        taps += 1
        page.locator("main").get_by_role(role, name=translate(text)).first.tap()  # type: ignore[arg-type]

    page.locator("[name=attendees]").fill(" ".join(emails))
    tap("button", "Find a time")
    expect(page.locator(".meetings")).to_be_visible()
    tap("link", "Book")
    expect(page.locator("[name=place]")).to_be_visible()
    check(page)
    tap("button", "Book")

    expect(page.get_by_role("heading", name=translate("Who is invited"))).to_be_visible()
    assert taps == MAX_TAPS
    check(page)
    first, second = (fetch_busy_times(system, email) for email in emails)
    assert len(first) == 1
    assert first == second

    guest = open_page("about:blank", locale=language, timezone_id=TIMEZONE, **PHONE)
    guest.context.add_cookies([{"name": "w2meet_email", "value": bob, "url": system.users}])
    guest.goto(page.url)
    check(guest)
    guest.get_by_role("button", name=translate("Decline")).tap()
    guest.wait_for_url("**/people")
    check(guest)
    guest.get_by_role("button", name=translate("Decline")).tap()
    expect(guest.get_by_text(translate("You declined this meeting."))).to_be_visible()
    assert fetch_busy_times(system, bob) == []

    page.reload()
    check(page)
    page.get_by_role("button", name=translate("Cancel meeting")).tap()
    page.wait_for_url("**/change")
    check(page)
    page.get_by_role("button", name=translate("Cancel meeting")).tap()
    expect(page.get_by_role("heading", name=translate("This meeting was canceled"))).to_be_visible()
    check(page)
    assert fetch_busy_times(system, emails[0]) == []
