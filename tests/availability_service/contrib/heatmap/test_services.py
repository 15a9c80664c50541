"""Free attendees in each hour, compared with a count of every minute."""

from collections import Counter
from itertools import groupby, pairwise
from zoneinfo import ZoneInfo

from hypothesis import given
from hypothesis import strategies as st

from availability_service.contrib.heatmap.models import Hour
from availability_service.contrib.heatmap.services import split_into_hours
from availability_service.domain import build_timeline
from availability_service.models import Attendee
from common.domain.group import AttendeeIndex, Quorum, Segment
from common.domain.timezones import get_timezone
from common.domain.window import Window
from tests.support.scheduling.reference_model import DAY, ZONES, dst_transitions, local_time, minute, presence, queries
from tests.support.scheduling.reference_model import Attendee as ModelAttendee

ANN, BOB = 0b10, 0b01
ATTENDEES = AttendeeIndex(("ann", "bob"))
NOON = minute("2026-11-23T12:00Z")


def window(name: str, start: str, end: str) -> Window:
    return Window(minute(start), minute(end), get_timezone(name))


def hours_of(query_window: Window) -> list[Hour]:
    return split_into_hours([Segment(query_window.start, query_window.end, 0)], query_window, [Quorum(0, 1)])


def test_hour_has_full_and_partial_availability_and_quorum_minutes() -> None:
    segments = [
        Segment(NOON, NOON + 15, ANN),
        Segment(NOON + 15, NOON + 60, ANN | BOB),
        Segment(NOON + 60, NOON + 120, 0),
    ]
    first, second = split_into_hours(
        segments, window("UTC", "2026-11-23T12:00Z", "2026-11-23T14:00Z"), [Quorum(ANN | BOB, 2)]
    )

    assert (first.start, first.end, first.throughout, first.partly) == (NOON, NOON + 60, ANN, BOB)
    assert first.quorum_minutes == 45
    assert first.count_minutes(ATTENDEES, ANN | BOB) == {"ann": 60, "bob": 45}
    assert first.count_minutes(ATTENDEES, BOB) == {"bob": 45}
    assert (second.throughout, second.partly, second.quorum_minutes) == (0, 0, 0)


def test_hours_follow_the_time_zone_and_are_cut_by_the_window() -> None:
    actual = hours_of(window("Asia/Kathmandu", "2026-11-23T08:00Z", "2026-11-23T10:00Z"))

    assert [cell.end - cell.start for cell in actual] == [15, 60, 45]


def test_a_day_of_a_dst_change_has_23_or_25_hours() -> None:
    spring = window("Europe/Berlin", "2026-03-28T23:00Z", "2026-03-29T22:00Z")
    autumn = window("Europe/Berlin", "2026-10-24T22:00Z", "2026-10-25T23:00Z")

    assert len(hours_of(spring)) == 23
    assert len(hours_of(autumn)) == 25


def test_dst_change_of_30_minutes_adds_a_half_hour() -> None:
    autumn = hours_of(window("Australia/Lord_Howe", "2026-04-04T13:00Z", "2026-04-05T13:30Z"))

    assert sorted(cell.end - cell.start for cell in autumn) == [30] + [60] * 24


@given(queries(max_days=5), st.sampled_from(ZONES), st.data())
def test_hours_match_a_count_of_every_minute(
    query: tuple[list[ModelAttendee], int, int], name: str, data: st.DataObject
) -> None:
    attendees, start, end = query
    emails = [attendee.email for attendee in attendees]
    required = frozenset(data.draw(st.sets(st.sampled_from(emails), min_size=1)))
    quorum = data.draw(st.integers(1, len(required)))
    attendee_index, segments = build_timeline([Attendee(*attendee) for attendee in attendees], start, end)
    free = presence(attendees, start, end)

    actual = split_into_hours(
        segments, Window(start, end, get_timezone(name)), [Quorum(attendee_index.to_bitmask(required), quorum)]
    )

    assert [cell.start for cell in actual] == [start, *(cell.end for cell in actual[:-1])]
    assert actual[-1].end == end
    for cell in actual:
        minutes = free[cell.start - start : cell.end - start]
        counts = {email: sum(email in group for group in minutes) for email in emails}
        assert attendee_index.to_emails(cell.throughout) == sorted(e for e in emails if counts[e] == len(minutes))
        assert attendee_index.to_emails(cell.partly) == sorted(e for e in emails if 0 < counts[e] < len(minutes))
        assert cell.count_minutes(attendee_index, attendee_index.everyone) == Counter(counts)
        assert cell.quorum_minutes == sum(len(group & required) >= quorum for group in minutes)


@given(dst_transitions(), st.integers(1, 3 * DAY), st.integers(0, 3 * DAY))
def test_hours_end_when_the_local_hour_changes(change: tuple[ZoneInfo, int], before: int, after: int) -> None:
    tz, transition = change
    start, end = transition - before, transition + after + 1

    actual = hours_of(Window(start, end, tz))

    local_hours = [local_time(moment, tz).replace(minute=0) for moment in range(start, end)]
    hour_changes = {start + i for i, (previous, current) in enumerate(pairwise(local_hours), 1) if previous != current}
    boundaries = {cell.start for cell in actual} - {start}
    assert hour_changes <= boundaries
    assert all(
        boundary in hour_changes or local_time(boundary, tz) < local_time(boundary - 1, tz) for boundary in boundaries
    )
    assert len(list(groupby(actual, key=lambda cell: cell.start))) == len(actual)
