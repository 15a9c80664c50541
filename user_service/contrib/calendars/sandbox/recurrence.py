"""Expands events into busy times, with their recurrences, exceptions and overrides (RFC 5545, section 3.8.5)."""

from bisect import bisect_right
from collections import defaultdict
from collections.abc import Iterator
from datetime import datetime, time, timedelta
from functools import lru_cache
from itertools import chain
from typing import NamedTuple
from zoneinfo import ZoneInfo

from common.domain.intervals import Interval, Intervals, clip, merge
from common.domain.timezones import DAY, EPOCH, MINUTE, from_local
from user_service.contrib.calendars.appointments import MAX_APPOINTMENTS, Appointment
from user_service.contrib.calendars.sandbox.rrules import RecurrenceRule
from user_service.contrib.calendars.sandbox.times import (
    LAST_YEAR,
    DateOrTime,
    NominalDuration,
    TimeZoneResolver,
    to_utc,
    with_tzinfo,
)
from user_service.contrib.calendars.sandbox.vevents import PARSE_ERRORS, VEvent, parse_vevent, parse_vfreebusy
from user_service.ical.components import CalendarError, Component

MAX_BUSY_TIMES = 20_000
TOO_MANY_BUSY_TIMES = f"It has more than {MAX_BUSY_TIMES:,} separate busy times."

# To limit memory use, intervals are merged whenever there are more than this.
_MERGE_THRESHOLD = 50_000
_NAIVE_EPOCH = EPOCH.replace(tzinfo=None)
_MAX_MARGIN = 40 * 366 * DAY  # keeps the start of an expanded window after the epoch
_END_OF_TIME = datetime(LAST_YEAR, 12, 31)  # noqa: DTZ001  local time

_cached_from_local = lru_cache(maxsize=1 << 12)(from_local)


class ExpandedCalendar(NamedTuple):
    """Merged busy times, the appointments among them, and the number of events that were not parsed completely."""

    busy: Intervals
    appointments: tuple[Appointment, ...]
    unread_events: int


def compute_busy_times(
    calendars: list[Component], user_tz: ZoneInfo, start: int, end: int, *, tentative_is_busy: bool
) -> ExpandedCalendar:
    """Return the busy times between two minutes. Free/busy periods are no appointments, because they may be merged.

    `calendars` come from `extract_calendars`. Raise CalendarError if there are too many busy times.
    """
    intervals: list[Interval] = []
    appointments: dict[Appointment, None] = {}  # unlike a set, it keeps their order, in which they are sorted faster
    unread_events = 0
    for calendar in calendars:
        resolver = TimeZoneResolver(calendar, user_tz)
        events_by_uid, periods, parse_failures = _parse_components(calendar, resolver, tentative_is_busy)
        intervals += clip(periods, start, end)
        unread_events += parse_failures
        for uid, events in events_by_uid.items():
            try:
                occurrences = clip(expand_events(events, resolver, start, end), start, end)
            except PARSE_ERRORS:
                unread_events += 1
                continue
            intervals += occurrences
            kept = occurrences[: MAX_APPOINTMENTS - len(appointments)]
            appointments |= {(since, until, uid): None for since, until in kept}
            if len(intervals) > _MERGE_THRESHOLD:
                intervals = list(merge(intervals))
    busy = merge(intervals)
    if len(busy) > MAX_BUSY_TIMES:
        raise CalendarError(TOO_MANY_BUSY_TIMES)
    return ExpandedCalendar(busy, tuple(sorted(appointments)), unread_events)


def _parse_components(
    calendar: Component, resolver: TimeZoneResolver, tentative_is_busy: bool
) -> tuple[dict[str, list[VEvent]], list[Interval], int]:
    """Return a calendar's events by UID, its free/busy periods, and the number of components that had errors."""
    events_by_uid: dict[str, list[VEvent]] = defaultdict(list)
    periods: list[Interval] = []
    failures = 0
    master_uids = {child.text("UID") for child in calendar.components if "RECURRENCE-ID" not in child.properties}
    for component in calendar.components:
        previous_error_count = resolver.error_count
        try:
            if component.name == "VEVENT":
                event = parse_vevent(component, resolver, tentative_is_busy=tentative_is_busy)
                uid = component.text("UID")
                events_by_uid[uid].append(event)
                # This is one changed date, or a series that was copied from one. Only its first date counts as busy.
                if "RRULE" in component.properties and uid not in master_uids and not event.is_free:
                    resolver.error_count += 1
            elif component.name == "VFREEBUSY":
                parsed = parse_vfreebusy(component, resolver, tentative_is_busy=tentative_is_busy)
                periods += [to_interval(start, duration, resolver.user_tz) for start, duration in parsed]
        except PARSE_ERRORS:
            resolver.error_count += 1
        if resolver.error_count > previous_error_count:
            failures += 1
    return events_by_uid, periods, failures


