"""The most important journeys in Firefox, in WebKit, and in Chromium without the features that iOS 15 lacks."""

from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, ExitStack

import pytest
import requests
from selenium.webdriver import Remote

from tests.support.browsers import chromium, firefox, webkit
from tests.support.browsers.browser import TIMEZONE, OpenPage
from tests.support.browsers.browser_drivers import (
    ChromiumVisitor,
    SeleniumVisitor,
    Visitor,
    button,
    field,
    hour,
    link,
    text,
    week_cell,
)
from tests.support.browsers.event_page import DAY, Event
from tests.support.system.servers import System, eventually

OpenBrowser = Callable[[str], Visitor]

pytestmark = pytest.mark.extended


def open_by_selenium(open_browser: Callable[[str], AbstractContextManager[Remote]]) -> Iterator[OpenBrowser]:
    with ExitStack() as browsers:

        def open_visitor(url: str) -> Visitor:
            visitor = SeleniumVisitor(browsers.enter_context(open_browser(TIMEZONE)))
            visitor.open(url)
            return visitor

        yield open_visitor


@pytest.fixture
def _safari() -> Iterator[OpenBrowser]:
    yield from open_by_selenium(webkit.open_browser)


@pytest.fixture
def _firefox() -> Iterator[OpenBrowser]:
    yield from open_by_selenium(firefox.open_browser)


@pytest.fixture
def _ios_15(open_page: OpenPage) -> OpenBrowser:
    def open_visitor(url: str) -> Visitor:
        page = open_page("about:blank", timezone_id=TIMEZONE, locale="en-US")
        chromium.emulate_ios_15(page.context)
        page.goto(url)
        return ChromiumVisitor(page)

    return open_visitor


@pytest.fixture(params=["_safari", "_firefox", "_ios_15"])
def open_visitor(request: pytest.FixtureRequest) -> OpenBrowser:
    """Return a function that opens a page in a new browser."""
    opener: OpenBrowser = request.getfixturevalue(request.param)
    return opener


def answer(visitor: Visitor, name: str, first: str, last: str) -> None:
    """Paint some hours, and save them under a name."""
    visitor.fill(field("Your name"), name)
    assert visitor.drag(hour(first), hour(last)) == ""
    visitor.click(button("Save"))
    visitor.wait_for(text("Saved."))


def test_group_schedules_a_meeting(open_visitor: OpenBrowser, system: System) -> None:
    ann = open_visitor(f"{system.users}/event/new")
    ann.click(f"//input[@aria-label='{DAY:%A %-d %B}']")
    ann.click(button("Create the link"))
    url = ann.read(field("Link for everyone"))
    answer(ann, "Ann", "10 AM", "12 PM")
    ben = open_visitor(url)
    ben.fill(field("Your name"), "Ben")
    assert ben.drag(hour("11 AM"), hour("2 PM")) == ""
    ben.wait_for("//*[@data-state][normalize-space()='Saved']")  # autosaved

    ann.open(url)
    ann.wait_for(text("Both people who answered can come"))
    ann.wait_for(f"//*[@id='heatmap']//table[.//button]//th[contains(., '{DAY:%b %-d}')]")
    ann.click("//*[@id='best']//button[.='Schedule']")
    scheduled = text(f"Scheduled: {DAY:%a, %b %-d}, 11:00 AM to 12:00 PM")
    ann.wait_for(scheduled)
    ben.open(url)
    ben.wait_for(scheduled)
    ben.open(f"{system.users}/start")
    ben.wait_for(f"//*[@id='events']//a[@href='{url.removeprefix(system.users)}']")


def test_dragging_over_days_selects_no_text(open_visitor: OpenBrowser, system: System) -> None:
    ann = open_visitor(f"{system.users}/event/new")

    assert ann.drag("(//*[@class='calendar']//input)[9]", "(//*[@class='calendar']//input)[11]") == ""

    ann.click(button("Create the link"))
    event = requests.get(ann.read(field("Link for everyone")).replace("/event/", "/events/"), timeout=30).json()
    assert len(event["dates"]) == 3


def test_grid_begins_at_half_past(open_visitor: OpenBrowser, system: System) -> None:
    event = Event(system, start="18:30", end="21:30")
    ben = open_visitor(event.link)

    answer(ben, "Ben", "6:30 PM", "7 PM")

    eventually(lambda: event.hours("Ben") == ["18:30-19:30"], "the answer")


def test_different_name_needs_confirmation(open_visitor: OpenBrowser, system: System) -> None:
    event = Event(system)
    ann = open_visitor(event.link)
    answer(ann, "Ann", "10 AM", "12 PM")
    ann.fill(field("Your name"), "Carl")
    ann.click(hour("9 AM"))
    ann.wait_for(text("Is Ann now called Carl?"))
    ann.click(button("No, I’m someone else"))

    ann.wait_for(button("I’m Ann"))
    ann.wait_for("//*[@data-state][normalize-space()='Saved']")
    assert ann.read(field("Your name")) == "Carl"
    assert event.hours("Carl") == ["09:00-10:00"]
    assert event.hours("Ann") == ["10:00-13:00"]


