"""Meetings that programs book for users."""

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

from common.metrics import render_metrics
from tests.support import commands
from tests.support.problems import assert_problem
from tests.support.threads import call_concurrently
from tests.user_service.contrib.events.test_agreeing import ALWAYS, MONDAY, busy_hours, hour, join
from user_service.contrib.bookings.services import booking_event_id
from user_service.contrib.events.formatting import format_utc
from user_service.contrib.events.services.reservations import hold_reservations
from user_service.contrib.events.tasks import sync_stalled_reservations

__all__ = ["busy_hours", "join"]

ANN, BEN, RED = "ann@example.org", "ben@example.org", "red@example.org"


@pytest.fixture
def book(call: Any, create_user: Any) -> Any:
    """Return a function that books a meeting of users who are always free."""
    for email in (ANN, BEN, RED):
        create_user(email, availability=ALWAYS)

    def book(booking_id: str, time: dict[str, str], *attendees: str, headers: Any = None, **more: Any) -> Any:
        body = {"title": "Interview", "attendees": attendees or (ANN, BEN), **time, **more}
        return call("PUT", f"/bookings/{booking_id}", body, **headers or {})

    return book


def test_the_same_call_books_repeats_moves_and_changes(call: Any, book: Any, busy_hours: Any) -> None:
    first, again = book("4711", hour(10), buffer=15), book("4711", hour(10), buffer=15)

    assert (first.status_code, again.status_code) == (201, 200)
    assert first["ETag"] == again["ETag"]
    assert again.json() == {
        "title": "Interview",
        "place": None,
        "attendees": [ANN, BEN],
        "buffer": 15,
        "start": "2030-01-07T10:00:00Z",
        "end": "2030-01-07T11:00:00Z",
    }
    assert call("GET", "/bookings/4711").json() == again.json()
    assert book("4711", hour(10, 12), ANN, RED).status_code == 200
    assert [busy_hours(email) for email in (ANN, BEN, RED)] == [["10-12"], [], ["10-12"]]
    assert call("DELETE", "/bookings/4711").status_code == 204
    assert [busy_hours(email) for email in (ANN, BEN, RED)] == [[], [], []]
    for method in ("GET", "DELETE"):
        assert_problem(call(method, "/bookings/4711"), 404, code="unknown-booking")


def test_booking_that_cannot_move_stays_as_it_was(call: Any, book: Any, busy_hours: Any) -> None:
    book("one", hour(10), ANN)
    book("two", hour(12), BEN)

    refused = book("one", hour(12), ANN, BEN, RED)

    assert_problem(refused, 409, "ben@example.org is not free at this time.", code="not-free")
    assert refused.json()["people"] == [BEN]
    assert call("GET", "/bookings/one").json()["attendees"] == [ANN]
    assert [busy_hours(email) for email in (ANN, BEN, RED)] == [["10-11"], ["12-13"], []]
    assert book("one", hour(12), ANN, BEN, if_free=False).status_code == 200
    assert_problem(book("one", hour(12), ANN, BEN), 409, "ben@example.org is not free at this time. The booking stands")
    assert book("one", hour(10), ANN, BEN).status_code == 200


def test_time_without_a_zone_is_refused_with_the_right_remedy(book: Any) -> None:
    refused = book("one", {"start": "2030-01-07T10:00", "end": "2030-01-08"}, ANN)

    remedy = "Write a time with its offset, such as 2026-11-23T09:00:00+01:00."
    assert_problem(refused, 400, f"end: {remedy}; start: Add `timezone`, such as Europe/Berlin, or an offset")


