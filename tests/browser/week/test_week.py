"""The page "My week": painting the grid by mouse, touch and keyboard."""

import re
from typing import Any

import pytest
import requests
from playwright.sync_api import Browser, Locator, Page, expect

from tests.support.browsers.accessibility import assert_accessible
from tests.support.browsers.browser import PHONE, SWITCH_TAB, OpenPage, Touchscreen, get_center, weekly_interval
from tests.support.system.servers import Service, System, eventually

NINE_TO_TWELVE = {"day": "monday", "start": "09:00", "end": "12:00"}
SUNDAY_AT_TEN = {"day": "sunday", "start": "10:00", "end": "11:00"}


@pytest.fixture
def week(system: System, ann: str) -> str:
    """The URL of Ann's week."""
    return system.users + ann.replace("/users/", "/week/")


@pytest.fixture
def fetch_intervals(system: System, ann: str) -> Any:
    """Fetch Ann's weekly availability from the API."""
    return lambda: requests.get(f"{system.users}{ann}/availability", timeout=30).json()["intervals"]


def hour(page: Page, name: str) -> Locator:
    """Return the cell of an hour such as `Monday 09:00`."""
    return page.get_by_role("gridcell", name=name, exact=True)


def selected(page: Page) -> Locator:
    return page.locator("#week td[aria-selected=true]")


def drag(page: Page, *names: str) -> None:
    """Press the mouse on the first hour, move it over the others, and release it."""
    hour(page, names[0]).scroll_into_view_if_needed()
    for number, name in enumerate(names):
        page.mouse.move(*get_center(hour(page, name)), steps=3)
        if number == 0:
            page.mouse.down()
    page.mouse.up()


def save(page: Page) -> None:
    page.get_by_role("button", name="Save", exact=True).click()
    expect(page.locator("#saved")).to_be_visible()
    expect(page.locator("[data-state]")).to_have_text("")


@pytest.mark.extended
def test_hours_painted_with_the_mouse_are_saved(week: str, open_page: OpenPage, fetch_intervals: Any) -> None:
    page = open_page(week)

    drag(page, "Wednesday 08:00", "Thursday 09:00", "Friday 10:00")
    drag(page, "Monday 09:00", "Monday 11:00", "Monday 10:00")
    hour(page, "Sunday 21:00").click()
    save(page)

    assert fetch_intervals() == [
        weekly_interval("monday", "11:00", "12:00"),
        *(weekly_interval(day, "08:00", "11:00") for day in ("wednesday", "thursday", "friday")),
        weekly_interval("sunday", "21:00", "22:00"),
    ]
    assert_accessible(page)


@pytest.mark.extended
def test_half_hours_and_quarters_can_be_painted(week: str, open_page: OpenPage, fetch_intervals: Any) -> None:
    page = open_page(week)

    page.get_by_label("Time steps").select_option("30 min")
    drag(page, "Tuesday 08:30", "Tuesday 10:00")
    page.get_by_label("Time steps").select_option("15 min")
    hour(page, "Monday 11:45").click()
    save(page)

    assert fetch_intervals() == [
        weekly_interval("monday", "09:00", "11:45"),
        weekly_interval("tuesday", "08:30", "10:30"),
    ]
    # The page opens with the largest step that shows all boundaries.
    expect(hour(page, "Monday 11:45")).to_have_attribute("aria-selected", "false")
    page.get_by_label("Time steps").select_option("60 min")
    expect(hour(page, "Monday 11:00, in part")).to_be_visible()


@pytest.mark.extended
def test_headings_select_whole_days_and_hours(week: str, open_page: OpenPage) -> None:
    page = open_page(week)

    page.get_by_role("button", name="Mon", exact=True).click()
    expect(selected(page)).to_have_count(15)  # the visible hours, 7 to 22
    page.get_by_role("button", name="09:00", exact=True).click()
    expect(selected(page)).to_have_count(15 + 6)
    page.get_by_role("button", name="Clear").click()
    expect(selected(page)).to_have_count(0)
    page.get_by_role("button", name="Mon\N{EN DASH}Fri, 9\N{EN DASH}17").click()
    expect(selected(page)).to_have_count(40)


