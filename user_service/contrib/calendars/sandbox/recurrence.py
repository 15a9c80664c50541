"""When events make their owner busy: each one, its recurrence, exceptions and changes (RFC 5545, section 3.8.5).

A fault in one part of an event leaves the others as they are: they still count.
"""

import re
from collections import defaultdict
from collections.abc import Iterator
from dataclasses import dataclass
from datetime import datetime, time, timedelta, tzinfo
from functools import lru_cache
from itertools import chain
from zoneinfo import ZoneInfo

from common.domain.intervals import Interval, Intervals, clip, merge
from common.domain.timezones import DAY, EPOCH, MINUTE, from_local
from user_service.contrib.calendars.sandbox.times import LAST_YEAR, Clocks, Moment, Nominal, Rule, read_rule, to_utc
from user_service.ical.components import CalendarError, Component, Property, parse_duration

MAX_BUSY_TIMES = 20_000
_MERGED_AT_ONCE = 50_000
# The libraries raise these for values that they do not understand, and for years that do not exist.
UNREADABLE = (ArithmeticError, AttributeError, LookupError, TypeError, ValueError)
# For an event with an unreadable end. Most calendar programs suggest this length for a new event.
UNKNOWN_LENGTH = timedelta(hours=1)
TRAVEL = "X-APPLE-TRAVEL-DURATION"
_DAYS_READ = 402  # from yesterday to 400 days ahead
_NAIVE_EPOCH = EPOCH.replace(tzinfo=None)
_LONGEST = 40 * 366 * DAY  # as far back as a time since 1970 can go
_find_midnight = lru_cache(maxsize=1 << 12)(from_local)
_LAST = datetime(LAST_YEAR, 12, 31)  # noqa: DTZ001  local time


def compute_busy_times(
    calendars: list[Component], home: ZoneInfo, start: int, end: int, *, tentative_is_busy: bool
) -> tuple[Intervals, int]:
    """Return the busy minutes from `start` to `end`, merged, and how many events could not be read, or not wholly.

    The calendars are those of `scan`; `home` is the time zone of their owner. Raise CalendarError.
    """
    found: list[tuple[int, int]] = []
    unread = 0
    for calendar in calendars:
        clocks = Clocks(calendar, home)
        series: dict[str, list[Event]] = defaultdict(list)
        for component in calendar.components:
            faults = clocks.faults
            try:
                if component.name == "VEVENT":
                    event = read_event(component, clocks, tentative_is_busy=tentative_is_busy)
                    series[component.text("UID")].append(event)
                elif component.name == "VFREEBUSY":
                    periods = read_periods(component, clocks, tentative_is_busy=tentative_is_busy)
                    found += clip((to_minutes(since, length, home) for since, length in periods), start, end)
            except UNREADABLE:
                clocks.faults += 1
            unread += clocks.faults > faults
        for events in series.values():
            try:
                found += clip(expand(events, clocks, start, end), start, end)
            except UNREADABLE:
                unread += 1
            if len(found) > _MERGED_AT_ONCE:
                found = list(merge(found))
    busy = merge(found)
    if len(busy) > MAX_BUSY_TIMES:
        raise CalendarError(f"It has more than {MAX_BUSY_TIMES:,} separate busy times.")
    return busy, unread


@dataclass(frozen=True, slots=True)
class Event:
    """An event, or a change of the occurrence at `replaces` (and perhaps of all later ones).

    `length` is real time, whole days if `start` is a day, or Nominal. If it is negative, the event is before `start`.
    Added periods may have lengths of their own.
    """

    start: Moment
    length: timedelta
    travel: timedelta
    is_free: bool
    sequence: int
    replaces: Moment | None
    is_for_later_ones: bool
    rules: list[Rule]
    excluding: list[Rule]
    added: list[tuple[Moment, timedelta | None]]
    left_out: list[Moment]


