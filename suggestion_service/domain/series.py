"""Choose the local times at which a group can best meet again and again. Pure functions."""

from collections import Counter, defaultdict
from collections.abc import Iterable, Mapping, Sequence
from functools import reduce
from math import isqrt
from operator import and_
from typing import NamedTuple
from zoneinfo import ZoneInfo

from common.domain.group import Quorum, Segment, meets_quorums
from common.domain.intervals import UtcOffset, get_utc_offsets, iter_whole_days
from common.domain.recurrence import FORTNIGHTLY, WEEKLY
from common.domain.timezones import DAY, DAY_MINUTES, EPOCH, compute_meeting_end, to_local
from common.domain.window import Window
from common.domain.yielding import yield_often
from common.scheduling.models import CommonTime
from suggestion_service.domain.selection import Criteria, attend

_CYCLES = {WEEKLY: 7, FORTNIGHTLY: 14}  # days
_MORNING, _EVENING = 9 * 60, 19 * 60  # it is a burden to start earlier or to end later

_STEPS = 50  # in which the share of absences counts


class FoundSeries(NamedTuple):
    """Meetings at the same local time, each with the people who can come. On the `skipped` dates, these are too few.

    All can be up to `later` minutes later, for the same people each time. Only known with `stretches`.
    """

    meetings: list[Segment]
    skipped: list[Segment]
    later: int = 0

    def limit(self, present: int, pools: int) -> int:
        """Return the same people, without those of the pools who cannot come each time."""
        return reduce(and_, (meeting.present for meeting in self.meetings), present) | present & ~pools