@pytest.mark.extended
def test_early_and_late_hours_are_collapsed_until_used(week: str, open_page: OpenPage, fetch_intervals: Any) -> None:
    page = open_page(week)
    expect(hour(page, "Monday 06:00")).to_have_count(0)

    page.get_by_role("button", name="Earlier hours").click()
    page.get_by_role("button", name="Later hours").click()
    hour(page, "Monday 05:00").click()
    hour(page, "Monday 23:00").click()
    save(page)

    expect(hour(page, "Monday 05:00")).to_be_visible()
    expect(hour(page, "Monday 04:00")).to_have_count(0)
    assert fetch_intervals() == [
        weekly_interval("monday", "05:00", "06:00"),
        NINE_TO_TWELVE,
        weekly_interval("monday", "23:00", "24:00"),
    ]


@pytest.mark.extended
def test_strokes_are_undone_one_by_one(week: str, open_page: OpenPage) -> None:
    page = open_page(week)
    undo = page.get_by_role("button", name="Undo")
    expect(undo).to_be_disabled()

    drag(page, "Tuesday 08:00", "Wednesday 09:00")
    hour(page, "Monday 09:00").focus()
    page.keyboard.press("Space")
    expect(selected(page)).to_have_count(2 + 4)

    page.keyboard.press("Control+z")
    expect(selected(page)).to_have_count(3 + 4)
    undo.click()
    expect(selected(page)).to_have_count(3)
    expect(page.locator("[data-state]")).to_have_text("")
    expect(undo).to_be_disabled()


@pytest.mark.extended
def test_hours_can_be_painted_with_the_keyboard(week: str, open_page: OpenPage, fetch_intervals: Any) -> None:
    page = open_page(week)
    page.get_by_role("button", name="Earlier hours").focus()

    for key in ("Tab", "ArrowRight", "ArrowDown", "Space"):
        page.keyboard.press(key)
    page.keyboard.down("Shift")
    for key in ("ArrowDown", "ArrowRight"):
        page.keyboard.press(key)
    page.keyboard.up("Shift")
    page.get_by_role("button", name="Save", exact=True).press("Enter")
    expect(page.locator("#saved")).to_be_focused()

    assert fetch_intervals() == [
        NINE_TO_TWELVE,
        weekly_interval("tuesday", "10:00", "12:00"),
        weekly_interval("wednesday", "10:00", "12:00"),
    ]


@pytest.mark.extended
def test_saving_offline_keeps_the_hours(week: str, open_page: OpenPage, fetch_intervals: Any) -> None:
    page = open_page(week)
    hour(page, "Tuesday 13:00").click()
    page.context.set_offline(True)
    page.get_by_role("button", name="Save").click()
    expect(page.get_by_role("alert")).to_contain_text("This may not be saved yet.")

    page.context.set_offline(False)
    page.get_by_role("button", name="Save").click()

    expect(page.get_by_text("Your week is saved.")).to_be_visible()
    assert weekly_interval("tuesday", "13:00", "14:00") in fetch_intervals()


@pytest.mark.extended
def test_swipe_scrolls_and_explains_how_to_paint(week: str, open_page: OpenPage) -> None:
    page = open_page(week, **PHONE)
    page.clock.install()
    page.clock.pause_at("2030-01-01")
    fingers = Touchscreen(page)
    expect(page.locator("[data-how]")).to_have_text("Press and hold, then drag to paint.")

    fingers.put(get_center(hour(page, "Wednesday 09:00")))
    fingers.move(0, -300)
    fingers.lift()

    page.wait_for_function("scrollY >= 150")
    expect(selected(page)).to_have_count(3)


