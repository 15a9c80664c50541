"""Marking hours and dates by touch, mouse and keyboard."""

from datetime import date, timedelta
from typing import Any
from zoneinfo import ZoneInfo

import pytest
import requests
from playwright.sync_api import Page, expect

from tests.support.browsers.accessibility import compute_contrast
from tests.support.browsers.browser import PHONE, SWITCH_TAB, TIMEZONE, OpenPage, Touchscreen, get_center
from tests.support.browsers.event_page import DAY, Event, answer, at, hour_cell, open_heatmap, paint
from tests.support.system.servers import System

MAX_TAB_PRESSES = 15  # from the top of a new event to its hours

pytestmark = pytest.mark.extended


def marked(page: Page) -> Any:
    return page.locator("#answer [aria-selected=true]")


def test_first_drag_on_a_phone_paints(open_page: OpenPage, system: System) -> None:
    page = open_page(Event(system, start="18:00", end="23:00").link, timezone_id=TIMEZONE, **PHONE)
    expect(page.get_by_text("Tap or drag to mark when you’re free.")).to_be_visible()
    start, end = get_center(hour_cell(page, "18:00")), get_center(hour_cell(page, "20:00"))
    fingers = Touchscreen(page)

    fingers.put(start)
    fingers.move(0, end[1] - start[1])
    fingers.lift()

    expect(marked(page)).to_have_count(3)
    assert page.evaluate("scrollY") == 0


def test_swipe_changes_the_week_and_paints_nothing(open_page: OpenPage, system: System) -> None:
    days = [DAY + timedelta(days=number) for number in range(14)]
    page = open_page(Event(system, dates=[str(day) for day in days]).link, timezone_id=TIMEZONE, **PHONE)
    page.clock.install()
    page.clock.pause_at("2100-01-01")
    fingers = Touchscreen(page)
    cell = hour_cell(page, "10:00", days[0])
    cell.scroll_into_view_if_needed()
    x, y = get_center(cell)

    fingers.put((x + 200, y))
    fingers.move(-150, 5)
    fingers.lift()

    expect(cell).to_be_hidden()
    expect(marked(page)).to_have_count(0)
    fingers.put((x, y))
    fingers.move(150, 5)
    fingers.lift()
    expect(cell).to_be_visible()


def test_painting_to_the_edge_marks_no_unintended_hours(open_page: OpenPage, system: System) -> None:
    page = open_page(
        Event(system, start="00:00", end="24:00").link, timezone_id=TIMEZONE, viewport={"width": 1280, "height": 700}
    )
    hour_cell(page, "12:00").evaluate("cell => cell.scrollIntoView({ block: 'center' })")
    bar = page.locator(".painter-bar").bounding_box()
    assert bar
    (x, y), last = get_center(hour_cell(page, "12:00")), (bar["y"] - 5)
    under_pointer = page.evaluate("([x, y]) => document.elementFromPoint(x, y).ariaLabel", [x, last])

    page.mouse.move(x, y)
    page.mouse.down()
    page.mouse.move(x, last, steps=5)
    page.evaluate("() => new Promise(done => setTimeout(done, 1000))")  # the user pauses before releasing
    page.mouse.up()

    expect(marked(page).last).to_have_attribute("aria-label", under_pointer)


def test_hour_repeated_by_dst_has_one_cell(open_page: OpenPage, system: System) -> None:
    change = date(2030, 10, 27)
    event = Event(system, timezone="UTC", dates=["2030-10-26", str(change)], start="00:00", end="04:00")
    page = open_page(event.link, timezone_id=TIMEZONE)

    page.get_by_label("Your name", exact=True).fill("Ben")
    hour_cell(page, "02:00", change).click()
    page.get_by_role("button", name="Save", exact=True).click()

    expect(page.locator("#best li").first).to_contain_text("Sun 27 Oct, between 02:00 CEST and 03:00 CET")
    expect(page.locator("#heatmap").get_by_role("rowheader", name="02:00", exact=False)).to_have_count(2)


