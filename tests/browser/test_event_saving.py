"""An answer to an event is never lost, never said to be saved when it is not, and never somebody else's."""

from datetime import timedelta

import pytest
import requests
from playwright.sync_api import Page, Route, expect

from tests.browser.conftest import ZONE, Open
from tests.browser.events import DAY, Event, answer, hour, save, stop_updates
from tests.support import factories
from tests.support.servers import System

pytestmark = pytest.mark.long


@pytest.fixture
def event(system: System) -> Event:
    """A lunch on one day."""
    return Event(system)


def press_save(page: Page) -> None:
    page.get_by_role("button", name="Save", exact=True).click()


def test_answer_after_a_time_was_agreed_is_not_called_saved(open_page: Open, event: Event) -> None:
    page = open_page(event.link, timezone_id=ZONE)
    page.get_by_label("Your name", exact=True).fill("Ben")
    hour(page, "10:00").click()
    stop_updates(page, event)
    event.agree("11:00", "12:00")

    press_save(page)

    expect(page.get_by_role("alert")).to_contain_text("A time was agreed meanwhile. Your answer was not saved.")
    expect(page.locator(".agreed")).to_contain_text(f"{DAY:%a %-d %b}, ")
    expect(page.get_by_text("Saved.", exact=True)).to_have_count(0)
    assert event.people == []


def test_address_that_is_passed_on_does_not_say_saved(open_page: Open, event: Event) -> None:
    ben = open_page(event.link, timezone_id=ZONE)
    answer(ben, "Ben", "10:00")

    cleo = open_page(ben.url, timezone_id=ZONE)
    old_address = open_page(f"{event.link}#saved", timezone_id=ZONE)

    for page in (cleo, old_address):
        expect(page.get_by_label("Your name", exact=True)).to_have_value("")
        expect(page.get_by_text("Saved.", exact=True)).to_have_count(0)
    ben.reload()
    expect(ben.get_by_text("Saved.", exact=True)).to_have_count(0)


def test_save_without_a_connection_keeps_the_page(open_page: Open, event: Event) -> None:
    """The answer is stored as soon as there is one again."""
    page = open_page(event.link, timezone_id=ZONE)
    page.clock.install()
    page.get_by_label("Your name", exact=True).fill("Ben")
    hour(page, "10:00").click()
    page.context.set_offline(True)

    press_save(page)

    expect(page.get_by_role("alert")).to_contain_text("This may not be saved yet. The server can’t be reached.")
    expect(hour(page, "10:00")).to_have_attribute("aria-selected", "true")
    page.context.set_offline(False)
    page.clock.fast_forward(30_000)
    expect(page.locator("[data-state]")).to_have_text("Saved")
    expect(page.get_by_role("alert")).to_have_count(0)
    assert event.people == ["Ben"]


def test_save_that_is_refused_for_too_many_requests_keeps_the_page(open_page: Open, event: Event) -> None:
    page = open_page(event.link, timezone_id=ZONE)
    page.get_by_label("Your name", exact=True).fill("Ben")
    hour(page, "10:00").click()

    def refuse(route: Route) -> None:
        if route.request.method == "POST":
            route.fulfill(status=429, headers={"Retry-After": "7"}, body="")
        else:
            route.continue_()

    page.route(event.link, refuse)  # a gateway in front of the service
    press_save(page)

    expect(page.get_by_role("alert")).to_contain_text("Save again in 7 seconds.")
    page.unroute(event.link)
    save(page)
    assert event.people == ["Ben"]


def test_corrected_name_saved_twice_and_from_a_second_tab_is_one_person(open_page: Open, event: Event) -> None:
    page = open_page(event.link, timezone_id=ZONE)
    answer(page, "Bne", "10:00")
    tab = page.context.new_page()
    tab.goto(event.link)

    page.get_by_label("Your name", exact=True).fill("Ben")
    page.get_by_role("heading", level=1).click()
    page.get_by_role("button", name="Yes, change the name").dblclick()
    expect(page.get_by_text("Saved.", exact=True)).to_be_visible()
    tab.get_by_label("Your name", exact=True).fill("Ben")
    save(tab)

    assert event.people == ["Ben"]


