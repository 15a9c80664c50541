"""Build the VTIMEZONE components of iCalendar files (RFC 5545, section 3.6.5). Times are in epoch minutes.

Outlook reads one STANDARD and one DAYLIGHT observance, each with a yearly rule for a weekday of a month (MS-OXCICAL,
section 2.1.3.1.1.19.2). Transitions without such a rule get RDATEs.
"""

from bisect import bisect_left, bisect_right
from collections import defaultdict
from collections.abc import Sequence
from datetime import UTC, datetime, time, timedelta
from functools import lru_cache
from itertools import pairwise
from typing import NamedTuple
from zoneinfo import ZoneInfo

import icalendar

from common.domain import timezones
from common.domain.intervals import Interval, UtcOffset, get_utc_offsets
from common.domain.recurrence import weekday_ordinal
from common.domain.timezones import DAY, from_epoch_minutes, to_epoch_minutes, to_local
from common.ical.files import WEEKDAYS

# How many years of transitions after the window are used to infer a yearly rule. This is enough to distinguish the
# last Sunday of a month from the fourth, because the last one is the fifth in at least one of these years.
_YEARS_AHEAD = 7
# The minimum distance between two occurrences of a yearly rule.
_SHORTEST_YEAR = 52 * 7 * DAY


class _Transition(NamedTuple):
    """The UTC offsets, in seconds, before and after a transition, and the abbreviation that applies after it."""

    offset_from: int
    offset_to: int
    tzname: str


class _Observance(NamedTuple):
    """A STANDARD or DAYLIGHT component. Its onsets are in the local time before the transition."""

    transition: _Transition
    onsets: list[datetime]
    is_daylight: bool


class _YearlyPattern(NamedTuple):
    """A time on a weekday of a month, such as 02:00 on `-1SU` of March.

    Among the patterns of one onset, `min()` prefers the last weekday (`-1SU`) to the nth (`4SU`).
    """

    time_of_day: time
    month: int
    by_day: str


@lru_cache(maxsize=1 << 8)
def build_vtimezones(tz: ZoneInfo, start: int, end: int) -> tuple[icalendar.Timezone, ...]:
    """Return a VTIMEZONE that is correct from `start` to `end`, as a tuple. The tuple is empty for UTC."""
    if tz.key == timezones.DEFAULT_TIMEZONE:
        return ()
    range_start = _get_year_start(to_local(start, tz).year - 1)
    range_end = _get_year_start(to_local(end, tz).year + _YEARS_AHEAD + 1)
    offsets = get_utc_offsets(tz, range_start, range_end)
    # An offset counts as DST if a transition from it sets the clocks back.
    dst_offsets = {before.seconds for before, after in pairwise(offsets) if before.seconds > after.seconds}
    vtimezone = _build_vtimezone(tz, offsets, (start, range_end), dst_offsets)
    if any("RDATE" in component for component in vtimezone.subcomponents):
        # No yearly rule fits all those years, so try again with only the transitions near the window: the last one
        # before `start`, and all until `end`. If the window has no transition, include the next one after it.
        first_index = max(bisect_right(offsets, start, key=lambda offset: offset.since) - 1, 0)
        end_index = max(bisect_left(offsets, end, key=lambda offset: offset.since), first_index + 2)
        # A transition is a pair of offsets, so the first one also needs the offset before it.
        nearby_offsets = offsets[max(first_index - 1, 0) : end_index]
        vtimezone = _build_vtimezone(tz, nearby_offsets, (start, end), dst_offsets)
    return (vtimezone,)


def _get_year_start(year: int) -> int:
    return to_epoch_minutes(datetime(year, 1, 1, tzinfo=UTC))


def _build_vtimezone(
    tz: ZoneInfo, offsets: Sequence[UtcOffset], window: Interval, dst_offsets: set[int]
) -> icalendar.Timezone:
    """Describe the transitions between consecutive offsets, so that the result is correct within the window."""
    start, end = window
    naive_start, naive_end = (from_epoch_minutes(minute).replace(tzinfo=None) for minute in (start, end))
    observances = _group_transitions(tz, offsets, dst_offsets)
    has_transition_before_start = len(offsets) > 1 and offsets[1].since <= start
    if not has_transition_before_start or all(observance.is_daylight for observance in observances):
        observances.insert(0, _build_initial_observance(tz, offsets[0]))
    # If the first observance has two onsets that fit no yearly rule, try to backdate the first onset so that they do.
    onsets = observances[0].onsets
    has_at_most_one_earlier_transition = len(offsets) > 2 and offsets[2].since > start
    if len(onsets) == 2 and has_at_most_one_earlier_transition and not _find_yearly_rule(onsets, naive_end):
        onsets[0] = _backdate_onset(onsets[1], naive_start) or onsets[0]
    vtimezone = icalendar.Timezone()
    vtimezone.add("TZID", tz.key)
    for observance in observances:
        vtimezone.add_component(_build_observance_component(observance, naive_end))
    return vtimezone


