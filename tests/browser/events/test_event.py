"""Events: guests without an account create one, answer it, and schedule it."""

from datetime import timedelta

import pytest
from playwright.sync_api import expect

from tests.support.browsers.accessibility import assert_accessible, double_text_size
from tests.support.browsers.browser import PHONE, TIMEZONE, OpenPage, Touchscreen, get_center
from tests.support.browsers.event_page import DAY, Event, answer, hour_cell, schedule_button
from tests.support.system.servers import System


def test_two_guests_schedule_a_meeting(open_page: OpenPage, system: System) -> None:
    ann = open_page(f"{system.users}/start", timezone_id=TIMEZONE, **PHONE)
    ann.get_by_label(f"{DAY:%A %-d %B}").check()
    ann.get_by_role("button", name="Create the link").click()
    link = ann.get_by_label("Link for everyone").input_value()
    answer(ann, "Ann", "10:00", "11:00")

    ben = open_page(link, timezone_id=TIMEZONE, **PHONE)
    answer(ben, "Ben", "11:00", "12:00")
    ann.reload()
    expect(ann.locator("#best li").first).to_contain_text("Both people who answered can come")
    schedule_button(ann).click()

    ben.reload()
    expect(ben.locator(".agreed")).to_contain_text(f"{DAY:%a %-d %b}, 11:00 to 12:00")


@pytest.mark.extended
def test_times_are_shown_in_each_participants_time_zone(open_page: OpenPage, system: System) -> None:
    link = Event(system, timezone="UTC", start="12:00", end="16:00", duration=15).link
    hours = {"Asia/Kathmandu": "18:45", "America/Bogota": "08:00"}  # both can come at 13:00 in UTC
    pages = {tz_name: open_page(link, timezone_id=tz_name) for tz_name in hours}

    for tz_name, page in pages.items():
        expect(page.locator("main")).to_contain_text("Show UTC time")
        answer(page, tz_name.partition("/")[2], hours[tz_name])
        expect(page.locator("main")).to_contain_text("Show UTC time")

    kathmandu, bogota = pages.values()
    for page, shown in ((kathmandu, "18:45 to 19:00"), (bogota, "08:00 to 08:15")):
        page.reload()
        best = page.locator("#best li").first
        expect(best).to_contain_text(f"{DAY:%a %-d %b}, {shown}")
        expect(best).to_contain_text("Both people who answered can come")
    bogota.get_by_role("link", name="Show UTC time").click()
    expect(hour_cell(bogota, "13:00")).to_have_attribute("aria-selected", "true")


@pytest.mark.extended
def test_page_shows_the_answer_deadline(open_page: OpenPage, system: System) -> None:
    event = Event(system, closes_at=f"{DAY - timedelta(days=1)}T12:00:00Z")
    page = open_page(event.link, timezone_id="Asia/Kolkata")

    expect(page.get_by_text(f"Answer until {DAY - timedelta(days=1):%a %-d %b}, 17:30")).to_be_visible()


def test_personal_link_opens_the_answer_in_another_browser(open_page: OpenPage, system: System) -> None:
    page = open_page(Event(system).link, timezone_id=TIMEZONE)
    answer(page, "Ben", "10:00")
    link = page.get_by_label("Your personal link", exact=True).first.input_value()

    other = open_page(link, timezone_id=TIMEZONE)

    expect(other.get_by_label("Your name", exact=True)).to_have_value("Ben")
    assert "#" not in other.url
    expect(hour_cell(other, "10:00")).to_have_attribute("aria-selected", "true")


@pytest.mark.extended
def test_scrolling_by_touch_marks_no_hours(open_page: OpenPage, system: System) -> None:
    page = open_page(Event(system, start="00:00", end="24:00").link, timezone_id=TIMEZONE, **PHONE)
    page.clock.install()
    page.clock.pause_at("2100-01-01")
    cell = hour_cell(page, "12:00")
    cell.scroll_into_view_if_needed()
    before = page.evaluate("scrollY")
    fingers = Touchscreen(page)

    fingers.put(get_center(cell))
    fingers.move(3, -200)
    fingers.lift()

    page.wait_for_function("before => scrollY > before", arg=before)
    expect(page.locator("[data-painter] [aria-selected=true]")).to_have_count(0)


@pytest.mark.extended
def test_times_marked_if_needed_rank_last(open_page: OpenPage, system: System) -> None:
    page = open_page(Event(system).link, timezone_id=TIMEZONE)
    hour_cell(page, "11:00").click()
    page.get_by_label("If needed", exact=True).check()
    answer(page, "Ben", "10:00")

    expect(page.locator("#best li").first).to_contain_text("11:00 to 12:00")
    expect(page.locator("#best li").nth(1)).to_contain_text("10:00 to 11:00")


@pytest.mark.extended
@pytest.mark.parametrize("is_large", [pytest.param(False, id="text"), pytest.param(True, id="text at 200 %")])
def test_every_state_of_an_event_is_accessible(open_page: OpenPage, system: System, is_large: bool) -> None:
    event = Event(system, dates=[str(DAY + timedelta(days=number)) for number in range(10)])
    event.answer("Ann", "10:00", "12:00")
    page = open_page(event.organizer_link, timezone_id=TIMEZONE)
    urls = [f"{system.users}/event/new", f"{event.link}?person=Ann", f"{event.link}/change"]
    if is_large:
        double_text_size(page)
    for url in urls:
        page.goto(url)
        assert_accessible(page)

    page.goto(event.link)
    expect(page.locator("#heatmap button").first).to_be_visible()
    expect(page.locator("#best li").first).to_be_visible()
    assert_accessible(page)
    schedule_button(page).click()
    expect(page.locator(".agreed")).to_be_visible()
    assert_accessible(page)


@pytest.mark.extended
def test_save_button_stays_visible_on_a_phone_with_large_text(open_page: OpenPage, system: System) -> None:
    page = open_page(Event(system).link, timezone_id=TIMEZONE, **PHONE)
    double_text_size(page)

    hour_cell(page, "12:00").scroll_into_view_if_needed()

    expect(page.get_by_role("button", name="Save", exact=True)).to_be_in_viewport(ratio=1)
