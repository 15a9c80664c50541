"""The timeline of several attendees in a window, compared with a check of every minute."""

import tracemalloc
from datetime import date
from itertools import pairwise
from zoneinfo import ZoneInfo

import pytest
from hypothesis import given
from hypothesis import strategies as st

from availability_service.domain import build_timeline
from availability_service.models import Attendee
from common.domain.group import AttendeeIndex, Segment
from common.domain.intervals import get_utc_offsets
from common.domain.timezones import get_timezone, get_timezone_names
from common.domain.week import DAYS, NEVER, DayInterval, day_from_range, from_intervals
from tests.support.scheduling.properties import min_examples
from tests.support.scheduling.reference_model import (
    ALWAYS,
    DAY,
    QUARTERS,
    SLOTS,
    ZONES,
    Run,
    dst_transitions,
    local_time,
    minute,
    presence,
    queries,
    runs,
)
from tests.support.scheduling.reference_model import Attendee as ModelAttendee

BERLIN = get_timezone("Europe/Berlin")
KATHMANDU = get_timezone("Asia/Kathmandu")


def hours(day: str, start: int, end: int) -> int:
    """Return a week in which these hours are free."""
    return from_intervals([DayInterval(DAYS.index(day), 4 * start, 4 * end)])


def named_segments(attendees: list[ModelAttendee], start: int, end: int) -> list[Run]:
    """Return the segments of the timeline, with names."""
    attendee_index, segments = build_timeline([Attendee(*attendee) for attendee in attendees], start, end)
    assert sorted(attendee_index.emails) == sorted(attendee.email for attendee in attendees)
    return [(segment.start, segment.end, frozenset(attendee_index.to_emails(segment.present))) for segment in segments]


def free_minutes(name: str, week: int, start: str, end: str) -> int:
    _, segments = build_timeline(
        [Attendee("ann@example.org", get_timezone(name), week, QUARTERS)], minute(start), minute(end)
    )
    return sum(segment.end - segment.start for segment in segments if segment.present)


def test_hours_in_berlin_and_kathmandu_overlap_by_quarters() -> None:
    ann = Attendee("ann@example.org", BERLIN, hours("monday", 9, 12), QUARTERS)
    bob = Attendee("bob@example.org", KATHMANDU, hours("monday", 13, 15), QUARTERS)

    attendee_index, segments = build_timeline([ann, bob], minute("2026-11-23T00:00Z"), minute("2026-11-24T00:00Z"))

    assert [(segment.start, segment.end, attendee_index.to_emails(segment.present)) for segment in segments] == [
        (minute("2026-11-23T00:00Z"), minute("2026-11-23T07:15Z"), []),
        (minute("2026-11-23T07:15Z"), minute("2026-11-23T08:00Z"), ["bob@example.org"]),
        (minute("2026-11-23T08:00Z"), minute("2026-11-23T09:15Z"), ["ann@example.org", "bob@example.org"]),
        (minute("2026-11-23T09:15Z"), minute("2026-11-23T11:00Z"), ["ann@example.org"]),
        (minute("2026-11-23T11:00Z"), minute("2026-11-24T00:00Z"), []),
    ]


def test_busy_time_wins_over_an_override() -> None:
    start = minute("2026-11-23T00:00+01:00")
    overrides = {date(2026, 11, 23): day_from_range(0, 8)}
    ann = Attendee("ann@example.org", BERLIN, NEVER, QUARTERS, overrides, busy=((start, start + 60),))

    _, segments = build_timeline([ann], start, start + 120)

    assert segments == [Segment(start, start + 60, 0), Segment(start + 60, start + 120, 1)]


@min_examples(30)
@given(queries())
def test_segments_match_a_check_of_every_minute(query: tuple[list[ModelAttendee], int, int]) -> None:
    attendees, start, end = query

    assert named_segments(attendees, start, end) == runs(presence(attendees, start, end), start)


