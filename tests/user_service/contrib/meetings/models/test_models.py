"""The stored form of events, and the conversion of local hours to UTC."""

from dataclasses import fields, replace
from datetime import date, timedelta
from itertools import pairwise
from zoneinfo import ZoneInfo

import pytest
from hypothesis import given
from hypothesis import strategies as st

from common.domain import week
from tests.support.scheduling.properties import min_examples
from tests.support.scheduling.reference_model import DAY, Attendee, dst_transitions, free_minutes, overrides, weeks
from user_service.contrib.meetings.models import (
    ApiBooking,
    Event,
    LocalHours,
    Marks,
    Owner,
    PageBooking,
    Participant,
    Poll,
    Reservation,
    ReservationState,
    Week,
    decode_reservations,
    encode_reservations,
    hours_to_intervals,
)
from user_service.contrib.meetings.store.codec import EVENT_KEYS, decode_event, encode_event


@min_examples(50)
@given(dst_transitions(), weeks(), st.data())
def test_hours_to_intervals_matches_the_reference_model(
    clock: tuple[ZoneInfo, int], free: int, data: st.DataObject
) -> None:
    tz, change = clock
    start = change - data.draw(st.integers(0, 2 * DAY))
    end = start + data.draw(st.integers(1, 4 * DAY))
    dates = data.draw(overrides(start, end - start))
    hours = dict(zip(week.DAYS, week.to_days(free), strict=True)) | {str(day): bits for day, bits in dates.items()}

    intervals = hours_to_intervals(hours, tz.key, start, end)

    participant = Attendee("a", tz, free, 672, dates, [])
    expected = {start + place for place, is_free in enumerate(free_minutes(participant, start, end)) if is_free}
    assert {minute for since, until in intervals for minute in range(since, until)} == expected
    assert all(before[1] < after[0] for before, after in pairwise(intervals))


