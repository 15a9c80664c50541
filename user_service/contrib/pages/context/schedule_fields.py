"""The initial values of the form with which an organizer schedules a poll."""

from collections.abc import Mapping
from contextlib import suppress
from datetime import date, datetime
from zoneinfo import ZoneInfo

from django.http import QueryDict

from common.domain import timezones
from common.domain.recurrence import FREQUENCIES, WEEKLY, get_period
from common.domain.timezones import DAY, format_rfc3339, get_day_bounds, to_local
from common.domain.window import MAX_SERIES_DAYS
from user_service.contrib.meetings.models import Event
from user_service.contrib.pages.forms.schedule import parse_local_time
from user_service.contrib.pages.local_times import to_event_until, to_page_until

_FIELDS = ("repeat", "first", "until", "begin")
_DEFAULT_SERIES_MONTHS = 3


def get_typed_fields(data: QueryDict) -> dict[str, str]:
    """Return what the organizer has entered, from the form or from a link back to it."""
    return {name: data.get(name, "") for name in _FIELDS if name in data}


def build_schedule_fields(event: Event, params: QueryDict, tz: ZoneInfo, now: datetime) -> dict[str, str]:
    """Return the values in `tz`, by field name: those of the scheduled meeting, unless `params` has others.

    The parameter `typed_in` is the time zone of the other parameters. `week_start` is no field: it is the time at which
    the week of the next meeting starts. In another time zone than the event's, that is in the middle of a date.
    """
    fields = _build_series_fields(event, tz, now) if event.poll and event.poll.weekdays else {}
    typed = get_typed_fields(params)
    if typed.get("repeat") not in ("", *FREQUENCIES):
        typed.pop("repeat", None)
    with suppress(ValueError):  # no start was typed
        typed = _convert(typed, timezones.get_timezone(params.get("typed_in", "")), tz, event.tz)
    return fields | typed


def _build_series_fields(event: Event, tz: ZoneInfo, now: datetime) -> dict[str, str]:
    today = now.astimezone(tz).date()
    upcoming = event.unstarted_meetings(now) or event.upcoming_meetings(now)
    if not upcoming:
        first = today + DAY  # not today: a single tap must not schedule a meeting for tonight
        return {"repeat": WEEKLY, "first": str(first), "until": str(_last_day_of_month(today, _DEFAULT_SERIES_MONTHS))}

    # Any day of its week can replace the next meeting. Starting in another week would shift a fortnight.
    start, _ = upcoming[0]
    next_day = to_local(start, event.tz).date()
    monday, _ = get_period(next_day, next_day, WEEKLY)
    week_start, _ = get_day_bounds(monday, event.tz)
    first = max(today, to_local(week_start, tz).date())
    if event.series:
        repeat, until = event.series.repeat, to_page_until(event.series.until, start, event.tz, tz)
        # A search also covers the last date, and needs a spare day for a meeting that ends after it, or for DST.
        earliest_searchable = date.fromisoformat(until) - (MAX_SERIES_DAYS - 2) * DAY
        first = max(first, min(earliest_searchable, to_local(start, tz).date()))
    else:
        repeat, until = "", str(_last_day_of_month(first, _DEFAULT_SERIES_MONTHS))
    return {"repeat": repeat, "first": str(first), "until": until, "week_start": format_rfc3339(week_start, tz)}


def _convert(typed: Mapping[str, str], typed_tz: ZoneInfo, tz: ZoneInfo, event_tz: ZoneInfo) -> dict[str, str]:
    """Return the fields for the same meetings in `tz`. Raise ValueError unless they have a start."""
    converted = dict(typed)
    start = parse_local_time(typed.get("begin", ""), typed_tz)
    if typed_tz != tz:
        converted["begin"] = to_local(start, tz).isoformat(timespec="minutes")
        with suppress(ValueError, OverflowError):  # no valid last date was typed
            until = date.fromisoformat(to_event_until(typed.get("until", ""), start, event_tz, typed_tz))
            converted["until"] = to_page_until(until, start, event_tz, tz)
    return converted


def _last_day_of_month(day: date, months_ahead: int) -> date:
    """Return the last day of the month that is `months_ahead` months after that of `day`."""
    years, month_index = divmod(day.month + months_ahead, 12)
    first_of_following_month = date(day.year + years, month_index + 1, 1)
    return first_of_following_month - DAY