def read_event(event: Component, clocks: Clocks, *, tentative_is_busy: bool) -> Event:
    """Read an event that `scan` has reduced. Raise one of UNREADABLE if it has no readable start.

    A guess takes the place of other parts that cannot be read, and counts among the faults of `clocks`.
    """
    properties = event.properties
    is_change = "RECURRENCE-ID" in properties
    # A change without a start only cancels or shortens: it stays where it was.
    starts = properties.get("DTSTART") or properties["RECURRENCE-ID"]
    ends = [*properties.get("DTEND", [])[:1], *properties.get("DURATION", [])[:1]]
    # A start without a zone means that of its end, and the other way round.
    tzid = next((end.params["TZID"] for end in ends if "TZID" in end.params), "")
    floating = clocks.find(tzid) if tzid and not starts[0].params.get("TZID") else None
    start = next((moment for moment, _ in _read_times(clocks, starts, floating)), None)
    if start is None:
        raise ValueError("it has no readable start")
    zone = start.tzinfo if isinstance(start, datetime) else None
    replaced = properties.get("RECURRENCE-ID", [])
    sequence = event.text("SEQUENCE") or "0"
    clocks.faults += not sequence.isdecimal()
    travel = timedelta()
    for found in properties.get(TRAVEL, [])[:1]:
        try:
            travel = max(parse_duration(found.value), travel)
        except UNREADABLE:
            clocks.faults += 1
    return Event(
        start=start,
        length=_read_length(clocks, start, ends),
        travel=travel,
        is_free="TRANSP" in properties or ("STATUS" in properties and not tentative_is_busy),
        sequence=int(sequence) if sequence.isdecimal() else 0,
        replaces=next((moment for moment, _ in _read_times(clocks, replaced, zone)), None) if replaced else None,
        is_for_later_ones=any(found.params.get("RANGE", "").upper() == "THISANDFUTURE" for found in replaced),
        rules=[] if is_change else list(_read_rules(clocks, properties.get("RRULE", []), start)),
        excluding=[] if is_change else list(_read_rules(clocks, properties.get("EXRULE", []), start)),
        added=list(_read_times(clocks, properties.get("RDATE", []), zone)),
        left_out=[moment for moment, _ in _read_times(clocks, properties.get("EXDATE", []), zone)],
    )


def read_periods(free_busy: Component, clocks: Clocks, *, tentative_is_busy: bool) -> list[tuple[Moment, timedelta]]:
    """Return the busy periods of a VFREEBUSY. A missing or unknown type means BUSY (RFC 5545, section 3.2.9)."""
    free = {"FREE"} if tentative_is_busy else {"FREE", "BUSY-TENTATIVE"}
    properties = free_busy.properties.get("FREEBUSY", [])
    busy = [found for found in properties if found.params.get("FBTYPE", "").upper() not in free]
    periods = list(_read_times(clocks, busy, None))
    clocks.faults += any(length is None for _, length in periods)
    return [(start, UNKNOWN_LENGTH if length is None else length) for start, length in periods]


def _read_times(
    clocks: Clocks, properties: list[Property], floating: tzinfo | None
) -> Iterator[tuple[Moment, timedelta | None]]:
    """Yield the times of a list, and the lengths of periods."""
    for params, values, fault in properties:
        clocks.faults += bool(fault)
        for value in filter(None, values.replace("\\", "").split(",")):
            start, _, end = value.partition("/")
            try:
                moment = clocks.read(start, params.get("TZID"), floating)
            except UNREADABLE:
                clocks.faults += 1
            else:
                yield moment, _read_length(clocks, moment, [Property(params, end)]) if end else None


def _read_length(clocks: Clocks, start: Moment, ends: list[Property]) -> timedelta:
    """Return the time until the first readable end or duration. It may be negative.

    Without any, an event lasts a day, or no time if it starts at a time of day (RFC 5545, section 3.6.1).
    """
    shortest = timedelta() if isinstance(start, datetime) else DAY
    for end in ends:
        is_duration = end.value.upper().lstrip("+-").startswith("P")
        try:
            length = _read_duration(start, end.value) if is_duration else _read_end(clocks, start, end)
        except UNREADABLE:
            length = -DAY
        if length >= timedelta():
            return max(length, shortest)
        clocks.faults += 1
        if length > -DAY and not (is_duration or shortest):
            # From 22:45 to 22:30, they are swapped. From 23:00 to 1:00 of the same date, the next day is meant.
            return length if length >= -DAY / 2 else length + DAY
    return max(UNKNOWN_LENGTH, shortest) if ends else shortest


