"""Access tokens of an OpenID provider."""

import json
import subprocess
import sys
import threading
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from typing import Any

import jwt
import pytest
import time_machine
from cryptography.hazmat.primitives.asymmetric import rsa
from rest_framework.exceptions import AuthenticationFailed

from common.api import authentication
from common.exceptions import ServiceUnavailable
from tests.support.access.provider import (
    AUDIENCE,
    DISCOVERY,
    KEYS,
    UNUSABLE_KEYS,
    Key,
    Provider,
    base64url,
    build_jwt,
    make_key,
)
from tests.support.api.stub_server import Behavior, close_connection, closed_port, respond_with, send_raw
from tests.support.system.servers import ROOT, TIMEOUT_SECONDS
from user_service.contrib.lib.http import MAX_RESPONSE_BYTES
from user_service.contrib.openid import clients, tokens
from user_service.contrib.openid.checks import check_settings
from user_service.contrib.openid.tokens import verify_access_token

DAY = 24 * 60 * 60


@pytest.fixture
def provider(settings: Any, monkeypatch: pytest.MonkeyPatch) -> Iterator[Provider]:
    with Provider() as started:
        settings.OIDC_ISSUER = started.issuer
        settings.OIDC_AUDIENCE = AUDIENCE
        # An earlier provider may have had the same port.
        clients.get_provider_client.cache_clear()
        monkeypatch.setattr(clients, "DISCOVERY_TIMEOUT_SECONDS", TIMEOUT_SECONDS)
        yield started


def assert_rejected(token: str) -> None:
    with pytest.raises(AuthenticationFailed) as raised:
        verify_access_token(token)
    assert str(raised.value.detail) == "This token is not valid."


@pytest.mark.parametrize("algorithm", ["RS256", "ES256", "ES384", "EdDSA"])
def test_token_with_each_algorithm(provider: Provider, algorithm: str) -> None:
    provider.keys = [make_key(algorithm)]
    token = provider.sign(provider.claims(), make_key(algorithm))

    claims = verify_access_token(token)
    assert (claims.subject, claims.email, claims.scopes, claims.token_id) == ("ann", None, frozenset(), "the-id")


@pytest.mark.parametrize("typ", ["at+jwt", "AT+JWT", "application/at+jwt", "JWT", None])
def test_token_types_of_common_providers_are_accepted(provider: Provider, typ: str | None) -> None:
    assert verify_access_token(provider.sign(provider.claims(), typ=typ)).subject == "ann"


@pytest.mark.parametrize("aud", [[AUDIENCE], ["https://other.example.org", AUDIENCE]])
def test_token_may_have_several_audiences(provider: Provider, aud: list[str]) -> None:
    assert verify_access_token(provider.token(aud=aud)).subject == "ann"


@pytest.mark.parametrize("change", [{"nbf": 20}, {"iat": 20, "exp": 600}, {"iat": -600, "exp": -20}])
def test_clock_skew_of_some_seconds_is_tolerated(provider: Provider, change: dict[str, int]) -> None:
    now = int(time.time())

    assert (
        verify_access_token(provider.token(**{name: now + seconds for name, seconds in change.items()})).subject
        == "ann"
    )


@pytest.mark.parametrize(
    ("claims", "email"),
    [
        ({"email": "ann@example.org", "email_verified": True}, "ann@example.org"),
        ({"email": "Ann@EXAMPLE.org", "email_verified": True}, "ann@example.org"),
        ({"email": "ann@xn--exmple-cua.org", "email_verified": True}, "ann@exämple.org"),
        ({"email": "ann@example.org", "email_verified": False}, None),
        ({"email": "ann@example.org", "email_verified": "true"}, "ann@example.org"),  # Apple, Cognito
        ({"email": "ann@example.org", "email_verified": "false"}, None),
        ({"email": "ann@example.org", "email_verified": [True]}, None),
        ({"email": "ann@example.org", "email_verified": None}, None),
        ({"email": "ann@example.org", "xms_edov": True}, None),  # only counts for Entra ID
        ({"email": "ann@example.org"}, None),
        ({"email_verified": True}, None),
        ({"email": "nobody", "email_verified": True}, None),
        ({"email": ["ann@example.org"], "email_verified": True}, None),
    ],
)
def test_only_verified_emails_count(provider: Provider, claims: dict[str, Any], email: str | None) -> None:
    assert verify_access_token(provider.token(**claims)).email == email


