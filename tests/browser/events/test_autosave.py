"""Autosave on the event page, including closed tabs, failed requests and concurrent changes."""

import re
from datetime import timedelta

import pytest
import requests
from playwright.sync_api import Locator, Page, Route, expect

from tests.support.browsers.browser import SWITCH_TAB, TIMEZONE, OpenPage, get_center
from tests.support.browsers.event_page import DAY, Event, hour_cell, open_heatmap, paint, save, stop_updates
from tests.support.system.servers import System, eventually

pytestmark = pytest.mark.extended


@pytest.fixture
def event(system: System) -> Event:
    """A lunch on one day."""
    return Event(system)


@pytest.fixture
def page(open_page: OpenPage, event: Event) -> Page:
    """The event, opened by Ben, who has entered his name."""
    page = open_page(event.link, timezone_id=TIMEZONE)
    name(page).fill("Ben")
    return page


def name(page: Page) -> Locator:
    return page.get_by_label("Your name", exact=True)


def state(page: Page) -> Locator:
    return page.locator("[data-state]")


def test_autosave_updates_the_page_without_a_reload(page: Page, event: Event) -> None:
    position = get_center(hour_cell(page, "12:00"))
    paint(page, "10:00", "12:00")

    expect(page.get_by_role("button", name="Remove my answer")).to_be_visible()
    assert get_center(hour_cell(page, "12:00")) == position
    expect(page.locator("summary", has_text="Your personal link")).to_be_visible()
    expect(page.locator("#best li").first).to_contain_text("Ben can come")
    page.get_by_role("button", name="Undo").click()
    expect(state(page)).to_have_text("Saved")
    assert event.hours("Ben") == ["10:00-11:00"]


def test_name_is_not_saved_while_it_is_being_typed(open_page: OpenPage, event: Event) -> None:
    page = open_page(event.link, timezone_id=TIMEZONE)
    hour_cell(page, "10:00").click()
    expect(state(page)).to_have_text("Write your name.")
    name(page).press_sequentially("Be")
    expect(state(page)).to_have_text("Not saved yet")
    page.evaluate(SWITCH_TAB)
    name(page).press_sequentially("n")

    name(page).blur()
    expect(state(page)).to_have_text("Saved")
    name(page).press_sequentially("jamin")
    page.close()

    assert event.participant_names == ["Ben"]


def test_closing_the_tab_saves_the_last_stroke(page: Page, event: Event) -> None:
    hour_cell(page, "10:00").click()

    page.close()

    eventually(lambda: event.hours("Ben") == ["10:00-11:00"], "the answer")


def test_change_to_a_large_answer_fits_the_keepalive_limit(open_page: OpenPage, system: System) -> None:
    days = [str(DAY + timedelta(days=number)) for number in range(60)]
    event = Event(system, dates=days, start="00:00", end="24:00")
    page = open_page(event.link, timezone_id=TIMEZONE)
    sent: list[str] = []
    page.on("request", lambda request: sent.append(request.post_data) if request.method == "POST" else None)
    name(page).fill("Ben")
    page.get_by_label("If needed").check()
    page.get_by_role("button", name="Select all").click()
    expect(state(page)).to_have_text("Saved")

    paint(page, "10:00", "12:00")

    assert max(map(len, sent)) < 60_000
    assert event.hours("Ben")[:4] == ["00:00-10:00", "11:00-12:00", "13:00-24:00", "00:00-24:00"]


def test_following_a_link_saves_the_last_stroke_without_a_prompt(page: Page, event: Event) -> None:
    page.on("dialog", lambda dialog: pytest.fail(dialog.type))
    hour_cell(page, "10:00").click()

    page.get_by_role("link", name="W2Meet").click()

    page.wait_for_url("**/start")
    assert event.hours("Ben") == ["10:00-11:00"]
    page.go_back()
    expect(hour_cell(page, "10:00")).to_have_attribute("aria-selected", "true")
    paint(page, "12:00")
    assert event.hours("Ben") == ["10:00-11:00", "12:00-13:00"]