def test_weekdays_can_cover_a_year() -> None:
    days = hours_to_intervals({"monday": 1}, "Europe/Berlin", 0, timedelta(days=364) // timedelta(minutes=1))

    assert len(days) == 52
    assert {end - start for start, end in days} == {15}


STORED_POLL = (
    b'{"title":"Choir","timezone":"UTC","start":72,"end":88,"created_at":"2029-12-20T09:30:00+00:00","key":"digest",'
    b'"place":"Hall","dates":["2030-03-12"],"weekdays":[1],"other_hours":{"tuesday":[70,80]},"duration":90,'
    b'"min_attendees":2,"required":["ann"],"closes_at":100,"slot":[31699800,31699890],'
    b'"series":["weekly","2030-04-09",["2030-03-26"]],"members":["u1"],'
    b'"invited":{"ann@example.org":"de"},"waiting":{"ann@example.org":3},"creator":"u2","left":["Ben"],'
    b'"earlier":[[50,["u1"],[[110,200]]]],'
    b'"local":{"timezone":"UTC","slots":[[[31699800,31699890],"2030-04-09","18:00:00",false]],'
    b'"rule":["weekly","2030-04-09"],"starts":{"2030-04-09":31699800},"shifts":[[31699860,31699800,null]]}}'
)
STORED_PAGE_BOOKING = (
    b'{"title":"Call","timezone":"UTC","created_at":"2029-12-20T09:30:00+00:00","key":"digest",'
    b'"slot":[31566840,31566900],"buffer":0}'
)
STORED_API_BOOKING = (
    b'{"title":"Call","timezone":"UTC","created_at":"2029-12-20T09:30:00+00:00","key":"-",'
    b'"slot":[31566840,31566900],"buffer":0,"uid":"uid","booking":"one"}'
)
POLL_KEYS = b'"start":40,"end":44,"dates":["2030-01-07"],"duration":60,'  # which a booking had until 2.3
STORED_WEEK = (
    b'{"name":"Ann","key":"digest","answered_at":"2029-12-20T09:45:00+00:00","timezone":"UTC",'
    b'"hours":{"monday":"00ff00"},"email":"ann@example.org","user_id":"u1","former_name":"an",'
    b'"mailbox":"a@example.org","language":"de","absences":["2030-03-19"]}'
)
STORED_WEEK_WITH_LEFTOVERS = STORED_WEEK.replace(
    b'"email"', b'"if_needed":{"monday":"000f00"},"asked":{"monday":"0ffff0"},"asked_in":"Asia/Tokyo","email"'
).replace(b'"former_name"', b'"owner":"u1","former_name"')
STORED_MARKS = (
    b'{"name":"Ann","key":"digest","answered_at":"2029-12-20T09:45:00+00:00","timezone":"UTC",'
    b'"hours":{"monday":"00ff00"},"if_needed":{"monday":"000f00"},"asked":{"monday":"0ffff0"},"asked_in":"Asia/Tokyo",'
    b'"owner":"u1","owner_email":"ann@example.org","own_hours":{"monday":"00f000"},"own_hours_in":"Europe/Paris",'
    b'"former_name":"an","mailbox":"a@example.org","language":"de","absences":["2030-03-19"],'
    b'"declined_hours":{"monday":"001000"},"unreserved":[[1,2]],"unsubscribed":"abc","unsubscribed_at":5,'
    b'"optional":true,"required":true}'
)


@pytest.mark.parametrize(
    ("event_id", "stored", "origin"),
    [("id", STORED_POLL, Poll), ("id", STORED_PAGE_BOOKING, PageBooking), ("BID", STORED_API_BOOKING, ApiBooking)],
)
def test_stored_form_of_an_event_is_stable(event_id: str, stored: bytes, origin: type) -> None:
    event = decode_event(event_id, stored)

    assert type(event.origin) is origin
    assert event.unknown_fields == {}
    assert encode_event(event) == stored


def test_page_booking_loses_the_days_that_release_1_5_added_unless_it_was_reopened() -> None:
    widened = STORED_PAGE_BOOKING.replace(b'"slot"', POLL_KEYS.replace(b'"]', b'","2030-01-08"]') + b'"slot"')
    reopened = widened.replace(b'"slot":[31566840,31566900],', b"")

    assert encode_event(decode_event("id", widened)) == STORED_PAGE_BOOKING
    assert type(decode_event("id", reopened).origin) is Poll


@pytest.mark.parametrize(("marks", "move_count"), [(b'"moved":{"2030-01-14":["none",31578360]},', 1), (b"", 0)])
def test_stored_move_counts_only_with_its_mark(marks: bytes, move_count: int) -> None:
    series = b',"series":["weekly","2030-01-21",["2030-01-14"]],'
    moves = b'"moved_to":[["2030-01-14",[31578360,31578420],"2030-01-14"]]}'

    assert len(decode_event("id", STORED_PAGE_BOOKING[:-1] + series + marks + moves).moved_dates) == move_count


def test_every_field_of_an_event_has_a_stored_key() -> None:
    """A field without a key would silently not be saved."""
    shared = {field.name for field in fields(Event)}
    specific = {field.name for origin in (Poll, PageBooking, ApiBooking) for field in fields(origin)}

    assert shared.isdisjoint(specific)
    without_own_key = {"id", "origin", "shifts", "has_unsaved_shift", "has_ended_link", "unknown_fields"}
    assert sorted([*EVENT_KEYS.values(), "former_repeat"]) == sorted((shared | specific) - without_own_key)


def test_page_booking_that_an_old_release_has_reopened_is_a_poll() -> None:
    reopened = decode_event("id", STORED_PAGE_BOOKING.replace(b'"slot":[31566840,31566900],', POLL_KEYS))

    assert reopened.origin == Poll(timezone="UTC", start=40, end=44, dates=(date(2030, 1, 7),))


def test_booking_of_a_whole_day_keeps_its_exact_times() -> None:
    midnight = 31566240
    booking = replace(decode_event("id", STORED_PAGE_BOOKING), slot=(midnight, midnight + 24 * 60))

    assert (booking.as_poll.is_all_day, booking.is_all_day) == (True, False)
    assert booking.localize_slot(booking.meetings[0], "Asia/Tokyo") == booking.slot


@pytest.mark.parametrize("stored", [STORED_WEEK, STORED_WEEK_WITH_LEFTOVERS, STORED_MARKS])
def test_stored_form_of_a_participant_is_stable(stored: bytes) -> None:
    participant = Participant.decode(stored)
    from_later_release = b'{"later":[1],' + stored[1:]

    assert participant.unknown_fields == {}
    assert participant.encode() == stored
    assert Participant.decode(from_later_release).encode() == from_later_release


def test_stored_form_of_reservations_is_stable() -> None:
    event_id = "7k3m9q2x4p8r5t6w"
    stored = {event_id: (1, 2), f"{event_id}1": (3, 4), f"{event_id}!3": (3, 4), f"{event_id}?": (5, 6)}

    reservations = decode_reservations(stored)

    assert reservations == [
        Reservation(event_id, (1, 2), ReservationState.CONFIRMED),
        Reservation(event_id, (3, 4), ReservationState.CONFIRMED, "1"),
        Reservation(event_id, (3, 4), ReservationState.PRIOR_CONFLICT, "3"),
        Reservation(event_id, (5, 6), ReservationState.HELD),
    ]
    assert encode_reservations(reservations) == stored


def test_stored_hours_are_the_seen_ones_of_a_week_but_the_free_ones_of_marks() -> None:
    owner, hours = Owner("u1", "ann@example.org"), {"monday": week.day_from_hex("00ff00")}

    assert Participant.decode(STORED_WEEK).answer == Week(owner=owner, seen=LocalHours(hours, "UTC"))
    assert Participant.decode(STORED_MARKS).answer == Marks(
        owner=owner,
        hours=hours,
        if_needed={"monday": week.day_from_hex("000f00")},
        seen=LocalHours({"monday": week.day_from_hex("0ffff0")}, "Asia/Tokyo"),
        offered=LocalHours({"monday": week.day_from_hex("00f000")}, "Europe/Paris"),
        declined={"monday": week.day_from_hex("001000")},
    )
