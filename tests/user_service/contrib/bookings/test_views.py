"""Meetings that API clients book for users."""

import re
import sys
from datetime import UTC, datetime, timedelta
from functools import partial
from types import SimpleNamespace
from typing import Any

import django_redis
import orjson
import pytest
import time_machine
from icalendar import Calendar
from rest_framework.test import APIClient

from common.domain.timezones import to_epoch_minutes
from tests.support.api.problems import assert_problem
from tests.support.api.threads import call_concurrently
from tests.support.meetings.events import ALWAYS, ANN, BEN, FIRST, MONDAY, RED, SEMINAR, hour
from tests.support.store.round_trips import count_round_trips
from tests.support.system import commands
from user_service.contrib.bookings.services.lookups import booking_event_id
from user_service.contrib.meetings.formatting import format_utc
from user_service.contrib.meetings.services.reserved_time import hold_reservations
from user_service.contrib.meetings.tasks import sync_stalled_reservations


def test_put_creates_repeats_moves_and_updates_a_booking(api_request: Any, book: Any, busy_hours: Any) -> None:
    first, again = book("4711", hour(10), buffer=15), book("4711", hour(10), buffer=15)

    assert (first.status_code, again.status_code) == (201, 200)
    assert first["ETag"] == again["ETag"]
    assert again.json() == {
        "id": "4711",
        "title": "Interview",
        "place": None,
        "attendees": [ANN, BEN],
        "buffer": 15,
        "start": "2030-01-07T10:00:00Z",
        "end": "2030-01-07T11:00:00Z",
    }
    assert api_request("GET", "/bookings/4711").json() == again.json()
    assert book("4711", hour(10, 12), ANN, RED).status_code == 200
    assert [busy_hours(email) for email in (ANN, BEN, RED)] == [["10-12"], [], ["10-12"]]
    assert api_request("DELETE", "/bookings/4711").status_code == 204
    assert [busy_hours(email) for email in (ANN, BEN, RED)] == [[], [], []]
    for method in ("GET", "DELETE"):
        assert_problem(api_request(method, "/bookings/4711"), 404, code="unknown-booking")


def test_booking_that_cannot_move_stays_as_it_was(api_request: Any, book: Any, busy_hours: Any) -> None:
    book("one", hour(10), ANN)
    book("two", hour(12), BEN)

    rejected = book("one", hour(12), ANN, BEN, RED)

    assert_problem(rejected, 409, "ben@example.org is not free at this time.", code="not-free")
    assert rejected.json()["people"] == [BEN]
    assert api_request("GET", "/bookings/one").json()["attendees"] == [ANN]
    assert [busy_hours(email) for email in (ANN, BEN, RED)] == [["10-11"], ["12-13"], []]
    assert book("one", hour(12), ANN, BEN, if_free=False).status_code == 200
    assert book("one", hour(10), ANN, BEN).status_code == 200


def test_time_without_an_offset_is_rejected_with_the_right_remedy(book: Any) -> None:
    rejected = book("one", {"start": "2030-01-07T10:00", "end": "2030-01-08"}, ANN)

    remedy = "Write a local time, such as 2030-01-07 09:00, with `timezone`, or 2030-01-07T09:00:00+01:00."
    assert_problem(rejected, 400, f"end: {remedy}; start: Add `timezone`, such as Europe/Berlin, or an offset")


