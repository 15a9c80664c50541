"""The availability of a group. Times are minutes since 1970 in UTC."""

from collections.abc import Mapping
from dataclasses import dataclass
from datetime import date
from types import MappingProxyType
from typing import NamedTuple
from zoneinfo import ZoneInfo

from common.domain.group import AttendeeIndex, Segment
from common.domain.intervals import CompactIntervals, Interval, Intervals
from common.domain.sync_status import CalendarSyncStatus
from common.domain.week import HOURS_PER_WEEK

NO_OVERRIDES: Mapping[date, int] = MappingProxyType({})


class Attendee(NamedTuple):
    """When one attendee is available.

    Attributes:
        week: The weekly availability in local time, as a bitmask.
        cells: The number of bits in `week`: one for each hour, or one for each quarter of an hour.
        overrides: Bitmasks of quarters that replace the weekly availability on single dates.
        busy: Sorted intervals from calendars, in which the attendee is not available.
    """

    email: str
    tz: ZoneInfo
    week: int
    cells: int = HOURS_PER_WEEK
    overrides: Mapping[date, int] = NO_OVERRIDES
    busy: CompactIntervals | Intervals = ()


class Timeline(NamedTuple):
    """Who is available throughout a window. The segments have no gaps, so some may have no attendees."""

    attendee_index: AttendeeIndex
    segments: list[Segment]


@dataclass(frozen=True, slots=True)
class EventConstraints:
    """What an event adds to the availability of its participants.

    Attributes:
        hours: The times that the event offers. Nobody is available at other times.
        required: The participants who must attend regardless of the quorum.
        not_preferred: For each participant with "if needed" times, those times merged with their busy time.
    """

    hours: list[Interval]
    required: list[str]
    not_preferred: dict[str, CompactIntervals]


@dataclass(frozen=True, slots=True)
class Group:
    """What user-service knows about the attendees of a query.

    Attributes:
        unset: The emails of attendees who have never stored their weekly availability.
        calendars: The sync status of attendees who have calendars or reservations, by email.
        names: Display names by email, for small groups only.
        ignores_api_series: Whether the query's `booking` is an API series, so that none of its dates is busy.
        event: None unless the attendees are the participants of an event.
    """

    attendees: list[Attendee]
    unset: list[str]
    calendars: dict[str, CalendarSyncStatus]
    names: dict[str, str]
    ignores_api_series: bool = False
    event: EventConstraints | None = None
