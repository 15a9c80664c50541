"""After a logout, the browser keeps nothing that the login has opened or saved."""

import pytest
from playwright.sync_api import expect
from redis import Redis

from tests.support import commands
from tests.support.browser_drivers import CachingChromiumVisitor
from tests.support.servers import System, eventually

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
