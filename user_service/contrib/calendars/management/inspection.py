"""The calendars of a user and their busy times, for `show_user` and `list_users`."""

from collections.abc import Sequence
from typing import Any
from zoneinfo import ZoneInfo

from common.clock import current_minute
from common.config.optional_apps import is_enabled
from common.domain.intervals import Interval
from common.domain.timezones import format_rfc3339, get_timezone
from user_service.contrib.calendars import store
from user_service.contrib.calendars.health import OVERDUE, is_overdue
from user_service.contrib.calendars.models import (
    RESERVATIONS_CALENDAR,
    Calendar,
    is_reservations_calendar,
    may_have_sync_error,
)
from user_service.management.inspection import EMPTY_CELL, Section, format_interval, serialize_interval
from user_service.models import User
from user_service.store.availability import decode_sync_status


def build_sections(user: User, window: Interval) -> list[Section]:
    """Return the state of each calendar, and the busy times in a window."""
    _, calendars_by_name = store.get_user_calendars(user.email, with_cache_of=RESERVATIONS_CALENDAR)
    calendars = list(calendars_by_name.values())
    if is_enabled("events"):  # the events app shows reservations in its own section
        calendars = [calendar for calendar in calendars if not is_reservations_calendar(calendar)]
    tz = get_timezone(user.timezone)
    return [_build_states(calendars, tz), _build_busy_times(calendars, window, tz)]


def get_failing_calendars(user: User) -> list[dict[str, Any]]:
    """Return the state and the `error` of each calendar whose last sync failed, or that is overdue."""
    now = current_minute()
    status = decode_sync_status(user.sync_status, now, now + 1)
    if not (may_have_sync_error(user.sync_status) or (status and status.gap)):
        return []
    return [
        {**_serialize_calendar(calendar, get_timezone(user.timezone)), "error": calendar.sync_error or OVERDUE}
        for _, _, calendars in store.iter_user_calendars([user.email])  # empty if the user has just been deleted
        for calendar in calendars.values()
        if calendar.sync_error or is_overdue(calendar)
    ]


def _build_states(calendars: Sequence[Calendar], tz: ZoneInfo) -> Section:
    records = [_serialize_calendar(calendar, tz) for calendar in calendars]
    rows = []
    for calendar, record in zip(calendars, records, strict=True):
        as_of = record["as_of"] or EMPTY_CELL
        rows.append([calendar.name, calendar.kind, calendar.state, as_of, _format_sync_errors(calendar) or EMPTY_CELL])
    return Section("calendars", records, ("calendar", "kind", "state", "as_of", "problems"), rows)


def _serialize_calendar(calendar: Calendar, tz: ZoneInfo) -> dict[str, Any]:
    """Return the fields that describe the state, with their names in the API."""
    return {
        "name": calendar.name,
        "kind": calendar.kind,
        "host": calendar.host,
        "state": calendar.state,
        "reason": calendar.reason,
        "as_of": None if calendar.as_of is None else format_rfc3339(calendar.as_of, tz),
        "next_read": None if calendar.next_sync is None else format_rfc3339(calendar.next_sync, tz),
        "unread_events": calendar.unread_events,
        "missing": [{"name": missing.name, "reason": missing.reason} for missing in calendar.hide_names().missing],
    }


def _format_sync_errors(calendar: Calendar) -> str:
    messages = [calendar.reason, *(missing.reason for missing in calendar.missing)]
    if calendar.unread_events:
        messages.append(f"Events that could not be parsed completely: {calendar.unread_events}.")
    return " ".join(filter(None, messages))


def _build_busy_times(calendars: Sequence[Calendar], window: Interval, tz: ZoneInfo) -> Section:
    window_start, window_end = window
    busy_times = sorted(
        ((start, end), calendar.name)
        for calendar in calendars
        for start, end in calendar.busy
        if start < window_end and end > window_start
    )
    records = [{**serialize_interval(interval, tz), "calendar": name} for interval, name in busy_times]
    rows = [[format_interval(interval, tz), name] for interval, name in busy_times]
    return Section("busy_times", records, ("busy", "calendar"), rows)
