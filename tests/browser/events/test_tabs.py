"""Several people use one browser, each in their own tab."""

from datetime import timedelta

import pytest
import requests
from playwright.sync_api import Locator, Page, expect

from tests.support.browsers.browser import SWITCH_TAB, TIMEZONE, OpenPage
from tests.support.browsers.event_page import DAY, Event, answer, hour_cell, paint, save, schedule_button
from tests.support.system.servers import System

pytestmark = pytest.mark.extended


@pytest.fixture
def event(system: System) -> Event:
    return Event(system)


@pytest.fixture
def ben(open_page: OpenPage, event: Event) -> Page:
    """Ben's tab. Cleo has answered after him, in another tab."""
    page = open_page(event.link, timezone_id=TIMEZONE)
    name(page).fill("Ben")
    paint(page, "10:00")
    tab = open_tab(page, event.link)
    tab.get_by_role("button", name="Answer as someone else").click()
    expect(name(tab)).to_be_empty()
    name(tab).fill("Cleo")
    paint(tab, "14:00")
    return page


def name(page: Page) -> Locator:
    return page.get_by_label("Your name", exact=True)


def open_tab(page: Page, url: str) -> Page:
    tab = page.context.new_page()
    tab.goto(url)
    return tab


def expect_visitor(page: Page, participant: str) -> None:
    row = page.locator("#people li", has_text="(you)")
    expect(row.filter(has_text=participant)).to_be_visible()
    page.wait_for_load_state()


def call_as_organizer(event: Event, method: str, path: str = "", **body: object) -> None:
    headers = {"Authorization": f"Bearer {event.key}"}
    assert requests.request(method, event.api + path, json=body or None, headers=headers, timeout=30).ok


def test_tab_keeps_its_participant_when_it_loads_a_new_day(ben: Page, event: Event) -> None:
    next_day = DAY + timedelta(days=1)
    call_as_organizer(event, "PATCH", dates=[str(DAY), str(next_day)])

    ben.evaluate(SWITCH_TAB)
    ben.get_by_role("button", name="Show the new hours").click()

    expect(hour_cell(ben, "10:00", next_day)).to_be_visible()
    paint(ben, "11:00")
    assert (event.hours("Ben"), event.hours("Cleo")) == (["10:00-12:00"], ["14:00-15:00"])


def test_tab_keeps_its_participant_through_reloads_links_and_back(ben: Page, event: Event) -> None:
    ben.reload()
    expect_visitor(ben, "Ben")
    expect(ben).to_have_url(event.link)

    ben.get_by_role("button", name="Remove my answer").click()
    ben.get_by_role("link", name="Go back").click()
    expect_visitor(ben, "Ben")

    ben.get_by_role("link", name="W2Meet").click()
    ben.locator(".event-new").wait_for()
    ben.go_back()
    expect_visitor(ben, "Ben")

    ben.get_by_role("link", name="W2Meet").click()
    ben.get_by_role("link", name="Team lunch").click()
    expect_visitor(ben, "Ben")

    save(ben)
    expect_visitor(ben, "Ben")
    expect(ben).to_have_url(event.link)


def test_tab_switches_when_its_visitor_asks(ben: Page, event: Event) -> None:
    ben.reload()
    ben.get_by_role("button", name="I’m Cleo").click()
    expect_visitor(ben, "Cleo")

    ben.goto(f"{event.link}#{event.answer('Dan', '09:00', '10:00')}")
    expect_visitor(ben, "Dan")
    expect(ben).to_have_url(event.link)


def test_tab_follows_a_rename_by_the_organizer(ben: Page, event: Event) -> None:
    organizer = open_tab(ben, event.organizer_link)
    organizer.get_by_role("link", name="Edit Ben").click()
    organizer.get_by_label("Name", exact=True).fill("Benjamin")
    organizer.get_by_role("heading", level=1).click()
    organizer.get_by_role("button", name="Yes, change the name").click()
    expect(organizer.get_by_text("The answer of Benjamin is saved.")).to_be_visible()

    ben.reload()

    expect_visitor(ben, "Benjamin")


def test_tab_of_a_removed_participant_starts_a_new_answer(ben: Page, event: Event) -> None:
    call_as_organizer(event, "DELETE", "/people/Ben")

    for _ in range(2):
        ben.reload()
        expect(ben.get_by_role("button", name="I’m Cleo")).to_be_visible()
        expect(name(ben)).to_be_empty()
    name(ben).fill("Dan")
    hour_cell(ben, "11:00").click()
    save(ben)

    expect_visitor(ben, "Dan")
    assert (event.hours("Cleo"), event.hours("Dan")) == (["14:00-15:00"], ["11:00-12:00"])


