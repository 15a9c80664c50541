"""Common time of a group, compared with a check of every minute and every subset."""

from collections.abc import Iterator
from itertools import combinations

from hypothesis import given
from hypothesis import strategies as st

from availability_service.domain import build_timeline, filter_by_quorum
from availability_service.models import Attendee
from common.domain.group import NO_AVAILABILITY, NO_OVERLAP, AttendeeIndex, EmptyReason, Quorum, Segment
from tests.support.scheduling.properties import min_examples
from tests.support.scheduling.reference_model import Attendee as ModelAttendee
from tests.support.scheduling.reference_model import presence, queries, runs

ANN, BOB, CYD = 0b100, 0b010, 0b001
ALL = ANN | BOB | CYD

MORNING = Segment(0, 60, ANN | BOB)
NOON = Segment(60, 120, BOB | CYD)
EVENING = Segment(120, 180, CYD)

ATTENDEES = AttendeeIndex(("zoe", "yan", "ann", "bob", "cyd"))

Groups = list[frozenset[int]]
Situation = tuple[Groups, frozenset[int]]


@st.composite
def situations(draw: st.DrawFn) -> Situation:
    """Draw who of up to five attendees is free in each minute, and who is required."""
    attendees = range(draw(st.sampled_from([1, 2, 3, 4, 5, 5])))
    anyone = [frozenset(group) for size in range(len(attendees) + 1) for group in combinations(attendees, size)]
    kinds = draw(st.lists(st.sampled_from(anyone), min_size=1, max_size=6))
    groups = draw(st.lists(st.sampled_from(kinds), max_size=8)) + kinds
    return groups, draw(st.sampled_from(anyone[1:])) | draw(st.sampled_from(anyone))


def filter_segments(segments: list[Segment], required: int, quorum: int) -> tuple[list[Segment], EmptyReason | None]:
    return filter_by_quorum(segments, [Quorum(required, quorum)])


def reason(segments: list[Segment], required: int, quorum: int) -> EmptyReason:
    """Check that there is no common time, and return the reason."""
    common, empty_reason = filter_segments(segments, required, quorum)
    assert common == []
    assert empty_reason
    return empty_reason


def bits(group: frozenset[int]) -> int:
    return sum(1 << member for member in group)


def as_segments(groups: Groups) -> list[Segment]:
    starts = [index for index, group in enumerate(groups) if index == 0 or group != groups[index - 1]]
    ends = [*starts[1:], len(groups)]
    return [Segment(start, end, bits(groups[start])) for start, end in zip(starts, ends, strict=True)]


def find_first_minute(groups: Groups, required: frozenset[int], quorum: int) -> int | None:
    """Return the first minute at which a quorum is free, or None."""
    return next((at for at, group in enumerate(groups) if len(group & required) >= quorum), None)


def empty_results(groups: Groups, required: frozenset[int]) -> Iterator[tuple[int, EmptyReason]]:
    """Yield each quorum without common time, and the reason."""
    for quorum in range(1, len(required) + 1):
        if find_first_minute(groups, required, quorum) is None:
            yield quorum, reason(as_segments(groups), bits(required), quorum)


def test_common_time_needs_a_quorum_of_the_required_attendees() -> None:
    day = [MORNING, NOON, EVENING]

    assert filter_segments(day, ANN | BOB, 2) == ([MORNING], None)
    assert filter_segments(day, ALL, 2) == ([MORNING, NOON], None)
    assert filter_segments(day, ALL, 1) == (day, None)
    assert reason(day, ALL, 3) == EmptyReason(NO_OVERLAP, CYD)


def test_optional_attendees_are_listed_but_not_counted() -> None:
    assert filter_segments([MORNING, NOON, EVENING], BOB, 1) == ([MORNING, NOON], None)
    assert reason([MORNING, NOON, EVENING], ANN | CYD, 2).code == NO_OVERLAP


def test_only_attendees_without_free_time_are_blockers() -> None:
    assert reason([MORNING], ALL, 3) == EmptyReason(NO_AVAILABILITY, CYD)
    assert reason([Segment(0, 60, 0)], ALL, 1) == EmptyReason(NO_AVAILABILITY, ALL)


