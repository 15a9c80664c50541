"""Calendar files (RFC 5545) that W2Meet writes, and their responses."""

from bisect import bisect_left, bisect_right
from collections import defaultdict
from collections.abc import Sequence
from datetime import UTC, datetime, time, timedelta
from functools import lru_cache
from itertools import pairwise
from typing import Any, NamedTuple
from urllib.parse import quote
from uuid import NAMESPACE_URL, uuid5
from zoneinfo import ZoneInfo

import icalendar
from django.utils.http import content_disposition_header
from rest_framework.exceptions import ParseError
from rest_framework.request import Request
from rest_framework.response import Response

from common.api.renderers import PassthroughRenderer
from common.domain import timezones
from common.domain.intervals import Interval, UtcOffset, get_utc_offsets
from common.domain.recurrence import FORTNIGHTLY, MONTHLY, iter_series_dates, weekday_ordinal
from common.domain.timezones import DAY, EPOCH, MINUTE, to_local

MEDIA_TYPE = "text/calendar"
FORMAT = "ics"
WEEKDAYS = ("MO", "TU", "WE", "TH", "FR", "SA", "SU")


class CalendarRenderer(PassthroughRenderer):
    """Renders a calendar file."""

    media_type = MEDIA_TYPE
    format = FORMAT


def validate_calendar_body(request: Request) -> None:
    """Raise ParseError for an empty body of type text/calendar. REST framework calls no parser for it."""
    if request.stream is None and request.content_type.partition(";")[0].strip().lower() == MEDIA_TYPE:
        raise ParseError("This is not a calendar: it is empty.")


def calendar_response(calendar: icalendar.Calendar, name: str) -> Response:
    # An email may contain a slash, a file name may not.
    disposition = content_disposition_header(as_attachment=True, filename=f"{name.replace('/', '-')}.{FORMAT}")
    return Response(calendar.to_ical(), headers={"Content-Disposition": str(disposition)})


def build_uid(*words: str) -> str:
    """Return a globally unique identifier that is always the same for the same words (RFC 7986, section 5.3)."""
    return str(uuid5(NAMESPACE_URL, "\n".join(words)))


def mailto(email: str) -> str:
    """Return a calendar address. RFC 6068 says which characters need no encoding."""
    return "mailto:" + quote(email, safe="!$'*+@")


def add_attendees(
    event: icalendar.Event, organizer: str, required: Sequence[str], optional: Sequence[str] = ()
) -> None:
    """Add all attendees. That takes an organizer: without one, an event must not have any (RFC 5545, 3.8.4.3)."""
    event.add("ORGANIZER", icalendar.vCalAddress(mailto(organizer)))
    for role, emails in (("REQ-PARTICIPANT", required), ("OPT-PARTICIPANT", optional)):
        for email in emails:
            answer = {"PARTSTAT": "ACCEPTED"} if email == organizer else {"PARTSTAT": "NEEDS-ACTION", "RSVP": "TRUE"}
            event.add("ATTENDEE", icalendar.vCalAddress(mailto(email)), parameters={"ROLE": role} | answer)


def build_calendar(*components: icalendar.Component) -> icalendar.Calendar:
    calendar = icalendar.Calendar()
    calendar.add("PRODID", "-//W2Meet//EN")
    calendar.add("VERSION", "2.0")
    for component in components:
        calendar.add_component(component)
    return calendar


def add_start_and_end(event: icalendar.Event, start: int, end: int, zone: ZoneInfo, *, is_day: bool = False) -> None:
    """Set the minutes of an event, by the clock of a time zone. A whole day is a date, the same for everyone."""
    for name, minute in (("DTSTART", start), ("DTEND", end)):
        shown = to_local(minute, zone)
        event.add(name, shown.date() if is_day else to_ical_datetime(shown, zone))


def add_recurrence(event: icalendar.Event, starts: Sequence[int], how: str, zone: ZoneInfo) -> None:
    """Make an event a series with meetings at these minutes. The other dates of its rule are left out."""
    shown = [to_local(start, zone) for start in starts]
    first, last = shown[0], shown[-1]
    is_day = not isinstance(event.DTSTART, datetime)
    rule: dict[str, Any] = {"FREQ": "WEEKLY", "INTERVAL": 2 if how == FORTNIGHTLY else 1}
    if how == MONTHLY:
        rule = {"FREQ": "MONTHLY", "BYDAY": f"{weekday_ordinal(first.date())}{first:%a}"[:3].upper()}
    event.add("RRULE", rule | {"UNTIL": last.date() if is_day else EPOCH + starts[-1] * MINUTE})
    held = {each.date() for each in shown}
    for day in iter_series_dates(first.date(), last.date(), how):
        if day not in held:
            event.add("EXDATE", day if is_day else datetime.combine(day, first.time(), zone))


def to_ical_datetime(shown: datetime, zone: ZoneInfo) -> icalendar.vDDDTypes:
    """Return a local time of the zone as the value of a property: in UTC, or with a TZID."""
    if zone.key == timezones.DEFAULT_TIMEZONE:
        return icalendar.vDDDTypes(shown.replace(tzinfo=UTC))
    value = icalendar.vDDDTypes(shown.replace(tzinfo=None))
    value.params["TZID"] = zone.key
    return value


