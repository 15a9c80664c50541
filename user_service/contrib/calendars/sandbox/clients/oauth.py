"""OAuth clients for the Google Calendar API and Microsoft Graph, which refresh tokens and translate API errors."""

import re
import time
from collections.abc import Iterator
from dataclasses import dataclass, field
from http import HTTPStatus
from typing import Any

import orjson
import requests
from authlib.integrations.base_client import OAuthError
from authlib.integrations.requests_client import OAuth2Session

from user_service.contrib.calendars.models import CalendarCredentials, CalendarKind
from user_service.contrib.calendars.sandbox.clients.error_mapping import (
    TOKEN_ERRORS,
    error_for_api_response,
    error_for_code,
    format_certificate_error,
    parse_retry_after,
)
from user_service.contrib.calendars.sandbox.clients.http import get_origin
from user_service.contrib.calendars.sandbox.exceptions import (
    TIMED_OUT,
    RetryableSyncError,
    SyncError,
    TransientSyncError,
)
from user_service.contrib.calendars.sandbox.runner import TimeLimitError, limit_time
from user_service.contrib.lib.http import BoundedAdapter, limit_session

PROVIDER_NAMES: dict[str, str] = {CalendarKind.GOOGLE: "Google Calendar", CalendarKind.MICROSOFT: "Microsoft 365"}
PRIMARY_CALENDAR = "primary"  # the id of an account's default calendar
REQUEST_TIMEOUT_SECONDS = 5.0
# For busy times. Nobody waits for these, and a full calendar can take over ten seconds.
SYNC_REQUEST_TIMEOUT_SECONDS = 20.0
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


class AccountAccessError(Exception):
    """Wraps an error that affects the whole account, so that the handlers for a single calendar do not catch it."""

    def __init__(self, error: SyncError) -> None:
        super().__init__(error)
        self.error = error


class OAuthClient(OAuth2Session):
    """An OAuth client that limits the time and size of responses, and follows no redirects."""

    def __init__(self, app: OAuthApp, **options: Any) -> None:
        super().__init__(app.client_id, app.client_secret, token_endpoint_auth_method="client_secret_post", **options)  # noqa: S106
        self.app = app
        limit_session(self, REQUEST_TIMEOUT_SECONDS)


class AccountClient(OAuthClient):
    """A client for one account. Store its `credentials` afterwards, even after an error: it may have refreshed them.

    `now` is in seconds since the epoch. No request starts after the `deadline`, which is `timeout` seconds away.
    """

    def __init__(self, app: OAuthApp, credentials: CalendarCredentials, now: int, timeout: float) -> None:
        super().__init__(app)
        self.credentials = credentials
        self.provider = PROVIDER_NAMES[app.kind]
        self.deadline = time.monotonic() + timeout
        self._now = now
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
        if time.monotonic() > self.deadline:
            raise TransientSyncError(TIMED_OUT.format(server=self.provider))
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
        except requests.RequestException as exc:
            raise TransientSyncError(_format_request_error(exc, self.provider)) from None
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


class SyncClient(AccountClient):
    """The client of a sandbox task. It waits longer for the API, and ends every request by the `deadline`."""

    def __init__(self, app: OAuthApp, credentials: CalendarCredentials, now: int, timeout: float) -> None:
        super().__init__(app, credentials, now, timeout)
        limit_session(self, SYNC_REQUEST_TIMEOUT_SECONDS, connect_seconds=REQUEST_TIMEOUT_SECONDS)
        self.mount(app.token_url, BoundedAdapter(REQUEST_TIMEOUT_SECONDS))

    def send(self, request: requests.PreparedRequest, **options: Any) -> requests.Response:
        """Limit the whole response. The sandbox has no gevent, so BoundedAdapter limits only each read."""
        try:
            with limit_time(min(SYNC_REQUEST_TIMEOUT_SECONDS, self.deadline - time.monotonic())):
                response: requests.Response = super().send(request, **options)
        except TimeLimitError:
            raise requests.Timeout(request=request) from None
        return response

    def _refresh_access_token(self) -> None:
        if time.monotonic() + REQUEST_TIMEOUT_SECONDS > self.deadline:  # the rotated token could arrive too late
            raise TransientSyncError(TIMED_OUT.format(server=self.provider))
        super()._refresh_access_token()


def translate_token_error(app: OAuthApp, exc: Exception) -> SyncError:
    """Return the sync error for a failed request to the token endpoint."""
    provider = PROVIDER_NAMES[app.kind]
    if isinstance(exc, OAuthError):
        return error_for_code(TOKEN_ERRORS, exc.error, provider)
    response = getattr(exc, "response", None)
    retry_after = 0 if response is None else parse_retry_after(response.headers)
    return TransientSyncError(_format_request_error(exc, provider), retry_after=retry_after)


def _format_request_error(exc: Exception, provider: str) -> str:
    return format_certificate_error(exc, provider) or f"{provider} does not answer."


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
    for item in iter_items(client, client.app.list_url, _CALENDAR_LIST_PARAMS[client.app.kind]):
        name = item.get("summaryOverride") or item.get("summary") or item.get("name") or item["id"]
        is_primary = item.get("primary") or item.get("isDefaultCalendar")
        names[PRIMARY_CALENDAR if is_primary else item["id"]] = str(name)
    return names


def iter_items(client: AccountClient, url: str, params: dict[str, Any] | None, **options: Any) -> Iterator[Any]:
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