@pytest.mark.parametrize("replicas", [0, 1])
def test_change_that_changes_nothing_is_no_new_version(
    call: Any, book: Any, make: Any, monkeypatch: Any, replicas: int
) -> None:
    event, weekly = make(**MONDAY), make(dates=None, weekdays=["monday"], start="09:00", end="18:00", timezone="UTC")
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
    # Only the store of events looks for replicas: this Redis has none that could confirm a change.
    monkeypatch.setattr("user_service.contrib.events.store.settings", SimpleNamespace(REDIS_REPLICAS=replicas))
    now = datetime.now(UTC)
    for method, path, body in changes:
        versions = []
        for seconds in (0, 5):
            with time_machine.travel(now + timedelta(seconds=seconds)):
                assert call(method, path, body, **key).status_code in (200, 201), path
                read = path.partition("/people")[0].removesuffix("/slot")
                versions.append((call("GET", read)["ETag"], call("GET", f"{read}?format=ics").content))
        assert versions[0][0] == versions[1][0], (method, path)
        if "events" in path or "bookings" in path:
            assert versions[0] == versions[1]
    versions = [call("PUT", f"{weekly.path}/slot", series, weekly.key)["ETag"] for _ in range(2)]
    assert versions[0] == versions[1]


def test_day_on_which_the_clocks_go_back_can_be_booked(book: Any) -> None:
    """It may have a part of three days in UTC."""
    day = {"start": "2030-10-26T23:30:00Z", "end": "2030-10-28T00:30:00Z"}

    assert book("day", day, ANN).status_code == 201


def test_buffer_separates_meetings(book: Any) -> None:
    book("one", hour(10), ANN)

    assert [book("two", hour(11), ANN, buffer=minutes).status_code for minutes in (1, 0)] == [409, 201]


def test_ten_programs_want_the_same_hour(call: Any, book: Any, busy_hours: Any) -> None:
    done = call_concurrently([partial(book, f"interview-{number}", hour(10), ANN, BEN, RED) for number in range(10)])

    assert sorted(each.status_code for each in done) == [201, *[409] * 9]
    redis = django_redis.get_redis_connection()
    assert (len([*redis.scan_iter("event:*")]), [*redis.scan_iter("*settl*")]) == (1, [])
    assert [busy_hours(email) for email in (ANN, BEN, RED)] == [["10-11"]] * 3


def test_one_of_several_groups_that_share_people_gets_the_hour(book: Any) -> None:
    groups = [(ANN, BEN), (BEN, RED), (RED, ANN)]
    for start in range(9, 17):
        done = call_concurrently(
            [partial(book, f"{start}-{number}", hour(start), *each) for number, each in enumerate(groups)]
        )
        assert sorted(each.status_code for each in done) == [201, 409, 409]


def test_bookings_and_events_exclude_each_other(call: Any, book: Any, make: Any, join: Any) -> None:
    event = make(**MONDAY)
    join(event, "Cleo")

    def agree(start: int) -> Any:
        return call("PUT", f"{event.path}/slot", hour(start) | {"if_free": True}, event.key)

    for start in range(9, 14):
        done = call_concurrently([partial(agree, start), partial(book, f"at-{start}", hour(start), "cleo@example.org")])
        assert sorted(each.status_code for each in done) in ([200, 409], [201, 409])
        call("DELETE", f"{event.path}/slot", key=event.key)


def test_preconditions_protect_a_booking(call: Any, book: Any) -> None:
    tag = book("one", hour(10))["ETag"]

    assert book("one", hour(11), headers={"If-None-Match": "*"}).status_code == 412
    assert book("two", hour(11), headers={"If-Match": tag}).status_code == 412
    assert call("GET", "/bookings/one", **{"If-None-Match": tag}).status_code == 304
    assert book("one", hour(11), headers={"If-Match": tag}).status_code == 200
    assert call("DELETE", "/bookings/one", **{"If-Match": tag}).status_code == 412


def test_invitation_keeps_its_id_when_the_booking_moves(call: Any, book: Any) -> None:
    path = f"/bookings/one?format=ics&organizer={RED}"
    book("one", hour(10), place="Room 5")
    before = Calendar.from_ical(call("GET", path).content)
    book("one", hour(11))
    after = Calendar.from_ical(call("GET", path).content)

    assert (before["METHOD"], before.events[0]["LOCATION"]) == ("REQUEST", "Room 5")
    assert [str(each) for each in after.events[0]["ATTENDEE"]] == [f"mailto:{ANN}", f"mailto:{BEN}"]
    assert before.events[0]["UID"] == after.events[0]["UID"]
    assert before.events[0]["SEQUENCE"] < after.events[0]["SEQUENCE"]
    call("DELETE", "/bookings/one")
    book("one", hour(11))
    assert Calendar.from_ical(call("GET", path).content).events[0]["UID"] != after.events[0]["UID"]


