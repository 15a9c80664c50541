"""At the limits of an event, a new guest can still open its page and save an answer. Fifty users find a time."""

import re
from collections.abc import Iterator
from datetime import timedelta
from typing import Any

import pytest
import requests
from playwright.sync_api import expect

from tests.support.browsers.browser import PHONE, TIMEZONE, OpenPage, get_center
from tests.support.browsers.event_page import DAY, Event, answer, save
from tests.support.system.servers import System
from tests.support.users import factories

PAPER: Any = {"width": 718, "height": 1047}  # A4 without its margins, in CSS pixels
DATES = [DAY + timedelta(days=number) for number in range(60)]

pytestmark = pytest.mark.extended


def test_guest_can_mark_every_hour_of_sixty_days(open_page: OpenPage, system: System) -> None:
    tz_name = "UTC"  # where each day has 24 hours
    ann = open_page(f"{system.users}/event/new", timezone_id=tz_name, viewport={"width": 1200, "height": 1200})
    ann.locator("summary", has_text="Later dates").click()
    ann.mouse.move(*get_center(ann.get_by_label(f"{DATES[0]:%A %-d %B}")))
    ann.mouse.down()
    ann.mouse.move(*get_center(ann.get_by_label(f"{DATES[-1]:%A %-d %B}")), steps=5)
    ann.mouse.up()
    ann.get_by_label("Title").fill("Ü" * 200)
    ann.get_by_text("Location, time zone and more").click()
    ann.get_by_label("Location").fill("Ü" * 200)
    ann.get_by_label("All day").check()
    ann.get_by_label("How long?").select_option("60")
    ann.get_by_role("button", name="Create the link").click()

    ben = open_page(ann.get_by_label("Link for everyone").input_value(), timezone_id=tz_name, **PHONE)
    ben.get_by_label("Your name", exact=True).fill("Ü" * 100)
    ben.get_by_role("button", name="Select all").click()
    save(ben)

    expect(ben.locator("#answer [name=free]:checked")).to_have_count(24 * len(DATES))
    assert ben.evaluate("document.documentElement.scrollWidth <= innerWidth")


def test_last_guest_answers_and_prints_and_the_next_is_rejected(open_page: OpenPage, system: System) -> None:
    event = Event(system, dates=[str(day) for day in DATES], start="00:00", end="24:00")
    for number in range(249):
        event.answer(f"Guest {number}", "00:00", "24:00", DATES[number % len(DATES)])
    late = open_page(event.link, timezone_id=TIMEZONE, **PHONE)

    ben = open_page(event.link, timezone_id=TIMEZONE, **PHONE)
    answer(ben, "Ben", "10:00")
    late.get_by_label("Your name", exact=True).fill("Cleo")
    late.get_by_role("button", name="Save", exact=True).click()

    late.get_by_text("A poll or meeting has at most 250 people").wait_for()
    assert len(event.participant_names) == 250
    ben.get_by_text("Table of all answers").click()
    ben.emulate_media(media="print")
    ben.set_viewport_size(PAPER)
    expect(ben.get_by_role("rowheader", name="Ben", exact=True)).to_have_count(9)  # weeks
    expect(ben.locator(".who table").first.get_by_role("rowheader")).to_have_count(250)
    expect(ben.locator(".who tr", has_text="Ben").first).to_contain_text(re.compile("10:00.11:00"))
    assert ben.evaluate("document.documentElement.scrollWidth <= innerWidth")


@pytest.fixture
def fifty_emails(system: System) -> Iterator[list[str]]:
    """The emails of fifty users with long names, who are always free."""
    emails = [factories.create_user(system.users, f"{number:x<64}", *factories.ALWAYS) for number in range(50)]
    yield emails
    for email in emails:
        requests.delete(f"{system.users}/users/{email}", timeout=30)


def test_fifty_people_find_a_time_and_open_its_booking_page(
    open_page: OpenPage, system: System, fifty_emails: list[str]
) -> None:
    page = open_page(f"{system.suggestions}/find", timezone_id=TIMEZONE)
    page.get_by_role("textbox", name="Who must come?").fill("\n".join(fifty_emails))
    page.get_by_role("button", name="Find a time").click()
    expect(page.get_by_text("All 50 can come").first).to_be_visible()

    page.get_by_role("link", name="Book").first.click()

    expect(page.get_by_role("button", name="Book")).to_be_visible()
