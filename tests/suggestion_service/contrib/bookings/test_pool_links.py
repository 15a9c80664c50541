"""Pools in the form of suggestions, and whom their rows book."""

import json

import pytest
import requests

from tests.support.calendars.ical_parsers import parse_calendar
from tests.support.pages.browsable import (
    HTML,
    read_controls,
    read_row_links,
    read_rows,
    read_text_area,
    send_query_form,
)
from tests.support.scheduling.queries import put_resource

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

    assert read_booked(page) == [team[2], team[0]]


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


def read_file(client, page):
    return parse_calendar(client.get(read_row_links(page)[0]["ics"]).text).vevent


@pytest.mark.parametrize("query", [{}, {"stretches": "true"}, {"repeat": "weekly"}])
def test_row_file_and_booking_take_the_first_typed_member_who_is_free(client, team, query):
    pat, ada, bea, cy = team

    page = send_query_form(client, "/suggestions", {"attendees": pat, "pools": f"{ada} {cy} {bea}", **query, **WINDOW})

    vevent = read_file(client, page)
    assert read_booked(page) == [cy, pat]
    assert read_rows(page)[0]["From pools"] == cy
    assert (vevent.summary.value, vevent.description.value) == ("Meeting with Cy and Pat", f"From the pools: {cy}")
    assert page.data["pools"][0]["attendees"] == [ada, bea, cy]


def test_series_passes_over_a_member_who_misses_a_date(client, team, users):
    pat, _, bea, cy = team
    put_resource(users, bea, "overrides/2030-01-14", {"intervals": []})

    page = send_query_form(
        client, "/suggestions", {"attendees": pat, "pools": f"{bea} {cy}", "repeat": "weekly", **WINDOW}
    )

    assert (read_rows(page)[0]["From pools"], read_booked(page)) == (cy, [cy, pat])
    assert read_file(client, page).description.value == f"From the pools: {cy}"


def test_uid_depends_on_the_chosen_members_alone(client, team):
    pat, ada, bea, cy = team

    def get_uid(pool, **query):
        response = client.get("/suggestions", {"attendees": pat, "pools": pool, "format": "ics", **query, **WINDOW})
        return parse_calendar(response.text).vevent.uid.value

    assert get_uid(f"{bea} {cy}") == get_uid(f"{ada} {bea}", names="false") != get_uid(f"{cy} {bea}")


def test_names_false_names_no_member(client, team):
    page = send_query_form(client, "/suggestions", {"pools": " ".join(team), "names": "false", **WINDOW})

    assert "From pools" not in read_rows(page)[0]
    assert "@" not in client.get(read_row_links(page)[0]["ics"]).text


def test_address_of_a_member_stays_text(client, team, users):
    address = '"<b>x</b>;a,\\n"@example.org'
    user = {
        "email": address,
        "name": "Odd",
        "availability": {"intervals": [{"day": "monday", "start": "09:00", "end": "12:00"}]},
    }
    requests.post(f"{users.url}/users", json=user, timeout=30).raise_for_status()

    page = send_query_form(client, "/suggestions", {"pools": f"{address} {team[0]}", **WINDOW})

    assert (read_rows(page)[0]["From pools"], "<b>x</b>" in page.text) == (address, False)
    assert read_file(client, page).description.value == f"From the pools: {address}"