@pytest.mark.parametrize(
    ("scope", "scopes"),
    [
        ("self freebusy:read", {"self", "freebusy:read"}),
        ("", set()),
        (["self", 1], {"self"}),
        ({"self": True}, set()),
    ],
)
def test_scopes_may_be_text_or_a_list_in_either_claim(provider: Provider, scope: object, scopes: set[str]) -> None:
    assert verify_access_token(provider.token(scope=scope)).scopes == scopes
    assert verify_access_token(provider.token(scp=scope)).scopes == scopes


def test_oidc_trust_email_accepts_emails_unless_they_are_unverified(provider: Provider, settings: Any) -> None:
    settings.OIDC_TRUST_EMAIL = True

    assert verify_access_token(provider.token(email="Ann@example.org")).email == "ann@example.org"
    assert verify_access_token(provider.token(email="ann@example.org", email_verified=False)).email is None


@pytest.mark.parametrize(("xms_edov", "email"), [(True, "ann@example.org"), ("1", "ann@example.org"), (False, None)])
def test_entra_id_verifies_the_domains_of_emails(settings: Any, xms_edov: object, email: str | None) -> None:
    settings.OIDC_ISSUER = "https://login.microsoftonline.com/7bd5/v2.0"

    assert tokens.get_verified_email({"email": "ann@example.org", "xms_edov": xms_edov}) == email


@pytest.mark.parametrize("jti", [None, "", "two\nlines", "x" * 65])
def test_token_without_a_usable_id_gets_one(provider: Provider, jti: str | None) -> None:
    claims = provider.claims(jti=jti)
    first, second = provider.sign(claims), provider.sign(claims | {"sub": "bob"})

    assert (
        verify_access_token(first).token_id
        == verify_access_token(first).token_id
        != verify_access_token(second).token_id
    )
    assert len(verify_access_token(first).token_id) == 16


def attackers_key(**changes: str) -> Key:
    return Key("RS256", make_key("RS256", 1).private, **changes)


def unsigned(content: bytes) -> bytes:
    return b""


def by_secret(secret: bytes) -> Callable[[bytes], bytes]:
    return lambda content: bytes(jwt.get_algorithm_by_name("HS256").sign(content, secret))


def unsigned_token(alg: str) -> Callable[[Provider], str]:
    return lambda p: build_jwt({"typ": "at+jwt", "alg": alg, "kid": p.key.id}, p.claims(), unsigned)


def without(claim: str) -> Callable[[Provider], str]:
    return lambda p: p.token(**{claim: None})


def later(claim: str, seconds: int) -> Callable[[Provider], str]:
    return lambda p: p.token(**{claim: int(time.time()) + seconds})


def with_text(old: str, new: str) -> Callable[[Provider], str]:
    """Return a function that replaces text in the payload of a valid token before signing it."""

    def forge(p: Provider) -> str:
        text = json.dumps(p.claims())
        assert old in text
        return p.sign(text.replace(old, new, 1).encode())

    return forge


def parts(p: Provider) -> list[str]:
    return p.token().split(".")


def other_algorithm(algorithm: str) -> Callable[[Provider], str]:
    def forge(p: Provider) -> str:
        header = {"typ": "at+jwt", "alg": algorithm, "kid": p.key.id}
        return build_jwt(header, p.claims(), lambda content: p.key.sign(content, algorithm))

    return forge