def expand_events(events: list[VEvent], resolver: TimeZoneResolver, start: int, end: int) -> Iterator[Interval]:
    """Yield the intervals of all events that share a UID: those between two minutes, and possibly others.

    The events need not form one series, because timetables and phones reuse UIDs. In that case, an event is superseded
    only by one with a higher SEQUENCE and the same start or RECURRENCE-ID.
    """
    events = _drop_old_revisions(events)
    first = events[0]
    if len(events) == 1 and not (first.rrules or first.rdates or first.exdates):
        if not first.is_free:
            yield from _to_appointments(first.start, first.duration, resolver.user_tz, first.travel_time)
        return

    masters = _keep_highest_sequence([(event.start, event) for event in events if not event.recurrence_id])
    all_series = [_Series(master, resolver) for master in masters]
    overrides = _keep_highest_sequence([(event.recurrence_id, event) for event in events if event.recurrence_id])
    overrides = [override for override in overrides if not any(series.has_deleted(override) for series in all_series)]
    for override in overrides:
        if not override.is_free:
            yield from _to_appointments(override.start, override.duration, resolver.user_tz, override.travel_time)
    for series in all_series:
        yield from series.expand(overrides, start, end)


def _drop_old_revisions(events: list[VEvent]) -> list[VEvent]:
    """Keep only the latest master event, and all overrides, if the masters look like revisions of one event.

    A master has no RECURRENCE-ID. Masters look like revisions if their SEQUENCEs differ and all or none of them recur.
    """
    masters = [event for event in events if not event.recurrence_id]
    sequences = {master.sequence for master in masters}
    are_revisions = len(sequences) == len(masters) and len({bool(master.rrules) for master in masters}) == 1
    if not are_revisions:
        return events
    latest = max(sequences)
    return [event for event in events if event.recurrence_id or event.sequence == latest]


def _keep_highest_sequence(keyed_events: list[tuple[DateOrTime, VEvent]]) -> list[VEvent]:
    """Return the events that have the highest SEQUENCE among those with the same key."""
    highest: dict[DateOrTime, int] = {}
    for key, event in keyed_events:
        highest[key] = max(event.sequence, highest.get(key, event.sequence))
    return [event for key, event in keyed_events if event.sequence == highest[key]]


def _to_appointments(
    start: DateOrTime, duration: timedelta, user_tz: ZoneInfo, travel_time: timedelta
) -> tuple[Interval, ...]:
    """Return an occurrence and any travel to it separately, so that a meeting's copy keeps the meeting's start."""
    departure, end = to_interval(start, duration, user_tz, travel_time)
    if not travel_time:
        return ((departure, end),)
    arrival, _ = to_interval(start, duration, user_tz)
    return (departure, arrival), (arrival, end)


