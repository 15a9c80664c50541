"""From the first visit to a meeting, on a phone and on a desktop."""

import re
from collections.abc import Iterator
from typing import Any

import pytest
import requests
from playwright.sync_api import expect

from tests.support.browsers.accessibility import assert_accessible
from tests.support.browsers.browser import PHONE, OpenPage
from tests.support.system.servers import System
from tests.support.users import factories

DESKTOP = {"viewport": {"width": 1280, "height": 900}}
CYD, DAN = "cyd@example.org", "dan@example.org"

pytestmark = pytest.mark.parametrize("device", [PHONE, DESKTOP])


@pytest.fixture(autouse=True)
def _newcomers(system: System) -> Iterator[None]:
    """Delete the users that a test has created."""
    yield
    for email in (CYD, DAN):
        requests.delete(f"{system.users}/users/{email}", timeout=30)


@pytest.fixture
def team(system: System) -> Iterator[list[str]]:
    """Create four users who can meet on Mondays, and Fay, who is never free."""
    evenings = {name: ["monday 18-20"] for name in ("gus", "hal", "ida", "jan")} | {"fay": []}
    yield [
        factories.create_user(system.users, name, *hours, timezone="Europe/Berlin") for name, hours in evenings.items()
    ]
    for name in evenings:
        requests.delete(f"{system.users}/users/{factories.email(name)}", timeout=30)


def test_invited_user_gets_back_to_the_suggestions(system: System, open_page: OpenPage, device: dict[str, Any]) -> None:
    own_page = open_page(f"{system.users}/start", **device, timezone_id="Europe/Berlin")
    own_page.get_by_role("link", name="My week").last.click()
    own_page.locator("#id_email").fill(CYD)
    own_page.get_by_label("Name").fill("Cyd")
    own_page.get_by_role("button", name="Continue").click()
    own_page.get_by_role("button", name="Mon", exact=True).click()
    own_page.get_by_role("button", name="Save").click()
    own_page.get_by_role("link", name="Find a time with others").click()
    expect(own_page.get_by_role("textbox", name="Who must come?")).to_be_focused()
    own_page.keyboard.type(DAN)  # the cursor is after the visitor's own email
    own_page.get_by_role("button", name="Find a time").click()
    expect(own_page.get_by_role("alert")).to_contain_text(f"{DAN} hasn’t joined yet.")
    invitation = own_page.get_by_label("Invitation").input_value()

    friend = open_page(invitation, **device, timezone_id="Europe/Berlin")
    expect(friend.locator("#id_email")).to_have_value(DAN)
    friend.get_by_label("Name").fill("Dan")
    friend.get_by_role("button", name="Continue").click()
    friend.get_by_role("gridcell", name="Monday 10:00").click()
    friend.get_by_role("button", name="Save and see times").click()

    expect(friend.get_by_text("Both can come").first).to_be_visible()
    expect(friend.locator(".meetings h2").first).to_contain_text("10:00 to 11:00")
    own_page.get_by_role("link", name="Check again").click()
    expect(own_page.get_by_text("Both can come").first).to_be_visible()
    own_page.get_by_role("link", name="My week").click()
    expect(own_page.get_by_text("Cyd · Europe/Berlin")).to_be_visible()  # the browser remembers the user


def test_shared_link_shows_the_local_time_of_each_visitor(
    system: System, open_page: OpenPage, device: dict[str, Any]
) -> None:
    factories.create_user(system.users, "cyd", "monday 18-20", timezone="Asia/Kathmandu")
    factories.create_user(system.users, "dan", "monday 07-09", timezone="America/New_York")
    query_url = f"{system.suggestions}/find?attendees={CYD}&attendees={DAN}&duration=30&start=2030-01-07&end=2030-01-14"

    cyd = open_page(query_url, **device, timezone_id="Asia/Kathmandu")
    expect(cyd.locator(".meetings h2").first).to_have_text("Mon 7 Jan, between 18:00 and 19:45")
    link = cyd.get_by_label("Link to these times").input_value()
    # Some browsers deny all access to the clipboard.
    cyd.evaluate("navigator.clipboard.writeText = () => Promise.reject(); document.execCommand = () => false")
    cyd.get_by_role("button", name="Copy").click()
    expect(cyd.get_by_role("button", name="Not copied")).to_be_visible()
    dan = open_page(link, **device, timezone_id="America/New_York")

    expect(dan.locator(".meetings h2").first).to_have_text("Mon 7 Jan, between 18:00 and 19:45")
    expect(dan.locator("main b").get_by_text(re.compile("Asia/Kath?mandu"))).to_be_visible()
    expect(dan.locator(".meetings .help").first).to_have_text("Mon 7 Jan, 07:15 to 09:00 your time")


@pytest.mark.extended
def test_team_of_six_finds_a_time_without_two_of_them(
    system: System, open_page: OpenPage, device: dict[str, Any], team: list[str]
) -> None:
    week = "start=2030-01-07&end=2030-01-14"
    page = open_page(f"{system.suggestions}/find?{week}", **device, timezone_id="Europe/Berlin")
    page.get_by_role("textbox", name="Who must come?").fill(", ".join([*team, "syd@example.org"]))
    page.get_by_role("button", name="Find a time").click()

    expect(page.get_by_role("alert")).to_contain_text("syd@example.org hasn’t joined yet")
    page.get_by_role("link", name="Search without them").click()
    expect(page.get_by_role("alert")).to_have_count(0)
    expect(page.get_by_text("Fay: usually not free then")).to_be_visible()
    assert_accessible(page)
    page.get_by_role("link", name=re.compile("^Without Fay: Mon")).click()

    expect(page.get_by_text("4 of 5 can come. Missing: Fay (optional)").first).to_be_visible()
    expect(page.locator(".meetings h2").first).to_contain_text("between 18:00 and 20:00")
    expect(page.get_by_role("link", name="Book").first).to_be_visible()
    assert_accessible(page)