def test_draft_without_a_name_survives_another_address(open_page: OpenPage, event: Event) -> None:
    page = open_page(event.link, timezone_id=TIMEZONE)
    page.on("dialog", lambda dialog: dialog.accept())
    page.get_by_label("Time steps").select_option("30 min")
    hour_cell(page, "10:30").click()

    page.goto(event.link.partition("/event/")[0] + "/start")
    page.goto(event.link)

    expect(state(page)).to_have_text("Write your name.")
    name(page).fill("Ben")
    name(page).blur()
    expect(state(page)).to_have_text("Saved")
    page.reload()
    expect(state(page)).to_be_empty()
    assert event.hours("Ben") == ["10:30-11:00"]


def test_draft_belongs_to_one_participant(open_page: OpenPage, event: Event) -> None:
    event.answer("Ann", "12:00", "13:00")
    page = open_page(event.organizer_link, timezone_id=TIMEZONE)
    page.on("dialog", lambda dialog: dialog.accept())
    page.get_by_text("Add my availability").click()
    hour_cell(page, "10:00").click()

    page.goto(f"{event.link}?person=Ann")
    expect(hour_cell(page, "12:00")).to_have_attribute("aria-selected", "true")
    expect(page.locator("[data-cell=free]")).to_have_count(1)

    page.goto(event.link)
    expect(hour_cell(page, "10:00")).to_have_attribute("aria-selected", "true")


def test_strokes_survive_a_lost_http_response_and_an_overloaded_server(page: Page, event: Event) -> None:
    handlers = [
        lambda route: route.fetch() and route.abort(),
        lambda route: route.fulfill(status=429, headers={"Retry-After": "7"}, body=""),
    ]

    def handle(route: Route) -> None:
        if route.request.method == "POST" and handlers:
            handlers.pop(0)(route)
        else:
            route.continue_()

    page.route(event.link, handle)
    page.clock.install()
    page.clock.pause_at("2100-01-01")
    hour_cell(page, "10:00").click()
    hour_cell(page, "12:00").click()
    page.clock.run_for(2_000)
    expect(state(page)).to_have_text("Not saved yet")
    assert event.hours("Ben") == ["10:00-11:00", "12:00-13:00"]  # which the page cannot know
    hour_cell(page, "10:00").click()
    page.clock.run_for(2_000)
    expect(state(page)).to_have_text("Not saved yet")

    page.clock.run_for(7_000)
    expect(state(page)).to_have_text("Saved")

    assert event.participant_names == ["Ben"]
    assert event.hours("Ben") == ["12:00-13:00"]


def test_changes_from_two_tabs_are_merged(page: Page, event: Event) -> None:
    tab = page.context.new_page()
    tab.goto(event.link)
    paint(page, "10:00", "11:00")
    name(tab).fill("Ben")
    paint(tab, "14:00")
    expect(hour_cell(tab, "11:00")).to_have_attribute("aria-selected", "true")

    paint(page, "11:00")

    assert event.hours("Ben") == ["10:00-11:00", "14:00-15:00"]
    expect(hour_cell(page, "14:00")).to_have_attribute("aria-selected", "true")


def test_tab_keeps_its_participant_when_another_answers_in_the_same_browser(page: Page, event: Event) -> None:
    paint(page, "10:00")
    tab = page.context.new_page()
    tab.goto(event.link)
    tab.get_by_role("button", name="Answer as someone else").click()
    name(tab).fill("Carl")
    paint(tab, "14:00")

    page.evaluate(SWITCH_TAB)
    expect(page.locator("#people")).to_contain_text("Carl")
    expect(name(page)).to_have_value("Ben")
    paint(page, "11:00")

    assert event.participant_names == ["Ben", "Carl"]
    assert event.hours("Ben") == ["10:00-12:00"]
    assert event.hours("Carl") == ["14:00-15:00"]


def test_tab_of_a_removed_participant_is_cleared_and_never_switches_to_another(page: Page, event: Event) -> None:
    paint(page, "10:00")
    second, tab = (page.context.new_page() for _ in range(2))
    second.goto(event.link)
    tab.goto(event.link)
    tab.get_by_role("button", name="Answer as someone else").click()
    name(tab).fill("Carl")
    paint(tab, "14:00")
    for _ in range(2):  # the second click confirms
        second.get_by_role("button", name="Remove my answer").click()
    expect(second.locator("#people")).not_to_contain_text("Ben")

    for other in ("Dan", "Eva"):  # each one makes the page refresh
        event.answer(other, "12:00", "13:00")
        page.evaluate(SWITCH_TAB)
        expect(page.locator("#people")).to_contain_text(other)
        expect(hour_cell(page, "10:00")).to_have_attribute("aria-selected", "false")
        expect(name(page)).to_have_value("")
    expect(hour_cell(page, "14:00")).to_have_attribute("aria-selected", "false")
    name(page).fill("Ben")
    paint(page, "11:00")

    assert event.participant_names == ["Ben", "Carl", "Dan", "Eva"]
    assert event.hours("Carl") == ["14:00-15:00"]
    assert event.hours("Ben") == ["11:00-12:00"]
    for open_tab, person in ((tab, "Carl"), (page, "Ben")):
        open_tab.evaluate(SWITCH_TAB)
        expect(open_tab.locator("#people")).to_contain_text("Ben")
        expect(name(open_tab)).to_have_value(person)


