"""Painted hours are stored without Save, whatever happens to the page meanwhile."""

import re
from datetime import timedelta

import pytest
import requests
from playwright.sync_api import Locator, Page, Route, expect

from tests.browser.conftest import SWITCH_TAB, ZONE, Open, center
from tests.browser.events import DAY, Event, hour, paint
from tests.support.servers import System, eventually

pytestmark = pytest.mark.long


@pytest.fixture
def event(system: System) -> Event:
    """A lunch on one day."""
    return Event(system)


@pytest.fixture
def page(open_page: Open, event: Event) -> Page:
    """The event, opened by Ben, who has written his name."""
    page = open_page(event.link, timezone_id=ZONE)
    name(page).fill("Ben")
    return page


def name(page: Page) -> Locator:
    return page.get_by_label("Your name", exact=True)


def state(page: Page) -> Locator:
    return page.locator("[data-state]")


def test_page_stays_and_shows_what_comes_next(page: Page, event: Event) -> None:
    place = center(hour(page, "12:00"))
    paint(page, "10:00", "12:00")

    expect(page.get_by_role("button", name="Remove my answer")).to_be_visible()
    assert center(hour(page, "12:00")) == place
    expect(page.locator("summary", has_text="Your personal link")).to_be_visible()
    expect(page.locator("#best li").first).to_contain_text("Ben can come")
    page.get_by_role("button", name="Undo").click()
    expect(state(page)).to_have_text("Saved")
    assert event.hours("Ben") == ["10:00-11:00"]


def test_name_is_not_stored_while_it_is_typed(open_page: Open, event: Event) -> None:
    page = open_page(event.link, timezone_id=ZONE)
    hour(page, "10:00").click()
    expect(state(page)).to_have_text("Write your name.")
    name(page).press_sequentially("Be")
    expect(state(page)).to_have_text("Not saved yet")
    page.evaluate(SWITCH_TAB)
    name(page).press_sequentially("n")

    name(page).blur()
    expect(state(page)).to_have_text("Saved")
    name(page).press_sequentially("jamin")
    page.close()

    assert event.people == ["Ben"]


def test_closing_the_tab_after_a_stroke_stores_it(page: Page, event: Event) -> None:
    hour(page, "10:00").click()

    page.close()

    eventually(lambda: event.hours("Ben") == ["10:00-11:00"], "the answer")


def test_change_of_a_large_answer_is_small_enough_for_a_page_that_is_closed(open_page: Open, system: System) -> None:
    days = [str(DAY + timedelta(days=number)) for number in range(60)]
    event = Event(system, dates=days, start="00:00", end="24:00")
    page = open_page(event.link, timezone_id=ZONE)
    sent: list[str] = []
    page.on("request", lambda request: sent.append(request.post_data) if request.method == "POST" else None)
    name(page).fill("Ben")
    page.get_by_label("If needed").check()
    page.get_by_role("button", name="All", exact=True).click()
    expect(state(page)).to_have_text("Saved")

    paint(page, "10:00", "12:00")

    assert max(map(len, sent)) < 60_000
    assert event.hours("Ben")[:4] == ["00:00-10:00", "11:00-12:00", "13:00-24:00", "00:00-24:00"]


def test_following_a_link_after_a_stroke_stores_it_without_a_question(page: Page, event: Event) -> None:
    page.on("dialog", lambda dialog: pytest.fail(dialog.type))
    hour(page, "10:00").click()

    page.get_by_role("link", name="W2Meet").click()

    eventually(lambda: event.hours("Ben") == ["10:00-11:00"], "the answer")
    page.go_back()
    expect(hour(page, "10:00")).to_have_attribute("aria-selected", "true")
    paint(page, "12:00")
    assert event.hours("Ben") == ["10:00-11:00", "12:00-13:00"]


def test_hours_without_a_name_survive_a_link(open_page: Open, event: Event) -> None:
    page = open_page(event.link, timezone_id=ZONE)
    page.on("dialog", lambda dialog: dialog.accept())
    page.get_by_label("Rows of").select_option("30 min")
    hour(page, "10:30").click()

    page.get_by_role("link", name="W2Meet").click()
    page.locator(".event-new").wait_for()
    page.goto(event.link)

    expect(state(page)).to_have_text("Write your name.")
    name(page).fill("Ben")
    name(page).blur()
    expect(state(page)).to_have_text("Saved")
    page.reload()
    expect(state(page)).to_be_empty()
    assert event.hours("Ben") == ["10:30-11:00"]


