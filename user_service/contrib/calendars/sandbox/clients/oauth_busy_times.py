"""Fetches the busy times of an account from the Google Calendar API or Microsoft Graph."""

import time
from collections.abc import Mapping
from dataclasses import dataclass, field
from datetime import datetime
from itertools import chain, pairwise
from typing import Any, NamedTuple, TypedDict
from urllib.parse import quote
from zoneinfo import ZoneInfo

from common.domain.intervals import FOREVER, Interval, Intervals, clip, merge
from common.domain.timezones import DAY_MINUTES, from_epoch_minutes, from_local, to_epoch_minutes
from user_service.contrib.calendars.appointments import digest_uid
from user_service.contrib.calendars.models import MIN_WINDOW_MINUTES, CalendarCredentials, CalendarKind
from user_service.contrib.calendars.sandbox.clients.error_mapping import API_ERROR_CODES, DEFAULT_CODE, error_for_code
from user_service.contrib.calendars.sandbox.clients.oauth import (
    PRIMARY_CALENDAR,
    PROVIDER_NAMES,
    AccountAccessError,
    AccountClient,
    OAuthApp,
    SyncClient,
    iter_items,
)
from user_service.contrib.calendars.sandbox.exceptions import (
    NO_GOOGLE_HOLIDAYS,
    RetryableSyncError,
    SerializedError,
    SyncError,
    TransientSyncError,
)
from user_service.ical.tzid import resolve_timezone

# The sandbox's time limit for an account: that of a feed and its parsing together.
ACCOUNT_TIMEOUT_SECONDS = 45.0
# All requests end by this time. The margin is for returning the tokens and the calendars fetched so far.
DEADLINE_SECONDS = ACCOUNT_TIMEOUT_SECONDS - 2
# A Microsoft calendar leaves this time to those after it, or half of the remaining time if that is less.
SPARED_SECONDS = 8.0
# The window of one free/busy query. Google documents no maximum, but errors are reported beyond 90 days.
GOOGLE_QUERY_MINUTES = 60 * DAY_MINUTES
EVENTS_PER_PAGE = 1000

# Google lists such calendars, but by public reports its free/busy query does not find them.
_GOOGLE_HOLIDAY_SUFFIX = "#holiday@group.v.calendar.google.com"
# What JSON of an unexpected shape raises.
_MALFORMED_JSON_ERRORS = (AttributeError, LookupError, TypeError, ValueError)


class FetchOptions(NamedTuple):
    """The window to fetch, in minutes since the epoch, and which events count as busy.

    Microsoft's all-day events are placed in `timezone`.
    """

    start: int
    end: int
    timezone: str = "UTC"
    tentative_is_busy: bool = True
    transparent_is_busy: bool = False


class AccountResult(TypedDict):
    """The result of `fetch_account`. Calendars are keyed by id, and a partly fetched one is in both mappings."""

    credentials: CalendarCredentials  # with any refreshed tokens
    busy_times: dict[str, tuple[Intervals, int]]  # each with the number of unread events
    appointments: dict[str, list[tuple[int, int, str]]]  # the fields of each Appointment. Google has none
    errors: dict[str, SerializedError]
    covers_until: int


@dataclass(slots=True)
class _FetchProgress:
    """The calendars fetched so far, as in AccountResult."""

    covers_until: int
    busy_times: dict[str, tuple[Intervals, int]] = field(default_factory=dict)
    appointments: dict[str, list[tuple[int, int, str]]] = field(default_factory=dict)
    errors: dict[str, SyncError] = field(default_factory=dict)