@pytest.mark.extended
@pytest.mark.parametrize("gesture", ["tap", "sideways", "press and hold", "Paint"])
def test_hours_can_be_painted_by_touch(week: str, open_page: OpenPage, gesture: str) -> None:
    page = open_page(week, **PHONE | {"viewport": {"width": 390, "height": 560}})  # too short for the whole table
    fingers = Touchscreen(page)
    start = hour(page, "Tuesday 13:00")
    start.evaluate("cell => cell.scrollIntoView({ block: 'center' })")
    (x, y), (right, down) = get_center(start), get_center(hour(page, "Thursday 15:00"))
    if gesture == "Paint":
        page.get_by_role("button", name="Paint", exact=True).tap()
        page.evaluate("() => new Promise(done => requestAnimationFrame(() => requestAnimationFrame(done)))")

    fingers.put((x, y))
    if gesture == "sideways":
        fingers.move(right - x, 0)
        fingers.move(0, down - y)
    elif gesture != "tap":
        expect(start).to_have_attribute("aria-selected", "true")
        fingers.move(right - x, down - y)
    fingers.lift()

    expect(selected(page)).to_have_count(3 + (1 if gesture == "tap" else 9))


@pytest.mark.extended
@pytest.mark.parametrize("is_touch", [True, False])
def test_dragging_to_the_edge_scrolls_the_table(week: str, open_page: OpenPage, is_touch: bool) -> None:
    size = {"viewport": {"width": 390 if is_touch else 1280, "height": 500}}
    page = open_page(week, **PHONE | size if is_touch else size)
    page.locator("#week thead").scroll_into_view_if_needed()
    start = hour(page, "Tuesday 08:00")
    start.scroll_into_view_if_needed()
    x, y = get_center(start)
    bar = page.locator(".painter-bar")
    expect(bar).to_be_in_viewport()
    edge = bar.bounding_box()
    assert edge
    if is_touch:
        fingers = Touchscreen(page)
        fingers.put((x, y))
        expect(start).to_have_attribute("aria-selected", "true")
        fingers.move(0, edge["y"] - 5 - y)
        expect(hour(page, "Tuesday 21:00")).to_have_attribute("aria-selected", "true")
        fingers.lift()
    else:
        page.mouse.move(x, y)
        page.mouse.down()
        page.mouse.move(x, edge["y"] + 30, steps=5)
        expect(hour(page, "Tuesday 21:00")).to_have_attribute("aria-selected", "true")
        page.mouse.up()

    expect(hour(page, "Wednesday 10:00")).to_have_attribute("aria-selected", "false")
    expect(start).to_have_attribute("aria-selected", "true")


@pytest.mark.extended
def test_leaving_warns_only_about_an_unsaved_name(week: str, open_page: OpenPage, fetch_intervals: Any) -> None:
    page = open_page(week)
    prompts: list[str] = []

    def stay(dialog: Any) -> None:
        prompts.append(dialog.type)
        dialog.dismiss()

    page.on("dialog", stay)
    hour(page, "Sunday 10:00").click()
    page.get_by_role("link", name="W2Meet").click()
    page.wait_for_url("**/start")
    eventually(lambda: fetch_intervals() == [NINE_TO_TWELVE, SUNDAY_AT_TEN], "the hours of the page that was left")
    assert prompts == []

    page.goto(week)
    page.get_by_text("Edit", exact=True).click()
    page.get_by_label("Name").fill("Carl")
    with page.expect_event("dialog"):
        page.get_by_role("link", name="W2Meet").click(no_wait_after=True)
    assert prompts == ["confirm"]


@pytest.mark.extended
def test_hiding_the_page_saves_painted_hours(week: str, open_page: OpenPage, fetch_intervals: Any) -> None:
    """Phones do not warn before leaving a page."""
    page = open_page(week, **PHONE)
    page.clock.install()
    page.clock.pause_at("2100-01-01")
    hour(page, "Sunday 10:00").tap()

    hide(page)

    expect(page.locator("[data-state]")).to_have_text("Saved")
    assert fetch_intervals() == [NINE_TO_TWELVE, SUNDAY_AT_TEN]


