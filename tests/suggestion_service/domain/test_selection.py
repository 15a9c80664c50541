"""Possible meetings and the choice of suggestions, compared with a search of every minute."""

from dataclasses import replace
from itertools import accumulate
from typing import Any
from zoneinfo import ZoneInfo

import pytest
from hypothesis import given
from hypothesis import strategies as st

from common.domain.group import Quorum, Segment
from common.domain.timezones import get_timezone
from common.domain.window import Window
from suggestion_service.domain.selection import find_candidates, find_longest_duration, select_meetings
from suggestion_service.models import PREFERENCES, Criteria, Preference
from tests.support.scheduling import reference_model
from tests.support.scheduling.properties import min_examples
from tests.support.scheduling.reference_model import dst_transitions, local_time, minute
from tests.support.scheduling.selection import WIDE_WINDOW, Situation, attendance_by_minute, list_candidates, situations

ANN, BOB, CYD = 0b100, 0b010, 0b001
ALL = ANN | BOB | CYD
STEPS = [5, 10, 15, 20, 30, 45, 60]
ALIGNMENTS = [5, 10, 15, 30, 60]
HALF_HOURS = ["Australia/Lord_Howe"]  # the only zone with regular DST changes of 30 minutes

MORNING = Segment(540, 660, ANN | BOB)
EVENING = Segment(1080, 1140, ALL)


@st.composite
def criteria(draw: st.DrawFn) -> Criteria:
    """Draw duration, step and alignment. A third of the criteria have no alignment."""
    return Criteria(
        duration=draw(st.one_of(st.integers(1, 40), st.sampled_from([60, 90, 120]))),
        step=draw(st.sampled_from(STEPS)),
        align=draw(st.one_of(st.none(), st.sampled_from(ALIGNMENTS), st.sampled_from(ALIGNMENTS))),
    )


@st.composite
def meetings(draw: st.DrawFn) -> list[Segment]:
    """Draw candidates, soonest first and with distinct starts."""
    starts = sorted(draw(st.sets(st.integers(0, 200), max_size=12)))
    return [Segment(start, start + 60, draw(st.integers(0, 7))) for start in starts]


def longest(
    segments: list[Segment], *, required: int, quorum: int, window: Window = WIDE_WINDOW, **options: Any
) -> int:
    return find_longest_duration(segments, Criteria(**options), window, [Quorum(required, quorum)])


def test_start_times_are_steps_apart() -> None:
    actual = list_candidates([MORNING, EVENING], required=ANN | BOB, quorum=2, duration=60, step=30)

    assert actual == [
        Segment(540, 600, ANN | BOB),
        Segment(570, 630, ANN | BOB),
        Segment(600, 660, ANN | BOB),
        Segment(1080, 1140, ALL),
    ]
    assert select_meetings(actual, Criteria(prefer="first", limit=1, seed=0)) == [Segment(540, 600, ANN | BOB)]
    assert select_meetings(actual, Criteria(prefer="last", limit=1, seed=0)) == [Segment(1080, 1140, ALL)]
    assert select_meetings(actual, Criteria(prefer="best", limit=2, seed=0)) == [
        Segment(1080, 1140, ALL),
        Segment(540, 600, ANN | BOB),
    ]


def test_a_meeting_may_span_adjacent_segments() -> None:
    touching = [Segment(0, 30, ANN | BOB), Segment(30, 60, ALL), Segment(60, 90, BOB | CYD)]

    assert list_candidates(touching, required=ALL, quorum=2, duration=60, step=60) == [
        Segment(0, 60, ANN | BOB),
        Segment(30, 90, BOB | CYD),
    ]
    assert list_candidates(touching, required=ALL, quorum=1, duration=90, step=60) == [Segment(0, 90, BOB)]
    assert list_candidates(touching, required=ALL, quorum=2, duration=90, step=60) == []