def fetch_account(
    app: OAuthApp,
    credentials: CalendarCredentials,
    now: int,
    previous_busy: Mapping[str, Intervals],
    options: FetchOptions,
) -> tuple[AccountResult, list[bytes]]:
    """Sandbox task: fetch the busy times of an account's selected calendars.

    `previous_busy` has the last synced busy times of each selected calendar, by id. `now` is in seconds since the
    epoch. Errors are returned, not raised, so that refreshed tokens are not lost.
    """
    client = SyncClient(app, credentials, now, DEADLINE_SECONDS)
    fetchers = {CalendarKind.GOOGLE: _fetch_google, CalendarKind.MICROSOFT: _fetch_microsoft}
    fetch_busy_times = fetchers[CalendarKind(app.kind)]
    fetched = _FetchProgress(options.start)
    try:
        fetch_busy_times(client, previous_busy, options, fetched)
    except AccountAccessError as exc:
        if not isinstance(exc.error, TransientSyncError):  # unlike an outage, lost access fails the whole account
            fetched = _FetchProgress(options.start)
        for calendar_id in previous_busy:
            if calendar_id not in fetched.busy_times or fetched.covers_until < options.end:
                fetched.errors[calendar_id] = exc.error
    except SyncError as exc:
        fetched = _FetchProgress(options.start, errors=dict.fromkeys(previous_busy, exc))
    except _MALFORMED_JSON_ERRORS:
        invalid_response = RetryableSyncError(f"{client.provider} sent an invalid answer.")
        fetched = _FetchProgress(options.start, errors=dict.fromkeys(previous_busy, invalid_response))
    result = AccountResult(
        credentials=client.credentials,
        busy_times=fetched.busy_times,
        appointments=fetched.appointments,
        errors={calendar_id: error.serialize() for calendar_id, error in fetched.errors.items()},
        covers_until=fetched.covers_until,
    )
    return result, []


def _fetch_google(
    client: AccountClient, previous_busy: Mapping[str, Intervals], options: FetchOptions, fetched: _FetchProgress
) -> None:
    """Query all calendars together, GOOGLE_QUERY_MINUTES at a time.

    An error in the first query is raised. After an error in a later one, the result covers only the time before it.
    So it does if a single calendar starts to fail beyond MIN_WINDOW_MINUTES.
    """
    busy_by_id = dict(previous_busy)
    items = [{"id": calendar_id} for calendar_id in previous_busy]
    middle = min(options.start + MIN_WINDOW_MINUTES, options.end)
    starts = [*range(options.start, middle, GOOGLE_QUERY_MINUTES), *range(middle, options.end, GOOGLE_QUERY_MINUTES)]
    for start, end in pairwise([*starts, options.end]):
        query = {"timeMin": _format_minute(start), "timeMax": _format_minute(end), "items": items}
        try:
            response = client.fetch_json("POST", client.app.api_url, json=query)
            results = {calendar_id: _parse_google_busy_times(response, calendar_id) for calendar_id in busy_by_id}
        except (SyncError, *_MALFORMED_JSON_ERRORS):
            if start == options.start:
                raise
            break
        has_new_error = any(error and calendar_id not in fetched.errors for calendar_id, (_, error) in results.items())
        if has_new_error and start >= middle:
            break
        for calendar_id, old_busy in busy_by_id.items():
            new_busy, error = results[calendar_id]
            if error:
                fetched.errors.setdefault(calendar_id, error)
            if new_busy is None:
                continue
            if isinstance(error, TransientSyncError):  # a group member is temporarily unavailable: keep their old times
                new_busy += clip(old_busy, start, end)
            busy_by_id[calendar_id] = merge([*clip(old_busy, 0, start), *new_busy, *clip(old_busy, end, FOREVER)])
            fetched.busy_times[calendar_id] = busy_by_id[calendar_id], 0
        fetched.covers_until = end


def _parse_google_busy_times(
    response: dict[str, Any], calendar_id: str
) -> tuple[list[Interval] | None, SyncError | None]:
    """Return the busy times of a calendar or of a group's members, or None if all failed, and the first error."""
    # Treat an ordinary calendar as a group with one member.
    group = response.get("groups", {}).get(calendar_id, {"calendars": [calendar_id]})
    members = [response.get("calendars", {}).get(member_id, {}) for member_id in group.get("calendars", [])]
    busy_lists = [member["busy"] for member in members if "busy" in member and not member.get("errors")]
    codes = [error.get("reason") for entry in (group, *members) for error in entry.get("errors", [])]

    error: SyncError | None = None
    if "notFound" in codes and is_google_holiday_calendar(calendar_id):
        error = RetryableSyncError(NO_GOOGLE_HOLIDAYS)
    elif codes or not busy_lists or len(busy_lists) < len(members):
        error = error_for_code(
            API_ERROR_CODES, codes[0] if codes else DEFAULT_CODE, PROVIDER_NAMES[CalendarKind.GOOGLE]
        )
    if not busy_lists:
        return None, error
    busy = [
        _to_interval(datetime.fromisoformat(period["start"]), datetime.fromisoformat(period["end"]))
        for period in chain(*busy_lists)
    ]
    return busy, error


def is_google_holiday_calendar(calendar_id: str) -> bool:
    return calendar_id.endswith(_GOOGLE_HOLIDAY_SUFFIX)


