"""The week that an event on weekdays shows: a typical one, even between the DST changes of two countries."""

import re
from datetime import date, datetime, time, timedelta
from html import unescape
from urllib.parse import parse_qs, urlsplit
from zoneinfo import ZoneInfo

import pytest
import time_machine
from django.test import Client

from common.contrib.pages.cookies import TIMEZONE_COOKIE
from tests.support.pages.parsing import read_form
from user_service.contrib.pages.grid import find_typical_week

WEEK = timedelta(weeks=1)
# The event, the visitor, a day between two DST changes, and the visitor's hour when the event begins at 15:00.
GAPS = [
    ("Europe/Berlin", "America/New_York", "2032-03-10", "09"),
    ("Europe/Berlin", "America/New_York", "2032-10-27", "09"),
    ("Europe/Berlin", "Asia/Kolkata", "2032-03-10", "18"),  # 18:30, after Berlin's DST change
    ("Europe/Berlin", "Australia/Sydney", "2032-03-20", "23"),
    ("Australia/Sydney", "Europe/Berlin", "2032-09-29", "05"),
    ("America/Santiago", "America/New_York", "2032-03-20", "15"),
    ("Europe/Berlin", "Europe/Berlin", "2032-03-25", "15"),
]


def offset_difference(first: ZoneInfo, second: ZoneInfo, monday: date) -> timedelta:
    """Return the difference between the UTC offsets of two time zones at noon on a Monday."""
    noon = datetime.combine(monday, time(12))
    return noon.replace(tzinfo=first).utcoffset() - noon.replace(tzinfo=second).utcoffset()


@pytest.mark.parametrize(
    "other", ["America/New_York", "Asia/Kolkata", "Australia/Sydney", "America/Santiago", "Africa/Cairo"]
)
def test_each_day_of_a_year_leads_to_a_typical_week(other: str) -> None:
    berlin, other_tz = ZoneInfo("Europe/Berlin"), ZoneInfo(other)
    for number in range(366):
        today = date(2027, 1, 1) + timedelta(days=number)

        monday = find_typical_week({berlin, other_tz}, today)

        assert (monday.weekday(), monday > today) == (0, True)
        assert len({offset_difference(berlin, other_tz, monday + weeks * WEEK) for weeks in (0, 1, 4)}) == 1
        assert monday - today < timedelta(weeks=10)


@pytest.mark.parametrize("gap", GAPS)
def test_participants_are_shown_a_typical_week(api_request, create_event, settings, gap) -> None:
    event_zone, visitor_zone, today, hour = gap
    settings.PUBLIC_URLS = settings.PUBLIC_URLS | {"availability-service": "https://free.example"}
    with time_machine.travel(f"{today}T12:00:00Z", tick=False):
        event = create_event(timezone=event_zone, dates=None, weekdays=["tuesday"], start="15:00", end="16:00")
        page, browser = event.path.replace("events", "event"), Client(HTTP_HOST="localhost")
        browser.cookies[TIMEZONE_COOKIE] = visitor_zone

        form = read_form(browser.get(page))
        shown = re.findall(r'name="free" value="tuesday.(\d\d)', browser.get(page).content.decode())
        browser.post(page, form | {"name": "Nia", "free": [f"tuesday.{cell}" for cell in shown]})
        after = browser.get(page).content.decode()

        assert shown[0] == hour
        source = parse_qs(urlsplit(unescape(re.search(r'id="heatmap" data-source="([^"]+)"', after)[1])).query)
        assert find_typical_week(
            {ZoneInfo(event_zone), ZoneInfo(visitor_zone)}, date.fromisoformat(today)
        ) == date.fromisoformat(source["start"][0][:10])


@pytest.mark.quick
def test_organizer_sees_what_a_guest_abroad_has_marked(api_request, create_event, answer) -> None:
    """Saving it again must not move it by an hour."""
    with time_machine.travel("2032-03-10T12:00:00Z", tick=False):
        event = create_event(dates=None, weekdays=["tuesday"], start="14:00", end="20:00")
        answer(event, "Nia", {"day": "tuesday", "start": "09:00", "end": "10:00"}, timezone="America/New_York")
        page, browser = event.path.replace("events", "event"), Client(HTTP_HOST="localhost")
        browser.post(f"{page}/key", {"key": event.key})

        shown = browser.get(f"{page}?person=Nia").content.decode()

    assert re.findall(r'value="tuesday.(\d\d)" [^>]*checked', shown) == ["15"]