def test_a_meeting_does_not_span_a_gap() -> None:
    apart = [Segment(0, 30, ANN), Segment(31, 60, ANN)]

    assert list_candidates(apart, required=ANN, quorum=1, duration=31, step=5) == []
    assert longest(apart, required=ANN, quorum=1) == 30


def test_optional_attendees_do_not_count_towards_the_quorum() -> None:
    intervals = [Segment(0, 30, ANN | CYD), Segment(30, 60, BOB | CYD)]

    assert list_candidates(intervals, required=ANN | BOB, quorum=1, duration=60, step=60) == []
    assert list_candidates(intervals, required=ANN | BOB, quorum=1, duration=30, step=60) == [
        Segment(0, 30, ANN | CYD),
        Segment(30, 60, BOB | CYD),
    ]


def names(present: int) -> frozenset[str]:
    return frozenset(name for bit, name in enumerate("abcd") if present >> bit & 1)


@min_examples(200)
@given(
    situations(),
    criteria(),
    st.one_of(st.just(WIDE_WINDOW.end), st.integers(1, 400)),
    st.one_of(dst_transitions(), dst_transitions(HALF_HOURS)),
    st.sampled_from(range(300)),
)
def test_candidates_match_a_search_of_every_start(
    situation: Situation, options: Criteria, before: int, dst_change: tuple[ZoneInfo, int], until_change: int
) -> None:
    intervals, required, quorum = situation
    tz, change = dst_change
    origin = change - until_change
    segments = [Segment(start + origin, end + origin, present) for start, end, present in intervals]
    present = attendance_by_minute(intervals)
    free = [names(present.get(at, 0)) for at in range(max(present, default=0) + 1)]

    actual = find_candidates(segments, options, Window(origin, origin + before, tz), [Quorum(required, quorum)])

    assert [
        (item.start - origin, item.end - origin, names(item.present)) for item in actual
    ] == reference_model.meetings(
        free,
        names(required),
        quorum,
        options.duration,
        options.step,
        before,
        align=options.align or 1,
        local_minutes=[local_time(origin + at, tz).minute for at in range(len(free))],
    )


@pytest.mark.parametrize(
    ("tz", "start", "hours", "step", "align", "expected"),
    [
        ("Europe/Berlin", "2026-11-23T10:50+01:00", 2, 60, None, "10:50 11:50"),
        ("Europe/Berlin", "2026-11-23T10:50+01:00", 2, 60, 15, "11:00 12:00"),
        ("Europe/Berlin", "2026-11-23T10:50+01:00", 2, 30, 10, "10:50 11:20 11:50 12:20"),
        ("Asia/Kathmandu", "2026-11-23T10:50+05:45", 2, 60, 60, "11:00 12:00"),
        # If the step is not a multiple of the alignment, starts that are not aligned are left out.
        ("UTC", "2026-11-23T10:50Z", 4, 20, 15, "11:00 12:00 13:00 14:00"),
        ("UTC", "2026-11-23T10:50Z", 4, 45, 60, "11:00 14:00"),
        # Local time goes from 2:00 to 2:30, or back from 2:00 to 1:30.
        ("Australia/Lord_Howe", "2026-10-04T00:10+10:30", 4, 60, 60, "01:00 03:00 04:00"),
        ("Australia/Lord_Howe", "2026-10-04T00:10+10:30", 4, 60, 30, "00:30 01:30 03:00 04:00"),
        ("Australia/Lord_Howe", "2026-04-05T00:10+11:00", 4, 60, 60, "01:00 02:00 03:00"),
        # Local time goes from 2:00 to 3:00, which changes no minutes.
        ("Europe/Berlin", "2026-03-29T00:10+01:00", 4, 60, 15, "00:15 01:15 03:15 04:15"),
        # The offset is -00:44:30. Its seconds are ignored.
        ("Africa/Monrovia", "1971-11-23T10:50Z", 2, 60, 15, "10:15 11:15"),
    ],
)
def test_start_times_are_aligned_to_local_time(
    tz: str, start: str, hours: int, step: int, align: int | None, expected: str
) -> None:
    window = Window(minute(start), minute(start) + hours * 60, get_timezone(tz))
    free = [Segment(window.start, window.end, ANN)]

    actual = list_candidates(free, required=ANN, quorum=1, window=window, duration=30, step=step, align=align)

    assert [f"{local_time(meeting.start, window.tz):%H:%M}" for meeting in actual] == expected.split()