def test_hours_without_a_name_belong_to_one_clock_and_one_person(open_page: Open, event: Event) -> None:
    event.answer("Ann", "12:00", "13:00")
    page = open_page(event.organizer_link, timezone_id="Europe/London")
    page.on("dialog", lambda dialog: dialog.accept())
    hour(page, "10:00").click()

    page.get_by_role("link", name=f"Show {ZONE} time").click()
    expect(page.get_by_role("link", name="Show Europe/London time")).to_be_visible()
    expect(page.locator("[data-cell=free]")).to_have_count(0)
    page.get_by_role("link", name="Edit Ann").click()
    expect(hour(page, "12:00")).to_have_attribute("aria-selected", "true")  # the clock stays
    expect(page.locator("[data-cell=free]")).to_have_count(1)

    page.goto(event.link)
    page.get_by_role("link", name="Show Europe/London time").click()
    expect(hour(page, "10:00")).to_have_attribute("aria-selected", "true")


def test_lost_response_and_a_busy_server_lose_no_stroke(page: Page, event: Event) -> None:
    answers = [
        lambda route: route.fetch() and route.abort(),
        lambda route: route.fulfill(status=429, headers={"Retry-After": "7"}, body=""),
    ]

    def answer(route: Route) -> None:
        if route.request.method == "POST" and answers:
            answers.pop(0)(route)
        else:
            route.continue_()

    page.route(event.link, answer)
    page.clock.install()
    page.clock.pause_at("2100-01-01")
    hour(page, "10:00").click()
    hour(page, "12:00").click()
    page.clock.run_for(2_000)
    expect(state(page)).to_have_text("Not saved yet")
    assert event.hours("Ben") == ["10:00-11:00", "12:00-13:00"]  # which the page cannot know
    hour(page, "10:00").click()
    page.clock.run_for(2_000)
    expect(state(page)).to_have_text("Not saved yet")

    page.clock.run_for(7_000)
    expect(state(page)).to_have_text("Saved")

    assert event.people == ["Ben"]
    assert event.hours("Ben") == ["12:00-13:00"]


def test_two_tabs_store_both_what_they_changed(page: Page, event: Event) -> None:
    tab = page.context.new_page()
    tab.goto(event.link)
    paint(page, "10:00", "11:00")
    name(tab).fill("Ben")
    paint(tab, "14:00")
    expect(hour(tab, "11:00")).to_have_attribute("aria-selected", "true")

    paint(page, "11:00")

    assert event.hours("Ben") == ["10:00-11:00", "14:00-15:00"]
    expect(hour(page, "14:00")).to_have_attribute("aria-selected", "true")


def test_tab_stays_with_its_person_when_another_answers_in_the_same_browser(page: Page, event: Event) -> None:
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

    assert event.people == ["Ben", "Carl"]
    assert event.hours("Ben") == ["10:00-12:00"]
    assert event.hours("Carl") == ["14:00-15:00"]


def test_tab_of_a_removed_answer_is_blank_and_never_becomes_that_of_another_person(page: Page, event: Event) -> None:
    paint(page, "10:00")
    second, tab = (page.context.new_page() for _ in range(2))
    second.goto(event.link)
    tab.goto(event.link)
    tab.get_by_role("button", name="Answer as someone else").click()
    name(tab).fill("Carl")
    paint(tab, "14:00")
    for _ in range(2):  # the second one answers a question
        second.get_by_role("button", name="Remove my answer").click()
    expect(second.locator("#people")).not_to_contain_text("Ben")

    for other in ("Dan", "Eva"):  # each has the page look again
        event.answer(other, "12:00", "13:00")
        page.evaluate(SWITCH_TAB)
        expect(page.locator("#people")).to_contain_text(other)
        expect(hour(page, "10:00")).to_have_attribute("aria-selected", "false")
        expect(name(page)).to_have_value("")
    expect(hour(page, "14:00")).to_have_attribute("aria-selected", "false")
    name(page).fill("Ben")
    paint(page, "11:00")

    assert event.people == ["Ben", "Carl", "Dan", "Eva"]
    assert event.hours("Carl") == ["14:00-15:00"]
    assert event.hours("Ben") == ["11:00-12:00"]
    for each, person in ((tab, "Carl"), (page, "Ben")):
        each.evaluate(SWITCH_TAB)
        expect(each.locator("#people")).to_contain_text("Ben")
        expect(name(each)).to_have_value(person)


def test_page_that_was_asked_for_before_the_answer_arrived_has_it(page: Page, event: Event) -> None:
    """As after a reload right after a stroke, when the server is slow to store it."""
    before = page.request.get(event.link).text()
    page.context.grant_permissions(["local-network-access"])  # Chromium takes what a test fulfills for a foreign page
    page.route(
        event.link,
        lambda route: (
            route.fulfill(body=before, content_type="text/html") if route.request.method == "GET" else route.continue_()
        ),
    )
    hour(page, "10:00").click()

    page.reload()

    expect(name(page)).to_have_value("Ben")
    expect(hour(page, "10:00")).to_have_attribute("aria-selected", "true")
    expect(state(page)).to_have_text("Saved")
    assert event.people == ["Ben"]


