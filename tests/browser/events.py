"""Events for the tests of their pages, and what people do there."""

import re
from datetime import date, datetime, timedelta
from typing import Any
from urllib.parse import quote
from zoneinfo import ZoneInfo

import requests
from playwright.sync_api import Locator, Page, expect

from tests.browser.conftest import ZONE
from tests.support.servers import System


def at(day: date, time: str = "00:00") -> datetime:
    """Return a time of a day in Berlin."""
    return datetime.fromisoformat(f"{day}T{time}").replace(tzinfo=ZoneInfo(ZONE))


def now() -> datetime:
    """Return the time in Berlin."""
    return datetime.now(ZoneInfo(ZONE))


def find_day() -> date:
    """Return a day about a week ahead that has 24 hours, like the next one."""
    day, later = (now().date() + timedelta(days=number) for number in (7, 9))
    return day if at(day).utcoffset() == at(later).utcoffset() else later


DAY = find_day()


class Event:
    """An event that a test has created with the API."""

    def __init__(self, system: System, **more: Any) -> None:
        lunch = {"title": "Team lunch", "timezone": ZONE, "dates": [str(DAY)], "start": "09:00", "end": "17:00"}
        body = {name: value for name, value in (lunch | more).items() if value is not None}
        created = requests.post(f"{system.users}/events", json=body, timeout=30)
        assert created.status_code == 201, created.text
        self.api = f"{system.users}/events/{created.json()['id']}"
        self.link = f"{system.users}/event/{created.json()['id']}"
        self.key = created.json()["key"]

    @property
    def organizer_link(self) -> str:
        """The personal link of the organizer."""
        return f"{self.link}#{self.key}"

    @property
    def people(self) -> list[str]:
        """The names of those who have answered."""
        return [person["name"] for person in requests.get(self.api, timeout=30).json()["people"]]

    def answer(self, name: str, start: str, end: str, day: date | str = DAY, key: str = "") -> str:
        """Answer with the API for one stretch of time on a date or weekday; return the key of a new person."""
        body = {"intervals": [{"day" if isinstance(day, str) else "date": str(day), "start": start, "end": end}]}
        headers = {"Authorization": f"Bearer {key}"} if key else {}
        answered = requests.put(f"{self.api}/people/{quote(name)}", json=body, headers=headers, timeout=30)
        assert answered.ok, answered.text
        return str(answered.json().get("key", ""))

    def hours(self, name: str) -> list[str]:
        """The stored hours of a person, such as 10:00-12:00."""
        headers = {"Authorization": f"Bearer {self.key}"}
        stored = requests.get(f"{self.api}/people/{quote(name)}", headers=headers, timeout=30).json()
        return [f"{each['start']}-{each['end']}" for each in stored.get("intervals", [])]

    def agree(self, start: str, end: str, day: date = DAY) -> None:
        """Agree on a time in UTC with the API."""
        body = {"start": f"{day}T{start}:00Z", "end": f"{day}T{end}:00Z"}
        headers = {"Authorization": f"Bearer {self.key}"}
        assert requests.put(f"{self.api}/slot", json=body, headers=headers, timeout=30).ok


def stop_updates(page: Page, event: Event) -> None:
    """Keep a page as it is. Otherwise it shows every 20 s what others have changed."""
    page.route(event.api, lambda route: route.abort())


def take_clock(page: Page) -> None:
    """Load a page again with a clock that the test can advance. Timers that were set before would keep the real one."""
    page.clock.install()
    page.reload()


def hour(page: Page, time: str, day: date = DAY) -> Locator:
    """Return the cell of an hour."""
    return page.get_by_role("gridcell", name=re.compile(rf"^{day:%A %-d %b} {time}"))


def answer(page: Page, name: str, *times: str, day: date = DAY) -> None:
    """Mark some hours, and save them under a name."""
    page.get_by_label("Your name", exact=True).fill(name)
    for time in times:
        hour(page, time, day).click()
    save(page)


def save(page: Page) -> None:
    """Press Save, and wait until the answer is saved."""
    page.get_by_role("button", name="Save", exact=True).click()
    expect(page.get_by_text("Saved.", exact=True)).to_be_visible()


def paint(page: Page, *times: str) -> None:
    """Mark some hours, and wait until they are stored without Save."""
    for time in times:
        hour(page, time).click()
    expect(page.locator("[data-state]")).to_have_text("Saved")


def choose_start(page: Page, time: str) -> None:
    """Choose a start in the first of the best times that has it. Some are folded in."""
    start = page.locator("#best").get_by_role("radio", name=time, exact=True, include_hidden=True).first
    expect(start).to_be_attached()
    if not start.is_visible():
        start.locator("xpath=ancestor::details/summary").click()
    start.check()
