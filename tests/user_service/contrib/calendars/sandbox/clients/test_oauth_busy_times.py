"""The busy times that a sync fetches from Google Calendar and Microsoft 365."""

from datetime import UTC, datetime, timedelta

import pytest
from rest_framework.test import APIClient

from tests.support.calendars.calendar_api import (
    HOUR,
    NINE,
    WORK,
    busy,
    connect,
    interval,
    sync_again,
    sync_due,
)
from tests.support.calendars.oauth_calendars import Google, Microsoft

pytestmark = pytest.mark.usefixtures("oauth_settings")


def test_group_at_google_is_as_busy_as_its_members(client: APIClient, google: Google) -> None:
    google.groups["crew@group.example"] = ["bob@group.example", "cyd@group.example"]
    google.busy["bob@group.example"] = [(NINE + 3 * HOUR, NINE + 4 * HOUR)]

    work = connect(client, google, calendars=["primary", "crew@group.example"])

    assert busy(client) == [interval(0, 1), interval(3, 4)]
    [missing] = work["missing"]  # Google does not share Cyd's calendar
    assert missing["name"] == "crew@group.example"
    google.busy["cyd@group.example"] = [(NINE + 5 * HOUR, NINE + 6 * HOUR)]
    assert sync_again(client)["missing"] == []
    assert busy(client) == [interval(0, 1), interval(3, 4), interval(5, 6)]


def test_busy_time_of_several_google_calendars_and_of_400_days(client: APIClient, google: Google) -> None:
    far = NINE + timedelta(days=390)
    google.busy["team@group.example"] = [(NINE + HOUR, NINE + 2 * HOUR), (far, far + HOUR)]

    connect(client, google, calendars=["primary", "team@group.example"])

    assert busy(client) == [interval(0, 2), interval(390 * 24, 390 * 24 + 1)]


def test_newly_selected_google_calendar_is_synced_for_the_whole_window(client: APIClient, google: Google) -> None:
    """Otherwise its later weeks would be missing until the daily full sync."""
    far = NINE + timedelta(days=390)
    google.busy["team@group.example"] = [(far, far + HOUR)]
    connect(client, google)

    client.put(WORK, {"kind": "google", "calendars": ["primary", "team@group.example"]}, format="json")
    sync_due()

    assert busy(client) == [interval(0, 1), interval(390 * 24, 390 * 24 + 1)]


def test_show_as_decides_whether_microsoft_events_are_busy(client: APIClient, microsoft: Microsoft) -> None:
    for number, show_as in enumerate(["free", "tentative", "oof", "workingElsewhere", "unknown"], 2):
        microsoft.add(NINE + number * HOUR, NINE + (number + 0.5) * HOUR, show_as)
    microsoft.add(NINE + 9 * HOUR, NINE + 10 * HOUR, isCancelled=True)

    connect(client, microsoft)
    assert busy(client) == [interval(0, 1), interval(3, 3.5), interval(4, 4.5), interval(6, 6.5)]

    connect(client, microsoft, tentative="free")
    assert busy(client) == [interval(0, 1), interval(4, 4.5), interval(6, 6.5)]

    connect(client, microsoft, tentative="free", transparent="busy")
    assert busy(client) == [interval(0, 1), interval(2, 2.5), interval(4, 4.5), interval(6, 6.5)]


def test_meeting_that_was_declined_in_outlook_is_never_busy(client: APIClient, microsoft: Microsoft) -> None:
    microsoft.events.clear()
    microsoft.add(NINE, NINE + HOUR, "free", responseStatus={"response": "declined"})
    microsoft.add(NINE + 2 * HOUR, NINE + 3 * HOUR, "free", responseStatus={"response": "none"})

    connect(client, microsoft, transparent="busy")

    assert busy(client) == [interval(2, 3)]


def test_all_day_events_of_microsoft_use_the_time_zone_of_the_user(client: APIClient, microsoft: Microsoft) -> None:
    """Ann lives in Berlin."""
    microsoft.events.clear()
    midnight = datetime(NINE.year + 1, 1, 7, tzinfo=UTC)
    microsoft.add(midnight, midnight + timedelta(days=1), isAllDay=True)

    connect(client, microsoft)

    year = NINE.year + 1
    assert busy(client) == [{"start": f"{year}-01-06T23:00:00Z", "end": f"{year}-01-07T23:00:00Z"}]


def test_two_thousand_events_of_400_days_are_synced_in_pages(client: APIClient, microsoft: Microsoft) -> None:
    microsoft.events.clear()
    for number in range(2000):
        start = NINE + number * timedelta(hours=4.7)
        microsoft.add(start, start + HOUR)

    assert connect(client, microsoft)["busy_count"] == 2000
    assert (
        len([path for path in microsoft.paths if path.lower() == microsoft.api_path.lower()]) == 3
    )  # one for later dates


def test_microsoft_times_use_their_own_time_zone(client: APIClient, microsoft: Microsoft) -> None:
    connect(client, microsoft)
    expected = busy(client)
    for event in microsoft.events:
        for name in ("start", "end"):
            at = datetime.fromisoformat(event[name]["dateTime"]) + timedelta(hours=9)
            event[name] = {"dateTime": f"{at:%Y-%m-%dT%H:%M:%S}.0000000", "timeZone": "Tokyo Standard Time"}

    sync_again(client)

    assert busy(client) == expected
