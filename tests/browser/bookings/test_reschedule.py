"""Rescheduling a booking on a phone, from its page through Find a time."""

from urllib.parse import urlencode

import pytest
import requests
from playwright.sync_api import expect

from tests.support.browsers.accessibility import assert_accessible
from tests.support.browsers.browser import PHONE, TIMEZONE, OpenPage
from tests.support.system.servers import System


@pytest.mark.extended
@pytest.mark.parametrize("series", [{}, {"repeat": "weekly", "until": "2030-01-28"}], ids=["single", "series"])
def test_meeting_moves_to_a_free_time_in_three_taps(
    open_page: OpenPage, system: System, ann: str, bob: str, series: dict[str, str]
) -> None:
    attendees = [ann.removeprefix("/users/"), bob]  # both are free on Mondays from 10 to 12
    slot = {"start": "2030-01-07T10:00:00", "end": "2030-01-07T11:00:00", "timezone": TIMEZONE}
    query = urlencode({"attendees": attendees, **slot, **series}, doseq=True)
    page = open_page(f"{system.users}/event/book?{query}", timezone_id=TIMEZONE, **PHONE)
    page.get_by_role("button", name="Book").tap()
    page.wait_for_url(lambda url: "/book" not in url)
    event_url = page.url

    def fetch_slot() -> list[str]:
        slot = requests.get(event_url.replace("/event/", "/events/"), timeout=30).json()["slot"]
        return [slot["start"][:16], slot["end"][:16]]

    page.goto(f"{event_url}/reschedule")
    page.get_by_role("link", name="Move here").first.tap()
    expect(page.locator(".summary .when")).to_contain_text("Mon 7 Jan, 11:00 to 12:00")
    page.get_by_role("button", name="Reschedule").tap()
    page.wait_for_url(event_url)
    assert fetch_slot() == ["2030-01-07T11:00", "2030-01-07T12:00"]

    # A longer meeting only fits because its own time does not count as busy.
    page.goto(f"{event_url}/reschedule")
    page.get_by_label("1½ hours").check()
    page.get_by_role("button", name="Find a time").tap()
    expect(page.get_by_text("1½ hours ·")).to_be_visible()
    page.locator(".meetings select").first.select_option("10:15")
    if series:
        expect(page.get_by_role("heading", name="Mondays, 10:15 to 11:45")).to_be_visible()
    assert_accessible(page)
    page.get_by_role("link", name="Move here").first.tap()
    expect(page.locator(".summary .when")).to_contain_text("Mon 7 Jan, 10:15 to 11:45")
    assert_accessible(page)
    page.get_by_role("button", name="Reschedule").tap()
    page.wait_for_url(event_url)
    assert fetch_slot() == ["2030-01-07T10:15", "2030-01-07T11:45"]
