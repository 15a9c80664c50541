"""The table "Who sees what" in the manual holds for every caller and every endpoint."""

import re
from collections.abc import Iterator
from itertools import product
from typing import Any, NamedTuple

import django_redis
import pytest
import requests

from common.api import authentication
from tests.support.access.tokens import ANN, BOB, APIRequest, CreateToken, auth_headers
from tests.support.api.routes import EXAMPLES, get_routes
from tests.support.system.servers import ROOT as SOURCE
from tests.support.system.servers import Service
from user_service.access.authentication import authenticate_token
from user_service.access.models import Scope
from user_service.access.services.tokens import start_session
from user_service.contrib.bookings.services.feeds import renew_feed_secret
from user_service.contrib.pages.cookies import KEY_COOKIE
from user_service.store import keys, users

EVERYONE, WITH_LINK, ORGANIZER, PERSON, TOKEN = (
    "everyone",
    "everyone with the link",
    "organizer",
    "this person",
    "every token",
)
SCOPES = tuple(Scope)
LUNCH = {"title": "Lunch", "timezone": "UTC", "dates": ["2030-01-07"], "start": "10:00", "end": "11:00"}
# These redirect to a login or calendar provider, and show nothing.
PROVIDER_REDIRECTS = ("/login/", "/connect/", "/nothing")


class Row(NamedTuple):
    """An endpoint, and who may use it."""

    endpoint: str
    callers: set[str]


class Caller(NamedTuple):
    """A caller's credentials, and the path parameters of their own records, if any."""

    name: str
    request_kwargs: dict[str, Any]
    own: dict[str, str]


def parse_table() -> Iterator[Row]:
    """Return the rows of the table, one for each endpoint."""
    page = (SOURCE / "common/manual/guide/access.md").read_text()
    lines = page.partition("## Who sees what")[2].partition("\n## ")[0].splitlines()
    for line in [line for line in lines if line.startswith("|")][2:]:
        _, _, who, where, _ = line.split("|")
        for endpoint in re.findall("`([^`]+)`", where):
            yield Row(endpoint, set(who.replace("`", "").strip().split(", ")))


TABLE = list(parse_table())


@pytest.fixture
def others(api_request: APIRequest, ann: str, bob: str, root: str) -> dict[str, str]:
    """The path parameters of Bob's records. Ann has the same records."""
    event = api_request("POST", "/events", root, LUNCH).json()
    calendar = {"kind": "busy", "intervals": []}
    for email, token in ((ANN, ann), (BOB, bob)):
        assert api_request("PUT", f"/events/{event['id']}/people/{email}", token, {"email": email}).status_code == 201
        assert api_request("PUT", f"/users/{email}/calendars/work", token, calendar).status_code == 201
        assert api_request("PUT", f"/users/{email}/overrides/2030-02-01", token, {"intervals": []}).status_code == 201
        renew_feed_secret(email, "")
    meeting = {"title": "Talk", "attendees": [BOB], "start": "2030-01-07T09:00:00Z", "end": "2030-01-07T10:00:00Z"}
    assert api_request("PUT", "/bookings/talk", root, meeting).status_code == 201
    token_id = api_request("GET", "/tokens", bob).json()["results"][0]["id"]
    records = {"email": BOB, "name": BOB, "calendar": "work", "token": token_id, "page": "guide/api", "booking": "talk"}
    return records | {
        "date": "2030-02-01",
        "event": event["id"],
        "key": event["key"],
        "secret": users.get(BOB).feed_secret,
    }


@pytest.fixture
def callers(api_request: APIRequest, ann: str, create_token: CreateToken, others: dict[str, str]) -> list[Caller]:
    """All kinds of callers, including an expired session and one token of Ann for each scope."""
    event = f"/events/{others['event']}/people"
    guest = api_request("PUT", f"{event}/Ben", None, {"intervals": []}).json()["key"]
    slot = {"start": "2030-01-07T10:00:00Z", "end": "2030-01-07T11:00:00Z"}
    assert api_request("PUT", f"/events/{others['event']}/slot", others["key"], slot).status_code == 200
    own_records = others | {
        "email": ANN,
        "name": ANN,
        "token": authenticate_token(ann).token_id,
        "secret": users.get(ANN).feed_secret,
    }
    all_callers = [
        Caller("nobody", {}, others),
        Caller("an old session", {"cookies": {authentication.SESSION_COOKIE: f"w2m_{'0' * 36}"}}, others),
        # Pages keep the key in a cookie.
        Caller(PERSON, {"headers": auth_headers(guest), "cookies": {KEY_COOKIE: guest}}, others | {"name": "Ben"}),
        Caller(ORGANIZER, {"headers": auth_headers(others["key"]), "cookies": {KEY_COOKIE: others["key"]}}, others),
    ]
    tokens = {scope: create_token(ANN, scope) for scope in SCOPES}
    for scope in (Scope.BOOKINGS, Scope.READ_BOOKINGS):
        tokens[scope] = create_token(ANN, scope, Scope.FREEBUSY)  # by itself, it reaches no user
    session = start_session(authenticate_token(tokens[Scope.SELF]), tokens[Scope.SELF]).secret
    all_callers += [Caller(scope, {"headers": auth_headers(token)}, own_records) for scope, token in tokens.items()]
    return [*all_callers, Caller(Scope.SELF, {"cookies": {authentication.SESSION_COOKIE: session}}, own_records)]