@pytest.mark.parametrize("replicas", [0, 1])
def test_no_op_update_keeps_the_version(
    api_request: Any, book: Any, create_event: Any, monkeypatch: Any, replicas: int
) -> None:
    event, weekly = (
        create_event(**MONDAY),
        create_event(dates=None, weekdays=["monday"], start="09:00", end="18:00", timezone="UTC"),
    )
    key = {"Authorization": f"Bearer {event.key}"}
    intervals = [{"date": "2030-01-07", "start": "10:00", "end": "12:00"}]
    series = hour(10) | {"repeat": "weekly", "until": "2030-02-01"}
    booking = {"title": "Interview", "attendees": [ANN, BEN], **hour(10), "invite": []}
    changes: list[tuple[str, str, Any]] = [
        ("PUT", "/bookings/one", booking),
        ("PUT", f"{event.path}/people/Cleo", {"intervals": intervals}),
        ("PUT", f"{event.path}/people/Red", {"email": RED}),
        ("PUT", f"{event.path}/people/Red", {"name": "Red"}),
        ("PATCH", event.path, {"title": "Lunch", "required_people": ["Cleo"], "dates": ["2030-01-07"]}),
        ("PUT", f"{event.path}/slot", hour(10)),
        ("DELETE", f"{event.path}/slot", None),
        ("PATCH", f"/users/{ANN}", {"name": "Ann", "timezone": "UTC"}),
        ("PUT", f"/users/{ANN}/availability", ALWAYS),
        ("POST", f"/users/{ANN}/overrides", {"from": "2030-01-01", "to": "2030-01-05", "intervals": []}),
        ("PUT", f"/users/{ANN}/sharing", {"rule": "list", "people": [BEN, RED]}),
    ]
    # Enable replicas only in the event store, because this Redis has none that could confirm a write.
    monkeypatch.setattr("user_service.contrib.meetings.store.writes.settings", SimpleNamespace(REDIS_REPLICAS=replicas))
    now = datetime.now(UTC)
    for method, path, body in changes:
        etags, calendars = [], []
        for seconds in (0, 5):
            with time_machine.travel(now + timedelta(seconds=seconds)):
                assert api_request(method, path, body, **key).status_code in (200, 201), path
                resource = path.partition("/people")[0].removesuffix("/slot")
                etags.append(api_request("GET", resource)["ETag"])
                calendars.append(api_request("GET", f"{resource}?format=ics").content)
        assert etags[0] == etags[1], (method, path)
        if "events" in path or "bookings" in path:
            assert calendars[0] == calendars[1]
    etags = [api_request("PUT", f"{weekly.path}/slot", series, weekly.key)["ETag"] for _ in range(2)]
    assert etags[0] == etags[1]


def test_day_on_which_dst_ends_can_be_booked(book: Any) -> None:
    """It can span three dates in UTC."""
    day = {"start": "2030-10-26T23:30:00Z", "end": "2030-10-28T00:30:00Z"}

    assert book("day", day, ANN).status_code == 201


def test_buffer_separates_meetings(book: Any) -> None:
    book("one", hour(10), ANN)

    assert [book("two", hour(11), ANN, buffer=minutes).status_code for minutes in (1, 0)] == [409, 201]


def test_one_of_ten_concurrent_clients_gets_the_slot(api_request: Any, book: Any, busy_hours: Any) -> None:
    responses = call_concurrently(
        [partial(book, f"interview-{number}", hour(10), ANN, BEN, RED) for number in range(10)]
    )

    assert sorted(response.status_code for response in responses) == [201, *[409] * 9]
    redis = django_redis.get_redis_connection()
    assert (len([*redis.scan_iter("event:*")]), [*redis.scan_iter("*settl*")]) == (1, [])
    assert [busy_hours(email) for email in (ANN, BEN, RED)] == [["10-11"]] * 3


@pytest.mark.long
def test_one_of_several_overlapping_groups_gets_the_slot(book: Any) -> None:
    groups = [(ANN, BEN), (BEN, RED), (RED, ANN)]
    for start in range(9, 17):
        responses = call_concurrently(
            [partial(book, f"{start}-{number}", hour(start), *attendees) for number, attendees in enumerate(groups)]
        )
        assert sorted(response.status_code for response in responses) == [201, 409, 409]


def test_bookings_and_events_exclude_each_other(api_request: Any, book: Any, create_event: Any, join: Any) -> None:
    event = create_event(**MONDAY)
    join(event, "Cleo")

    def schedule(start: int) -> Any:
        return api_request("PUT", f"{event.path}/slot", hour(start) | {"if_free": True}, event.key)

    for start in range(9, 14):
        responses = call_concurrently(
            [partial(schedule, start), partial(book, f"at-{start}", hour(start), "cleo@example.org")]
        )
        assert sorted(response.status_code for response in responses) in ([200, 409], [201, 409])
        api_request("DELETE", f"{event.path}/slot", key=event.key)


def test_preconditions_protect_a_booking(api_request: Any, book: Any) -> None:
    tag = book("one", hour(10))["ETag"]

    assert book("one", hour(11), headers={"If-None-Match": "*"}).status_code == 412
    assert book("two", hour(11), headers={"If-Match": tag}).status_code == 412
    assert api_request("GET", "/bookings/one", **{"If-None-Match": tag}).status_code == 304
    assert book("one", hour(11), headers={"If-Match": tag}).status_code == 200
    assert api_request("DELETE", "/bookings/one", **{"If-Match": tag}).status_code == 412


