"""Actions on the event pages, as a browser without JavaScript performs them."""

import re
from datetime import date, timedelta
from functools import cache
from http.cookies import SimpleCookie
from typing import Any

from django.test import Client

from tests.support.pages.parsing import read_form

DAY = date.today() + timedelta(days=7)  # noqa: DTZ011


def create(browser: Client, **fields: Any) -> str:
    """Fill in the form for a new event; return the path of its page."""
    form, cookies = _open_form(date.today())  # noqa: DTZ011
    browser.cookies.update(cookies)
    created = browser.post(
        "/event/new", form | {"kind": "dates", "dates": [str(DAY)], "timezone": "Europe/Berlin"} | fields
    )
    assert created.status_code == 302, created.content.decode()
    return str(created["Location"])


@cache
def _open_form(today: date) -> tuple[dict[str, list[str]], SimpleCookie]:
    """Return the fields of the form for a new event, and its cookies. Cached, because the page is slow."""
    browser = Client()
    return read_form(browser.get("/event/new")), browser.cookies


def save(browser: Client, path: str, name: str, *cells: str, **fields: Any) -> Any:
    """Submit an answer on the event page."""
    return browser.post(path, read_form(browser.get(path)) | {"name": name, "free": list(cells)} | fields)


def confirm(browser: Client, action: str, **fields: Any) -> Any:
    """Submit a form of the event page and confirm it. Checks that nothing changes before the confirmation."""
    page = action.rpartition("/")[0]
    before = browser.get(page.replace("event", "events")).content
    confirmation = browser.post(action, read_form(browser.get(page)) | fields)
    assert (confirmation.status_code, browser.get(page.replace("event", "events")).content) == (200, before)
    return browser.post(action, read_form(confirmation))


def press(browser: Client, action: str, page: Any, text: str) -> None:
    """Press the button with this text, and check that the form is accepted."""
    assert click(browser, action, page, text).status_code == 302


def click(browser: Client, action: str, page: Any, text: str) -> Any:
    """Press the button with this text, or that in the row of this date, and return the response."""
    button = re.search(rf'<button[^>]* name="([^"]+)" value="([^"]+)"[^>]*(>{text}</button>|: {text}">)', page.text)
    assert button, text
    return browser.post(action, read_form(page) | {button[1]: button[2]})


def extract_link_path(text: str) -> str:
    """Return the path of the subscription link in an email."""
    match = re.search(r"http://localhost:8001(/event/\S+/mail\S+)", text)
    assert match, text
    return match[1]