FORGED: dict[str, Callable[[Provider], str]] = {
    "none": unsigned_token("none"),
    "None": unsigned_token("None"),
    "NONE": unsigned_token("NONE"),
    "nOnE": unsigned_token("nOnE"),
    "no algorithm": lambda p: p.sign(p.claims(), alg=None),
    "an algorithm in a list": lambda p: p.sign(p.claims(), alg=["RS256"]),
    "HS256 with the PEM as secret": lambda p: build_jwt(
        {"typ": "at+jwt", "alg": "HS256", "kid": p.key.id}, p.claims(), by_secret(p.key.pem)
    ),
    "HS256 with the JWK as secret": lambda p: build_jwt(
        {"typ": "at+jwt", "alg": "HS256", "kid": p.key.id}, p.claims(), by_secret(json.dumps(p.key.jwk).encode())
    ),
    "RS384": other_algorithm("RS384"),
    "PS256": other_algorithm("PS256"),
    "the algorithm of another key": lambda p: p.sign(p.claims(), alg="ES256"),
    "another key": lambda p: p.sign(p.claims(), attackers_key(id=p.key.id)),
    "a key of the wrong kind": lambda p: p.sign(p.claims(), make_key("ES256"), kid=p.key.id),
    "an unknown key": lambda p: p.sign(p.claims(), attackers_key()),
    "no key id": lambda p: p.sign(p.claims(), kid=None),
    "a number as key id": lambda p: p.sign(p.claims(), kid=1),
    "an embedded key": lambda p: p.sign(p.claims(), attackers_key(id=p.key.id), jwk=attackers_key(id=p.key.id).jwk),
    "a URL of keys": lambda p: p.sign(p.claims(), attackers_key(), jku=f"{p.url}/attackers"),
    "a URL of a certificate": lambda p: p.sign(p.claims(), attackers_key(), x5u=f"{p.url}/attackers"),
    "an unknown extension": lambda p: p.sign(p.claims(), crit=["exp"], exp=1),
    "an unencoded payload": lambda p: p.sign(p.claims(), crit=["b64"], b64=False),
    "expired": lambda p: p.token(iat=int(time.time()) - 600, exp=int(time.time()) - 31),
    "not yet valid": later("nbf", 60),
    "issued in the future": later("iat", 60),
    "valid for too long": later("exp", DAY + 60),
    "valid for ever": later("exp", 10**12),
    "ended before it began": lambda p: p.token(iat=int(time.time()) + 20, exp=int(time.time()) + 10),
    **{f"no {claim}": without(claim) for claim in ("exp", "iat", "sub", "iss", "aud")},
    "another issuer": lambda p: p.token(iss="https://other.example.org"),
    "the issuer with a slash": lambda p: p.token(iss=f"{p.issuer}/"),
    "issuers in a list": lambda p: p.token(iss=[p.issuer]),
    "another audience": lambda p: p.token(aud="https://other.example.org"),
    "other audiences": lambda p: p.token(aud=["https://other.example.org", "w2meet"]),
    "no audience in a list": lambda p: p.token(aud=[]),
    "the audience and more": lambda p: p.token(aud=f"{AUDIENCE}/more"),
    "a number as subject": lambda p: p.token(sub=1),
    "an empty subject": lambda p: p.token(sub=""),
    "a long subject": lambda p: p.token(sub="x" * 256),
    "a subject with a line break": lambda p: p.token(sub="ann\nbob"),
    "a subject with a lone surrogate": lambda p: p.token(sub="\ud800"),
    "bound to a key": lambda p: p.token(cnf={"jkt": "0ZcOCORZNYy-DWpqq30jZyJGHTN0d2HglBV3uiguA4I"}),
    "an ID token with a nonce": lambda p: p.sign(p.claims(nonce="1"), typ="JWT"),
    "an ID token without a type": lambda p: p.sign(p.claims(at_hash="1"), typ=None),
    "an ID token of Keycloak": lambda p: p.sign(p.claims(typ="ID"), typ="JWT"),
    "a refresh token of Keycloak": lambda p: p.sign(p.claims(typ="Refresh"), typ="JWT"),
    "a logout token": lambda p: p.sign(p.claims(events={}), typ="logout+jwt"),
    "a number as type": lambda p: p.sign(p.claims(), typ=1),
    "exp in a string": lambda p: p.token(exp=str(int(time.time()) + 60)),
    "exp is true": lambda p: p.token(exp=True),
    "exp is NaN": with_text('"exp": ', '"exp": NaN, "was": '),
    "exp is infinite": with_text('"exp": ', '"exp": Infinity, "was": '),
    "exp with a thousand digits": with_text('"exp": ', f'"exp": {"9" * 1000}, "was": '),
    "iat is NaN": with_text('"iat": ', '"iat": NaN, "was": '),
    "a changed payload": lambda p: ".".join(
        [parts(p)[0], base64url(json.dumps(p.claims(sub="bob")).encode()), parts(p)[2]]
    ),
    "no signature": lambda p: ".".join([*parts(p)[:2], ""]),
    "no third part": lambda p: ".".join(parts(p)[:2]),
    "the signature of another token": lambda p: ".".join([*parts(p)[:2], p.token(sub="bob").split(".")[2]]),
    "a signature with another after it": lambda p: p.token() + "AAAA",
    "a payload that is a list": lambda p: p.sign([p.claims()]),
    "a payload that is not JSON": lambda p: p.sign(b"{"),
    "a payload that is not UTF-8": lambda p: p.sign(b'{"sub": "\xff"}'),
    "a deeply nested payload": lambda p: p.sign(b"[" * 2500),
    "a header that is a list": lambda p: build_jwt(["RS256"], p.claims(), p.key.sign),
    "garbage": lambda p: "gar.ba.ge",
    "three dots": lambda p: "...",
    "nothing": lambda p: "",
    "letters outside base64": lambda p: "ä.ö.ü",
    "a lone surrogate": lambda p: "\ud800.a.b",
    "spaces around it": lambda p: f" {p.token()} ",
    "a line break": lambda p: p.token().replace(".", ".\n", 1),
    "five parts": lambda p: ".".join([*parts(p), *parts(p)[:2]]),
    "too many characters": lambda p: p.token(more="x" * authentication.MAX_TOKEN_LENGTH),
}


