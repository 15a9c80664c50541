"""Events on weekdays that agree on a series of meetings."""

from datetime import date, datetime, timedelta
from typing import Any

import django_redis
import pytest
import recurring_ical_events
import time_machine
from django.test import Client
from icalendar import Calendar
from time_machine import TimeMachineFixture

from common.contrib.people.cookies import TIMEZONE_COOKIE
from common.domain.week import DAYS
from tests.support.event_pages import create, press, save
from tests.support.pages import read_form
from tests.support.problems import get_field_errors
from user_service.contrib.events import store as events
from user_service.contrib.events.services.reservations import hold_reservations
from user_service.contrib.events.tasks import release_orphaned_reservations
from user_service.contrib.pages.cookies import KEY_COOKIE
from user_service.store import users

CHOIR = {
    "title": "Choir",
    "timezone": "Europe/Berlin",
    "dates": None,
    "weekdays": ["tuesday"],
    "start": "18:00",
    "end": "22:00",
}
SERIES = {
    "start": "2030-03-12T19:00:00+01:00",
    "end": "2030-03-12T20:30:00+01:00",
    "repeat": "weekly",
    "until": "2030-04-09",
    "skipped": ["2030-03-26"],
}
MEETINGS = [
    datetime.fromisoformat(start)
    for start in ("2030-03-12T18:00Z", "2030-03-19T18:00Z", "2030-04-02T17:00Z", "2030-04-09T17:00Z")
]
ALWAYS = {"intervals": [{"day": day, "start": "00:00", "end": "24:00"} for day in DAYS]}


@pytest.fixture
def choir(make, call, create_user):
    """An event on Tuesdays, which Ann has answered with her week."""
    event = make(**CHOIR)
    create_user("ann@example.org", availability=ALWAYS)
    assert call("PUT", f"{event.path}/people/Ann", {"email": "ann@example.org"}).status_code == 201
    return event


def busy_starts(call):
    found = call("GET", "/users/ann@example.org/busy?start=2030-03-01&end=2030-05-01").json()["busy"]
    return [datetime.fromisoformat(each["start"]) for each in found]


def test_everyone_is_busy_at_each_meeting_by_the_clock_of_the_event(choir, call):
    answer = call("PUT", f"{choir.path}/slot", SERIES, choir.key)

    assert answer.status_code == 200
    assert answer.json()["slot"] == {"start": SERIES["start"], "end": SERIES["end"]}
    assert answer.json()["series"] == {"repeat": "weekly", "until": "2030-04-09", "skipped": ["2030-03-26"]}
    assert busy_starts(call) == MEETINGS

    assert call("DELETE", f"{choir.path}/slot", key=choir.key).json()["slot"] is None
    assert busy_starts(call) == []


def test_whole_days_stay_whole_when_the_clocks_change(organizer: Client, call: Any, make: Any) -> None:
    """31 March has 23 hours in Berlin."""
    path = create(organizer, kind="weekdays", weekdays=["sunday"], all_day="on", duration="1440")
    save(organizer, path, "Ann", *(f"sunday.{hour:02}" for hour in range(24)))

    typed = {"begin": "2030-03-31T00:00", "timezone": "Europe/Berlin"}
    organizer.post(f"{path}/slot", read_form(organizer.get(path)) | typed | {"repeat": ""})
    event = path.replace("event", "events")
    last = {"start": "2030-03-31T00:00:00+01:00", "end": "2030-04-01T00:00:00+02:00"}
    assert call("GET", event).json()["slot"] == last

    series = {"start": "2030-03-24T00:00:00+01:00", "end": "2030-03-25T00:00:00+01:00", "repeat": "weekly"}
    key = organizer.cookies[KEY_COOKIE].value
    assert call("PUT", f"{event}/slot", series | {"until": "2030-03-31"}, key).status_code == 200
    with time_machine.travel("2030-03-30T12:00:00Z", tick=False):
        assert call("GET", event).json()["slot"] == last


def test_slot_is_the_next_meeting_and_the_event_outlives_the_last(choir, call):
    call("PUT", f"{choir.path}/slot", SERIES, choir.key)

    with time_machine.travel("2030-03-20T12:00:00Z", tick=False):
        event = call("GET", choir.path).json()

    assert event["slot"]["start"] == "2030-04-02T19:00:00+02:00"
    assert event["expires_at"] == "2030-05-09T18:30:00Z"


@pytest.mark.parametrize(
    ("now", "next_date"), [("2030-03-12T19:29:59Z", "2030-03-12"), ("2030-03-12T19:30:00Z", "2030-03-19")]
)
def test_slot_moves_to_the_next_meeting_exactly_when_one_ends(choir, call, now, next_date):
    call("PUT", f"{choir.path}/slot", SERIES, choir.key)

    with time_machine.travel(datetime.fromisoformat(now), tick=False):
        assert call("GET", choir.path).json()["slot"]["start"] == f"{next_date}T19:00:00+01:00"