def test_bad_bookings_are_refused(call: Any, book: Any, busy_hours: Any) -> None:
    unknown = book("one", hour(10), ANN, "eve@example.org", "mal@example.org")
    assert assert_problem(unknown, 404, code="unknown-attendees")["unknown_attendees"] == [
        "eve@example.org",
        "mal@example.org",
    ]
    assert_problem(book("a%20b", hour(10)), 400, "booking_id: Use up to 100 ASCII letters", code="invalid")
    assert_problem(book("one", hour(10), title=""), 400, code="invalid")
    many = [f"{number}@example.org" for number in range(251)]
    assert book("one", hour(10), *many).status_code == 400
    assert busy_hours(ANN) == []


def test_no_link_of_an_event_leads_to_a_booking(client: Any, call: Any, book: Any) -> None:
    book("one", hour(10))
    [key] = django_redis.get_redis_connection().scan_iter("event:*")
    event_id = key.decode().rpartition(":")[2]

    assert call("GET", f"/events/{event_id}").status_code == 404
    assert call("POST", "/events/changes", {"events": {event_id: 0}}).json() == {"events": {event_id.lower(): None}}
    assert call("POST", "/events/query", {"event": event_id}).status_code == 404
    client.cookies["w2meet_events"] = event_id
    assert "Interview" not in client.get("/start").content.decode()


def test_own_invitation_in_a_calendar_is_not_in_the_way(
    call: Any, book: Any, make: Any, join: Any, busy_hours: Any
) -> None:
    event = make(**MONDAY)
    cleo = join(event, "Cleo")
    book("one", hour(10, 12), ANN)
    call("PUT", f"{event.path}/slot", hour(10, 12), event.key)
    for email in (ANN, BEN, cleo):
        call("PUT", f"/users/{email}/calendars/own", {"kind": "busy", "intervals": [hour(10, 12), hour(14)]})

    assert book("one", hour(11, 13), ANN, BEN).json()["people"] == [BEN], "this is another appointment of Ben's"
    assert book("one", hour(13, 15), ANN).json()["people"] == [ANN]
    assert book("one", hour(11, 13), ANN).status_code == 200
    moved = call("PUT", f"{event.path}/slot", hour(11, 13) | {"if_free": True}, event.key)
    assert moved.status_code == 200
    assert book("two", hour(12), cleo).status_code == 409


def test_requests_to_redis_do_not_grow_with_the_group(book: Any, create_user: Any) -> None:
    more = [create_user(f"singer{number}@example.org", availability=ALWAYS)["email"] for number in range(20)]

    def count_trips() -> int:
        return int(
            float(re.findall(r'w2meet_downstream_seconds_count{service="redis"} (\S+)', render_metrics().decode())[0])
        )

    counts = []
    for people in ((ANN, BEN), (ANN, BEN, *more)):
        before = count_trips()
        assert book(f"for-{len(people)}", hour(8 + len(people) % 9), *people).status_code == 201
        counts.append(count_trips() - before)
    assert counts[0] == counts[1]


def accept(client: APIClient, booking_id: str, *emails: str) -> None:
    """Let calendars with the invitation be read."""
    file = client.get(f"/bookings/{booking_id}?format=ics").content.decode()
    for email in emails:
        saved = client.generic("PUT", f"/users/{email}/calendars/own", file, content_type="text/calendar")
        assert saved.status_code < 300
    assert commands.call("read_calendars", "--once").code == 0