def test_dates_can_be_selected_by_keyboard_and_by_dragging(open_page: OpenPage, system: System) -> None:
    page = open_page(f"{system.users}/event/new", timezone_id=TIMEZONE)
    boxes = page.locator(".calendar [name=dates]")
    for _ in range(MAX_TAB_PRESSES):
        page.keyboard.press("Tab")
        name = page.evaluate("document.activeElement.name")
        if name == "dates" and not boxes.nth(8).is_checked():
            for key in ("ArrowDown", "ArrowRight", "Space"):
                page.keyboard.press(key)
        if name == "start":
            break
    assert name == "start"
    expect(boxes.nth(8)).to_be_checked()

    start, end = get_center(boxes.nth(14)), get_center(boxes.nth(16))
    page.mouse.move(*start)
    page.mouse.down()
    page.mouse.move(*end, steps=5)
    page.mouse.up()

    expect(page.locator(".calendar :checked")).to_have_count(4)
    page.get_by_role("button", name="Create the link").click()
    expect(page.get_by_label("Link for everyone")).to_be_visible()


def test_unseen_days_stay_unanswered(open_page: OpenPage, system: System) -> None:
    days = [str(DAY + timedelta(days=number)) for number in range(14)]
    event = Event(system, dates=days)
    page = open_page(event.link, timezone_id=TIMEZONE, viewport={"width": 1280, "height": 900})
    expect(hour_cell(page, "10:00", DAY + timedelta(days=6))).to_be_visible()

    answer(page, "Ben", "10:00")
    expect(page.get_by_text("days or hours that you haven’t answered yet")).to_be_visible()

    page.locator("#answer").get_by_role("button", name="Select all").click()
    page.get_by_role("button", name="Save", exact=True).click()
    expect(page.get_by_text("days or hours that you haven’t answered yet")).to_have_count(0)
    last = page.locator("#answer").get_by_role("button", name="Later days")
    last.click()
    expect(hour_cell(page, "16:00", DAY + timedelta(days=13))).to_have_attribute("aria-selected", "true")


def test_cells_show_how_many_others_are_available(open_page: OpenPage, system: System) -> None:
    event = Event(system)
    event.answer("Ann", "10:00", "12:00")
    page = open_page(event.link, timezone_id=TIMEZONE)
    expect(hour_cell(page, "11:00")).to_have_attribute("data-others", "1")
    page.get_by_label("Your name", exact=True).fill("Ben")
    paint(page, "11:00", "12:00")

    event.answer("Cleo", "11:00", "13:00")
    page.evaluate(SWITCH_TAB)

    expect(hour_cell(page, "11:00")).to_have_attribute("data-others", "2")
    expect(hour_cell(page, "12:00")).to_have_attribute("data-others", "1")
    expect(hour_cell(page, "13:00")).to_have_attribute("data-others", "")
    expect(hour_cell(page, "11:00")).to_have_accessible_name(f"{DAY:%A %-d %b} 11:00, 2 others")
    expect(hour_cell(page, "12:00")).to_have_accessible_name(f"{DAY:%A %-d %b} 12:00, 1 other")


def test_heatmap_is_one_tab_stop_with_arrow_key_navigation(open_page: OpenPage, system: System) -> None:
    event = Event(system)
    event.answer("Ann", "10:00", "12:00")
    page = open_page(event.link, timezone_id=TIMEZONE)
    open_heatmap(page)
    hours = page.locator("#heatmap td button")
    expect(hours).to_have_count(8)
    hours.first.focus()

    page.keyboard.press("ArrowDown")
    expect(hours.nth(1)).to_be_focused()
    expect(page.locator("#heatmap .details")).to_contain_text("1 of 1 who have answered can come: Ann.")
    page.keyboard.press("Tab")
    assert page.locator("#heatmap td :focus").count() == 0
    page.keyboard.press("Shift+Tab")
    expect(hours.nth(1)).to_be_focused()


