"""Login at an OpenID provider."""

import logging
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from typing import Any
from urllib.parse import parse_qsl, urlencode, urlsplit

import django_redis
import pytest
import time_machine
from django.test import Client

from common.exceptions import APIProblem, BadGateway, ServiceUnavailable
from tests.support.access.provider import (
    AUDIENCE,
    CLIENT_ID,
    DISCOVERY,
    KEYS,
    TOKEN,
    UNUSABLE_KEYS,
    USERINFO,
    Key,
    Provider,
    build_jwt,
    make_key,
)
from tests.support.api.stub_server import Behavior, StubServer, close_connection, respond_with, send_raw
from tests.support.system.certificates import NO_KEY_USAGE, create_private_ca
from tests.support.system.servers import TIMEOUT_SECONDS
from tests.user_service.contrib.openid.urls import NEXT
from user_service.contrib.lib.http import MAX_RESPONSE_BYTES
from user_service.contrib.openid import clients, services
from user_service.contrib.openid.exceptions import LoginFailed, ProviderMisconfigured

pytestmark = pytest.mark.urls("tests.user_service.contrib.openid.urls")


@pytest.fixture
def provider(settings: Any, monkeypatch: pytest.MonkeyPatch) -> Iterator[Provider]:
    with Provider() as started:
        settings.IS_OPEN = False
        settings.OIDC_ISSUER = started.issuer
        settings.OIDC_AUDIENCE = AUDIENCE
        settings.OIDC_CLIENT_ID = CLIENT_ID
        # An earlier provider may have had the same port.
        clients.get_provider_client.cache_clear()
        for timeout in ("LOGIN_TIMEOUT_SECONDS", "DISCOVERY_TIMEOUT_SECONDS"):
            monkeypatch.setattr(clients, timeout, TIMEOUT_SECONDS)
        yield started


@pytest.fixture
def browser() -> Client:
    return Client()


AuthParams = dict[str, str]


def begin_login(browser: Client) -> AuthParams:
    """Begin a login, and return the parameters with which the browser is sent to the provider."""
    response = browser.get("/login/provider")
    assert response.status_code == 302
    return dict(parse_qsl(urlsplit(response["Location"]).query))


def grant(provider: Provider, auth_params: AuthParams, **changes: Any) -> str:
    """Log in as Ann, and return the callback path. `changes` replace claims of the ID token; None removes one."""
    claims = {"aud": CLIENT_ID, "nonce": auth_params["nonce"], "email": "Ann@example.org", "email_verified": True}
    provider.grants["the-code"] = (provider.claims(**claims | changes), auth_params["code_challenge"])
    return f"/login/callback?{urlencode({'code': 'the-code', 'state': auth_params['state']})}"


def get_error_type(browser: Client, address: str) -> type[APIProblem]:
    with pytest.raises(APIProblem) as raised:
        browser.get(address)
    return type(raised.value)


def test_browser_is_sent_to_the_provider_with_pkce(provider: Provider, browser: Client) -> None:
    response = browser.get("/login/provider")

    assert response["Location"].startswith(f"{provider.url}/authorize?")
    auth_params = dict(parse_qsl(urlsplit(response["Location"]).query))
    assert auth_params.pop("state") != auth_params.pop("nonce") != auth_params.pop("code_challenge")
    assert auth_params == {
        "response_type": "code",
        "client_id": CLIENT_ID,
        "redirect_uri": "http://testserver/login/callback",
        "scope": "openid email",
        "code_challenge_method": "S256",
    }


@pytest.mark.parametrize(
    ("host", "public", "expected"),
    [
        ("127.0.0.1:8001", "https://meet.example.org", "https://meet.example.org"),
        ("user-service:8001", "https://meet.example.org", "https://meet.example.org"),
        ("127.0.0.1:8001", "http://localhost:8001", "http://127.0.0.1:8001"),
        ("127.0.0.1:8001", "", "http://127.0.0.1:8001"),
        ("other.example.org", "https://meet.example.org", "http://other.example.org"),
    ],
)
def test_provider_sends_the_browser_back_to_the_address_that_users_see(
    provider: Provider, browser: Client, settings: Any, host: str, public: str, expected: str
) -> None:
    settings.ALLOWED_HOSTS = ["*"]
    settings.PUBLIC_URLS = settings.PUBLIC_URLS | {"user-service": public}
    browser.defaults["HTTP_HOST"] = host

    auth_params = begin_login(browser)
    assert auth_params["redirect_uri"] == f"{expected}/login/callback"
    browser.get(grant(provider, auth_params))
    assert dict(parse_qsl(provider.received[-1].body.decode()))["redirect_uri"] == auth_params["redirect_uri"]