def test_calendar_has_one_entry_that_repeats(choir, call):
    call("PUT", f"{choir.path}/slot", SERIES, choir.key)

    calendar = Calendar.from_ical(call("GET", f"{choir.path}?format=ics").content)

    assert len(calendar.events) == 1
    found = recurring_ical_events.of(calendar).between(date(2030, 1, 1), date(2031, 1, 1))
    assert [each.start for each in found] == MEETINGS


def test_reader_frees_times_that_an_earlier_release_has_left_behind(choir, call, make):
    other = make(**CHOIR)
    call("PUT", f"{other.path}/people/Ann", {"email": "ann@example.org"})
    call(
        "PUT",
        f"{other.path}/slot",
        SERIES | {"start": "2030-03-12T21:00:00+01:00", "end": "2030-03-12T22:00:00+01:00"},
        other.key,
    )
    kept = busy_starts(call)
    call("PUT", f"{choir.path}/slot", SERIES, choir.key)
    assert busy_starts(call) == sorted([*kept, *MEETINGS])

    # 0019db7 deletes an event without its later meetings.
    redis = django_redis.get_redis_connection()
    [event] = redis.scan_iter(f"event:*{choir.path.rpartition('/')[2]}")
    redis.delete(event)
    release_orphaned_reservations(users.get_page("", 100))

    assert busy_starts(call) == kept


def test_reader_leaves_a_booking_under_way_alone(choir, call):
    event_id = choir.path.rpartition("/")[2]
    seen = []

    def agree(lease):
        release_orphaned_reservations(users.get_page("", 100))
        seen.extend(busy_starts(call))
        return events.update(event_id, lambda record: record, lease)

    start = int(MEETINGS[0].timestamp()) // 60
    hold_reservations(event_id, [(start, start + 90)], ["ann@example.org"], list, agree)

    assert seen == MEETINGS[:1]
    assert busy_starts(call) == []


@pytest.mark.parametrize(
    ("changes", "field", "code"),
    [
        ({"until": None}, "until", "required"),
        ({"repeat": None}, "until", "one_of"),
        ({"until": "2031-04-09"}, "until", "invalid_window"),
        ({"skipped": ["2030-03-12"]}, "skipped", "first_meeting"),
        ({"if_free": True}, "if_free", "one_of"),
        (
            {
                "repeat": "monthly",
                "start": "2030-04-30T19:00:00+02:00",
                "end": "2030-04-30T20:00:00+02:00",
                "until": "2030-06-30",
            },
            "start",
            "fifth_week",
        ),
    ],
)
def test_series_that_cannot_be_is_refused_and_changes_nothing(choir, call, changes, field, code):
    body = {name: value for name, value in (SERIES | changes).items() if value is not None}

    answer = call("PUT", f"{choir.path}/slot", body, choir.key)

    assert answer.status_code == 400
    assert (answer.json()["errors"][0]["field"], answer.json()["errors"][0]["code"]) == (field, code)
    assert call("GET", choir.path).json()["slot"] is None


@pytest.mark.parametrize(
    ("first", "second"), [("2030-01-22", "2030-02-26"), ("2030-05-28", "2030-06-25"), ("2030-05-21", "2030-06-18")]
)
def test_monthly_series_can_start_up_to_the_28th(choir, call, first, second):
    body = {"start": f"{first}T18:00:00Z", "end": f"{first}T19:00:00Z", "repeat": "monthly", "until": second}

    response = call("PUT", f"{choir.path}/slot", body, choir.key)

    assert response.status_code == 200, response.content
    busy = call("GET", f"/users/ann@example.org/busy?start={first}&end={second}T23:00:00Z").json()["busy"]
    assert [interval["start"][:10] for interval in busy] == [first, second]


def test_monthly_series_cannot_start_on_the_29th(choir, call):
    body = {"start": "2030-01-29T18:00:00Z", "end": "2030-01-29T19:00:00Z", "repeat": "monthly", "until": "2030-04-30"}

    assert get_field_errors(call("PUT", f"{choir.path}/slot", body, choir.key)) == [("start", "fifth_week")]


@pytest.mark.parametrize(
    ("local_time", "expected"),
    [
        ("01:45", ["2030-03-24T00:45Z", "2030-03-31T00:45Z", "2030-04-06T23:45Z"]),
        ("02:00", ["2030-03-24T01:00Z", "2030-04-07T00:00Z"]),
        ("02:45", ["2030-03-24T01:45Z", "2030-04-07T00:45Z"]),
        ("03:00", ["2030-03-24T02:00Z", "2030-03-31T01:00Z", "2030-04-07T01:00Z"]),
    ],
)
def test_series_omits_a_local_time_that_dst_skips(choir, call, local_time, expected):
    """On 31 March 2030, Berlin goes from 02:00 to 03:00."""
    start = datetime.fromisoformat(f"2030-03-24T{local_time}+01:00")
    end = start + timedelta(minutes=15)
    body = {"start": start.isoformat(), "end": end.isoformat(), "repeat": "weekly", "until": "2030-04-07"}

    assert call("PUT", f"{choir.path}/slot", body, choir.key).status_code == 200

    assert busy_starts(call) == [datetime.fromisoformat(text) for text in expected]


