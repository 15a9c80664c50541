"""An organizer in Honolulu with a poll in Tehran, where her Sunday evening is Monday morning."""

import pytest
from playwright.sync_api import Page, expect

from tests.support.browsers.browser import SWITCH_TAB, OpenPage
from tests.support.browsers.event_page import Event, schedule_button
from tests.support.system.servers import System

pytestmark = pytest.mark.extended


@pytest.fixture
def poll(system: System) -> Event:
    event = Event(system, timezone="Asia/Tehran", dates=None, weekdays=["monday"], start="09:30", end="12:30")
    event.answer("Dora", "09:30", "10:30", "monday")
    return event


@pytest.fixture
def page(poll: Event, open_page: OpenPage) -> Page:
    page = open_page(poll.organizer_link, timezone_id="Pacific/Honolulu")
    expect(schedule_button(page)).to_be_visible()
    return page


def show_tehran_time(page: Page) -> None:
    page.get_by_role("link", name="Show Asia/Tehran time").click()
    expect(page.get_by_role("link", name="Show Pacific/Honolulu time")).to_be_visible()
    page.wait_for_load_state()


def test_series_starts_and_ends_on_the_dates_of_the_page(page: Page) -> None:
    page.get_by_label("Starting on").fill("2030-01-07")
    page.get_by_label("Until").fill("2030-01-27")
    expect(page.locator("#best li").first).to_contain_text("From Sun 13 Jan")
    schedule_button(page).click()

    expect(page.locator(".agreed .time")).to_contain_text("every week until Sun 27 Jan")


def test_tab_keeps_its_time_zone_when_another_tab_switches(page: Page, poll: Event) -> None:
    page.context.new_page().goto(f"{poll.link}?clock=event")
    poll.answer("Ben", "09:30", "10:30", "monday")

    page.evaluate(SWITCH_TAB)

    expect(page.locator("#best li").first).to_contain_text("Both people")
    expect(page.locator("#best li").first).to_contain_text("Sundays, 20:00")
    expect(page.locator("#agree [name=timezone]")).to_have_value("Pacific/Honolulu")


def mark(page: Page, time: str) -> None:
    page.locator("#answer").get_by_role("gridcell", name=time).click()


@pytest.mark.parametrize("waits_for_autosave", [True, False])
def test_added_participant_stays_open_in_the_other_time_zone(page: Page, poll: Event, waits_for_autosave: bool) -> None:
    page.goto(f"{poll.link}?clock=own&person=")
    page.get_by_label("Name", exact=True).fill("Ben")
    mark(page, "20:00")
    if waits_for_autosave:
        expect(page.locator("[data-state]")).to_contain_text("Saved")

    show_tehran_time(page)

    expect(page.get_by_role("heading", name="When can Ben come?")).to_be_visible()
    mark(page, "11:00")
    expect(page.locator("[data-state]")).to_contain_text("Saved")
    assert poll.hours("Ben") == ["09:30-10:30", "11:00-11:30"]  # this grid has half hours


def test_input_reaches_the_other_time_zone_after_the_place_has_changed(page: Page, poll: Event) -> None:
    page.get_by_label("Repeat").select_option("monthly")
    poll.call("PATCH", place="Room 2")
    page.evaluate(SWITCH_TAB)
    expect(page.get_by_text("Room 2")).to_be_visible()

    show_tehran_time(page)

    expect(page.get_by_label("Repeat")).to_have_value("monthly")


def test_added_participant_reaches_the_other_time_zone_after_the_place_has_changed(page: Page, poll: Event) -> None:
    page.goto(f"{poll.link}?clock=own&person=")
    poll.call("PATCH", place="Room 2")
    page.evaluate(SWITCH_TAB)
    expect(page.get_by_text("Room 2")).to_be_visible()
    page.get_by_label("Name", exact=True).fill("Ben")
    mark(page, "20:00")

    show_tehran_time(page)

    expect(page.get_by_role("heading", name="When can Ben come?")).to_be_visible()


def test_older_tab_keeps_its_participant_in_the_other_time_zone(poll: Event, open_page: OpenPage) -> None:
    ben, cleo = (f"{poll.link}#{poll.answer(name, '09:30', '10:30', 'monday')}" for name in ("Ben", "Cleo"))
    page = open_page(ben, timezone_id="Pacific/Honolulu")
    expect(page.get_by_label("Your name", exact=True)).to_have_value("Ben")
    newer_tab = page.context.new_page()
    newer_tab.goto(cleo)
    expect(newer_tab.get_by_label("Your name", exact=True)).to_have_value("Cleo")

    show_tehran_time(page)

    expect(page.get_by_label("Your name", exact=True)).to_have_value("Ben")
    expect(page).to_have_url(f"{poll.link}?clock=event")


def test_reload_keeps_the_participant_if_the_page_after_saving_never_arrives(page: Page, poll: Event) -> None:
    url = f"{poll.link}?person=Dora"
    page.goto(url)
    page.route(
        lambda other: other == url,
        lambda route: route.fulfill(status=204) if route.request.is_navigation_request() else route.fallback(),
    )
    with page.expect_response(lambda response: response.request.is_navigation_request()):
        page.get_by_role("button", name="Save", exact=True).click()

    page.reload()

    expect(page.get_by_role("heading", name="When can Dora come?")).to_be_visible()
