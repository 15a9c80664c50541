"""The time zone in which the pages of an event show and read dates and times."""

from datetime import date, datetime
from zoneinfo import ZoneInfo

from django.http import HttpRequest
from rest_framework.exceptions import ValidationError

from common.contrib.pages.cookies import get_visitor_timezone
from common.domain import timezones
from common.domain.timezones import DAY, from_local, get_day_bounds, to_local
from user_service.contrib.meetings.models import Event
from user_service.contrib.pages import cookies
from user_service.fields import DateField


def get_page_timezone(request: HttpRequest, event: Event) -> ZoneInfo:
    """Return the time zone that a form or an open tab has sent, else the one that the visitor prefers."""
    if event.is_all_day:  # a whole day is the same date everywhere
        return event.tz
    submitted = (request.POST or request.GET).get("timezone", "")
    if submitted in timezones.get_timezone_names():
        return timezones.get_timezone(submitted)
    if cookies.prefers_event_timezone(request):
        return event.tz
    return timezones.get_timezone(get_visitor_timezone(request) or event.timezone)


def get_schedule_timezone(event: Event, page_tz: ZoneInfo) -> ZoneInfo:
    """Return the time zone for the event's meetings. Even a poll about hours can be scheduled for a whole day."""
    return event.tz if event.slot and event.all_day_date(event.slot) else page_tz


def to_event_until(text: str, start: int, event_tz: ZoneInfo, page_tz: ZoneInfo) -> str:
    """Convert a typed last date to the time zone of a series whose first meeting is at `start`.

    The result includes exactly the meetings that start by the end of that date in `page_tz`. Invalid text is returned
    unchanged, for the serializer to report.
    """
    try:
        until = DateField().to_internal_value(text)
    except ValidationError:
        return text
    _, end = get_day_bounds(until, page_tz)
    last_minute = to_local(end - 1, event_tz)
    starts_in_time = to_local(start, event_tz).time() <= last_minute.time()
    return str(last_minute.date() if starts_in_time else last_minute.date() - DAY)


def to_page_until(until: date, start: int, event_tz: ZoneInfo, page_tz: ZoneInfo) -> str:
    """The inverse of `to_event_until`."""
    last_start = datetime.combine(until, to_local(start, event_tz).time())
    return str(to_local(from_local(last_start, event_tz), page_tz).date())
