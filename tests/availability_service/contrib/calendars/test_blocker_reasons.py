"""Busy time as a blocker reason, and warnings about outdated calendars."""

from datetime import UTC, datetime, timedelta

import requests
from rest_framework.test import APIClient

from tests.support.scheduling.queries import MONDAY, WEEK, SendQuery, busy_calendar, put_resource
from tests.support.system.servers import Service
from tests.support.users.factories import ALWAYS, StoreUser


def test_each_person_without_free_time_has_a_reason(users: Service, store_user: StoreUser, common: SendQuery) -> None:
    requests.post(f"{users.url}/users", json={"email": "new@example.org", "name": "New"}, timeout=30)
    never = store_user("never")
    away, busy = store_user("away", "monday 09-12"), store_user("busy", "monday 09-12")
    put_resource(users, away, f"overrides/{MONDAY}", {"intervals": []})
    put_resource(users, busy, "calendars/work", busy_calendar("2026-11-23T00:00:00Z", "2026-11-24T00:00:00Z"))

    result = common("new@example.org", never, away, busy, **WEEK)

    assert result["empty_reason"] == "no_availability"
    assert result["because"] == {away: "date", busy: "calendar", never: "week", "new@example.org": "unset"}


def test_busy_time_is_subtracted_to_the_minute(users: Service, store_user: StoreUser, common: SendQuery) -> None:
    ann = store_user("ann", "monday 09-12")
    put_resource(users, ann, "calendars/work", busy_calendar("2026-11-23T09:20:00Z", "2026-11-23T10:50:00Z"))

    actual = common(ann, store_user("bob", *ALWAYS), **WEEK)["common"]

    assert [(item["start"][11:16], item["end"][11:16]) for item in actual] == [("09:00", "09:20"), ("10:50", "12:00")]


def test_response_has_the_state_of_all_calendars(
    users: Service, store_user: StoreUser, common: SendQuery, client: APIClient
) -> None:
    ann, bob = store_user("ann", *ALWAYS), store_user("bob", *ALWAYS)
    assert common(ann, bob, **WEEK)["calendars"] is None
    put_resource(users, ann, "calendars/work", busy_calendar("2026-11-23T09:00:00Z", "2026-11-23T10:00:00Z"))
    before = datetime.now(UTC) - timedelta(minutes=1)

    statuses = common(ann, bob, **WEEK)["calendars"]
    assert before <= datetime.fromisoformat(statuses.pop("as_of")) <= datetime.now(UTC)
    assert statuses == {"stale": [], "unread": [], "beyond": [], "partial": [], "not_connected": [bob]}

    file = b"BEGIN:VCALENDAR\r\nVERSION:2.0\r\nPRODID:x\r\nEND:VCALENDAR\r\n"
    url = f"{users.url}/users/{bob}/calendars/file"
    assert requests.put(url, file, headers={"Content-Type": "text/calendar"}, timeout=30).status_code == 202
    assert common(ann, bob, **WEEK)["calendars"]["unread"] == [bob]
    counted = common(ann, bob, names="false", **WEEK)["calendars"]
    assert (counted["stale"], counted["unread"], counted["beyond"]) == (0, 1, 0)
    heatmap = client.get("/availability/heatmap", {"attendees": [ann, bob], **WEEK}).json()
    assert heatmap["calendars"]["unread"] == [bob]


def test_attendees_without_a_calendar_are_not_connected(users, store_user, common, client):
    ann, bob, cyd, dee, eve = (store_user(name, *ALWAYS) for name in ("ann", "bob", "cyd", "dee", "eve"))
    for email in (ann, cyd):
        put_resource(users, email, "calendars/work", {"kind": "busy", "intervals": []})
    assert requests.delete(f"{users.url}/users/{cyd}/calendars/work", timeout=30).status_code == 204
    booking = {
        "title": "Plans",
        "attendees": [ann, dee],
        "start": "2030-01-07T09:00:00Z",
        "end": "2030-01-07T10:00:00Z",
    }
    assert requests.put(f"{users.url}/bookings/plans", json=booking, timeout=30).status_code == 201
    file, headers = b"BEGIN:VCALENDAR\r\nEND:VCALENDAR\r\n", {"Content-Type": "text/calendar"}
    assert requests.put(f"{users.url}/users/{eve}/calendars/file", file, headers=headers, timeout=30).status_code == 202
    query = {"optional_attendees": bob, **WEEK}

    assert common(ann, cyd, dee, eve, **query)["calendars"]["not_connected"] == [bob, cyd, dee]
    assert common(ann, cyd, dee, eve, names="false", **query)["calendars"]["not_connected"] == 3
    heatmap = client.get("/availability/heatmap", {"attendees": [ann, bob], **WEEK}).json()
    assert heatmap["calendars"]["not_connected"] == [bob]
    assert common(bob, cyd, **WEEK)["calendars"] is None
    assert common(bob, dee, **WEEK)["calendars"]["not_connected"] == [bob, dee]


def test_busy_blocker_has_the_calendar_as_its_reason(users: Service, store_user: StoreUser, common: SendQuery) -> None:
    ann, bob = store_user("ann", "monday 09-12"), store_user("bob", "monday 09-12", "tuesday 09-12")
    put_resource(users, bob, "calendars/work", busy_calendar("2026-11-23T08:30:00Z", "2026-11-23T12:00:00Z"))

    result = common(ann, bob, **WEEK)

    assert (result["empty_reason"], result["blockers"], result["because"]) == ("no_overlap", [bob], {bob: "calendar"})