def test_forged_tokens_are_rejected(provider: Provider) -> None:
    assert verify_access_token(provider.token()).subject == "ann"

    accepted = [name for name, forge in FORGED.items() if not is_rejected(forge(provider))]

    assert accepted == []
    assert set(provider.requested) == {DISCOVERY, KEYS}


def is_rejected(token: str) -> bool:
    try:
        verify_access_token(token)
    except AuthenticationFailed:
        return True
    return False


def test_short_key_is_rejected(provider: Provider) -> None:
    weak = Key("RS256", rsa.generate_private_key(public_exponent=65537, key_size=1024))
    provider.keys.append(weak)

    assert_rejected(provider.sign(provider.claims(), weak))


def test_token_of_200_kb_is_rejected_at_once(provider: Provider) -> None:
    assert_rejected(provider.token(more="x" * 150_000))

    assert provider.requested == []


def test_invalid_token_causes_no_request_to_the_provider(provider: Provider) -> None:
    assert_rejected(unsigned_token("none")(provider))
    assert_rejected(provider.sign(provider.claims(nonce="1"), typ="JWT"))

    assert provider.requested == []


@pytest.mark.parametrize("setting", ["OIDC_ISSUER", "OIDC_AUDIENCE"])
def test_token_without_a_provider_or_an_audience_is_rejected(provider: Provider, settings: Any, setting: str) -> None:
    setattr(settings, setting, "")

    assert_rejected(provider.token())


@pytest.mark.parametrize("ending", ["/", "/realm", "/realm/"])
def test_issuer_may_have_a_path(provider: Provider, settings: Any, ending: str) -> None:
    provider.issuer = settings.OIDC_ISSUER = provider.description["issuer"] = provider.url + ending
    provider.path_behaviors[f"{ending.rstrip('/')}{DISCOVERY}"] = respond_with(provider.description)

    assert verify_access_token(provider.token()).subject == "ann"


def test_unknown_kinds_of_keys_are_ignored(provider: Provider) -> None:
    provider.other_keys = UNUSABLE_KEYS

    assert verify_access_token(provider.token()).subject == "ann"