def _fetch_microsoft(
    client: AccountClient, previous_busy: Mapping[str, Intervals], options: FetchOptions, fetched: _FetchProgress
) -> None:
    """Fetch MIN_WINDOW_MINUTES, and then the rest. If the rest fails, the result covers only the first part."""
    middle = min(options.start + MIN_WINDOW_MINUTES, options.end)
    _fetch_microsoft_period(client, previous_busy, options._replace(end=middle), fetched)
    if middle == options.end or fetched.errors:
        return
    rest = _FetchProgress(middle)
    _fetch_microsoft_period(client, previous_busy, options._replace(start=middle), rest)
    if rest.errors:
        return
    for calendar_id, (busy, unread_events) in fetched.busy_times.items():
        later_busy, later_unread_events = rest.busy_times[calendar_id]
        fetched.busy_times[calendar_id] = merge([*busy, *later_busy]), unread_events + later_unread_events
        fetched.appointments[calendar_id] += [each for each in rest.appointments[calendar_id] if each[0] >= middle]
    fetched.covers_until = options.end


def _fetch_microsoft_period(
    client: AccountClient, previous_busy: Mapping[str, Intervals], options: FetchOptions, fetched: _FetchProgress
) -> None:
    """Fetch the events of one calendar at a time. After an error with Retry-After, the rest get the same error."""
    fetched.covers_until = options.end
    account_deadline = client.deadline
    throttled: SyncError | None = None
    params = {
        "startDateTime": _format_minute(options.start),
        "endDateTime": _format_minute(options.end),
        "$select": "start,end,showAs,isAllDay,isCancelled,responseStatus,iCalUId",
        "$top": EVENTS_PER_PAGE,
    }
    for number, calendar_id in enumerate(previous_busy, 1):
        if throttled:
            fetched.errors[calendar_id] = throttled
            continue
        client.deadline = account_deadline
        if number < len(previous_busy):
            client.deadline -= min(SPARED_SECONDS, (account_deadline - time.monotonic()) / 2)
        path = "" if calendar_id == PRIMARY_CALENDAR else f"/calendars/{quote(calendar_id, safe='')}"
        url = f"{client.app.api_url}{path}/calendarView"
        try:
            events = list(iter_items(client, url, params, headers={"Prefer": 'outlook.timezone="UTC"'}))
        except SyncError as exc:
            fetched.errors[calendar_id] = exc
            throttled = exc if exc.retry_after else None
            continue
        appointments = []
        unread_events = 0
        for index, event in enumerate(events):
            try:
                if _is_microsoft_event_busy(event, options):
                    uid = event.get("iCalUId") or f"{calendar_id} {index}"
                    appointments.append((*_parse_microsoft_interval(event, options), digest_uid(uid)))
            except _MALFORMED_JSON_ERRORS:
                unread_events += 1
        fetched.busy_times[calendar_id] = merge((start, end) for start, end, _ in appointments), unread_events
        fetched.appointments[calendar_id] = appointments


def _is_microsoft_event_busy(event: dict[str, Any], options: FetchOptions) -> bool:
    status = event.get("showAs")
    if status == "workingElsewhere" or event.get("isCancelled"):
        return False
    if status == "free":
        # Outlook can keep declined meetings in the calendar, and shows them as free.
        has_declined = (event.get("responseStatus") or {}).get("response") == "declined"
        return options.transparent_is_busy and not has_declined
    return status != "tentative" or options.tentative_is_busy


def _parse_microsoft_interval(event: dict[str, Any], options: FetchOptions) -> Interval:
    start = datetime.fromisoformat(event["start"]["dateTime"])
    end = datetime.fromisoformat(event["end"]["dateTime"])
    if event.get("isAllDay"):
        user_tz = ZoneInfo(options.timezone)
        return from_local(start, user_tz), from_local(end, user_tz)
    # Microsoft may ignore the requested time zone.
    start_tz = ZoneInfo(resolve_timezone(event["start"].get("timeZone") or "UTC"))
    end_tz = ZoneInfo(resolve_timezone(event["end"].get("timeZone") or "UTC"))
    return _to_interval(start.replace(tzinfo=start_tz), end.replace(tzinfo=end_tz))


def _format_minute(minute: int) -> str:
    return f"{from_epoch_minutes(minute):%Y-%m-%dT%H:%M:%SZ}"


def _to_interval(start: datetime, end: datetime) -> Interval:
    """Convert to minutes since the epoch, rounding the start down and the end up."""
    return to_epoch_minutes(start), to_epoch_minutes(end, round_up=True)
