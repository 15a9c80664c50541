"""What a query reveals if it ignores a booking."""

import pytest

from tests.support.access.tokens import BOB, QUERY_PATHS, RELAYING_SERVICES, APIRequest, http_get
from tests.support.api.problems import assert_problem
from tests.support.system.servers import Service


@pytest.mark.usefixtures("bob")
@pytest.mark.parametrize("service", RELAYING_SERVICES)
def test_query_that_ignores_a_booking_needs_permission_to_read_it(
    service: str, ann: str, root: str, api_request: APIRequest, system: dict[str, Service]
) -> None:
    """Comparing the results with and without the booking reveals its time."""
    day = {"start": "2030-01-07", "end": "2030-01-08", "timezone": "UTC"}
    meeting = {"title": "Talk", "attendees": [BOB], "start": "2030-01-07T09:00:00Z", "end": "2030-01-07T12:00:00Z"}
    assert api_request("PUT", "/bookings/talk", root, meeting).status_code == 201

    assert_problem(
        http_get(system[service], QUERY_PATHS[service], ann, attendees=BOB, booking="talk", **day), 403, "This needs"
    )
    reasons = [
        http_get(system[service], QUERY_PATHS[service], root, attendees=BOB, **day, **params).json()["empty_reason"]
        for params in ({}, {"booking": "talk"})
    ]
    assert reasons == ["no_availability", None]
    assert_problem(
        http_get(system[service], QUERY_PATHS[service], root, attendees=BOB, booking="other"), 404, "There is no such"
    )
