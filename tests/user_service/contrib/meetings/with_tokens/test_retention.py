"""An event outlasts its last change by 30 days. Redis ignores the tests' clock, so they read its time of expiry."""

from datetime import UTC, date, datetime, timedelta

import pytest
from django_redis import get_redis_connection

from tests.support.config.timezone_rules import use_rules
from tests.support.meetings.meeting_model import TIMEZONE
from tests.support.pages.page_bookings import booking_url, read_dates, submit
from tests.support.system import commands
from user_service.contrib.bookings.services.lookups import booking_event_id
from user_service.contrib.meetings import store
from user_service.store import keys

FIRST, LAST = "2030-04-01", "2030-05-06"  # the first Mondays of their months
LATE = datetime(2030, 5, 3, 12, tzinfo=UTC)
MONTH = timedelta(days=30)


def at_ten(day):
    return {"start": f"{day}T10:00:00+02:00", "end": f"{day}T11:00:00+02:00"}


MONTHLY = at_ten(FIRST) | {"repeat": "monthly", "until": LAST}


def get_expiry(event_id):
    return datetime.fromtimestamp(get_redis_connection().expiretime(keys.event(event_id)), UTC)


def create_postponed_poll(office):
    body = {"title": "Lunch", "timezone": TIMEZONE, "dates": [FIRST], "start": "09:00", "end": "12:00"}
    event_id = office.call("POST", "/events", body, office.get_token("Ann")).json()["id"]
    office.call("PUT", f"/events/{event_id}/people/Ben", {"email": office.emails["Ben"]})
    api("PUT", "/slot", at_ten(LAST) | {"if_free": False})(office, event_id)
    return event_id


def book_series(office):
    booked = submit(office.browsers["Ann"], booking_url([office.emails["Ben"]], **MONTHLY))
    return booked["Location"].removeprefix("/event/")


def put_booking(office, _event_id="", **fields):
    body = {"title": "Review", "attendees": [office.emails["Ben"]], "timezone": TIMEZONE}
    office.call("PUT", "/bookings/review", body | MONTHLY | fields)
    return booking_event_id("review")


def api(method, path, body=None):
    return lambda office, event_id: office.call(method, f"/events/{event_id}{path}", body, office.get_token("Ann"))


def form(path, **fields):
    return lambda office, event_id: office.organize(f"/event/{event_id}{path}", **fields)


def command(*args):
    return lambda _office, event_id: commands.call(*(arg.format(event_id) for arg in args))


REOPEN, CANCEL_LAST_DATE = api("DELETE", "/slot"), form("/slot", skip=LAST)
CHANGES = {
    "reopen": (create_postponed_poll, REOPEN),
    "edit": (create_postponed_poll, REOPEN, api("PATCH", "", {"title": "Tea"})),
    "answer": (create_postponed_poll, REOPEN, api("PUT", "/people/Dan", {"intervals": []})),
    "remove an answer": (create_postponed_poll, REOPEN, api("DELETE", "/people/Ben")),
    "new personal link": (create_postponed_poll, REOPEN, api("POST", "/people/Ben/key")),
    "new organizer's key": (create_postponed_poll, REOPEN, command("show_event", "{}", "--new-key")),
    "change_email": (create_postponed_poll, REOPEN, command("change_email", "ben@example.org", "b@example.org")),
    "delete_user": (create_postponed_poll, REOPEN, command("delete_user", "ben@example.org", "--yes")),
    "cancel the last date": (book_series, CANCEL_LAST_DATE),
    "end a series": (book_series, api("PUT", "/slot", MONTHLY | {"until": "2030-05-04"})),
    "edit an ended series": (book_series, CANCEL_LAST_DATE, api("PATCH", "", {"place": "Room 5"})),
    "end an API booking": (put_booking, lambda office, _: put_booking(office, skipped=[LAST])),
}


@pytest.mark.parametrize("steps", CHANGES.values(), ids=CHANGES)
def test_no_change_deletes_an_event_whose_first_date_is_long_past(office, time_machine, settings, steps):
    settings.BOOKING_DAYS = MONTH.days
    create, *changes = steps
    event_id = create(office)

    for days, change in enumerate(changes):
        now = LATE + timedelta(days=days)
        time_machine.move_to(now, tick=False)
        change(office, event_id)

        assert get_expiry(event_id) == now + MONTH


@pytest.mark.quick
def test_poll_announces_when_it_expires_before_and_after_a_late_change(office, time_machine):
    event_id = create_postponed_poll(office)
    time_machine.move_to(LATE, tick=False)

    assert office.call("GET", f"/events/{event_id}").json()["expires_at"] == "2030-06-05T09:00:00Z"
    REOPEN(office, event_id)
    assert office.call("GET", f"/events/{event_id}").json()["expires_at"] == "2030-06-02T12:00:00Z"


def test_worker_does_not_keep_a_past_series_whose_time_zone_gets_other_rules(office, time_machine, settings):
    settings.BOOKING_DAYS = MONTH.days
    event_id = book_series(office)
    expiry, revision = get_expiry(event_id), store.get(event_id).revision
    time_machine.move_to(expiry - timedelta(days=1))

    with use_rules({TIMEZONE: "Europe/Helsinki"}):
        commands.call("run_worker", "--once")
    commands.call("run_worker", "--once")

    assert (get_expiry(event_id), store.get(event_id).revision) == (expiry, revision + 2)


def test_only_remaining_date_can_be_restored_while_it_is_ahead(office, time_machine):
    event_id = book_series(office)
    path, ann, ben = f"/event/{event_id}", office.browsers["Ann"], office.browsers["Ben"]
    office.receive()
    time_machine.move_to(LATE)
    invited = office.read_calendar("Ben")

    CANCEL_LAST_DATE(office, event_id)
    office.receive()

    assert read_dates(ann.get(path)) == ["Mon 6 May Canceled Restore"]
    assert read_dates(ben.get(path)) == ["Mon 6 May Canceled"]
    assert "This meeting is over." in ben.get(path).text
    assert "No meeting on" not in ben.get(path).text.partition("<main")[2]
    assert office.read_calendar("Ben") == set()
    assert [len(meetings) for _, meetings in office.entries["Ben"].values()] == [1]  # that of April stays

    office.organize(f"{path}/slot", hold=LAST)
    office.receive()

    assert date.fromisoformat(LAST) in store.get(event_id).event.meetings_by_date
    assert office.read_calendar("Ben") == invited

    CANCEL_LAST_DATE(office, event_id)
    time_machine.move_to(at_ten(LAST)["end"])

    assert read_dates(ann.get(path)) == []
