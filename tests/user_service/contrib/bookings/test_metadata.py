"""The strings that a client stores with a booking."""

import pytest

from tests.support.api.problems import assert_problem
from tests.support.meetings.events import ANN, BEN, FIRST, SEMINAR, hour
from tests.support.system.commands import call
from user_service.store import users

ROLES = {"examiner": ANN, "supervisor": BEN, "note": " <b>Prüfung</b>\n", "empty": ""}


def test_put_keeps_metadata_unless_it_has_the_field(api_request, book):
    created = book("one", hour(9), metadata=ROLES)

    assert created.json()["metadata"] == ROLES
    assert book("one", hour(9), metadata=dict(reversed(ROLES.items())))["ETag"] == created["ETag"]
    assert book("one", hour(10)).json()["metadata"] == ROLES
    assert api_request("GET", "/bookings").json()["results"][0]["metadata"] == ROLES
    assert book("one", hour(10), metadata={"room": "2"}).json()["metadata"] == {"room": "2"}
    assert book("one", hour(10), metadata={}).status_code == 200
    assert "metadata" not in api_request("GET", "/bookings/one").json()


def test_replaced_date_starts_with_the_metadata_of_its_series(book):
    book("seminar", FIRST, **SEMINAR, metadata=ROLES)

    assert book("moved", hour(9), booking="seminar", replaces="2030-03-11").json()["metadata"] == ROLES


def test_reused_id_inherits_no_metadata(book):
    book("one", hour(9), ANN, metadata=ROLES)
    users.delete(ANN)  # the booking stays stored until the deletion's scan reaches it

    reused = book("one", hour(9), BEN)

    assert (reused.status_code, "metadata" in reused.json()) == (201, False)


def test_only_bookings_return_metadata(api_request, book):
    book("one", hour(9), metadata={"case": "confidential"})

    outputs = [api_request("GET", path).text for path in (f"/users/{ANN}/meetings", "/bookings/one?format=ics")]
    outputs += [call(*command, "--json").out for command in (("show_event", "one"), ("list_meetings", ANN))]

    assert all("Interview" in output and "confidential" not in output for output in outputs)


def test_form_omits_metadata(book, client):
    book("one", hour(9), metadata=ROLES)

    page = client.get("/bookings/one", headers={"Accept": "text/html"}).text

    assert 'name="title" value="Interview"' in page
    assert 'name="metadata"' not in page
    assert "<b>Prüfung" not in page


def test_deleting_and_renaming_a_user_leave_metadata_like_the_description(api_request, book):
    book("one", hour(9), metadata=ROLES, description=BEN)

    assert call("delete_user", BEN, "--yes").code == call("change_email", ANN, "ann@example.com").code == 0

    stored = api_request("GET", "/bookings/one").json()
    assert (stored["attendees"], stored["description"], stored["metadata"]) == (["ann@example.com"], BEN, ROLES)


@pytest.mark.parametrize("metadata", [dict.fromkeys(map(str, range(50)), "x"), {"k": "x" * 4095}], ids=["50", "4 kB"])
def test_metadata_at_its_limits_is_stored(book, metadata):
    assert book("one", hour(9), metadata=metadata).json()["metadata"] == metadata


@pytest.mark.parametrize(
    "metadata",
    [dict.fromkeys(map(str, range(51)), "x"), {"k": "ü" * 2048}, {"k" * 4097: ""}, {"k": 1}, {"k": None}, ["k"], "k"],
    ids=["51", "long value", "long name", "number", "null", "list", "text"],
)
def test_other_metadata_is_rejected(book, metadata):
    assert_problem(book("one", hour(9), metadata=metadata), 400, "metadata: Send an object of up to 50 strings")
