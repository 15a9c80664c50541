"""The fields of a booking that make its invitation fit for a customer."""

from typing import Any

import pytest
from icalendar import Calendar

from tests.support.api.problems import assert_problem
from tests.support.meetings.events import ANN, BEN, FIRST, RED, SEMINAR, hour

FIELDS = {
    "description": "Bring <b>ID</b>; ask for Ann, floor 2.\n\n\tC:\\New\nEND:VEVENT",
    "reply_to": "jobs@example.org",
    "timezone": "America/New_York",
    "place": "https://call.example.org/".ljust(2000, "x"),
}


@pytest.mark.parametrize(("slot", "series"), [(hour(10), {}), (FIRST, SEMINAR)])
def test_fields_are_returned_and_can_be_sent_back(api_request: Any, book: Any, slot: Any, series: Any) -> None:
    created = book("one", slot, ANN, **series | FIELDS)
    shown = api_request("GET", "/bookings/one").json()
    [listed] = api_request("GET", f"/bookings?attendees={ANN}").json()["results"]

    for body in (created.json(), shown, listed):
        assert body.items() >= {"id": "one", **FIELDS}.items()
        assert api_request("PUT", "/bookings/one", body)["ETag"] == created["ETag"]


def test_response_can_be_sent_to_another_id(api_request: Any, book: Any) -> None:
    original = book("one", hour(10), ANN).json()

    copied = api_request("PUT", "/bookings/two", original | hour(11))

    assert (copied.status_code, copied.json()) == (201, original | hour(11) | {"id": "two"})
    assert api_request("GET", "/bookings/one").json() == original


def test_single_booking_with_a_time_zone_is_still_returned_in_utc(book: Any) -> None:
    booked = book("one", {"start": "2030-01-07T05:00", "end": "2030-01-07T06:00"}, timezone="America/New_York")

    assert booked.json().items() >= hour(10).items()


@pytest.mark.parametrize("empty", [{}, {"description": None, "reply_to": None}, {"description": " \n"}])
def test_put_without_the_fields_removes_them(book: Any, empty: Any) -> None:
    book("one", hour(10), **FIELDS)

    assert book("one", hour(10), **empty).json().keys().isdisjoint({"description", "reply_to", "timezone"})


def test_description_stays_text_in_the_calendar_file(api_request: Any, book: Any) -> None:
    book("one", hour(10), description=FIELDS["description"].replace("\n", "\r\n"))

    content = api_request("GET", "/bookings/one?format=ics").content.replace(b"\r\n ", b"")

    assert b"DESCRIPTION:Bring <b>ID</b>\\; ask for Ann\\, floor 2.\\n\\n\tC:\\\\New\\nEND:VEVENT\r\n" in content
    assert len(Calendar.from_ical(content).events) == 1


@pytest.mark.usefixtures("mail_server")
def test_invitation_file_lists_attendees_and_invitees_once(api_request: Any, book: Any) -> None:
    book("one", hour(10), ANN, BEN, invite=["candidate@example.org", ANN])

    [vevent] = Calendar.from_ical(api_request("GET", f"/bookings/one?format=ics&organizer={RED}").content).events

    assert [(attendee.email, attendee.params["RSVP"]) for attendee in vevent["ATTENDEE"]] == [
        (ANN, "TRUE"),
        (BEN, "TRUE"),
        ("candidate@example.org", "TRUE"),
    ]


@pytest.mark.parametrize(
    ("field", "value", "message"),
    [
        pytest.param("description", "x" * 2001, "no more than 2000 characters", id="long description"),
        pytest.param("place", "x" * 2001, "no more than 2000 characters", id="long place"),
        ("description", "a\x1b[2Jb", "Remove the control characters"),
        ("description", 7, "Not a valid string"),
        ("reply_to", "jobs", "Enter a valid email address"),
        ("reply_to", "a@example.org\r\nBcc: b@example.org", "Use only ASCII letters"),
    ],
)
def test_invalid_field_is_rejected(api_request: Any, book: Any, field: str, value: Any, message: str) -> None:
    rejected = book("one", hour(10), **{field: value})

    assert_problem(rejected, 400, f"{field}: ")
    assert message in rejected.json()["detail"]
    assert api_request("GET", "/bookings/one").status_code == 404
