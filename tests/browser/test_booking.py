"""From two addresses to a meeting at which both are busy, on a phone."""

from time import time

import pytest
import requests
from playwright.sync_api import Page, expect

from tests import texts
from tests.browser.accessibility import assert_accessible
from tests.browser.conftest import PHONE, ZONE, Open
from tests.browser.test_languages import find_english
from tests.support.servers import System

MOST_TAPS = 3


def find_busy(system: System, email: str) -> list[list[int]]:
    now = int(time()) // 60
    query = {"emails": [email], "start": now, "end": now + 15 * 24 * 60}
    answer = requests.post(f"{system.users}/users/availability/query", json=query, timeout=30).json()
    found: list[list[int]] = answer.get("busy", {}).get(email, [])
    return found


@pytest.mark.parametrize(
    "language", ["en", *(pytest.param(other, marks=pytest.mark.long) for other in ("de", "fr", "es"))]
)
def test_two_people_have_a_meeting_after_three_taps(
    open_page: Open, system: System, ann: str, bob: str, language: str
) -> None:
    known = {} if language == "en" else texts.load_catalog(language)
    emails = [ann.removeprefix("/users/"), bob]
    page = open_page(f"{system.suggestions}/find", locale=language, timezone_id=ZONE, **PHONE)
    taps = 0

    def say(text: str) -> str:
        return known[text][0] if known else text

    def check(page: Page) -> None:
        assert find_english(page, known) == []
        assert page.evaluate("document.documentElement.scrollWidth") <= PHONE["viewport"]["width"]
        assert_accessible(page)  # this changes the size of the window
        page.set_viewport_size(PHONE["viewport"])

    def tap(role: str, text: str) -> None:
        nonlocal taps
        taps += 1
        page.locator("main").get_by_role(role, name=say(text)).first.tap()  # type: ignore[arg-type]

    page.locator("[name=attendees]").fill(" ".join(emails))
    tap("button", "Find a time")
    expect(page.locator(".meetings")).to_be_visible()
    tap("link", "Book")
    expect(page.locator("[name=place]")).to_be_visible()
    check(page)
    tap("button", "Book")

    expect(page.get_by_role("heading", name=say("Who is invited"))).to_be_visible()
    assert taps == MOST_TAPS
    check(page)
    first, second = (find_busy(system, email) for email in emails)
    assert len(first) == 1
    assert first == second

    guest = open_page("about:blank", locale=language, timezone_id=ZONE, **PHONE)
    guest.context.add_cookies([{"name": "w2meet_email", "value": bob, "url": system.users}])
    guest.goto(page.url)
    check(guest)
    guest.get_by_role("button", name=say("I can’t come")).tap()
    guest.wait_for_url("**/people")
    check(guest)
    guest.get_by_role("button", name=say("I can’t come")).tap()
    expect(guest.get_by_text(say("The organizer sees that you can’t come."))).to_be_visible()
    assert find_busy(system, bob) == []

    page.goto(f"{page.url}?another")
    check(page)
    page.get_by_role("button", name=say("Cancel the meeting")).tap()
    page.wait_for_url("**/change")
    check(page)
    page.get_by_role("button", name=say("Delete the event")).tap()
    page.wait_for_url(f"{system.users}/start")
    assert find_busy(system, emails[0]) == []
