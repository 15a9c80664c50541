"""Events on weekdays that are scheduled as a series."""

from dataclasses import replace
from datetime import date, datetime, timedelta
from typing import Any

import django_redis
import pytest
import recurring_ical_events
import time_machine
from django.test import Client
from icalendar import Calendar
from time_machine import TimeMachineFixture

from common.contrib.pages.cookies import TIMEZONE_COOKIE
from tests.support.api.problems import get_field_errors
from tests.support.meetings.events import ALWAYS, CHOIR, MEETINGS, SERIES, busy_starts
from tests.support.pages.event_pages import click, create, press, save
from tests.support.pages.parsing import read_form
from user_service.contrib.meetings import store as events
from user_service.contrib.meetings.services.reserved_time import hold_reservations
from user_service.contrib.meetings.tasks import release_orphaned
from user_service.contrib.pages.cookies import KEY_COOKIE
from user_service.store import users


@pytest.fixture
def choir(create_event, api_request, create_user, time_machine):
    """An event on Tuesdays, which Ann has answered with her availability."""
    time_machine.move_to("2030-01-01T00:00:00Z")  # a week answers a poll on weekdays only for a year
    event = create_event(**CHOIR)
    create_user("ann@example.org", availability=ALWAYS)
    assert api_request("PUT", f"{event.path}/people/Ann", {"email": "ann@example.org"}).status_code == 201
    return event


def test_series_reserves_each_meeting_in_the_events_local_time(choir, api_request):
    response = api_request("PUT", f"{choir.path}/slot", SERIES, choir.key)

    assert response.status_code == 200
    assert response.json()["slot"] == {"start": SERIES["start"], "end": SERIES["end"]}
    assert response.json()["series"] == {"repeat": "weekly", "until": "2030-04-09", "skipped": ["2030-03-26"]}
    assert busy_starts(api_request) == MEETINGS

    assert api_request("DELETE", f"{choir.path}/slot", key=choir.key).json()["slot"] is None
    assert busy_starts(api_request) == []


@pytest.mark.parametrize(("required", "is_restored"), [("Ann", True), ("Ben", False)])
def test_restoring_a_date_checks_only_required_participants(
    choir: Any, api_request: Any, join: Any, organizer: Client, required: str, is_restored: bool
) -> None:
    page, away = choir.path.replace("events", "event"), {"start": "2030-03-26", "end": "2030-03-27"}
    organizer.cookies[KEY_COOKIE] = choir.key
    with time_machine.travel("2030-03-01T12:00:00Z"):
        ben = join(choir, "Ben")
        assert (
            api_request("PUT", f"/users/{ben}/calendars/own", {"kind": "busy", "intervals": [away]}).status_code == 201
        )
        assert api_request("PATCH", choir.path, {"required_people": [required]}, choir.key).status_code == 200
        assert api_request("PUT", f"{choir.path}/slot", SERIES, choir.key).status_code == 200

        response = organizer.post(f"{page}/slot", read_form(organizer.get(page)) | {"hold": "2030-03-26"})

        assert ("Ben isn’t free" not in response.text) == is_restored
        assert api_request("GET", choir.path).json()["series"]["skipped"] == ([] if is_restored else ["2030-03-26"])


def test_whole_days_stay_whole_across_dst(organizer: Client, api_request: Any, create_event: Any) -> None:
    """31 March has 23 hours in Berlin."""
    path = create(organizer, kind="weekdays", weekdays=["sunday"], all_day="on", duration="1440")
    save(organizer, path, "Ann", *(f"sunday.{hour:02}" for hour in range(24)))

    typed = {"begin": "2030-03-31T00:00", "timezone": "Europe/Berlin"}
    organizer.post(f"{path}/slot", read_form(organizer.get(path)) | typed | {"repeat": ""})
    event = path.replace("event", "events")
    last = {"start": "2030-03-31T00:00:00+01:00", "end": "2030-04-01T00:00:00+02:00"}
    assert api_request("GET", event).json()["slot"] == last

    series = {"start": "2030-03-24T00:00:00+01:00", "end": "2030-03-25T00:00:00+01:00", "repeat": "weekly"}
    key = organizer.cookies[KEY_COOKIE].value
    assert api_request("PUT", f"{event}/slot", series | {"until": "2030-03-31"}, key).status_code == 200
    with time_machine.travel("2030-03-30T12:00:00Z", tick=False):
        assert api_request("GET", event).json()["slot"] == last


