"""Events with an abbreviated time zone, which has no DST."""

from rest_framework.test import APIClient

from tests.support.users.user_requests import EST_ERROR, get_timezone_error
from user_service.contrib.meetings import store as event_store
from user_service.contrib.meetings.models import apply_changes

EVENT = {"title": "Lunch", "timezone": "America/New_York", "dates": ["2030-01-07"], "start": "09:00", "end": "17:00"}


def test_stored_event_may_keep_an_abbreviated_timezone(client: APIClient) -> None:
    assert get_timezone_error(client.post("/events", EVENT | {"timezone": "EST"}, format="json")) == EST_ERROR
    created = client.post("/events", EVENT, format="json").json()
    path, key = f"/events/{created['id']}", {"HTTP_AUTHORIZATION": f"Bearer {created['key']}"}

    event_store.update(
        created["id"], lambda aggregate: aggregate.with_event(apply_changes(aggregate.event, {"timezone": "EST"}))
    )

    assert client.patch(path, {"timezone": "EST", "title": "Dinner"}, format="json", **key).json()["title"] == "Dinner"
    assert "'America/Denver'" in get_timezone_error(client.patch(path, {"timezone": "MST"}, format="json", **key))
    answer = {"timezone": "EST", "intervals": [{"date": "2030-01-07", "start": "09:00", "end": "12:00"}]}
    assert client.put(f"{path}/people/Bob", answer, format="json").status_code == 201
    assert client.get(f"/event/{created['id']}").status_code == 200
