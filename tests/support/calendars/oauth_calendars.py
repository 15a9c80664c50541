"""Google Calendar and Microsoft 365 as their documentation describes them: consent, tokens, busy times and errors."""

import hashlib
import secrets
import socket
from collections.abc import Callable
from dataclasses import dataclass, field
from datetime import UTC, datetime, timedelta
from typing import Any
from urllib.parse import parse_qsl, urlencode, urlsplit

import jwt

from tests.support.access.provider import base64url
from tests.support.api.stub_server import Behavior, StubServer, respond_with

CLIENT = {"client_id": "w2meet", "client_secret": "s3cret"}
ACCOUNT = "ann@gmail.example"
Query = dict[str, str]


@dataclass
class Grant:
    """The access that a user has granted."""

    scope: str
    challenge: str = ""
    redirect_uri: str = ""
    is_offline: bool = True
    access_tokens: set[str] = field(default_factory=set)


def respond_with_error(status: str, error: object, *headers: str) -> Behavior:
    return respond_with({"error": error}, status, "application/json", *headers)


class OAuthCalendars(StubServer):
    """The common parts of both. A test sets the decision of the user, and which requests fail.

    `api_behavior` overrides the calendar API. `next` queues the next responses for a path; None is the default one.
    """

    authorize_path = token_path = api_path = list_path = ""

    def __init__(self) -> None:
        super().__init__()
        self.behave = self._behave
        self.authorization_error = ""  # the error with which the browser is sent back
        self.deselected = ""  # a scope that the user does not allow
        self.grants: dict[str, Grant] = {}  # by code, and by refresh token
        self.api_behavior: Behavior | None = None
        self.next: dict[str, list[Behavior | None]] = {}
        self.claims: dict[str, str] = {"email": ACCOUNT}
        self.token_behavior: Behavior | None = None

    @property
    def paths(self) -> list[str]:
        """The paths of all requests."""
        return [urlsplit(received.line.split()[1]).path for received in self.received]

    def _behave(self, connection: socket.socket) -> None:
        method, target, _ = self.received[-1].line.split()
        address = urlsplit(target)
        body = self.received[-1].body.decode()
        handlers: dict[tuple[str, str], Callable[[], Behavior]] = {
            ("GET", self.authorize_path): lambda: self.authorize(dict(parse_qsl(address.query))),
            ("POST", self.token_path): lambda: self.token_behavior or self.issue_token_response(dict(parse_qsl(body))),
            ("POST", "/revoke"): lambda: self.revoke(dict(parse_qsl(body))),
        }
        following = self.next.get(address.path, [])
        if following and (behavior := following.pop(0)):
            behavior(connection)
        elif address.path.startswith(self.api_path.rpartition("/")[0]):
            self._dispatch_api_request(address.path, dict(parse_qsl(address.query)))(connection)
        else:
            handlers.get((method, address.path), lambda: respond_with({}, "404 Not Found"))()(connection)

    def authorize(self, params: Query) -> Behavior:
        """Redirect the browser back at once, as if the user had clicked."""
        back = {"state": params["state"]}
        if params["client_id"] != CLIENT["client_id"] or params["code_challenge_method"] != "S256":
            return respond_with(b"Error 400: invalid_request", "400 Bad Request", "text/html")
        if self.authorization_error:
            back["error"] = self.authorization_error
        else:
            back["code"] = secrets.token_hex(8)
            scope = " ".join(future for future in params["scope"].split() if future != self.deselected)
            is_offline = self.is_offline(params)
            self.grants[back["code"]] = Grant(scope, params["code_challenge"], params["redirect_uri"], is_offline)
        return respond_with(b"", "302 Found", "text/html", f"Location: {params['redirect_uri']}?{urlencode(back)}")

    def is_offline(self, params: Query) -> bool:
        raise NotImplementedError

    def issue_token_response(self, form: Query) -> Behavior:
        """Respond as in RFC 6749, sections 4.1.3 and 6, with the errors of section 5.2."""
        if {name: form.get(name) for name in CLIENT} != CLIENT:
            return respond_with_error("401 Unauthorized", "invalid_client")
        token: dict[str, Any] = {"token_type": "Bearer", "expires_in": 3599}
        if form["grant_type"] == "authorization_code":
            grant = self.grants.pop(form["code"], None)
            challenge = base64url(hashlib.sha256(form.get("code_verifier", "").encode()).digest())
            if grant is None or (grant.challenge, grant.redirect_uri) != (challenge, form["redirect_uri"]):
                return respond_with_error("400 Bad Request", "invalid_grant")
            claims = {"iss": self.url, "aud": CLIENT["client_id"], "sub": "1"} | self.claims
            token["id_token"] = jwt.encode(claims, jwt.Key.load("x" * 32, "HS256"))
            if grant.is_offline:
                token["refresh_token"] = self.add_refresh_token(grant)
        else:
            grant = self.grants.get(form["refresh_token"])
            if grant is None:
                return respond_with_error("400 Bad Request", "invalid_grant")
            token |= self.rotate(grant)
        token["access_token"] = secrets.token_hex(16)
        grant.access_tokens.add(token["access_token"])
        return respond_with(token | {"scope": grant.scope})

    def add_refresh_token(self, grant: Grant) -> str:
        token = secrets.token_hex(16)
        self.grants[token] = grant
        return token

    def rotate(self, grant: Grant) -> dict[str, str]:
        """Return a new refresh token, if the provider sends one."""
        return {}

    def revoke(self, form: Query) -> Behavior:
        known = self.grants.pop(form["token"], None)
        return respond_with({}) if known else respond_with_error("400 Bad Request", "invalid_token")

    def revoke_all_grants(self) -> None:
        """Do what happens when the user revokes the access, or changes their password."""
        self.grants.clear()

    def expire_access_tokens(self) -> None:
        """Let all access tokens expire. They can still be refreshed."""
        for grant in self.grants.values():
            grant.access_tokens.clear()

    def _dispatch_api_request(self, path: str, query: Query) -> Behavior:
        token = self.received[-1].headers.get("Authorization", "").removeprefix("Bearer ")
        grant = next((grant for grant in self.grants.values() if token in grant.access_tokens), None)
        if grant is None:
            return respond_with_error("401 Unauthorized", {"code": 401, "message": "Invalid Credentials"})
        if path == self.list_path:
            return self.list_calendars(grant, query)
        return self.api_behavior or self.handle_api_request(grant, path, query)

    def handle_api_request(self, grant: Grant, path: str, query: Query) -> Behavior:
        raise NotImplementedError

    def list_calendars(self, grant: Grant, query: Query) -> Behavior:
        raise NotImplementedError


