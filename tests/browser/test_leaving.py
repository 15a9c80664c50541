"""Both grids store what was entered however their page is left, and an open page says only what is true."""

from datetime import timedelta

import pytest
import requests
from playwright.sync_api import expect

from tests.support.browsers.browser import SWITCH_TAB, TIMEZONE
from tests.support.browsers.event_page import DAY, Event, answer, hour_cell, paint
from tests.support.system.servers import eventually

pytestmark = pytest.mark.extended

HIDE = f"Object.defineProperty(document, 'hidden', {{ value: true, configurable: true }}); {SWITCH_TAB}"
SHOW = f"delete document.hidden; {SWITCH_TAB}"


@pytest.fixture
def poll(system):
    return Event(system)


@pytest.fixture
def dora(open_page, poll):
    page = open_page(poll.link, timezone_id=TIMEZONE)
    page.get_by_label("Your name", exact=True).fill("Dora")
    return page


@pytest.fixture
def week(open_page, system, ann):
    return open_page(system.users + ann.replace("/users/", "/week/"))


def state(page):
    return page.locator("[data-state]")


def week_cell(page, name):
    return page.get_by_role("gridcell", name=name, exact=True)


def fetch_days(system, user):
    intervals = requests.get(f"{system.users}{user}/availability", timeout=30).json()["intervals"]
    return [interval["day"] for interval in intervals]


# My week.


def test_week_is_saved_soon_after_a_stroke(week, system, ann):
    week_cell(week, "Friday 10:00").click()

    expect(state(week)).to_have_text("Saved")
    assert fetch_days(system, ann) == ["monday", "friday"]


def test_hours_that_are_painted_after_a_reload_are_saved_too(week, system, ann):
    stale = week.request.get(week.url).text()  # the reload reaches the server before the save
    week.context.grant_permissions(["local-network-access"])
    week_cell(week, "Tuesday 10:00").click()
    week.route(
        week.url,
        lambda route: (
            route.fulfill(body=stale, content_type="text/html") if route.request.method == "GET" else route.continue_()
        ),
    )
    week.reload()
    week.unroute_all()

    week_cell(week, "Friday 10:00").click()
    week.get_by_role("link", name="Exceptions").click()

    week.wait_for_url("**/dates")
    assert fetch_days(system, ann) == ["monday", "tuesday", "friday"]
    week.get_by_role("link", name="Every week").click()
    week.get_by_role("button", name="Save", exact=True).click()
    expect(week.get_by_text("Your week is saved.")).to_be_visible()


def test_time_zone_is_saved_only_by_save_and_hours_wait_for_it(week, system, ann):
    week.get_by_text("Edit", exact=True).click()
    week.get_by_label("Time zone").select_option("Asia/Seoul")
    week_cell(week, "Friday 10:00").click()
    week.evaluate(HIDE)
    week.evaluate(SHOW)
    expect(state(week)).to_have_text("Not saved yet")

    week.get_by_label("Time zone").select_option(TIMEZONE)

    expect(state(week)).to_have_text("Saved")
    assert requests.get(system.users + ann, timeout=30).json()["timezone"] == TIMEZONE
    assert fetch_days(system, ann) == ["monday", "friday"]


def test_hours_are_not_saved_in_a_time_zone_that_was_chosen_elsewhere(week, system, ann):
    requests.patch(system.users + ann, json={"timezone": "Asia/Tokyo"}, timeout=30).raise_for_status()

    week_cell(week, "Friday 10:00").click()

    expect(state(week)).to_contain_text("Press Save to compare.")
    assert fetch_days(system, ann) == ["monday"]


# A poll.


def test_last_tap_is_saved_before_another_form_is_sent(dora, poll):
    paint(dora, "10:00")
    switch = dora.get_by_role("button", name="Answer as someone else")
    switch.wait_for()

    hour_cell(dora, "12:00").click()
    switch.click()

    expect(dora.get_by_role("button", name="I’m Dora")).to_be_visible()
    assert poll.hours("Dora") == ["10:00-11:00", "12:00-13:00"]
    expect(dora.locator("[data-cell=free]")).to_have_count(0)


def test_leaving_asks_if_the_save_has_failed(dora, poll):
    dora.route(poll.link, lambda route: route.abort() if route.request.method == "POST" else route.continue_())
    hour_cell(dora, "10:00").click()

    with dora.expect_event("dialog") as asked:
        dora.once("dialog", lambda dialog: dialog.dismiss())
        dora.get_by_role("link", name="W2Meet").click()

    assert asked.value.message == "Your changes aren’t saved yet. Discard them?"
    dora.unroute_all()
    dora.get_by_role("link", name="W2Meet").click()
    dora.wait_for_url("**/start")
    assert poll.hours("Dora") == ["10:00-11:00"]


