"""A booking outlives its link, and no change of a user prolongs it. Redis ignores the tests' clock."""

from datetime import UTC, datetime, timedelta

import pytest
from django_redis import get_redis_connection

from tests.support.pages.page_bookings import booking_url, submit
from tests.support.system.commands import call, call_json
from user_service.contrib.bookings.services.lookups import booking_event_id
from user_service.contrib.meetings import store
from user_service.store import keys

ANN, BEN = "ann@example.org", "ben@example.org"
SLOT = {"start": "2030-04-01T10:00:00+02:00", "end": "2030-04-01T11:00:00+02:00"}
END = datetime(2030, 4, 1, 9, tzinfo=UTC)
USER_CHANGES = {
    "delete_user": ("delete_user", BEN, "--yes"),
    "change_email": ("change_email", BEN, "b@example.org"),
}


def book_on_page(office, **series):
    booked = submit(office.browsers["Ann"], booking_url([BEN], **SLOT, **series))
    office.receive()
    return booked["Location"].removeprefix("/event/")


def book_by_api(office):
    office.call("PUT", "/bookings/review", {"title": "Review", "attendees": [ANN, BEN], **SLOT})
    return booking_event_id("review")


def get_days_kept(event_id):
    return (datetime.fromtimestamp(get_redis_connection().expiretime(keys.event(event_id)), UTC) - END).days


def list_own_meetings(office):
    path = f"/users/{ANN}/meetings?start=2030-04-01&end=2030-04-02"
    return office.call("GET", path, token=office.get_token("Ann")).json()["results"]


@pytest.fixture
def ended(office, time_machine):
    """The id of a page booking whose link has ended. Ann has booked something else since."""
    event_id = book_on_page(office)
    office.browsers["Ann"].get(f"/event/{event_id}")
    time_machine.move_to(END + timedelta(days=70))
    get_redis_connection().delete(keys.delivery_log(event_id))  # it has expired by now
    slot = {"start": "2030-06-20T10:00:00Z", "end": "2030-06-20T11:00:00Z"}
    office.call("PUT", "/bookings/later", {"title": "Later", "attendees": [ANN], **slot})
    return event_id


@pytest.mark.parametrize("arguments", USER_CHANGES.values(), ids=USER_CHANGES)
@pytest.mark.parametrize("book", [book_by_api, book_on_page])
@pytest.mark.parametrize("stored_days", [400, 3650])
def test_change_of_a_user_keeps_the_expiry_of_a_past_booking(office, settings, book, arguments, stored_days):
    settings.BOOKING_DAYS = stored_days
    event_id = book(office)
    settings.BOOKING_DAYS = 400
    office.time_machine.move_to(END + timedelta(days=20))

    assert call(*arguments).code == 0

    assert BEN not in {participant.email for participant in store.get(event_id).user_participants}
    assert get_days_kept(event_id) == stored_days


@pytest.mark.quick
def test_link_of_a_page_booking_ends_after_30_days(office, time_machine):
    event_id = book_on_page(office)
    token = office.get_token("Ann")

    def get_statuses():
        return {
            office.browsers["Ann"].get(f"/event/{event_id}").status_code,
            office.api_request("GET", f"/events/{event_id}", token).status_code,
            office.api_request("GET", f"/events/{event_id}?format=ics", token).status_code,
        }

    time_machine.move_to(END + timedelta(days=30, minutes=-1))
    assert get_statuses() == {200}
    time_machine.move_to(END + timedelta(days=30, minutes=1))
    assert get_statuses() == {404}
    assert office.api_request("PATCH", f"/events/{event_id}", token, {"title": "Tea"}).status_code == 404
    assert office.api_request("DELETE", f"/events/{event_id}", token).status_code == 404
    assert office.use_link("Ben", f"/event/{event_id}").status_code == 404
    assert store.get_revisions([event_id]) == {event_id: None}
    assert get_days_kept(event_id) == 400


def test_own_meetings_have_a_booking_without_its_ended_link(office, ended):
    [meeting] = list_own_meetings(office)

    assert meeting["title"] == "Ann and Ben"
    assert ended not in str(meeting)


def test_commands_list_a_booking_without_its_ended_link(ended):
    [meeting] = call_json("list_meetings", ANN, "--from", "2030-04-01", "--to", "2030-04-01")["results"]
    event, _later = call_json("list_events")["results"]

    assert (meeting["id"], meeting["url"]) == (event["id"], event["url"]) == (ended, None)
    assert call_json("show_event", ended)["url"] is None


@pytest.mark.parametrize("path", ["/event/new", "/"])
def test_start_page_omits_an_ended_link(office, ended, path):
    page = office.browsers["Ann"].get(path, follow=True, headers={"Accept": "text/html"})

    assert page.status_code == 200
    assert ended not in page.text


def test_worker_extends_a_stored_page_booking(office, settings):
    settings.BOOKING_DAYS = 30
    event_id = book_on_page(office)
    settings.BOOKING_DAYS = 400
    office.time_machine.move_to(get_redis_connection().time()[0])

    assert call("run_worker", "--once").code == 0

    assert get_days_kept(event_id) == 400


@pytest.mark.parametrize("arguments", USER_CHANGES.values(), ids=USER_CHANGES)
def test_change_of_a_user_reaches_a_booking_whose_link_has_ended(office, ended, arguments):
    assert call(*arguments).code == 0

    assert BEN.encode() not in b"".join(get_redis_connection().hvals(keys.event(ended)))
    assert office.browsers["Ann"].get(f"/event/{ended}").status_code == 404
    assert office.receive() == []


def test_operator_deletes_a_booking_whose_link_has_ended(office, ended):
    assert call("delete_event", ended, "--yes").code == 0

    assert not get_redis_connection().exists(keys.event(ended))
    assert (list_own_meetings(office), office.receive()) == ([], [])
