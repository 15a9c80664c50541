"""Clients for the Google Calendar API and Microsoft Graph: list the calendars of an account, fetch their busy times."""

import re
import time
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from datetime import datetime
from http import HTTPStatus
from itertools import chain
from typing import Any, NamedTuple, TypedDict
from urllib.parse import quote
from zoneinfo import ZoneInfo

import orjson
import requests
from authlib.integrations.base_client import OAuthError
from authlib.integrations.requests_client import OAuth2Session

from common.domain.intervals import FOREVER, Interval, Intervals, clip, merge
from common.domain.timezones import EPOCH, MINUTE, from_local
from user_service.contrib.calendars.models import CalendarCredentials, CalendarKind
from user_service.contrib.calendars.sandbox.clients.http import get_origin
from user_service.contrib.calendars.sandbox.exceptions import (
    API_ERROR_CODES,
    DEFAULT_CODE,
    TOKEN_ERRORS,
    RetryableSyncError,
    SerializedError,
    SyncError,
    TransientSyncError,
    error_for_api_response,
    error_for_code,
    parse_retry_after,
)
from user_service.contrib.lib.http import limit_session
from user_service.ical.tzid import resolve_timezone

PROVIDER_NAMES: dict[str, str] = {CalendarKind.GOOGLE: "Google Calendar", CalendarKind.MICROSOFT: "Microsoft 365"}
PRIMARY_CALENDAR = "primary"  # the id of an account's default calendar
ACCOUNT_SECONDS = 25.0
REQUEST_SECONDS = 5.0
# The window of one free/busy query. Google documents no maximum, but errors are reported beyond 90 days.
GOOGLE_QUERY_MINUTES = 60 * 24 * 60
EVENTS_PER_PAGE = 1000
MAX_PAGES = 20

# An access token is refreshed this long before it expires.
_EXPIRY_LEEWAY_SECONDS = 60
_CALENDAR_LIST_PARAMS: dict[str, dict[str, Any]] = {
    CalendarKind.GOOGLE: {
        "minAccessRole": "freeBusyReader",
        "maxResults": 250,
        "fields": "items(id,summary,summaryOverride,primary)",
    },
    CalendarKind.MICROSOFT: {"$select": "id,name,isDefaultCalendar", "$top": 250},
}
# What JSON of an unexpected shape raises.
_MALFORMED_JSON_ERRORS = (AttributeError, LookupError, TypeError, ValueError)


@dataclass(frozen=True, slots=True)
class OAuthApp:
    """W2Meet's registration at a provider.

    Attributes:
        scope: The scopes that the user is asked for.
        required_scope: The scope without which busy times cannot be fetched.
        list_url: The endpoint that lists an account's calendars.
        list_scope: The additional scope that Google requires for `list_url`.
    """

    kind: str
    client_id: str
    client_secret: str = field(repr=False)
    authorize_url: str
    token_url: str
    api_url: str
    scope: str
    required_scope: str
    revoke_url: str = ""
    list_url: str = ""
    list_scope: str = ""


class SyncWindow(NamedTuple):
    """The interval to fetch, in minutes since the epoch. Microsoft's all-day events are placed in `timezone`."""

    start: int
    end: int
    timezone: str = "UTC"
    tentative_is_busy: bool = True
    transparent_is_busy: bool = False


class AccountResult(TypedDict):
    """The result of `fetch_account`. Calendars are keyed by id, and a partly fetched one is in both mappings."""

    credentials: CalendarCredentials  # with any refreshed tokens
    busy_times: dict[str, tuple[Intervals, int]]  # each with its number of unread events
    errors: dict[str, SerializedError]
    covers_until: int


@dataclass(slots=True)
class _Fetched:
    """The calendars fetched so far, as in AccountResult."""

    covers_until: int
    busy_times: dict[str, tuple[Intervals, int]] = field(default_factory=dict)
    errors: dict[str, SyncError] = field(default_factory=dict)


class AccountAccessError(Exception):
    """Wraps an error that affects the whole account, so that the handlers for a single calendar do not catch it."""

    def __init__(self, error: SyncError) -> None:
        super().__init__(error)
        self.error = error