def _group_transitions(tz: ZoneInfo, offsets: Sequence[UtcOffset], dst_offsets: set[int]) -> list[_Observance]:
    onsets_by_transition: dict[_Transition, list[datetime]] = defaultdict(list)
    for before, after in pairwise(offsets):
        instant = from_epoch_minutes(after.since)
        transition = _Transition(before.seconds, after.seconds, str(instant.astimezone(tz).tzname()))
        onsets_by_transition[transition].append((instant + timedelta(seconds=before.seconds)).replace(tzinfo=None))
    observances = []
    for transition, onsets in onsets_by_transition.items():
        is_daylight = transition.offset_to in dst_offsets and transition.offset_to > transition.offset_from
        observances.append(_Observance(transition, onsets, is_daylight))
    return observances


def _build_initial_observance(tz: ZoneInfo, offset: UtcOffset) -> _Observance:
    """Return a STANDARD observance for the time before the first transition."""
    instant = from_epoch_minutes(offset.since)
    transition = _Transition(offset.seconds, offset.seconds, str(instant.astimezone(tz).tzname()))
    return _Observance(transition, [datetime(instant.year, 1, 1)], is_daylight=False)  # noqa: DTZ001  local time


def _backdate_onset(next_onset: datetime, window_start: datetime) -> datetime | None:
    """Return the onset that follows the pattern of `next_onset` a year earlier, if that is before the window.

    The exact date of the only transition before the window does not matter, so it can be moved to fit a yearly rule.
    """
    pattern = min(_get_yearly_patterns(next_onset))
    for weeks in (52, 53):
        onset = next_onset - weeks * 7 * DAY
        if pattern in _get_yearly_patterns(onset) and onset < window_start - DAY:
            return onset
    return None


def _build_observance_component(observance: _Observance, end: datetime) -> icalendar.Component:
    transition, onsets, is_daylight = observance
    component = icalendar.TimezoneDaylight() if is_daylight else icalendar.TimezoneStandard()
    component.TZOFFSETFROM = timedelta(seconds=transition.offset_from)
    component.TZOFFSETTO = timedelta(seconds=transition.offset_to)
    component.add("TZNAME", transition.tzname)
    component.DTSTART = onsets[0]
    if transition.offset_from != transition.offset_to and (rule := _find_yearly_rule(onsets, end)):
        component.add("RRULE", rule)
    elif len(onsets) > 1:
        # ical.js reads only one date per line, and ignores DTSTART if there is an RDATE.
        for onset in onsets:
            component.add("RDATE", onset)
    return component


def _find_yearly_rule(onsets: list[datetime], end: datetime) -> icalendar.vRecur | None:
    """Return a yearly rule that generates exactly these onsets until `end`, if there is one."""
    is_yearly = [onset.year for onset in onsets] == [*range(onsets[0].year, onsets[-1].year + 1)]
    if not is_yearly or onsets[-1] + _SHORTEST_YEAR < end:
        return None
    common_patterns = set.intersection(*map(_get_yearly_patterns, onsets))
    if not common_patterns:
        return None
    pattern = min(common_patterns)
    return icalendar.vRecur(FREQ="YEARLY", BYMONTH=pattern.month, BYDAY=pattern.by_day)


def _get_yearly_patterns(onset: datetime) -> set[_YearlyPattern]:
    """Describe an onset as the nth weekday of its month and, if that applies too, as the last one."""
    weekday = WEEKDAYS[onset.weekday()]
    patterns = {_YearlyPattern(onset.time(), onset.month, f"{weekday_ordinal(onset)}{weekday}")}
    if (onset + 7 * DAY).month != onset.month:
        patterns.add(_YearlyPattern(onset.time(), onset.month, f"-1{weekday}"))
    return patterns
