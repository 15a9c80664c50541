"""Find the local times at which a group can best meet regularly."""

from collections import Counter, defaultdict
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from fractions import Fraction
from functools import reduce
from math import isqrt
from operator import and_
from typing import NamedTuple

from common.domain.attendance import attendance_by_start
from common.domain.group import Quorum, Segment, meets_quorums
from common.domain.intervals import UtcOffset, get_utc_offsets, iter_whole_days
from common.domain.recurrence import MONTHLY, WEEKS_BY_FREQUENCY
from common.domain.timezones import DAY, DAY_MINUTES, EPOCH, compute_meeting_end, get_day_bounds, to_local
from common.domain.window import Window
from common.domain.yielding import yield_often
from common.scheduling.models import CommonTime
from suggestion_service.models import Criteria, SeriesSuggestion

_DAYS_IN_EVERY_MONTH = 28
# Minutes of a meeting outside these local times count as inconvenient.
_WORKDAY_START = 9 * 60
_WORKDAY_END = 19 * 60
# The share of missed meetings is rounded down to this many levels (steps of 2 %), so that similar series tie.
_ABSENCE_LEVELS = 50


class _Candidate(NamedTuple):
    """The occurrences of a possible series. `cycle_day` identifies its day in the week, fortnight or month."""

    cycle_day: int
    starts: list[int]


class _Absences(NamedTuple):
    """How often some attendees, either the required or the optional ones, miss a series.

    Attributes:
        squared_shares: The sum of each one's squared share of missed occurrences.
        never_present: How many of them miss every occurrence.
    """

    squared_shares: Fraction
    never_present: int


class _Finalist(NamedTuple):
    """A series that no other on its day beats in attendance so far.

    Attributes:
        absence_levels: Those of the required attendees, and then those of the optional ones. See `_keep_best_attended`.
    """

    candidate: _Candidate
    series: SeriesSuggestion
    absence_levels: tuple[int, ...] = ()


class _Rank(NamedTuple):
    """All criteria for a series, in order of importance. Lower is better.

    Attributes:
        mean_if_needed: The average number of attendees per occurrence for whom the time is only "if needed".
        inconvenient_minutes: The average minutes per occurrence outside the workday, in the worst affected time zone.
        all_absences: The sum of each attendee's squared share of missed occurrences, optional attendees included.
    """

    absence_levels: tuple[int, ...]
    mean_if_needed: float
    inconvenient_minutes: float
    all_absences: float
    first_start: int


def find_series(common_time: CommonTime, criteria: Criteria) -> list[SeriesSuggestion]:
    """Return the best series for each day of the week, fortnight or month, best first. `_Rank` defines the order."""
    window = common_time.query.window
    candidates = _list_candidates(criteria, window)
    occurrences = [
        (start, compute_meeting_end(start, criteria.duration, window.tz))
        for candidate in candidates
        for start in candidate.starts
    ]
    evaluator = _SeriesEvaluator(common_time, criteria.duration, occurrences)

    finalists = [
        _Finalist(candidate, series)
        for candidate in yield_often(candidates)
        if (series := evaluator.build_series(candidate.starts))
    ]
    if not finalists:
        return []
    finalists = _keep_best_attended(finalists, evaluator, evaluator.required)
    if evaluator.optional:
        finalists = _keep_best_attended(finalists, evaluator, evaluator.optional)

    best_by_day: dict[int, SeriesSuggestion] = {}
    ranks = [evaluator.rank(finalist) for finalist in yield_often(finalists)]
    for _, finalist in sorted(zip(ranks, finalists, strict=True)):
        best_by_day.setdefault(finalist.candidate.cycle_day, finalist.series)
    selected = list(best_by_day.values())
    # A quorum of one lets attendees miss dates, not the whole series. A higher quorum states who is enough, and the
    # participants of an event are not required.
    if common_time.query.date_quorum == 1 and not common_time.query.event:
        selected = _omit_less_complete(selected, evaluator)
    selected = selected[: criteria.limit]
    if criteria.as_ranges:
        return _extend_to_ranges(selected, _RangeFinder(evaluator, criteria, window))
    return selected