def test_meeting_is_not_in_its_own_way_until_calendars_are_read_again(
    client: APIClient, call: Any, book: Any, create_user: Any
) -> None:
    create_user("cleo@example.org", availability=ALWAYS)
    half_past = {"start": "2030-01-07T10:30:00Z", "end": "2030-01-07T11:30:00Z"}
    with time_machine.travel(datetime(2029, 12, 1, tzinfo=UTC)) as clock:
        book("one", hour(10), ANN)
        accept(client, "one", ANN)
        for time, more in ((half_past, {}), (half_past, {"place": "Room 1"}), (hour(10), {}), (hour(10), {})):
            assert book("one", time, ANN, **more).status_code == 200
        assert book("one", hour(14), ANN, BEN).status_code == 200
        assert book("one", hour(10), ANN, BEN).status_code == 200
        assert book("one", hour(14), ANN, BEN).status_code == 200

        accept(client, "one", BEN)
        assert book("one", hour(16), BEN, "cleo@example.org").status_code == 200
        assert book("two", hour(10), ANN).json()["people"] == [ANN], "for others, the hour is free once it is read"

        clock.shift(120)
        book("three", hour(10), BEN)
        accept(client, "three", BEN, "cleo@example.org")
        assert call("DELETE", "/bookings/three").status_code == 204
        refused = book("one", hour(10), BEN, "cleo@example.org")
        assert refused.json()["people"] == [BEN, "cleo@example.org"], "their calendars have another meeting"


def test_skipped_date_of_an_accepted_series_can_come_back(client: APIClient, book: Any) -> None:
    book("seminar", FIRST, **SEMINAR)
    accept(client, "seminar", ANN, BEN)

    for skipped in (["2030-03-25"], ["2030-03-25", "2030-04-08"], ["2030-04-08"], []):
        assert book("seminar", FIRST, **SEMINAR, skipped=skipped).status_code == 200


def test_earlier_time_of_an_event_is_not_in_its_way(call: Any, make: Any, join: Any, book: Any) -> None:
    event = make(**MONDAY)
    cleo = join(event, "Cleo")
    call("PUT", f"{event.path}/slot", hour(10, 12), event.key)
    call("PUT", f"/users/{cleo}/calendars/own", {"kind": "busy", "intervals": [hour(10, 12)]})

    call("DELETE", f"{event.path}/slot", key=event.key)

    for start in (11, 10):
        agreed = call("PUT", f"{event.path}/slot", hour(start, start + 2) | {"if_free": True}, event.key)
        assert agreed.status_code == 200


def test_joining_an_agreed_event_can_be_checked(call: Any, book: Any, make: Any, busy_hours: Any) -> None:
    event = make(**MONDAY)
    book("one", hour(10), ANN)
    call("PUT", f"{event.path}/slot", hour(10), event.key)

    def join(name: str, **answer: Any) -> Any:
        return call("PUT", f"{event.path}/people/{name}", answer | {"if_free": True}, event.key)

    assert join("Ann", email=ANN).json()["people"] == ["Ann"]
    assert join("Eve", intervals=[]).json()["people"] == ["Eve"]
    assert join("Ben", email=BEN).status_code == 201
    assert [person["name"] for person in call("GET", event.path).json()["people"]] == ["Ben"]
    assert busy_hours(BEN) == ["10-11"]
    call("DELETE", f"{event.path}/slot", key=event.key)
    assert join("Ann", email=ANN).status_code == 201
    weekly = make(**MONDAY | {"dates": None, "weekdays": ["monday"]})
    call("PUT", f"{weekly.path}/slot", hour(10) | {"repeat": "weekly", "until": "2030-02-01"}, weekly.key)
    event = weekly
    assert_problem(join("Ann", email=ANN), 400, "if_free: Leave this out: people may miss dates of a series.")


def test_time_that_a_dead_process_has_held_is_free_again(book: Any, busy_hours: Any) -> None:
    book("other", hour(12), ANN)  # stores people
    with pytest.raises(SystemExit):
        hold_reservations(booking_event_id("one"), [(31567560, 31567620)], [ANN], list, sys.exit)
    assert busy_hours(ANN) == ["12-13", "22-23"]

    with time_machine.travel(datetime.now(UTC) + timedelta(minutes=1)):
        sync_stalled_reservations()

    assert busy_hours(ANN) == ["12-13"]
    assert not [*django_redis.get_redis_connection().scan_iter("*settl*")]


