"""Login with a token or at a real OpenID provider, and what a session allows."""

import json
import re
import threading
from collections.abc import Callable, Iterator
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any

import pytest
import requests
from playwright.sync_api import Browser, Page, expect

from common.api import authentication
from tests.support.access.real_provider import MISSING, RealProvider, needs_node
from tests.support.access.tokens import auth_headers
from tests.support.browsers.accessibility import assert_accessible
from tests.support.browsers.browser import OpenPage, weekly_interval
from tests.support.browsers.browser_drivers import CachingChromiumVisitor
from tests.support.browsers.event_page import DAY, hour_cell
from tests.support.meetings.events import LUNCH
from tests.support.system import commands
from tests.support.system.servers import Service, System, eventually, free_port
from tests.support.users.factories import email

pytestmark = pytest.mark.extended

ANN, BOB, CYD, NEW, EVE = (email(name) for name in ("ann", "bob", "cyd", "new", "eve"))
# A cookie belongs to one host name, whatever the port.
HOST, ADDRESS = "localhost", "127.0.0.1"

IssueToken = Callable[[str], str]


@pytest.fixture(scope="module")
def port() -> int:
    """The port of user-service. The provider needs it before user-service starts."""
    return free_port()


@pytest.fixture(scope="module")
def provider(port: int) -> Iterator[RealProvider | None]:
    """The provider, or None if Node is missing."""
    if MISSING:
        yield None
        return
    with RealProvider(f"http://{HOST}:{port}/login/callback") as running:
        yield running


@pytest.fixture(scope="module")
def system(
    browser: Browser, port: int, provider: RealProvider | None, tmp_path_factory: pytest.TempPathFactory
) -> Iterator[System]:
    """The system with ACCESS=token, with URLs at `localhost`."""
    env = {"ACCESS": "token", "USER_SERVICE_PORT": str(port), "WEB_CONCURRENCY": "1"}
    if provider:
        client = {"OIDC_CLIENT_ID": provider.client_id, "OIDC_AUDIENCE": provider.audience}
        env |= {"OIDC_ISSUER": provider.issuer, "SIGN_UP": "true"} | client
    with System(DATA_DIR=str(tmp_path_factory.mktemp("data")), **env) as running:
        running.urls = {name: url.replace(ADDRESS, HOST) for name, url in running.urls.items()}
        running.users, running.availability, running.suggestions = running.urls.values()
        if provider:
            running.urls["provider"] = provider.issuer
        # The heat map shows the rest of today and six more days. One of two weekdays is always among the six.
        week = {"intervals": [weekly_interval(day, "09:00", "12:00") for day in ("monday", "thursday")]}
        users = [{"email": item, "name": item[:3].title(), "availability": week} for item in (ANN, BOB, CYD)]
        lines = "".join(f"{json.dumps(person)}\n" for person in users)
        stored = commands.run("user_service", "import_users", "-", stdin=lines, REDIS_URL=running.redis_url)
        assert stored.code == 0, stored.err
        yield running


@pytest.fixture(scope="module")
def issue(system: System) -> IssueToken:
    """Return a function that creates a token for a stored user, as an administrator does."""

    def issue(email: str) -> str:
        created = commands.run("user_service", "create_token", email, REDIS_URL=system.redis_url)
        assert created.code == 0, created.err
        return created.out.strip()

    return issue


@pytest.fixture(scope="module")
def token(issue: IssueToken) -> str:
    """Ann's token."""
    return issue(ANN)


def log_in(page: Page, token: str) -> None:
    """Send the login form."""
    page.get_by_label("Token").fill(token)
    page.get_by_role("button", name="Log in", exact=True).click()


def get_json(system: System, path: str, token: str) -> Any:
    """Return a resource of user-service, read with a token."""
    response = requests.get(
        f"{system.users}{path}", headers={authentication.AUTH_HEADER: f"Bearer {token}"}, timeout=30
    )
    assert response.ok, response.text
    return response.json()