def test_event_on_dates_has_no_series(lunch, call):
    answer = call("PUT", f"{lunch.path}/slot", SERIES, lunch.key)

    assert (answer.status_code, answer.json()["errors"][0]["code"]) == (400, "single_dates")


def test_event_on_weekdays_can_repeat(organizer: Client, guest: Client, time_machine: TimeMachineFixture) -> None:
    path = create(organizer, kind="weekdays", weekdays=["tuesday"], start="18:00", end="22:00")
    series = {"begin": "2030-03-12T19:00", "timezone": "Europe/Berlin", "repeat": "weekly"}
    form = read_form(organizer.get(path)) | series

    endless = organizer.post(f"{path}/slot", form | {"until": ""}).content.decode()
    refused = organizer.post(f"{path}/slot", form | {"until": "2030-03-01"})
    save(guest, path, "Ben")
    question = organizer.post(f"{path}/slot", form | {"until": "2030-04-09"})
    agreed = organizer.post(f"{path}/slot", read_form(question))

    assert "Until: A series needs its last date." in endless
    assert f'<a class="button" href="{path}">Go back</a>' in endless
    assert "Without Ben: Tue 12 Mar, Tue 19 Mar," in question.content.decode()
    assert "The last date must be after the start" in refused.content.decode()
    assert agreed.status_code == 302
    page = guest.get(path).content.decode()
    assert "Tue 12 Mar, 19:00 to 20:00, then every week until Tue 9 Apr" in page
    assert "Google Calendar" not in page
    assert b"RRULE" in guest.get(f"{path}/calendar").content
    guest.cookies[TIMEZONE_COOKIE] = "America/New_York"
    assert "From Tue 2 Apr, 13:00 to 14:00" in guest.get(path).content.decode()
    guest.cookies[TIMEZONE_COOKIE] = "Asia/Tokyo"
    assert "Wed 13 Mar, 03:00 to 04:00, then every week until Wed 10 Apr" in guest.get(path).content.decode()
    time_machine.move_to("2030-03-20")
    assert "Wed 27 Mar, 03:00 to 04:00" in guest.get(path).content.decode()


def test_series_leaves_out_dates_on_which_people_are_missing(
    organizer: Client, ann: Any, call: Any, time_machine: TimeMachineFixture
) -> None:
    path = create(organizer, kind="weekdays", weekdays=["monday"])
    time_machine.move_to("2030-03-01")
    organizer.get("/week", {"email": ann["email"]})
    save(organizer, path, "Ann", week=ann["email"])
    save(Client(), path, "Ben", "monday.09")
    for day in ("2030-03-04", "2030-03-18"):
        assert call("PUT", f"/users/{ann['email']}/overrides/{day}", {"intervals": []}).status_code == 201
    form = read_form(organizer.get(path)) | {"begin": "2030-03-04T09:00", "until": "2030-03-31"}
    event = path.replace("event", "events")

    question = organizer.post(f"{path}/slot", form)
    assert "Without Ann: Mon 4 Mar and Mon 18 Mar" in question.content.decode()
    press(organizer, f"{path}/slot", question, "Leave these dates out")
    agreed = call("GET", event).json()
    assert (agreed["slot"]["start"][:10], agreed["series"]["skipped"]) == ("2030-03-11", ["2030-03-04", "2030-03-18"])

    before = organizer.get(path)
    press(organizer, f"{path}/slot", before, "Mon 18 Mar")
    press(organizer, f"{path}/slot", before, "Mon 11 Mar")  # an older tab changes this date alone
    older_tab = organizer.post(f"{path}/slot", read_form(before) | {"drop": "1"})
    assert "lose Mon 18 Mar, 09:00 to 10:00, then every week until Mon 25 Mar" in older_tab.text
    agreed = call("GET", event).json()
    assert (agreed["slot"]["start"][:10], agreed["series"]["skipped"]) == ("2030-03-18", ["2030-03-04", "2030-03-11"])
    press(organizer, f"{path}/slot", organizer.get(path), "Mon 11 Mar")  # it comes back where it was left out
    agreed = call("GET", event).json()
    assert (agreed["slot"]["start"], agreed["series"]["skipped"]) == ("2030-03-11T09:00:00+01:00", ["2030-03-04"])
    press(organizer, f"{path}/slot", organizer.get(path), "Mon 11 Mar")

    time_machine.move_to("2030-03-20")  # after the first meeting
    press(organizer, f"{path}/slot", organizer.get(path), "Mon 25 Mar")
    assert "No meeting on Mon 25 Mar" in organizer.get(path).text
