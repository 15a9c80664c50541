"""All-day events: participants mark dates, which are the same in every time zone."""

from datetime import timedelta

import pytest
from playwright.sync_api import Page, expect

from tests.support.browsers.browser import OpenPage
from tests.support.browsers.event_page import DAY, Event, schedule_button
from tests.support.system.servers import System

WHOLE = {"start": "00:00", "end": "24:00", "duration": 1440}
DAYS = [DAY, DAY + timedelta(days=1)]
HIKE = WHOLE | {"title": "Hike", "dates": list(map(str, DAYS))}
NAMES = [f"{day:%a %-d %b}" for day in DAYS]


def tap(page: Page, name: str, day: str) -> None:
    page.get_by_label("Your name", exact=True).fill(name)
    page.get_by_role("gridcell", name=day).click()
    expect(page.locator("[data-state]")).to_have_text("Saved")


@pytest.mark.extended
def test_participants_in_different_time_zones_schedule_a_date(open_page: OpenPage, system: System) -> None:
    event = Event(system, **HIKE)
    tz_names = (
        "Europe/Berlin",
        "Europe/London",
        "America/New_York",
        "Pacific/Auckland",
        "UTC",
    )  # as some browsers report
    for name, tz_name in zip(("Ann", "Ben", "Cleo", "Dan", "Eve"), tz_names, strict=True):
        page = open_page(event.link, timezone_id=tz_name)
        expect(page.locator("main")).not_to_contain_text(" time zone")
        tap(page, name, f"{DAY:%A %-d %b}")
        assert event.hours(name) == ["00:00-24:00"]

    page = open_page(event.organizer_link, timezone_id="Pacific/Auckland")
    expect(page.locator("#best li").first).to_contain_text(f"{NAMES[0]}All 5 people who answered can come")
    expect(page.locator("#heatmap th")).to_have_text(
        [f"{DAY:%a}{DAY:%-d %b}", f"{DAYS[1]:%a}{DAYS[1]:%-d %b}", "All day"]
    )
    schedule_button(page).click()

    expect(page.locator(".agreed .time")).to_have_text(f"Scheduled: {NAMES[0]}")
    google = page.get_by_role("link", name="Google Calendar").get_attribute("href")
    assert f"dates={DAY:%Y%m%d}%2F{DAYS[1]:%Y%m%d}&" in google