def paint(page: Page, *hours: str) -> None:
    """Paint hours such as `Monday 09:00`, and save them."""
    for hour in hours:
        page.get_by_role("gridcell", name=hour, exact=True).click()
    page.get_by_role("button", name="Save", exact=True).click()
    expect(page.locator("#saved")).to_be_visible()


def get_session_cookie(page: Page) -> Any:
    """Return the session cookie, or None."""
    return next(
        (dict(cookie) for cookie in page.context.cookies() if cookie.get("name") == authentication.SESSION_COOKIE), None
    )


def test_raw_data_of_a_query_can_be_corrected(system: System, token: str, open_page: OpenPage) -> None:
    text = f'{{"attendees": ["{ANN}"],}}'
    page = open_page(f"{system.users}/week")
    log_in(page, token)
    page.wait_for_url(f"{system.users}/week/{ANN}")
    page.goto(f"{system.suggestions}/suggestions")
    form = page.locator("#post-generic-content-form")
    form.get_by_label("Content:").fill(text)
    form.get_by_role("button", name="POST").click()
    expect(page.locator(".response-info")).to_contain_text("Invalid JSON")
    expect(form.get_by_label("Content:")).to_have_value(text)
    page.wait_for_load_state()

    form.get_by_label("Content:").fill(text.replace(",}", "}"))
    form.get_by_role("button", name="POST").click()

    expect(page.get_by_text("HTTP 200 OK")).to_be_visible()


def test_one_session_works_for_all_services_until_logout(system: System, token: str, open_page: OpenPage) -> None:
    page = open_page(f"{system.users}/week")
    assert page.url == f"{system.users}/login?next=%2Fweek"
    expect(page.get_by_text("Please log in to see this page.")).to_be_visible()

    log_in(page, token)
    page.wait_for_url(f"{system.users}/week/{ANN}")
    paint(page, "Sunday 08:00", "Monday 10:00")
    assert get_json(system, f"/users/{ANN}/availability", token)["intervals"] == [
        weekly_interval("monday", "09:00", "10:00"),
        weekly_interval("monday", "11:00", "12:00"),
        weekly_interval("thursday", "09:00", "12:00"),
        weekly_interval("sunday", "08:00", "09:00"),
    ]

    page.get_by_role("link", name="Find a time with others").click()
    page.wait_for_url(f"{system.suggestions}/find?attendees=**")
    page.get_by_role("textbox", name="Who must come?").fill(f"{ANN}, {BOB}")
    page.get_by_role("button", name="Find a time").click()
    expect(page.get_by_text("Both can come").first).to_be_visible()
    page.get_by_role("link", name="Heat map", exact=True).click()
    page.wait_for_url(f"{system.availability}/heatmap?attendees=**")
    expect(page.get_by_text("2 of 2").first).to_be_attached()

    page.get_by_role("link", name="Account").click()
    expect(page.get_by_text(f"You are {ANN}.")).to_be_visible()
    page.get_by_role("button", name="Log out").click()
    expect(page.get_by_role("heading", name="Log in", exact=True)).to_be_visible()
    assert get_session_cookie(page) is None
    for page_url in (
        f"{system.users}/week/{ANN}",
        f"{system.suggestions}/find",
        f"{system.availability}/heatmap",
    ):
        page.goto(page_url)
        assert page.url.startswith(f"{system.users}/login?next=")


@pytest.mark.parametrize("name", [HOST, ADDRESS])
def test_login_works_for_all_services_under_each_host_name(
    name: str, system: System, token: str, open_page: OpenPage
) -> None:
    find = system.suggestions.replace(HOST, name)
    system.urls |= {f"{service} by name": url.replace(HOST, name) for service, url in system.urls.items()}
    page = open_page(f"{find}/find?attendees={ANN}&attendees={BOB}&timezone=UTC")
    assert page.url.startswith(f"{system.users.replace(HOST, name)}/login?next=")

    log_in(page, token)

    page.wait_for_url(f"{find}/find?attendees={ANN}&attendees={BOB}&timezone=UTC")
    expect(page.get_by_role("link", name="Book").first).to_be_visible()
    for link in ("My week", "Find a time"):
        page.get_by_role("link", name=link, exact=True).click()
        expect(page.get_by_role("heading", level=1)).not_to_have_text("Log in")


