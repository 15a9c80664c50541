"""After a logout, the browser keeps nothing that the login has opened or saved."""

from contextlib import suppress

import pytest
import requests
from playwright.sync_api import Error, expect
from redis import Redis
from selenium.common import JavascriptException

from tests.support.browsers import firefox
from tests.support.browsers.browser import SWITCH_TAB, TIMEZONE
from tests.support.browsers.browser_drivers import (
    CachingChromiumVisitor,
    ChromiumVisitor,
    SeleniumVisitor,
    button,
    field,
)
from tests.support.meetings.events import LUNCH
from tests.support.system import commands
from tests.support.system.servers import System, eventually

ANN, BOB = "ann@example.org", "bob@example.org"
QUERY = f"attendees={ANN},{BOB}&timezone=UTC"


@pytest.fixture(scope="module")
def system(browser, tmp_path_factory):
    with System(DATA_DIR=str(tmp_path_factory.mktemp("data")), ACCESS="token", WEB_CONCURRENCY="1") as running:
        for email, name in ((ANN, "Ann"), (BOB, "Bobbie")):
            week = ("--availability", "daily 9-17")
            assert (
                commands.run("user_service", "create_user", email, name, *week, REDIS_URL=running.redis_url).code == 0
            )
        yield running


@pytest.fixture(scope="module")
def token(system):
    return commands.run("user_service", "create_token", ANN, REDIS_URL=system.redis_url).out.strip()


@pytest.fixture
def poll_link(system, token):
    poll = requests.post(f"{system.users}/events", json=LUNCH, headers={"Authorization": f"Bearer {token}"}, timeout=30)
    return f"{system.users}/event/{poll.json()['id']}"


@pytest.fixture(params=["chromium", "caching-chromium", "firefox"])
def visitor(request, browser):
    if request.param == "firefox":
        with firefox.open_browser(TIMEZONE) as remote:
            yield SeleniumVisitor(remote)
    elif request.param == "chromium":
        with browser.new_page(timezone_id=TIMEZONE) as page:
            yield ChromiumVisitor(page)
    else:
        yield CachingChromiumVisitor(request.getfixturevalue("caching_page"))


def try_evaluate(visitor, expression):
    """Return None if the page is replaced meanwhile."""
    with suppress(Error, JavascriptException):
        return visitor.evaluate(expression)
    return None


def hide_cookies_from_scripts(visitor):
    """Make the cookies HttpOnly, as some proxies do."""
    if isinstance(visitor, SeleniumVisitor):
        for cookie in visitor.browser.get_cookies():
            visitor.browser.add_cookie(cookie | {"httpOnly": cookie["name"] != "w2meet_zone"})
    else:
        cookies = visitor.page.context.cookies()
        visitor.page.context.add_cookies([each | {"httpOnly": each["name"] != "w2meet_zone"} for each in cookies])


def log_in(page, system, token):
    page.goto(f"{system.users}/login")
    page.get_by_label("Token").fill(token)
    page.get_by_role("button", name="Log in", exact=True).click()
    page.wait_for_url("**/start")


def log_out(page, system):
    page.goto(f"{system.users}/login")
    page.get_by_role("button", name="Log out").click()
    expect(page.get_by_role("heading", name="Log in", exact=True)).to_be_visible()


@pytest.mark.parametrize(
    ("service", "path"),
    [("suggestions", "/find"), ("availability", "/heatmap"), ("availability", "/availability/common")],
)
def test_back_shows_no_page_of_another_service(system, token, caching_page, service, path):
    log_in(caching_page, system, token)
    visitor = CachingChromiumVisitor(caching_page)
    visitor.open(f"{getattr(system, service)}{path}?{QUERY}")
    assert visitor.evaluate("/Bobbie|HTTP 200/.test(document.body.textContent)")
    log_out(caching_page, system)

    visitor.evaluate("window.isLeft = true; history.go(-2)")

    is_denied = "!window.isLeft && /Please log in|HTTP 401/.test(document.body?.textContent)"
    eventually(lambda: visitor.evaluate(is_denied), "the request to log in")