@pytest.mark.parametrize("has_scripts", [True, False])
def test_name_of_another_person_never_replaces_the_one_that_is_stored(
    open_page: Open, system: System, has_scripts: bool
) -> None:
    event = Event(system, timezone="UTC")
    page = open_page(event.link, timezone_id="UTC", java_script_enabled=has_scripts)
    name = page.get_by_label("Your name", exact=True)
    pick = (lambda time: hour(page, time).click()) if has_scripts else (lambda time: page.get_by_label(time).check())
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
    assert event.people == ["Ann", "Carl"]
    assert event.hours("Ann") == ["10:00-11:00"]
    assert event.hours("Carl") == ["15:00-16:00"]


def test_organizer_does_not_replace_a_guest_of_the_same_name(open_page: Open, event: Event) -> None:
    event.answer("Anna", "09:00", "12:00")
    page = open_page(event.organizer_link, timezone_id=ZONE)
    page.get_by_label("Your name", exact=True).fill("Anna")
    hour(page, "15:00").click()

    press_save(page)

    expect(page.get_by_text("Anna has answered already")).to_be_visible()
    expect(hour(page, "15:00")).to_have_attribute("aria-selected", "true")
    page.get_by_label("Your name", exact=True).fill("Anna O.")
    page.get_by_role("heading", level=1).click()
    expect(page.locator("[data-state]")).to_have_text("Saved")
    expect(page.get_by_text("Anna has answered already")).to_have_count(0)
    assert event.people == ["Anna", "Anna O."]


def test_stored_week_goes_on_answering_until_hours_are_painted(open_page: Open, system: System) -> None:
    event = Event(system, dates=[str(DAY + timedelta(days=number)) for number in range(14)])  # half are out of sight
    email = factories.create_user(system.users, "wendy", *factories.ALWAYS, timezone=ZONE)
    page = open_page(f"{system.users}/week?email={email}", timezone_id=ZONE)  # the browser remembers the user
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
    assert event.people == ["Wendy B."]

    hour(page, "10:00").click()
    expect(page.locator("[data-state]")).to_have_text("Saved")
    assert event.hours("Wendy B.") == ["09:00-10:00", "11:00-17:00"] + 13 * ["09:00-17:00"]
    page.get_by_role("button", name="Use my week").click()
    expect(hour(page, "10:00")).to_have_attribute("aria-selected", "true")
    page.close()
    requests.delete(f"{system.users}/users/{email}", timeout=30)


def test_personal_link_opens_what_it_is_for_whoever_used_the_browser(open_page: Open, event: Event) -> None:
    cleo = event.answer("Cleo", "12:00", "13:00")
    page = open_page(event.link, timezone_id=ZONE)
    answer(page, "Ben", "10:00")
    name = page.get_by_label("Your name", exact=True)

    page.goto(f"{event.link}#{cleo}")
    expect(name).to_have_value("Cleo")
    page.goto(event.organizer_link)
    expect(page.get_by_role("link", name="Change the event")).to_be_visible()
    expect(name).to_have_value("")
    page.get_by_role("button", name="I’m Ben").click()

    expect(name).to_have_value("Ben")
    expect(page.get_by_role("link", name="Change the event")).to_have_count(0)
    assert event.people == ["Ben", "Cleo"]


def test_lost_cookies_lose_no_answer(open_page: Open, event: Event) -> None:
    page = open_page(event.link, timezone_id=ZONE)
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
    expect(hour(page, "10:00")).to_have_attribute("aria-selected", "true")


def test_browser_without_cookies_is_told_to_allow_them(open_page: Open, event: Event) -> None:
    page = open_page(event.link, timezone_id=ZONE)
    page.get_by_label("Your name", exact=True).fill("Ben")
    page.context.clear_cookies()

    press_save(page)

    expect(page.get_by_role("alert")).to_contain_text("Allow cookies for this site")
