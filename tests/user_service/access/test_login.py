"""Login with a token, and the session that it starts."""

import re
from typing import Any
from urllib.parse import quote

import django_redis
import pytest
import requests
from django.test import Client, RequestFactory
from django.utils.translation import override

from common.api import authentication
from common.config.optional_apps import is_enabled
from common.views import LoginRedirectView
from tests.support.access.tokens import ANN, BOB, APIRequest, CreateToken
from tests.support.api.problems import assert_problem
from tests.support.pages.login import OTHER_ORIGIN, SAME_ORIGIN, log_in, submit_form, throttle, unreachable_redis
from tests.support.pages.parsing import FormReader
from tests.support.system.commands import call
from tests.support.system.servers import HOST, Service, free_port
from user_service.access.authentication import get_optional_caller
from user_service.access.services.tokens import start_session, verify_token
from user_service.store import keys, tokens
from user_service.store import users as user_store

HOME = "/start" if is_enabled("pages") else "/"


def test_session_cookie_is_a_token_hidden_from_scripts(ann: str) -> None:
    cookie = log_in(ann).cookies[authentication.SESSION_COOKIE]

    assert cookie.value != ann
    assert re.fullmatch(r"w2m_\w{36}", cookie.value)
    assert (cookie["httponly"], cookie["samesite"], cookie["path"], cookie["domain"]) == (True, "Lax", "/", "")
    assert not cookie["secure"]
    assert 0 < cookie["max-age"] <= 86_400  # no longer than the token


@pytest.mark.usefixtures("ann")
def test_session_of_a_lasting_token_ends_after_a_week(create_token: CreateToken) -> None:
    cookie = log_in(create_token(ANN, days=30)).cookies[authentication.SESSION_COOKIE]

    assert cookie["max-age"] == pytest.approx(7 * 86_400, abs=60)


def test_login_stores_the_language_outside_the_etag(ann: str, api_request: APIRequest) -> None:
    before = api_request("GET", f"/users/{ANN}", ann)

    with override("de"):
        start_session(verify_token(ann), ann)

    after = api_request("GET", f"/users/{ANN}", ann)
    assert user_store.get(ANN).language == "de"
    assert (after["ETag"], after.json()) == (before["ETag"], before.json())


@pytest.mark.parametrize(("origin", "is_named"), [("https://localhost", True), ("https://evil.example.org", False)])
def test_log_names_a_proxy_that_hides_https(caplog: pytest.LogCaptureFixture, origin: str, is_named: bool) -> None:
    response = Client(enforce_csrf_checks=True).post("/login", headers={"Host": "localhost", "Origin": origin})

    assert response.status_code == 403
    assert ("FORWARDED_PROTO=https" in caplog.text) == is_named


def test_log_names_a_proxy_that_claims_https(caplog: pytest.LogCaptureFixture) -> None:
    headers = {"Host": "localhost", "Origin": "http://localhost"}

    response = Client(enforce_csrf_checks=True).post("/login", headers=headers, secure=True)

    assert response.status_code == 403
    assert "the browser uses HTTP, but the proxy reports HTTPS" in caplog.text


@pytest.mark.parametrize(
    ("headers", "cause"),
    [
        ({"Origin": "https://secret.example.org"}, "Origin checking failed"),
        ({"Referer": "https://example.org/secret"}, "Referer checking failed"),
        ({"Origin": "https://localhost"}, "CSRF cookie not set"),
    ],
)
def test_log_has_the_cause_of_a_rejected_form_but_no_url(
    caplog: pytest.LogCaptureFixture, headers: dict[str, str], cause: str
) -> None:
    Client(enforce_csrf_checks=True).post("/login", headers={"Host": "localhost", **headers}, secure=True)

    assert (f"Rejected a form: {cause}" in caplog.text, "secret" in caplog.text) == (True, False)


