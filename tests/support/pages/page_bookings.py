"""Book, move and decline meetings through the pages."""

import re
from datetime import datetime
from typing import Any
from urllib.parse import urlencode

from django.test import Client

from common.domain.timezones import EPOCH, MINUTE
from tests.support.pages.parsing import read_form, read_markup

# 7 January 2030 is a Monday.
TEN = {"start": "2030-01-07T10:00:00+01:00", "end": "2030-01-07T11:00:00+01:00", "timezone": "Europe/Berlin"}


def hours(start: str, end: str) -> dict[str, Any]:
    days = ("monday", "tuesday", "wednesday", "thursday", "friday")
    return {"intervals": [{"day": day, "start": start, "end": end} for day in days]}


def booking_url(attendees: list[str], **fields: Any) -> str:
    return f"/event/book?{urlencode({'attendees': attendees} | TEN | fields, doseq=True)}"


def submit(browser: Client, address: str, **typed: Any) -> Any:
    """Fill in the form at this URL, and submit it."""
    page = browser.get(address)
    assert page.status_code == 200, page.text
    return browser.post(address, read_form(page) | typed)


def book(browser: Client, attendees: list[str], **fields: Any) -> str:
    """Book these attendees, and return the path of the event."""
    response = submit(browser, booking_url(attendees, **fields))
    assert response.status_code == 302, read_markup(response)
    return str(response["Location"])


def get_busy_times(api_request: Any, email: str) -> list[str]:
    """Return when a user is busy in January 2030, in UTC."""
    start, end = ((datetime.fromisoformat(f"2030-0{month}-01T00:00Z") - EPOCH) // MINUTE for month in (1, 2))
    response = api_request("POST", "/users/availability/query", {"emails": [email], "start": start, "end": end})
    return [f"{EPOCH + since * MINUTE:%d %H:%M}" for since, _ in response.json().get("busy", {}).get(email, [])]


def reschedule(browser: Client, path: str, begin: str) -> Any:
    """Reschedule to a typed time in Europe/Berlin."""
    form = read_form(browser.get(f"{path}/reschedule?manual"))
    return browser.post(f"{path}/reschedule", form | {"begin": begin, "timezone": "Europe/Berlin"})


def decline(browser: Client, path: str, name: str) -> None:
    """Press "I can't come", and confirm."""
    confirmation = browser.post(f"{path}/people", read_form(browser.get(path)) | {"remove": name})
    assert ">Decline</button>" in confirmation.text
    assert browser.post(f"{path}/people", read_form(confirmation)).status_code == 302


def read_dates(page: Any) -> list[str]:
    """Return the text of each row in the list of a series' dates, with its buttons."""
    lists = re.findall(r'<ul class="series-dates">(.*?)</ul>', page.text, re.DOTALL)
    rows = re.findall(r"<li.*?</li>", "".join(lists), re.DOTALL)
    return [" ".join(re.sub("<.*?>", " ", row).split()) for row in rows]