def test_login_returns_the_user_of_the_id_token(provider: Provider, browser: Client) -> None:
    response = browser.get(grant(provider, begin_login(browser)))

    assert response.json() == {"sub": "ann", "email": "ann@example.org", "next": NEXT, "id": "the-id"}
    (redeemed,) = [received for received in provider.received if received.line.startswith("POST")]
    form = dict(parse_qsl(redeemed.body.decode()))
    assert len(form.pop("code_verifier")) >= 43
    assert form == {
        "grant_type": "authorization_code",
        "client_id": CLIENT_ID,
        "code": "the-code",
        "redirect_uri": "http://testserver/login/callback",
    }


def test_client_secret_is_sent_in_a_header(provider: Provider, browser: Client, settings: Any) -> None:
    settings.OIDC_CLIENT_SECRET = "secret"

    browser.get(grant(provider, begin_login(browser)))

    assert provider.received[-1].headers["Authorization"] == "Basic dzJtZWV0OnNlY3JldA=="
    assert b"secret" not in provider.received[-1].body


def test_login_cookie_is_limited_to_the_login(provider: Provider, browser: Client) -> None:
    browser.get("/login/provider")

    (cookie,) = browser.cookies.values()
    assert (cookie.key, cookie["path"], cookie["httponly"], cookie["samesite"], cookie["max-age"]) == (
        "w2meet_login",
        "/login",
        True,
        "Lax",
        600,
    )


def test_login_state_expires_after_ten_minutes(provider: Provider, browser: Client) -> None:
    begin_login(browser)

    redis = django_redis.get_redis_connection()
    seconds = [redis.ttl(key) for key in redis.scan_iter()]
    assert -1 not in seconds  # it would stay forever
    assert 500 < max(seconds) <= 600


def test_callback_works_once(provider: Provider, browser: Client) -> None:
    auth_params = begin_login(browser)
    browser.get(grant(provider, auth_params))

    assert get_error_type(browser, grant(provider, auth_params)) is LoginFailed
    assert provider.requested.count(TOKEN) == 1


def test_parallel_callbacks_succeed_once(provider: Provider, browser: Client) -> None:
    callback = grant(provider, begin_login(browser))
    cookie = browser.cookies["w2meet_login"].value

    def open_callback(_: int) -> int:
        # Otherwise a client would also raise the exceptions of parallel requests.
        same = Client(raise_request_exception=False)
        same.cookies["w2meet_login"] = cookie
        return same.get(callback).status_code

    with ThreadPoolExecutor(8) as pool:
        assert list(pool.map(open_callback, range(16))).count(200) == 1
    assert provider.requested.count(TOKEN) == 1


def test_failed_callback_cannot_be_repeated(provider: Provider, browser: Client) -> None:
    auth_params = begin_login(browser)
    provider.path_behaviors[TOKEN] = close_connection
    assert get_error_type(browser, grant(provider, auth_params)) is ServiceUnavailable
    provider.path_behaviors.clear()

    assert get_error_type(browser, grant(provider, auth_params)) is LoginFailed


def test_callback_needs_the_browser_that_started_the_login(provider: Provider, browser: Client) -> None:
    auth_params = begin_login(browser)
    other = Client()
    begin_login(other)

    assert get_error_type(other, grant(provider, auth_params)) is LoginFailed
    assert get_error_type(Client(), grant(provider, auth_params)) is LoginFailed
    assert browser.get(grant(provider, auth_params)).json()["sub"] == "ann"


@pytest.mark.parametrize(
    "query", ["", "?", "?code=a", "?code=a&state=", "?code=a&state=made-up", "?state=%00", "?error=x"]
)
def test_callback_without_a_login_is_rejected(provider: Provider, browser: Client, query: str) -> None:
    begin_login(browser)

    assert get_error_type(browser, f"/login/callback{query}") is LoginFailed
    assert TOKEN not in provider.requested


def test_browser_can_begin_two_logins(provider: Provider, browser: Client) -> None:
    first, second = begin_login(browser), begin_login(browser)

    assert browser.get(grant(provider, second)).json()["sub"] == "ann"
    assert browser.get(grant(provider, first)).json()["sub"] == "ann"


def test_declined_login_fails(provider: Provider, browser: Client) -> None:
    state = begin_login(browser)["state"]

    assert get_error_type(browser, f"/login/callback?error=access_denied&state={state}") is LoginFailed


