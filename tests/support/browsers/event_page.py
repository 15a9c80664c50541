"""Helpers for browser tests of the event page: test events, and the participants' actions."""

import re
from datetime import date, datetime, timedelta
from typing import Any
from urllib.parse import quote
from zoneinfo import ZoneInfo

import requests
from playwright.sync_api import Locator, Page, expect

from tests.support.browsers.browser import TIMEZONE
from tests.support.system.servers import System


def at(day: date, time: str = "00:00") -> datetime:
    """Return a time of a day in Berlin."""
    return datetime.fromisoformat(f"{day}T{time}").replace(tzinfo=ZoneInfo(TIMEZONE))


def now() -> datetime:
    """Return the time in Berlin."""
    return datetime.now(ZoneInfo(TIMEZONE))


def pick_event_day() -> date:
    """Return a day about a week ahead that has 24 hours, like the next one."""
    day, later = (now().date() + timedelta(days=number) for number in (7, 9))
    return day if at(day).utcoffset() == at(later).utcoffset() else later


DAY = pick_event_day()


class Event:
    """An event that a test has created with the API."""

    def __init__(self, system: System, **overrides: Any) -> None:
        defaults = {"title": "Team lunch", "timezone": TIMEZONE, "dates": [str(DAY)], "start": "09:00", "end": "17:00"}
        body = {name: value for name, value in (defaults | overrides).items() if value is not None}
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
    def participant_names(self) -> list[str]:
        """The names of the participants."""
        return [person["name"] for person in requests.get(self.api, timeout=30).json()["people"]]

    def answer(self, name: str, start: str, end: str, day: date | str = DAY, key: str = "") -> str:
        """Save an answer with one interval through the API. Return the key, if the participant is new."""
        body = {"intervals": [{"day" if isinstance(day, str) else "date": str(day), "start": start, "end": end}]}
        headers = {"Authorization": f"Bearer {key}"} if key else {}
        response = requests.put(f"{self.api}/people/{quote(name)}", json=body, headers=headers, timeout=30)
        assert response.ok, response.text
        return str(response.json().get("key", ""))

    def hours(self, name: str) -> list[str]:
        """Return a participant's saved intervals, such as 10:00-12:00."""
        headers = {"Authorization": f"Bearer {self.key}"}
        stored = requests.get(f"{self.api}/people/{quote(name)}", headers=headers, timeout=30).json()
        return [f"{interval['start']}-{interval['end']}" for interval in stored.get("intervals", [])]

    def call(self, method: str, path: str = "", **body: Any) -> Any:
        """Send a request of the organizer, and return its JSON, if any."""
        headers = {"Authorization": f"Bearer {self.key}"}
        response = requests.request(method, self.api + path, json=body or None, headers=headers, timeout=30)
        assert response.ok, response.text
        return response.content and response.json()

    def schedule(self, start: str, end: str, day: date = DAY) -> None:
        """Schedule the event through the API. The times are in UTC."""
        body = {"start": f"{day}T{start}:00Z", "end": f"{day}T{end}:00Z"}
        headers = {"Authorization": f"Bearer {self.key}"}
        assert requests.put(f"{self.api}/slot", json=body, headers=headers, timeout=30).ok


def stop_updates(page: Page, event: Event) -> None:
    """Block the polling with which the page shows others' changes every 20 s."""
    page.route(event.api, lambda route: route.abort())


def install_fake_clock(page: Page) -> None:
    """Install a clock that the test can advance, and reload, because existing timers would keep the real one."""
    page.clock.install()
    page.reload()


def schedule_button(page: Page) -> Locator:
    """Return the button that schedules the best suggestion."""
    return page.locator("#best button").first


def hour_cell(page: Page, time: str, day: date = DAY) -> Locator:
    """Return the cell of an hour."""
    return page.get_by_role("gridcell", name=re.compile(rf"^{day:%A %-d %b} {time}"))


def answer(page: Page, name: str, *times: str, day: date = DAY) -> None:
    """Mark some hours, and save them under a name."""
    page.get_by_label("Your name", exact=True).fill(name)
    for time in times:
        hour_cell(page, time, day).click()
    save(page)


def save(page: Page) -> None:
    """Press Save, and wait until the answer is saved."""
    page.get_by_role("button", name="Save", exact=True).click()
    expect(page.get_by_text("Saved.", exact=True)).to_be_visible()


def paint(page: Page, *times: str) -> None:
    """Mark some hours, and wait for the autosave."""
    for time in times:
        hour_cell(page, time).click()
    expect(page.locator("[data-state]")).to_have_text("Saved")


def choose_start(page: Page, time: str) -> None:
    """Select a start in the best suggestion."""
    menu = page.locator("#best li").first.get_by_role("combobox")
    menu.select_option(label=menu.locator("option", has_text=re.compile(f"^{time}")).text_content())


def open_heatmap(page: Page) -> None:
    """Expand the heat map, which is collapsed until a guest has answered."""
    page.locator("#overview > summary").click()
