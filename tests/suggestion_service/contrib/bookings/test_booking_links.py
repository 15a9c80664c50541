"""The links from the table of suggestions to the form of a booking."""

import pytest
import requests

from tests.support.pages.browsable import HTML, read_controls, read_messages, read_row_links, read_text_area

pytestmark = pytest.mark.usefixtures("availability")

WINDOW = {"start": "2030-01-07", "end": "2030-01-22", "timezone": "Europe/Berlin"}


@pytest.fixture
def get_links(client, users, settings):
    settings.PUBLIC_URLS = {**settings.PUBLIC_URLS, "user-service": users.url}
    return lambda **query: read_row_links(client.get("/suggestions", WINDOW | query, headers=HTML))[0]


def submit_form(url):
    """Send the form that a link opens, with a title. Return the saved booking."""
    page = requests.get(url, headers=HTML, timeout=30)
    fields = {name: (None, text) for name, text in ({"title": "Talk"} | read_controls(page)).items()}
    path, origin = page.url.partition("?")[0], url.partition("/bookings")[0]
    saved = requests.put(path, files=fields, headers={**HTML, "Origin": origin}, timeout=30)
    assert saved.ok, read_messages(saved, "alert")
    return requests.get(path, timeout=30).json()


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
    assert read_messages(requests.get(links["Move here"], headers=HTML, timeout=30), "status") == ""
    assert list(get_links(attendees=ann, booking="a?1", repeat="weekly")) == ["ics"]


@pytest.mark.parametrize("days", [["2030-01-14"], ["2030-01-21"], ["2030-01-14", "2030-01-21"]])
def test_series_skips_the_dates_that_a_required_attendee_misses(get_links, store_user, users, days):
    team = [store_user(name, "monday 09-10") for name in ("ann", "bob", "cy")]
    for day in days:
        requests.put(f"{users.url}/users/{team[0]}/overrides/{day}", json={"intervals": []}, timeout=30)

    booking = submit_form(get_links(attendees=team, repeat="weekly")[f"Book {3 - len(days)} of 3 dates"])

    assert (booking["attendees"], booking["skipped"], booking["until"]) == (team, days, "2030-01-21")


def test_optional_attendee_costs_a_series_no_date(get_links, store_user, users):
    ann, bob = (store_user(name, "monday 09-10") for name in ("ann", "bob"))
    requests.put(f"{users.url}/users/{bob}/overrides/2030-01-14", json={"intervals": []}, timeout=30)

    booking = submit_form(get_links(attendees=ann, optional_attendees=bob, repeat="weekly")["Book"])

    assert (booking["attendees"], booking.get("skipped", [])) == ([ann], [])


def test_series_whose_first_date_a_required_attendee_misses_cannot_be_booked(client, get_links, store_user, users):
    ann, bob = (store_user(name, "monday 09-10") for name in ("ann", "bob"))
    requests.put(f"{users.url}/users/{ann}/overrides/2030-01-07", json={"intervals": []}, timeout=30)

    query = {"attendees": [ann, bob], "min_attendees": 1, "repeat": "weekly"}

    assert list(get_links(**query)) == ["ics"]
    assert "not free on the first date" in client.get("/suggestions", WINDOW | query, headers=HTML).text


def test_booking_is_moved_with_the_attendees_of_the_row(get_links, store_user, users):
    ann, bob, cy = (store_user(name, "monday 09-12") for name in ("ann", "bob", "cy"))
    booking = {"title": "Talk", "attendees": [ann, bob], "start": "2030-01-14T09:00Z", "end": "2030-01-14T10:00Z"}
    requests.put(f"{users.url}/bookings/sick", json=booking, timeout=30).raise_for_status()
    requests.put(f"{users.url}/users/{ann}/overrides/2030-01-07", json={"intervals": []}, timeout=30)

    url = get_links(attendees=[bob, cy], booking="sick")["Move here"]
    notes = read_messages(requests.get(url, headers=HTML, timeout=30), "status")
    moved = submit_form(url)

    assert notes == f"This also removes {ann}. This also adds {cy}."
    assert (moved["attendees"], moved["start"]) == ([bob, cy], "2030-01-07T09:00:00Z")


def test_date_of_a_series_is_moved_by_a_replacement(client, get_links, store_user, users):
    ann = store_user("ann", "monday 09-12")
    slot = {"start": "2030-01-07T09:00:00Z", "end": "2030-01-07T10:00:00Z"}
    series = {"title": "Class", "attendees": [ann], **slot, "repeat": "weekly", "until": "2030-01-21"}
    requests.put(f"{users.url}/bookings/class", json=series, timeout=30).raise_for_status()
    query = {"attendees": ann, "booking": "class", "replaces": "2030-01-14", "start": "2030-01-14T10:30"}

    moved = submit_form(get_links(**query)["Move here"])

    assert (moved["title"], moved["start"]) == ("Class", "2030-01-14T09:30:00Z")
    assert moved["replacement_for"] == {"id": "class", "date": "2030-01-14"}
    assert "replaces" in read_text_area(client.get("/suggestions", WINDOW | query, headers=HTML), "_content")
