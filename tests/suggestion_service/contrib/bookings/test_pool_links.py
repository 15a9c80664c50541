"""Pools in the form of suggestions, and whom their rows book."""

import json

import pytest
import requests

from tests.support.pages.browsable import HTML, read_controls, read_row_links, read_text_area, send_query_form

pytestmark = pytest.mark.usefixtures("availability")

WINDOW = {"start": "2030-01-07", "end": "2030-01-22", "timezone": "Europe/Berlin"}


@pytest.fixture
def team(store_user, users, settings):
    """Pat, and three therapists of whom Ada is not free when Pat is."""
    settings.PUBLIC_URLS = {**settings.PUBLIC_URLS, "user-service": users.url}
    hours = {"pat": "monday 09-12", "ada": "tuesday 09-12", "bea": "monday 09-12", "cy": "monday 09-12"}
    return [store_user(name, week) for name, week in hours.items()]


def read_booked(page):
    return read_controls(requests.get(read_row_links(page)[0]["Book"], headers=HTML, timeout=30))["attendees"].split()


@pytest.mark.parametrize("repeat", ["", "weekly"])
def test_one_name_on_each_line_is_one_pool_of_which_one_member_is_booked(client, team, repeat):
    pat, ada, bea, cy = team
    form = {"attendees": pat, "pools": f"{ada}\r\n{bea}\r\n{cy}\r\n", "repeat": repeat, **WINDOW}

    page = send_query_form(client, "/suggestions", form)

    assert read_booked(page) == [bea, pat]
    assert read_text_area(page, "pools") == f"{ada},{bea},{cy}"
    assert json.loads(read_text_area(page, "_content"))["pools"] == [{"attendees": [ada, bea, cy]}]


def test_pool_that_needs_two_books_two(client, team):
    page = send_query_form(client, "/suggestions", {"pools": f"2 {' '.join(team)}", **WINDOW})

    assert read_booked(page) == team[2:]


def test_posted_pools_have_links_too(client, team):
    pat, ada, bea, cy = team
    query = {"pools": [{"attendees": [pat]}, {"attendees": [ada, bea, cy], "min_attendees": 2.0}], **WINDOW}

    page = client.post("/suggestions", query, format="json", headers=HTML)

    assert read_booked(page) == [bea, cy, pat]
    assert client.get(read_row_links(page)[0]["ics"]).status_code == 200


def test_each_parameter_is_a_pool_of_its_own(client, team):
    query = {"pools": team[:2], **WINDOW}

    assert client.get("/suggestions", query).json()["suggestions"] == []
    assert send_query_form(client, "/suggestions", query).data["suggestions"] == []