def test_a_new_sequence_of_starts_begins_at_the_next_aligned_minute() -> None:
    changing = [Segment(540, 567, ANN), Segment(567, 700, ALL)]

    assert list_candidates(changing, required=ANN, quorum=1, duration=60, step=60, align=15) == [
        Segment(540, 600, ANN),
        Segment(570, 630, ALL),
        Segment(600, 660, ALL),
        Segment(630, 690, ALL),
    ]


def test_no_new_sequence_of_starts_begins_when_an_attendee_leaves() -> None:
    changing = [Segment(540, 570, ALL), Segment(570, 660, ANN)]

    assert list_candidates(changing, required=ANN, quorum=1, duration=60, step=60) == [
        Segment(540, 600, ANN),
        Segment(600, 660, ANN),
    ]


def test_the_longest_meeting_begins_at_an_aligned_minute() -> None:
    assert longest([Segment(550, 660, ANN)], required=ANN, quorum=1, align=60) == 60
    assert longest([Segment(550, 660, ANN)], required=ANN, quorum=1, align=30) == 90
    assert longest([Segment(550, 660, ANN)], required=ANN, quorum=1, align=10) == 110
    assert longest([Segment(550, 555, ANN)], required=ANN, quorum=1, align=60) == 0
    assert (
        longest([Segment(550, 660, ANN)], required=ANN, quorum=1, align=60, window=replace(WIDE_WINDOW, end=600)) == 0
    )


@min_examples(50)
@given(
    st.lists(st.tuples(st.integers(1, 60), st.integers(0, 0b1111)), max_size=9),
    st.integers(1, 2),
    st.booleans(),
    st.integers(1, 90),
    st.sampled_from(STEPS),
    st.sampled_from([None, *ALIGNMENTS]),
)
def test_more_attendees_never_remove_a_start_time(
    runs: list[tuple[int, int]], quorum: int, optional: bool, duration: int, step: int, align: int | None
) -> None:
    ends = list(accumulate(length for length, _ in runs))
    timeline = [Segment(end - length, end, present) for end, (length, present) in zip(ends, runs, strict=True)]

    def starts(group: int, required: int) -> set[int]:
        segments = [
            Segment(start, end, present & group)
            for start, end, present in timeline
            if (present & required).bit_count() >= quorum
        ]
        actual = list_candidates(segments, required=required, quorum=quorum, duration=duration, step=step, align=align)
        return {meeting.start for meeting in actual}

    few, many = 0b0011, 0b1111

    assert starts(few, few) <= starts(many, few if optional else many)


@min_examples(50)
@given(situations())
def test_the_longest_meeting_matches_a_search_of_every_minute(situation: Situation) -> None:
    intervals, required, quorum = situation
    present = attendance_by_minute(intervals)
    expected = 0
    for start in present:
        staying, end = ~0, start
        while (staying & present.get(end, 0) & required).bit_count() >= quorum:
            staying &= present[end]
            end += 1
        expected = max(expected, end - start)

    assert longest(intervals, required=required, quorum=quorum) == expected


@min_examples(50)
@given(situations(), st.sampled_from(STEPS), st.sampled_from([None, *ALIGNMENTS]))
def test_meetings_fit_up_to_the_longest_one(situation: Situation, step: int, align: int | None) -> None:
    intervals, required, quorum = situation
    most = longest(intervals, required=required, quorum=quorum, align=align)

    def fits(duration: int) -> bool:
        return any(
            list_candidates(intervals, required=required, quorum=quorum, duration=duration, step=step, align=align)
        )

    assert not most or fits(most)
    assert most or not intervals or align
    assert not fits(most + 1)