def test_callback_of_another_issuer_is_rejected(provider: Provider, browser: Client) -> None:
    callback = grant(provider, begin_login(browser))

    assert get_error_type(browser, f"{callback}&iss=https://other.example.org") is LoginFailed
    assert TOKEN not in provider.requested


def test_callback_may_name_the_issuer(provider: Provider, browser: Client) -> None:
    callback = grant(provider, begin_login(browser))

    assert browser.get(f"{callback}&iss={provider.issuer}").json()["sub"] == "ann"


def test_code_of_another_login_is_rejected(provider: Provider, browser: Client) -> None:
    victims, attackers = begin_login(browser), begin_login(Client())
    grant(provider, attackers)

    assert get_error_type(browser, f"/login/callback?code=the-code&state={victims['state']}") is LoginFailed


WRONG_CLAIMS: list[dict[str, Any]] = [
    {"nonce": "another"},
    {"nonce": None},
    {"iss": "https://other.example.org"},
    {"iss": None},
    {"aud": "another"},
    {"aud": "another", "azp": CLIENT_ID},
    {"aud": None},
    {"aud": [CLIENT_ID, "another"], "azp": "another"},
    {"sub": None},
    {"sub": ""},
    {"sub": 1},
    {"exp": 1},
    {"exp": None},
    {"iat": None},
    {"iat": 10**10},
    {"nbf": 10**10},
]


def test_id_token_with_wrong_claims_is_rejected(provider: Provider, browser: Client) -> None:
    for changes in WRONG_CLAIMS:
        assert get_error_type(browser, grant(provider, begin_login(browser), **changes)) is BadGateway, changes


def unsigned(content: bytes) -> bytes:
    return b""


FORGED: dict[str, Callable[[Provider, dict[str, Any]], str]] = {
    "another key": lambda p, claims: p.sign(claims, Key("RS256", make_key("RS256", 1).private, p.key.id)),
    "an unknown key": lambda p, claims: p.sign(claims, make_key("RS256", 1)),
    "none": lambda p, claims: build_jwt({"alg": "none", "kid": p.key.id}, claims, unsigned),
    "PS256": lambda p, claims: build_jwt(
        {"alg": "PS256", "kid": p.key.id}, claims, lambda content: p.key.sign(content, "PS256")
    ),
    "garbage": lambda p, claims: "gar.ba.ge",
}


@pytest.mark.parametrize("forge", FORGED.values(), ids=FORGED.keys())
def test_forged_id_token_is_rejected(
    provider: Provider, browser: Client, forge: Callable[[Provider, dict[str, Any]], str]
) -> None:
    callback = grant(provider, begin_login(browser))
    claims, _ = provider.grants["the-code"]
    tokens = {"access_token": "opaque", "token_type": "Bearer", "id_token": forge(provider, claims)}
    provider.path_behaviors[TOKEN] = respond_with(tokens)

    assert get_error_type(browser, callback) is BadGateway


@pytest.mark.parametrize("algorithm", ["RS256", "ES256", "ES384", "EdDSA"])
def test_id_token_with_each_algorithm(provider: Provider, browser: Client, algorithm: str) -> None:
    provider.keys = [make_key(algorithm)]

    assert browser.get(grant(provider, begin_login(browser))).json()["sub"] == "ann"


def test_provider_with_a_single_key_needs_no_key_ids(provider: Provider, browser: Client) -> None:
    provider.keys = [make_key("RS256")]
    callback = grant(provider, begin_login(browser))
    claims, _ = provider.grants["the-code"]
    provider.path_behaviors[TOKEN] = respond_with(
        {"access_token": "opaque", "id_token": provider.sign(claims, typ="JWT", kid=None)}
    )

    assert browser.get(callback).json()["sub"] == "ann"


def test_unknown_kinds_of_keys_are_ignored(provider: Provider, browser: Client) -> None:
    provider.other_keys = UNUSABLE_KEYS

    assert browser.get(grant(provider, begin_login(browser))).json()["sub"] == "ann"


@pytest.mark.parametrize("has_old_id", [False, True])
def test_new_key_is_found(provider: Provider, browser: Client, has_old_id: bool) -> None:
    callback = grant(provider, begin_login(browser))
    new = make_key("RS256", 2)
    provider.keys = [Key("RS256", new.private, provider.key.id) if has_old_id else new]

    assert browser.get(callback).json()["sub"] == "ann"


