"""What *Best times* says about the hours that participants have marked "if needed"."""

from datetime import timedelta

import pytest
import requests
from playwright.sync_api import expect

from tests.support.browser import TIMEZONE, OpenPage
from tests.support.event_page import Event, now
from tests.support.servers import System


def respond(event: Event, name: str, *intervals: tuple[str, str, str, bool], timezone: str = TIMEZONE) -> None:
    """Save a response. An interval has a weekday, a start, an end, and whether it is only possible if needed."""
    fields = ("day", "start", "end", "if_needed")
    body = {"timezone": timezone, "intervals": [dict(zip(fields, interval, strict=True)) for interval in intervals]}
    response = requests.put(f"{event.api}/people/{name}", json=body, timeout=30)
    assert response.ok, response.text


@pytest.mark.parametrize("repeat", ["weekly", "fortnightly", "monthly"])
def test_series_names_who_can_come_only_if_needed(open_page: OpenPage, system: System, repeat: str) -> None:
    """Eve is not named, because she can come for only half an hour."""
    event = Event(system, dates=None, weekdays=["tuesday"])
    respond(event, "Ann", ("tuesday", "09:00", "17:00", False))
    respond(event, "Dora", ("tuesday", "10:00", "12:00", True))
    respond(event, "Eve", ("tuesday", "10:00", "10:30", True))
    page = open_page(event.organizer_link, timezone_id=TIMEZONE)

    page.get_by_label("Repeat").select_option(repeat)

    expect(page.locator("#best b").first).to_contain_text("Tuesdays" if repeat == "weekly" else "Tue ")
    expect(page.locator("#best li").first).to_contain_text("between 10:00 and 12:00")
    expect(page.locator("#best li").first.get_by_text("if needed")).to_have_text("Dora (if needed)")


def test_series_names_who_is_needed_only_after_a_dst_change(open_page: OpenPage, system: System) -> None:
    """Dora is in Lagos, where 10:00 in Berlin is 10:00 in winter and 9:00 in summer. The series has both seasons."""
    days = ["monday", "tuesday", "wednesday"]
    event = Event(system, dates=None, weekdays=days)
    respond(event, "Ann", *((day, "10:00", "11:00", False) for day in days))
    at_nine = [(day, "09:00", "10:00", day == "monday") for day in days]
    at_ten = [(day, "10:00", "11:00", day == "tuesday") for day in days]
    respond(event, "Dora", *at_nine, *at_ten, timezone="Africa/Lagos")
    page = open_page(event.organizer_link, timezone_id=TIMEZONE)

    page.get_by_label("Until").fill(str(now().date() + timedelta(days=300)))

    series = page.locator("#best li")
    expect(series.filter(has_text="Mondays")).to_contain_text("Dora (if needed)")
    expect(series.filter(has_text="Tuesdays")).to_contain_text("Dora (if needed)")
    expect(series.filter(has_text="Wednesdays")).not_to_contain_text("if needed")
