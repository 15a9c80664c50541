"""What people and programs may do with an access token of the provider."""

from collections.abc import Callable, Iterator
from datetime import UTC, datetime, timedelta
from typing import Any
from urllib.parse import parse_qsl, urlsplit

import pytest
from django.test import Client, RequestFactory

from common.api.authentication import SESSION_COOKIE
from tests.support.access.provider import AUDIENCE, CLIENT_ID, Provider
from tests.support.access.tokens import ANN, BOB, APIRequest
from tests.support.api.problems import assert_problem
from tests.support.meetings.events import LUNCH
from tests.support.pages.login import submit_form
from user_service.access.authentication import authenticate_token
from user_service.access.services.tokens import start_session
from user_service.contrib.lib.oauth import BROWSER_COOKIE, consume_oauth_callback
from user_service.contrib.openid import clients
from user_service.store import tokens, users

AS_ANN = {"email": ANN, "email_verified": True}
ASK_THE_ADMINISTRATOR = f"There is no user with the email {ANN}. Ask your administrator to add you."


@pytest.fixture
def provider(settings: Any) -> Iterator[Provider]:
    with Provider() as started:
        settings.OIDC_ISSUER, settings.OIDC_AUDIENCE, settings.OIDC_CLIENT_ID = started.issuer, AUDIENCE, CLIENT_ID
        clients.get_provider_client.cache_clear()  # an earlier provider may have had the same port
        yield started


def log_in_at(provider: Provider, browser: Client, **claims: Any) -> Any:
    """Log in at the provider, and return the response of the callback."""
    params = dict(parse_qsl(urlsplit(browser.get("/login/provider")["Location"]).query))
    granted = provider.claims(aud=CLIENT_ID, nonce=params["nonce"], **claims)
    provider.grants["the-code"] = (granted, params["code_challenge"])
    return browser.get("/login/callback", {"code": "the-code", "state": params["state"]})


@pytest.mark.parametrize(("sign_up", "email", "status"), [(True, ANN, 201), (True, BOB, 403), (False, ANN, 403)])
def test_people_sign_up_only_themselves_and_only_if_enabled(
    provider: Provider, api_request: APIRequest, settings: Any, sign_up: bool, email: str, status: int
) -> None:
    settings.SIGN_UP = sign_up

    response = api_request("POST", "/users", provider.token(**AS_ANN), {"email": email, "name": "New"})

    assert response.status_code == status
    assert users.count() == (status == 201)


def test_account_is_not_linked_to_a_user_whom_it_creates_for_someone_else(
    provider: Provider, api_request: APIRequest, ann: str
) -> None:
    api_request("POST", "/users", provider.token(**AS_ANN, scope="users:write"), {"email": BOB, "name": "Bob"})

    assert users.get(BOB).accounts == ()


@pytest.mark.parametrize(
    ("claims", "scopes"),
    [
        (AS_ANN, {"self", "freebusy:read"}),
        (AS_ANN | {"scope": "openid profile"}, {"self", "freebusy:read"}),
        (AS_ANN | {"scope": "openid freebusy:read"}, {"freebusy:read"}),
        ({}, set()),
        ({"scope": "self users:read"}, {"users:read"}),
    ],
)
def test_only_people_without_known_scopes_get_the_default_ones(
    provider: Provider, ann: str, claims: dict[str, Any], scopes: set[str]
) -> None:
    caller = authenticate_token(provider.token(**claims))

    assert (caller.scopes, caller.is_provider_verified) == (scopes, "email" in claims)


@pytest.mark.parametrize("claims", [{}, {"scope": "freebusy:read users:write"}])
def test_person_without_a_user_gets_no_scopes_by_default(
    provider: Provider, api_request: APIRequest, bob: str, claims: dict[str, str]
) -> None:
    token = provider.token(**AS_ANN, **claims)

    assert api_request("GET", "/me", token).json()["scopes"] == []
    assert_problem(api_request("GET", f"/users/{BOB}/availability", token), 403, ASK_THE_ADMINISTRATOR)
    assert_problem(api_request("POST", "/users", token, {"email": ANN, "name": "Ann"}), 403, ASK_THE_ADMINISTRATOR)
    assert_problem(api_request("POST", "/events", token, LUNCH), 403, ASK_THE_ADMINISTRATOR)


