"""A booking on a site with neither logins nor email: how its attendees learn of it, and whom the organizer invites."""

from collections.abc import Iterator

import pytest
import requests
from playwright.sync_api import Page, expect

from tests.support import factories
from tests.support.accessibility import assert_accessible
from tests.support.browser import TIMEZONE, OpenPage
from tests.support.servers import System

pytestmark = pytest.mark.extended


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
