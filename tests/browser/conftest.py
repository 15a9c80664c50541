"""Fixtures: a browser, the running system, and users."""

from collections.abc import Iterator
from typing import Any

import pytest
import requests
from cryptography.fernet import Fernet
from playwright.sync_api import Browser, Page, expect, sync_playwright

from tests.support.browsers import chromium, firefox
from tests.support.browsers.browser import TIMEOUT_MILLISECONDS, TIMEZONE, OpenPage
from tests.support.browsers.browser_drivers import ChromiumVisitor, SeleniumVisitor
from tests.support.system.servers import System
from tests.support.users import factories

expect.set_options(timeout=TIMEOUT_MILLISECONDS)


@pytest.fixture(scope="package")
def browser() -> Iterator[Browser]:
    """Chromium."""
    with sync_playwright() as playwright:
        running = playwright.chromium.launch(executable_path=chromium.path(), args=list(chromium.OPTIONS))
        yield running
        running.close()


@pytest.fixture(scope="package")
def system(browser: Browser, tmp_path_factory: pytest.TempPathFactory) -> Iterator[System]:
    """The system, with one worker per service and a key to encrypt calendar credentials."""
    settings = {"WEB_CONCURRENCY": "1", "CALENDAR_KEYS": Fernet.generate_key().decode()}
    # Some tests start a service with tokens on its Redis.
    with System(DATA_DIR=str(tmp_path_factory.mktemp("data")), ACCESS="open", **settings) as running:
        yield running


@pytest.fixture
def ann(system: System) -> Iterator[str]:
    """The path of Ann, who is free on Mondays from 9 to 12."""
    email = factories.create_user(system.users, "ann", "monday 09-12", timezone=TIMEZONE)
    yield f"/users/{email}"
    requests.delete(f"{system.users}/users/{email}", timeout=30)


@pytest.fixture
def bob(system: System) -> Iterator[str]:
    """The email of Bob, who is free on Mondays from 10 to 14."""
    email = factories.create_user(system.users, "bob", "monday 10-14", timezone=TIMEZONE)
    yield email
    requests.delete(f"{system.users}/users/{email}", timeout=30)


@pytest.fixture
def open_page(browser: Browser, system: System) -> Iterator[OpenPage]:
    """Return a function that opens a URL in a new window. Afterwards, fail if any page has reported an error."""
    contexts = []
    collectors = []

    def open_page(url: str, **options: Any) -> Page:
        context = browser.new_context(**{"viewport": {"width": 1200, "height": 900}, "locale": "en-GB"} | options)
        contexts.append(context)
        collectors.append(chromium.ErrorCollector(context, tuple(system.urls.values())))
        page = context.new_page()
        page.goto(url)
        return page

    yield open_page
    for context in contexts:
        context.close()
    assert [error for collector in collectors for error in collector.errors] == []


@pytest.fixture(params=["chromium", "firefox"])
def tab(request, browser):
    """A visitor's tab, once in each browser."""
    if request.param == "firefox":
        with firefox.open_browser(TIMEZONE) as remote:
            yield SeleniumVisitor(remote)
    else:
        with browser.new_page(timezone_id=TIMEZONE, locale="en-US") as page:
            yield ChromiumVisitor(page)


@pytest.fixture
def caching_page(browser: Browser) -> Iterator[Page]:
    """A page with the back/forward cache, which Playwright normally turns off."""
    with browser.browser_type.launch(
        executable_path=chromium.path(),
        args=[*chromium.OPTIONS, "--enable-bfcache"],
        ignore_default_args=["--disable-back-forward-cache"],
    ) as caching_browser:
        yield caching_browser.new_page(locale="en-GB", timezone_id=TIMEZONE)
