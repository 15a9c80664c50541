"""Stored meetings before and after a change of their time zone's rules."""

import json
from dataclasses import replace
from datetime import UTC, date, datetime, time, timedelta
from zoneinfo import ZoneInfo

import pytest
from hypothesis import assume, example, given
from hypothesis import strategies as st

from common.domain.recurrence import FREQUENCIES, iter_series_dates
from common.domain.timezones import from_local, get_day_bounds, to_local
from tests.support.config.timezone_rules import FORMER_RULES, use_rules
from tests.support.scheduling.properties import min_examples
from user_service.contrib.meetings.models import Event, MovedDate, PageBooking, Poll, Series
from user_service.contrib.meetings.store.codec import add_local_times, decode_event, encode_event

VANCOUVER, CAIRO = "America/Vancouver", "Africa/Cairo"
CAIRO_DST = date(2030, 4, 26)
WEEK = timedelta(weeks=1)

zones = st.sampled_from(sorted(FORMER_RULES))
# An update, and its rollback.
changes = st.sampled_from([(FORMER_RULES, {}), ({}, FORMER_RULES)])
transitions = st.sampled_from([date(2030, 3, 10), CAIRO_DST, date(2030, 10, 31), date(2030, 11, 3)])
days = st.dates(date(2030, 1, 1), date(2030, 12, 31)) | st.builds(
    lambda day, weeks: day - weeks * WEEK, transitions, st.integers(0, 3)
)
times = st.builds(time, st.sampled_from([0, 1, 2, 10, 23]), st.sampled_from([0, 30]))


def build_event(origin, slot, series=None):
    created_at = datetime(2030, 1, 1, tzinfo=UTC)
    return Event(id="id", created_at=created_at, key_digest="key", title="A", origin=origin, slot=slot, series=series)


def at(zone, day, start, minutes=60):
    minute = from_local(datetime.combine(day, start), ZoneInfo(zone))
    return minute, minute + minutes


def exists(zone, day, start):
    return datetime.combine(day, start, ZoneInfo(zone)).astimezone(UTC).astimezone(ZoneInfo(zone)).time() == start


@min_examples(50)
@given(zone=zones, change=changes, first=days, start=times, repeat=st.sampled_from(FREQUENCIES))
@example(zone=VANCOUVER, change=(FORMER_RULES, {}), first=date(2030, 9, 5), start=time(10), repeat="weekly")
@example(zone="Africa/Casablanca", change=(FORMER_RULES, {}), first=CAIRO_DST, start=time(0, 30), repeat="weekly")
@example(zone=CAIRO, change=(FORMER_RULES, {}), first=CAIRO_DST, start=time(0, 30), repeat="weekly")
@example(zone=CAIRO, change=(FORMER_RULES, {}), first=CAIRO_DST - 2 * WEEK, start=time(0), repeat="weekly")
def test_series_keeps_its_local_times_and_its_exceptions(zone, change, first, start, repeat):
    assume(first.day <= 28 or repeat != "monthly")
    until = first + 30 * WEEK
    _, skipped, moved, *later = iter_series_dates(first, until, repeat)
    with use_rules(change[0]):
        assume(exists(zone, first, start))
        series = Series(repeat, until, (skipped, moved), (MovedDate(moved, at(zone, moved, time(15), 45), moved),))
        old = build_event(PageBooking(timezone=zone), at(zone, first, start), series)
        stored, old_times = encode_event(old), (old.occurrences, old.meetings)

    with use_rules(change[1]):
        new = decode_event("id", stored)

        regular = {day: at(zone, day, start) for day in (first, *later) if exists(zone, day, start)}
        assert new.meetings_by_date == regular | {moved: at(zone, moved, time(15), 45)}
        assert regular.items() <= new.all_occurrences.items()
        assert moved in new.all_occurrences
        assert new.has_unsaved_shift == ((new.occurrences, new.meetings) != old_times)
        saved = decode_event("id", encode_event(new))
        assert (saved, saved.shifts, saved.has_unsaved_shift) == (new, new.shifts, False)


