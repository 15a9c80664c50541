"""The page Find a time, for meetings that repeat."""

import re
from datetime import date, timedelta
from html import unescape
from urllib.parse import parse_qs, urlsplit

import pytest
import requests
from django.test import Client

from tests.support.system.commands import call
from tests.support.users.factories import ALWAYS

WINTER = {"start": "2030-01-07", "last_day": "2030-03-03", "timezone": "Europe/Berlin", "duration": "60"}


@pytest.fixture
def team(store_user, availability, users):
    """Ann and Bob can meet on Tuesdays. Ann has a day off, and Eva is free on Sundays only."""
    attendees = [
        store_user("ann", "tuesday 15-16"),
        store_user("bob", "tuesday 15-17"),
        store_user("eva", "sunday 10-12"),
    ]
    day_off = f"{users.url}/users/{attendees[0]}/overrides/2030-02-05"
    assert requests.put(day_off, json={"intervals": []}, timeout=30).status_code == 201
    return attendees


def find(**fields):
    response = Client().get("/find", fields, follow=True)
    assert response.status_code == 200, response.content
    return response.text


def links(page, text):
    return [unescape(link) for link in re.findall(rf'href="([^"]*)"[^>]*>{re.escape(text)}<', page)]


def test_page_names_dates_that_attendees_miss_and_finds_others_for_them(team):
    page = find(attendees=team[:2], min_attendees="1", repeat="weekly", **WINTER)

    assert "Tuesdays, 16:00 to 17:00" in page
    assert "Everyone can come on 7 of 8 dates." in page
    (another,) = links(page, "5 Feb")
    assert "start=2030-02-04&end=2030-02-11" in another
    assert "repeat" not in another
    assert Client().get(f"/find{another}").status_code == 200


def test_series_offers_every_start_of_the_day_that_suits_the_same_attendees(store_user, availability):
    ann = store_user("ann", "tuesday 08-10", "tuesday 14-15", timezone="Europe/Berlin")
    bob = store_user("bob", "tuesday 08-16", timezone="Europe/Berlin")

    page = find(attendees=[ann, bob], repeat="weekly", align="30", **WINTER | {"last_day": "2030-04-30"})

    options = re.findall(r'<option value="2030-01-08T(.{5}):00\+01:00" data-heading="(.*?)"( selected)?', page)
    assert options == [  # the window includes the start of DST
        ("08:00", "Tuesdays, 08:00 to 09:00", ""),
        ("08:30", "Tuesdays, 08:30 to 09:30", ""),
        ("09:00", "Tuesdays, 09:00 to 10:00", " selected"),
        ("14:00", "Tuesdays, 14:00 to 15:00", ""),
    ]


def test_someone_who_can_never_come_gets_a_second_time(team):
    page = find(attendees=team, repeat="weekly", **WINTER)

    assert "Someone is missing each time." in page
    second = links(page, "Find a second time for Eva")
    assert second
    assert "Every second Sunday, 11:00 to 12:00" in Client().get(f"/find{second[0]}").text


def test_calendar_of_a_series_stays_the_same_when_another_becomes_better(team, users):
    address, *_ = links(find(attendees=team[:2], repeat="weekly", **WINTER), "Add to my calendar")
    before = Client().get(address).text

    always = {"intervals": [{"day": day, "start": "15:00", "end": "16:00"} for day in ("tuesday", "wednesday")]}
    for email in team[:2]:
        assert requests.put(f"{users.url}/users/{email}/availability", json=always, timeout=30).status_code == 200

    assert re.findall("<h2>(.*?),", find(attendees=team[:2], repeat="weekly", **WINTER))[0] == "Wednesdays"
    after = Client().get(address).text
    rules = [re.findall("(?:DTSTART;TZID|RRULE:FREQ=WEEKLY|EXDATE).*", text) for text in (before, after)]
    assert rules[0][0].strip() == "DTSTART;TZID=Europe/Berlin:20300108T160000"
    assert rules[0] == rules[1]


def test_calendar_of_a_series_skips_the_dates_on_which_too_few_can_come(team):
    page = find(attendees=team[:2], repeat="weekly", **WINTER)

    assert "Everyone can come on 7 of 8 dates." in page
    assert "with at least" not in page
    assert links(page, "5 Feb")  # Ann has a day off: no meeting
    (address,) = links(page, "Add to my calendar")
    assert "EXDATE;TZID=Europe/Berlin:20300205T160000" in Client().get(address).text


def test_calendar_of_a_larger_group_keeps_the_dates_that_only_one_can_attend(team):
    address, *_ = links(find(attendees=team, repeat="weekly", **WINTER), "Add to my calendar")

    calendar = Client().get(address).text
    assert "DTSTART;TZID=Europe/Berlin:20300108T160000" in calendar
    assert "EXDATE" not in calendar


def test_series_is_booked_for_those_who_can_come_at_all(team, store_user, settings):
    settings.PUBLIC_URLS = settings.PUBLIC_URLS | {"user-service": "https://users.example.org"}
    never = store_user("never", "sunday 01-02")

    address, *_ = links(find(attendees=[*team[:2], never], min_attendees="2", repeat="weekly", **WINTER), "Book")

    booked = parse_qs(urlsplit(address).query)
    assert booked["attendees"] == team[:2]
    assert (booked["repeat"], booked["skipped"]) == (["weekly"], ["2030-02-05"])
    assert (booked["start"], booked["until"][0] > "2030-02") == (["2030-01-08T16:00:00+01:00"], True)


def test_calendar_of_a_series_starts_at_the_time_on_the_page(store_user, availability, users):
    ann = store_user("ann", "tuesday 10-12")
    days = [date(2030, 1, 8) + timedelta(weeks=week) for week in range(8)]
    calls = [{"start": f"{day}T10:00:00Z", "end": f"{day}T10:05:00Z"} for day in days]
    calendar = f"{users.url}/users/{ann}/calendars/calls"
    assert requests.put(calendar, json={"kind": "busy", "intervals": calls}, timeout=30).status_code == 201

    page = find(attendees=ann, repeat="weekly", align="5", **WINTER)

    assert "Tuesdays, 11:05 to 12:05" in page
    (address,) = links(page, "Add to my calendar")
    assert "DTSTART;TZID=Europe/Berlin:20300108T110500" in Client().get(address).text


@pytest.mark.parametrize("repeat", ["weekly", "fortnightly", "monthly"])
def test_series_may_begin_on_the_last_days_of_a_month(store_user, availability, repeat):
    query = {"start": "2032-02-28", "timezone": "Europe/Berlin", "limit": 20}
    ann = store_user("ann", *ALWAYS)

    page = find(attendees=ann, repeat=repeat, duration=60, **query)
    printed = call("suggest", ann, "--repeat", repeat, *(f"--{name}={value}" for name, value in query.items())).out

    named = [line.removesuffix(" (Europe/Berlin)") for line in printed.splitlines() if line.endswith("(Europe/Berlin)")]
    assert len(named) == {"weekly": 7, "fortnightly": 14, "monthly": 20}[repeat]
    assert re.findall("<h2>(.*, .* to .*)</h2>", page) == named