# Outlook reads one STANDARD and one DAYLIGHT part in a VTIMEZONE (RFC 5545, section 3.6.5), with a yearly rule for one
# weekday of a month (MS-OXCICAL, section 2.1.3.1.1.19.2). Clocks that follow no such rule are written date by date.

# Within so many years, the last Sunday of a month is sometimes its fourth and sometimes its fifth.
_YEARS_AHEAD = 7
# A weekday of a month returns after at least so many days.
_SHORTEST_YEAR = 52 * 7 * DAY


class _Change(NamedTuple):
    """Seconds from UTC before and after a clock change, and the name of the time after it."""

    before: int
    after: int
    name: str


@lru_cache(maxsize=1 << 8)
def build_vtimezones(zone: ZoneInfo, start: int, end: int) -> tuple[icalendar.Timezone, ...]:
    """Return a VTIMEZONE that is exact from the minute `start` to the minute `end`. UTC needs none."""
    if zone.key == timezones.DEFAULT_TIMEZONE:
        return ()
    years = to_local(start, zone).year - 1, to_local(end, zone).year + _YEARS_AHEAD + 1
    first, last = ((datetime(year, 1, 1, tzinfo=UTC) - EPOCH) // MINUTE for year in years)
    found = get_utc_offsets(zone, first, last)
    summers = {before.seconds for before, after in pairwise(found) if before.seconds > after.seconds}
    component = _describe(zone, found, (start, last), summers)
    if any("RDATE" in part for part in component.subcomponents):
        # A rule may still be right from the change before the start until the end, or the next change if that is first.
        since = max(bisect_right(found, start, key=lambda offset: offset.since) - 1, 0)
        until = max(bisect_left(found, end, key=lambda offset: offset.since), since + 2)
        component = _describe(zone, found[max(since - 1, 0) : until], (start, end), summers)
    return (component,)


def _describe(zone: ZoneInfo, found: Sequence[UtcOffset], window: Interval, summers: set[int]) -> icalendar.Timezone:
    """Describe the clock changes with which all offsets but the first begin, so that they are right in the window."""
    onsets: dict[_Change, list[datetime]] = defaultdict(list)
    for before, after in pairwise(found):
        begins = EPOCH + after.since * MINUTE
        change = _Change(before.seconds, after.seconds, str(begins.astimezone(zone).tzname()))
        # An onset is written as the clock would show it without the change.
        onsets[change].append((begins + timedelta(seconds=before.seconds)).replace(tzinfo=None))
    changes = [(each, times, each.after in summers and each.after > each.before) for each, times in onsets.items()]
    component = icalendar.Timezone()
    component.add("TZID", zone.key)
    if len(found) == 1 or found[1].since > window[0] or all(is_summer for _, _, is_summer in changes):
        begin = EPOCH + found[0].since * MINUTE
        always = _Change(found[0].seconds, found[0].seconds, str(begin.astimezone(zone).tzname()))
        changes.insert(0, (always, [datetime(begin.year, 1, 1)], False))  # noqa: DTZ001
    start, last = ((EPOCH + minute * MINUTE).replace(tzinfo=None) for minute in window)
    times = changes[0][1]
    if len(times) == len(found[1:3]) == 2 and found[2].since > window[0] and not _find_rule(times, last):
        # The only change before the start may have any earlier date, such as that of the next one a year before.
        name = min(_name_day(times[1]))
        earlier = (times[1] - weeks * 7 * DAY for weeks in (52, 53))
        times[:1] = [day for day in earlier if name in _name_day(day) and day < start - DAY] or times[:1]
    for change, times, is_summer in changes:
        part = icalendar.TimezoneDaylight() if is_summer else icalendar.TimezoneStandard()
        part.TZOFFSETFROM = timedelta(seconds=change.before)
        part.TZOFFSETTO = timedelta(seconds=change.after)
        part.add("TZNAME", change.name)
        part.DTSTART = times[0]
        if change.before != change.after and (rule := _find_rule(times, last)):
            part.add("RRULE", rule)
        elif times[1:]:
            # ical.js reads one date of each line, and DTSTART only if there is no RDATE.
            for onset in times:
                part.add("RDATE", onset)
        component.add_component(part)
    return component


def _find_rule(onsets: list[datetime], end: datetime) -> icalendar.vRecur | None:
    """Return the yearly rule of which these are all onsets until the end, if there is one."""
    is_yearly = [onset.year for onset in onsets] == [*range(onsets[0].year, onsets[-1].year + 1)]
    if not is_yearly or onsets[-1] + _SHORTEST_YEAR < end:
        return None
    days = set.intersection(*({*_name_day(onset)} for onset in onsets))
    if not days:
        return None
    _, month, day = min(days)
    return icalendar.vRecur(FREQ="YEARLY", BYMONTH=month, BYDAY=day)


def _name_day(onset: datetime) -> list[tuple[time, int, str]]:
    """Return the day of an onset as the nth weekday of its month and, if it is that, as the last one."""
    weekday = WEEKDAYS[onset.weekday()]
    names = [(onset.time(), onset.month, f"{(onset.day - 1) // 7 + 1}{weekday}")]
    is_last = (onset + 7 * DAY).month != onset.month
    return [*names, (onset.time(), onset.month, f"-1{weekday}")] if is_last else names