class Google(OAuthCalendars):
    """`freeBusy.query` and `calendarList` for the calendars in `busy`, by id, and the members of `groups`."""

    authorize_path, token_path, api_path = "/o/oauth2/v2/auth", "/token", "/calendar/v3/freeBusy"
    list_path = "/calendar/v3/users/me/calendarList"

    def __init__(self) -> None:
        super().__init__()
        self.busy: dict[str, list[tuple[datetime, datetime]]] = {"primary": []}
        self.errors: dict[str, str] = {}
        self.groups: dict[str, list[str]] = {}

    def is_offline(self, params: Query) -> bool:
        return (params.get("access_type"), params.get("prompt")) == ("offline", "consent")

    def fail(self, status: str, reason: str, *headers: str) -> None:
        """Make the API respond with an error."""
        error = {
            "code": int(status.split(maxsplit=1)[0]),
            "message": reason,
            "errors": [{"domain": "global", "reason": reason}],
        }
        self.api_behavior = respond_with_error(status, error, *headers)

    def list_calendars(self, grant: Grant, query: Query) -> Behavior:
        if "https://www.googleapis.com/auth/calendar.calendarlist.readonly" not in grant.scope.split():
            return respond_with_error("403 Forbidden", {"code": 403, "errors": [{"reason": "insufficientPermissions"}]})
        main = {"id": ACCOUNT, "summary": ACCOUNT, "primary": True}
        others = [{"id": name, "summary": name.partition("@")[0].title()} for name in self.busy if name != "primary"]
        return respond_with({"kind": "calendar#calendarList", "items": [main, *others]})

    def handle_api_request(self, grant: Grant, path: str, query: Query) -> Behavior:
        if "https://www.googleapis.com/auth/calendar.freebusy" not in grant.scope.split():
            return respond_with_error("403 Forbidden", {"code": 403, "errors": [{"reason": "insufficientPermissions"}]})
        params = self.received[-1].json
        start, end = (datetime.fromisoformat(params[name]) for name in ("timeMin", "timeMax"))
        if end - start > timedelta(days=90):
            return respond_with_error("400 Bad Request", {"code": 400, "errors": [{"reason": "timeRangeTooLong"}]})
        ids = [item["id"] for item in params["items"]]
        response = {"kind": "calendar#freeBusy", "timeMin": params["timeMin"], "timeMax": params["timeMax"]}
        groups = {
            calendar_id: {"calendars": self.groups[calendar_id]} for calendar_id in ids if calendar_id in self.groups
        }
        members = [member for calendar_id in ids for member in self.groups.get(calendar_id, [calendar_id])]
        extra = {"groups": groups} if groups else {}
        return respond_with(
            response | extra | {"calendars": {item: self._describe(item, start, end) for item in members}}
        )

    def _describe(self, name: str, start: datetime, end: datetime) -> dict[str, Any]:
        reason = self.errors.get(name, "" if name in self.busy else "notFound")
        if reason:
            return {"errors": [{"domain": "global", "reason": reason}], "busy": []}
        cut = [
            (max(since, start), min(until, end)) for since, until in self.busy[name] if since < end and until > start
        ]
        return {"busy": [{"start": f"{a:%Y-%m-%dT%H:%M:%SZ}", "end": f"{b:%Y-%m-%dT%H:%M:%SZ}"} for a, b in cut]}