@pytest.mark.extended
def test_hours_painted_offline_are_restored_on_the_next_visit(
    system: System, ann: str, bob: str, browser: Browser, fetch_intervals: Any
) -> None:
    with Service("user-service", REDIS_URL=system.redis_url, WEB_CONCURRENCY="1") as server:
        week = f"{server.url}{ann.replace('/users/', '/week/')}"
        page = browser.new_page(locale="en-GB", **PHONE)
        page.on("dialog", lambda dialog: dialog.accept())  # a phone does not warn
        page.goto(week)
        hour(page, "Sunday 10:00").tap()
        server.stop()
        page.evaluate("location.assign('/start')")
        expect(page).to_have_url(re.compile("chrome-error"))
        server.start().wait_until_ready()
        page.goto(f"{server.url}/week/{bob}")
        expect(page.locator("[data-state]")).to_have_text("")
        page.goto(week)

        expect(hour(page, "Sunday 10:00")).to_have_attribute("aria-selected", "true")
        save(page)
        assert fetch_intervals() == [NINE_TO_TWELVE, SUNDAY_AT_TEN]
        for url in (f"{server.url}/start", week):
            page.goto(url)
        expect(page.locator("[data-state]")).to_have_text("")
        page.close()


def hide(page: Page, is_hidden: str = "true") -> None:
    """Simulate that the page's tab becomes hidden, or visible again."""
    page.evaluate(f"Object.defineProperty(document, 'hidden', {{ value: {is_hidden}, configurable: true }})")
    page.evaluate(SWITCH_TAB)


@pytest.mark.extended
@pytest.mark.parametrize("is_reloaded", [False, True])
def test_autosave_can_be_undone(week: str, open_page: OpenPage, fetch_intervals: Any, is_reloaded: bool) -> None:
    """On a shared tablet, Carl marks his hours in Ann's week, and opens another app."""
    page = open_page(week, **PHONE)
    page.get_by_role("button", name="Clear").tap()
    hour(page, "Sunday 10:00").tap()
    hide(page)
    expect(page.locator("[data-state]")).to_have_text("Saved")
    assert fetch_intervals() == [SUNDAY_AT_TEN]
    hide(page, "false")
    if is_reloaded:  # by a tablet that needed the memory
        page.reload()

    for _ in range(1 if is_reloaded else 2):
        page.get_by_role("button", name="Undo").tap()

    expect(page.locator("[data-state]")).to_have_text("Saved")
    assert fetch_intervals() == [NINE_TO_TWELVE]
    expect(selected(page)).to_have_count(3)


@pytest.mark.extended
def test_renaming_needs_confirmation(
    system: System, ann: str, week: str, open_page: OpenPage, fetch_intervals: Any
) -> None:
    page = open_page(week, **PHONE)
    page.get_by_text("Edit", exact=True).tap()
    page.get_by_label("Name").fill("Carl")
    hour(page, "Sunday 10:00").tap()
    hide(page)
    hide(page, "false")
    page.get_by_label("Name").press("Enter")

    expect(page.get_by_text("Is Ann now called Carl?")).to_be_in_viewport()
    assert_accessible(page)
    page.once("dialog", lambda dialog: dialog.accept())  # undoes the marked hour
    page.get_by_role("link", name="No, I\N{RIGHT SINGLE QUOTATION MARK}m someone else").tap()
    expect(page.get_by_role("heading", name="New here?")).to_be_visible()
    assert fetch_intervals() == [NINE_TO_TWELVE]
    assert requests.get(system.users + ann, timeout=30).json()["name"] == "Ann"


@pytest.mark.extended
def test_switching_users_offers_to_undo_the_marked_hours(week: str, open_page: OpenPage, fetch_intervals: Any) -> None:
    page = open_page(week, **PHONE)
    leave = page.get_by_role("link", name="Not Ann?")
    hour(page, "Sunday 10:00").tap()
    expect(page.locator("[data-state]")).to_have_text("Saved")

    page.once("dialog", lambda dialog: dialog.accept())
    leave.tap()
    expect(page.get_by_role("heading", name="New here?")).to_be_visible()
    page.goto(week)

    expect(selected(page)).to_have_count(3)
    assert fetch_intervals() == [NINE_TO_TWELVE]
    leave.tap()  # nothing is marked, so there is no prompt
    expect(page.get_by_role("heading", name="New here?")).to_be_visible()