def test_reload_during_a_pending_save_shows_the_new_hours(page: Page, event: Event) -> None:
    """The page is reloaded right after a stroke, while the server is still saving it."""
    before = page.request.get(event.link).text()
    page.context.grant_permissions(
        ["local-network-access"]
    )  # Chromium treats a response that the test fulfills as cross-origin
    page.route(
        event.link,
        lambda route: (
            route.fulfill(body=before, content_type="text/html") if route.request.method == "GET" else route.continue_()
        ),
    )
    hour_cell(page, "10:00").click()

    page.reload()

    expect(name(page)).to_have_value("Ben")
    expect(hour_cell(page, "10:00")).to_have_attribute("aria-selected", "true")
    expect(state(page)).to_have_text("Saved")
    assert event.participant_names == ["Ben"]


def test_saved_message_counts_the_unseen_days(open_page: OpenPage, system: System) -> None:
    days = [str(DAY + timedelta(days=number)) for number in range(20)]
    event = Event(system, dates=days)
    page = open_page(event.link, timezone_id=TIMEZONE, viewport={"width": 390, "height": 664})
    name(page).fill("Ben")
    hour_cell(page, "10:00").click()
    expect(state(page)).to_have_text(re.compile(r"Saved\. More days above: 1\d "))


def test_script_load_failure_is_reported_in_place_of_the_results(open_page: OpenPage, event: Event) -> None:
    event.answer("Ben", "09:00", "10:00")
    page = open_page("about:blank", timezone_id=TIMEZONE)
    page.route("**/event-heatmap.js", lambda route: route.abort())
    page.goto(event.link)
    expect(page.locator("#best").get_by_text("This can’t be loaded right now.")).to_be_visible(timeout=30_000)
    open_heatmap(page)
    expect(page.locator("#heatmap").get_by_text("This can’t be loaded right now.")).to_be_visible(timeout=30_000)


def test_autosave_error_is_shown_next_to_the_save_button(page: Page, event: Event) -> None:
    event.answer("ben", "09:00", "12:00")
    hour_cell(page, "15:00").click()
    expect(page.locator("[data-taken]")).to_contain_text("ben has answered already")
    expect(state(page)).to_have_text("Not saved yet")
    expect(page.locator("#people")).to_contain_text("ben")
    cookies = page.context.cookies()
    page.context.clear_cookies()
    name(page).fill("Ben B.")
    hour_cell(page, "14:00").click()
    expect(state(page)).to_contain_text("Allow cookies for this site")
    page.context.add_cookies(cookies)
    event.schedule("11:00", "12:00")

    hour_cell(page, "13:00").click()

    expect(state(page)).to_contain_text("A time was scheduled meanwhile. Your answer was not saved.")
    expect(page.locator(".agreed")).to_be_visible()
    expect(hour_cell(page, "15:00")).to_have_attribute("aria-selected", "true")
    assert event.participant_names == ["ben"]


def test_added_day_appears_on_an_open_page(page: Page, event: Event) -> None:
    paint(page, "10:00")
    days = [str(DAY), str(DAY + timedelta(days=1))]
    headers = {"Authorization": f"Bearer {event.key}"}
    assert requests.patch(event.api, json={"dates": days}, headers=headers, timeout=30).ok

    page.evaluate(SWITCH_TAB)
    page.get_by_role("button", name="Show the new hours").click()

    expect(hour_cell(page, "10:00", DAY + timedelta(days=1))).to_be_visible()
    expect(hour_cell(page, "10:00")).to_have_attribute("aria-selected", "true")