def test_cookie_is_secure_over_https(ann: str, users: Service) -> None:
    secure = {"X-Forwarded-Proto": "https"}
    with requests.Session() as session:
        page = session.get(f"{users.url}/login", headers=secure, timeout=30)
        match = re.search(r'name="csrfmiddlewaretoken" value="(\w+)"', page.text)
        assert match
        host = users.url.removeprefix("http://")
        headers = secure | {"Origin": f"https://{host}", "Referer": f"https://{host}/login"}
        headers["Cookie"] = f"csrftoken={page.cookies['csrftoken']}"  # `requests` sees plain HTTP, and would omit it
        fields = {"csrfmiddlewaretoken": match[1], "token": ann}
        response = session.post(f"{users.url}/login", fields, headers=headers, timeout=30, allow_redirects=False)

    assert response.status_code == 302, response.text
    assert {cookie.secure for cookie in response.cookies} == {True}


@pytest.mark.parametrize("scheme", ["http", "https"])
def test_csrf_cookie_is_secure_only_over_https(users: Service, scheme: str) -> None:
    page = requests.get(f"{users.url}/login", headers={"X-Forwarded-Proto": scheme}, timeout=30)

    assert {cookie.name: cookie.secure for cookie in page.cookies} == {"csrftoken": scheme == "https"}


@pytest.mark.parametrize("token", ["nonsense", "w2m_nonsense", "x" * 5000, "a.b.c", "é"])
def test_invalid_token_starts_no_session(token: str) -> None:
    browser = Client(enforce_csrf_checks=True)

    response = submit_form(browser, "/login", token=token)

    assert response.status_code == 401
    assert authentication.SESSION_COOKIE not in browser.cookies
    assert token not in response.content.decode()
    assert not list(django_redis.get_redis_connection().scan_iter("token*"))


def test_too_many_logins_return_429(ann: str, settings: Any) -> None:
    settings.RATE_PER_MINUTE = 1
    browser = Client(enforce_csrf_checks=True)
    while (rejected := submit_form(browser, "/login", token=ann)).status_code == 302:
        pass

    assert rejected.status_code == 429
    assert 1 <= int(rejected["Retry-After"]) <= 60
    assert "Try again in" in rejected.content.decode()


@pytest.mark.long
def test_login_without_redis_returns_503(ann: str) -> None:
    with Service("user-service", REDIS_URL=f"redis://{HOST}:{free_port()}") as service:
        session = requests.Session()
        token = FormReader(session.get(f"{service.url}/login", timeout=30).text).fields["csrfmiddlewaretoken"]
        form = {"csrfmiddlewaretoken": token, "token": ann}
        rejected = session.post(f"{service.url}/login", form, headers={"Origin": service.url}, timeout=30)

    assert rejected.status_code == 503
    assert rejected.headers["Retry-After"] == "1"
    assert "Redis cannot be reached." in rejected.text


@pytest.mark.parametrize(
    "next_url",
    ["//evil.example", "https://evil.example/", r"\\evil.example", "javascript:alert(1)", "http:evil"],
)
def test_login_does_not_lead_to_other_sites(next_url: str, ann: str) -> None:
    browser = Client(enforce_csrf_checks=True)

    assert submit_form(browser, f"/login?next={quote(next_url)}", token=ann)["Location"] == HOME


@pytest.mark.parametrize(
    ("next_url", "location"),
    [
        ("http://find.example.org:8003/find?a=1", "http://find.example.org:8003/find?a=1"),
        ("http://find.example.org/find", HOME),
        ("http://find.example.org:8003.evil.example/", HOME),
    ],
)
def test_login_returns_to_known_services_only(next_url: str, location: str, ann: str, settings: Any) -> None:
    settings.PUBLIC_URLS = settings.PUBLIC_URLS | {"suggestion-service": "http://find.example.org:8003"}

    assert (
        submit_form(Client(enforce_csrf_checks=True), f"/login?next={quote(next_url)}", token=ann)["Location"]
        == location
    )


def test_login_returns_to_the_public_url_of_a_service(settings: Any) -> None:
    settings.SERVICE_NAME = "suggestion-service"
    settings.PUBLIC_URLS = settings.PUBLIC_URLS | {
        "user-service": "http://users.example.org", "suggestion-service": "http://find.example.org",
    }  # fmt: skip

    redirect = LoginRedirectView.as_view()(RequestFactory().get("/login?next=%2Ffind%3Fa%3D1"))

    back = quote("http://find.example.org/find?a=1", safe="")
    assert redirect["Location"] == f"http://users.example.org/login?next={back}"