def test_tab_declines_and_rejoins_for_its_participant(ben: Page, event: Event) -> None:
    event.schedule("09:00", "10:00")
    ben.reload()
    expect_visitor(ben, "Ben")

    ben.get_by_role("button", name="Decline").click()
    expect(ben.get_by_role("heading", name="Decline this meeting?")).to_be_visible()
    ben.get_by_role("button", name="Decline").click()
    ben.get_by_role("button", name="I can come after all").click()

    expect(ben.get_by_role("button", name="Decline")).to_be_visible()
    expect_visitor(ben, "Ben")


def test_tab_switches_between_participants_after_scheduling(ben: Page, event: Event) -> None:
    event.schedule("09:00", "10:00")
    ben.reload()
    expect_visitor(ben, "Ben")

    ben.get_by_role("button", name="I’m Cleo").click()
    expect_visitor(ben, "Cleo")
    ben.get_by_role("button", name="Decline").click()
    expect(ben.get_by_text("You can undo this later.")).to_be_visible()
    ben.get_by_role("button", name="Decline").click()
    ben.get_by_role("button", name="I’m Ben").click()

    expect_visitor(ben, "Ben")
    assert event.participant_names == ["Ben"]


def test_personal_link_of_a_tab_undoes_its_decline_elsewhere(ben: Page, event: Event, open_page: OpenPage) -> None:
    event.schedule("09:00", "10:00")
    ben.reload()
    expect_visitor(ben, "Ben")
    link = ben.get_by_label("Your personal link", exact=True).first.input_value()
    ben.get_by_role("button", name="Decline").click()
    expect(ben.get_by_text("You can undo this later.")).to_be_visible()
    ben.get_by_role("button", name="Decline").click()
    expect(ben.get_by_text("You declined this meeting.")).to_be_visible()

    other_device = open_page(link, timezone_id=TIMEZONE)
    other_device.get_by_role("button", name="I can come after all").click()

    expect(other_device.get_by_role("button", name="Decline")).to_be_visible()
    assert event.hours("Ben") == ["10:00-11:00"]


def test_tab_of_the_organizer_still_manages_the_poll(open_page: OpenPage, event: Event) -> None:
    event.answer("Ben", "10:00", "11:00")
    page = open_page(event.organizer_link, timezone_id=TIMEZONE)
    expect(schedule_button(page)).to_be_visible()
    cleo = open_tab(page, f"{event.link}#{event.answer('Cleo', '10:00', '12:00')}")
    expect_visitor(cleo, "Cleo")

    page.get_by_role("link", name="Edit Ben").click()
    expect(page.get_by_role("heading", name="When can Ben come?")).to_be_visible()
    page.reload()
    paint(page, "11:00")
    expect(page).to_have_url(f"{event.link}?person=Ben")
    page.get_by_role("link", name="Edit poll").click()
    page.locator("#id_title").fill("Team dinner")
    page.get_by_role("button", name="Save", exact=True).click()
    schedule_button(page).click()

    expect(page.get_by_role("link", name="Choose another time")).to_be_visible()
    expect(page.get_by_role("heading", level=1)).to_have_text("Team dinner")
    assert (event.hours("Ben"), event.hours("Cleo")) == (["10:00-12:00"], ["10:00-12:00"])
    cleo.reload()
    expect_visitor(cleo, "Cleo")


def test_open_tab_offers_one_switch_after_scheduling_and_after_reopening(ben: Page, event: Event) -> None:
    event.schedule("09:00", "10:00")
    ben.evaluate(SWITCH_TAB)

    expect(ben.get_by_role("button", name="Decline")).to_be_visible()
    expect(ben.get_by_text("Not Ben?")).to_have_count(1)

    call_as_organizer(event, "DELETE", "/slot")
    ben.evaluate(SWITCH_TAB)

    expect(ben.get_by_role("button", name="Answer as someone else")).to_be_visible()
    expect(ben.get_by_text("Not Ben?")).to_have_count(1)


@pytest.mark.parametrize("has_answered", [False, True])
def test_organizer_answers_in_a_tab_from_before_she_opened_her_link(open_page, event, has_answered):
    if has_answered:
        answer(open_page(event.organizer_link, timezone_id=TIMEZONE), "Ann", "10:00")
    page = open_page(event.link, timezone_id=TIMEZONE)
    expect(open_tab(page, event.organizer_link).get_by_role("link", name="Edit poll")).to_be_visible()
    if not has_answered:  # only a refresh can tell her from a guest
        event.answer("Ben", "10:00", "11:00")
        page.evaluate(SWITCH_TAB)
        expect(page.get_by_text("Not the organizer?")).to_be_visible()

    name(page).fill("Ann")
    hour_cell(page, "14:00").click()
    save(page)

    expect(page.get_by_role("link", name="Edit poll")).to_be_visible()
    assert "14:00-15:00" in event.hours("Ann")
