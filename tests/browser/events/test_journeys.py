"""From an idea to a date in everyone's calendar, on a phone and on a desktop."""

from collections.abc import Iterator
from datetime import UTC, date, timedelta
from pathlib import Path
from typing import Any

import pytest
import requests
from icalendar import Calendar
from playwright.sync_api import Locator, Page, expect

from tests.support.browsers.browser import PHONE, TIMEZONE, OpenPage, Touchscreen, get_center
from tests.support.browsers.event_page import DAY, Event, at, choose_start, hour_cell, schedule_button
from tests.support.system.servers import System
from tests.support.users import factories

DESKTOP: dict[str, Any] = {"viewport": {"width": 1280, "height": 900}}
MAX_TAPS = 26  # for a dinner of six, until it is in their calendars

pytestmark = pytest.mark.parametrize("device", [pytest.param(PHONE, id="phone"), pytest.param(DESKTOP, id="desktop")])


class Person:
    """A participant with a page. Counts taps: a drag is one, and so is focusing a field."""

    def __init__(self, page: Page) -> None:
        self.page = page
        self.taps = 0

    def tap(self, element: Locator) -> None:
        self.taps += 1
        element.click()

    def press(self, name: str) -> None:
        self.tap(self.page.get_by_role("button", name=name, exact=True).first)

    def write(self, label: str, text: str) -> None:
        self.tap(self.page.get_by_label(label, exact=True))
        self.page.keyboard.type(text)

    def drag(self, start: Locator, end: Locator) -> None:
        self.taps += 1
        start.scroll_into_view_if_needed()
        (x, y), (to_x, to_y) = get_center(start), get_center(end)
        if self.page.evaluate("matchMedia('(pointer: coarse)').matches"):
            fingers = Touchscreen(self.page)
            fingers.put((x, y))
            fingers.move(to_x - x, to_y - y)
            fingers.lift()
        else:
            self.page.mouse.move(x, y)
            self.page.mouse.down()
            self.page.mouse.move(to_x, to_y, steps=5)
            self.page.mouse.up()

    def save(self) -> None:
        self.press("Save")
        expect(self.page.get_by_text("Saved.", exact=True)).to_be_visible()

    def answer(self, name: str, first: str, last: str, day: date = DAY) -> None:
        """Enter a name and paint some hours, which are autosaved."""
        self.write("Your name", name)
        self.drag(hour_cell(self.page, first), hour_cell(self.page, last, day))
        self.expect_stored()

    def expect_stored(self) -> None:
        expect(self.page.locator("[data-state]")).to_have_text("Saved")

    def subscribe(self) -> str:
        """Return the feed URL to which this device's calendar subscribes."""
        self.taps += 1  # would open a calendar app, which this browser lacks
        link = self.page.get_by_role("link", name="Add to my calendar")
        expect(link).to_be_in_viewport()
        return str(link.get_attribute("href")).replace("webcal:", "http:")

    def add_to_calendar(self, folder: Path) -> Any:
        """Return the VEVENT that this device's calendar receives."""
        with self.page.expect_download() as download:
            self.tap(self.page.get_by_role("link", name="Add to my calendar"))
        path = folder / "appointment"
        download.value.save_as(path)
        calendar = Calendar.from_ical(path.read_text())
        assert "X-WR-CALNAME" not in calendar
        assert download.value.suggested_filename.endswith(f"{calendar.events[0]['SUMMARY']}.ics")
        return calendar.events[0]


@pytest.fixture
def eva_email(system: System) -> Iterator[str]:
    """The email of Eva, whose weekly availability covers this evening."""
    email = factories.create_user(system.users, "eva", f"{DAY:%A} 18-23".lower(), timezone=TIMEZONE)
    yield email
    requests.delete(f"{system.users}/users/{email}", timeout=30)


