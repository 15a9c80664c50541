"""Links and redirects lead back to the answer that is being edited."""

import re
from html import unescape
from typing import Any
from urllib.parse import urljoin

import pytest
from django.test import Client

from common.contrib.pages.cookies import TIMEZONE_COOKIE
from tests.support.pages.event_pages import DAY, create, save
from tests.support.pages.parsing import read_form

NAME, QUERY = "Dora & Co", "?person=Dora+%26+Co"


@pytest.fixture
def path(visitor: Client) -> str:
    """The visitor's poll, with two answers."""
    path = create(visitor)
    save(visitor, path, "Ann", f"{DAY}.09")
    save(Client(), path, NAME, f"{DAY}.10")
    return path


def follow(browser: Client, page: Any, text: str) -> Any:
    [url] = re.findall(rf'href="([^"]*)"[^>]*>{text}</a>', page.text)
    return browser.get(urljoin(page.wsgi_request.path, unescape(url)))


@pytest.mark.parametrize(("query", "name"), [(QUERY, NAME), ("?person=", "")])
def test_switching_the_time_zone_keeps_the_participant(visitor: Client, path: str, query: str, name: str) -> None:
    visitor.cookies[TIMEZONE_COOKIE] = "Asia/Tokyo"

    form = read_form(follow(visitor, visitor.get(path + query), "Show Europe/Berlin time"))

    assert (form["before"], form["timezone"]) == ([name], ["Europe/Berlin"])


@pytest.mark.parametrize(("button", "link"), [("remove", "Go back"), ("renew", "Cancel")])
def test_canceled_confirmation_returns_to_the_participant(visitor: Client, path: str, button: str, link: str) -> None:
    page = visitor.get(path + QUERY)
    [action] = re.findall(r'action="([^"]*/people[^"]*)"', page.text)

    confirmation = visitor.post(unescape(action), read_form(page) | {button: NAME})

    assert read_form(follow(visitor, confirmation, link))["before"] == [NAME]


def test_saving_in_an_older_tab_keeps_its_participant(visitor: Client, path: str) -> None:
    older_tab = read_form(visitor.get(path))
    visitor.post(f"{path}/key", {"csrfmiddlewaretoken": older_tab["csrfmiddlewaretoken"]})
    save(visitor, path, "Cleo", f"{DAY}.11")

    page = visitor.post(path, older_tab | {"free": f"{DAY}.12"}, follow=True)

    assert read_form(page)["before"] == ["Ann"]


@pytest.mark.parametrize(("query", "name"), [("?person=Ann", "Ann"), ("?person=Ann", NAME), (QUERY, NAME)])
def test_request_without_a_previous_name_changes_no_answer(visitor: Client, path: str, query: str, name: str) -> None:
    token = read_form(visitor.get(path))["csrfmiddlewaretoken"]
    data = {"csrfmiddlewaretoken": token, "name": name, "timezone": "Europe/Berlin", "free": f"{DAY}.12"}

    assert visitor.post(path + query, data).status_code == 403

    assert read_form(visitor.get(path))["free"] == [f"{DAY}.09"]
    assert read_form(visitor.get(path + QUERY))["free"] == [f"{DAY}.10"]


@pytest.mark.parametrize("name", ["Eve", "Evelyn"])
def test_organizers_autosave_keeps_the_marks_of_a_guest_who_has_changed_her_name(
    visitor: Client, path: str, name: str
) -> None:
    guest = Client()
    save(guest, path, "Eve", f"{DAY}.10")
    organizers_form = read_form(visitor.get(f"{path}?person=Eve"))
    guest.post(path, read_form(guest.get(path)) | {"name": "Evelyn", "sure": "renamed"})

    one_cell = {"name": name, "free": f"{DAY}.12", "shown": "", "by_itself": "1"}
    visitor.post(f"{path}?person=Eve", organizers_form | one_cell)

    form = read_form(guest.get(path))
    assert form["before"] == ["Evelyn"]
    assert form["free"] == ([f"{DAY}.10", f"{DAY}.12"] if name == "Evelyn" else [f"{DAY}.10"])
