"""The blockers of a meeting, compared with a check of every start and every subset."""

from itertools import combinations

from hypothesis import given
from hypothesis import strategies as st

from availability_service.domain import find_blockers, list_earliest_meetings
from common.domain.group import AttendeeIndex, Quorum, Segment
from common.domain.timezones import get_timezone
from common.domain.window import Window
from tests.support.scheduling.properties import min_examples
from tests.support.scheduling.reference_model import can_meet_without, runs

INDEX = AttendeeIndex(tuple("abcde"))
GROUP, POOL = frozenset("abc"), frozenset("de")
PERIODS = st.tuples(st.frozensets(st.sampled_from(INDEX.emails)), st.integers(1, 12))


@st.composite
def quorum_lists(draw: st.DrawFn) -> list[tuple[frozenset[str], int]]:
    """Draw the quorum of a group, sometimes with required participants before it, or a pool after it."""
    quorums = [(GROUP, draw(st.integers(1, len(GROUP))))]
    if required := draw(st.frozensets(st.sampled_from(sorted(GROUP)), max_size=2)):
        quorums.insert(0, (required, len(required)))
    elif draw(st.booleans()):  # only a poll has required participants, and its query cannot have pools
        quorums.append((POOL, draw(st.integers(1, len(POOL)))))
    return quorums


@min_examples(50)
@given(st.lists(PERIODS, min_size=1, max_size=12), quorum_lists(), st.integers(1, 20), st.sampled_from([None, 5, 10]))
def test_meeting_is_possible_without_the_blockers_but_not_without_only_some(periods, quorums, duration, align) -> None:
    free = [group for group, minutes in periods for _ in range(minutes)] + [frozenset()] * duration
    timeline = [Segment(start, end, INDEX.to_bitmask(group)) for start, end, group in runs(free, 0)]
    window = Window(0, max(1, len(free) - duration - 3), get_timezone("UTC"))  # a meeting may run over
    starts = range(0, window.end, align or 1)

    meetings = list_earliest_meetings(timeline, window, duration, align)
    reason = find_blockers(meetings, [Quorum(INDEX.to_bitmask(members), size) for members, size in quorums])

    blockers = frozenset(INDEX.to_emails(reason.blockers))
    assert can_meet_without(blockers, free, quorums, duration, starts)
    # Among several quorums, the earlier ones take precedence over the size of the set.
    candidates = sorted(GROUP if len(quorums) == 1 else blockers)
    fewer = combinations(candidates, len(blockers) - 1) if blockers else ()
    assert not any(can_meet_without(frozenset(others), free, quorums, duration, starts) for others in fewer)


def test_blocker_of_one_quorum_also_lowers_the_next() -> None:
    quorums = [Quorum(INDEX.to_bitmask("c"), 1), Quorum(INDEX.to_bitmask(GROUP), 2)]

    reason = find_blockers([Segment(0, 60, INDEX.to_bitmask("a"))], quorums)

    assert INDEX.to_emails(reason.blockers) == ["c"]