def find_series(common_time: CommonTime, criteria: Criteria) -> list[FoundSeries]:
    """Return the best series of each day of the week, fortnight or month, the best one first.

    The best one has the fewest absences. They are squared for each person, so that one person does not miss most
    meetings for the sake of the others. Differences below one in 50 are ignored. Then the fewest "if needed" times win,
    then the smallest burden of early and late hours, measured on the clock that has the largest.
    """
    people, window = common_time.people, common_time.question.window
    pools = [Quorum(people.bits(pool.attendees), pool.min_attendees) for pool in common_time.question.pools]
    others = people.everyone & ~common_time.question.find_pools(people)
    required = people.bits(common_time.question.attendees) or people.everyone
    clocks: defaultdict[tuple[UtcOffset, ...], int] = defaultdict(int)  # hundreds of time zones share a few dozen
    for zone, members in common_time.zones.items():
        clocks[get_utc_offsets(zone, window.start, window.end)] |= members
    burdens = {each.seconds: _list_burdens(each.seconds, criteria.duration) for clock in clocks for each in clock}
    found = _list_starts(criteria, window)
    if criteria.first_meeting is not None:
        found = [(day, same_time) for day, same_time in found if criteria.first_meeting in same_time]
    times = [
        (start, compute_meeting_end(start, criteria.duration, window.zone))
        for _, same_time in found
        for start in same_time
    ]
    attended = attend(common_time.segments, times)
    preferred = attend(common_time.preferred, times) if common_time.preferred else attended
    quorums = common_time.question.list_quorums(people, common_time.must)
    possible = {start for start, meeting in attended.items() if meets_quorums(meeting.present, quorums)}
    best: dict[int, tuple[tuple[float, ...], FoundSeries]] = {}
    for day, same_time in yield_often(found):
        meetings = [attended[start] for start in same_time if start in possible]
        for pool in pools:
            meetings = _serve(meetings, pool)
        if not meetings:
            continue
        held = {meeting.start for meeting in meetings}
        skipped = [attended[start] for start in same_time if start not in held]
        missing = [others & ~meeting.present for meeting in meetings] + [people.everyone] * len(skipped)
        count = len(same_time)
        squares = _square_absences(absent & required for absent in missing)
        missed = isqrt(_STEPS**2 * squares // (required.bit_count() * count**2))
        reluctant = sum((meeting.present & ~preferred[meeting.start].present).bit_count() for meeting in meetings)
        if day in best and (missed, reluctant / count) > best[day][0][:2]:
            continue
        burden = max(
            sum(
                burdens[seconds][start % DAY_MINUTES]
                for since, until, seconds in clock
                for start, _, present in meetings
                if since <= start < until and present & members
            )
            for clock, members in clocks.items()
        )
        rank = (missed, reluctant / count, burden / count, _square_absences(missing) / count**2, same_time[0])
        ranked = rank, FoundSeries(meetings, skipped)
        best[day] = min(best.get(day, ranked), ranked)
    chosen = [series for _, series in sorted(best.values())[: criteria.limit]]
    if not criteria.stretches:
        return chosen
    align, stretches, covered = criteria.align or 1, [], set[int]()
    for series in chosen:
        # An evening that goes on after midnight is also the early morning of the next day.
        if covered.isdisjoint(meeting.start for meeting in series.meetings):
            later = _find_later(series, attended, align, window.zone)
            covered |= {start + more for start, _, _ in series.meetings for more in range(0, later + 1, align)}
            stretches.append(series._replace(later=later))
    return stretches


def _serve(meetings: Sequence[Segment], pool: Quorum) -> list[Segment]:
    """Return the meetings for which the same people of a pool have time: first the one who has it most often."""
    members, left = pool.members, list(meetings)
    for _ in range(pool.fewest):
        digits: list[int] = []  # of how often each member has time, in the binary system
        for meeting in left:
            carry = meeting.present & members
            for place, digit in enumerate(digits):
                digits[place], carry = digit ^ carry, digit & carry
            digits += [carry] if carry else []
        best = members
        for digit in reversed(digits):
            best = best & digit or best
        chosen = 1 << best.bit_length() - 1
        members &= ~chosen
        left = [meeting for meeting in left if meeting.present & chosen]
    return left


def _find_later(series: FoundSeries, attended: Mapping[int, Segment], align: int, zone: ZoneInfo) -> int:
    """Return how many minutes later the same people can meet each time. More than 24 hours end at midnight."""
    meetings = sorted([*series.meetings, *series.skipped])
    first, length = meetings[0].start, meetings[0].end - meetings[0].start

    def is_same(later: int) -> bool:  # the window may end before the last of these meetings
        at = ((attended.get(start + later), present) for start, _, present in meetings)
        return first + later in attended and all(each is None or each.present == present for each, present in at)

    for later in range(0, DAY_MINUTES - length + 1, align):
        if not is_same(later + align):
            return later
    moment = to_local(first, zone)
    return max(0, DAY_MINUTES - length - moment.hour * 60 - moment.minute) // align * align


def _list_starts(criteria: Criteria, window: Window) -> list[tuple[int, list[int]]]:
    """Return the starts of every possible series, each with the number of its day.

    A clock change may skip a start. If it repeats one, the first counts (RFC 5545, section 3.3.5).
    """
    align, end = criteria.align or 1, window.end - criteria.duration + 1
    series: dict[tuple[int | None, int], dict[int, int]] = {}
    if criteria.is_about_days:
        for day, (start, _) in iter_whole_days(window.zone, window.start, window.end):
            date = (day - EPOCH.date()).days
            series.setdefault((_find_day(date, criteria.repeat), 0), {})[date] = start
    for since, until, seconds in (
        () if criteria.is_about_days else get_utc_offsets(window.zone, window.start, window.end)
    ):
        ahead = seconds // 60
        for shown in range(since + ahead + -(since + ahead) % align, min(until, end) + ahead, align):
            date, time = divmod(shown, DAY_MINUTES)
            series.setdefault((_find_day(date, criteria.repeat), time), {}).setdefault(date, shown - ahead)
    return [(day, list(starts.values())) for (day, _), starts in series.items() if day is not None]


def _find_day(date: int, repeat: str | None) -> int | None:
    """Return the number of a date, counted from 1970, in its week or fortnight, or such as the second Tuesday."""
    if repeat in _CYCLES:
        return date % _CYCLES[repeat]
    day = (EPOCH + date * DAY).day - 1
    return day // 7 * 7 + date % 7 if day < 28 else None  # some months have no fifth Tuesday


def _square_absences(missing: Iterable[int]) -> int:
    """Return the sum of the squares of everyone's absences: for each pair of meetings, how many people miss both."""
    absent = Counter(missing).items()
    return sum((one & other).bit_count() * times * again for one, times in absent for other, again in absent)


def _list_burdens(seconds: int, duration: int) -> list[int]:
    """Return how many minutes of a meeting are before 9:00 or after 19:00, for each minute of the day in UTC."""
    times = [(minute + seconds // 60) % DAY_MINUTES for minute in range(DAY_MINUTES)]
    return [max(_MORNING - time, 0) + max(time + duration - _EVENING, 0) for time in times]