@pytest.mark.parametrize("days", [{}, {"dates": None, "weekdays": ["monday"]}], ids=["dates", "weekdays"])
def test_marks_without_a_name_move_to_the_other_time_zone(open_page, system, days):
    poll = Event(system, timezone="UTC", **days)
    page = open_page(poll.link, timezone_id="Asia/Colombo")
    page.get_by_role("gridcell", name="16:30").click()

    page.get_by_role("link", name="Show UTC time").click()

    expect(page.get_by_role("link", name="Show Asia/Colombo time")).to_be_visible()
    expect(state(page)).to_have_text("Write your name.")
    page.get_by_label("Your name", exact=True).fill("Dora")
    page.get_by_role("link", name="W2Meet").click()
    page.wait_for_url("**/start")
    assert poll.hours("Dora") == ["11:00-11:30"]


def test_unmarking_the_last_hour_is_saved(dora, poll):
    paint(dora, "10:00")

    paint(dora, "10:00")

    assert (poll.participant_names, poll.hours("Dora")) == (["Dora"], [])


def test_answer_that_was_removed_elsewhere_is_not_called_saved(dora, poll):
    answer(dora, "Dora", "10:00")
    paint(dora, "11:00")

    poll.call("DELETE", "/people/Dora")
    dora.evaluate(SWITCH_TAB)

    expect(dora.locator("[data-cell=free]")).to_have_count(0)
    expect(state(dora)).to_be_empty()
    expect(dora.get_by_text("Saved.", exact=True)).to_be_hidden()


def test_mark_that_a_scheduled_poll_has_rejected_waits_for_her(dora, poll):
    paint(dora, "10:00")
    poll.schedule("10:00", "11:00")
    hour_cell(dora, "12:00").click()
    expect(state(dora)).to_contain_text("Your answer was not saved.")
    poll.call("DELETE", "/slot")
    posts = []
    dora.on("request", lambda request: request.method == "POST" and "/event/" in request.url and posts.append(request))
    dora.on("dialog", lambda dialog: dialog.accept())

    dora.evaluate(HIDE)
    dora.reload()

    expect(state(dora)).to_have_text("Not saved yet")
    dora.evaluate(HIDE)
    assert (posts, poll.hours("Dora")) == ([], ["10:00-11:00"])
    dora.evaluate(SHOW)
    dora.get_by_role("button", name="Save", exact=True).click()
    eventually(lambda: poll.hours("Dora") == ["10:00-11:00", "12:00-13:00"], "her save")


def test_new_grid_opens_on_the_week_of_her_last_mark(open_page, system):
    days = [DAY + timedelta(days=number) for number in range(21)]
    poll = Event(system, dates=list(map(str, days)))
    page = open_page(poll.link, timezone_id=TIMEZONE)
    page.get_by_label("Your name", exact=True).fill("Dora")
    for step, day in [("Later days", 7), ("Later days", 14), ("Earlier days", 8)]:
        page.get_by_role("button", name=step).first.click()
        hour_cell(page, "10:00", days[day]).click()
    poll.call("PATCH", end="18:00")
    page.evaluate(SWITCH_TAB)

    page.get_by_role("button", name="Show the new hours").click()

    expect(hour_cell(page, "17:00", days[8])).to_be_visible()
    expect(hour_cell(page, "10:00", days[8])).to_have_attribute("aria-selected", "true")


# News of the outcome.


def test_new_time_is_shown_although_the_guest_has_just_used_a_link(open_page, poll):
    poll.schedule("10:00", "11:00")
    page = open_page(poll.link, timezone_id="UTC")
    download = page.get_by_role("link", name="Add to my calendar")
    with page.expect_download():
        download.click()

    poll.schedule("13:00", "14:00")
    page.evaluate(SWITCH_TAB)

    expect(page.locator(".agreed")).to_contain_text("13:00 to 14:00")
    expect(download).to_be_focused()


def test_canceled_time_is_reported_with_a_way_to_the_grid(open_page, poll):
    poll.schedule("10:00", "11:00")
    page = open_page(poll.link, timezone_id=TIMEZONE)
    canceled = page.get_by_text("The scheduled time was canceled.")

    for is_scheduled in (False, True, False):
        poll.schedule("11:00", "12:00") if is_scheduled else poll.call("DELETE", "/slot")
        page.evaluate(SWITCH_TAB)
        expect(canceled).to_be_visible(visible=not is_scheduled)

    page.get_by_role("button", name="Mark when you’re free").click()
    expect(hour_cell(page, "10:00")).to_be_visible()


def test_deleted_poll_is_no_longer_scheduled(open_page, poll):
    poll.schedule("10:00", "11:00")
    page = open_page(poll.link, timezone_id=TIMEZONE)
    expect(page.locator(".agreed")).to_be_visible()

    poll.call("DELETE")
    page.evaluate(SWITCH_TAB)

    expect(page.get_by_role("heading", level=1)).to_have_text("This meeting was canceled")
    expect(page.get_by_text("Scheduled:")).to_have_count(0)