def _keep_best_attended(finalists: Sequence[_Finalist], evaluator: _SeriesEvaluator, members: int) -> list[_Finalist]:
    """Return those series of each day that these attendees miss least, with their level of absences appended.

    The level is the root mean square of the share of occurrences that each attendee misses, from 0 to _ABSENCE_LEVELS.
    Squares keep one attendee from missing most meetings for the sake of the others. It leaves out as many attendees as
    never come to the best attended series, because their absence would dwarf the differences among the others.
    """
    absences = [evaluator.count_absences(finalist.series, members) for finalist in yield_often(finalists)]
    left_out = min(absences).never_present
    counted = max(1, members.bit_count() - left_out)
    levels = [isqrt(int(_ABSENCE_LEVELS**2 * (squared_shares - left_out) / counted)) for squared_shares, _ in absences]
    best_levels: dict[int, int] = {}
    for finalist, level in zip(finalists, levels, strict=True):
        day = finalist.candidate.cycle_day
        best_levels[day] = min(level, best_levels.get(day, level))
    return [
        finalist._replace(absence_levels=(*finalist.absence_levels, level))
        for finalist, level in zip(finalists, levels, strict=True)
        if level == best_levels[finalist.candidate.cycle_day]
    ]


def _omit_less_complete(ranked: Sequence[SeriesSuggestion], evaluator: _SeriesEvaluator) -> list[SeriesSuggestion]:
    """Omit each series to which more required attendees never come than to the first."""
    counts = [evaluator.count_absences(series, evaluator.required).never_present for series in ranked]
    return [series for series, count in zip(ranked, counts, strict=True) if count <= counts[0]]


def _list_candidates(criteria: Criteria, window: Window) -> list[_Candidate]:
    """Return every possible series.

    A DST change may skip a local time. If it repeats one, the first counts (RFC 5545, section 3.3.5).
    """
    starts_by_series: dict[tuple[int, int], dict[int, int]] = {}
    for day_number, time_of_day, start in _iter_local_starts(criteria, window):
        cycle_day = _get_cycle_day(day_number, criteria.repeat)
        if cycle_day is not None:
            starts_by_series.setdefault((cycle_day, time_of_day), {}).setdefault(day_number, start)
    series_keys = list(starts_by_series)
    if criteria.first_meeting is not None:  # it may have passed, so the window need not contain it
        first = to_local(criteria.first_meeting, window.tz)
        cycle_day = _get_cycle_day((first.date() - EPOCH.date()).days, criteria.repeat)
        time_of_day = 0 if criteria.is_all_day else first.hour * 60 + first.minute
        series_keys = [key for key in series_keys if key == (cycle_day, time_of_day)]
    return [_Candidate(day, list(starts_by_series[day, time].values())) for day, time in series_keys]


def _iter_local_starts(criteria: Criteria, window: Window) -> Iterator[tuple[int, int, int]]:
    """Yield (local date in days since 1970, local minute of the day, start) for each meeting that fits the window."""
    if criteria.is_all_day:
        for day, (start, _) in iter_whole_days(window.tz, window.start, window.end):
            yield (day - EPOCH.date()).days, 0, start
        return
    align = criteria.align or 1
    last_start = window.end - criteria.duration
    for since, until, offset_seconds in get_utc_offsets(window.tz, window.start, window.end):
        offset = offset_seconds // 60
        first_start = since + -(since + offset) % align
        for start in range(first_start, min(until, last_start + 1), align):
            day_number, time_of_day = divmod(start + offset, DAY_MINUTES)
            yield day_number, time_of_day, start


def _get_cycle_day(day_number: int, repeat: str | None) -> int | None:
    """Return a number that the dates of a series share, such as all second Tuesdays of a month.

    Return None for the fifth Tuesday, for example, because not every month has one.
    """
    if repeat and repeat != MONTHLY:
        return day_number % (7 * WEEKS_BY_FREQUENCY[repeat])
    day_of_month = (EPOCH + day_number * DAY).day
    if day_of_month > _DAYS_IN_EVERY_MONTH:
        return None
    week_of_month = (day_of_month - 1) // 7
    return week_of_month * 7 + day_number % 7


