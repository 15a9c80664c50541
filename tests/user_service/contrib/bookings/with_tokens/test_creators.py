"""Only the user who made an API booking, and the scope `users:write`, may change or cancel it."""

import pytest

from tests.support.access.tokens import ANN, BOB
from tests.support.api.problems import assert_problem
from tests.support.meetings.events import hour
from tests.support.system.commands import call

HIRING, SALES, PATH = "hiring@example.org", "sales@example.org", "/bookings/4711"
TAKEN = "Another user has made a booking with this id. Choose another id."
INTERVIEW = {"title": "Interview", "attendees": [ANN], **hour(9)}
DEMO = {"title": "Demo", "attendees": [BOB], **hour(10)}


@pytest.fixture
def create_integration(create_user, create_token, ann, bob):
    def create_integration(email):
        create_user(email)
        return create_token(email, "bookings", "freebusy:read:all")

    return create_integration


@pytest.fixture
def hiring(create_integration, api_request):
    token = create_integration(HIRING)
    assert api_request("PUT", PATH, token, INTERVIEW).status_code == 201
    return token


@pytest.fixture
def sales(create_integration):
    return create_integration(SALES)


def test_another_user_can_read_a_booking_but_not_change_it(hiring, sales, api_request):
    etag = api_request("GET", PATH, hiring)["ETag"]

    for response in (
        api_request("PUT", PATH, sales, DEMO),
        api_request("PUT", PATH, sales, INTERVIEW),
        api_request("PUT", PATH, sales, DEMO, **{"If-None-Match": "*"}),
        api_request("DELETE", PATH, sales),
    ):
        assert_problem(response, 403, TAKEN)
        assert HIRING not in response.text

    assert api_request("GET", PATH, sales)["ETag"] == etag


def test_id_is_free_once_any_token_of_the_creator_has_canceled(hiring, sales, create_token, api_request):
    rotated = create_token(HIRING, "bookings", "freebusy:read:all")

    assert api_request("DELETE", PATH, rotated).status_code == 204
    assert api_request("PUT", PATH, sales, DEMO).status_code == 201
    assert_problem(api_request("DELETE", PATH, hiring), 403, TAKEN)


def test_administrator_changes_a_booking_without_taking_it_over(hiring, sales, root, api_request):
    assert api_request("PUT", PATH, root, INTERVIEW | hour(11)).status_code == 200

    assert_problem(api_request("PUT", PATH, sales, DEMO), 403, TAKEN)
    assert api_request("PUT", PATH, hiring, INTERVIEW).status_code == 200
    assert api_request("DELETE", PATH, root).status_code == 204


def test_booking_follows_its_creator_to_a_new_email(hiring, create_integration, create_token, api_request):
    assert call("change_email", HIRING, "jobs@example.org").code == 0
    successor = create_integration(HIRING)

    assert_problem(api_request("DELETE", PATH, successor), 403, TAKEN)
    renamed = create_token("jobs@example.org", "bookings", "freebusy:read:all")
    assert api_request("DELETE", PATH, renamed).status_code == 204


@pytest.mark.parametrize("is_command", [False, True])
def test_booking_of_a_deleted_user_becomes_open(hiring, sales, root, api_request, is_command):
    if is_command:
        assert call("delete_user", HIRING, "--yes").code == 0
    else:
        assert api_request("DELETE", f"/users/{HIRING}", root).status_code == 204

    assert api_request("PUT", PATH, sales, INTERVIEW | hour(11)).status_code == 200
    assert api_request("DELETE", PATH, sales).status_code == 204


def test_deleting_an_attendee_does_not_open_a_booking(hiring, sales, root, api_request):
    assert api_request("PUT", PATH, hiring, INTERVIEW | {"attendees": [ANN, BOB]}).status_code == 200

    assert api_request("DELETE", f"/users/{BOB}", root).status_code == 204

    assert_problem(api_request("DELETE", PATH, sales), 403, TAKEN)