def test_invitation_keeps_its_id_when_the_booking_moves(api_request: Any, book: Any) -> None:
    path = f"/bookings/one?format=ics&organizer={RED}"
    book("one", hour(10), place="Room 5")
    before = Calendar.from_ical(api_request("GET", path).content)
    book("one", hour(11))
    after = Calendar.from_ical(api_request("GET", path).content)

    assert (before["METHOD"], before.events[0]["LOCATION"]) == ("REQUEST", "Room 5")
    assert [str(attendee) for attendee in after.events[0]["ATTENDEE"]] == [f"mailto:{ANN}", f"mailto:{BEN}"]
    assert before.events[0]["UID"] == after.events[0]["UID"]
    assert before.events[0]["SEQUENCE"] < after.events[0]["SEQUENCE"]
    api_request("DELETE", "/bookings/one")
    book("one", hour(11))
    assert Calendar.from_ical(api_request("GET", path).content).events[0]["UID"] != after.events[0]["UID"]


def test_invalid_bookings_are_rejected(api_request: Any, book: Any, busy_hours: Any) -> None:
    unknown = book("one", hour(10), ANN, "eve@example.org", "mal@example.org")
    assert assert_problem(unknown, 404, code="unknown-attendees")["unknown_attendees"] == [
        "eve@example.org",
        "mal@example.org",
    ]
    assert_problem(book("a%20b", hour(10)), 400, "booking_id: Use up to 100 printable ASCII", code="invalid")
    assert_problem(book("one", hour(10), title=""), 400, code="invalid")
    many = [f"{number}@example.org" for number in range(251)]
    assert book("one", hour(10), *many).status_code == 400
    assert busy_hours(ANN) == []


def test_no_link_of_an_event_leads_to_a_booking(client: Any, api_request: Any, book: Any) -> None:
    book("one", hour(10))
    [key] = django_redis.get_redis_connection().scan_iter("event:*")
    event_id = key.decode().rpartition(":")[2]

    assert api_request("GET", f"/events/{event_id}").status_code == 404
    assert api_request("POST", "/events/changes", {"events": {event_id: 0}}).json() == {
        "events": {event_id.lower(): None}
    }
    assert api_request("POST", "/events/query", {"event": event_id}).status_code == 404
    client.cookies["w2meet_events"] = event_id
    assert "Interview" not in client.get("/start").content.decode()


def test_own_invitation_in_a_calendar_is_not_a_conflict(
    api_request: Any, book: Any, create_event: Any, join: Any, busy_hours: Any
) -> None:
    event = create_event(**MONDAY)
    cleo = join(event, "Cleo")
    book("one", hour(10, 12), ANN)
    api_request("PUT", f"{event.path}/slot", hour(10, 12), event.key)
    for email in (ANN, BEN, cleo):
        api_request("PUT", f"/users/{email}/calendars/own", {"kind": "busy", "intervals": [hour(10, 12), hour(14)]})

    assert book("one", hour(11, 13), ANN, BEN).json()["people"] == [BEN], "this is another appointment of Ben's"
    assert book("one", hour(13, 15), ANN).json()["people"] == [ANN]
    assert book("one", hour(11, 13), ANN).status_code == 200
    moved = api_request("PUT", f"{event.path}/slot", hour(11, 13) | {"if_free": True}, event.key)
    assert moved.status_code == 200
    assert book("two", hour(12), cleo).status_code == 409


@pytest.mark.parametrize("path", [f"/bookings?attendees={ANN}&", f"/users/{ANN}/meetings?"])
def test_list_loads_its_events_together(client: APIClient, book: Any, path: str) -> None:
    for day in range(10, 13):
        for start in range(9, 19):
            slot = {"start": f"2030-01-{day}T{start:02}:00:00Z", "end": f"2030-01-{day}T{start:02}:30:00Z"}
            assert book(f"{day}-{start}", slot).status_code == 201

    counts, starts = {}, {}
    for limit in (2, 20, 100):
        before = count_round_trips()
        results = client.get(f"{path}start=2030-01-10&limit={limit}").json()["results"]
        counts[limit], starts[limit] = count_round_trips() - before, [item["start"] for item in results]

    assert counts[2] == counts[20] == counts[100] - 1  # a second batch of events, whose users are known
    assert starts[100] == sorted(set(starts[100]))
    assert (len(starts[100]), starts[20], starts[2]) == (30, starts[100][:20], starts[100][:2])