class Microsoft(OAuthCalendars):
    """`calendarView` of Microsoft Graph in pages, for the main calendar and for others.

    Each refresh returns a new refresh token.
    """

    authorize_path, token_path = "/common/oauth2/v2.0/authorize", "/common/oauth2/v2.0/token"
    api_path, list_path = "/v1.0/me/calendarView", "/v1.0/me/calendars"

    def __init__(self) -> None:
        super().__init__()
        self.events: list[dict[str, Any]] = []
        self.max_page_size = 1000  # on a page
        self.others: dict[str, list[dict[str, Any]]] = {}  # the events of other calendars, by id

    def is_offline(self, params: Query) -> bool:
        return "offline_access" in params["scope"].split()

    def rotate(self, grant: Grant) -> dict[str, str]:
        return {"refresh_token": self.add_refresh_token(grant)}

    def add(self, start: datetime, end: datetime, show_as: str = "busy", calendar: str = "", **extra: object) -> None:
        """Add an event to the main calendar or to another one, with times in UTC."""
        times = {
            name: {"dateTime": f"{at:%Y-%m-%dT%H:%M:%S}.0000000", "timeZone": "UTC"}
            for name, at in (("start", start.astimezone(UTC)), ("end", end.astimezone(UTC)))
        }
        events = self.others.setdefault(calendar, []) if calendar else self.events
        events.append({"isAllDay": False, "isCancelled": False, "showAs": show_as} | times | extra)

    def calendar_view_path(self, calendar: str) -> str:
        """Return the path at which another calendar is read."""
        return f"{self.list_path}/{calendar}/calendarView"

    def fail(self, status: str, code: str, *headers: str) -> None:
        """Make the API respond with an error."""
        self.api_behavior = respond_with_error(status, {"code": code, "message": code}, *headers)

    def list_calendars(self, grant: Grant, query: Query) -> Behavior:
        main = {"id": "AAMkMain", "name": "Calendar", "isDefaultCalendar": True}
        others = [
            {"id": calendar_id, "name": calendar_id.title(), "isDefaultCalendar": False} for calendar_id in self.others
        ]
        return self.paginate([main, *others], self.list_path, query)

    def handle_api_request(self, grant: Grant, path: str, query: Query) -> Behavior:
        if not any(scope.endswith("Calendars.ReadBasic") for scope in grant.scope.split()):
            return respond_with_error("403 Forbidden", {"code": "ErrorAccessDenied", "message": "Access is denied."})
        assert self.received[-1].headers["Prefer"] == 'outlook.timezone="UTC"'
        path = path.replace("calendarview", "calendarView")
        views = {self.api_path: self.events} | {
            self.calendar_view_path(calendar_id): events for calendar_id, events in self.others.items()
        }
        if path not in views:
            return respond_with_error(
                "404 Not Found", {"code": "ErrorItemNotFound", "message": "The object was not found."}
            )
        start, end = query["startDateTime"][:19], query["endDateTime"][:19]
        shown = [
            event for event in views[path] if event["start"]["dateTime"] < end and event["end"]["dateTime"] > start
        ]
        if selected := query.get("$select"):
            shown = [{name: event[name] for name in selected.split(",") if name in event} for event in shown]
        return self.paginate(shown, path, query)

    def paginate(self, shown: list[dict[str, Any]], path: str, query: Query) -> Behavior:
        """Return one page of a list, and where the next one is."""
        first, size = int(query.get("$skip", 0)), min(int(query.get("$top", 10)), self.max_page_size)
        page: dict[str, Any] = {"@odata.context": "...", "value": shown[first : first + size]}
        if first + size < len(shown):
            # Graph spells the path in its own way.
            following = urlencode(query | {"$skip": first + size})
            page["@odata.nextLink"] = f"{self.url}{path.replace('View', 'view')}?{following}"
        return respond_with(page)