@min_examples(50)
@given(zone=zones, change=changes, first=days, weeks=st.integers(0, 4))
@example(zone="Africa/Casablanca", change=(FORMER_RULES, {}), first=CAIRO_DST, weeks=0)
@example(zone=CAIRO, change=({}, FORMER_RULES), first=CAIRO_DST, weeks=2)
def test_all_day_meeting_keeps_its_dates(zone, change, first, weeks):
    poll = Poll(timezone=zone, weekdays=(first.weekday(),), start=0, end=96, duration=1440)
    series = Series("weekly", first + weeks * WEEK) if weeks else None
    with use_rules(change[0]):
        stored = encode_event(build_event(poll, get_day_bounds(first, ZoneInfo(zone)), series))

    with use_rules(change[1]):
        new = decode_event("id", stored)

        assert list(map(new.all_day_date, new.meetings)) == [first + week * WEEK for week in range(weeks + 1)]


@min_examples(50)
@given(zone=zones, change=changes, day=days, start=times)
def test_single_meeting_keeps_its_instant(zone, change, day, start):
    with use_rules(change[0]):
        slot = at(zone, day, start)
        stored = encode_event(build_event(PageBooking(timezone=zone), slot))

    with use_rules(change[1]):
        new = decode_event("id", stored)

    assert (new.slot, new.has_unsaved_shift) == (slot, False)


def test_series_that_starts_in_a_repeated_hour_stays_there_until_the_rules_change():
    day = date(2030, 11, 3)
    with use_rules(FORMER_RULES):
        _, start = at(VANCOUVER, day, time(1, 30))
        event = build_event(PageBooking(timezone=VANCOUVER), (start, start + 15), Series("weekly", day + WEEK))
        stored = encode_event(event)
        assert decode_event("id", stored) == event

    new = decode_event("id", stored)

    assert [to_local(start, new.tz).time() for start, _ in new.meetings] == [time(1, 30)] * 2


def test_skipped_first_date_whose_time_does_not_exist_gives_no_other_date_its_time():
    day = CAIRO_DST + WEEK
    event = build_event(PageBooking(timezone=CAIRO), at(CAIRO, day, time(0, 30)), Series("weekly", day, (CAIRO_DST,)))

    assert event.all_occurrences == {day: event.slot}


@pytest.mark.parametrize(
    "edit",
    [
        {"series": Series("weekly", date(2030, 12, 31))},
        {"series": Series("fortnightly", date(2030, 1, 31), (date(2030, 1, 17),))},
        {"series": None},
        {"slot": at(VANCOUVER, date(2030, 1, 3), time(11))},
        {"origin": PageBooking(timezone="Asia/Tokyo")},
    ],
)
def test_edit_by_release_1_10_is_no_change_of_rules(edit):
    slot, series = at(VANCOUVER, date(2030, 1, 3), time(10)), Series("weekly", date(2030, 3, 28))
    event = build_event(PageBooking(timezone=VANCOUVER), slot, series)
    edited = replace(event, **edit)
    stored = json.dumps(json.loads(encode_event(edited)) | {"local": json.loads(encode_event(event))["local"]}).encode()

    loaded = decode_event("id", stored)

    assert (loaded, loaded.has_unsaved_shift) == (edited, False)
    assert add_local_times(loaded, stored) == encode_event(edited)


@min_examples(50)
@given(zone=zones, day=days, start=times, minutes=st.sampled_from([15, 1380, 1440, 1500]))
@example(zone=CAIRO, day=date(2030, 4, 25), start=time(10), minutes=1440)
def test_nothing_shifts_under_the_same_rules(zone, day, start, minutes):
    moved = MovedDate(day, at(zone, day, start, minutes), day)
    series = Series("weekly", day + WEEK, (day,), (moved,))
    event = build_event(PageBooking(timezone=zone), at(zone, day - WEEK, start, minutes), series)

    loaded = decode_event("id", encode_event(event))

    assert (loaded, loaded.has_unsaved_shift) == (event, False)