def test_requests_to_redis_do_not_grow_with_the_group(book: Any, create_user: Any) -> None:
    singers = [create_user(f"singer{number}@example.org", availability=ALWAYS)["email"] for number in range(20)]

    counts = []
    for start, attendees in ((10, (ANN, BEN)), (12, (ANN, BEN, *singers))):
        before = count_round_trips()
        assert book(f"at-{start}", hour(start), *attendees).status_code == 201
        counts.append(count_round_trips() - before)
    assert counts[0] == counts[1]


def accept(client: APIClient, booking_id: str, *emails: str) -> None:
    """Sync a calendar that contains the invitation."""
    file = client.get(f"/bookings/{booking_id}?format=ics").content.decode()
    for email in emails:
        saved = client.generic("PUT", f"/users/{email}/calendars/own", file, content_type="text/calendar")
        assert saved.status_code < 300
    assert commands.call("run_worker", "--once").code == 0


@pytest.mark.long
def test_previous_slot_is_not_a_conflict_until_calendars_are_synced_again(
    client: APIClient, api_request: Any, book: Any, create_user: Any
) -> None:
    create_user("cleo@example.org", availability=ALWAYS)
    half_past = {"start": "2030-01-07T10:30:00Z", "end": "2030-01-07T11:30:00Z"}
    with time_machine.travel(datetime(2029, 12, 1, tzinfo=UTC)) as clock:
        book("one", hour(10), ANN)
        accept(client, "one", ANN)
        for time, fields in ((half_past, {}), (half_past, {"place": "Room 1"}), (hour(10), {}), (hour(10), {})):
            assert book("one", time, ANN, **fields).status_code == 200
        assert book("one", hour(14), ANN, BEN).status_code == 200
        assert book("one", hour(10), ANN, BEN).status_code == 200
        assert book("one", hour(14), ANN, BEN).status_code == 200

        accept(client, "one", BEN)
        assert book("one", hour(16), BEN, "cleo@example.org").status_code == 200
        assert book("two", hour(10), ANN).json()["people"] == [ANN], "for others, the hour is busy until the next sync"

        clock.shift(120)
        book("three", hour(10), BEN)
        accept(client, "three", BEN, "cleo@example.org")
        assert api_request("DELETE", "/bookings/three").status_code == 204
        rejected = book("one", hour(10), BEN, "cleo@example.org")
        assert rejected.json()["people"] == [BEN, "cleo@example.org"], "their calendars have another meeting"


@time_machine.travel(datetime(2030, 1, 1, tzinfo=UTC))  # calendars are read 732 days ahead
def test_skipped_date_of_an_accepted_series_can_be_restored(client: APIClient, book: Any) -> None:
    book("seminar", FIRST, **SEMINAR)
    accept(client, "seminar", ANN, BEN)

    for skipped in (["2030-03-25"], ["2030-03-25", "2030-04-08"], ["2030-04-08"], []):
        assert book("seminar", FIRST, **SEMINAR, skipped=skipped).status_code == 200


def test_previous_slot_of_an_event_is_not_a_conflict(api_request: Any, create_event: Any, join: Any, book: Any) -> None:
    event = create_event(**MONDAY)
    cleo = join(event, "Cleo")
    api_request("PUT", f"{event.path}/slot", hour(10, 12), event.key)
    api_request("PUT", f"/users/{cleo}/calendars/own", {"kind": "busy", "intervals": [hour(10, 12)]})

    api_request("DELETE", f"{event.path}/slot", key=event.key)

    for start in (11, 10):
        scheduled = api_request("PUT", f"{event.path}/slot", hour(start, start + 2) | {"if_free": True}, event.key)
        assert scheduled.status_code == 200


