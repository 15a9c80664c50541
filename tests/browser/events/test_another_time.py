"""The form behind "Choose another time" starts with the meeting as it is, and keeps what the organizer types."""

from datetime import UTC, datetime, timedelta
from zoneinfo import ZoneInfo

import pytest
import requests
from playwright.sync_api import Page, expect

from tests.support.browsers.browser import TIMEZONE, OpenPage
from tests.support.browsers.event_page import Event, choose_start, schedule_button
from tests.support.system.servers import System

pytestmark = pytest.mark.extended


@pytest.fixture
def poll(system: System) -> Event:
    event = Event(system, dates=None, weekdays=["tuesday"])
    event.answer("Dora", "09:00", "17:00", "tuesday")
    return event


def schedule(poll: Event, **series: str) -> None:
    body = {"start": "2030-01-08T09:00:00Z", "end": "2030-01-08T10:00:00Z", **series}
    response = requests.put(f"{poll.api}/slot", json=body, headers={"Authorization": f"Bearer {poll.key}"}, timeout=30)
    assert response.ok, response.text


def open_form(open_page: OpenPage, poll: Event, timezone: str) -> Page:
    page = open_page(poll.organizer_link, timezone_id=timezone)
    page.get_by_role("link", name="Choose another time").click()
    return page


def expect_fields(page: Page, **values: str) -> None:
    for name, value in values.items():
        expect(page.locator(f"#agree [name={name}]")).to_have_value(value)


@pytest.mark.parametrize("series", [{}, {"repeat": "fortnightly", "until": "2030-02-19"}])
def test_moved_meeting_repeats_as_before(open_page: OpenPage, poll: Event, series: dict[str, str]) -> None:
    schedule(poll, **series)
    page = open_form(open_page, poll, TIMEZONE)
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
    page = open_form(open_page, poll, "Europe/London")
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


@pytest.mark.parametrize("timezone", ["Pacific/Honolulu", "Pacific/Auckland"])
@pytest.mark.parametrize(("weekday", "day"), [("monday", "2030-01-14"), ("sunday", "2030-01-20")])
def test_fortnight_keeps_its_weeks_in_another_time_zone(
    open_page: OpenPage, system: System, timezone: str, weekday: str, day: str
) -> None:
    poll = Event(system, dates=None, weekdays=[weekday])
    poll.answer("Dora", "15:00", "17:00", weekday)
    poll.answer("Eve", "09:00", "17:00", weekday)
    schedule(poll, start=f"{day}T08:00:00Z", end=f"{day}T09:00:00Z", repeat="fortnightly", until="2030-03-31")
    page = open_form(open_page, poll, timezone)

    schedule_button(page).click()
    page.get_by_role("button", name="Change it").click()

    expect(page.locator(".agreed .time")).to_be_visible()
    assert requests.get(poll.api, timeout=30).json()["slot"]["start"] == f"{day}T15:00:00+01:00"


@pytest.fixture
def today() -> datetime:
    """The start of today, in a time zone in which it is between 11:00 and 12:00."""
    now = datetime.now(UTC)
    return now.astimezone(ZoneInfo(f"Etc/GMT{now.hour - 11:+}")).replace(hour=0, minute=0, second=0, microsecond=0)


@pytest.fixture
def running(system: System, today: datetime) -> Event:
    """A fortnightly series whose second meeting is today at 15:00. The poll's hours have already begun."""
    weekday = f"{today:%A}".lower()
    poll = Event(system, timezone=str(today.tzinfo), dates=None, weekdays=[weekday])
    poll.answer("Dora", "09:00", "17:00", weekday)
    start, end = ((today - timedelta(weeks=2)).replace(hour=hour).isoformat() for hour in (15, 16))
    schedule(poll, start=start, end=end, repeat="fortnightly", until=str(today.date() + timedelta(weeks=8)))
    return poll


def test_series_that_meets_today_continues_today(open_page: OpenPage, running: Event, today: datetime) -> None:
    page = open_form(open_page, running, str(today.tzinfo))
    expect_fields(page, first=str(today.date()))

    choose_start(page, "16:00")
    schedule_button(page).click()
    page.get_by_role("button", name="Change it").click()

    expect(page.locator(".agreed .time")).to_contain_text("16:00")
    assert requests.get(running.api, timeout=30).json()["slot"]["start"] == today.replace(hour=16).isoformat()


def test_range_that_starts_now_says_how_to_get_earlier_times(
    open_page: OpenPage, running: Event, today: datetime
) -> None:
    page = open_form(open_page, running, str(today.tzinfo))
    second_date = today.date() + timedelta(weeks=2)
    series = page.locator("#best li").first
    expect(series).to_contain_text(f"Earlier times may work if you start on {second_date:%a %-d %b}")

    page.get_by_label("Starting on").fill(str(second_date))

    expect(series).to_contain_text("between 09:00 and 17:00")
    expect(series).to_contain_text(f"{second_date:%a %-d %b}")
    expect(series).not_to_contain_text("Earlier times")


def test_start_before_today_offers_no_past_date(open_page: OpenPage, running: Event, today: datetime) -> None:
    page = open_form(open_page, running, str(today.tzinfo))

    page.get_by_label("Starting on").fill(str(today.date() - timedelta(weeks=3)))
    page.get_by_label("Repeat").select_option("Every week")

    expect(page.locator("#best li").first).to_contain_text(f"From {today:%a %-d %b}")


def test_series_that_keeps_its_time_keeps_its_past_dates(open_page: OpenPage, running: Event, today: datetime) -> None:
    etag = requests.get(running.api, timeout=30).headers["ETag"]
    page = open_form(open_page, running, str(today.tzinfo))

    choose_start(page, "15:00")
    schedule_button(page).click()

    expect(page).to_have_url(running.link)
    expect(page.locator(".agreed .time")).to_contain_text("15:00")
    assert requests.get(running.api, timeout=30).headers["ETag"] == etag
