"""A booking on a site with neither logins nor email: how its attendees learn of it, and whom the organizer invites."""

import re
from collections.abc import Iterator

import pytest
import requests
from playwright.sync_api import Page, expect

from tests.support.browsers.accessibility import assert_accessible
from tests.support.browsers.browser import TIMEZONE, OpenPage
from tests.support.system.servers import System
from tests.support.users import factories

pytestmark = pytest.mark.extended

NO_EMAIL = "This site sends no email, so tell the others yourself."


@pytest.fixture
def organizer(system: System, open_page: OpenPage, ann: str, bob: str) -> Page:
    """The form that books Ann and Bob."""
    query = f"attendees={factories.email('ann')},{bob}&start=2030-01-07T09:00Z&end=2030-01-07T10:00Z&title=Review"
    return open_page(f"{system.users}/event/book?{query}", timezone_id=TIMEZONE)


@pytest.fixture
def cleo(system: System) -> Iterator[str]:
    """The email of Cleo, who is always free."""
    email = factories.create_user(system.users, "cleo", *factories.ALWAYS)
    yield email
    requests.delete(f"{system.users}/users/{email}", timeout=30)


def book(page: Page) -> None:
    page.get_by_role("button", name="Book", exact=True).click()
    expect(page.get_by_text("Booked.")).to_be_visible()


def test_remembered_user_sees_a_booking_without_its_link(
    system: System, open_page: OpenPage, organizer: Page, bob: str
) -> None:
    book(organizer)
    event_id = organizer.url.rpartition("/")[2]
    page = open_page(f"{system.users}/week/{bob}", timezone_id=TIMEZONE)
    page.get_by_role("button", name="Save", exact=True).click()
    expect(page.get_by_text("Your week is saved.")).to_be_visible()

    page.goto(f"{system.users}/start")

    meetings = page.locator("#events li")
    expect(meetings).to_have_text(re.compile("Review Mon 7 Jan.*10:00 to 11:00$"))
    assert event_id not in page.content()
    assert_accessible(page)

    page.goto(organizer.url)  # now this browser has the link
    page.goto(f"{system.users}/start")
    expect(meetings).to_have_count(1)
    expect(meetings.get_by_role("link")).to_have_attribute("href", f"/event/{event_id}")


def test_no_page_promises_an_email(organizer: Page) -> None:
    main = organizer.get_by_role("main")
    expect(main).to_contain_text(NO_EMAIL)
    book(organizer)
    link = organizer.url

    organizer.goto(f"{link}/change")
    expect(main).to_contain_text(NO_EMAIL)
    expect(main).not_to_contain_text("invitation")

    organizer.goto(link)
    organizer.get_by_role("button", name="Cancel meeting").click()
    expect(main).to_contain_text(NO_EMAIL)
    expect(main).not_to_contain_text("invitation")
    organizer.get_by_role("button", name="Cancel meeting").click()
    expect(organizer.get_by_role("heading", name="This meeting was canceled")).to_be_visible()
    expect(main).not_to_contain_text("invitation")


def test_rejected_invitation_shows_its_form_again(organizer: Page, cleo: str) -> None:
    book(organizer)
    field, invite = organizer.locator("[name=email]"), organizer.get_by_role("button", name="Invite", exact=True)

    for email, cause in [("cleo@example", "email address"), ("celo@example.org", "hasn’t joined yet. Check the spel")]:
        field.fill(email)
        invite.click()
        expect(organizer.get_by_role("alert")).to_contain_text(cause)
        expect(field).to_have_value(email)
    assert_accessible(organizer)
    field.fill(cleo)
    invite.click()

    expect(organizer.locator("#people")).to_contain_text("Cleo")
