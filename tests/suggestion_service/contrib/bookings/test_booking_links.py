"""The links from the table of suggestions to the form of a booking."""

import pytest
import requests

from tests.support.pages.browsable import HTML, read_controls, read_row_links

pytestmark = pytest.mark.usefixtures("availability")

WINDOW = {"start": "2030-01-07", "end": "2030-01-22", "timezone": "Europe/Berlin"}


@pytest.fixture
def get_links(client, users, settings):
    settings.PUBLIC_URLS = {**settings.PUBLIC_URLS, "user-service": users.url}
    return lambda **query: read_row_links(client.get("/suggestions", WINDOW | query, headers=HTML))[0]


def open_form(url):
    return read_controls(requests.get(url, headers=HTML, timeout=30))


@pytest.mark.parametrize(
    ("query", "fields"),
    [
        ({}, {}),
        ({"stretches": "true", "names": "false"}, {}),
        ({"buffer": 15}, {"buffer": "15"}),
        ({"repeat": "weekly"}, {"repeat": "weekly", "until": "2030-01-21"}),
    ],
)
def test_book_fills_the_form_in_local_time_for_those_who_are_free(get_links, store_user, query, fields):
    ann, bob = store_user("ann+1", "monday 09-12"), store_user("bob")

    links = get_links(attendees=ann, optional_attendees=bob, **query)

    slot = {"start": "2030-01-07T10:00", "end": "2030-01-07T11:00", "timezone": "Europe/Berlin"}
    assert open_form(links["Book"]) == {"attendees": ann, **slot, **fields}


def test_series_is_booked_without_its_skipped_dates(get_links, store_user, users):
    ann = store_user("ann", "monday 09-12")
    requests.put(f"{users.url}/users/{ann}/overrides/2030-01-14", json={"intervals": []}, timeout=30)

    assert open_form(get_links(attendees=ann, repeat="weekly")["Book"])["skipped"] == "2030-01-14"


def test_query_for_a_booking_offers_to_move_it_instead(get_links, store_user, users):
    ann = store_user("ann", "monday 09-12")
    booking = {"title": "Talk", "attendees": [ann], "start": "2030-01-14T09:00Z", "end": "2030-01-14T10:00Z"}
    requests.put(f"{users.url}/bookings/a%3F1", json=booking, timeout=30).raise_for_status()

    links = get_links(attendees=ann, booking="a?1")

    assert list(links) == ["Move here", "ics"]
    form = open_form(links["Move here"])
    assert (form["title"], form["start"], form["timezone"]) == ("Talk", "2030-01-07T09:00", "UTC")
    assert list(get_links(attendees=ann, booking="a?1", repeat="weekly")) == ["ics"]
