"""The scopes that the endpoints of the optional apps need."""

from typing import Any

import pytest

from tests.support.access.tokens import ANN, BOB, APIRequest, CreateToken, find_allowed_scopes

pytestmark = pytest.mark.usefixtures("ann", "bob")


@pytest.mark.parametrize(
    ("methods", "path", "scopes"),
    [
        ("GET", f"/users/{ANN}/calendars", {"self", "users:write"}),
        ("GET", f"/users/{BOB}/calendars", {"users:write"}),
        ("GET PUT DELETE", f"/users/{BOB}/calendars/work", {"users:write"}),
        ("POST", f"/users/{BOB}/calendars/work/refresh", {"users:write"}),
        ("GET", f"/users/{BOB}/busy", {"users:write"}),
        ("GET", f"/users/{ANN}/meetings", {"self", "users:write"}),
        ("GET", "/bookings", {"users:write"}),  # `bookings` also needs `users:read`
        ("GET", f"/bookings?attendees={BOB}", {"users:write"}),  # `bookings` also needs a scope for availability
        ("GET", "/bookings/talk", {"bookings", "bookings:read", "users:write"}),
        ("PUT DELETE", "/bookings/talk", {"bookings", "users:write"}),
    ],
)
def test_endpoint_needs_one_of_its_scopes(
    api_request: APIRequest, create_token: CreateToken, methods: str, path: str, scopes: set[str]
) -> None:
    for method in methods.split():
        assert find_allowed_scopes(api_request, create_token, method, path) == scopes, method


def test_attendee_sees_the_title_of_a_booking_with_a_hidden_user(
    api_request: APIRequest, create_token: CreateToken, ann: str, settings: Any
) -> None:
    settings.SHARING = "nobody"
    booking = {"title": "Talk", "attendees": [ANN, BOB], "start": "2030-01-07T09:00Z", "end": "2030-01-07T10:00Z"}
    assert api_request("PUT", "/bookings/talk", create_token(BOB, "users:write"), booking).status_code == 201

    [meeting] = api_request("GET", f"/users/{ANN}/meetings", ann).json()["results"]

    assert meeting["title"] == "Talk"