def test_parallel_requests_fetch_the_keys_once(provider: Provider) -> None:
    token = provider.token()

    with ThreadPoolExecutor(16) as pool:
        assert {claims.subject for claims in pool.map(verify_access_token, [token] * 100)} == {"ann"}

    assert provider.requested == [DISCOVERY, KEYS]


@pytest.mark.parametrize("has_old_id", [False, True])
@pytest.mark.parametrize("algorithm", ["RS256", "ES256"])
def test_new_key_is_found(provider: Provider, algorithm: str, has_old_id: bool) -> None:
    verify_access_token(provider.token())
    new = make_key(algorithm, 2)
    provider.keys = [Key(algorithm, new.private, provider.key.id) if has_old_id else new]

    with time_machine.travel(time.time() + clients.MIN_FETCH_INTERVAL_SECONDS + 1):
        assert verify_access_token(provider.token()).subject == "ann"


def test_withdrawn_key_is_rejected_after_five_minutes(provider: Provider) -> None:
    withdrawn = provider.key
    verify_access_token(provider.token())
    provider.keys = [make_key("RS256", 2)]

    with time_machine.travel(time.time() + clients.KEYS_TTL_SECONDS + 1):
        assert_rejected(provider.sign(provider.claims(), withdrawn))


def test_200_unknown_key_ids_cause_one_fetch(provider: Provider) -> None:
    verify_access_token(provider.token())
    provider.received.clear()

    with (
        time_machine.travel(time.time() + clients.MIN_FETCH_INTERVAL_SECONDS + 1, tick=False),
        ThreadPoolExecutor(16) as pool,
    ):
        tokens = [provider.sign(provider.claims(), kid=f"made up {number}") for number in range(200)]
        list(pool.map(assert_rejected, tokens))

    assert provider.requested == [DISCOVERY, KEYS]


def send_truncated_response(connection: Any) -> None:
    connection.sendall(b"HTTP/1.1 200 OK\r\nContent-Length: 999\r\n\r\n{")
    close_connection(connection)


OUTAGES: dict[str, Behavior] = {
    "closed connection": close_connection,
    "not HTTP": send_raw(b"what?\r\n\r\n"),
    "server error": respond_with({}, "500 Internal Server Error"),
    "HTML": respond_with(b"<html>", "200 OK", "text/html"),
    "a list": respond_with([]),
    "an empty object": respond_with({}),
    "a number as key set": respond_with({"keys": 1}),
    "no keys": respond_with({"keys": []}),
    "malformed keys": respond_with(
        {"keys": [{"kty": []}, {"kty": "RSA", "n": 1, "e": None}, {"kty": "EC", "alg": ["ES256"]}, 7]}
    ),
    "a key for no algorithm": respond_with({"keys": [{"kty": "RSA", "alg": "none"}]}),
    "deep nesting": respond_with(b"[" * 100_000),
    "half of the body": send_truncated_response,
    "gzip": respond_with(b"\x1f\x8b\x08", "200 OK", "application/json", "Content-Encoding: gzip"),
}


@pytest.mark.parametrize(("path", "outage"), [(DISCOVERY, "closed connection"), (KEYS, "HTML"), (KEYS, "no keys")])
def test_keys_are_cached_for_a_day_during_an_outage(provider: Provider, outage: str, path: str) -> None:
    now = time.time()
    verify_access_token(provider.token())
    provider.path_behaviors[path] = OUTAGES[outage]

    with time_machine.travel(now + DAY - 60):
        assert verify_access_token(provider.token()).subject == "ann"
    with time_machine.travel(now + DAY + 60), pytest.raises(ServiceUnavailable):
        verify_access_token(provider.token())
    provider.path_behaviors.clear()
    with time_machine.travel(now + DAY + 60 + 2 * clients.MIN_FETCH_INTERVAL_SECONDS):
        assert verify_access_token(provider.token()).subject == "ann"