def test_unsaved_hours_survive_a_new_login_after_the_session_ended(
    system: System, token: str, open_page: OpenPage
) -> None:
    page = open_page(f"{system.users}/week")
    log_in(page, token)
    page.wait_for_url("**/week/*")
    page.context.clear_cookies(name=authentication.SESSION_COOKIE)
    page.get_by_role("gridcell", name="Saturday 12:00").click()
    expect(page.locator("[data-state]")).to_have_text("Not saved yet")
    page.get_by_role("button", name="Save", exact=True).click()
    log_in(page, token)

    expect(page.get_by_role("gridcell", name="Saturday 12:00")).to_have_attribute("aria-selected", "true")
    page.get_by_role("button", name="Save", exact=True).click()

    expect(page.locator("#saved")).to_be_visible()
    assert (
        weekly_interval("saturday", "12:00", "13:00")
        in get_json(system, f"/users/{ANN}/availability", token)["intervals"]
    )


@pytest.mark.parametrize("has_script", [True, False])
def test_sharing_is_set_on_the_week_page(has_script: bool, system: System, token: str, open_page: OpenPage) -> None:
    page = open_page(f"{system.users}/week", java_script_enabled=has_script)
    log_in(page, token)
    page.get_by_text("Who can see when I’m free Everyone who has logged in", exact=True).click()
    if has_script:
        assert_accessible(page)
    page.get_by_label("Only these people").check()
    page.get_by_label("These people", exact=True).fill(f"Bob <{BOB}>, {CYD}")
    if has_script:
        expect(page.locator("[data-state]")).to_have_text("Not saved yet")
    page.get_by_role("button", name="Save", exact=True).click()

    expect(page.locator("#saved")).to_be_visible()
    expect(page.get_by_text("Who can see when I’m free Only these people", exact=True)).to_be_visible()
    assert get_json(system, f"/users/{ANN}/sharing", token) == {"rule": "list", "people": [BOB, CYD]}
    page.get_by_text("Who can see when I’m free Only these people", exact=True).click()
    page.get_by_label("These people", exact=True).fill("")
    page.get_by_label("Everyone who has logged in").check()
    page.get_by_role("button", name="Save", exact=True).click()
    expect(page.get_by_text("Who can see when I’m free Everyone who has logged in", exact=True)).to_be_visible()
    assert get_json(system, f"/users/{ANN}/sharing", token) == {"rule": "everyone", "people": []}


def log_out_and_go_back(page: Page, system: System) -> str:
    """Return the HTML that the Back button shows in place of the current page after a logout."""
    page.wait_for_load_state()  # Chromium does not cache a page that is left while it loads
    page.goto(f"{system.users}/login")
    page.get_by_role("button", name="Log out").click()
    expect(page.get_by_role("heading", name="Log in", exact=True)).to_be_visible()

    evaluate = CachingChromiumVisitor(page).evaluate
    evaluate("window.isLeft = true; history.go(-2)")
    is_shown = "!window.isLeft && document.readyState === 'complete' && !document.documentElement.hidden"
    eventually(lambda: evaluate(is_shown), "the earlier page")
    return str(evaluate("document.documentElement.outerHTML"))


def test_back_button_shows_no_personal_link_after_a_logout(system: System, token: str, caching_page: Page) -> None:
    page = caching_page
    page.goto(f"{system.users}/event/new")
    log_in(page, token)
    page.wait_for_url(f"{system.users}/event/new")
    page.locator("[name=title]").fill("Lunch")
    page.get_by_label(f"{DAY:%A %-d %B}").check()
    page.get_by_role("button", name="Create the link").click()
    expect(page.get_by_role("heading", name="Lunch")).to_be_visible()

    html = log_out_and_go_back(page, system)

    assert re.findall(r"/event/\w{16}#\w{24}", html) == []