@pytest.mark.extended
def test_concurrent_change_of_a_setting_shows_both_weeks(
    system: System, ann: str, week: str, open_page: OpenPage, fetch_intervals: Any
) -> None:
    page = open_page(week, **PHONE)
    requests.patch(system.users + ann, json={"timezone": "Asia/Tokyo"}, timeout=30).raise_for_status()
    hour(page, "Sunday 09:00").tap()
    page.get_by_role("button", name="Save", exact=True).tap()

    expect(page.get_by_role("alert")).to_contain_text("Nothing was saved yet")
    expect(page.get_by_role("row", name="Sunday ≠")).to_contain_text("09:00 to 10:00")
    assert_accessible(page)
    assert fetch_intervals() == [NINE_TO_TWELVE]
    page.get_by_role("button", name="Keep mine").click()

    expect(page.locator("#saved")).to_be_visible()
    assert fetch_intervals() == [NINE_TO_TWELVE, weekly_interval("sunday", "09:00", "10:00")]


@pytest.fixture
def conflict_page(system: System, ann: str, week: str, open_page: OpenPage) -> Page:
    """Ann has painted an hour and pressed Save, after her name was changed elsewhere."""
    page = open_page(week)
    page.on("dialog", lambda dialog: dialog.accept())
    requests.patch(system.users + ann, json={"name": "Anna"}, timeout=30).raise_for_status()
    hour(page, "Sunday 10:00").click()
    page.get_by_role("button", name="Save", exact=True).click()
    expect(page.get_by_role("button", name="Keep mine")).to_be_visible()
    page.wait_for_load_state()
    return page


@pytest.mark.extended
def test_hour_stays_a_draft_if_keep_mine_is_pressed_offline(
    conflict_page: Page, week: str, fetch_intervals: Any
) -> None:
    page = conflict_page
    page.context.set_offline(True)
    page.get_by_role("button", name="Keep mine").click()
    expect(page.get_by_text("The server can’t be reached.")).to_be_visible()
    page.context.set_offline(False)

    page.goto(week)

    expect(hour(page, "Sunday 10:00")).to_have_attribute("aria-selected", "true")
    expect(page.locator("[data-state]")).to_have_text("Not saved yet")
    save(page)
    assert fetch_intervals() == [NINE_TO_TWELVE, SUNDAY_AT_TEN]


@pytest.mark.extended
@pytest.mark.parametrize(("choice", "hour_count"), [("Keep mine", 4), ("Discard mine", 3)])
def test_decision_about_a_conflict_ends_the_draft(conflict_page: Page, choice: str, hour_count: int) -> None:
    conflict_page.get_by_role("button", name=choice).click()

    expect(selected(conflict_page)).to_have_count(hour_count)
    conflict_page.wait_for_load_state()
    expect(conflict_page.locator("[data-state]")).to_have_text("")
    assert "w2meet-draft" not in conflict_page.evaluate("Object.keys(sessionStorage).join()")


@pytest.mark.extended
def test_without_javascript_the_hours_are_checkboxes(week: str, open_page: OpenPage, fetch_intervals: Any) -> None:
    page = open_page(week, java_script_enabled=False)
    expect(page.get_by_role("button", name="Undo")).to_be_hidden()

    page.get_by_label("Monday 11:00").uncheck()
    page.get_by_label("Saturday 00:00").check()
    page.get_by_role("button", name="Save", exact=True).click()
    expect(page.locator("#saved")).to_be_visible()

    assert fetch_intervals() == [
        weekly_interval("monday", "09:00", "11:00"),
        weekly_interval("saturday", "00:00", "01:00"),
    ]


@pytest.mark.extended
def test_name_and_time_zone_are_saved_with_the_week(system: System, ann: str, week: str, open_page: OpenPage) -> None:
    page = open_page(week)
    page.get_by_text("Edit").first.click()
    page.get_by_label("Name").fill("Anna")
    page.get_by_label("Time zone").select_option("Asia/Kathmandu")
    page.get_by_role("button", name="Save", exact=True).click()
    page.get_by_role("button", name="Yes, change the name").click()
    expect(page.locator("#saved")).to_be_visible()

    expect(page.locator("[data-shown-zone]")).to_have_text(["Asia/Kathmandu"] * 2)
    assert requests.get(system.users + ann, timeout=30).json()["name"] == "Anna"