@pytest.mark.parametrize("path", [DISCOVERY, KEYS])
def test_missing_keys_mean_that_the_provider_is_unavailable(provider: Provider, path: str) -> None:
    token = provider.token()
    for outage in OUTAGES.values():
        clients.get_provider_client.cache_clear()
        provider.path_behaviors[path] = outage

        with pytest.raises(ServiceUnavailable, match=r"Your login provider does not answer|to check OIDC_ISSUER"):
            verify_access_token(token)

    provider.path_behaviors.clear()
    with time_machine.travel(time.time() + clients.MIN_FETCH_INTERVAL_SECONDS + 1):
        assert verify_access_token(token).subject == "ann"


def test_unreachable_provider_is_unavailable(provider: Provider, settings: Any) -> None:
    with closed_port() as url:
        settings.OIDC_ISSUER = url

        with pytest.raises(ServiceUnavailable):
            verify_access_token(provider.token())


def test_parallel_requests_share_one_wait_for_a_hanging_provider(
    provider: Provider, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(clients, "DISCOVERY_TIMEOUT_SECONDS", 0.2)
    provider.path_behaviors[DISCOVERY] = provider.hang
    token = provider.token()

    def verify_token(_: int) -> None:
        with pytest.raises(ServiceUnavailable):
            verify_access_token(token)

    with ThreadPoolExecutor(20) as pool:
        list(pool.map(verify_token, range(100)))
    assert provider.requested == [DISCOVERY]


def test_token_with_a_known_key_does_not_wait_for_the_provider(provider: Provider) -> None:
    now = time.time()
    verify_access_token(provider.token())
    asked, over = threading.Event(), threading.Event()

    def hang(connection: Any) -> None:
        asked.set()
        over.wait()
        close_connection(connection)

    provider.path_behaviors[DISCOVERY] = hang
    with time_machine.travel(now + clients.MIN_FETCH_INTERVAL_SECONDS + 1), ThreadPoolExecutor(1) as pool:
        waiting = pool.submit(assert_rejected, provider.sign(provider.claims(), kid="made up"))
        assert asked.wait(TIMEOUT_SECONDS)

        assert verify_access_token(provider.token()).subject == "ann"
        assert not waiting.done()
        over.set()


@pytest.mark.parametrize("path", [DISCOVERY, KEYS])
def test_endless_response_is_cut_off(provider: Provider, path: str) -> None:
    provider.path_behaviors[path] = provider.flood

    with pytest.raises(ServiceUnavailable):
        verify_access_token(provider.token())


# With gevent, as in gunicorn's workers.
FETCH_SCRIPT = """
from gevent import monkey
monkey.patch_all()
import sys
import requests
from user_service.contrib.lib.http import fetch_json_object
try:
    fetch_json_object(sys.argv[1], 0.3)
except requests.Timeout:
    print("too late")
"""


@pytest.mark.long
@pytest.mark.parametrize(
    "before",
    [
        pytest.param(b"HTTP/1.1 200", marks=pytest.mark.long),
        pytest.param(b"HTTP/1.1 200 OK\r\nA: ", marks=pytest.mark.long),
        b"HTTP/1.1 200 OK\r\n\r\n",
    ],
)
def test_dripping_response_ends_in_time(provider: Provider, before: bytes) -> None:
    provider.behave = provider.drip(before)

    command = [sys.executable, "-c", FETCH_SCRIPT, provider.url]
    printed = subprocess.run(command, cwd=ROOT, capture_output=True, text=True, timeout=60, check=True).stdout

    assert printed == "too late\n"


def test_response_has_a_size_limit(provider: Provider) -> None:
    body = json.dumps(provider.description).encode()
    provider.path_behaviors[DISCOVERY] = respond_with(body.ljust(MAX_RESPONSE_BYTES + 1))
    with pytest.raises(ServiceUnavailable):
        verify_access_token(provider.token())

    provider.path_behaviors[DISCOVERY] = respond_with(body.ljust(MAX_RESPONSE_BYTES))
    with time_machine.travel(time.time() + clients.MIN_FETCH_INTERVAL_SECONDS + 1):
        assert verify_access_token(provider.token()).subject == "ann"


@pytest.mark.parametrize("issuer", ["https://other.example.org", "/", None, 1])
def test_metadata_of_another_issuer_is_rejected(provider: Provider, issuer: object) -> None:
    provider.description["issuer"] = provider.issuer + "/" if issuer == "/" else issuer

    with pytest.raises(ServiceUnavailable):
        verify_access_token(provider.token())
    assert provider.requested == [DISCOVERY]


@pytest.mark.parametrize("address", ["file:///etc/passwd", "ftp://127.0.0.1/", "http://127.0.0.1/", "", 1, None])
def test_keys_of_an_https_issuer_need_https(address: object) -> None:
    issuer = "https://login.example.org"

    with pytest.raises(ValueError, match="jwks_uri"):
        clients.validate_metadata({"issuer": issuer, "jwks_uri": address}, issuer)


def test_redirect_to_other_keys_is_not_followed(provider: Provider) -> None:
    provider.path_behaviors[KEYS] = respond_with(
        {}, "302 Found", "application/json", f"Location: {provider.url}/attackers"
    )

    with pytest.raises(ServiceUnavailable):
        verify_access_token(provider.token())
    assert provider.requested == [DISCOVERY, KEYS]


@pytest.mark.parametrize(
    ("issuer", "is_open"),
    [
        ("https://accounts.google.com", True),
        ("https://login.microsoftonline.com/common/v2.0", True),
        ("https://login.microsoftonline.com/9188040d-6c67-4c5b-b112-36a304b66dad/v2.0", True),
        ("https://login.microsoftonline.com/7bd5a3f0-0c62-4bd5-8c5b-7f3a0a9e8a11/v2.0", False),
        ("https://login.example.org/common", False),
    ],
)
def test_trust_in_emails_is_rejected_for_public_providers(settings: Any, issuer: str, is_open: bool) -> None:
    settings.OIDC_ISSUER, settings.OIDC_AUDIENCE, settings.OIDC_TRUST_EMAIL = issuer, AUDIENCE, True

    assert [exc_info.id for exc_info in check_settings()] == ["user_service.E006"] * is_open


def test_token_of_another_type_is_rejected_whatever_its_claims(provider: Provider) -> None:
    assert_rejected(provider.sign(provider.claims(), typ="logout+jwt"))


def test_explicit_access_token_may_have_a_nonce(provider: Provider) -> None:
    assert verify_access_token(provider.token(nonce="abc")).subject == "ann"


@pytest.mark.parametrize("key_id", [None, "unknown"])
def test_access_token_must_name_even_the_only_key(provider: Provider, key_id: str | None) -> None:
    provider.keys = [provider.key]

    assert_rejected(provider.sign(provider.claims(), kid=key_id))


def test_id_token_must_name_one_of_several_keys(provider: Provider, settings: Any) -> None:
    settings.OIDC_CLIENT_ID = AUDIENCE

    with pytest.raises(KeyError):
        tokens.verify_id_token(provider.sign(provider.claims(nonce="abc"), kid=None), "abc")


def test_without_an_audience_even_a_token_for_the_empty_one_is_rejected(provider: Provider, settings: Any) -> None:
    settings.OIDC_AUDIENCE = ""

    assert_rejected(provider.token(aud=[""]))


def test_public_provider_is_allowed_if_it_has_to_verify_emails(settings: Any) -> None:
    settings.OIDC_ISSUER = "https://accounts.google.com"

    assert check_settings() == []


@pytest.mark.parametrize(
    ("endpoints", "invalid"),
    [
        ({}, "jwks_uri"),
        ({"jwks_uri": "https://example.org/keys", "token_endpoint": "http://example.org/token"}, "token_endpoint"),
    ],
)
def test_provider_needs_keys_and_https_for_all_endpoints(endpoints: dict[str, str], invalid: str) -> None:
    with pytest.raises(ValueError, match=f"its {invalid} must be an https URL"):
        clients.validate_metadata({"issuer": "https://example.org", **endpoints}, "https://example.org")