def test_joining_a_scheduled_event_can_check_for_conflicts(
    api_request: Any, book: Any, create_event: Any, busy_hours: Any
) -> None:
    event = create_event(**MONDAY)
    book("one", hour(10), ANN)
    api_request("PUT", f"{event.path}/slot", hour(10), event.key)

    def join(event: Any, name: str, **body: Any) -> Any:
        return api_request("PUT", f"{event.path}/people/{name}", body | {"if_free": True}, event.key)

    assert join(event, "Ann", email=ANN).json()["people"] == ["Ann"]
    assert join(event, "Eve", intervals=[]).json()["people"] == ["Eve"]
    assert join(event, "Ben", email=BEN).status_code == 201
    assert [participant["name"] for participant in api_request("GET", event.path).json()["people"]] == ["Ben"]
    assert busy_hours(BEN) == ["10-11"]
    api_request("DELETE", f"{event.path}/slot", key=event.key)
    assert join(event, "Ann", email=ANN).status_code == 201
    weekly = create_event(**MONDAY | {"dates": None, "weekdays": ["monday"]})
    api_request("PUT", f"{weekly.path}/slot", hour(10) | {"repeat": "weekly", "until": "2030-02-01"}, weekly.key)
    assert_problem(join(weekly, "Ann", email=ANN), 400, "if_free: This field cannot be used with a series")


def test_slot_held_by_a_dead_process_is_released(book: Any, busy_hours: Any) -> None:
    book("other", hour(12), ANN)  # creates the users
    start = to_epoch_minutes(datetime(2030, 1, 7, 22, tzinfo=UTC))
    slots = [(start, start + 60)]
    with pytest.raises(SystemExit):
        hold_reservations(booking_event_id("one"), {ANN: slots}, has_conflicts=lambda: False, commit=sys.exit)
    assert busy_hours(ANN) == ["12-13", "22-23"]

    with time_machine.travel(datetime.now(UTC) + timedelta(minutes=1)):
        sync_stalled_reservations()

    assert busy_hours(ANN) == ["12-13"]
    assert not [*django_redis.get_redis_connection().scan_iter("*settl*")]


def test_user_who_is_booked_despite_a_conflict_stays_busy(api_request: Any, book: Any) -> None:
    api_request("PUT", f"/users/{BEN}/calendars/own", {"kind": "busy", "intervals": [hour(10)]})
    assert book("one", hour(10), if_free=False).status_code == 201

    assert book("two", hour(10), booking="one").json()["people"] == [BEN]
    assert book("one", hour(10, 12)).status_code == 200  # he is free in the added hour


def list_bookings(api_request: Any, query: str) -> list[Any]:
    """Return the results of each page of the list."""
    pages = []
    path: str | None = f"/bookings?{query}"
    while path:
        response = api_request("GET", path)
        assert response.status_code == 200, response.content
        pages.append(response.json()["results"])
        path = response.json()["next"]
    return pages


def test_bookings_are_listed_in_chronological_order(api_request: Any, book: Any, create_event: Any, join: Any) -> None:
    book("late", hour(12), ANN, RED)
    book("early", hour(9), BEN)
    book("middle", hour(10), ANN, BEN)
    book("elsewhere", hour(8), RED)
    api_request("PUT", "/users/ann@example.org/calendars/own", {"kind": "busy", "intervals": [hour(11)]})

    [page] = list_bookings(api_request, f"attendees={ANN},{BEN}")

    assert [booking["id"] for booking in page] == ["early", "middle", "late"]
    assert page[1] == {**api_request("GET", "/bookings/middle").json(), "meetings": [hour(10)]}
    pages = list_bookings(
        api_request, f"attendees={ANN}&attendees={BEN}&limit=2&start=2030-01-07&timezone=Europe/Berlin"
    )
    assert [[booking["id"] for booking in page] for page in pages] == [["early", "middle"], ["late"]]
    inside = list_bookings(api_request, f"attendees={ANN}&start=2030-01-07T10:59Z&end=2030-01-07T12:00Z")
    assert [booking["id"] for booking in inside[0]] == ["middle"]
    api_request("DELETE", "/bookings/middle")
    assert [booking["id"] for booking in list_bookings(api_request, f"attendees={ANN}")[0]] == ["late"]


@pytest.mark.parametrize(
    ("query", "code", "message"),
    [
        ("attendees=", 400, "attendees"),
        ("attendees=eve@example.org", 404, "eve@example.org"),
        (f"attendees={ANN}&start=2030-01-07T10:00", 400, "start: Add `timezone`"),
        (f"attendees={ANN}&start=2030-01-07&end=2030-01-07", 400, "end: The end must be later than the start."),
    ],
)
def test_invalid_list_queries_are_rejected(api_request: Any, book: Any, query: str, code: int, message: str) -> None:
    rejected = api_request("GET", f"/bookings?{query}")

    assert rejected.status_code == code
    assert message in rejected.json()["detail"]