def test_answer_entered_by_the_organizer_is_autosaved(open_page: OpenPage, event: Event) -> None:
    event.answer("Ben", "09:00", "11:00")
    page = open_page(event.organizer_link, timezone_id=TIMEZONE)
    page.on("dialog", lambda dialog: dialog.accept())
    page.get_by_role("link", name="Answer for someone else").click()
    page.get_by_label("Name", exact=True).fill("Cleo")
    hour_cell(page, "10:00").click()
    expect(state(page)).to_have_text("Saved")
    expect(page).to_have_url(f"{event.link}?person=Cleo")

    page.goto(f"{event.link}?person=Ben")
    page.get_by_label("Name", exact=True).fill("Bea")
    page.get_by_role("heading", level=1).click()
    page.get_by_role("button", name="Yes, change the name").click()
    expect(page.get_by_text("The answer of Bea is saved.")).to_be_visible()
    paint(page, "10:00")
    page.reload()
    paint(page, "09:00", "12:00")

    assert event.participant_names == ["Bea", "Cleo"]
    assert event.hours("Bea") == ["12:00-13:00"]


def test_enter_in_the_name_field_does_not_submit_an_empty_answer(open_page: OpenPage, event: Event) -> None:
    """On a phone, the Go key should only close the keyboard."""
    page = open_page(event.link, timezone_id=TIMEZONE)
    name = page.get_by_label("Your name", exact=True)
    name.fill("Ben")
    name.press("Enter")
    expect(name).not_to_be_focused()
    hour_cell(page, "10:00").click()

    expect(state(page)).to_have_text("Saved")
    expect(page).to_have_url(event.link)
    assert event.hours("Ben") == ["10:00-11:00"]


def test_name_conflict_on_a_second_device_asks_for_the_personal_link(page: Page, event: Event) -> None:
    key = event.answer("Ben", "09:00", "10:00")
    name(page).fill("ben")
    hour_cell(page, "15:00").click()
    field = page.locator("#answer").get_by_label("your personal link is at the end of this page")
    expect(field).to_be_in_viewport()

    field.fill(f"{event.link}#{key}")
    field.press("Enter")

    expect(name(page)).to_have_value("ben")
    expect(state(page)).to_have_text("Saved")
    assert event.participant_names == ["ben"]
    assert event.hours("ben") == ["09:00-10:00", "15:00-16:00"]


def test_organizer_who_enters_a_namesake_replaces_nobody(open_page: OpenPage, event: Event) -> None:
    event.answer("Ben", "09:00", "11:00")
    page = open_page(event.organizer_link, timezone_id=TIMEZONE)
    page.on("dialog", lambda dialog: dialog.accept())
    add_link, other_name = page.get_by_role("link", name="Answer for someone else"), page.locator("#id_name")
    add_link.click()
    page.wait_for_url("**?person=")
    other_name.fill("Dora")
    hour_cell(page, "10:00").click()
    page.get_by_role("link", name="Back to the poll").click()  # before the autosave
    eventually(lambda: event.hours("Dora"), "the first answer")

    add_link.click()
    page.wait_for_url("**?person=")
    expect(other_name).to_be_empty()
    other_name.fill("Dora")
    hour_cell(page, "12:00").click()
    notice = page.locator("[data-taken]")
    expect(notice).to_contain_text("Dora has answered already. If this is someone else, add an initial.")
    notice.get_by_role("link", name="Edit Dora").click()
    expect(hour_cell(page, "10:00")).to_have_attribute("aria-selected", "true")

    page.goto(event.link)
    add_link.click()
    page.wait_for_url("**?person=")
    other_name.fill("Dora B.")
    paint(page, "13:00")
    assert (event.hours("Dora"), event.hours("Dora B.")) == (["10:00-11:00"], ["13:00-14:00"])


@pytest.mark.parametrize("goes_on_by", ["button", "tap"])
def test_tap_after_the_answer_was_removed_saves_nothing_until_the_visitor_goes_on(
    page: Page, event: Event, goes_on_by: str
) -> None:
    stop_updates(page, event)
    paint(page, "10:00", "11:00")
    event.call("DELETE", "/people/Ben")

    hour_cell(page, "12:00").click()

    expect(state(page)).to_contain_text("This answer was removed meanwhile. Save it to answer again.")
    assert event.participant_names == []
    if goes_on_by == "button":
        save(page)
        assert event.hours("Ben") == ["10:00-13:00"]
    else:
        paint(page, "13:00")
        assert event.hours("Ben") == ["10:00-14:00"]