@pytest.mark.parametrize("scheme", ["light", "dark"])
def test_marked_hours_have_high_contrast(open_page: OpenPage, system: System, ann: str, scheme: str) -> None:
    event = Event(system, dates=None, weekdays=["monday"])
    with_week = requests.put(f"{event.api}/people/Ann", json={"email": ann.rpartition("/")[2]}, timeout=30).json()
    by_hand = event.answer("Ben", "09:00", "12:00", "monday")
    for key in (with_week["key"], by_hand):
        page = open_page(f"{event.link}#{key}", timezone_id=TIMEZONE, color_scheme=scheme)
        expect(marked(page)).to_have_count(3)

        assert compute_contrast(page, marked(page).first, page.locator("#answer [aria-selected=false]").first) >= 3


def test_click_without_a_pointer_marks_an_hour(open_page: OpenPage, system: System) -> None:
    page = open_page(Event(system).link, timezone_id=TIMEZONE)

    hour_cell(page, "10:00").evaluate("cell => cell.click()")

    expect(hour_cell(page, "10:00")).to_have_attribute("aria-selected", "true")
    hour_cell(page, "10:00").click()
    expect(marked(page)).to_have_count(0)


def test_checkboxes_align_with_their_hour_without_javascript(open_page: OpenPage, system: System) -> None:
    page = open_page(Event(system, timezone="UTC").link, java_script_enabled=False)
    (_, head), (_, box) = (
        get_center(page.get_by_role("rowheader", name="10:00")),
        get_center(page.get_by_label("10:00")),
    )
    assert abs(head - box) < 2
    expect(page.get_by_text("Tick the hours when you can come.")).to_be_visible()


def test_save_bar_covers_nothing_before_the_grid_is_visible(open_page: OpenPage, system: System) -> None:
    event = Event(system, start="00:00", end="24:00")
    key = event.answer("Ben", "10:00", "12:00")
    page = open_page(f"{event.link}#{key}", timezone_id=TIMEZONE, **PHONE)
    bar = page.get_by_role("button", name="Save", exact=True)
    title = page.get_by_role("heading", name="When can you come?")

    title.evaluate("title => scrollTo(0, title.getBoundingClientRect().bottom - innerHeight + 20)")
    expect(bar).not_to_be_in_viewport()

    hour_cell(page, "06:00").scroll_into_view_if_needed()
    expect(bar).to_be_in_viewport()


def test_editing_an_answer_leaves_unseen_days_unchanged(open_page: OpenPage, system: System) -> None:
    days = [DAY + timedelta(days=number) for number in range(21)]
    event = Event(system, dates=[str(day) for day in days])
    key = event.answer("Ben", "10:00", "12:00", days[-1])
    page = open_page(f"{event.link}#{key}", timezone_id=TIMEZONE, **PHONE)

    paint(page, "10:00")

    person = requests.get(event.api, timeout=30).json()["people"][0]
    assert (person["name"], person["unconfirmed"]) == ("Ben", False)


@pytest.mark.parametrize(
    "case",
    [
        (TIMEZONE, "en-GB", "18:30", "20:00", ["18:30", "19:00", ":30"]),
        (TIMEZONE, "en-US", "18:45", "19:30", ["6:45 PM", "7 PM", ":15"]),
        ("Asia/Kolkata", "en-GB", "09:00", "11:00", ["{}:30", "{}:00", ":30", "{}:00"]),
    ],
)
def test_grid_starts_at_the_start_time_of_the_event(open_page: OpenPage, system: System, case: Any) -> None:
    tz_name, locale, start, end, rows = case
    event = Event(system, start=start, end=end)
    event.answer("Ann", start, end)
    page = open_page(event.link, timezone_id=tz_name, locale=locale)
    first = int(at(DAY, start).astimezone(ZoneInfo(tz_name)).hour)
    names = [text.format(first + number - (number > 1)) for number, text in enumerate(rows)]

    heads = page.locator("#answer").get_by_role("rowheader")
    expect(heads).to_have_text(names)
    open_heatmap(page)
    expect(page.locator("#heatmap").get_by_role("rowheader").first).to_have_text(names[0])

    page.get_by_label("Your name", exact=True).fill("Ben")
    heads.first.get_by_role("button").click()
    page.locator("[name=painter-step]").select_option("60")
    expect(heads.first).to_have_text(names[0])
    expect(marked(page)).to_have_count(1)