def test_bookings_that_only_touch_the_window_are_not_listed(api_request: Any, book: Any) -> None:
    book("before", hour(9), ANN)
    book("inside", hour(10), ANN)
    book("after", hour(11), ANN)
    book("series", hour(9), BEN, repeat="weekly", until="2030-01-14")

    pages = list_bookings(api_request, f"attendees={ANN}&limit=1&start=2030-01-07T10:00Z&end=2030-01-07T11:00Z")
    [[series]] = list_bookings(api_request, f"attendees={BEN}&start=2030-01-07T10:00Z")

    assert [[booking["id"] for booking in page] for page in pages] == [["inside"]]
    assert [meeting["start"] for meeting in series["meetings"]] == ["2030-01-14T09:00:00Z"]


def test_past_booking_stays_listed_and_stays_busy_time(api_request: Any, book: Any) -> None:
    now = datetime.now(UTC).replace(microsecond=0)
    times = [
        {"start": format_utc(now + timedelta(hours=at)), "end": format_utc(now + timedelta(hours=at + 1))}
        for at in (1, 30)
    ]
    book("one", times[0], ANN)
    with time_machine.travel(now + timedelta(hours=25)):
        book("two", times[1], ANN)
        busy = api_request("GET", f"/users/{ANN}/busy").json()["busy"]
        since = format_utc(now).replace("+", "%2B")

        assert [booking["id"] for booking in list_bookings(api_request, f"attendees={ANN}&start={since}")[0]] == [
            "one",
            "two",
        ]
        assert [booking["id"] for booking in list_bookings(api_request, f"attendees={ANN}")[0]] == ["two"]
        assert len(busy) == 2


def test_booking_of_an_earlier_release_gets_its_id_without_a_new_version(api_request: Any, book: Any) -> None:
    tag = book("one", hour(10), ANN)["ETag"]
    redis = django_redis.get_redis_connection()
    [key] = redis.scan_iter("event:*")
    stored = orjson.loads(redis.hget(key, "event"))
    del stored["uid"], stored["booking"], stored["members"]
    redis.hset(key, "event", orjson.dumps(stored))
    assert list_bookings(api_request, f"attendees={ANN}")[0][0]["id"] is None
    assert api_request("GET", "/bookings/one").json()["id"] == "one"

    assert book("one", hour(10), ANN)["ETag"] == tag
    assert list_bookings(api_request, f"attendees={ANN}")[0][0]["id"] == "one"


def get_busy_starts(api_request: Any, email: str) -> list[str]:
    """Return the starts of a user's meetings."""
    path = f"/users/{email}/busy?start=2030-03-01&end=2030-05-01"
    return [interval["start"] for interval in api_request("GET", path).json()["busy"]]


def test_series_is_one_booking_that_keeps_its_local_time(api_request: Any, book: Any) -> None:
    first, again = (book("seminar", FIRST, **SEMINAR, skipped=["2030-03-25"]) for _ in range(2))

    assert (first.status_code, again.status_code, first["ETag"]) == (201, 200, again["ETag"])
    shown = first.json()
    assert (shown["start"], shown["timezone"]) == ("2030-03-04T10:00:00+01:00", "Europe/Berlin")
    assert {name: shown[name] for name in ("repeat", "until", "skipped")} == SEMINAR | {"skipped": ["2030-03-25"]}
    days = ["03-04T09", "03-11T09", "03-18T09", "04-01T08", "04-08T08", "04-15T08"]
    assert (
        get_busy_starts(api_request, ANN) == get_busy_starts(api_request, BEN) == [f"2030-{day}:00:00Z" for day in days]
    )
    [[listed]] = list_bookings(api_request, f"attendees={ANN}&start=2030-03-18&end=2030-04-02")
    assert [meeting["start"][5:13] for meeting in listed["meetings"]] == ["03-18T09", "04-01T08"]
    assert api_request("PUT", "/bookings/seminar", shown)["ETag"] == first["ETag"]
    calendar = Calendar.from_ical(api_request("GET", "/bookings/seminar?format=ics").content)
    assert (calendar.walk("VTIMEZONE")[0]["TZID"], calendar.events[0]["RRULE"]["FREQ"]) == ("Europe/Berlin", ["WEEKLY"])