def test_back_button_shows_no_key_from_the_browsable_api_after_a_logout(
    system: System, token: str, caching_page: Page
) -> None:
    page = caching_page
    page.goto(f"{system.users}/login?next=/events")
    log_in(page, token)
    page.wait_for_url(f"{system.users}/events")
    page.get_by_role("link", name="Raw data").click()  # a script sends this form, so the result can be cached
    form = page.locator("#post-generic-content-form")
    form.get_by_label("Content:").fill(json.dumps(LUNCH))
    form.get_by_role("button", name="POST").click()
    expect(page.get_by_text("HTTP 201 Created")).to_be_visible()
    [key] = re.findall(r'"key": "(\w+)"', page.locator(".response-info").inner_text())

    assert key not in log_out_and_go_back(page, system)


def test_next_login_is_asked_before_their_week_replaces_an_answer(
    system: System, token: str, issue: IssueToken, open_page: OpenPage
) -> None:
    lunch = {"title": "Lunch", "timezone": "UTC", "dates": ["2030-01-07"], "start": "09:00", "end": "17:00"}
    poll = requests.post(f"{system.users}/events", json=lunch, headers=auth_headers(token), timeout=30).json()
    page = open_page(f"{system.users}/event/{poll['id']}", timezone_id="UTC", viewport={"width": 390, "height": 664})
    name = page.get_by_label("Your name", exact=True)
    name.fill("Dora")
    page.get_by_role("gridcell", name="14:00").first.click()
    expect(page.locator("[data-state]")).to_have_text("Saved")
    dora = get_json(system, f"/events/{poll['id']}/people/Dora", token)
    page.goto(f"{system.users}/login?next=/event/{poll['id']}")
    log_in(page, issue(BOB))

    page.get_by_role("button", name="Use my week").click()
    prompt = page.get_by_role("alert").filter(has_text="Are you Dora?")
    expect(prompt).to_be_in_viewport()
    assert_accessible(page)
    prompt.get_by_role("button", name="No, I’m someone else").click()
    expect(name).to_have_value("Bob")
    page.get_by_role("button", name="Use my week").click()

    expect(page.get_by_text("Your week answers for you")).to_be_visible()
    assert get_json(system, f"/events/{poll['id']}/people/Dora", token) == dora


def test_confirmed_week_also_covers_the_days_that_were_not_shown(
    system: System, token: str, issue: IssueToken, open_page: OpenPage
) -> None:
    dates = [f"2030-01-{day:02}" for day in range(7, 26)]
    lunch = {"title": "Lunch", "timezone": "UTC", "dates": dates, "start": "09:00", "end": "17:00"}
    poll = requests.post(f"{system.users}/events", json=lunch, headers=auth_headers(token), timeout=30).json()
    page = open_page(f"{system.users}/event/{poll['id']}", timezone_id="UTC")
    page.get_by_label("Your name", exact=True).fill("Bobby")
    page.get_by_role("gridcell", name="14:00").first.click()
    expect(page.locator("[data-state]")).to_contain_text("Saved")
    page.goto(f"{system.users}/login?next=/event/{poll['id']}")
    log_in(page, issue(BOB))
    page.get_by_role("button", name="Use my week").click()
    confirm = page.get_by_role("button", name="Yes, replace my answer")
    expect(confirm).to_be_visible()
    expect(page.locator("[name=asked]").last).to_be_disabled()  # the script has divided the days into pages

    confirm.click()

    expect(page.get_by_text("Your week answers for you")).to_be_visible()
    expect(page.get_by_text("This poll has new hours")).to_have_count(0)