def test_slot_is_the_next_meeting_and_the_event_outlives_the_last(choir, api_request):
    api_request("PUT", f"{choir.path}/slot", SERIES, choir.key)

    with time_machine.travel("2030-03-20T12:00:00Z", tick=False):
        event = api_request("GET", choir.path).json()

    assert event["slot"]["start"] == "2030-04-02T19:00:00+02:00"
    assert event["expires_at"] == "2030-05-09T18:30:00Z"


@pytest.mark.parametrize(
    ("now", "next_date"), [("2030-03-12T19:29:59Z", "2030-03-12"), ("2030-03-12T19:30:00Z", "2030-03-19")]
)
def test_slot_moves_to_the_next_meeting_exactly_when_one_ends(choir, api_request, now, next_date):
    api_request("PUT", f"{choir.path}/slot", SERIES, choir.key)

    with time_machine.travel(datetime.fromisoformat(now), tick=False):
        assert api_request("GET", choir.path).json()["slot"]["start"] == f"{next_date}T19:00:00+01:00"


def test_calendar_has_one_entry_that_repeats(choir, api_request):
    api_request("PUT", f"{choir.path}/slot", SERIES, choir.key)

    calendar = Calendar.from_ical(api_request("GET", f"{choir.path}?format=ics").content)

    assert len(calendar.events) == 1
    occurrences = recurring_ical_events.of(calendar).between(date(2030, 1, 1), date(2031, 1, 1))
    assert [occurrence.start for occurrence in occurrences] == MEETINGS


def test_worker_releases_reservations_that_an_earlier_release_left_behind(choir, api_request, create_event):
    other = create_event(**CHOIR)
    api_request("PUT", f"{other.path}/people/Ann", {"email": "ann@example.org"})
    api_request(
        "PUT",
        f"{other.path}/slot",
        SERIES | {"start": "2030-03-12T21:00:00+01:00", "end": "2030-03-12T22:00:00+01:00"},
        other.key,
    )
    other_starts = busy_starts(api_request)
    api_request("PUT", f"{choir.path}/slot", SERIES, choir.key)
    assert busy_starts(api_request) == sorted([*other_starts, *MEETINGS])

    # Release 1.2 deletes an event without its later meetings.
    redis = django_redis.get_redis_connection()
    [event] = redis.scan_iter(f"event:*{choir.path.rpartition('/')[2]}")
    redis.delete(event)
    release_orphaned(users.get_page("", 100))

    assert busy_starts(api_request) == other_starts


def test_worker_does_not_release_held_reservations(choir, api_request):
    event_id = choir.path.rpartition("/")[2]
    seen = []

    def commit(lease):
        release_orphaned(users.get_page("", 100))
        seen.extend(busy_starts(api_request))
        return events.update(event_id, lambda aggregate: aggregate, lease)

    start = int(MEETINGS[0].timestamp()) // 60
    hold_reservations(event_id, {"ann@example.org": [(start, start + 90)]}, list, commit)

    assert seen == MEETINGS[:1]
    assert busy_starts(api_request) == []


