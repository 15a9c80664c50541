"""The stored form of calendars, which other releases must be able to read."""

import json

from user_service.contrib.calendars.models import (
    RESERVATIONS_CALENDAR,
    Calendar,
    CalendarKind,
    MissingCalendar,
    RemoteBusyTimes,
    SyncState,
)
from user_service.contrib.calendars.sandbox.clients.caldav import AccountState
from user_service.contrib.calendars.sandbox.clients.caldav_discovery import Location


def test_calendar_is_stored_under_its_released_keys() -> None:
    calendar = Calendar(
        name="work",
        kind=CalendarKind.CALDAV,
        generation="1",
        next_sync=5,
        missing=(MissingCalendar("Team", "Gone."),),
        cached_content=b"file",
        sync_state_json=b"{}",
    )

    assert calendar.encode() == (
        b'{"name":"work","kind":"caldav","generation":"1","state":"waiting","tentative":"busy","reason":"","host":"",'
        b'"owner":"","account":"","as_of":null,"next_read":5,"covers":null,"busy":"","unread_events":0,'
        b'"missing":[{"name":"Team","reason":"Gone."}],"failures":0,"secret":"","validators":["",""],"digest":"",'
        b'"transparent":"free"}'
    )
    assert calendar.encode_sync_cache() == b'{"kept":"ZmlsZQ==","progress":"e30="}'
    assert Calendar.decode(calendar.encode(), calendar.encode_sync_cache()) == calendar


def test_sync_state_is_stored_under_its_released_keys() -> None:
    caldav = SyncState({"a": RemoteBusyTimes((), 2)}, caldav_state={}, timezone="UTC", encrypted_names="x")
    google = SyncState(full_sync_due=7)

    assert caldav.encode() == b'{"parts":{"a":["",2]},"notes":{"state":{},"timezone":"UTC","names":"x"}}'
    assert google.encode() == b'{"notes":{"far_due":7}}'
    assert [SyncState.decode(state.encode()) for state in (caldav, google)] == [caldav, google]


def test_appointments_are_stored_under_keys_that_earlier_releases_ignore() -> None:
    calendar = Calendar(name="work", kind=CalendarKind.FEED, as_of=1).with_busy(((10, 30),), [(10, 20), (20, 30)])
    state = SyncState({"a": RemoteBusyTimes((), 2, "packed")})
    stored = json.loads(calendar.encode()) | {"appointments": [4257116682, "eNqLjjbQMTTQAcLYWAASzALm"]}

    assert Calendar.decode(json.dumps(stored).encode()).get_appointments([(10, 11)]) == ((10, 20), (20, 30))
    assert Calendar.decode(calendar.encode()) == calendar
    assert state.encode() == b'{"parts":{"a":["",2]},"appointments":{"a":"packed"},"notes":{}}'
    assert SyncState.decode(state.encode()) == state


def test_caldav_state_is_stored_under_its_released_keys() -> None:
    location = Location(["/home/"], emails=["ann@example.org"], shared_urls=["/bob/"])
    state = AccountState(
        account_hash="1", versions={"/a/": "2"}, resume_url="/b/", expands_recurrences=True, location=location
    )

    assert json.dumps(state.to_json()) == (
        '{"account": "1", "seen": {"/a/": "2"}, "next": "/b/", "knows_rules": true, "urls": ["/home/"], '
        '"is_calendar": false, "addresses": ["ann@example.org"], "others": ["/bob/"], "is_verified": true}'
    )
    assert AccountState.from_json(state.to_json()) == state


def test_only_the_reservations_calendar_has_reservations() -> None:
    reservations = Calendar.for_reservations({"event": (10, 20)}, busy=((10, 20),), as_of=1)
    upload = Calendar(name=RESERVATIONS_CALENDAR, kind=CalendarKind.UPLOAD).with_file(b"BEGIN:VCALENDAR")

    assert reservations.reservations == {"event": (10, 20)}
    assert upload.reservations == {}
