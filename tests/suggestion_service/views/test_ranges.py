"""Ranges of time (`stretches`) in which the same attendees can meet."""

from typing import Any

import pytest
from hypothesis import given
from rest_framework.test import APIClient

from common.domain.group import Segment
from common.domain.timezones import get_timezone
from suggestion_service.domain.selection import merge_meetings, select_ranges
from suggestion_service.models import Criteria
from tests.support.scheduling.queries import SendQuery
from tests.support.scheduling.selection import Situation, attendance_by_minute, list_candidates, situations
from tests.support.users.factories import ALWAYS, StoreUser

WEEK = {"start": "2037-11-23", "end": "2037-11-30", "stretches": "true"}
UTC = get_timezone("UTC")
HOUR, DAY = 60, 1440


def spans(result: Any) -> list[tuple[str, str, int]]:
    """Return the start, the end and the number of attendees of each range."""
    return [
        (f"{item['day']} {item['start'][11:16]}", item["end"][11:16], item["available_count"])
        for item in result["suggestions"]
    ]


@pytest.fixture
def group(store_user: StoreUser) -> list[str]:
    return [
        store_user("ann", "monday 19-22", "tuesday 18-21"),
        store_user("bob", "monday 18-22", "tuesday 19-21", "wednesday 09-12"),
        store_user("cyd", "monday 19-22", "tuesday 19-21", "wednesday 09-12"),
    ]


def test_an_evening_is_one_suggestion_and_different_days_come_first(group: list[str], suggest: SendQuery) -> None:
    result = suggest(*group, min_attendees=2, prefer="best", limit=5, **WEEK)

    assert spans(result) == [
        ("monday 19:00", "22:00", 3),
        ("tuesday 19:00", "21:00", 3),
        ("wednesday 09:00", "12:00", 2),
    ]
    assert result["stretches"] is True


def test_the_first_range_of_each_day_comes_before_the_second_of_any(store_user: StoreUser, suggest: SendQuery) -> None:
    ann = store_user("ann", "monday 09-10", "monday 11-12", "monday 13-14", "friday 09-10")

    result = suggest(ann, prefer="best", limit=3, **WEEK)

    assert [start for start, _, _ in spans(result)] == ["monday 09:00", "friday 09:00", "monday 11:00"]


def test_ranges_may_start_at_a_quarter_past(store_user: StoreUser, suggest: SendQuery) -> None:
    two = [store_user("ann", "monday 08:15-10:30"), store_user("bob", "monday 09:15-12")]

    assert spans(suggest(*two, align=15, **WEEK)) == [("monday 09:15", "10:30", 2)]


@pytest.mark.parametrize("duration", [60, 1440], ids=["hour", "whole day"])
def test_attendees_who_are_always_free_get_a_range_for_each_day(
    store_user: StoreUser, suggest: SendQuery, duration: int
) -> None:
    result = suggest(store_user("ann", *ALWAYS), limit=3, prefer="best", align=15, duration=duration, **WEEK)

    assert spans(result) == [(f"{day} 00:00", "00:00", 1) for day in ("monday", "tuesday", "wednesday")]


def test_an_evening_past_midnight_stays_whole() -> None:
    starts = range(DAY - 4 * HOUR, DAY + HOUR + 1, 15)

    assert list(merge_meetings([Segment(start, start + HOUR, 1) for start in starts], UTC, {})) == [
        Segment(DAY - 4 * HOUR, DAY + 2 * HOUR, 1)
    ]


def test_calendar_files_have_single_meetings(group: list[str], client: APIClient, suggest: SendQuery) -> None:
    response = client.get("/suggestions", {"attendees": group, "format": "ics", **WEEK})

    assert b"DTSTART:20371123T190000Z\r\nDTEND:20371123T200000Z" in response.content


@given(situations())
def test_attendees_of_a_range_are_available_throughout(situation: Situation) -> None:
    segments, required, quorum = situation
    meetings = list_candidates(segments, required=required, quorum=quorum, duration=20, step=5)
    ranges = select_ranges(meetings, Criteria(limit=50), UTC)

    free = attendance_by_minute(segments)
    for start, end, present in ranges:
        assert all(free[at] & present == present for at in range(start, end))
    for meeting in meetings:
        assert any(
            start <= meeting.start and meeting.end <= end and present == meeting.present
            for start, end, present in ranges
        )


def test_a_range_ends_where_fewer_attendees_prefer_it() -> None:
    meetings = [Segment(start, start + HOUR, 0b11) for start in (0, 30, 60)]
    preferred = [Segment(0, HOUR, 0b01), Segment(HOUR, 2 * HOUR, 0b11)]

    actual = select_ranges(meetings, Criteria(prefer="first", limit=5), UTC, preferred)

    assert actual == [Segment(0, HOUR + 30, 0b11), Segment(HOUR, 2 * HOUR, 0b11)]
    assert select_ranges(meetings, Criteria(prefer="best", limit=5), UTC, preferred) == [
        Segment(HOUR, 2 * HOUR, 0b11),
        Segment(0, HOUR, 0b11),
    ]


@pytest.mark.parametrize(("present", "is_offered"), [(0b0011, False), (0b1001, True)])
def test_overlapping_meeting_is_offered_if_it_has_another_attendee(present: int, is_offered: bool) -> None:
    better, overlapping = Segment(0, HOUR, 0b0111), Segment(30, HOUR + 30, present)

    ranges = select_ranges([better, overlapping], Criteria(prefer="best", limit=5), UTC)

    assert ranges == ([better, overlapping] if is_offered else [better])


def test_meetings_that_overlap_a_better_range_are_omitted(store_user: StoreUser, suggest: SendQuery) -> None:
    two = [store_user("ann", "monday 17-22:30"), store_user("bob", "monday 19-22")]

    result = suggest(*two, min_attendees=1, prefer="best", limit=5, **WEEK)

    assert spans(result) == [("monday 19:00", "22:00", 2), ("monday 17:00", "19:00", 1)]