def _read_end(clocks: Clocks, start: Moment, end: Property) -> timedelta:
    zone = start.tzinfo if isinstance(start, datetime) else None
    moment = clocks.read(end.value, end.params.get("TZID"), zone)
    if not isinstance(start, datetime):
        if not isinstance(moment, datetime):
            return moment - start
        # A day that ends at a time is busy as a whole.
        local = moment.astimezone(clocks.home)
        return local.date() - start + (local.time() != time()) * DAY
    if not isinstance(moment, datetime):
        moment = datetime.combine(moment, time(), zone)
        moment += DAY * (moment.date() == start.date())
    length = to_utc(moment) - to_utc(start)
    if length <= timedelta() and moment.tzinfo is zone:
        # If a clock change skips the start, no real time may be left until the end: go by what the clock shows.
        length = moment.replace(tzinfo=None) - start.replace(tzinfo=None)
    return length


def _read_duration(start: Moment, text: str) -> timedelta:
    length = parse_duration(text)
    # P1D is a day of the calendar, PT24H is not (RFC 5545, section 3.3.6).
    is_nominal = isinstance(start, datetime) and length.days > 0 and not re.search(r"PT\d+[HMS]", text.upper())
    return Nominal(length.days, length.seconds) if is_nominal else length


def _read_rules(clocks: Clocks, properties: list[Property], start: Moment) -> Iterator[Rule]:
    zone = start.tzinfo if isinstance(start, datetime) else None
    first = start.replace(tzinfo=None) if isinstance(start, datetime) else datetime.combine(start, time())
    for _, text, _ in properties:
        try:
            rule, is_whole = read_rule(
                text, lambda until: clocks.read(until, None, zone), is_day=not isinstance(start, datetime)
            )
            days = (rule.until.toordinal() - start.toordinal() if rule.until else _DAYS_READ) + 2
            if rule.is_too_frequent(min(days, _DAYS_READ)):
                raise ValueError("it recurs too often")
            rule.expand(first, first, first)  # dateutil raises ValueError for some combinations
        except UNREADABLE:
            clocks.faults += 1
        else:
            clocks.faults += not is_whole
            yield rule


def expand(events: list[Event], clocks: Clocks, start: int, end: int) -> Iterator[Interval]:
    """Yield the intervals of all events with one UID, at least those between two minutes.

    They need not be one series: timetables and phones use a UID several times. Then only a higher SEQUENCE for the same
    start, or for the same occurrence, replaces an event.
    """
    heads = [event for event in events if not event.replaces]
    sequences, are_recurring = {event.sequence for event in heads}, {bool(event.rules) for event in heads}
    if len(sequences) == len(heads) and len(are_recurring) == 1:
        # Each has a SEQUENCE of its own, and all recur or none does: these are revisions, and the last one counts.
        last = max(sequences)
        events = [event for event in events if event.replaces or event.sequence == last]
    [first, *others] = events
    if not (others or first.rules or first.added or first.left_out):
        if not first.is_free:
            yield to_minutes(first.start, first.length, clocks.home, first.travel)
        return
    heads = _drop_replaced(events, [None if event.replaces else event.start for event in events])
    series = [_Series(head, clocks) for head in heads]
    changes = _drop_replaced(events, [event.replaces for event in events])
    changes = [change for change in changes if not any(each.has_deleted(change) for each in series)]
    for change in changes:
        if not change.is_free:
            yield to_minutes(change.start, change.length, clocks.home, change.travel)
    for each in series:
        yield from each.recur(changes, start, end)