def test_person_without_a_user_answers_a_poll_as_a_guest(provider: Provider, api_request: APIRequest, bob: str) -> None:
    poll = api_request("POST", "/events", bob, LUNCH)["Location"]

    response = api_request("PUT", f"{poll}/people/Ann", provider.token(**AS_ANN), {"intervals": []})

    assert response.status_code == 201


def test_login_page_sends_a_person_without_a_user_to_the_administrator(
    provider: Provider, create_user: Callable[..., None]
) -> None:
    browser = Client()

    rejected = [log_in_at(provider, browser, **AS_ANN), submit_form(browser, "/login", token=provider.token(**AS_ANN))]

    assert [ASK_THE_ADMINISTRATOR in response.text for response in rejected] == [True, True]
    assert SESSION_COOKIE not in browser.cookies
    create_user(ANN)
    assert log_in_at(provider, browser, **AS_ANN).status_code == 302
    assert browser.get("/me").json()["scopes"] == ["self", "freebusy:read"]


def test_session_without_a_user_ends_when_sign_up_is_disabled(
    provider: Provider, api_request: APIRequest, settings: Any, bob: str
) -> None:
    settings.SIGN_UP = True
    session = start_session(authenticate_token(provider.token(**AS_ANN))).secret
    assert api_request("GET", f"/users/{BOB}/availability", session).status_code == 200

    settings.SIGN_UP = False

    assert api_request("GET", f"/users/{BOB}/availability", session).status_code == 401


def test_each_program_has_its_own_rate_limit(provider: Provider, api_request: APIRequest, settings: Any) -> None:
    settings.RATE_PER_MINUTE = 1

    statuses = [api_request("GET", "/me", provider.token(sub=name)).status_code for name in ("crm", "crm", "wiki")]

    assert statuses == [200, 429, 200]


def test_program_cannot_log_in(provider: Provider) -> None:
    response = submit_form(Client(), "/login", token=provider.token(scope="users:write"))

    assert response.status_code == 401
    assert "This token belongs to a program." in response.text


@pytest.mark.usefixtures("ann")
def test_new_token_names_the_access_token_that_created_it(provider: Provider, api_request: APIRequest) -> None:
    created = api_request("POST", "/tokens", provider.token(**AS_ANN, jti="parent"), {"name": "Script"})

    assert tokens.get(ANN, created.json()["id"]).created_by == "parent"


@pytest.mark.usefixtures("ann")
def test_login_with_an_unverified_email_starts_no_session(provider: Provider) -> None:
    browser = Client()

    response = log_in_at(provider, browser, email=ANN, email_verified=False)

    assert response.status_code == 403
    assert SESSION_COOKIE not in browser.cookies


@pytest.mark.usefixtures("provider")
@pytest.mark.parametrize(("name", "value"), [("IS_OPEN", True), ("OIDC_CLIENT_ID", "")])
def test_login_at_the_provider_needs_token_access_and_a_client(settings: Any, name: str, value: Any) -> None:
    setattr(settings, name, value)

    assert Client().get("/login/provider").status_code == 404


def test_access_token_is_rejected_without_the_app(provider: Provider, api_request: APIRequest, settings: Any) -> None:
    settings.TOKEN_BACKENDS = []

    assert_problem(api_request("GET", "/me", provider.token(**AS_ANN)), 401)


def test_session_stays_valid_after_signing_up_later(
    provider: Provider, api_request: APIRequest, time_machine: Any, settings: Any
) -> None:
    settings.SIGN_UP = True
    session = start_session(authenticate_token(provider.token(**AS_ANN))).secret
    time_machine.move_to(datetime.now(UTC) + timedelta(minutes=1))

    api_request("POST", "/users", session, {"email": ANN, "name": "Ann"})

    assert api_request("GET", f"/users/{ANN}", session).status_code == 200


@pytest.mark.usefixtures("provider")
@pytest.mark.parametrize(("path", "is_accepted"), [("/login/callback", True), ("/connect/google/callback", False)])
def test_state_of_a_login_is_accepted_once_and_only_at_its_own_callback(path: str, is_accepted: bool) -> None:
    redirect = Client().get("/login/provider")
    request = RequestFactory().get(f"{path}?{urlsplit(redirect['Location']).query}")
    request.COOKIES[BROWSER_COOKIE] = redirect.cookies[BROWSER_COOKIE].value

    assert bool(consume_oauth_callback(request)) == is_accepted
    assert consume_oauth_callback(request) is None