def test_series_is_booked_on_all_dates_or_none(api_request: Any, book: Any) -> None:
    book("one", {"start": "2030-03-11T09:30:00Z", "end": "2030-03-11T10:30:00Z"}, BEN)
    book("two", {"start": "2030-04-08T08:59:00Z", "end": "2030-04-08T09:00:00Z"}, BEN)

    rejected = book("seminar", FIRST, **SEMINAR)

    assert_problem(rejected, 409, "ben@example.org is not free on some dates of the series.", code="not-free")
    assert (rejected.json()["people"], rejected.json()["absences"]) == ([BEN], {BEN: ["2030-03-11", "2030-04-08"]})
    assert get_busy_starts(api_request, ANN) == []
    assert book("seminar", FIRST, **SEMINAR, skipped=rejected.json()["absences"][BEN]).status_code == 201
    assert len(get_busy_starts(api_request, ANN)) == 5


def test_series_keeps_the_time_zone_that_all_attendees_share(api_request: Any, book: Any, create_user: Any) -> None:
    for email in (ANN, BEN):
        api_request("PATCH", f"/users/{email}", {"timezone": "America/New_York"})
    utc = {"start": "2030-03-04T15:00:00Z", "end": "2030-03-04T16:00:00Z"}

    first = book("seminar", utc, **SEMINAR)
    api_request("PATCH", f"/users/{BEN}", {"timezone": "Europe/Berlin"})

    assert first.json()["timezone"] == "America/New_York"
    assert book("seminar", utc, **SEMINAR)["ETag"] == first["ETag"], "the same request again"
    assert_problem(book("other", utc, **SEMINAR), 400, "timezone: The attendees have different time zones.")


def test_two_names_of_a_time_zone_are_one_zone(api_request, book):
    for email, name in ((ANN, "Europe/Kiev"), (BEN, "Europe/Kyiv")):
        api_request("PATCH", f"/users/{email}", {"timezone": name})

    booked = book("seminar", {"start": "2030-03-04T10:00:00Z", "end": "2030-03-04T11:00:00Z"}, **SEMINAR)

    assert (booked.status_code, booked.json().get("timezone")) == (201, "Europe/Kyiv")
    assert api_request("GET", f"/users/{ANN}").json()["timezone"] == "Europe/Kiev"


def test_series_gets_the_zone_name_of_most_attendees_and_keeps_it(api_request, book):
    api_request("POST", "/users", {"email": "jo@example.org", "name": "Jo", "timezone": "Europe/Jersey"})
    for email in (ANN, BEN):
        api_request("PATCH", f"/users/{email}", {"timezone": "Europe/London"})
    slot = {"start": "2030-03-04T10:00:00Z", "end": "2030-03-04T11:00:00Z"}

    booked = book("seminar", slot, "jo@example.org", ANN, BEN, if_free=False, **SEMINAR)
    reduced = book("seminar", slot, "jo@example.org", if_free=False, **SEMINAR)

    assert booked.json()["timezone"] == reduced.json()["timezone"] == "Europe/London"


def test_past_booking_can_be_corrected_for_thirty_days(api_request: Any, book: Any) -> None:
    now = datetime.now(UTC).replace(microsecond=0)

    def at(hours: int) -> dict[str, str]:
        return {"start": format_utc(now + timedelta(hours=hours)), "end": format_utc(now + timedelta(hours=hours + 1))}

    assert_problem(book("new", at(-2)), 400, "end: This time has passed.")
    book("shift", at(1), ANN)
    book("other", at(1), BEN)
    with time_machine.travel(now + timedelta(hours=5)):
        assert book("shift", at(2), ANN, BEN, title="Longer").status_code == 200
        assert_problem(book("shift", at(-31 * 24)), 400, "end: This time has passed.")
        assert [
            booking["id"] for booking in list_bookings(api_request, f"attendees={BEN}&start={format_utc(now)}")[0]
        ] == [
            "other",
            "shift",
        ]