def test_no_segments_have_no_candidates() -> None:
    assert list_candidates([], required=ANN, quorum=1, duration=60, step=60) == []
    assert longest([], required=ANN, quorum=1) == 0


@pytest.mark.parametrize("prefer", PREFERENCES)
def test_no_candidates_give_no_suggestions(prefer: Preference) -> None:
    assert select_meetings([], Criteria(prefer=prefer, limit=3, seed=7)) == []


@min_examples(50)
@given(meetings(), st.sampled_from(PREFERENCES), st.integers(1, 50), st.integers(0, 2**64))
def test_up_to_limit_distinct_meetings_are_chosen(
    actual: list[Segment], prefer: Preference, limit: int, seed: int
) -> None:
    chosen = select_meetings(actual, Criteria(prefer=prefer, limit=limit, seed=seed))

    assert len(chosen) == min(limit, len(actual))
    assert len(set(chosen)) == len(chosen)
    assert set(chosen) <= set(actual)


@min_examples(50)
@given(meetings(), st.integers(1, 14))
def test_first_and_last_choose_from_either_end(actual: list[Segment], limit: int) -> None:
    starts = sorted(meeting.start for meeting in actual)

    assert [
        meeting.start for meeting in select_meetings(actual, Criteria(prefer="first", limit=limit, seed=0))
    ] == starts[:limit]
    assert [meeting.start for meeting in select_meetings(actual, Criteria(prefer="last", limit=limit, seed=0))] == [
        *reversed(starts)
    ][:limit]


@min_examples(50)
@given(meetings(), st.integers(1, 14))
def test_best_is_most_attendees_then_soonest(actual: list[Segment], limit: int) -> None:
    ranked = [
        meeting for count in range(3, -1, -1) for meeting in sorted(actual) if meeting.present.bit_count() == count
    ]

    assert select_meetings(actual, Criteria(prefer="best", limit=limit, seed=0)) == ranked[:limit]


@min_examples(50)
@given(meetings(), st.integers(1, 14), st.integers(0, 2**64))
def test_a_seed_repeats_random_meetings(actual: list[Segment], limit: int, seed: int) -> None:
    assert select_meetings(actual, Criteria(prefer="random", limit=limit, seed=seed)) == select_meetings(
        actual, Criteria(prefer="random", limit=limit, seed=seed)
    )


def test_random_chooses_all_meetings_equally_often() -> None:
    actual = [Segment(start, start + 60, ANN) for start in range(0, 300, 60)]

    drawn = [select_meetings(actual, Criteria(prefer="random", limit=1, seed=seed))[0] for seed in range(1000)]

    assert all(150 < drawn.count(meeting) < 250 for meeting in actual)


@pytest.mark.parametrize("prefer", PREFERENCES)
def test_choosing_does_not_change_the_candidates(prefer: Preference) -> None:
    actual = [Segment(start, start + 60, start % 8) for start in range(0, 300, 60)]
    before = list(actual)

    select_meetings(actual, Criteria(prefer=prefer, limit=2, seed=1))

    assert actual == before


@pytest.mark.parametrize(("window_end", "starts"), [(599, [540]), (600, [540]), (601, [540, 600])])
def test_a_meeting_starts_before_the_end_of_the_window(window_end: int, starts: list[int]) -> None:
    window = Window(0, window_end, get_timezone("UTC"))

    assert [meeting.start for meeting in list_candidates([MORNING], required=ANN, quorum=1, window=window)] == starts


def test_each_preference_has_its_own_order() -> None:
    meetings = [Segment(hour * 60, hour * 60 + 60, ALL if hour == 5 else ANN) for hour in range(10)]

    orders = {
        tuple(select_meetings(meetings, Criteria(duration=60, step=60, prefer=prefer, limit=10)))
        for prefer in PREFERENCES
    }

    assert len(orders) == len(PREFERENCES)