@pytest.mark.long
@pytest.mark.parametrize(
    ("name", "start", "end"),
    [
        ("America/Recife", "2000-10-05T00:07Z", "2000-10-18T00:01Z"),
        ("Africa/Cairo", "2014-05-10T00:00Z", "2014-08-10T00:00Z"),
        ("Africa/Casablanca", "2026-02-01T13:37Z", "2026-04-01T13:37Z"),
        ("America/St_Johns", "2006-12-31T22:59Z", "2007-03-12T12:00Z"),
        ("America/St_Johns", "2010-10-30T02:00Z", "2010-11-10T02:00Z"),
        ("Australia/Lord_Howe", "2025-12-31T00:00Z", "2026-04-06T00:00Z"),
        ("Pacific/Apia", "2011-12-28T00:00Z", "2012-01-03T00:00Z"),
        ("Pacific/Kwajalein", "1993-08-18T00:00Z", "1993-08-25T00:00Z"),
        ("Asia/Kathmandu", "1985-12-30T00:00Z", "1986-01-03T00:00Z"),
        ("Africa/Monrovia", "1972-01-05T00:00Z", "1972-01-09T00:00Z"),
        ("Africa/Monrovia", "1971-06-01T00:00Z", "1971-06-01T10:45Z"),
        ("Asia/Pyongyang", "2015-08-10T00:00Z", "2015-08-20T00:00Z"),
        ("Antarctica/Troll", "2026-10-20T00:00Z", "2026-10-30T00:00Z"),
        ("Antarctica/Casey", "2020-10-01T00:00Z", "2020-10-08T00:00Z"),
        ("Europe/Berlin", "1970-01-01T00:00Z", "1970-01-03T00:00Z"),
        ("Pacific/Chatham", "2024-03-30T12:00Z", "2024-04-08T00:00Z"),
        ("Pacific/Chatham", "2100-12-25T00:00Z", "2100-12-31T10:15Z"),
    ],
)
def test_segments_are_right_at_unusual_dst_changes(name: str, start: str, end: str) -> None:
    attendees = [
        ModelAttendee("ann@example.org", get_timezone(name), int("10" * (SLOTS // 2), 2), SLOTS),
        ModelAttendee("bob@example.org", BERLIN, hours("sunday", 1, 3), QUARTERS),
        ModelAttendee("cyd@example.org", get_timezone(name), hours("sunday", 0, 2) | hours("friday", 0, 24), QUARTERS),
        ModelAttendee("dee@example.org", get_timezone(name), int("10" * (QUARTERS // 2), 2), QUARTERS),
    ]

    assert named_segments(attendees, minute(start), minute(end)) == runs(
        presence(attendees, minute(start), minute(end)), minute(start)
    )


@min_examples(20)
@given(queries(max_days=3))
def test_segments_have_no_gaps_and_are_merged(query: tuple[list[ModelAttendee], int, int]) -> None:
    attendees, start, end = query
    _, segments = build_timeline([Attendee(*attendee) for attendee in attendees], start, end)

    assert (segments[0].start, segments[-1].end) == (start, end)
    assert all(segment.start < segment.end for segment in segments)
    assert all(first.end == other.start and first.present != other.present for first, other in pairwise(segments))


@pytest.mark.parametrize(
    ("name", "week", "start", "end", "minutes"),
    [
        ("Europe/Berlin", hours("sunday", 2, 3), "2026-03-29T00:00+01:00", "2026-03-30T00:00+02:00", 0),
        ("Europe/Berlin", hours("sunday", 2, 3), "2026-10-25T00:00+02:00", "2026-10-26T00:00+01:00", 120),
        (
            "Australia/Lord_Howe",
            hours("sunday", 2, 3),
            "2026-10-04T00:00+10:30",
            "2026-10-05T00:00+11:00",
            30,
        ),
        (
            "Australia/Lord_Howe",
            hours("sunday", 1, 2),
            "2026-04-05T00:00+11:00",
            "2026-04-06T00:00+10:30",
            90,
        ),
        ("Pacific/Apia", hours("friday", 0, 24), "2011-12-27T00:00-10:00", "2012-01-03T00:00+14:00", 0),
        ("America/Havana", hours("sunday", 0, 1), "2026-03-08T00:00-05:00", "2026-03-09T00:00-04:00", 0),
        ("America/Havana", hours("sunday", 0, 1), "2025-11-02T00:00-04:00", "2025-11-03T00:00-05:00", 120),
        ("Pacific/Marquesas", hours("monday", 9, 10), "2026-11-23T18:00Z", "2026-11-23T19:00Z", 30),
        ("Europe/Berlin", hours("monday", 9, 10), "2026-11-23T09:07+01:00", "2026-11-23T09:08+01:00", 1),
    ],
)
def test_dst_changes_shorten_or_lengthen_free_time(name: str, week: int, start: str, end: str, minutes: int) -> None:
    assert free_minutes(name, week, start, end) == minutes


def test_sunday_night_into_monday_morning_is_one_segment() -> None:
    week = hours("sunday", 22, 24) | hours("monday", 0, 2)

    _, segments = build_timeline(
        [Attendee("ann@example.org", BERLIN, week, QUARTERS)], minute("2026-11-22T12:00Z"), minute("2026-11-23T12:00Z")
    )

    assert [segment for segment in segments if segment.present] == [
        Segment(minute("2026-11-22T21:00Z"), minute("2026-11-23T01:00Z"), 1)
    ]


@pytest.mark.parametrize(("week", "present"), [(ALWAYS, 1), (NEVER, 0)])
@pytest.mark.parametrize("name", ZONES)
def test_always_and_never_are_one_segment_for_the_whole_window(name: str, week: int, present: int) -> None:
    start, end = minute("2026-09-20T00:01Z"), minute("2026-12-20T00:00Z")

    assert build_timeline([Attendee("ann@example.org", get_timezone(name), week, QUARTERS)], start, end)[1] == [
        Segment(start, end, present)
    ]


def test_zones_that_differ_for_a_part_of_the_window_stay_separate() -> None:
    attendees = [
        ModelAttendee("ann@example.org", get_timezone("Europe/London"), hours("sunday", 9, 10), QUARTERS),
        ModelAttendee("bob@example.org", get_timezone("Africa/Abidjan"), hours("sunday", 9, 10), QUARTERS),
    ]
    start, end = minute("2026-10-18T00:00Z"), minute("2026-10-26T00:00Z")

    assert [(end - start, len(group)) for start, end, group in named_segments(attendees, start, end) if group] == [
        (60, 1),
        (60, 1),
        (60, 2),
    ]


def test_ten_attendees_in_three_zones_keep_their_names() -> None:
    names = ["Europe/Berlin", "Asia/Kathmandu", "Europe/Paris"]
    attendees = [
        ModelAttendee(
            f"{number}@example.org", get_timezone(names[number % 3]), hours("monday", number, number + 1), QUARTERS
        )
        for number in range(10)
    ]
    start, end = minute("2026-11-22T00:00Z"), minute("2026-11-25T00:00Z")

    assert named_segments(attendees, start, end) == runs(presence(attendees, start, end), start)


@min_examples(50)
@given(dst_transitions(), st.integers(0, 4 * DAY), st.integers(1, 4 * DAY))
def test_offsets_match_a_check_of_every_minute(change: tuple[ZoneInfo, int], before: int, length: int) -> None:
    tz, about = change
    start = about - before
    utc = get_timezone("UTC")
    walk = [int((local_time(at, tz) - local_time(at, utc)).total_seconds()) for at in range(start, start + length)]

    actual = get_utc_offsets(tz, start, start + length)

    assert [seconds for since, until, seconds in actual for _ in range(since, until)] == walk
    assert actual[0].since == start
    assert all(first.until == other.since and first.seconds != other.seconds for first, other in pairwise(actual))


def test_the_first_email_is_the_most_significant_bit() -> None:
    attendees = AttendeeIndex(("zoe@example.org", "ann@example.org", "bob@example.org"))

    assert attendees.to_bitmask(["zoe@example.org"]) == 0b100
    assert attendees.to_bitmask(["bob@example.org", "ann@example.org", "bob@example.org"]) == 0b011
    assert attendees.to_emails(0b110) == ["ann@example.org", "zoe@example.org"]


def test_unknown_emails_have_no_bits() -> None:
    assert AttendeeIndex(("ann@example.org",)).to_bitmask(["eve@example.org"]) == 0
    assert AttendeeIndex(()).to_bitmask(["eve@example.org"]) == 0


@min_examples(50)
@given(st.lists(st.text("abcXYZé@.", max_size=3), unique=True, max_size=70), st.data())
def test_bits_are_converted_back_to_sorted_names(emails: list[str], data: st.DataObject) -> None:
    chosen = data.draw(st.sets(st.sampled_from(emails))) if emails else set()
    attendees = AttendeeIndex(tuple(emails))

    assert attendees.to_emails(attendees.to_bitmask(chosen)) == sorted(chosen)
    assert attendees.to_bitmask(chosen).bit_count() == len(chosen)


def test_a_year_in_several_time_zones_leaves_no_memory_behind() -> None:
    week = hours("monday", 9, 12)
    attendees = [Attendee(name, get_timezone(name), week, QUARTERS) for name in sorted(get_timezone_names())[::150]]
    tracemalloc.start()
    try:
        build_timeline(attendees, minute("2030-01-01T00:00Z"), minute("2031-01-01T00:00Z"))
        left, _ = tracemalloc.get_traced_memory()
    finally:
        tracemalloc.stop()

    assert left < 1 << 20


@pytest.mark.parametrize("size", [1999, 2000, 2001, 4000, 4001])
def test_overrides_and_busy_time_stay_with_their_owner_in_large_groups(size: int) -> None:
    start = minute("2026-11-23T00:00Z")
    emails = [f"{number:04}@example.org" for number in range(size)]
    attendees = [Attendee(email, get_timezone("UTC"), ALWAYS, QUARTERS) for email in emails]
    # The attendees at both ends of each batch of 2,000 are busy for one minute each. Their neighbors have an override.
    busy_indexes = sorted({0, size - 1, *(index for index in (1999, 2000, 3999, 4000) if index < size)})
    override_indexes = [index for index in (1, 1997, 2001, 3998) if index < size - 1]
    for offset, index in enumerate(busy_indexes):
        attendees[index] = attendees[index]._replace(busy=((start + offset, start + offset + 1),))
    for index in override_indexes:
        attendees[index] = attendees[index]._replace(overrides={date(2026, 11, 24): day_from_range(0, 4)})

    attendee_index, segments = build_timeline(attendees, start, start + 2 * DAY)

    missing = [
        (item.start - start, item.end - start, attendee_index.to_emails(attendee_index.everyone & ~item.present))
        for item in segments
    ]
    assert missing == [
        *((offset, offset + 1, [emails[index]]) for offset, index in enumerate(busy_indexes)),
        (len(busy_indexes), DAY + 60, []),
        (DAY + 60, 2 * DAY, [emails[index] for index in override_indexes]),
    ]