class _SeriesEvaluator:
    """Builds and ranks the candidates of one query."""

    def __init__(self, common_time: CommonTime, duration: int, occurrences: Sequence[tuple[int, int]]) -> None:
        query, index = common_time.query, common_time.attendee_index
        self._everyone = index.everyone
        self.required = index.to_bitmask(query.attendees or query.pool_attendees)  # a query may have only pools
        self.optional = index.to_bitmask(query.optional_attendees)
        self._not_in_pools = index.everyone & ~index.to_bitmask(query.pool_attendees)
        self._pools = [Quorum(index.to_bitmask(pool.attendees), pool.min_attendees) for pool in query.pools]

        self.attendance = attendance_by_start(common_time.segments, occurrences)
        self._preferred = self.attendance
        if common_time.preferred:
            self._preferred = attendance_by_start(common_time.preferred, occurrences)
        self._series_quorums = common_time.build_quorums()
        date_quorums = replace(query, quorum=query.date_quorum).build_quorums(index, common_time.required)
        self._feasible = {
            start for start, meeting in self.attendance.items() if meets_quorums(meeting.present, date_quorums)
        }

        # Hundreds of time zones share a few dozen sequences of UTC offsets.
        self._attendees_by_offsets: defaultdict[tuple[UtcOffset, ...], int] = defaultdict(int)
        for tz, members in common_time.attendees_by_tz.items():
            self._attendees_by_offsets[get_utc_offsets(tz, query.window.start, query.window.end)] |= members
        all_offsets = {offset.seconds for utc_offsets in self._attendees_by_offsets for offset in utc_offsets}
        self._inconvenience = {seconds: _tabulate_inconvenience(seconds, duration) for seconds in all_offsets}

    def build_series(self, starts: Sequence[int]) -> SeriesSuggestion | None:
        """Return the series with these occurrences, or None if none of them has enough attendees."""
        meetings = [self.attendance[start] for start in starts if start in self._feasible]
        for pool in self._pools:
            meetings = _assign_pool(meetings, pool)
        if not any(meets_quorums(meeting.present, self._series_quorums) for meeting in meetings):
            return None
        meeting_starts = {meeting.start for meeting in meetings}
        return SeriesSuggestion(meetings, [self.attendance[start] for start in starts if start not in meeting_starts])

    def count_if_needed(self, start: int) -> int:
        """Return how many attendees can attend the occurrence at `start` only if needed."""
        return (self.attendance[start].present & ~self._preferred[start].present).bit_count()

    def count_absences(self, series: SeriesSuggestion, members: int) -> _Absences:
        absent_sets = [absent & members for absent in self._list_absent(series)]
        squared_shares = Fraction(_sum_squared_absences(absent_sets), len(absent_sets) ** 2)
        return _Absences(squared_shares, never_present=reduce(and_, absent_sets).bit_count())

    def rank(self, finalist: _Finalist) -> _Rank:
        candidate, series, absence_levels = finalist
        count = len(candidate.starts)
        if_needed = sum(self.count_if_needed(meeting.start) for meeting in series.meetings)
        inconvenient_minutes = max(
            self._sum_inconvenience(series.meetings, utc_offsets, members)
            for utc_offsets, members in self._attendees_by_offsets.items()
        )
        all_absences = _sum_squared_absences(self._list_absent(series))
        return _Rank(
            absence_levels,
            if_needed / count,
            inconvenient_minutes / count,
            all_absences / count**2,
            candidate.starts[0],
        )

    def _list_absent(self, series: SeriesSuggestion) -> list[int]:
        """Return the set of absent attendees for each occurrence.

        Everyone is absent from a skipped occurrence. At a meeting that takes place, pool members never count as absent.
        """
        absent = [self._not_in_pools & ~meeting.present for meeting in series.meetings]
        return absent + [self._everyone] * len(series.skipped)

    def _sum_inconvenience(self, meetings: Sequence[Segment], utc_offsets: Sequence[UtcOffset], members: int) -> int:
        return sum(
            self._inconvenience[offset_seconds][start % DAY_MINUTES]
            for since, until, offset_seconds in utc_offsets
            for start, _, present in meetings
            if since <= start < until and present & members
        )