def test_organizer_whose_session_has_ended_logs_in_to_her_answer(
    system: System, token: str, open_page: OpenPage
) -> None:
    lunch = {"title": "Lunch", "timezone": "UTC", "dates": [str(DAY)], "start": "09:00", "end": "17:00"}
    poll = requests.post(f"{system.users}/events", json=lunch, headers=auth_headers(token), timeout=30).json()
    page = open_page(f"{system.users}/login?next=/event/{poll['id']}", timezone_id="UTC")
    page.on("dialog", lambda dialog: dialog.accept())
    log_in(page, token)
    name = page.get_by_label("Your name", exact=True)
    name.fill("Ann")
    hour_cell(page, "12:00").click()
    expect(page.locator("#people")).to_contain_text("Ann")
    assert "w2meet_event" not in {cookie["name"] for cookie in page.context.cookies()}

    page.context.clear_cookies(name=get_session_cookie(page)["name"])
    page.goto(page.url)
    name.fill("Ann")
    hour_cell(page, "13:00").click()

    expect(page.locator("[data-taken]")).to_contain_text("If that is you, log in")
    page.locator("[data-taken]").get_by_role("link", name="Log in").click()
    log_in(page, token)
    expect(name).to_have_value("Ann")


@pytest.mark.parametrize("has_answered", [False, True])
def test_marks_wait_for_a_new_login_after_the_session_ended(
    system: System, token: str, open_page: OpenPage, has_answered: bool
) -> None:
    lunch = {"title": "Lunch", "timezone": "UTC", "dates": [str(DAY)], "start": "09:00", "end": "17:00"}
    poll = requests.post(f"{system.users}/events", json=lunch, headers=auth_headers(token), timeout=30).json()
    path = f"/events/{poll['id']}"
    page = open_page(f"{system.users}/login?next=/event/{poll['id']}", timezone_id="UTC")
    log_in(page, token)
    if has_answered:
        hour_cell(page, "12:00").click()
        expect(page.locator("#people")).to_contain_text("(you)")
    page.context.clear_cookies(name=authentication.SESSION_COOKIE)
    requests.put(f"{system.users}{path}/people/Gus", json={"intervals": []}, timeout=30).raise_for_status()

    hour_cell(page, "13:00").click()

    expect(page.locator("[data-taken]")).to_contain_text("Your login has ended")
    expect(page.locator("#people")).to_contain_text("Gus")
    assert len(get_json(system, path, token)["people"]) == 1 + has_answered
    page.locator("[data-taken]").get_by_role("link", name="Log in").click()
    log_in(page, token)
    page.get_by_role("button", name="Save", exact=True).click()
    expect(page.locator("#saved")).to_be_visible()
    name = page.get_by_label("Your name", exact=True).input_value()
    [interval] = get_json(system, f"{path}/people/{name}", token)["intervals"]
    assert (interval["start"], interval["end"]) == ("12:00" if has_answered else "13:00", "14:00")


def test_session_cookie_is_protected(system: System, token: str, open_page: OpenPage) -> None:
    page = open_page(f"{system.users}/login")
    log_in(page, token)
    page.wait_for_url(f"{system.users}/start")

    session = get_session_cookie(page)
    assert (session["httpOnly"], session["sameSite"], session["domain"]) == (True, "Lax", HOST)
    assert page.evaluate("document.cookie").split("=")[0] == "w2meet_zone"


