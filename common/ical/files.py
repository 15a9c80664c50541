"""Helpers that build iCalendar files (RFC 5545) and return them as responses. Times are in epoch minutes."""

from collections.abc import Sequence
from datetime import UTC, datetime
from typing import Any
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
from common.domain.recurrence import MONTHLY, WEEKS_BY_FREQUENCY, iter_series_dates, weekday_ordinal
from common.domain.timezones import from_epoch_minutes, to_local

MEDIA_TYPE = "text/calendar"
FORMAT = "ics"
WEEKDAYS = ("MO", "TU", "WE", "TH", "FR", "SA", "SU")


class Text(icalendar.vText):
    r"""A TEXT value (RFC 5545, section 3.3.11) that escapes every backslash.

    `vText` would turn the two characters `\N` in the text into a line break.
    """

    __slots__ = ()

    def to_ical(self) -> bytes:
        return b"\\\\".join(icalendar.vText(part).to_ical() for part in self.split("\\"))


class CalendarRenderer(PassthroughRenderer):
    """Renders an iCalendar file."""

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


def build_uid(*parts: str) -> str:
    """Return a globally unique identifier that depends only on `parts` (RFC 7986, section 5.3)."""
    return str(uuid5(NAMESPACE_URL, "\n".join(parts)))


def mailto(email: str) -> str:
    """Return a calendar address. RFC 6068 specifies which characters need no encoding."""
    return "mailto:" + quote(email, safe="!$'*+@")


def add_attendees(
    event: icalendar.Event, organizer: str, required: Sequence[str], optional: Sequence[str] = ()
) -> None:
    """Add the attendees and the organizer, without whom a VEVENT must have no attendees (RFC 5545, 3.8.4.3)."""
    event.add("ORGANIZER", icalendar.vCalAddress(mailto(organizer)))
    for role, emails in (("REQ-PARTICIPANT", required), ("OPT-PARTICIPANT", optional)):
        for email in emails:
            if email == organizer:
                parameters = {"ROLE": role, "PARTSTAT": "ACCEPTED"}
            else:
                parameters = {"ROLE": role, "PARTSTAT": "NEEDS-ACTION", "RSVP": "TRUE"}
            event.add("ATTENDEE", icalendar.vCalAddress(mailto(email)), parameters=parameters)


def build_calendar(*components: icalendar.Component) -> icalendar.Calendar:
    calendar = icalendar.Calendar()
    calendar.add("PRODID", "-//W2Meet//EN")
    calendar.add("VERSION", "2.0")
    for component in components:
        calendar.add_component(component)
    return calendar


def add_start_and_end(event: icalendar.Event, start: int, end: int, tz: ZoneInfo, *, is_all_day: bool = False) -> None:
    """Add DTSTART and DTEND in local time. An all-day event (`is_all_day`) gets dates, which have no time zone."""
    for name, minute in (("DTSTART", start), ("DTEND", end)):
        local_time = to_local(minute, tz)
        event.add(name, local_time.date() if is_all_day else to_ical_datetime(local_time, tz))


def add_recurrence(event: icalendar.Event, starts: Sequence[int], frequency: str, tz: ZoneInfo) -> None:
    """Add an RRULE for meetings at these start times, and an EXDATE for each other date that the rule generates."""
    local_starts = [to_local(start, tz) for start in starts]
    first, last = local_starts[0], local_starts[-1]
    is_all_day = not isinstance(event.DTSTART, datetime)
    rule: dict[str, Any]
    if frequency == MONTHLY:
        rule = {"FREQ": "MONTHLY", "BYDAY": f"{weekday_ordinal(first.date())}{WEEKDAYS[first.weekday()]}"}
    else:
        rule = {"FREQ": "WEEKLY", "INTERVAL": WEEKS_BY_FREQUENCY[frequency]}
    rule["UNTIL"] = last.date() if is_all_day else from_epoch_minutes(starts[-1])
    event.add("RRULE", rule)
    meeting_dates = {start.date() for start in local_starts}
    for day in iter_series_dates(first.date(), last.date(), frequency):
        if day not in meeting_dates:
            event.add("EXDATE", day if is_all_day else datetime.combine(day, first.time(), tz))


def to_ical_datetime(local_time: datetime, tz: ZoneInfo) -> icalendar.vDDDTypes:
    """Return a local time as a property value: in UTC, or with a TZID."""
    if tz.key == timezones.DEFAULT_TIMEZONE:
        return icalendar.vDDDTypes(local_time.replace(tzinfo=UTC))
    value = icalendar.vDDDTypes(local_time.replace(tzinfo=None))
    value.params["TZID"] = tz.key
    return value
