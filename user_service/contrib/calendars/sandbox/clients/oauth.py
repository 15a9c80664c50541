"""Asks Google and Microsoft about the calendars of an account, and when they are busy."""

import re
import time
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from datetime import datetime
from http import HTTPStatus
from itertools import chain
from typing import Any, NamedTuple
from urllib.parse import quote
from zoneinfo import ZoneInfo

import orjson
import requests
from authlib.integrations.base_client import OAuthError
from authlib.integrations.requests_client import OAuth2Session

from common.domain.intervals import FOREVER, Intervals, clip, merge
from common.domain.timezones import EPOCH, MINUTE, from_local
from user_service.contrib.calendars.models import GOOGLE, MICROSOFT
from user_service.contrib.calendars.sandbox import exceptions
from user_service.contrib.calendars.sandbox.clients.http import get_origin
from user_service.contrib.calendars.sandbox.exceptions import (
    RetryableSyncError,
    SyncError,
    TransientSyncError,
    error_for_status,
    parse_retry_after,
)
from user_service.contrib.lib.http import limit_session
from user_service.ical.tzid import resolve_timezone

PROVIDER_NAMES = {GOOGLE: "Google Calendar", MICROSOFT: "Microsoft 365"}
PRIMARY_CALENDAR = "primary"  # the id of the main calendar
ACCOUNT_SECONDS = 25.0
REQUEST_SECONDS = 5.0
# The longest window of a query is not documented; beyond 90 days errors are reported.
GOOGLE_MINUTES = 60 * 24 * 60
PAGE_EVENTS = 1000
MAX_PAGES = 20

_FREE = ("free", "workingElsewhere")
_LEEWAY = 60  # seconds before its end at which an access token is replaced

# The parameters with which the calendars of an account are listed.
_LISTED_FIELDS = "items(id,summary,summaryOverride,primary)"
_LISTED = {
    GOOGLE: {"minAccessRole": "freeBusyReader", "maxResults": 250, "fields": _LISTED_FIELDS},
    MICROSOFT: {"$select": "id,name,isDefaultCalendar", "$top": 250},
}

Known = Mapping[str, Intervals]
Found = tuple[dict[str, tuple[Intervals, int]], dict[str, SyncError], int]


@dataclass(frozen=True, slots=True)
class OAuthApp:
    """W2Meet at a provider. `scope` is what the user is asked for; without `needed_scope` nothing can be read.

    `list_url` lists the calendars of an account. Google allows that only with `list_scope`.
    """

    kind: str
    client_id: str
    client_secret: str = field(repr=False)
    authorize_url: str
    token_url: str
    api_url: str
    scope: str
    needed_scope: str
    revoke_url: str = ""
    list_url: str = ""
    list_scope: str = ""


class AccountAccessError(Exception):
    """The account as a whole cannot be read. Its argument is the CalendarFault that says why."""


class OAuthClient(OAuth2Session):  # type: ignore[misc]  # Authlib has no types
    """An OAuth client with limits on the time and size of responses. It follows no redirects."""

    def __init__(self, app: OAuthApp, **options: Any) -> None:
        super().__init__(app.client_id, app.client_secret, token_endpoint_auth_method="client_secret_post", **options)  # noqa: S106
        self.app = app
        limit_session(self, REQUEST_SECONDS)


class AccountClient(OAuthClient):
    """A client that reads one account. Store its `secret` afterwards, even after a fault: it may have new tokens.

    `now` is in seconds since 1970. After `seconds`, no request begins.
    """

    def __init__(self, app: OAuthApp, secret: dict[str, Any], now: int, seconds: float) -> None:
        super().__init__(app)
        self.secret = secret
        self._now = now
        self._end = time.monotonic() + seconds
        self._is_new = False
        self._wait = 0
        self.register_compliance_hook("refresh_token_response", self._note_wait)
        if secret.get("expires_at", 0) > now + _LEEWAY:
            self.token = {"access_token": secret["access_token"], "token_type": "Bearer"}

    def ask(self, method: str, url: str, **options: Any) -> dict[str, Any]:
        """Send a request about a calendar, and return the JSON object. Raise NoAccess, or the fault of the calendar."""
        name = PROVIDER_NAMES[self.app.kind]
        if time.monotonic() > self._end:
            raise TransientSyncError(f"{name} does not answer in time.")
        if not self.token:
            self._renew()
        response = self._send(method, url, options)
        if response.status_code == HTTPStatus.UNAUTHORIZED and not self._is_new:
            self._renew()
            response = self._send(method, url, options)
        try:
            document = orjson.loads(response.content)
        except orjson.JSONDecodeError:
            document = None
        error = document.get("error") if isinstance(document, dict) else None
        if response.status_code != HTTPStatus.OK or error:
            status, codes = response.status_code, _find_codes(error)
            if status == HTTPStatus.OK:  # the real one is in the error, if anywhere
                status = next((int(code) for code in codes if re.fullmatch("[45][0-9]{2}", code)), 500)
            fault = error_for_status(status, response.headers, name, codes=codes)
            raise AccountAccessError(fault) if status == HTTPStatus.UNAUTHORIZED else fault
        if not isinstance(document, dict):
            raise RetryableSyncError(f"{name} sent an invalid answer.")
        return document

    def _send(self, method: str, url: str, options: dict[str, Any]) -> requests.Response:
        try:
            response: requests.Response = self.request(method, url, **options)
        except requests.RequestException:
            raise TransientSyncError(f"{PROVIDER_NAMES[self.app.kind]} does not answer.") from None
        return response

    def _renew(self) -> None:
        """Get a new access token. Microsoft sends a new refresh token with it."""
        try:
            token = self.refresh_token(self.app.token_url, refresh_token=self.secret["refresh_token"])
            self.secret |= {name: str(token[name]) for name in ("access_token", "refresh_token")}
            self.secret["expires_at"] = self._now + int(token.get("expires_in", 0))
        except (OAuthError, requests.RequestException, LookupError, TypeError, ValueError) as fault:
            explained = translate_token_error(self.app, fault)
            explained.retry_after = max(explained.retry_after, self._wait)
            raise AccountAccessError(explained) from None
        self._is_new = True

    def _note_wait(self, response: requests.Response) -> requests.Response:
        """Keep what Authlib drops: the errors that it raises have no headers."""
        self._wait = parse_retry_after(response.headers)
        return response