def test_browsable_api_works_under_a_session(system: System, issue: IssueToken, open_page: OpenPage) -> None:
    page = open_page(f"{system.users}/users/{CYD}")
    expect(page.get_by_text("HTTP 401 Unauthorized")).to_be_visible()
    page.get_by_role("link", name="Log in").click()
    log_in(page, issue(CYD))
    page.wait_for_url(f"{system.users}/users/{CYD}")
    expect(page.get_by_text("HTTP 200 OK")).to_be_visible()

    page.get_by_label("Name").fill("Sid")
    page.get_by_role("button", name="PATCH").click()
    expect(page.locator(".response-info")).to_contain_text('"name": "Sid"')
    page.goto(f"{system.users}/tokens")
    page.locator("#post-object-form").get_by_label("Name").fill("My script")
    page.get_by_role("button", name="POST").click()
    expect(page.get_by_text("HTTP 201 Created")).to_be_visible()
    response_text = page.locator(".response-info").inner_text()
    created = dict(re.findall(r'"(id|token)": "(\w+)"', response_text))
    assert get_json(system, "/me", created["token"])["name"] == "Sid"
    page.goto(f"{system.users}/tokens")
    page.get_by_role("link", name=f"/tokens/{created['id']}").click()
    expect(page.locator(".response-info")).to_contain_text('"name": "My script"')
    page.get_by_role("button", name="DELETE", exact=True).click()
    page.get_by_role("button", name="Delete", exact=True).click()
    expect(page.get_by_text("HTTP 204 No Content")).to_be_visible()
    ended = requests.get(
        f"{system.users}/me", headers={authentication.AUTH_HEADER: f"Bearer {created['token']}"}, timeout=30
    )
    assert ended.status_code == 401

    page.goto(f"{system.users}/users/{CYD}")
    page.get_by_role("button", name="DELETE", exact=True).click()
    page.get_by_role("button", name="Delete", exact=True).click()
    expect(page.get_by_text("HTTP 204 No Content")).to_be_visible()
    page.goto(f"{system.users}/users/{CYD}")
    expect(page.get_by_text("HTTP 401 Unauthorized")).to_be_visible()


class Blank(BaseHTTPRequestHandler):
    """An empty page."""

    def do_GET(self) -> None:
        content = b"<!doctype html><title>Another page</title>"
        self.send_response(200)
        self.send_header("Content-Type", "text/html")
        self.send_header("Content-Length", str(len(content)))
        self.end_headers()
        self.wfile.write(content)

    def log_message(self, format: str, *args: Any) -> None:  # noqa: A002  as http.server has it
        pass


@pytest.fixture(scope="module")
def foreign() -> Iterator[str]:
    """The URL of a page on another port of the same host."""
    with ThreadingHTTPServer((ADDRESS, free_port()), Blank) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        yield f"http://{HOST}:{server.server_port}/"
        server.shutdown()


WEEK = {"name": "Evil", "timezone": "UTC", "hours": "0.1"}
TEXT = f'{{"email": "{EVE}", "name": "Eve", "x": "'
# Cross-origin requests that need no preflight: path, form fields and encoding. Expect 403, as a 401 from the API would
# mean that the browser did not send the session.
FORMS = [
    (f"/week/{ANN}", WEEK, "application/x-www-form-urlencoded"),
    (f"/week/{ANN}", WEEK, "multipart/form-data"),
    ("/week", {"email": EVE, "name": "Eve", "timezone": "UTC"}, "application/x-www-form-urlencoded"),
    ("/users", {"email": EVE, "name": "Eve"}, "multipart/form-data"),
    ("/users", {TEXT: '"}'}, "text/plain"),
    (f"/users/{ANN}", {"_method": "DELETE"}, "application/x-www-form-urlencoded"),
    (f"/users/{ANN}?_method=DELETE", {}, "application/x-www-form-urlencoded"),
    ("/tokens", {"name": "Evil"}, "multipart/form-data"),
    ("/logout", {}, "application/x-www-form-urlencoded"),
]
FETCH_REQUESTS = [
    ("/users", json.dumps({"email": EVE, "name": "Eve"})),
    ("/tokens", json.dumps({"name": "Evil"})),
    ("/tokens", ""),
    ("/logout", ""),
]
SUBMIT = """([action, fields, enctype]) => {
  const form = Object.assign(document.createElement("form"), { method: "post", action, enctype });
  for (const [name, value] of Object.entries(fields)) {
    form.append(Object.assign(document.createElement("input"), { name, value }));
  }
  document.documentElement.append(form);
  form.submit();
}"""
FETCH = """([url, body]) => {
  fetch(url, { method: "POST", credentials: "include", mode: "no-cors", body });
}"""
# Browsers only send these after a successful preflight.
FETCH_OTHERS = """async ([url, method]) => {
  const headers = { "Content-Type": "application/json" };
  const options = { method, credentials: "include", headers, body: '{"name": "Evil"}' };
  return await fetch(url, options).then(() => "answered", () => "blocked");
}"""


