"""The initial values of the form with which an organizer schedules a poll."""

from collections.abc import Mapping
from contextlib import suppress
from datetime import date, datetime, timedelta
from zoneinfo import ZoneInfo

from django.http import QueryDict

from common.domain import timezones
from common.domain.recurrence import FREQUENCIES, WEEKLY
from common.domain.timezones import DAY, to_local
from user_service.contrib.events.models import Event
from user_service.contrib.pages.forms.schedule import parse_local_time
from user_service.contrib.pages.local_times import to_event_until, to_page_until

_FIELDS = ("repeat", "first", "until", "begin")
_DEFAULT_SERIES_MONTHS = 3


def get_typed_fields(data: QueryDict) -> dict[str, str]:
    """Return what the organizer has entered, from the form or from a link back to it."""
    return {name: data.get(name, "") for name in _FIELDS if name in data}


def build_schedule_fields(event: Event, params: QueryDict, tz: ZoneInfo, now: datetime) -> dict[str, str]:
    """Return the values in `tz`, by field name: those of the scheduled meeting, unless `params` has others.

    The parameter `typed_in` is the time zone of the other parameters.
    """
    fields = _build_series_fields(event, tz, now) if event.as_poll.weekdays else {}
    typed = get_typed_fields(params)
    if typed.get("repeat") not in ("", *FREQUENCIES):
        typed.pop("repeat", None)
    with suppress(ValueError):  # no start was typed
        typed = _convert(typed, timezones.get_timezone(params.get("typed_in", "")), tz, event.tz)
    return fields | typed


def _build_series_fields(event: Event, tz: ZoneInfo, now: datetime) -> dict[str, str]:
    today = now.astimezone(tz).date()
    first = today + DAY  # not today: a single tap must not schedule a meeting for tonight
    repeat = WEEKLY
    until = str(_last_day_of_month(today, _DEFAULT_SERIES_MONTHS))
    if upcoming := event.upcoming_meetings(now):
        start, _ = upcoming[0]
        next_day = to_local(start, tz).date()
        first = max(first, next_day - timedelta(days=next_day.weekday()))  # any day of that week can replace it
        if event.series:
            repeat, until = event.series.repeat, to_page_until(event.series.until, start, event.tz, tz)
        else:
            repeat, until = "", str(_last_day_of_month(first, _DEFAULT_SERIES_MONTHS))
    return {"repeat": repeat, "first": str(first), "until": until}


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