def test_person_who_is_booked_in_spite_of_an_appointment_stays_busy(call: Any, book: Any) -> None:
    call("PUT", f"/users/{BEN}/calendars/own", {"kind": "busy", "intervals": [hour(10)]})
    assert book("one", hour(10), if_free=False).status_code == 201

    assert book("one", hour(10, 12)).json()["people"] == [BEN]
    assert book("one", hour(10, 12), ANN).status_code == 200


def list_bookings(call: Any, query: str) -> list[Any]:
    """Return what is in each page of a list."""
    pages = []
    path: str | None = f"/bookings?{query}"
    while path:
        answer = call("GET", path)
        assert answer.status_code == 200, answer.content
        pages.append(answer.json()["results"])
        path = answer.json()["next"]
    return pages


def test_bookings_of_people_are_listed_in_the_order_of_time(call: Any, book: Any, make: Any, join: Any) -> None:
    book("late", hour(12), ANN, RED)
    book("early", hour(9), BEN)
    book("middle", hour(10), ANN, BEN)
    book("elsewhere", hour(8), RED)
    call("PUT", "/users/ann@example.org/calendars/own", {"kind": "busy", "intervals": [hour(11)]})

    [page] = list_bookings(call, f"attendees={ANN},{BEN}")

    assert [each["id"] for each in page] == ["early", "middle", "late"]
    assert page[1] == {"id": "middle", **call("GET", "/bookings/middle").json(), "meetings": [hour(10)]}
    pages = list_bookings(call, f"attendees={ANN}&attendees={BEN}&limit=2&start=2030-01-07&timezone=Europe/Berlin")
    assert [[each["id"] for each in page] for page in pages] == [["early", "middle"], ["late"]]
    inside = list_bookings(call, f"attendees={ANN}&start=2030-01-07T10:59Z&end=2030-01-07T12:00Z")
    assert [each["id"] for each in inside[0]] == ["middle"]
    call("DELETE", "/bookings/middle")
    assert [each["id"] for each in list_bookings(call, f"attendees={ANN}")[0]] == ["late"]


@pytest.mark.parametrize(
    ("query", "code", "message"),
    [
        ("", 400, "attendees: This field is required."),
        ("attendees=eve@example.org", 404, "eve@example.org"),
        (f"attendees={ANN}&start=2030-01-07T10:00", 400, "start: Add `timezone`"),
        (f"attendees={ANN}&start=2030-01-07&end=2030-01-07", 400, "end: The end must be later than the start."),
    ],
)
def test_bad_questions_about_bookings_are_refused(call: Any, book: Any, query: str, code: int, message: str) -> None:
    refused = call("GET", f"/bookings?{query}")

    assert refused.status_code == code
    assert message in refused.json()["detail"]


def test_what_is_over_stays_in_the_list_but_nobody_is_busy(call: Any, book: Any) -> None:
    now = datetime.now(UTC).replace(microsecond=0)
    times = [
        {"start": format_utc(now + timedelta(hours=at)), "end": format_utc(now + timedelta(hours=at + 1))}
        for at in (1, 30)
    ]
    book("one", times[0], ANN)
    with time_machine.travel(now + timedelta(hours=25)):
        book("two", times[1], ANN)
        busy = call("GET", f"/users/{ANN}/busy").json()["busy"]
        since = format_utc(now).replace("+", "%2B")

        assert [each["id"] for each in list_bookings(call, f"attendees={ANN}&start={since}")[0]] == ["one", "two"]
        assert [each["id"] for each in list_bookings(call, f"attendees={ANN}")[0]] == ["two"]
        assert len(busy) == 1


def test_booking_of_an_earlier_release_gets_its_id_without_a_new_version(call: Any, book: Any) -> None:
    tag = book("one", hour(10), ANN)["ETag"]
    redis = django_redis.get_redis_connection()
    [key] = redis.scan_iter("event:*")
    stored = orjson.loads(redis.hget(key, "event"))
    del stored["uid"], stored["booking"], stored["members"]
    redis.hset(key, "event", orjson.dumps(stored))
    assert list_bookings(call, f"attendees={ANN}")[0][0]["id"] is None

    assert book("one", hour(10), ANN)["ETag"] == tag
    assert list_bookings(call, f"attendees={ANN}")[0][0]["id"] == "one"