@pytest.mark.parametrize(
    ("userinfo", "email"),
    [
        ({"sub": "ann", "email": "Ann@example.org", "email_verified": True}, "ann@example.org"),
        ({"sub": "ann", "email": "ann@example.org"}, None),
        ({"sub": "ann"}, None),
    ],
)
def test_email_may_be_in_the_user_info_only(
    provider: Provider, browser: Client, userinfo: dict[str, Any], email: str | None
) -> None:
    provider.description["userinfo_endpoint"] = provider.url + USERINFO
    provider.userinfo = userinfo

    response = browser.get(grant(provider, begin_login(browser), email=None, email_verified=None))

    assert response.json()["email"] == email
    assert provider.received[-1].headers["Authorization"] == "Bearer opaque"


EMAIL = "ann@example.org"


@pytest.mark.parametrize(
    ("in_token", "in_userinfo", "email"),
    [
        # Okta's org server, Google, authentik's default, and two that send email and verification separately.
        ({"email": EMAIL, "email_verified": None}, {"email": EMAIL, "email_verified": True}, EMAIL),
        ({"email": EMAIL, "email_verified": True}, {}, EMAIL),
        ({"email": EMAIL, "email_verified": False}, {"email": EMAIL, "email_verified": False}, None),
        ({"email": None, "email_verified": True}, {"email": "bob@example.org"}, None),
        ({"email": "bob@example.org", "email_verified": None}, {"email_verified": True}, None),
    ],
)
def test_email_and_its_verification_come_from_the_same_response(
    provider: Provider, browser: Client, in_token: dict[str, Any], in_userinfo: dict[str, Any], email: str | None
) -> None:
    provider.description["userinfo_endpoint"] = provider.url + USERINFO
    provider.userinfo = {"sub": "ann"} | in_userinfo

    assert browser.get(grant(provider, begin_login(browser), **in_token)).json()["email"] == email


def test_entra_id_login_has_an_email_only_with_oidc_trust_email(
    provider: Provider, browser: Client, settings: Any, caplog: pytest.LogCaptureFixture
) -> None:
    assert browser.get(grant(provider, begin_login(browser), email_verified=None)).json()["email"] is None
    assert "sent no verified email: no verification claim" in caplog.text

    settings.OIDC_TRUST_EMAIL = True
    assert browser.get(grant(provider, begin_login(browser), email_verified=None)).json()["email"] == EMAIL


def test_apple_gets_the_secret_in_the_body_and_returns_a_form(
    provider: Provider, browser: Client, settings: Any, monkeypatch: pytest.MonkeyPatch
) -> None:
    settings.OIDC_CLIENT_SECRET = "secret"
    provider.description["token_endpoint_auth_methods_supported"] = ["client_secret_post"]
    monkeypatch.setattr(services, "APPLE_ISSUER", provider.issuer)

    auth_params = begin_login(browser)
    response = browser.get(grant(provider, auth_params, email_verified="true"))

    assert auth_params["response_mode"] == "form_post"
    assert response.json()["email"] == EMAIL
    assert b"client_secret=secret" in provider.received[-1].body
    assert "Authorization" not in provider.received[-1].headers


@pytest.mark.parametrize("sub", ["bob", None, ["ann"]])
def test_user_info_of_another_user_is_rejected(provider: Provider, browser: Client, sub: object) -> None:
    provider.description["userinfo_endpoint"] = provider.url + USERINFO
    provider.userinfo = {"sub": sub, "email": "bob@example.org", "email_verified": True}

    assert get_error_type(browser, grant(provider, begin_login(browser), email=None)) is BadGateway


@pytest.mark.parametrize("userinfo", [[], "ann", None])
def test_user_info_that_is_not_an_object_is_rejected(provider: Provider, browser: Client, userinfo: Any) -> None:
    provider.description["userinfo_endpoint"] = provider.url + USERINFO
    provider.userinfo = userinfo

    assert get_error_type(browser, grant(provider, begin_login(browser), email=None)) is BadGateway


def test_login_without_an_email(provider: Provider, browser: Client) -> None:
    assert browser.get(grant(provider, begin_login(browser), email=None)).json()["email"] is None