@pytest.mark.parametrize(
    ("query", "is_requested"), [("", False), ("?next=%2Fusers", True), ("?next=%2F%2Fevil.example", False)]
)
def test_login_page_links_to_the_requested_page(query: str, is_requested: bool, ann: str) -> None:
    stranger, logged_in = (client.get(f"/login{query}").content.decode() for client in (Client(), log_in(ann)))

    assert ("Please log in to see this page." in stranger) == is_requested
    assert ('<a class="button" href="/users">Continue</a>' in logged_in) == is_requested
    assert f"You are {ANN}." in logged_in
    assert "evil" not in stranger + logged_in


def test_missing_login_url_names_the_setting(settings: Any) -> None:
    settings.PUBLIC_URLS = settings.PUBLIC_URLS | {"user-service": ""}

    response = LoginRedirectView.as_view()(RequestFactory().get("/login"))

    assert response.status_code == 404
    assert "USER_SERVICE_PUBLIC_URL" in response.content.decode()


def test_session_has_the_scopes_of_its_token(create_token: CreateToken, ann: str) -> None:
    session = log_in(create_token(ANN, "self"))

    assert session.get("/me").json()["scopes"] == ["self"]
    assert_problem(session.get(f"/users/availability?email={ANN}"), 403)


def test_session_ends_with_its_token_and_with_its_user(ann: str, bob: str, root: str, api_request: APIRequest) -> None:
    ann_browser, bob_browser = log_in(ann), log_in(bob)
    (token,) = [item for item in api_request("GET", "/tokens", ann).json()["results"] if not item["is_session"]]

    assert api_request("DELETE", f"/tokens/{token['id']}", ann).status_code == 204
    assert api_request("DELETE", f"/users/{BOB}", root).status_code == 204

    for session in (ann_browser, bob_browser):
        assert session.get("/me").status_code == 401
        assert "Log out" not in session.get("/login").text
    redis = django_redis.get_redis_connection()
    assert all(redis.ttl(key) > 0 for key in redis.scan_iter("token*"))


def test_logout_ends_the_session_and_keeps_the_token(ann: str) -> None:
    session = log_in(ann)
    cookie_value = session.cookies[authentication.SESSION_COOKIE].value

    response = submit_form(session, "/logout", "/login")

    assert (response.status_code, response["Location"]) == (302, "/login")
    assert session.cookies[authentication.SESSION_COOKIE].value == ""
    assert Client().get("/me", headers={"Cookie": f"{authentication.SESSION_COOKIE}={cookie_value}"}).status_code == 401
    assert Client().get("/me", headers={"Authorization": f"Bearer {ann}"}).status_code == 200


def test_logout_ends_the_session_of_a_throttled_user(ann: str, settings: Any) -> None:
    browser = log_in(ann)
    throttle(ANN, settings)

    page = browser.get("/login")
    response = submit_form(browser, "/logout", "/login")

    assert (response.status_code, browser.cookies[authentication.SESSION_COOKIE].value) == (302, "")
    assert [token.is_session for token in tokens.get_all(ANN)] == [False]
    assert (page.status_code, "Log out" in page.text, "Retry-After" in page) == (429, True, True)


def test_logout_without_redis_deletes_the_cookie_and_says_that_the_session_remains(ann: str) -> None:
    browser = log_in(ann)

    with unreachable_redis():
        page = browser.get("/login")
        response = submit_form(browser, "/logout", "/login")

    assert browser.cookies[authentication.SESSION_COOKIE].value == ""
    assert (response.status_code, "session could not be ended" in response.text) == (503, True)
    assert (page.status_code, "Log out" in page.text, "Redis cannot be reached." in page.text) == (503, True, True)