@pytest.mark.parametrize(
    ("changes", "field", "code"),
    [
        ({"until": None}, "until", "required"),
        ({"repeat": None}, "until", "one_of"),
        ({"until": "2031-04-09"}, "until", "invalid_window"),
        ({"skipped": ["2030-03-12"]}, "skipped", "first_meeting"),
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
def test_invalid_series_is_rejected_and_changes_nothing(choir, api_request, changes, field, code):
    body = {name: value for name, value in (SERIES | changes).items() if value is not None}

    response = api_request("PUT", f"{choir.path}/slot", body, choir.key)

    assert response.status_code == 400
    assert (response.json()["errors"][0]["field"], response.json()["errors"][0]["code"]) == (field, code)
    assert api_request("GET", choir.path).json()["slot"] is None


@pytest.mark.parametrize(
    ("first", "second"), [("2030-01-22", "2030-02-26"), ("2030-05-28", "2030-06-25"), ("2030-05-21", "2030-06-18")]
)
def test_monthly_series_can_start_up_to_the_28th(choir, api_request, first, second):
    body = {"start": f"{first}T18:00:00Z", "end": f"{first}T19:00:00Z", "repeat": "monthly", "until": second}

    response = api_request("PUT", f"{choir.path}/slot", body, choir.key)

    assert response.status_code == 200, response.content
    busy = api_request("GET", f"/users/ann@example.org/busy?start={first}&end={second}T23:00:00Z").json()["busy"]
    assert [interval["start"][:10] for interval in busy] == [first, second]


def test_monthly_series_cannot_start_on_the_29th(choir, api_request):
    body = {"start": "2030-01-29T18:00:00Z", "end": "2030-01-29T19:00:00Z", "repeat": "monthly", "until": "2030-04-30"}

    assert get_field_errors(api_request("PUT", f"{choir.path}/slot", body, choir.key)) == [("start", "fifth_week")]


@pytest.mark.parametrize(
    ("local_time", "expected"),
    [
        ("01:45", ["2030-03-24T00:45Z", "2030-03-31T00:45Z", "2030-04-06T23:45Z"]),
        ("02:00", ["2030-03-24T01:00Z", "2030-04-07T00:00Z"]),
        ("02:45", ["2030-03-24T01:45Z", "2030-04-07T00:45Z"]),
        ("03:00", ["2030-03-24T02:00Z", "2030-03-31T01:00Z", "2030-04-07T01:00Z"]),
    ],
)
def test_series_omits_a_local_time_that_dst_skips(choir, api_request, local_time, expected):
    """On 31 March 2030, Berlin goes from 02:00 to 03:00."""
    start = datetime.fromisoformat(f"2030-03-24T{local_time}+01:00")
    end = start + timedelta(minutes=15)
    body = {"start": start.isoformat(), "end": end.isoformat(), "repeat": "weekly", "until": "2030-04-07"}

    assert api_request("PUT", f"{choir.path}/slot", body | {"if_free": False}, choir.key).status_code == 200

    assert busy_starts(api_request) == [datetime.fromisoformat(text) for text in expected]


def test_event_on_dates_has_no_series(lunch, api_request):
    response = api_request("PUT", f"{lunch.path}/slot", SERIES, lunch.key)

    assert (response.status_code, response.json()["errors"][0]["code"]) == (400, "single_dates")


def test_event_on_weekdays_can_repeat(organizer: Client, guest: Client, time_machine: TimeMachineFixture) -> None:
    path = create(organizer, kind="weekdays", weekdays=["tuesday"], start="18:00", end="22:00")
    series = {"begin": "2030-03-12T19:00", "timezone": "Europe/Berlin", "repeat": "weekly"}
    form = read_form(organizer.get(path)) | series

    save(guest, path, "Ben")
    endless = organizer.post(f"{path}/slot", form | {"until": ""}, follow=True).text
    rejected = organizer.post(f"{path}/slot", form | {"until": "2030-03-01"}, follow=True)
    confirmation = organizer.post(f"{path}/slot", form | {"until": "2030-04-09"})
    scheduled = organizer.post(f"{path}/slot", read_form(confirmation))

    assert "Choose a last date within a year after the start." in endless
    assert "Not free on Tue 12 Mar, Tue 19 Mar," in confirmation.content.decode()
    assert "Choose a last date within a year after the start." in rejected.content.decode()
    assert scheduled.status_code == 302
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


def test_series_skips_dates_on_which_participants_are_unavailable(
    organizer: Client, ann: Any, api_request: Any, time_machine: TimeMachineFixture
) -> None:
    path = create(organizer, kind="weekdays", weekdays=["monday"])
    time_machine.move_to("2030-03-01")
    organizer.get("/week", {"email": ann["email"]})
    save(organizer, path, "Ann", week=ann["email"])
    save(Client(), path, "Ben", "monday.09")
    for day in ("2030-03-04", "2030-03-18"):
        assert api_request("PUT", f"/users/{ann['email']}/overrides/{day}", {"intervals": []}).status_code == 201
    form = read_form(organizer.get(path)) | {"begin": "2030-03-04T09:00", "until": "2030-03-31"}
    event = path.replace("event", "events")

    confirmation = organizer.post(f"{path}/slot", form)
    assert "Not free on Mon 4 Mar and Mon 18 Mar: Ann" in confirmation.content.decode()
    press(organizer, f"{path}/slot", confirmation, "Skip these dates")
    scheduled = api_request("GET", event).json()
    assert (scheduled["slot"]["start"][:10], scheduled["series"]["skipped"]) == (
        "2030-03-11",
        ["2030-03-04", "2030-03-18"],
    )

    before = organizer.get(path)
    confirmation = click(organizer, f"{path}/slot", before, "Mon 18 Mar")  # Ann is not available then
    assert organizer.post(f"{path}/slot", read_form(confirmation)).status_code == 302
    press(organizer, f"{path}/slot", before, "Mon 11 Mar")  # an older tab changes this date alone
    older_tab = organizer.post(f"{path}/slot", read_form(before) | {"drop": "1"})
    assert "Mon 18 Mar, 09:00 to 10:00, then every week until Mon 25 Mar will be removed" in older_tab.text
    scheduled = api_request("GET", event).json()
    assert (scheduled["slot"]["start"][:10], scheduled["series"]["skipped"]) == (
        "2030-03-18",
        ["2030-03-04", "2030-03-11"],
    )
    press(organizer, f"{path}/slot", organizer.get(path), "Mon 11 Mar")  # restores the skipped date
    scheduled = api_request("GET", event).json()
    assert (scheduled["slot"]["start"], scheduled["series"]["skipped"]) == ("2030-03-11T09:00:00+01:00", ["2030-03-04"])
    press(organizer, f"{path}/slot", organizer.get(path), "Mon 11 Mar")

    time_machine.move_to("2030-03-20")  # after the first meeting
    press(organizer, f"{path}/slot", organizer.get(path), "Mon 25 Mar")
    assert "Restore: Mon 25 Mar" in organizer.get(path).text


@pytest.mark.parametrize(
    ("repeat", "until", "skipped", "absence", "expected"),
    [
        ("weekly", "04-09", "03-26", "03-19", ["03-13", "04-03", "04-10"]),
        ("monthly", "06-11", "05-14", "04-09", ["03-13", "06-12"]),
    ],
)
def test_new_timezone_keeps_the_same_meetings_of_a_series(
    choir, api_request, *, repeat, until, skipped, absence, expected
):
    """Tuesday evening in Berlin is Wednesday in Tokyo."""
    series = SERIES | {"repeat": repeat, "until": f"2030-{until}", "skipped": [f"2030-{skipped}"]}
    assert api_request("PUT", f"{choir.path}/slot", series | {"if_free": False}, choir.key).status_code == 200
    event_id = choir.path.removeprefix("/events/")
    ann = replace(events.get(event_id).participants["ann"], absences=(date.fromisoformat(f"2030-{absence}"),))
    events.update(event_id, lambda aggregate: aggregate.with_participant("Ann", ann))

    assert api_request("PATCH", choir.path, {"timezone": "Asia/Tokyo"}, choir.key).status_code == 200

    event = events.get(event_id).event_for_user(ann.email, ann.user_id)
    assert [f"{day:%m-%d}" for day in event.occurrences if day not in event.skipped_dates] == expected


def test_new_timezone_keeps_the_only_meeting_of_a_series(choir, api_request, guest):
    two_weeks = {"until": "2030-03-19", "skipped": []}
    assert (
        api_request("PUT", f"{choir.path}/slot", SERIES | two_weeks | {"if_free": False}, choir.key).status_code == 200
    )
    events.update(
        choir.path.removeprefix("/events/"),
        lambda aggregate: aggregate.with_event(aggregate.event.without_dates([date(2030, 3, 12)])),
    )

    response = api_request("PATCH", choir.path, {"timezone": "Asia/Tokyo"}, choir.key)

    assert response.json()["series"] == {"repeat": "weekly", "until": "2030-03-20", "skipped": ["2030-03-13"]}
    assert guest.get(choir.path.replace("events", "event")).status_code == 200


def test_new_timezone_keeps_a_first_meeting_that_moves_into_the_fifth_week(choir, api_request):
    series = {"start": "2030-05-28T19:00:00+02:00", "end": "2030-05-28T20:00:00+02:00", "until": "2030-09-30"}
    assert (
        api_request(
            "PUT", f"{choir.path}/slot", series | {"repeat": "monthly"} | {"if_free": False}, choir.key
        ).status_code
        == 200
    )

    response = api_request("PATCH", choir.path, {"timezone": "Asia/Tokyo"}, choir.key)

    assert response.json()["slot"]["start"] == "2030-05-29T02:00:00+09:00"


def test_series_stays_when_its_event_changes_to_dates(choir, api_request, guest):
    api_request("PUT", f"{choir.path}/slot", SERIES, choir.key)

    assert api_request("PATCH", choir.path, {"dates": ["2030-03-12"]}, choir.key).status_code == 200

    assert busy_starts(api_request) == MEETINGS
    assert guest.get(choir.path.replace("events", "event")).status_code == 200