SEMINAR = {"repeat": "weekly", "until": "2030-04-15"}
FIRST = {"start": "2030-03-04T10:00", "end": "2030-03-04T11:00", "timezone": "Europe/Berlin"}


def find_busy(call: Any, email: str) -> list[str]:
    """Return when somebody's meetings start."""
    path = f"/users/{email}/busy?start=2030-03-01&end=2030-05-01"
    return [each["start"] for each in call("GET", path).json()["busy"]]


def test_series_is_one_booking_that_follows_the_clock(call: Any, book: Any) -> None:
    first, again = (book("seminar", FIRST, **SEMINAR, skipped=["2030-03-25"]) for _ in range(2))

    assert (first.status_code, again.status_code, first["ETag"]) == (201, 200, again["ETag"])
    shown = first.json()
    assert (shown["start"], shown["timezone"]) == ("2030-03-04T10:00:00+01:00", "Europe/Berlin")
    assert {name: shown[name] for name in ("repeat", "until", "skipped")} == SEMINAR | {"skipped": ["2030-03-25"]}
    days = ["03-04T09", "03-11T09", "03-18T09", "04-01T08", "04-08T08", "04-15T08"]
    assert find_busy(call, ANN) == find_busy(call, BEN) == [f"2030-{day}:00:00Z" for day in days]
    [[listed]] = list_bookings(call, f"attendees={ANN}&start=2030-03-18&end=2030-04-02")
    assert [each["start"][5:13] for each in listed["meetings"]] == ["03-18T09", "04-01T08"]
    assert call("PUT", "/bookings/seminar", shown)["ETag"] == first["ETag"]
    calendar = Calendar.from_ical(call("GET", "/bookings/seminar?format=ics").content)
    assert (calendar.walk("VTIMEZONE")[0]["TZID"], calendar.events[0]["RRULE"]["FREQ"]) == ("Europe/Berlin", ["WEEKLY"])


def test_series_is_booked_on_all_dates_or_none(call: Any, book: Any) -> None:
    book("one", {"start": "2030-03-11T09:30:00Z", "end": "2030-03-11T10:30:00Z"}, BEN)
    book("two", {"start": "2030-04-08T08:59:00Z", "end": "2030-04-08T09:00:00Z"}, BEN)

    refused = book("seminar", FIRST, **SEMINAR)

    assert_problem(refused, 409, "ben@example.org is not free on all dates.", code="not-free")
    assert (refused.json()["people"], refused.json()["absences"]) == ([BEN], {BEN: ["2030-03-11", "2030-04-08"]})
    assert find_busy(call, ANN) == []
    assert book("seminar", FIRST, **SEMINAR, skipped=refused.json()["absences"][BEN]).status_code == 201
    assert len(find_busy(call, ANN)) == 5


def test_one_date_of_a_series_moves_in_two_steps(call: Any, book: Any) -> None:
    book("seminar", FIRST, **SEMINAR)
    later = {"start": "2030-03-11T10:30", "end": "2030-03-11T11:30", "timezone": "Europe/Berlin"}

    assert book("moved", later).json()["people"] == [ANN, BEN], "the series itself is in the way"
    for _ in range(2):
        assert book("moved", later, booking="seminar").status_code in (200, 201)
    assert book("seminar", FIRST, **SEMINAR, skipped=["2030-03-11"]).status_code == 200
    assert find_busy(call, ANN)[:3] == ["2030-03-04T09:00:00Z", "2030-03-11T09:30:00Z", "2030-03-18T09:00:00Z"]
    assert_problem(book("moved", later, booking="unknown"), 404, code="unknown-booking")