def test_logout_in_a_read_only_redis_deletes_the_cookie(ann: str) -> None:
    browser = log_in(ann)
    django_redis.get_redis_connection().set(keys.closed(keys.bucket_tag(ANN)), 1)

    response = submit_form(browser, "/logout", "/login")

    assert browser.cookies[authentication.SESSION_COOKIE].value == ""
    assert (response.status_code, "session could not be ended" in response.text) == (503, True)


def test_logout_deletes_the_cookie_of_a_session_that_has_ended(ann: str) -> None:
    browser = log_in(ann)
    tokens.revoke_all(ANN)

    assert submit_form(browser, "/logout", "/login").status_code == 302
    assert browser.cookies[authentication.SESSION_COOKIE].value == ""


def test_session_of_a_revoked_token_is_not_listed(ann: str, create_token: CreateToken, api_request: APIRequest) -> None:
    other = create_token(ANN)
    session_id = verify_token(log_in(other).cookies[authentication.SESSION_COOKIE].value).token_id

    api_request("DELETE", f"/tokens/{verify_token(other).token_id}", ann)

    assert [token["is_session"] for token in api_request("GET", "/tokens", ann).json()["results"]] == [False]
    assert api_request("GET", f"/tokens/{session_id}", ann).status_code == 404
    assert session_id not in call("list_tokens", ANN).out