@pytest.mark.parametrize("place", ["foreign", "availability", "suggestions"])
def test_pages_of_other_ports_cannot_change_anything(
    system: System, token: str, browser: Browser, foreign: str, place: str
) -> None:
    # The root would lead to a page of user-service.
    origin = foreign if place == "foreign" else f"{getattr(system, place)}/docs"
    before = [get_json(system, path, token) for path in (f"/users/{ANN}", f"/users/{ANN}/availability")]
    # The Content-Security-Policy of our own pages would block the requests.
    with browser.new_context(bypass_csp=True) as context:
        page = context.new_page()
        page.goto(f"{system.users}/login")
        log_in(page, token)
        page.wait_for_url(f"{system.users}/start")
        names = [item["name"] for item in get_json(system, "/tokens", token)["results"]]

        for path, fields, encoding in FORMS:
            page.goto(origin)
            with page.expect_navigation() as shown:
                page.evaluate(SUBMIT, [system.users + path, fields, encoding])
            assert shown.value.status == 403, path
        page.goto(origin)
        for path, body in FETCH_REQUESTS:
            with page.expect_response(system.users + path) as response_event:
                page.evaluate(FETCH, [system.users + path, body])
            assert response_event.value.status == 403, path
        for method in ("PUT", "PATCH", "DELETE"):
            assert page.evaluate(FETCH_OTHERS, [f"{system.users}/users/{ANN}", method]) == "blocked"

        assert [get_json(system, path, token) for path in (f"/users/{ANN}", f"/users/{ANN}/availability")] == before
        assert [item["name"] for item in get_json(system, "/tokens", token)["results"]] == names
        page.goto(f"{system.users}/me?format=json")
        assert json.loads(page.inner_text("body"))["email"] == ANN
        page.goto(f"{system.users}/week/{EVE}")
        expect(page.get_by_text(f"This is the week of {EVE}")).to_be_visible()


@pytest.fixture
def issuer(system: System) -> str:
    """The text of the link to the provider."""
    return f"Log in at {system.urls['provider'].removeprefix('http://')}"


def go_to_provider(page: Page, issuer: str, login_email: str) -> None:
    """Log in at the provider, which redirects the browser back."""
    page.get_by_role("link", name=issuer).click()
    page.get_by_label("Email").fill(login_email)
    page.get_by_role("button", name="Log in").click()


@needs_node
def test_new_user_with_the_same_email_inherits_nothing(system: System, issuer: str, open_page: OpenPage) -> None:
    page = open_page(f"{system.users}/week", timezone_id="Europe/Berlin")
    go_to_provider(page, issuer, "New@Example.org")
    page.wait_for_url(f"{system.users}/week/{NEW}")
    expect(page.get_by_text(f"There is no week for {NEW} yet.")).to_be_visible()
    page.get_by_label("Name").fill("New")
    page.get_by_role("button", name="Continue").click()
    paint(page, "Tuesday 09:00")
    created = page.evaluate("fetch('/tokens', {method: 'POST'}).then(response => response.json())")
    assert get_json(system, f"/users/{NEW}/availability", created["token"])["intervals"] == [
        weekly_interval("tuesday", "09:00", "10:00")
    ]

    assert page.evaluate(f"fetch('/users/{NEW}', {{method: 'DELETE'}}).then(response => response.status)") == 204
    page.goto(f"{system.users}/week")
    page.get_by_role("link", name=issuer).click()  # the provider still has its session
    page.wait_for_url(f"{system.users}/week/{NEW}")
    page.get_by_label("Name").fill("New again")
    page.get_by_role("button", name="Continue").click()

    expect(page.locator("a[data-shown-zone]")).to_have_text("Europe/Berlin")
    expect(page.locator("#week td[aria-selected=true]")).to_have_count(0)
    page.goto(f"{system.users}/tokens?format=json")
    (session,) = json.loads(page.inner_text("body"))["results"]
    assert session["is_session"]
    rejected = requests.get(
        f"{system.users}/me", headers={authentication.AUTH_HEADER: f"Bearer {created['token']}"}, timeout=30
    )
    assert rejected.status_code == 401