def test_series_keeps_the_time_zone_that_all_attendees_share(call: Any, book: Any, create_user: Any) -> None:
    for email in (ANN, BEN):
        call("PATCH", f"/users/{email}", {"timezone": "America/New_York"})
    utc = {"start": "2030-03-04T15:00:00Z", "end": "2030-03-04T16:00:00Z"}

    first = book("seminar", utc, **SEMINAR)
    call("PATCH", f"/users/{BEN}", {"timezone": "Europe/Berlin"})

    assert first.json()["timezone"] == "America/New_York"
    assert book("seminar", utc, **SEMINAR)["ETag"] == first["ETag"], "the same request again"
    assert_problem(book("other", utc, **SEMINAR), 400, "timezone: The attendees have different time zones.")


def test_past_booking_can_be_corrected_for_thirty_days(call: Any, book: Any) -> None:
    now = datetime.now(UTC).replace(microsecond=0)

    def at(hours: int) -> dict[str, str]:
        return {"start": format_utc(now + timedelta(hours=hours)), "end": format_utc(now + timedelta(hours=hours + 1))}

    assert_problem(book("new", at(-2)), 400, "end: This time has passed.")
    book("shift", at(1), ANN)
    book("other", at(1), BEN)
    with time_machine.travel(now + timedelta(hours=5)):
        assert book("shift", at(2), ANN, BEN, title="Longer").status_code == 200
        assert_problem(book("shift", at(-31 * 24)), 400, "end: This time has passed.")
        assert [each["id"] for each in list_bookings(call, f"attendees={BEN}&start={format_utc(now)}")[0]] == [
            "other",
            "shift",
        ]


@pytest.mark.parametrize(
    ("more", "message"),
    [
        ({"until": "2030-04-15"}, "until: Only a series has this"),
        ({"repeat": "weekly"}, "until: A series needs its last date."),
        (SEMINAR | {"until": "2031-04-15"}, "until: The last date must be after the start, by at most 366 days."),
        (SEMINAR | {"skipped": ["2030-03-04"]}, "skipped: The first meeting is on this date. Choose a later start."),
        (SEMINAR | {"repeat": "monthly", "start": "2030-03-29T10:00", "end": "2030-03-29T11:00"}, "start: Not every"),
        ({"booking": "a b"}, "booking: Use up to 100 ASCII letters"),
    ],
)
def test_series_that_cannot_be_are_refused(call: Any, book: Any, more: Any, message: str) -> None:
    assert_problem(book("seminar", FIRST | more), 400, message)
    assert find_busy(call, ANN) == []


def test_user_subscribes_to_own_bookings_under_a_secret_address(call: Any, client: Any, book: Any) -> None:
    """No other people are in it. A new address ends the old one, and so does the end of the user."""
    book("one", hour(10), ANN, BEN, title="Night shift", place="Ward 3")
    book("two", FIRST, ANN, BEN, **SEMINAR)
    book("three", hour(12), BEN)
    tag, addresses = call("GET", f"/users/{ANN}")["ETag"], [""]
    for before in (0, 1, 0):  # the third comes from a page that is out of date
        key = addresses[before].partition("?")[0].rpartition("/")[2]
        assert client.post(f"/week/{ANN}/calendars", {"feed": key}).status_code == 302
        page = client.get(f"/week/{ANN}/calendars").content.decode()
        addresses += re.findall(r"http://testserver(/users/ann@example.org/bookings/[^&?\"]+[?]format=ics)", page)

    assert addresses[2] == addresses.pop()
    assert call("GET", addresses[1]).status_code == 404
    content = call("GET", addresses[2]).content.decode()
    calendar = Calendar.from_ical(content)
    assert [(each["SUMMARY"], each.get("LOCATION")) for each in calendar.events] == [
        ("Night shift", "Ward 3"),
        ("Interview", None),
    ]
    assert (calendar.walk("VTIMEZONE")[0]["TZID"], "example.org" in content) == ("Europe/Berlin", False)
    assert call("GET", f"/users/{ANN}")["ETag"] == tag
    book("two", FIRST, BEN, **SEMINAR)
    assert len(Calendar.from_ical(call("GET", addresses[2]).content).events) == 1
    call("DELETE", f"/users/{ANN}")
    assert call("GET", addresses[2]).status_code == 404