def test_sessions_of_a_revoked_token_do_not_count_towards_the_limit(
    ann: str, create_token: CreateToken, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(tokens, "MAX_TOKENS", 3)
    other = create_token(ANN)
    log_in(other)
    tokens.revoke(ANN, verify_token(other).token_id)

    statuses = [submit_form(Client(), "/login", token=ann).status_code for _ in range(3)]

    assert statuses == [302, 302, 409]


def test_session_cookie_starts_no_second_session(ann: str) -> None:
    cookie_value = log_in(ann).cookies[authentication.SESSION_COOKIE].value

    response = submit_form(Client(enforce_csrf_checks=True), "/login", token=cookie_value)

    assert (response.status_code, "This is the cookie of a session" in response.text) == (401, True)
    assert len(tokens.get_all(ANN)) == 2


def test_stored_session_of_a_session_ends_with_the_first_token(ann: str, api_request: APIRequest) -> None:
    """Releases up to 1.8 stored such sessions."""
    token_id, secret = verify_token(ann).token_id, ann
    for _ in range(3):
        secret = start_session(verify_token(secret), secret).secret
    assert api_request("GET", "/me", secret).status_code == 200

    result = call("revoke_token", ANN, token_id)

    assert api_request("GET", "/me", secret).status_code == 401
    assert "is valid until" not in result.err


@pytest.mark.parametrize(
    ("headers", "status"),
    [
        ({"Origin": SAME_ORIGIN}, 200),
        ({"Sec-Fetch-Site": "same-origin"}, 200),
        ({"Sec-Fetch-Site": "none"}, 200),
        ({}, 403),
        ({"Origin": OTHER_ORIGIN}, 403),
        ({"Origin": OTHER_ORIGIN, "Sec-Fetch-Site": "same-origin"}, 403),
        ({"Origin": "null"}, 403),
        ({"Origin": "http://evil.example"}, 403),
        ({"Origin": ""}, 403),
        ({"Sec-Fetch-Site": "same-site"}, 403),
        ({"Sec-Fetch-Site": "cross-site"}, 403),
    ],
)
@pytest.mark.parametrize("method", ["PATCH", "DELETE"])
def test_changes_under_a_session_must_come_from_this_site(
    method: str, headers: dict[str, str], status: int, ann: str
) -> None:
    session = log_in(ann)

    response = session.generic(method, f"/users/{ANN}", '{"name": "Anna"}', "application/json", headers=headers)

    if status == 403:
        assert_problem(response, 403)
        assert session.get(f"/users/{ANN}").json()["name"] == "Ann"
    else:
        assert response.status_code in (200, 204)


def test_authorization_header_wins_over_the_session(ann: str, bob: str) -> None:
    session = log_in(ann)

    assert session.get("/me", headers={"Authorization": f"Bearer {bob}"}).json()["email"] == BOB
    assert_problem(session.get("/me", headers={"Authorization": "Bearer nonsense"}), 401)
    changed = session.patch(
        f"/users/{BOB}", {"name": "Rob"}, "application/json", headers={"Authorization": f"Bearer {bob}"}
    )
    assert changed.status_code == 200


def test_form_for_a_new_token_lists_the_scopes(ann: str) -> None:
    page = log_in(ann).get("/tokens", headers={"Accept": "text/html"}).content.decode()

    assert "What the token allows: any of self, freebusy:read, " in page
    assert "Default: self, freebusy:read." in page


def test_pages_are_not_cached(ann: str) -> None:
    session = log_in(ann)

    for path in ("/login", "/me", "/tokens"):
        assert session.get(path)["Cache-Control"] == "no-store"


def test_browsable_api_works_under_a_session(ann: str) -> None:
    session = log_in(ann)
    page = {"Accept": "text/html"}

    assert ANN in session.get(f"/users/{ANN}", headers=page).content.decode()
    stranger = Client().get(f"/users/{ANN}", headers=page)
    assert stranger.status_code == 401
    assert (
        f'You are not logged in. <a href="/login?next=%2Fusers%2F{quote(ANN, safe="")}">' in stranger.content.decode()
    )


def test_log_in_is_the_first_link_of_a_401_page() -> None:
    page = Client().get("/users", headers={"Accept": "text/html"}).text

    assert re.findall(r">([^<>]+)</a>", page.partition('<p class="well">')[2])[0] == "Log in"


def test_root_leads_to_the_advice_for_the_first_token() -> None:
    [login_url] = re.findall(r'<a href="([^"]+)">log in with it</a>', Client().get("/?format=api").text)

    page = Client().get(login_url).text

    [(manual_path, anchor)] = re.findall(r'<a href="([^"#]+)#([^"]+)">create the first token</a>', page)
    assert "create_token" in page
    assert f'id="{anchor}"' in Client().get(manual_path).text


def test_responses_to_a_token_or_a_session_are_in_no_shared_cache(api_request: Any, ann: str) -> None:
    session = {"Cookie": f"{authentication.SESSION_COOKIE}={ann}"}

    for response in (api_request("GET", f"/users/{ANN}", ann), api_request("GET", f"/users/{ANN}", **session)):
        assert (response.status_code, response["Cache-Control"]) == (200, "no-cache, private")
    revalidated = api_request("GET", f"/users/{ANN}", ann, **{"If-None-Match": response["ETag"]})
    assert (revalidated.status_code, revalidated["Cache-Control"]) == (304, "no-cache, private")
    without_etag = api_request("GET", "/nowhere", ann)
    page = api_request("GET", f"/users/{ANN}", Accept="text/html", **session)
    assert (without_etag["Cache-Control"], page["Cache-Control"]) == ("private", "no-store")


def test_session_cookie_is_set_and_deleted_for_the_session_domain(ann: str, settings: Any) -> None:
    settings.SESSION_DOMAIN = "example.org"
    browser = log_in(ann)
    assert browser.cookies[authentication.SESSION_COOKIE]["domain"] == "example.org"

    deleted = submit_form(browser, "/logout", "/login").cookies[authentication.SESSION_COOKIE]

    assert (deleted.value, deleted["domain"]) == ("", "example.org")


def test_logout_does_not_revoke_a_token_that_is_not_a_session(ann: str) -> None:
    browser = Client()
    browser.cookies[authentication.SESSION_COOKIE] = ann

    assert browser.post("/logout").status_code == 302
    assert verify_token(ann).email == ANN


def test_malformed_session_cookie_is_ignored() -> None:
    request = RequestFactory().get("/", headers={"Cookie": f"{authentication.SESSION_COOKIE}=two words"})

    assert authentication.get_request_token(request) is None


def test_session_is_ignored_with_open_access(ann: str, settings: Any) -> None:
    request = RequestFactory().get("/", headers={"Cookie": f"{authentication.SESSION_COOKIE}={ann}"})
    assert get_optional_caller(request)

    settings.IS_OPEN = True
    assert get_optional_caller(request) is None