@needs_node
def test_unverified_email_cannot_log_in(system: System, issuer: str, open_page: OpenPage) -> None:
    page = open_page(f"{system.users}/login")
    go_to_provider(page, issuer, "unverified@example.org")

    expect(page.get_by_role("alert")).to_contain_text("does not confirm your email address")
    expect(page.get_by_role("link", name=issuer)).to_be_visible()
    assert get_session_cookie(page) is None


@needs_node
def test_callback_works_once_and_in_one_browser(system: System, issuer: str, open_page: OpenPage) -> None:
    page = open_page(f"{system.users}/login")
    visited: list[str] = []
    page.on("request", lambda request: visited.append(request.url))
    go_to_provider(page, issuer, ANN)
    page.wait_for_url(f"{system.users}/start")
    (callback,) = [url for url in visited if "/login/callback?" in url]
    session = get_session_cookie(page)

    page.goto(callback)
    expect(page.get_by_role("alert")).to_contain_text("Try again.")
    expect(page.get_by_text(f"You are {ANN}.")).to_be_visible()
    assert get_session_cookie(page) == session
    other = open_page(callback)
    expect(other.get_by_role("alert")).to_contain_text("Try again.")
    expect(other.get_by_role("link", name=issuer)).to_be_visible()
    assert get_session_cookie(other) is None


@needs_node
def test_unresponsive_provider_shows_an_error(
    system: System, provider: RealProvider, issuer: str, open_page: OpenPage
) -> None:
    page = open_page(f"{system.users}/login")
    sent = page.context.request.get(f"{system.users}/login/provider", max_redirects=0)
    callback = provider.log_in(sent.headers["location"], ANN)
    provider.freeze()
    try:
        page.goto(callback)
    finally:
        provider.thaw()
    expect(page.get_by_role("alert")).to_contain_text("Your login provider does not answer")
    expect(page.get_by_role("link", name=issuer)).to_be_visible()
    assert get_session_cookie(page) is None


def test_every_state_of_the_login_page_is_accessible(system: System, token: str, open_page: OpenPage) -> None:
    page = open_page(f"{system.users}/login?next=%2Fweek")
    assert_accessible(page)
    log_in(page, "nonsense")
    expect(page.get_by_label("Token")).to_have_accessible_description(re.compile("This token is not valid"))
    expect(page.get_by_label("Token")).to_be_focused()
    assert_accessible(page)
    page.goto(f"{system.users}/login/callback")
    expect(page.get_by_role("alert")).to_be_visible()
    assert_accessible(page)
    page.goto(f"{system.users}/users/{ANN}")
    assert_accessible(page, {"serious", "critical"})
    page.goto(f"{system.users}/login?next=%2Fweek")
    log_in(page, token)
    page.goto(f"{system.users}/login?next=%2Fweek")
    assert_accessible(page)
    page.get_by_role("link", name="Continue").click()
    page.wait_for_url(f"{system.users}/week/{ANN}")
    page.goto(f"{system.users}/week/{BOB}")
    expect(page.get_by_text(f"This is the week of {BOB}, and you are logged in as {ANN}.")).to_be_visible()
    assert_accessible(page)


@pytest.mark.parametrize(("access", "text"), [("open", "You don’t need to log in here."), ("token", "Token")])
def test_login_page_without_a_provider_is_accessible(
    access: str, text: str, system: System, open_page: OpenPage
) -> None:
    with Service("user-service", ACCESS=access, WEB_CONCURRENCY="1") as service:
        system.urls["alone"] = service.url
        page = open_page(f"{service.url}/login")
        expect(page.get_by_text(text).first).to_be_visible()
        assert_accessible(page)