class OAuthClient(OAuth2Session):  # type: ignore[misc]  # Authlib has no types
    """An OAuth client that limits the time and size of responses, and follows no redirects."""

    def __init__(self, app: OAuthApp, **options: Any) -> None:
        super().__init__(app.client_id, app.client_secret, token_endpoint_auth_method="client_secret_post", **options)  # noqa: S106
        self.app = app
        limit_session(self, REQUEST_SECONDS)


class AccountClient(OAuthClient):
    """A client for one account. Store its `credentials` afterwards, even after an error: it may have refreshed them.

    `now` is in seconds since the epoch. No request starts after `timeout` seconds.
    """

    def __init__(self, app: OAuthApp, credentials: CalendarCredentials, now: int, timeout: float) -> None:
        super().__init__(app)
        self.credentials = credentials
        self.provider = PROVIDER_NAMES[app.kind]
        self._now = now
        self._deadline = time.monotonic() + timeout
        self._has_fresh_token = False
        self._token_retry_after = 0
        self.register_compliance_hook("refresh_token_response", self._save_retry_after)
        if credentials.get("expires_at", 0) > now + _EXPIRY_LEEWAY_SECONDS:
            self.token = {"access_token": credentials["access_token"], "token_type": "Bearer"}

    def fetch_json(self, method: str, url: str, **options: Any) -> dict[str, Any]:
        """Send an API request, refreshing the access token if necessary, and return the JSON object.

        Raises:
            AccountAccessError: The account's tokens do not work.
            SyncError: Any other error.
        """
        if time.monotonic() > self._deadline:
            raise TransientSyncError(f"{self.provider} does not answer in time.")
        if not self.token:
            self._refresh_access_token()
        response = self._send(method, url, options)
        if response.status_code == HTTPStatus.UNAUTHORIZED and not self._has_fresh_token:
            self._refresh_access_token()
            response = self._send(method, url, options)

        try:
            document = orjson.loads(response.content)
        except orjson.JSONDecodeError:
            document = None
        api_error = document.get("error") if isinstance(document, dict) else None
        if response.status_code != HTTPStatus.OK or api_error:
            raise self._translate_api_error(response, api_error)
        if not isinstance(document, dict):
            raise RetryableSyncError(f"{self.provider} sent an invalid answer.")
        return document

    def _translate_api_error(self, response: requests.Response, api_error: Any) -> SyncError | AccountAccessError:
        status, codes = response.status_code, _get_error_codes(api_error)
        if status == HTTPStatus.OK:  # the real status is in the body, if anywhere
            status = next((int(code) for code in codes if re.fullmatch("[45][0-9]{2}", code)), 500)
        error = error_for_api_response(status, response.headers, self.provider, codes)
        return AccountAccessError(error) if status == HTTPStatus.UNAUTHORIZED else error

    def _send(self, method: str, url: str, options: dict[str, Any]) -> requests.Response:
        try:
            response: requests.Response = self.request(method, url, **options)
        except requests.RequestException:
            raise TransientSyncError(f"{self.provider} does not answer.") from None
        return response

    def _refresh_access_token(self) -> None:
        """Get a new access token. Microsoft also rotates the refresh token."""
        try:
            token = self.refresh_token(self.app.token_url, refresh_token=self.credentials["refresh_token"])
            access_token, refresh_token = str(token["access_token"]), str(token["refresh_token"])
            self.credentials["access_token"] = access_token
            self.credentials["refresh_token"] = refresh_token
            self.credentials["expires_at"] = self._now + int(token.get("expires_in", 0))
        except (OAuthError, requests.RequestException, LookupError, TypeError, ValueError) as exc:
            error = translate_token_error(self.app, exc)
            error.retry_after = max(error.retry_after, self._token_retry_after)
            raise AccountAccessError(error) from None
        self._has_fresh_token = True

    def _save_retry_after(self, response: requests.Response) -> requests.Response:
        """Save the Retry-After of a token response, because Authlib's exceptions carry no headers."""
        self._token_retry_after = parse_retry_after(response.headers)
        return response


def translate_token_error(app: OAuthApp, exc: Exception) -> SyncError:
    """Return the sync error for a failed request to the token endpoint."""
    provider = PROVIDER_NAMES[app.kind]
    if isinstance(exc, OAuthError):
        return error_for_code(TOKEN_ERRORS, exc.error, provider)
    response = getattr(exc, "response", None)
    retry_after = 0 if response is None else parse_retry_after(response.headers)
    return TransientSyncError(f"{provider} does not answer.", retry_after=retry_after)