def _tabulate_inconvenience(offset_seconds: int, duration: int) -> list[int]:
    """Return how many minutes a meeting starts too early or ends too late, by its minute of the day in UTC."""
    local_starts = [(minute + offset_seconds // 60) % DAY_MINUTES for minute in range(DAY_MINUTES)]
    return [max(_WORKDAY_START - start, 0) + max(start + duration - _WORKDAY_END, 0) for start in local_starts]


def _sum_squared_absences(absent_sets: Iterable[int]) -> int:
    """Return the sum of each attendee's squared number of absences.

    This equals the number of attendees who miss both meetings, summed over all pairs of meetings.
    """
    counts = Counter(absent_sets).items()
    return sum(
        (first & second).bit_count() * first_count * second_count
        for first, first_count in counts
        for second, second_count in counts
    )


def _assign_pool(meetings: Sequence[Segment], pool: Quorum) -> list[Segment]:
    """Return the meetings that the same members of a pool can attend. Members are picked greedily, one by one."""
    unassigned, needed = pool
    remaining = list(meetings)
    for _ in range(needed):
        member = _find_most_available(remaining, unassigned)
        unassigned &= ~member
        remaining = [meeting for meeting in remaining if meeting.present & member]
    return remaining


def _find_most_available(meetings: Iterable[Segment], members: int) -> int:
    """Return the bit of the member who can attend the most meetings. A tie goes to the highest bit."""
    # Count for all members at once: item n holds binary digit n of each member's count.
    count_digits: list[int] = []
    for meeting in meetings:
        carry = meeting.present & members
        for position, digit in enumerate(count_digits):
            count_digits[position], carry = digit ^ carry, digit & carry
        if carry:
            count_digits.append(carry)
    leaders = members
    for digit in reversed(count_digits):
        if leaders & digit:
            leaders &= digit
    return 1 << (leaders.bit_length() - 1)


class _RangeFinder:
    """Finds the later starts that suit the attendees of a series equally well.

    As for single meetings (see `merge_meetings`), a range joins adjacent starts with the same attendees and the same
    number of them who can attend only if needed. For a series, this must hold on every date.
    """

    def __init__(self, evaluator: _SeriesEvaluator, criteria: Criteria, window: Window) -> None:
        self._evaluator = evaluator
        self._align = criteria.align or 1
        self._is_monthly = criteria.repeat == MONTHLY
        self._tz = window.tz
        # A local start counts the minutes since 1970 in local time.
        self._starts_by_local: dict[int, int] = {}
        for day_number, time_of_day, start in _iter_local_starts(criteria, window):
            if start in evaluator.attendance:
                self._starts_by_local.setdefault(day_number * DAY_MINUTES + time_of_day, start)
        self._local_by_start = {start: local for local, start in self._starts_by_local.items()}

    def find_slack(self, series: SeriesSuggestion) -> int:
        """Return how many minutes later the series could start.

        A monthly series must start on the same day: the day after a first Thursday is not always a first Friday.
        """
        slack = self._find_equivalent_delay(series)
        if self._is_monthly:
            first_start = series.meetings[0].start
            _, day_end = get_day_bounds(to_local(first_start, self._tz).date(), self._tz)
            slack = min(slack, day_end - 1 - first_start)
        return slack // self._align * self._align

    def iter_starts(self, series: SeriesSuggestion) -> Iterator[int]:
        """Yield every start within the ranges of the series' meetings."""
        for delay in range(0, series.slack + 1, self._align):
            delayed = self._delay(series, delay)
            yield from (delayed[meeting.start] for meeting in series.meetings if meeting.start in delayed)

    def _find_equivalent_delay(self, series: SeriesSuggestion) -> int:
        """Return the minutes by which every occurrence can be delayed without a change in attendance.

        If the resulting range would be longer than 24 hours, it is cut off at the first local midnight.
        """
        first = series.meetings[0]
        max_delay = DAY_MINUTES - (first.end - first.start)
        for delay in range(0, max_delay + 1, self._align):
            delayed = self._delay(series, delay + self._align)
            if not delayed or not all(self._is_equivalent(start, later) for start, later in delayed.items()):
                return delay
        return max(0, max_delay - self._local_by_start[first.start] % DAY_MINUTES)

    def _delay(self, series: SeriesSuggestion, delay: int) -> dict[int, int]:
        """Return the new start of each occurrence, by its old one, if the first meeting starts `delay` minutes later.

        All occurrences move to the same local time, even in the night of a DST change. An occurrence is omitted if the
        change skips that time, or if the window ends before it. The result is empty if the first meeting cannot move.
        """
        first_start = series.meetings[0].start
        if first_start + delay not in self._local_by_start:
            return {}
        shift = self._local_by_start[first_start + delay] - self._local_by_start[first_start]
        return {
            start: self._starts_by_local[local]
            for start, _, _ in (*series.meetings, *series.skipped)
            if (local := self._local_by_start[start] + shift) in self._starts_by_local
        }

    def _is_equivalent(self, start: int, other_start: int) -> bool:
        attendance, count_if_needed = self._evaluator.attendance, self._evaluator.count_if_needed
        has_same_attendees = attendance[start].present == attendance[other_start].present
        return has_same_attendees and count_if_needed(start) == count_if_needed(other_start)


def _extend_to_ranges(selected: Iterable[SeriesSuggestion], finder: _RangeFinder) -> list[SeriesSuggestion]:
    """Add the slack to each series, and drop a series that lies within the range of a better one."""
    ranges = []
    covered_starts: set[int] = set()
    for series in selected:
        # A range that continues after midnight also covers the early morning of the next day.
        if covered_starts.isdisjoint(meeting.start for meeting in series.meetings):
            extended = series._replace(slack=finder.find_slack(series))
            covered_starts.update(finder.iter_starts(extended))
            ranges.append(extended)
    return ranges
