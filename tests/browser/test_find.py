"""The page Find a time."""

import re
from collections.abc import Iterator
from urllib.parse import parse_qs, urlsplit

import pytest
import requests
from playwright.sync_api import Locator, Page, expect

from tests.support.browsers.accessibility import assert_accessible
from tests.support.browsers.browser import PHONE, OpenPage
from tests.support.system.servers import System

pytestmark = pytest.mark.extended

ANN, BOB = "ann@example.org", "bob@example.org"
WEEK = "start=2030-01-07&end=2030-01-14&timezone=Europe/Berlin"
BOTH = "Mon 7 Jan, between 10:00 and 12:00"


@pytest.fixture
def find_url(system: System, ann: str, bob: str) -> str:
    """The URL of the page, after Ann and Bob have been created."""
    return f"{system.suggestions}/find"


def first_suggestion(page: Page) -> Locator:
    """Return the element with the time of the first suggestion."""
    return page.locator(".meetings h2").first


def tab_to(page: Page, name: str) -> None:
    """Press Tab until the focus is on the element with this name or label."""
    for _ in range(30):
        page.keyboard.press("Tab")
        if name in page.evaluate("['name', 'aria-label'].map(name => document.activeElement.getAttribute(name))"):
            return
    pytest.fail(f"The keyboard does not reach {name}.")


@pytest.mark.parametrize("has_script", [True, False])
def test_time_is_found_on_a_phone_and_can_be_booked(find_url: str, open_page: OpenPage, has_script: bool) -> None:
    page = open_page(find_url, java_script_enabled=has_script, **PHONE)
    page.get_by_role("textbox", name="Who must come?").fill(f"Ann Albers <{ANN}>;\n{BOB}")
    page.get_by_text("More options").tap()
    page.get_by_label("First day").fill("2030-01-07")
    page.get_by_label("Last day").fill("2030-01-13")
    page.get_by_label("Time zone").select_option("Europe/Berlin")
    page.get_by_role("button", name="Find a time").tap()

    expect(first_suggestion(page)).to_have_text(BOTH)
    expect(first_suggestion(page)).to_be_in_viewport()
    expect(page.get_by_role("link", name="Add to my calendar")).to_have_count(0)
    page.get_by_role("link", name="Book").first.tap()
    expect(page.locator(".summary .when")).to_have_text("Mon 7 Jan, 10:00 to 11:00")


def test_selected_start_is_used_for_the_booking(find_url: str, open_page: OpenPage) -> None:
    page = open_page(f"{find_url}?attendees={ANN}&attendees={BOB}&{WEEK}", **PHONE)
    page.get_by_label("Start, Mon 7 Jan").select_option("10:45")

    page.get_by_role("link", name="Book").tap()
    expect(page.locator(".summary .when")).to_have_text("Mon 7 Jan, 10:45 to 11:45")


def test_url_contains_the_query_and_the_form_keeps_it(find_url: str, open_page: OpenPage) -> None:
    page = open_page(f"{find_url}?attendees={ANN}&attendees={BOB}&duration=90&{WEEK}")
    expect(first_suggestion(page)).to_have_text(BOTH)

    page.get_by_label("1 hour").check()
    page.get_by_text("More options").click()
    page.get_by_label("At least how many").fill("1")
    page.get_by_role("button", name="Find a time").click()

    expect(page.locator(".meetings li")).to_have_count(3)
    query = parse_qs(urlsplit(page.url).query)
    assert (query["attendees"], query["min_attendees"], query["duration"]) == ([ANN, BOB], ["1"], ["60"])
    expect(page.get_by_role("textbox", name="Who must come?")).to_have_value(f"{ANN}\n{BOB}")
    page.go_back()
    expect(page.get_by_label("1½ hours")).to_be_checked()


def test_page_works_with_the_keyboard(find_url: str, open_page: OpenPage) -> None:
    page = open_page(f"{find_url}?{WEEK}")
    tab_to(page, "attendees")
    page.keyboard.type(f"{ANN}, {BOB}")
    tab_to(page, "duration")
    page.keyboard.type("30")
    page.keyboard.press("Enter")

    expect(first_suggestion(page)).to_have_text(BOTH)
    tab_to(page, "Book: Mon 7 Jan, 10:00")