def to_minutes(start: Moment, length: timedelta, home: ZoneInfo, travel: timedelta = timedelta()) -> Interval:
    """Return the first busy minute and the one after the last. An event without length takes none."""
    if not isinstance(start, datetime):
        last = min(datetime.combine(start, time()), _LAST) + min(length, _LAST - datetime.combine(start, time()))
        return _find_midnight(datetime.combine(start, time()), home), _find_midnight(last, home)
    at = to_utc(start) - EPOCH
    since, until = sorted((at, at + (length.measure(start) if isinstance(length, Nominal) else length)))
    first = (since - travel) // MINUTE
    return first, -(-until // MINUTE) if length or travel else first


def _drop_replaced(events: list[Event], keys: list[Moment | None]) -> list[Event]:
    """Return the events that have a key. If several have the same key, only the highest SEQUENCE stays."""
    highest: dict[Moment, int] = {}
    for event, key in zip(events, keys, strict=True):
        if key:
            highest[key] = max(event.sequence, highest.get(key, event.sequence))
    return [event for event, key in zip(events, keys, strict=True) if key and event.sequence == highest[key]]


class _Series:
    """An event with its recurrence. That follows the clock in the time zone of its start, so all times are naive."""

    def __init__(self, head: Event, clocks: Clocks) -> None:
        self._head = head
        self._clocks = clocks
        self._zone = head.start.tzinfo if isinstance(head.start, datetime) else clocks.home
        self._first = self._show(head.start)
        self._left_out = {self._align(moment) for moment in head.left_out}
        self._ends = [_LAST if rule.until is None else self._find_last(rule.until) for rule in head.rules]

    def has_deleted(self, change: Event) -> bool:
        """Return whether a later version of the series leaves out an occurrence that was changed before.

        In the same version, an EXDATE only says that it does not take place at its old time.
        """
        if change.replaces is None or change.sequence >= self._head.sequence:
            return False
        at = self._align(change.replaces)
        return at in self._left_out or at > max(self._ends, default=_LAST)

    def recur(self, changes: list[Event], start: int, end: int) -> Iterator[Interval]:
        """Yield the intervals between two minutes, without the occurrences that are changed."""
        replacing = [(self._align(change.replaces), change) for change in changes if change.replaces]
        replaced = self._left_out.union(at for at, _ in replacing)
        # A change of all later occurrences moves them all by the same time.
        versions = [(self._first, self._head), *((at, change) for at, change in replacing if change.is_for_later_ones)]
        versions.sort(key=lambda version: version[0])
        if all(event.is_free for _, event in versions):
            return
        moves = [(since, self._show(event.start) - since, event) for since, event in versions]
        added = [(self._align(moment), length) for moment, length in self._head.added]
        reach = [abs(move) + event.length + event.travel for _, move, event in moves]
        margin = min(max(reach + [length for _, length in added if length]), _LONGEST) + 2 * DAY
        earliest, latest = (_NAIVE_EPOCH + minute * MINUTE for minute in (start, end))
        for rule in self._head.excluding:
            last = min(_LAST if rule.until is None else self._find_last(rule.until), latest + margin)
            replaced.update(rule.expand(self._first, last, earliest - margin))
        recurring = ((at, None) for at in self._find_starts(earliest - margin, latest + margin))
        for at, length in chain(added, recurring):
            if at not in replaced:
                _, move, event = next((each for each in reversed(moves) if each[0] <= at), moves[0])
                if not event.is_free:
                    shown = at + move
                    moment = shown.replace(tzinfo=self._zone) if isinstance(event.start, datetime) else shown.date()
                    lasts = event.length if length is None else length
                    yield to_minutes(moment, lasts, self._clocks.home, event.travel)

    def _find_starts(self, earliest: datetime, latest: datetime) -> Iterator[datetime]:
        """Yield the starts between two times, and the first one, which counts even if it does not match the rules."""
        # Google lets a series end before it begins when all of it is deleted.
        if not self._ends or max(self._ends) >= self._first:
            yield self._first
        for rule, last in zip(self._head.rules, self._ends, strict=True):
            yield from rule.expand(self._first, min(last, latest), earliest)

    def _find_last(self, until: Moment) -> datetime:
        """Return the last time at which the series may recur. A day counts as a whole (RFC 5545, section 3.3.10)."""
        if isinstance(self._head.start, datetime) and not isinstance(until, datetime):
            return datetime.combine(until, time.max)
        last = self._align(until)
        # When a clock change repeats this hour, starts are in its first pass, so all of them are before `until`.
        is_again = isinstance(until, datetime) and until.astimezone(self._zone).fold
        return last.replace(minute=59, second=59) if is_again else last

    def _align(self, moment: Moment) -> datetime:
        """Return the start of the occurrence that a time or a day means."""
        if isinstance(self._head.start, datetime) and isinstance(moment, datetime):
            return self._show(moment)
        return datetime.combine(self._clocks.find_day(moment), self._first.time())

    def _show(self, moment: Moment) -> datetime:
        """Return what the clock shows at a time, or at the beginning of a day."""
        if isinstance(moment, datetime):
            return moment.astimezone(self._zone).replace(tzinfo=None)
        return datetime.combine(moment, time())