@pytest.mark.extended
@pytest.mark.parametrize("has_http_only_proxy", [False, True])
@pytest.mark.parametrize(
    ("service", "path"), [("users", "/start"), ("users", f"/users/{ANN}"), ("suggestions", f"/find?{QUERY}")]
)
def test_back_shows_nothing_of_the_login(system, token, poll_link, visitor, *, service, path, has_http_only_proxy):
    visitor.open(f"{system.users}/login")
    visitor.fill(field("Token"), token)
    visitor.click(button("Log in"))
    if has_http_only_proxy:
        hide_cookies_from_scripts(visitor)
    shows_her_data = "/Team lunch|Bobbie|HTTP 200/.test(document.body.textContent)"
    visitor.open(getattr(system, service) + path)
    visitor.wait_for("//h1")
    assert visitor.evaluate(shows_her_data)
    visitor.open(f"{system.users}/login")
    visitor.click(button("Log out"))

    visitor.evaluate("void (window.isLeft = true, history.go(-2))")

    is_shown = "!window.isLeft && document.readyState === 'complete' && !document.documentElement.hidden"
    eventually(lambda: try_evaluate(visitor, is_shown), "the earlier page")
    assert not visitor.evaluate(shows_her_data)


@pytest.mark.extended
@pytest.mark.parametrize("has_scripts", [True, False])
def test_cache_is_cleared_only_for_a_browser_without_scripts(system, token, open_page, has_scripts):
    page = open_page(f"{system.users}/login", java_script_enabled=has_scripts)
    log_in(page, system, token)

    with page.expect_response("**/logout") as logout:
        log_out(page, system)

    assert logout.value.header_value("Clear-Site-Data") == (None if has_scripts else '"cache"')


@pytest.mark.extended
def test_draft_survives_behind_a_proxy_that_hides_cookies_from_scripts(system, token, open_page):
    page = open_page(f"{system.users}/login")
    log_in(page, system, token)
    page.evaluate("sessionStorage.clear()")
    hide_cookies_from_scripts(ChromiumVisitor(page))
    page.goto(f"{system.users}/week")
    page.on("dialog", lambda dialog: dialog.accept())
    page.route("**/week/*", lambda route: route.abort() if route.request.method == "POST" else route.continue_())
    page.get_by_role("gridcell", name="Monday 08:00").click()

    page.reload()

    expect(page.get_by_role("gridcell", name="Monday 08:00")).to_have_attribute("aria-selected", "true")


@pytest.mark.extended
def test_next_person_finds_no_meeting_that_was_opened_before_the_login(system, token, poll_link, open_page):
    page = open_page(poll_link, timezone_id="UTC")
    page.get_by_label("Your name", exact=True).fill("Dora")
    page.get_by_role("button", name="Save", exact=True).click()
    expect(page.get_by_text("Dora (you)")).to_be_visible()
    log_in(page, system, token)

    log_out(page, system)

    assert "w2meet_events" not in str(page.context.cookies())
    page.goto(poll_link)
    expect(page.get_by_text("Dora (you)")).to_be_visible()  # a guest's key stays


@pytest.mark.extended
def test_tab_that_was_open_under_the_login_adds_nothing_to_the_list_of_guests(system, token, poll_link, open_page):
    page = open_page(f"{system.users}/login")
    log_in(page, system, token)
    page.goto(poll_link)
    log_out(page.context.new_page(), system)

    page.evaluate(SWITCH_TAB)

    expect(page.get_by_text("Please log in to see this page.")).to_be_visible()
    assert "w2meet_events" not in str(page.context.cookies())


@pytest.mark.extended
def test_draft_is_deleted(system, token, open_page):
    page = open_page(f"{system.users}/login")
    log_in(page, system, token)
    page.goto(f"{system.users}/week")
    page.on("dialog", lambda dialog: dialog.accept())
    page.route("**/week/*", lambda route: route.abort())  # so that the hour stays unsaved
    page.get_by_role("gridcell", name="Monday 08:00").click()
    page.goto(f"{system.users}/start")
    assert "0.8" in page.evaluate("JSON.stringify(sessionStorage)")

    log_out(page, system)

    assert page.evaluate("Object.keys(sessionStorage)") == []


@pytest.mark.extended
def test_other_tab_is_left_when_it_is_shown_again(system, token, open_page):
    page = open_page(f"{system.users}/login")
    log_in(page, system, token)
    page.goto(f"{system.suggestions}/find?{QUERY}")
    log_out(page.context.new_page(), system)

    page.evaluate("document.dispatchEvent(new Event('visibilitychange'))")

    expect(page.get_by_text("Please log in to see this page.")).to_be_visible()


@pytest.mark.extended
def test_failed_logout_keeps_its_message(system, token, browser):
    with browser.new_page(locale="en-GB") as page, Redis.from_url(system.redis_url) as redis:
        log_in(page, system, token)
        page.goto(f"{system.users}/login")
        redis.config_set("min-replicas-to-write", 1)
        try:
            page.get_by_role("button", name="Log out").click()
            page.wait_for_url("**/logout")
        finally:
            redis.config_set("min-replicas-to-write", 0)

        page.evaluate("dispatchEvent(new Event('focus'))")

        expect(page.get_by_text("your session could not be ended")).to_be_visible()
