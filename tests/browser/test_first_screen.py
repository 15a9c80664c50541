"""On a small phone, the grids start in the first screen, and warnings about an empty grid go once it is marked."""

from collections.abc import Iterator

import pytest
import requests
from playwright.sync_api import Page, expect

from tests.support.browsers.browser import PHONE, TIMEZONE, OpenPage
from tests.support.browsers.event_page import Event
from tests.support.system.servers import System
from tests.support.users import factories

SMALL_PHONE = PHONE | {"viewport": {"width": 390, "height": 664}, "timezone_id": TIMEZONE}


@pytest.fixture
def newcomer(system: System) -> Iterator[str]:
    """The email of a user who has not marked any hours."""
    email = factories.create_user(system.users, "nia", timezone=TIMEZONE)
    yield email
    requests.delete(f"{system.users}/users/{email}", timeout=30)


def assert_first_row_is_visible(page: Page) -> None:
    """Assert that the first row of the grid is in the first screen, above the sticky bar with *Save*."""
    row = page.locator("[data-painter] td[tabindex]").first.bounding_box()
    bar = page.locator(".painter-bar").bounding_box()
    assert row
    assert bar
    assert row["y"] + row["height"] + page.evaluate("scrollY") <= SMALL_PHONE["viewport"]["height"] - bar["height"]


def test_my_week_warns_about_missing_hours_until_one_is_marked(
    open_page: OpenPage, system: System, newcomer: str
) -> None:
    page = open_page(f"{system.users}/week/{newcomer}#saved", **SMALL_PHONE)
    warning = page.get_by_text("Saved, without free hours.")
    expect(warning).to_be_visible()
    assert_first_row_is_visible(page)

    page.get_by_role("gridcell", name="Monday 07:00").tap()

    expect(warning).to_be_hidden()


def test_event_warns_about_an_empty_week_until_an_hour_is_marked(
    open_page: OpenPage, system: System, newcomer: str
) -> None:
    page = open_page("about:blank", **SMALL_PHONE)
    page.context.add_cookies([{"name": "w2meet_email", "value": newcomer, "url": system.users}])
    page.goto(Event(system).organizer_link.partition("#")[0])
    warning = page.get_by_text("Your week has no free time in these hours.")
    expect(warning).to_be_visible()
    assert_first_row_is_visible(page)

    page.locator("[data-painter] td[tabindex]").first.tap()

    expect(warning).to_be_hidden()
    expect(page.locator("#people li")).to_have_count(1)  # the answer is saved, and the page has been refreshed
    expect(warning).to_be_hidden()


def test_organizer_sees_the_link_and_the_grid(open_page: OpenPage, system: System) -> None:
    page = open_page(Event(system).organizer_link, **SMALL_PHONE)

    expect(page.get_by_text("Your poll is ready.")).to_be_visible()
    assert_first_row_is_visible(page)
