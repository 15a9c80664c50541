"""Saving an answer: it is never lost, falsely reported as saved, or assigned to another participant."""

from datetime import timedelta

import pytest
import requests
from playwright.sync_api import Page, Route, expect

from tests.support.browsers.browser import TIMEZONE, OpenPage
from tests.support.browsers.event_page import DAY, Event, answer, hour_cell, save, stop_updates
from tests.support.system.servers import System
from tests.support.users import factories

pytestmark = pytest.mark.extended


@pytest.fixture
def event(system: System) -> Event:
    """A lunch on one day."""
    return Event(system)


def press_save(page: Page) -> None:
    page.get_by_role("button", name="Save", exact=True).click()


def test_answer_after_scheduling_is_not_reported_as_saved(open_page: OpenPage, event: Event) -> None:
    page = open_page(event.link, timezone_id=TIMEZONE)
    page.get_by_label("Your name", exact=True).fill("Ben")
    hour_cell(page, "10:00").click()
    stop_updates(page, event)
    event.schedule("11:00", "12:00")

    press_save(page)

    expect(page.get_by_role("alert")).to_contain_text("A time was scheduled meanwhile. Your answer was not saved.")
    expect(page.locator(".agreed")).to_contain_text(f"{DAY:%a %-d %b}, ")
    expect(page.get_by_text("Saved.", exact=True)).to_have_count(0)
    assert event.participant_names == []


def test_shared_url_does_not_show_the_saved_message(open_page: OpenPage, event: Event) -> None:
    ben = open_page(event.link, timezone_id=TIMEZONE)
    answer(ben, "Ben", "10:00")

    cleo = open_page(ben.url, timezone_id=TIMEZONE)
    old_url = open_page(f"{event.link}#saved", timezone_id=TIMEZONE)

    for page in (cleo, old_url):
        expect(page.get_by_label("Your name", exact=True)).to_have_value("")
        expect(page.get_by_text("Saved.", exact=True)).to_have_count(0)
    ben.reload()
    expect(ben.get_by_text("Saved.", exact=True)).to_have_count(0)


def test_saving_offline_keeps_the_page(open_page: OpenPage, event: Event) -> None:
    """The answer is saved as soon as the connection is back."""
    page = open_page(event.link, timezone_id=TIMEZONE)
    page.clock.install()
    page.get_by_label("Your name", exact=True).fill("Ben")
    hour_cell(page, "10:00").click()
    page.context.set_offline(True)

    press_save(page)

    expect(page.get_by_role("alert")).to_contain_text("This may not be saved yet. The server can’t be reached.")
    expect(hour_cell(page, "10:00")).to_have_attribute("aria-selected", "true")
    page.context.set_offline(False)
    page.clock.fast_forward(30_000)
    expect(page.locator("[data-state]")).to_have_text("Saved")
    expect(page.get_by_role("alert")).to_have_count(0)
    assert event.participant_names == ["Ben"]


def test_throttled_save_keeps_the_page(open_page: OpenPage, event: Event) -> None:
    page = open_page(event.link, timezone_id=TIMEZONE)
    page.get_by_label("Your name", exact=True).fill("Ben")
    hour_cell(page, "10:00").click()

    def throttle(route: Route) -> None:
        if route.request.method == "POST":
            route.fulfill(status=429, headers={"Retry-After": "7"}, body="")
        else:
            route.continue_()

    page.route(event.link, throttle)  # a gateway in front of the service
    press_save(page)

    expect(page.get_by_role("alert")).to_contain_text("Save again in 7 seconds.")
    page.unroute(event.link)
    save(page)
    assert event.participant_names == ["Ben"]


def test_rename_saved_twice_and_from_a_second_tab_is_one_participant(open_page: OpenPage, event: Event) -> None:
    page = open_page(event.link, timezone_id=TIMEZONE)
    answer(page, "Bne", "10:00")
    tab = page.context.new_page()
    tab.goto(event.link)

    page.get_by_label("Your name", exact=True).fill("Ben")
    page.get_by_role("heading", level=1).click()
    page.get_by_role("button", name="Yes, change the name").dblclick()
    expect(page.get_by_text("Saved.", exact=True)).to_be_visible()
    tab.get_by_label("Your name", exact=True).fill("Ben")
    save(tab)

    assert event.participant_names == ["Ben"]


@pytest.mark.parametrize("has_scripts", [True, False])
def test_different_name_never_overwrites_the_saved_participant(
    open_page: OpenPage, system: System, has_scripts: bool
) -> None:
    event = Event(system, timezone="UTC")
    page = open_page(event.link, timezone_id="UTC", java_script_enabled=has_scripts)
    name = page.get_by_label("Your name", exact=True)
    pick = (
        (lambda time: hour_cell(page, time).click()) if has_scripts else (lambda time: page.get_by_label(time).check())
    )
    name.fill("Ann")
    pick("10:00")
    save(page)
    expect(page.get_by_text("Not Ann?")).to_be_visible()

    name.fill("Carl")
    pick("12:00")
    name.press("Enter")
    expect(page.get_by_text("Is Ann now called Carl?")).to_be_visible()
    page.get_by_role("button", name="No, I’m someone else").click()

    expect(page.get_by_role("button", name="I’m Ann")).to_be_visible()
    expect(name).to_have_value("Carl" if has_scripts else "")
    name.fill("Carl")
    pick("15:00")
    save(page)
    assert event.participant_names == ["Ann", "Carl"]
    assert event.hours("Ann") == ["10:00-11:00"]
    assert event.hours("Carl") == (["12:00-13:00"] if has_scripts else []) + ["15:00-16:00"]