def _get_error_codes(api_error: Any) -> tuple[str, ...]:
    """Return the codes in an API error, from general to specific.

    Google lists reasons in an older and a newer format. Microsoft nests errors.
    """
    codes: list[str] = []
    while isinstance(api_error, dict):
        codes.append(str(api_error.get("code")))
        for details in (api_error.get("errors"), api_error.get("details")):
            codes += [str(detail.get("reason")) for detail in details or () if isinstance(detail, dict)]
        api_error = api_error.get("innerError") or api_error.get("innererror")
    return tuple(codes)


def list_calendars(client: AccountClient) -> dict[str, str]:
    """Return the names of an account's calendars by id, the primary one first. Raise like `fetch_json`."""
    names = {PRIMARY_CALENDAR: "Main calendar"}
    for item in _iter_items(client, client.app.list_url, _CALENDAR_LIST_PARAMS[client.app.kind]):
        name = item.get("summaryOverride") or item.get("summary") or item.get("name") or item["id"]
        is_primary = item.get("primary") or item.get("isDefaultCalendar")
        names[PRIMARY_CALENDAR if is_primary else item["id"]] = str(name)
    return names


def fetch_account(
    app: OAuthApp, credentials: CalendarCredentials, now: int, previous: Mapping[str, Intervals], window: SyncWindow
) -> tuple[AccountResult, list[bytes]]:
    """Sandbox task: fetch the busy times of an account's selected calendars.

    `previous` has the last synced busy times of each selected calendar, by id. `now` is in seconds since the epoch.
    Errors are returned, not raised, so that refreshed tokens are not lost.
    """
    client = AccountClient(app, credentials, now, ACCOUNT_SECONDS - REQUEST_SECONDS - 1)
    fetch_busy_times = _fetch_google if app.kind == CalendarKind.GOOGLE else _fetch_microsoft
    try:
        fetched = fetch_busy_times(client, previous, window)
    except AccountAccessError as exc:
        fetched = _Fetched(window.start, errors=dict.fromkeys(previous, exc.error))
    except SyncError as exc:
        fetched = _Fetched(window.start, errors=dict.fromkeys(previous, exc))
    except _MALFORMED_JSON_ERRORS:
        invalid_response = RetryableSyncError(f"{client.provider} sent an invalid answer.")
        fetched = _Fetched(window.start, errors=dict.fromkeys(previous, invalid_response))
    result = AccountResult(
        credentials=client.credentials,
        busy_times=fetched.busy_times,
        errors={calendar_id: error.serialize() for calendar_id, error in fetched.errors.items()},
        covers_until=fetched.covers_until,
    )
    return result, []


def _fetch_google(client: AccountClient, previous: Mapping[str, Intervals], window: SyncWindow) -> _Fetched:
    """Query all calendars together, GOOGLE_QUERY_MINUTES at a time.

    An error in the first query is raised. After an error in a later one, the result covers only the time before it.
    """
    fetched = _Fetched(covers_until=window.start)
    busy_by_id = dict(previous)
    items = [{"id": calendar_id} for calendar_id in previous]
    for start in range(window.start, window.end, GOOGLE_QUERY_MINUTES):
        end = min(start + GOOGLE_QUERY_MINUTES, window.end)
        query = {"timeMin": _format_minute(start), "timeMax": _format_minute(end), "items": items}
        try:
            response = client.fetch_json("POST", client.app.api_url, json=query)
        except SyncError:
            if start == window.start:
                raise
            break
        for calendar_id, old_busy in busy_by_id.items():
            new_busy, error = _parse_google_busy_times(response, calendar_id)
            if error:
                fetched.errors.setdefault(calendar_id, error)
            if new_busy is None:
                continue
            if isinstance(error, TransientSyncError):  # a group member is temporarily unavailable: keep their old times
                new_busy += clip(old_busy, start, end)
            busy_by_id[calendar_id] = merge([*clip(old_busy, 0, start), *new_busy, *clip(old_busy, end, FOREVER)])
            fetched.busy_times[calendar_id] = busy_by_id[calendar_id], 0
        fetched.covers_until = end
    return fetched


