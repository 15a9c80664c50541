"""A booking keeps its local time in the form of the browsable API."""

import re

import pytest

from tests.support.api.problems import assert_problem
from tests.support.meetings.events import ALWAYS, ANN, FIRST, SEMINAR, hour

BERLIN = {"timezone": "Europe/Berlin"}
HTML = {"Accept": "text/html"}


def get_form(client, booking_id):
    page = client.get(f"/bookings/{booking_id}", headers=HTML).text
    return dict(re.findall(r'name="(start|end|timezone)" value="(.*?)"', page))


def test_booking_that_was_sent_with_an_offset_has_the_local_time_of_an_attendee(book, client, create_user):
    create_user("cy@example.org", availability=ALWAYS, **BERLIN)
    saved = book("one", hour(9), ANN, "cy@example.org").json()

    form = get_form(client, "one")
    moved = book("one", {name: text.replace("01-07", "04-08") for name, text in form.items()}, ANN, "cy@example.org")

    assert (saved["start"], "timezone" in saved) == ("2030-01-07T09:00:00Z", False)
    assert form == {"start": "2030-01-07T10:00", "end": "2030-01-07T11:00", **BERLIN}
    assert moved.json()["start"] == "2030-04-08T08:00:00Z"


def test_form_is_in_utc_if_everyone_is(book, client):
    book("one", hour(9))

    assert get_form(client, "one") == {"start": "2030-01-07T09:00", "end": "2030-01-07T10:00", "timezone": "UTC"}


def test_placeholder_has_no_offset(client):
    page = client.get("/bookings/new", headers=HTML).text

    assert re.search(r'name="start"[^>]*placeholder="e.g. 2030-01-07 09:00"', page)


def test_date_and_time_can_be_separated_by_a_space(book):
    saved = book("one", {"start": "2030-03-22 10:00", "end": "2030-03-22 11:00"}, **BERLIN)

    assert saved.json()["start"] == "2030-03-22T09:00:00Z"


@pytest.mark.parametrize(
    ("start", "end", "series", "rejected"),
    [
        ("02:30", "04:00", {}, "start"),
        ("01:00", "02:01", {}, "end"),
        ("02:00", "04:00", SEMINAR, "start"),
        ("01:00", "02:00", SEMINAR, None),
        ("02:00", "04:00", {}, None),
        ("03:00", "04:00", SEMINAR, None),
        ("02:30+01:00", "04:00", {}, None),
    ],
)
def test_local_time_inside_a_clock_gap_is_rejected(book, start, end, series, rejected):
    response = book("one", {"start": f"2030-03-31T{start}", "end": f"2030-03-31T{end}"}, **BERLIN, **series)

    if rejected:
        assert_problem(response, 400, f"{rejected}: The clocks skip this time in Europe/Berlin.")
    else:
        assert response.status_code == 201


def test_page_names_skipped_dates_that_skip_nothing(book, client):
    def get_notes(skipped):
        assert book("seminar", FIRST, **SEMINAR, skipped=skipped).status_code in (200, 201)
        return re.findall(r"skip nothing: ([^.]*)\.", client.get("/bookings/seminar", headers=HTML).text)

    assert get_notes(["2030-03-11", "2030-03-12", "2030-12-25"]) == ["2030-03-12, 2030-12-25"]
    assert get_notes(["2030-03-11"]) == []