@pytest.mark.extended
def test_six_participants_schedule_a_dinner_and_add_it_to_their_calendars(
    open_page: OpenPage, system: System, eva_email: str, device: dict[str, Any], tmp_path: Path
) -> None:
    ann = Person(open_page(f"{system.users}/start", timezone_id=TIMEZONE, **device))
    ann.drag(*(ann.page.get_by_label(f"{day:%A %-d %B}") for day in (DAY, DAY + timedelta(days=2))))
    assert ann.page.locator("[name=dates]:checked").count() == 3
    ann.write("Title", "Dinner")
    ann.press("Use evening hours")
    ann.press("Create the link")
    link = ann.page.get_by_label("Link for everyone").input_value()
    ann.press("Copy link")
    ann.answer("Ann", "18:00", "22:00", DAY + timedelta(days=1))

    ben, cleo = (Person(open_page(link, timezone_id=TIMEZONE, **device)) for _ in range(2))
    ben.answer("Ben", "19:00", "22:00")
    cleo.answer("Cleo", "19:00", "22:00")
    cleo.tap(hour_cell(cleo.page, "19:00"))
    cleo.expect_stored()
    eva = Person(open_page(f"{system.users}/week?email={eva_email}", timezone_id=TIMEZONE, **device))
    eva.page.goto(link)  # the browser remembers her email
    eva.press("Use my week")
    fay = Person(open_page(link, java_script_enabled=False, **device))
    fay.write("Your name", "Fay")
    for time in ("20:00", "21:00"):
        fay.tap(fay.page.get_by_label(f"{DAY:%A %-d %b} {time}"))
    fay.save()
    subscriptions = [friend.subscribe() for friend in (ben, cleo, eva, fay)]

    ann.page.reload()
    best = ann.page.locator("#best li").first
    expect(best).to_contain_text(f"{DAY:%a %-d %b}, between 20:00 and 22:00")
    expect(best).to_contain_text("All 5 people who answered can come")
    ann.tap(schedule_button(ann.page))
    expect(ann.page.locator(".agreed")).to_contain_text(f"{DAY:%a %-d %b}, 20:00 to 21:00")
    ann.press("Tell everyone")
    dan = Person(open_page(link, timezone_id=TIMEZONE, **device))
    dan.taps += 1  # on the link in the chat, which the others need not open again
    vevents = [ann.add_to_calendar(tmp_path), dan.add_to_calendar(tmp_path)]
    vevents += [Calendar.from_ical(requests.get(url, timeout=30).text).events[0] for url in subscriptions]

    assert [(vevent["DTSTART"].dt, vevent["DTEND"].dt) for vevent in vevents] == 6 * [
        (at(DAY, "20:00"), at(DAY, "21:00"))
    ]
    assert sum(person.taps for person in (ann, ben, cleo, dan, eva, fay)) <= MAX_TAPS
    google = dan.page.get_by_role("link", name="Google Calendar").get_attribute("href")
    assert f"{at(DAY, '20:00').astimezone(UTC):%Y%m%dT%H%M%SZ}%2F" in str(google)


def test_guest_returns_on_another_device(open_page: OpenPage, system: System, device: dict[str, Any]) -> None:
    event = Event(system)
    ben = Person(open_page(event.link, timezone_id=TIMEZONE, **device))
    ben.write("Your name", "Ben")
    ben.tap(hour_cell(ben.page, "10:00"))
    ben.save()
    link = ben.page.get_by_label("Your personal link", exact=True).first.input_value()

    elsewhere = Person(open_page(link, timezone_id=TIMEZONE, **device))
    expect(elsewhere.page.get_by_label("Your name", exact=True)).to_have_value("Ben")
    elsewhere.tap(hour_cell(elsewhere.page, "11:00"))
    elsewhere.save()

    assert event.participant_names == ["Ben"]
    ben.page.reload()
    expect(hour_cell(ben.page, "11:00")).to_have_attribute("aria-selected", "true")