def _parse_google_busy_times(
    response: dict[str, Any], calendar_id: str
) -> tuple[list[Interval] | None, SyncError | None]:
    """Return the busy times of a calendar or of a group's members, or None if all failed, and the first error."""
    group = response.get("groups", {}).get(calendar_id, {"calendars": [calendar_id]})
    members = [response.get("calendars", {}).get(member_id, {}) for member_id in group.get("calendars", [])]
    busy_lists = [member["busy"] for member in members if "busy" in member and not member.get("errors")]
    codes = [error.get("reason") for entry in (group, *members) for error in entry.get("errors", [])]

    error = None
    if codes or not busy_lists or len(busy_lists) < len(members):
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


def _fetch_microsoft(client: AccountClient, previous: Mapping[str, Intervals], window: SyncWindow) -> _Fetched:
    """Fetch the events of one calendar at a time. After an error with Retry-After, the rest get the same error."""
    fetched = _Fetched(covers_until=window.end)
    throttled: SyncError | None = None
    params = {
        "startDateTime": _format_minute(window.start),
        "endDateTime": _format_minute(window.end),
        "$select": "start,end,showAs,isAllDay,isCancelled",
        "$top": EVENTS_PER_PAGE,
    }
    for calendar_id in previous:
        if throttled:
            fetched.errors[calendar_id] = throttled
            continue
        path = "" if calendar_id == PRIMARY_CALENDAR else f"/calendars/{quote(calendar_id, safe='')}"
        url = f"{client.app.api_url}{path}/calendarView"
        try:
            events = list(_iter_items(client, url, params, headers={"Prefer": 'outlook.timezone="UTC"'}))
        except SyncError as exc:
            fetched.errors[calendar_id] = exc
            throttled = exc if exc.retry_after else None
            continue
        busy = []
        unread_events = 0
        for event in events:
            try:
                if _is_microsoft_event_busy(event, window):
                    busy.append(_parse_microsoft_interval(event, window))
            except _MALFORMED_JSON_ERRORS:
                unread_events += 1
        fetched.busy_times[calendar_id] = merge(busy), unread_events
    return fetched


def _iter_items(client: AccountClient, url: str, params: dict[str, Any] | None, **options: Any) -> Iterator[Any]:
    """Yield the items of a list, following Microsoft's next links. A page may be shorter than requested."""
    for _ in range(MAX_PAGES):
        page = client.fetch_json("GET", url, params=params, **options)
        items = page.get("items", []) if client.app.kind == CalendarKind.GOOGLE else page.get("value")
        next_url = page.get("@odata.nextLink")
        # Never send the access token to another origin.
        if not isinstance(items, list) or (next_url and get_origin(next_url) != get_origin(url)):
            raise RetryableSyncError(f"{client.provider} sent an invalid answer.")
        yield from items
        if not next_url:
            return
        url, params = next_url, None
    raise RetryableSyncError(f"{client.provider} lists more than {MAX_PAGES} pages.")


def _is_microsoft_event_busy(event: dict[str, Any], window: SyncWindow) -> bool:
    status = event.get("showAs")
    if status == "workingElsewhere" or event.get("isCancelled"):
        return False
    if status == "free":
        return window.transparent_is_busy
    return status != "tentative" or window.tentative_is_busy


def _parse_microsoft_interval(event: dict[str, Any], window: SyncWindow) -> Interval:
    start = datetime.fromisoformat(event["start"]["dateTime"])
    end = datetime.fromisoformat(event["end"]["dateTime"])
    if event.get("isAllDay"):
        user_tz = ZoneInfo(window.timezone)
        return from_local(start, user_tz), from_local(end, user_tz)
    # Microsoft may ignore the requested time zone.
    start_tz = ZoneInfo(resolve_timezone(event["start"].get("timeZone") or "UTC"))
    end_tz = ZoneInfo(resolve_timezone(event["end"].get("timeZone") or "UTC"))
    return _to_interval(start.replace(tzinfo=start_tz), end.replace(tzinfo=end_tz))


def _format_minute(minute: int) -> str:
    return f"{EPOCH + minute * MINUTE:%Y-%m-%dT%H:%M:%SZ}"


def _to_interval(start: datetime, end: datetime) -> Interval:
    """Convert to minutes since the epoch, rounding the start down and the end up."""
    return (start - EPOCH) // MINUTE, -((EPOCH - end) // MINUTE)