TOKEN_RESPONSES: dict[str, tuple[Behavior, type[APIProblem]]] = {
    "closed connection": (close_connection, ServiceUnavailable),
    "server error": (respond_with({}, "500 Internal Server Error"), ServiceUnavailable),
    "unavailable": (respond_with(b"<html>", "503 Service Unavailable", "text/html"), ServiceUnavailable),
    "not HTTP": (send_raw(b"what?\r\n\r\n"), ServiceUnavailable),
    "HTML": (respond_with(b"<html>", "200 OK", "text/html"), BadGateway),
    "a list": (respond_with([]), BadGateway),
    "empty object": (respond_with({}), BadGateway),
    "no ID token": (respond_with({"access_token": "opaque", "token_type": "Bearer"}), BadGateway),
    "a number as ID token": (respond_with({"access_token": "opaque", "id_token": 1}), BadGateway),
    "deep nesting": (respond_with(b"[" * 100_000), BadGateway),
    "too large": (respond_with(b" " * (MAX_RESPONSE_BYTES + 1)), BadGateway),
    "302 redirect": (respond_with({}, "302 Found", "application/json", "Location: /elsewhere"), BadGateway),
    "307 redirect": (respond_with({}, "307 Temporary", "application/json", "Location: /elsewhere"), BadGateway),
    "invalid grant": (respond_with({"error": "invalid_grant"}, "400 Bad Request"), LoginFailed),
    "invalid client": (respond_with({"error": "invalid_client"}, "401 Unauthorized"), ProviderMisconfigured),
}


@pytest.mark.parametrize(("behavior", "problem"), TOKEN_RESPONSES.values(), ids=TOKEN_RESPONSES.keys())
def test_errors_of_the_token_endpoint(
    provider: Provider, browser: Client, behavior: Behavior, problem: type[APIProblem]
) -> None:
    callback = grant(provider, begin_login(browser))
    provider.path_behaviors[TOKEN] = behavior

    assert get_error_type(browser, callback) is problem
    assert "/elsewhere" not in provider.requested


def test_hanging_provider_is_unavailable(provider: Provider, browser: Client, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(clients, "LOGIN_TIMEOUT_SECONDS", 0.2)
    callback = grant(provider, begin_login(browser))
    provider.path_behaviors[TOKEN] = provider.hang

    assert get_error_type(browser, callback) is ServiceUnavailable


def test_login_needs_the_provider(provider: Provider, browser: Client) -> None:
    provider.path_behaviors[DISCOVERY] = close_connection

    assert get_error_type(browser, "/login/provider") is ServiceUnavailable


def test_login_begins_with_cached_metadata(provider: Provider, browser: Client) -> None:
    begin_login(browser)
    provider.path_behaviors[DISCOVERY] = provider.path_behaviors[KEYS] = close_connection

    with time_machine.travel(time.time() + clients.KEYS_TTL_SECONDS + 1):
        begin_login(browser)


@pytest.mark.parametrize("name", ["authorization_endpoint", "token_endpoint"])
def test_provider_without_login_endpoints(provider: Provider, browser: Client, name: str) -> None:
    del provider.description[name]

    assert get_error_type(browser, "/login/provider") is BadGateway


def test_login_needs_redis(provider: Provider, browser: Client, settings: Any) -> None:
    clients.get_provider_client(provider.issuer).get_metadata()
    django_redis.get_redis_connection().config_set("maxmemory", "1")
    try:
        assert issubclass(get_error_type(browser, "/login/provider"), ServiceUnavailable)
    finally:
        django_redis.get_redis_connection().config_set("maxmemory", "0")


def test_secrets_of_a_login_are_not_logged(
    provider: Provider, browser: Client, caplog: pytest.LogCaptureFixture
) -> None:
    caplog.set_level(logging.DEBUG)
    auth_params = begin_login(browser)
    browser.get(grant(provider, auth_params))

    verifier = dict(parse_qsl(provider.received[-1].body.decode()))["code_verifier"]
    assert "/token" in caplog.text
    assert [secret for secret in (verifier, auth_params["state"], "the-code") if secret in caplog.text] == []


@pytest.fixture
def untrusted_url(tmp_path, monkeypatch):
    """A server whose CA is in REQUESTS_CA_BUNDLE, but lacks the key usage extension."""
    context, authority = create_private_ca(tmp_path)
    monkeypatch.setenv("REQUESTS_CA_BUNDLE", str(authority))
    with StubServer() as server:
        server.wrap(context)
        yield server.url.replace("http:", "https:")


@pytest.mark.parametrize("step", ["discovery", "token"])
def test_rejected_certificate_names_the_setting_and_logs_the_reason(
    provider, browser, settings, untrusted_url, caplog, step
):
    if step == "discovery":
        settings.OIDC_ISSUER, path = untrusted_url, "/login/provider"
    else:
        provider.description["token_endpoint"] = untrusted_url
        path = grant(provider, begin_login(browser))

    with pytest.raises(ProviderMisconfigured, match="check REQUESTS_CA_BUNDLE"):
        browser.get(path)

    assert NO_KEY_USAGE in caplog.text
