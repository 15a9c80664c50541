"""The default time zone of the list of bookings reveals no hidden user's."""

from tests.support.access.tokens import ANN, BOB
from tests.support.meetings.events import hour


def test_hidden_user_does_not_decide_on_the_time_zone(api_request, create_token, ann, bob, root):
    api_request("PATCH", f"/users/{BOB}", bob, {"timezone": "Asia/Tokyo"})
    api_request("PUT", "/bookings/talk", root, {"title": "Talk", "attendees": [BOB], "if_free": False, **hour(9)})
    reader = create_token(ANN, "bookings:read", "freebusy:read:all", "users:read")
    assert api_request("GET", "/bookings", reader).json()["timezone"] == "Asia/Tokyo"

    api_request("PUT", f"/users/{BOB}/sharing", bob, {"rule": "nobody"})

    assert api_request("GET", "/bookings", reader).json()["timezone"] == "UTC"