def translate_token_error(app: OAuthApp, fault: Exception) -> SyncError:
    """Translate an error of the token endpoint."""
    name = PROVIDER_NAMES[app.kind]
    if isinstance(fault, OAuthError):
        return exceptions.error_for_code(exceptions.TOKEN, fault.error, name)
    response = getattr(fault, "response", None)
    retry_after = 0 if response is None else parse_retry_after(response.headers)
    return TransientSyncError(f"{name} does not answer.", retry_after=retry_after)


def _find_codes(error: Any) -> tuple[str, ...]:
    """Return the codes in an error, from general to detailed.

    Google has lists of reasons, in an older and a newer form. At Microsoft, errors lie within each other.
    """
    codes: list[str] = []
    while isinstance(error, dict):
        codes.append(str(error.get("code")))
        for found in (error.get("errors"), error.get("details")):
            codes += [str(each.get("reason")) for each in found or () if isinstance(each, dict)]
        error = error.get("innerError") or error.get("innererror")
    return tuple(codes)


def list_calendars(client: AccountClient) -> dict[str, str]:
    """Return the names of the calendars of an account by id, the main one first. Raise what `ask` raises."""
    found: dict[str, str] = {}
    for each in _read_pages(client, client.app.list_url, _LISTED[client.app.kind]):
        shown = each.get("summaryOverride") or each.get("summary") or each.get("name") or each["id"]
        is_main = each.get("primary") or each.get("isDefaultCalendar")
        found[PRIMARY_CALENDAR if is_main else each["id"]] = str(shown)
    return {PRIMARY_CALENDAR: found.get(PRIMARY_CALENDAR, "Main calendar")} | found


class SyncWindow(NamedTuple):
    """The time to read, in minutes since 1970, and the time zone of the owner for all-day events of Microsoft."""

    start: int
    end: int
    timezone: str = "UTC"
    tentative_is_busy: bool = True


def fetch_account(
    app: OAuthApp, secret: dict[str, Any], now: int, known: Known, window: SyncWindow
) -> tuple[dict[str, Any], list[bytes]]:
    """Return the new `secret` with its tokens, and by id what was `read`: busy time and the number of unread events.

    `faults` also has the calendars that were read only in part. The busy time is complete until the minute `until`.
    `known` has the busy time of each calendar that counts, as last read. `now` is in seconds since 1970.
    """
    client = AccountClient(app, secret, now, ACCOUNT_SECONDS - REQUEST_SECONDS - 1)
    read: dict[str, tuple[Intervals, int]] = {}
    until = window.start
    try:
        read, missing, until = (_read_google if app.kind == GOOGLE else _read_microsoft)(client, known, window)
    except (AccountAccessError, SyncError) as fault:
        missing = dict.fromkeys(known, fault.args[0] if isinstance(fault, AccountAccessError) else fault)
    except (AttributeError, LookupError, TypeError, ValueError):
        missing = dict.fromkeys(known, RetryableSyncError(f"{PROVIDER_NAMES[app.kind]} sent an invalid answer."))
    packed = {name: fault.pack() for name, fault in missing.items()}
    return {"secret": client.secret, "read": read, "faults": packed, "until": until}, []