def test_tab_of_a_removed_participant_never_switches_to_another(open_visitor: OpenBrowser, system: System) -> None:
    event = Event(system)
    ann = open_visitor(event.link)
    answer(ann, "Ann", "10 AM", "12 PM")
    with ann.use_tab(event.link):
        ann.click(button("Answer as someone else"))
        ann.wait_for(button("I’m Ann"))
        ann.fill(field("Your name"), "Carl")
        ann.click(hour("2 PM"))
        ann.click(button("Save"))
        ann.wait_for(text("Not Carl?"))
        ann.click(button("I’m Ann"))
        ann.click(button("Remove my answer"))
        ann.wait_for(text("Your answer will be deleted"))
        ann.click(button("Remove my answer"))
        ann.click(button("I’m Carl"))
        ann.wait_for(text("Not Carl?"))

    ann.wait_for(f"{hour('10 AM')}[@aria-selected='false']")
    assert ann.read(field("Your name")) == ""
    answer(ann, "Ann", "11 AM", "12 PM")

    eventually(lambda: event.participant_names == ["Ann", "Carl"], "Ann's new answer")
    assert event.hours("Ann") == ["11:00-13:00"]
    assert event.hours("Carl") == ["14:00-15:00"]


def test_answer_is_intact_after_the_back_button(open_visitor: OpenBrowser, system: System) -> None:
    event = Event(system)
    ann = open_visitor(event.link)
    ann.fill(field("Your name"), "Ann")
    assert ann.drag(hour("10 AM"), hour("12 PM")) == ""
    ann.click("//nav//a[normalize-space()='New poll']")
    ann.wait_for(button("Create the link"))
    ann.back()
    ann.wait_for(f"{hour('10 AM')}[@aria-selected='true']")
    assert ann.read(field("Your name")) == "Ann"
    ann.click(hour("9 AM"))
    ann.wait_for("//*[@data-state][normalize-space()='Saved']")

    ann.open(event.link)

    assert ann.read(field("Your name")) == "Ann"
    assert event.participant_names == ["Ann"]
    assert event.hours("Ann") == ["09:00-13:00"]


def test_back_button_leads_to_a_list_with_the_new_event(open_visitor: OpenBrowser, system: System) -> None:
    ann = open_visitor(f"{system.users}/start")
    ann.click(f"//input[@aria-label='{DAY:%A %-d %B}']")
    ann.click(button("Create the link"))
    ann.wait_for(field("Link for everyone"))
    ann.back()
    ann.wait_for("//*[@id='events']//a")


@pytest.fixture
def newcomer(system: System) -> Iterator[str]:
    """An email for which there is no user yet."""
    email = "cyd@example.org"
    yield email
    requests.delete(f"{system.users}/users/{email}", timeout=30)


def test_new_user_paints_a_week_and_finds_a_time(
    open_visitor: OpenBrowser, system: System, bob: str, newcomer: str
) -> None:
    cyd = open_visitor(f"{system.users}/week")
    cyd.fill(field("Email"), newcomer)
    cyd.fill(field("Name"), "Cyd")
    cyd.click(button("Continue"))
    assert cyd.drag(week_cell("Monday 09:00"), week_cell("Tuesday 11:00")) == ""
    cyd.click(button("Save"))
    cyd.click(link("Find a time with others"))
    cyd.fill(field("Who must come?"), f"{newcomer}, {bob}")
    cyd.click(button("Find a time"))

    cyd.wait_for(text("Both can come"))
    cyd.wait_for("//h2[starts-with(normalize-space(), 'Mon, ')]")


def test_week_on_a_shared_tablet_keeps_the_hours_of_its_user(
    open_visitor: OpenBrowser, system: System, ann: str
) -> None:
    week = f"{system.users}{ann.replace('/users/', '/week/')}"
    sunday = week_cell("Sunday 10:00")
    carl = open_visitor(week)
    carl.click(sunday)
    carl.confirm(link("Not Ann?"))
    carl.wait_for(text("New here?"))

    carl.open(week)
    carl.wait_for(f"{sunday}[@aria-selected='false']")
    carl.click(sunday)
    carl.click(button("Save"))
    carl.wait_for(text("Your week is saved."))


def test_meeting_is_booked_and_an_attendee_declines(
    open_visitor: OpenBrowser, system: System, ann: str, bob: str
) -> None:
    ben = open_visitor(f"{system.users}/week/{bob}")
    ben.click(button("Save"))  # this browser is Bob's now
    visitor = open_visitor(f"{system.suggestions}/find")
    visitor.fill("//textarea[@name='attendees']", f"{ann.removeprefix('/users/')} {bob}")
    visitor.click(button("Find a time"))
    visitor.click(link("Book"))
    visitor.fill(field("Title"), "Plans")
    visitor.click(button("Book"))
    visitor.wait_for("//h2[normalize-space()='Who is invited']")
    visitor.click("//summary[normalize-space()='Your personal link']")
    url = visitor.read(field("Your personal link")).partition("#")[0]

    ben.open(url)
    ben.click(button("Decline"))
    ben.wait_for(text("You can undo this later"))
    ben.click(button("Decline"))
    ben.wait_for(text("You declined this meeting."))

    visitor.open(url)
    visitor.wait_for(text("Can’t come any more:"))