def test_organizer_does_not_replace_a_guest_of_the_same_name(open_page: OpenPage, event: Event) -> None:
    event.answer("Anna", "09:00", "12:00")
    page = open_page(event.organizer_link, timezone_id=TIMEZONE)
    page.get_by_text("Add my availability").click()
    page.get_by_label("Your name", exact=True).fill("Anna")
    hour_cell(page, "15:00").click()

    press_save(page)

    expect(page.get_by_text("Anna has answered already")).to_be_visible()
    expect(hour_cell(page, "15:00")).to_have_attribute("aria-selected", "true")
    page.get_by_label("Your name", exact=True).fill("Anna O.")
    page.get_by_role("heading", level=1).click()
    expect(page.locator("[data-state]")).to_have_text("Saved")
    expect(page.get_by_text("Anna has answered already")).to_have_count(0)
    assert event.participant_names == ["Anna", "Anna O."]


def test_weekly_availability_applies_until_hours_are_painted(open_page: OpenPage, system: System) -> None:
    event = Event(
        system, dates=[str(DAY + timedelta(days=number)) for number in range(14)]
    )  # half of them are on another page
    email = factories.create_user(system.users, "wendy", *factories.ALWAYS, timezone=TIMEZONE)
    page = open_page(f"{system.users}/week?email={email}", timezone_id=TIMEZONE)  # the browser remembers the user
    page.goto(event.link)
    expect(page.locator("[data-state]")).to_be_empty()
    page.get_by_role("button", name="Use my week").click()
    expect(page.get_by_text("Your week answers for you")).to_be_visible()
    expect(page.locator("#people")).not_to_contain_text("unconfirmed")

    page.get_by_label("Your name", exact=True).fill("Wendy B.")
    page.get_by_role("heading", level=1).click()
    page.get_by_role("button", name="Yes, change the name").click()
    expect(page.get_by_text("Saved.", exact=True)).to_be_visible()

    expect(page.get_by_text("Your week answers for you")).to_be_visible()
    expect(page.locator("#best li").first).to_contain_text("Wendy B. can come. No one else has answered yet")
    assert event.participant_names == ["Wendy B."]

    hour_cell(page, "10:00").click()
    expect(page.locator("[data-state]")).to_have_text("Saved")
    assert event.hours("Wendy B.") == ["09:00-10:00", "11:00-17:00"] + 13 * ["09:00-17:00"]
    page.get_by_role("button", name="Use my week").click()
    expect(hour_cell(page, "10:00")).to_have_attribute("aria-selected", "true")
    page.close()
    requests.delete(f"{system.users}/users/{email}", timeout=30)


def test_personal_link_takes_precedence_over_the_browsers_previous_user(open_page: OpenPage, event: Event) -> None:
    cleo = event.answer("Cleo", "12:00", "13:00")
    page = open_page(event.link, timezone_id=TIMEZONE)
    answer(page, "Ben", "10:00")
    name = page.get_by_label("Your name", exact=True)

    page.goto(f"{event.link}#{cleo}")
    expect(name).to_have_value("Cleo")
    page.goto(event.organizer_link)
    expect(page.get_by_role("link", name="Edit poll")).to_be_visible()
    expect(name).to_have_value("")
    page.get_by_role("button", name="I’m Ben").click()

    expect(name).to_have_value("Ben")
    expect(page.get_by_role("link", name="Edit poll")).to_have_count(0)
    assert event.participant_names == ["Ben", "Cleo"]


def test_answer_survives_lost_cookies(open_page: OpenPage, event: Event) -> None:
    page = open_page(event.link, timezone_id=TIMEZONE)
    answer(page, "Ben", "10:00")
    link = page.get_by_label("Your personal link", exact=True).first.input_value()
    page.context.clear_cookies()
    page.goto(event.link)
    page.get_by_label("Your name", exact=True).fill("Ben")

    press_save(page)

    expect(page.get_by_text("If that is you, use your personal link")).to_be_visible()
    page.get_by_text("Already answered on another device?").click()
    page.locator("#id_key").fill(link)
    page.locator("#key").get_by_role("button", name="Open", exact=True).click()
    expect(hour_cell(page, "10:00")).to_have_attribute("aria-selected", "true")


def test_browser_without_cookies_is_asked_to_allow_them(open_page: OpenPage, event: Event) -> None:
    page = open_page(event.link, timezone_id=TIMEZONE)
    page.get_by_label("Your name", exact=True).fill("Ben")
    page.context.clear_cookies()

    press_save(page)

    expect(page.get_by_role("alert")).to_contain_text("Allow cookies for this site")