def test_tie_between_blockers_goes_to_the_earliest_common_time() -> None:
    early, late = Segment(0, 60, ANN), Segment(60, 120, BOB)

    assert reason([early, late], ANN | BOB, 2) == EmptyReason(NO_OVERLAP, BOB)
    assert reason([late, early], ANN | BOB, 2) == EmptyReason(NO_OVERLAP, ANN)


def test_number_of_blockers_equals_the_shortfall_of_the_quorum() -> None:
    alone = [Segment(0, 60, ANN), Segment(60, 120, BOB), Segment(120, 180, CYD)]

    assert reason(alone, ALL, 2).blockers.bit_count() == 1
    assert reason(alone, ALL, 3).blockers == BOB | CYD


def test_reason_is_no_overlap_if_enough_attendees_have_free_time() -> None:
    apart = [Segment(0, 60, ANN), Segment(60, 120, BOB)]

    assert reason(apart, ALL, 2).code == NO_OVERLAP
    assert reason(apart, ALL, 3) == EmptyReason(NO_AVAILABILITY, CYD)


@min_examples(50)
@given(situations())
def test_common_time_has_all_segments_with_a_quorum(situation: Situation) -> None:
    groups, required = situation
    segments = as_segments(groups)
    for quorum in range(1, len(required) + 1):
        common, empty_reason = filter_segments(segments, bits(required), quorum)

        assert common == [segment for segment in segments if len(groups[segment.start] & required) >= quorum]
        assert (empty_reason is None) == bool(common)


@min_examples(50)
@given(situations(), st.integers(0, 7))
def test_reason_is_about_the_first_quorum_that_is_missing(situation: Situation, mandatory: int) -> None:
    groups, required = situation
    segments = as_segments(groups)
    quorums = [Quorum(mandatory, mandatory.bit_count()), Quorum(bits(required), len(required))]

    common, empty_reason = filter_by_quorum(segments, quorums)

    with_required = [segment for segment in segments if segment.present & mandatory == mandatory]
    assert common == [segment for segment in with_required if segment.present & bits(required) == bits(required)]
    assert common or empty_reason == filter_by_quorum(with_required or segments, quorums[bool(with_required) :])[1]


@min_examples(50)
@given(situations())
def test_reason_is_no_availability_if_too_few_attendees_have_free_time(situation: Situation) -> None:
    groups, required = situation
    idle = required.difference(*groups)
    for quorum, empty_reason in empty_results(groups, required):
        too_few = len(required) - len(idle) < quorum

        assert empty_reason.code == (NO_AVAILABILITY if too_few else NO_OVERLAP)
        assert not too_few or empty_reason.blockers == bits(idle) != 0


@min_examples(50)
@given(situations())
def test_blockers_of_no_overlap_match_a_check_of_every_subset(situation: Situation) -> None:
    groups, required = situation
    blocked = [
        (quorum, empty_reason.blockers)
        for quorum, empty_reason in empty_results(groups, required)
        if empty_reason.code == NO_OVERLAP
    ]
    for quorum, blockers in blocked:
        size = blockers.bit_count()
        times = {
            bits(frozenset(without)): find_first_minute(groups, required.difference(without), quorum - subset)
            for subset in range(1, size + 1)
            for without in combinations(sorted(required), subset)
        }

        assert 0 < size < quorum
        assert blockers & bits(required) == blockers
        assert all(time is None for without, time in times.items() if without.bit_count() < size)
        assert times[blockers] == min(time for time in times.values() if time is not None)


@min_examples(20)
@given(queries(max_days=4), st.data())
def test_common_time_matches_a_check_of_every_minute(
    query: tuple[list[ModelAttendee], int, int], data: st.DataObject
) -> None:
    attendees, start, end = query
    required = data.draw(st.sets(st.sampled_from([attendee.email for attendee in attendees]), min_size=1))
    timeline = build_timeline([Attendee(*attendee) for attendee in attendees], start, end)
    names = timeline.attendee_index.to_emails
    ranges = runs(presence(attendees, start, end), start)
    for quorum in range(1, len(required) + 1):
        common, _ = filter_by_quorum(timeline.segments, [Quorum(timeline.attendee_index.to_bitmask(required), quorum)])

        assert [(segment.start, segment.end, frozenset(names(segment.present))) for segment in common] == [
            (since, until, group) for since, until, group in ranges if len(group & required) >= quorum
        ]