def test_two_people_share_a_tablet(open_page: OpenPage, system: System, device: dict[str, Any], tmp_path: Path) -> None:
    event = Event(system)
    tablet = Person(open_page(event.link, timezone_id=TIMEZONE, **device))
    name = tablet.page.get_by_label("Your name", exact=True)
    tablet.write("Your name", "Ben")
    tablet.tap(hour_cell(tablet.page, "10:00"))
    tablet.save()

    tablet.press("Answer as someone else")
    expect(name).to_have_value("")
    tablet.write("Your name", "Cleo")
    tablet.drag(hour_cell(tablet.page, "10:00"), hour_cell(tablet.page, "11:00"))
    tablet.save()
    tablet.press("I’m Ben")
    expect(name).to_have_value("Ben")
    expect(hour_cell(tablet.page, "11:00")).to_have_attribute("aria-selected", "false")
    tablet.press("I’m Cleo")
    expect(hour_cell(tablet.page, "11:00")).to_have_attribute("aria-selected", "true")

    assert event.participant_names == ["Ben", "Cleo"]
    organizer = Person(open_page(event.organizer_link, timezone_id=TIMEZONE, **device))
    organizer.tap(schedule_button(organizer.page))
    tablet.page.reload()
    assert tablet.add_to_calendar(tmp_path)["DTSTART"].dt == at(DAY, "10:00")


def test_event_of_ten_days_shows_one_week_at_a_time(
    open_page: OpenPage, system: System, device: dict[str, Any]
) -> None:
    days = [DAY + timedelta(days=number) for number in range(10)]
    event = Event(system, dates=[str(day) for day in days], start="10:00", end="14:00")
    event.answer("Ann", "10:00", "14:00", days[9])
    ben = Person(open_page(event.link, timezone_id=TIMEZONE, **device))
    expect(hour_cell(ben.page, "10:00", days[0])).to_be_visible()
    expect(hour_cell(ben.page, "10:00", days[9])).to_be_hidden()

    ben.write("Your name", "Ben")
    ben.press("Select all")
    while not hour_cell(ben.page, "10:00", days[9]).is_visible():
        ben.tap(ben.page.locator("#answer").get_by_role("button", name="Later days"))
    expect(hour_cell(ben.page, "10:00", days[9])).to_have_attribute("aria-selected", "true")
    ben.tap(hour_cell(ben.page, "10:00", days[9]))
    ben.save()

    expect(ben.page.locator("#best li").first).to_contain_text(f"{days[9]:%a %-d %b}, between 11:00 and 14:00")
    assert ben.page.evaluate("document.documentElement.scrollWidth <= innerWidth")


def test_evening_past_midnight_continues_in_the_next_column(
    open_page: OpenPage, system: System, device: dict[str, Any], tmp_path: Path
) -> None:
    event = Event(system, title="Party", start="21:00", end="02:00")
    ben = Person(open_page(event.link, timezone_id=TIMEZONE, **device))
    grid = ben.page.locator("#answer table")
    expect(grid.get_by_role("columnheader")).to_have_count(2)
    expect(grid.get_by_role("rowheader")).to_have_text(["00:00", "01:00", "21:00", "22:00", "23:00"])

    ben.write("Your name", "Ben")
    ben.tap(hour_cell(ben.page, "23:00"))
    ben.tap(hour_cell(ben.page, "00:00", DAY + timedelta(days=1)))
    ben.save()

    expect(ben.page.locator("#heatmap").get_by_role("rowheader").first).to_have_text("00:00")
    organizer = Person(open_page(event.organizer_link, timezone_id=TIMEZONE, **device))
    choose_start(organizer.page, "23:30")
    organizer.tap(schedule_button(organizer.page))
    expect(organizer.page.locator(".agreed")).to_contain_text(f"{DAY:%a %-d %b}, 23:30 to ")
    assert organizer.add_to_calendar(tmp_path)["DTSTART"].dt == at(DAY, "23:30")
