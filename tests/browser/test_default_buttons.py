"""Enter in a field presses the first button of its form, which must not be one for another action."""

import pytest
from playwright.sync_api import expect

from tests.support.browsers.browser import TIMEZONE
from tests.support.browsers.event_page import Event
from tests.support.calendars.oauth_calendars import CLIENT, Google
from tests.support.system.servers import System
from tests.support.users.factories import create_user

pytestmark = pytest.mark.extended


def test_enter_saves_who_must_come(system, open_page):
    event = Event(system)
    event.answer("Ann", "10:00", "11:00", key=event.key)
    event.answer("Ben", "10:00", "11:00")
    page = open_page(event.organizer_link, timezone_id=TIMEZONE)
    page.get_by_text("Choose who must come").click()
    page.get_by_role("checkbox", name="Ben").check()

    page.keyboard.press("Enter")

    expect(page.locator("#people li", has_text="Ben")).to_contain_text("must come")


def test_enter_keeps_the_link_of_the_bookings_feed(system, open_page, bob):
    page = open_page(f"{system.users}/week/{bob}/calendars")
    page.get_by_role("button", name="Create a calendar link").click()
    link = page.get_by_label("Calendar link")
    link.evaluate("({ form }) => { form.onsubmit = () => { window.wasSubmitted = true; return false; }; }")

    link.press("Enter")

    assert not page.evaluate("window.wasSubmitted")


def test_enter_saves_the_chosen_calendars_and_removes_no_other(browser, tmp_path):
    with Google() as google:
        google.busy = {"primary": [], "choir@group.example": []}
        settings = {f"GOOGLE_{name.upper()}": value for name, value in (CLIENT | {"url": google.url}).items()}
        with System(DATA_DIR=str(tmp_path), **settings) as system, browser.new_context() as context:
            email, page = create_user(system.users, "ann", "monday 09-12"), context.new_page()
            pushed = {"kind": "busy", "intervals": []}
            assert page.request.put(f"{system.users}/users/{email}/calendars/A", data=pushed).ok
            page.goto(f"{system.users}/week/{email}/calendars")
            page.get_by_text("Google Calendar", exact=True).click()
            page.get_by_role("button", name="Connect", exact=True).click()
            page.get_by_role("link", name="Choose calendars").click()
            page.get_by_label("Choir").check()

            page.keyboard.press("Enter")

            page.get_by_role("link", name="Choose calendars").click()
            expect(page.locator("[data-calendar]")).to_have_count(2)
            expect(page.get_by_label("Choir")).to_be_checked()