@pytest.mark.parametrize(
    ("fields", "message"),
    [
        ({"until": "2030-04-15"}, "until: This field requires `repeat`."),
        ({"repeat": "weekly"}, "until: A series needs its last date."),
        (SEMINAR | {"until": "2031-04-15"}, "until: The last date must be after the start, by at most 366 days. To ex"),
        (SEMINAR | {"until": "2030-03-04", "skipped": ["2030-03-04"]}, "skipped: This skips all dates."),
        (SEMINAR | {"repeat": "monthly", "start": "2030-03-29T10:00", "end": "2030-03-29T11:00"}, "start: Not every"),
        ({"booking": "a b"}, "booking: Use up to 100 printable ASCII"),
    ],
)
def test_invalid_series_are_rejected(api_request: Any, book: Any, fields: Any, message: str) -> None:
    assert_problem(book("seminar", FIRST | fields), 400, message)
    assert get_busy_starts(api_request, ANN) == []


def test_user_subscribes_to_their_bookings_at_a_secret_url(api_request: Any, client: Any, book: Any) -> None:
    """The feed names no other attendees. Its URL stops working when it is renewed, or the user is deleted."""
    book("one", hour(10), ANN, BEN, title="Night shift", place="Ward 3")
    book("two", FIRST, ANN, BEN, **SEMINAR)
    book("three", hour(12), BEN)
    tag = api_request("GET", f"/users/{ANN}")["ETag"]

    def renew_feed_url(current_url: str) -> str:
        secret = current_url.partition("?")[0].rpartition("/")[2]
        assert client.post(f"/week/{ANN}/calendars", {"feed": secret}).status_code == 302
        page = client.get(f"/week/{ANN}/calendars").content.decode()
        [url] = re.findall(r"http://testserver(/users/ann@example.org/bookings/[^&?\"]+[?]format=ics)", page)
        return str(url)

    old_url = renew_feed_url("")
    new_url = renew_feed_url(old_url)

    assert renew_feed_url("") == new_url, "a request from an outdated page changes nothing"
    assert api_request("GET", old_url).status_code == 404
    content = api_request("GET", new_url).content.decode()
    calendar = Calendar.from_ical(content)
    assert [(vevent["SUMMARY"], vevent.get("LOCATION")) for vevent in calendar.events] == [
        ("Night shift", "Ward 3"),
        ("Interview", None),
    ]
    assert (calendar.walk("VTIMEZONE")[0]["TZID"], "example.org" in content) == ("Europe/Berlin", False)
    assert api_request("GET", f"/users/{ANN}")["ETag"] == tag
    book("two", FIRST, BEN, **SEMINAR)
    assert len(Calendar.from_ical(api_request("GET", new_url).content).events) == 1
    api_request("DELETE", f"/users/{ANN}")
    assert api_request("GET", new_url).status_code == 404


def get_form_times(client: APIClient, booking_id: str) -> dict[str, str]:
    page = client.get(f"/bookings/{booking_id}", headers={"Accept": "text/html"}).text
    return dict(re.findall(r'name="(start|end)" value="(.*?)"', page))


@pytest.mark.parametrize("series", [{}, {"repeat": "weekly", "until": "2030-04-30"}], ids=["single", "series"])
def test_new_date_in_the_edit_form_keeps_the_local_time(book: Any, client: APIClient, series: dict[str, str]) -> None:
    book("one", {"start": "2030-02-04T15:00", "end": "2030-02-04T16:00"}, timezone="Europe/Berlin", **series)

    edited = {name: time.replace("02-04", "04-08") for name, time in get_form_times(client, "one").items()}
    saved = book("one", edited, timezone="Europe/Berlin", **series).json()

    assert datetime.fromisoformat(saved["start"]) == datetime.fromisoformat("2030-04-08T15:00+02:00")
    assert get_form_times(client, "one") == {"start": "2030-04-08T15:00", "end": "2030-04-08T16:00"}


def test_edit_form_has_an_offset_in_the_second_pass_of_a_repeated_hour(book: Any, client: APIClient) -> None:
    saved = book("one", {"start": "2030-10-27T00:30:00Z", "end": "2030-10-27T01:30:00Z"}, timezone="Europe/Berlin")

    times = get_form_times(client, "one")

    assert times == {"start": "2030-10-27T02:30", "end": "2030-10-27T02:30+01:00"}
    assert book("one", times, timezone="Europe/Berlin").json() == saved.json()


def test_help_says_that_a_buffer_keeps_no_later_booking_away(book: Any, client: APIClient) -> None:
    book("one", hour(9), buffer=15)

    assert "keep no later booking away" in client.get("/bookings/one", headers={"Accept": "text/html"}).text
    assert book("later", hour(10)).status_code == 201