def _read_google(client: AccountClient, known: Known, window: SyncWindow) -> Found:
    """Ask about all calendars at once, for some weeks at a time. Raise the fault of the first weeks.

    If later weeks cannot be read, the answer ends before them.
    """
    read: dict[str, tuple[Intervals, int]] = {}
    missing: dict[str, SyncError] = {}
    busy, until = dict(known), window.start
    for since in range(window.start, window.end, GOOGLE_MINUTES):
        end = min(since + GOOGLE_MINUTES, window.end)
        query = {"timeMin": _format(since), "timeMax": _format(end), "items": [{"id": name} for name in known]}
        try:
            answer = client.ask("POST", client.app.api_url, json=query)
        except SyncError:
            if since == window.start:
                raise
            break
        for name, before in busy.items():
            new, fault = _find_busy(answer, name)
            if fault:
                missing.setdefault(name, fault)
            if new is None:
                continue
            # A member of a group that cannot be read right now is as busy as before.
            new += clip(before, since, end) if isinstance(fault, TransientSyncError) else []
            busy[name] = merge([*clip(before, 0, since), *new, *clip(before, end, FOREVER)])
            read[name] = busy[name], 0
        until = end
    return read, missing, until


def _find_busy(answer: dict[str, Any], name: str) -> tuple[list[tuple[int, int]] | None, SyncError | None]:
    """Return the busy time of a calendar, or of the members of a group, and the first fault.

    The busy time is None if none of them could be read.
    """
    group = answer.get("groups", {}).get(name, {"calendars": [name]})
    parts = [answer.get("calendars", {}).get(member, {}) for member in group.get("calendars", [])]
    readable = [part["busy"] for part in parts if "busy" in part and not part.get("errors")]
    codes = [error.get("reason") for part in (group, *parts) for error in part.get("errors", [])]
    is_whole = readable and not codes and len(readable) == len(parts)
    fault = (
        None
        if is_whole
        else exceptions.error_for_code(exceptions.CODES, codes[0] if codes else "", PROVIDER_NAMES[GOOGLE])
    )
    times = ((each["start"], each["end"]) for each in chain(*readable))
    busy = [_to_interval(*map(datetime.fromisoformat, sides)) for sides in times]
    return busy if readable else None, fault


def _read_microsoft(client: AccountClient, known: Known, window: SyncWindow) -> Found:
    """Read one calendar after the other, until Microsoft asks to wait."""
    read: dict[str, tuple[Intervals, int]] = {}
    missing: dict[str, SyncError] = {}
    wait: SyncError | None = None
    query = {
        "startDateTime": _format(window.start),
        "endDateTime": _format(window.end),
        "$select": "start,end,showAs,isAllDay,isCancelled",
        "$top": PAGE_EVENTS,
    }
    for name in known:
        path = "" if name == PRIMARY_CALENDAR else f"/calendars/{quote(name, safe='')}"
        url = f"{client.app.api_url}{path}/calendarView"
        try:
            if wait:
                raise wait
            events = list(_read_pages(client, url, query, headers={"Prefer": 'outlook.timezone="UTC"'}))
        except SyncError as fault:
            missing[name] = fault
            wait = fault if fault.retry_after else None
            continue
        busy: list[tuple[int, int]] = []
        unread = 0
        for event in events:
            try:
                busy += _weigh(event, window)
            except (AttributeError, LookupError, TypeError, ValueError):
                unread += 1
        read[name] = merge(busy), unread
    return read, missing, window.end


def _read_pages(client: AccountClient, url: str, query: dict[str, Any] | None, **options: Any) -> Iterator[Any]:
    """Yield what Google or Microsoft lists. A page may be shorter than the one that was asked for."""
    for _ in range(MAX_PAGES):
        answer = client.ask("GET", url, params=query, **options)
        listed = answer.get("items", []) if client.app.kind == GOOGLE else answer.get("value")
        following = answer.get("@odata.nextLink")
        # The access token must not be sent to another place.
        if not isinstance(listed, list) or (following and get_origin(following) != get_origin(url)):
            raise RetryableSyncError(f"{PROVIDER_NAMES[client.app.kind]} sent an invalid answer.")
        yield from listed
        if not following:
            return
        url, query = following, None
    raise RetryableSyncError(f"{PROVIDER_NAMES[client.app.kind]} lists more than {MAX_PAGES} pages.")


def _weigh(event: dict[str, Any], window: SyncWindow) -> list[tuple[int, int]]:
    shown = event.get("showAs")
    if shown in _FREE or (shown == "tentative" and not window.tentative_is_busy) or event.get("isCancelled"):
        return []
    first, last = (datetime.fromisoformat(event[name]["dateTime"]) for name in ("start", "end"))
    if event.get("isAllDay"):
        zone = ZoneInfo(window.timezone)
        return [(from_local(first, zone), from_local(last, zone))]
    # Microsoft may answer in another zone than the one that was asked for.
    zones = [ZoneInfo(resolve_timezone(event[name].get("timeZone") or "UTC")) for name in ("start", "end")]
    return [_to_interval(first.replace(tzinfo=zones[0]), last.replace(tzinfo=zones[1]))]


def _format(minute: int) -> str:
    return f"{EPOCH + minute * MINUTE:%Y-%m-%dT%H:%M:%SZ}"


def _to_interval(start: datetime, end: datetime) -> tuple[int, int]:
    return (start - EPOCH) // MINUTE, -((EPOCH - end) // MINUTE)
