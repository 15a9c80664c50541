"""From an idea to a date in everyone's calendar, on a phone and on a desktop."""

from collections.abc import Iterator
from datetime import UTC, date, timedelta
from pathlib import Path
from typing import Any

import pytest
import requests
from icalendar import Calendar
from playwright.sync_api import Locator, Page, expect

from tests.browser.conftest import PHONE, ZONE, Fingers, Open, center
from tests.browser.events import DAY, Event, at, choose_start, hour
from tests.support import factories
from tests.support.servers import System

DESKTOP: dict[str, Any] = {"viewport": {"width": 1280, "height": 900}}
MOST_TAPS = 26  # for a dinner of six, until it is in their calendars

pytestmark = [
    pytest.mark.long,
    pytest.mark.parametrize("device", [pytest.param(PHONE, id="phone"), pytest.param(DESKTOP, id="desktop")]),
]


class Person:
    """Somebody with a page, who counts taps. To drag is one, and so is to put the cursor into a field."""

    def __init__(self, page: Page) -> None:
        self.page = page
        self.taps = 0

    def tap(self, what: Locator) -> None:
        self.taps += 1
        what.click()

    def press(self, name: str) -> None:
        self.tap(self.page.get_by_role("button", name=name, exact=True).first)

    def write(self, label: str, text: str) -> None:
        self.tap(self.page.get_by_label(label, exact=True))
        self.page.keyboard.type(text)

    def drag(self, start: Locator, end: Locator) -> None:
        self.taps += 1
        start.scroll_into_view_if_needed()
        (x, y), (to_x, to_y) = center(start), center(end)
        if self.page.evaluate("matchMedia('(pointer: coarse)').matches"):
            fingers = Fingers(self.page)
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
        """Write a name and paint some hours. They are stored without Save."""
        self.write("Your name", name)
        self.drag(hour(self.page, first), hour(self.page, last, day))
        self.expect_stored()

    def expect_stored(self) -> None:
        expect(self.page.locator("[data-state]")).to_have_text("Saved")

    def subscribe(self) -> str:
        """Return the address at which the calendar of this device will find the date."""
        self.taps += 1  # a calendar opens, which this browser has not
        link = self.page.get_by_role("link", name="Add to my calendar")
        expect(link).to_be_in_viewport()
        return str(link.get_attribute("href")).replace("webcal:", "http:")

    def add_to_calendar(self, folder: Path) -> Any:
        """Return the appointment that the calendar of this device gets."""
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
    """The email of Eva, who has stored that she is free on this evening."""
    email = factories.create_user(system.users, "eva", f"{DAY:%A} 18-23".lower(), timezone=ZONE)
    yield email
    requests.delete(f"{system.users}/users/{email}", timeout=30)


def test_six_people_have_a_dinner_in_their_calendars(
    open_page: Open, system: System, eva_email: str, device: dict[str, Any], tmp_path: Path
) -> None:
    ann = Person(open_page(f"{system.users}/start", timezone_id=ZONE, **device))
    ann.drag(*(ann.page.get_by_label(f"{day:%A %-d %B}") for day in (DAY, DAY + timedelta(days=2))))
    assert ann.page.locator("[name=dates]:checked").count() == 3
    ann.write("What for?", "Dinner")
    ann.press("Evening")
    ann.press("Create the link")
    link = ann.page.get_by_label("Link for everyone").input_value()
    ann.press("Copy link")
    ann.answer("Ann", "18:00", "22:00", DAY + timedelta(days=1))

    ben, cleo = (Person(open_page(link, timezone_id=ZONE, **device)) for _ in range(2))
    ben.answer("Ben", "19:00", "22:00")
    cleo.answer("Cleo", "19:00", "22:00")
    cleo.tap(hour(cleo.page, "19:00"))
    cleo.expect_stored()
    eva = Person(open_page(f"{system.users}/week?email={eva_email}", timezone_id=ZONE, **device))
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
    expect(best).to_contain_text(f"{DAY:%a %-d %b}, 20:00 to 22:00")
    expect(best).to_contain_text("All 5 people who answered can come")
    ann.press("Agree")
    expect(ann.page.locator(".agreed")).to_contain_text(f"{DAY:%a %-d %b}, 20:00 to 21:00")
    ann.press("Tell everyone")
    dan = Person(open_page(link, timezone_id=ZONE, **device))
    dan.taps += 1  # on the link in the chat, which the others need not open again
    appointments = [ann.add_to_calendar(tmp_path), dan.add_to_calendar(tmp_path)]
    appointments += [Calendar.from_ical(requests.get(url, timeout=30).text).events[0] for url in subscriptions]

    assert [(each["DTSTART"].dt, each["DTEND"].dt) for each in appointments] == 6 * [
        (at(DAY, "20:00"), at(DAY, "21:00"))
    ]
    assert sum(person.taps for person in (ann, ben, cleo, dan, eva, fay)) <= MOST_TAPS
    google = dan.page.get_by_role("link", name="Google Calendar").get_attribute("href")
    assert f"{at(DAY, '20:00').astimezone(UTC):%Y%m%dT%H%M%SZ}%2F" in str(google)