def to_interval(
    start: DateOrTime, duration: timedelta, user_tz: ZoneInfo, travel_time: timedelta = timedelta()
) -> Interval:
    """Return an occurrence in minutes since the epoch, rounded outward. One without a duration stays empty."""
    if not isinstance(start, datetime):
        midnight = datetime.combine(start, time())
        end_midnight = min(midnight, _END_OF_TIME) + min(duration, _END_OF_TIME - midnight)
        return _cached_from_local(midnight, user_tz), _cached_from_local(end_midnight, user_tz)
    elapsed = duration.elapsed_from(start) if isinstance(duration, NominalDuration) else duration
    since_epoch = to_utc(start) - EPOCH
    begin, end = since_epoch, since_epoch + elapsed
    if end < begin:
        begin, end = end, begin
    start_minute = (begin - travel_time) // MINUTE
    if not duration and not travel_time:
        return start_minute, start_minute
    return start_minute, -(-end // MINUTE)  # the end is rounded up


class _Segment(NamedTuple):
    """The occurrences of a series from `first_start` on. They are moved by `shift`, and otherwise follow `event`."""

    first_start: datetime
    shift: timedelta
    event: VEvent


class _Series:
    """A master event and its occurrences. They repeat in the event's local time, so all datetimes here are naive."""

    def __init__(self, master: VEvent, resolver: TimeZoneResolver) -> None:
        self._master = master
        self._resolver = resolver
        self._tz = master.start.tzinfo if isinstance(master.start, datetime) else resolver.user_tz
        self._first_start = self._to_local(master.start)
        self._exdates = {self._to_occurrence_start(exdate) for exdate in master.exdates}
        self._rule_ends = [self._get_rule_end(rule) for rule in master.rrules]

    def has_deleted(self, override: VEvent) -> bool:
        """Return whether a later revision of the series has deleted the occurrence of an override.

        Within the same revision, an EXDATE only means that the occurrence does not take place at its original time.
        """
        if override.recurrence_id is None or override.sequence >= self._master.sequence:
            return False
        occurrence = self._to_occurrence_start(override.recurrence_id)
        return occurrence in self._exdates or occurrence > max(self._rule_ends, default=_END_OF_TIME)

    def expand(self, overrides: list[VEvent], start: int, end: int) -> Iterator[Interval]:
        """Yield the intervals between two minutes, except those of overridden occurrences."""
        overridden = [
            (self._to_occurrence_start(override.recurrence_id), override)
            for override in overrides
            if override.recurrence_id
        ]
        # A THISANDFUTURE override starts a new segment, in which all occurrences move by the same amount.
        segment_events = [(self._first_start, self._master)]
        segment_events += [(occurrence, override) for occurrence, override in overridden if override.is_this_and_future]
        segment_events.sort(key=lambda pair: pair[0])
        if all(event.is_free for _, event in segment_events):
            return
        segments = [_Segment(first, self._to_local(event.start) - first, event) for first, event in segment_events]
        rdates = [(self._to_occurrence_start(rdate), duration) for rdate, duration in self._master.rdates]

        # Widen the window, because an occurrence that starts outside it may still overlap it.
        extents = [abs(shift) + event.duration + event.travel_time for _, shift, event in segments]
        extents += [duration for _, duration in rdates if duration]
        margin = min(max(extents), _MAX_MARGIN) + 2 * DAY  # the window is in UTC, but occurrences are in local time
        earliest = _NAIVE_EPOCH + start * MINUTE - margin
        latest = _NAIVE_EPOCH + end * MINUTE + margin

        excluded = self._exdates.union(occurrence for occurrence, _ in overridden)
        for rule in self._master.exrules:
            excluded.update(rule.expand(self._first_start, min(self._get_rule_end(rule), latest), earliest))
        later_starts = [segment.first_start for segment in segments[1:]]
        recurrences = ((occurrence, None) for occurrence in self._iter_starts(earliest, latest))
        for occurrence, own_duration in chain(rdates, recurrences):
            if occurrence in excluded:
                continue
            _, shift, event = segments[bisect_right(later_starts, occurrence)]
            if event.is_free:
                continue
            local_start = occurrence + shift
            begin = with_tzinfo(local_start, self._tz) if isinstance(event.start, datetime) else local_start.date()
            duration = event.duration if own_duration is None else own_duration
            yield from _to_appointments(begin, duration, self._resolver.user_tz, event.travel_time)

    def _iter_starts(self, earliest: datetime, latest: datetime) -> Iterator[datetime]:
        """Yield DTSTART, which counts even if it matches no rule, and the rules' occurrences between two times."""
        # When a whole series is deleted, Google sets its UNTIL before its start.
        if not self._rule_ends or max(self._rule_ends) >= self._first_start:
            yield self._first_start
        for rule, rule_end in zip(self._master.rrules, self._rule_ends, strict=True):
            yield from rule.expand(self._first_start, min(rule_end, latest), earliest)

    def _get_rule_end(self, rule: RecurrenceRule) -> datetime:
        """Return the latest possible start under a rule. An UNTIL date is inclusive (RFC 5545, section 3.3.10)."""
        until = rule.until
        if until is None:
            return _END_OF_TIME
        if isinstance(self._master.start, datetime) and not isinstance(until, datetime):
            return datetime.combine(until, time.max)
        rule_end = self._to_occurrence_start(until)
        # When daylight saving time ends, an hour repeats. An occurrence in that hour falls in its first pass, so it
        # precedes any UNTIL in the second pass.
        is_second_pass = isinstance(until, datetime) and until.astimezone(self._tz).fold
        return rule_end.replace(minute=59, second=59) if is_second_pass else rule_end

    def _to_occurrence_start(self, value: DateOrTime) -> datetime:
        """Return the start of the occurrence that a date or time refers to."""
        if isinstance(self._master.start, datetime) and isinstance(value, datetime):
            return self._to_local(value)
        return datetime.combine(self._resolver.to_date(value), self._first_start.time())

    def _to_local(self, value: DateOrTime) -> datetime:
        """Return the naive local time of a time, or midnight of a date."""
        if isinstance(value, datetime):
            return value.astimezone(self._tz).replace(tzinfo=None)
        return datetime.combine(value, time())
