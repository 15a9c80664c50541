"""While two releases run side by side, a page can get scripts of both. Its Save must still store what was marked."""

from uuid import uuid4

import pytest
import requests
from playwright.sync_api import expect

from tests.support.browsers.browser import TIMEZONE
from tests.support.browsers.event_page import Event, hour_cell
from tests.support.system.releases import PREVIOUS_RELEASE, OldService, unpack_release
from tests.support.users import factories

pytestmark = pytest.mark.extended

ALL = "all scripts"


@pytest.fixture(scope="module")
def old_users(system, tmp_path_factory):
    release = unpack_release(PREVIOUS_RELEASE, tmp_path_factory.mktemp("release"))
    with OldService(release, "user-service", REDIS_URL=system.redis_url, WEB_CONCURRENCY="1") as service:
        yield service.url


@pytest.fixture(params=["old page", "new page"])
def urls(request, system, old_users):
    """The release that serves a page, and the other one."""
    return (old_users, system.users) if request.param == "old page" else (system.users, old_users)


def iter_mixed_pages(browser, urls):
    """Yield a tab that gets all scripts from the other release. Then yield one for each script that differs."""
    own_url, _ = urls
    differing, tried, foreign = set(), set(), ALL

    def serve(route):
        script = route.request.url.removeprefix(own_url)
        own, other = (requests.get(url + script, timeout=30) for url in urls)
        if own.content != other.content:
            differing.add(script)
        response = other if foreign in (ALL, script) else own
        route.fulfill(status=response.status_code, body=response.content, content_type="text/javascript")

    while foreign:
        with browser.new_context(base_url=own_url, locale="en-GB", timezone_id=TIMEZONE) as context:
            context.route("**/static/**/*.js", serve)
            yield context.new_page(), foreign
            context.unroute_all(behavior="ignoreErrors")
        tried.add(foreign)
        foreign = min(differing - tried, default=None)


def save(page):
    with page.expect_response(lambda response: response.request.method == "POST" and "/events/" not in response.url):
        page.get_by_role("button", name="Save", exact=True).click()


def test_poll_keeps_the_marks_of_the_page_and_of_another_device(system, browser, urls):
    for page, foreign in iter_mixed_pages(browser, urls):
        poll = Event(system)
        key = poll.answer("Dora", "09:00", "10:00")
        page.goto(f"{poll.link.removeprefix(system.users)}#{key}")
        expect(hour_cell(page, "09:00")).to_have_attribute("aria-selected", "true")
        page.wait_for_load_state()
        poll.answer("Dora", "09:00", "11:00", key=key)

        hour_cell(page, "12:00").click()
        save(page)

        assert poll.hours("Dora") == ["09:00-11:00", "12:00-13:00"], foreign


def test_week_is_saved(system, browser, urls):
    for page, foreign in iter_mixed_pages(browser, urls):
        email = factories.create_user(system.users, f"user-{uuid4().hex}", "monday 09-12", timezone=TIMEZONE)
        page.goto(f"/week/{email}")

        page.get_by_role("gridcell", name="Friday 10:00", exact=True).click()
        save(page)

        intervals = requests.get(f"{system.users}/users/{email}/availability", timeout=30).json()["intervals"]
        requests.delete(f"{system.users}/users/{email}", timeout=30)
        assert [interval["day"] for interval in intervals] == ["monday", "friday"], foreign