def test_guest_comes_back_on_another_device(open_page: Open, system: System, device: dict[str, Any]) -> None:
    event = Event(system)
    ben = Person(open_page(event.link, timezone_id=ZONE, **device))
    ben.write("Your name", "Ben")
    ben.tap(hour(ben.page, "10:00"))
    ben.save()
    link = ben.page.get_by_label("Your personal link", exact=True).first.input_value()

    elsewhere = Person(open_page(link, timezone_id=ZONE, **device))
    expect(elsewhere.page.get_by_label("Your name", exact=True)).to_have_value("Ben")
    elsewhere.tap(hour(elsewhere.page, "11:00"))
    elsewhere.save()

    assert event.people == ["Ben"]
    ben.page.reload()
    expect(hour(ben.page, "11:00")).to_have_attribute("aria-selected", "true")


def test_two_people_share_a_tablet(open_page: Open, system: System, device: dict[str, Any], tmp_path: Path) -> None:
    event = Event(system)
    tablet = Person(open_page(event.link, timezone_id=ZONE, **device))
    name = tablet.page.get_by_label("Your name", exact=True)
    tablet.write("Your name", "Ben")
    tablet.tap(hour(tablet.page, "10:00"))
    tablet.save()

    tablet.press("Answer as someone else")
    expect(name).to_have_value("")
    tablet.write("Your name", "Cleo")
    tablet.drag(hour(tablet.page, "10:00"), hour(tablet.page, "11:00"))
    tablet.save()
    tablet.press("I’m Ben")
    expect(name).to_have_value("Ben")
    expect(hour(tablet.page, "11:00")).to_have_attribute("aria-selected", "false")
    tablet.press("I’m Cleo")
    expect(hour(tablet.page, "11:00")).to_have_attribute("aria-selected", "true")

    assert event.people == ["Ben", "Cleo"]
    organizer = Person(open_page(event.organizer_link, timezone_id=ZONE, **device))
    organizer.press("Agree")
    tablet.page.reload()
    assert tablet.add_to_calendar(tmp_path)["DTSTART"].dt == at(DAY, "10:00")


def test_event_of_ten_days_shows_one_week_at_a_time(open_page: Open, system: System, device: dict[str, Any]) -> None:
    days = [DAY + timedelta(days=number) for number in range(10)]
    event = Event(system, dates=[str(day) for day in days], start="10:00", end="14:00")
    event.answer("Ann", "10:00", "14:00", days[9])
    ben = Person(open_page(event.link, timezone_id=ZONE, **device))
    expect(hour(ben.page, "10:00", days[0])).to_be_visible()
    expect(hour(ben.page, "10:00", days[9])).to_be_hidden()

    ben.write("Your name", "Ben")
    ben.press("All")
    while not hour(ben.page, "10:00", days[9]).is_visible():
        ben.tap(ben.page.locator("#answer").get_by_role("button", name="Later days"))
    expect(hour(ben.page, "10:00", days[9])).to_have_attribute("aria-selected", "true")
    ben.tap(hour(ben.page, "10:00", days[9]))
    ben.save()

    expect(ben.page.locator("#best li").first).to_contain_text(f"{days[9]:%a %-d %b}, 11:00 to 14:00")
    assert ben.page.evaluate("document.documentElement.scrollWidth <= innerWidth")


def test_evening_past_midnight_is_one_column(
    open_page: Open, system: System, device: dict[str, Any], tmp_path: Path
) -> None:
    event = Event(system, title="Party", start="21:00", end="02:00")
    ben = Person(open_page(event.link, timezone_id=ZONE, **device))
    grid = ben.page.locator("#answer table")
    expect(grid.get_by_role("columnheader")).to_have_count(1)
    expect(grid.get_by_role("rowheader")).to_have_text(["21:00", "22:00", "23:00", "00:00", "01:00"])

    ben.write("Your name", "Ben")
    ben.drag(hour(ben.page, "23:00"), hour(ben.page, "00:00", DAY + timedelta(days=1)))
    ben.save()

    expect(ben.page.locator("#heatmap").get_by_role("rowheader").first).to_have_text("21:00")
    organizer = Person(open_page(event.organizer_link, timezone_id=ZONE, **device))
    choose_start(organizer.page, "23:30")
    organizer.press("Agree")
    expect(organizer.page.locator(".agreed")).to_contain_text(f"{DAY:%a %-d %b}, 23:30 to ")
    assert organizer.add_to_calendar(tmp_path)["DTSTART"].dt == at(DAY, "23:30")
