"""The form behind "Choose another time" starts with the meeting as it is, and keeps what the organizer types."""

import pytest
import requests
from playwright.sync_api import Page, expect

from tests.support.browser import TIMEZONE, OpenPage
from tests.support.event_page import Event
from tests.support.servers import System

pytestmark = pytest.mark.extended


@pytest.fixture
def poll(system: System) -> Event:
    event = Event(system, dates=None, weekdays=["tuesday"])
    event.respond("Dora", "09:00", "17:00", "tuesday")
    return event


def schedule(poll: Event, **series: str) -> None:
    body = {"start": "2030-01-08T09:00:00Z", "end": "2030-01-08T10:00:00Z", **series}
    response = requests.put(f"{poll.api}/slot", json=body, headers={"Authorization": f"Bearer {poll.key}"}, timeout=30)
    assert response.ok, response.text


def expect_fields(page: Page, **values: str) -> None:
    for name, value in values.items():
        expect(page.locator(f"#agree [name={name}]")).to_have_value(value)


@pytest.mark.parametrize("series", [{}, {"repeat": "fortnightly", "until": "2030-02-19"}])
def test_moved_meeting_repeats_as_before(open_page: OpenPage, poll: Event, series: dict[str, str]) -> None:
    schedule(poll, **series)
    page = open_page(poll.organizer_link, timezone_id=TIMEZONE)
    page.get_by_role("link", name="Choose another time").click()
    expect_fields(page, repeat=series.get("repeat", ""))

    page.locator("#best li").first.get_by_role("combobox").select_option(label="14:00 to 15:00")
    page.locator("#best button").first.click()
    page.get_by_role("button", name="Change it").click()

    expect(page.locator(".agreed .time")).to_contain_text("14:00")
    stored = requests.get(poll.api, timeout=30).json()
    assert stored["slot"]["start"] == "2030-01-08T14:00:00+01:00"
    assert {name: value for name, value in (stored.get("series") or {}).items() if name != "skipped"} == series


def test_typed_time_survives_a_question_and_another_time_zone(open_page: OpenPage, poll: Event) -> None:
    schedule(poll)
    page = open_page(poll.organizer_link, timezone_id="Europe/London")
    page.get_by_role("link", name="Choose another time").click()
    page.get_by_label("Repeat").select_option("Every two weeks")
    page.get_by_label("Until").fill("2030-03-05")
    page.get_by_text("Schedule another time").click()
    page.locator("#id_begin").fill("2030-01-08T19:00")
    page.get_by_role("button", name="Schedule this time").click()
    page.get_by_role("button", name="Change it").click()

    page.get_by_role("link", name="Choose another time").click()

    expect(page.locator("#id_begin")).to_be_visible()
    expect_fields(page, repeat="fortnightly", until="2030-03-05", begin="2030-01-08T19:00")

    page.get_by_label("Until").fill("2030-03-19")
    page.get_by_role("link", name=f"Show {TIMEZONE} time").click()

    expect_fields(page, timezone=TIMEZONE, repeat="fortnightly", until="2030-03-19", begin="2030-01-08T20:00")