def test_times_are_in_the_time_zone_of_the_browser_by_default(find_url: str, open_page: OpenPage) -> None:
    query_string = f"attendees={ANN}&attendees={BOB}&start=2030-01-07&end=2030-01-14"
    page = open_page(f"{find_url}?{query_string}", timezone_id="America/New_York")

    expect(first_suggestion(page)).to_have_text("Mon 7 Jan, between 04:00 and 06:00")
    assert parse_qs(urlsplit(page.url).query)["timezone"] == ["America/New_York"]


def test_visitors_with_the_same_local_time_see_it_once(find_url: str, open_page: OpenPage) -> None:
    page = open_page(f"{find_url}?attendees={ANN}&attendees={BOB}&{WEEK}&limit=1", timezone_id="Europe/Vienna")

    expect(first_suggestion(page)).to_have_text(BOTH)
    expect(page.locator(".meetings .help")).to_have_count(0)


def test_field_with_an_error_has_the_focus_and_keeps_its_text(find_url: str, open_page: OpenPage) -> None:
    page = open_page(f"{find_url}?{WEEK}")
    page.get_by_role("textbox", name="Who must come?").fill(f"{ANN}, bob")
    page.get_by_role("button", name="Find a time").click()

    wrong = page.get_by_role("textbox", name="Who must come?")
    expect(wrong).to_be_focused()
    expect(wrong).to_have_value(f"{ANN}, bob")
    expect(wrong).to_have_accessible_description(re.compile("“bob” is not an email address."))


def test_unsynced_calendar_is_mentioned(find_url: str, system: System, open_page: OpenPage) -> None:
    calendar = f"{system.users}/users/{ANN}/calendars/broken"
    requests.put(calendar, b"BEGIN:VCALENDAR", headers={"Content-Type": "text/calendar"}, timeout=30).raise_for_status()

    for page_url in (find_url, f"{system.availability}/heatmap"):
        page = open_page(f"{page_url}?attendees={ANN}&attendees={BOB}&{WEEK}", **PHONE)
        expect(page.get_by_text("A calendar of Ann has not been read, so none of their time is free.")).to_be_visible()
        assert_accessible(page)


@pytest.fixture
def bens(system: System) -> Iterator[list[str]]:
    """The emails of two users named Ben. Only the first is free on Mondays."""
    days = {"ben.kim@example.org": "monday", "ben.lee@example.org": "tuesday"}
    for email, day in days.items():
        week = {"intervals": [{"day": day, "start": "09:00", "end": "12:00"}]}
        user = {"email": email, "name": "Ben", "timezone": "Europe/Berlin", "availability": week}
        requests.post(f"{system.users}/users", json=user, timeout=30).raise_for_status()
    yield list(days)
    for email in days:
        requests.delete(f"{system.users}/users/{email}", timeout=30)


def test_users_with_the_same_name_are_told_apart(find_url: str, bens: list[str], open_page: OpenPage) -> None:
    search = f"{find_url}?attendees={ANN},{','.join(bens)}&{WEEK}"

    page = open_page(f"{search}&min_attendees=2", **PHONE)

    expect(page.locator(".people")).to_have_text("Ann, Ben (ben.kim@example.org) and Ben (ben.lee@example.org)")
    expect(page.locator(".meetings .some").first).to_have_text("2 of 3 can come. Missing: Ben (ben.lee@example.org)")
    page.goto(search)
    expect(page.locator(".notice li b")).to_have_text("Ben (ben.lee@example.org)")
    expect(page.get_by_role("link", name="Without Ben (ben.lee@example.org)")).to_be_visible()


@pytest.mark.parametrize(
    ("window", "period"),
    [
        ("start=2030-01-07&last_day=2030-01-07", "Mon 7 Jan 2030"),
        ("start=2030-01-07T09:30&last_day=2030-01-07", "Mon 7 Jan 2030, from 09:30"),
        ("start=2030-01-07&end=2030-01-07T12:00", "Mon 7 Jan 2030, 00:00 – 12:00"),
    ],
)
def test_search_of_one_day_names_its_period(find_url: str, open_page: OpenPage, window: str, period: str) -> None:
    page = open_page(f"{find_url}?attendees={ANN},{BOB}&{window}&timezone=Europe/Berlin")

    expect(page.get_by_label("Answer").locator("p").first).to_have_text(f"1 hour · {period} · Europe/Berlin")