def test_days_out_of_sight_are_named_beside_saved(open_page: Open, system: System) -> None:
    days = [str(DAY + timedelta(days=number)) for number in range(20)]
    event = Event(system, dates=days)
    page = open_page(event.link, timezone_id=ZONE, viewport={"width": 390, "height": 664})
    name(page).fill("Ben")
    hour(page, "10:00").click()
    expect(state(page)).to_have_text(re.compile(r"Saved\. More days above: 1\d "))


def test_script_that_got_lost_is_named_in_place_of_the_map(open_page: Open, event: Event) -> None:
    event.answer("Ben", "09:00", "10:00")
    page = open_page("about:blank", timezone_id=ZONE)
    page.route("**/event-heatmap.js", lambda route: route.abort())
    page.goto(event.link)
    expect(page.get_by_text("This can’t be loaded right now.")).to_be_visible(timeout=30_000)


def test_refusal_stands_beside_the_button(page: Page, event: Event) -> None:
    event.answer("ben", "09:00", "12:00")
    hour(page, "15:00").click()
    expect(page.locator("[data-taken]")).to_contain_text("ben has answered already")
    expect(state(page)).to_have_text("Not saved yet")
    expect(page.locator("#people")).to_contain_text("ben")
    cookies = page.context.cookies()
    page.context.clear_cookies()
    name(page).fill("Ben B.")
    hour(page, "14:00").click()
    expect(state(page)).to_contain_text("Allow cookies for this site")
    page.context.add_cookies(cookies)
    event.agree("11:00", "12:00")

    hour(page, "13:00").click()

    expect(state(page)).to_contain_text("A time was agreed meanwhile. Your answer was not saved.")
    expect(page.locator(".agreed")).to_be_visible()
    expect(hour(page, "15:00")).to_have_attribute("aria-selected", "true")
    assert event.people == ["ben"]


def test_no_time_at_all_is_only_said_by_save(page: Page, event: Event) -> None:
    paint(page, "10:00")
    hour(page, "10:00").click()

    expect(state(page)).to_have_text("Not saved yet")
    page.get_by_role("button", name="Save", exact=True).click()

    expect(page.get_by_text("Saved: no time suits you.")).to_be_visible()
    assert event.hours("Ben") == []


def test_day_that_is_added_appears_in_the_open_page(page: Page, event: Event) -> None:
    paint(page, "10:00")
    days = [str(DAY), str(DAY + timedelta(days=1))]
    headers = {"Authorization": f"Bearer {event.key}"}
    assert requests.patch(event.api, json={"dates": days}, headers=headers, timeout=30).ok

    page.evaluate(SWITCH_TAB)

    expect(hour(page, "10:00", DAY + timedelta(days=1))).to_be_visible()
    expect(hour(page, "10:00")).to_have_attribute("aria-selected", "true")


def test_what_the_organizer_enters_for_others_is_stored_too(open_page: Open, event: Event) -> None:
    event.answer("Ben", "09:00", "11:00")
    page = open_page(event.organizer_link, timezone_id=ZONE)
    page.on("dialog", lambda dialog: dialog.accept())
    page.get_by_role("link", name="Answer for someone else").click()
    page.get_by_label("Name", exact=True).fill("Cleo")
    hour(page, "10:00").click()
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

    assert event.people == ["Bea", "Cleo"]
    assert event.hours("Bea") == ["12:00-13:00"]


def test_enter_in_the_name_without_an_hour_is_no_answer(open_page: Open, event: Event) -> None:
    """Go on the keyboard of a phone only puts it away."""
    page = open_page(event.link, timezone_id=ZONE)
    name = page.get_by_label("Your name", exact=True)
    name.fill("Ben")
    name.press("Enter")
    expect(name).not_to_be_focused()
    hour(page, "10:00").click()

    expect(state(page)).to_have_text("Saved")
    expect(page).to_have_url(event.link)
    assert event.hours("Ben") == ["10:00-11:00"]


def test_second_device_gets_the_personal_link_where_the_name_is_taken(page: Page, event: Event) -> None:
    key = event.answer("Ben", "09:00", "10:00")
    name(page).fill("ben")
    hour(page, "15:00").click()
    field = page.locator("#answer").get_by_label("your personal link is at the end of this page")
    expect(field).to_be_in_viewport()

    field.fill(f"{event.link}#{key}")
    field.press("Enter")

    expect(name(page)).to_have_value("ben")
    expect(state(page)).to_have_text("Saved")
    assert event.people == ["ben"]
    assert event.hours("ben") == ["09:00-10:00", "15:00-16:00"]