def may_see(caller: Caller, row: Row, *, is_own: bool) -> bool:
    """Return whether the table grants access."""
    if row.callers & {EVERYONE, WITH_LINK} or (caller.name in SCOPES and TOKEN in row.callers):
        return True
    if caller.name == Scope.SELF:
        return is_own and bool(row.callers & {Scope.SELF, PERSON})
    if caller.name in (Scope.BOOKINGS, Scope.READ_BOOKINGS, Scope.FREEBUSY_ALL) and Scope.FREEBUSY in row.callers:
        return True
    return caller.name in row.callers and (is_own or caller.name != PERSON)


def send(
    session: requests.Session, url: str, endpoint: str, values: dict[str, str], request_kwargs: dict[str, Any]
) -> requests.Response:
    """Request an endpoint of the table for the records in `values`."""
    path, _, name = endpoint.removeprefix("POST ").format(**values).partition("?")
    value = values["event" if name == "event" else "email"]
    if endpoint.startswith("POST "):
        headers = {"Sec-Fetch-Site": "same-origin", **request_kwargs.get("headers", {})}
        body = {name: {"event": value, "events": {values["event"]: 0}}.get(name, [value])}
        response = session.post(url + path, json=body, timeout=30, **request_kwargs | {"headers": headers})
    else:
        query = {name: value} if name else {}
        response = session.get(url + path, params=query, timeout=30, allow_redirects=False, **request_kwargs)
    session.cookies.clear()
    return response


def is_permitted(response: requests.Response) -> bool:
    is_denied = response.status_code in (401, 403, 404) or response.headers.get("Location", "").startswith("/login")
    assert is_denied or response.status_code in (200, 302), (response.url, response.status_code, response.text)
    return not is_denied


@pytest.mark.long
def test_access_matches_the_documented_table(
    callers: list[Caller], others: dict[str, str], system: dict[str, Service]
) -> None:
    redis, mismatches = django_redis.get_redis_connection(), []
    with requests.Session() as session:
        for caller, row in product(callers, TABLE):
            redis.delete(keys.rate_limit(ANN))  # this many requests would exceed the rate limit
            if EVERYONE in row.callers and caller.request_kwargs:
                continue  # test_every_route.py shows that these ignore credentials
            is_personal = re.search("{(email|name|token)}|[?](attendees|email)", row.endpoint)
            records = [caller.own, others] if is_personal and caller.own is not others else [caller.own]
            for values, service in product(records, get_services(row.endpoint)):
                is_own = values is not others
                is_seen = is_permitted(send(session, system[service].url, row.endpoint, values, caller.request_kwargs))
                if is_seen != may_see(caller, row, is_own=is_own):
                    mismatches.append(f"{caller.name}, {row.endpoint}, {service}, own: {is_own}, seen: {is_seen}")

    assert mismatches == []


@pytest.mark.long
@pytest.mark.parametrize("scope", [Scope.FREEBUSY, Scope.FREEBUSY_ALL])
def test_every_endpoint_of_a_freebusy_scope_applies_sharing_rules(
    scope: Scope,
    bob: str,
    others: dict[str, str],
    create_token: CreateToken,
    api_request: APIRequest,
    system: dict[str, Service],
) -> None:
    assert api_request("PUT", f"/users/{BOB}/sharing", bob, {"rule": "nobody"}).status_code == 200
    credentials = {"headers": auth_headers(create_token(ANN, scope))}

    with requests.Session() as session:
        responses = {
            row.endpoint: send(session, system[service].url, row.endpoint, others, credentials)
            for row in TABLE
            if row.callers & {Scope.FREEBUSY, Scope.FREEBUSY_ALL}
            for service in get_services(row.endpoint)
        }

    assert responses
    for endpoint, response in responses.items():
        is_hidden = not is_permitted(response) or response.json().get("unknown") == [BOB]
        assert is_hidden, f"{endpoint} shows a user who shares with nobody. Use get_visible_user()."


def get_services(endpoint: str) -> list[str]:
    """Return the services that serve the path of an endpoint."""
    pattern = build_pattern(endpoint)
    names = ("user-service", "availability-service", "suggestion-service")
    return [name for name in names if any(pattern.fullmatch(route.path) for route in get_routes(name))]


def build_pattern(endpoint: str) -> re.Pattern[str]:
    """Return the pattern of the example paths of an endpoint."""
    path = endpoint.removeprefix("POST ").partition("?")[0]
    return re.compile(re.sub(r"\{(\w+)\}", lambda found: PATTERNS.get(found[1], "[^/]+"), path))


PATTERNS = {"email": re.escape(EXAMPLES["email"]), "event": re.escape(EXAMPLES["event_id"]), "page": ".+"}


@pytest.mark.long
@pytest.mark.parametrize("service", ["user-service", "availability-service", "suggestion-service"])
def test_table_lists_every_readable_endpoint(service: str, root: str, system: dict[str, Service]) -> None:
    missing = []
    for path in sorted({route.path for route in get_routes(service)}):
        if path.startswith(PROVIDER_REDIRECTS) or any(build_pattern(row.endpoint).fullmatch(path) for row in TABLE):
            continue
        response = requests.get(
            system[service].url + path, headers=auth_headers(root), timeout=30, allow_redirects=False
        )
        is_form_target = response.status_code == 405 or response.headers.get("Location") == path.rpartition("/")[0]
        if not is_form_target:
            missing.append(path)

    assert missing == []
