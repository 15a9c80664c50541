"""A parameter of availability queries is listed in several places. This fails if one of them lacks it."""

import re
from collections.abc import Callable
from html import unescape
from typing import Any
from urllib.parse import parse_qs, urlsplit

import pytest
import requests
from django.test import override_settings
from rest_framework.test import APIClient

from common.scheduling import wire
from common.scheduling.serializers.queries import AvailabilityQuerySerializer
from common.scheduling.serializers.results import QueryResultSerializer
from tests.support.pages.parsing import BROWSER
from tests.support.system.servers import Service
from tests.support.users.factories import ALWAYS, StoreUser, email

PATH = "/availability/common"
Query = dict[str, Any]


@pytest.fixture
def examples(users: Service, store_user: StoreUser) -> Query:
    """A value for each parameter that is not its default, spelled as a result repeats it."""
    for name in ("ann", "bob", "cyd", "room"):
        store_user(name, *ALWAYS, timezone="Europe/Berlin")
    poll = {"title": "Lunch", "timezone": "Europe/Berlin", "dates": ["2030-01-08"], "start": "11:00", "end": "14:00"}
    event = requests.post(f"{users.url}/events", json=poll, timeout=30).json()["id"]
    requests.put(f"{users.url}/events/{event}/people/Ann", json={"email": email("ann")}, timeout=30).raise_for_status()
    booking = {"title": "Review", "attendees": [email("bob")], "start": "2030-01-08T09:00Z", "end": "2030-01-08T10:00Z"}
    requests.put(f"{users.url}/bookings/review", json=booking, timeout=30).raise_for_status()
    return {
        "attendees": [email("ann"), email("bob")],
        "event": event,
        "optional_attendees": [email("cyd")],
        "min_attendees": 1,
        "pools": [{"attendees": [email("room")], "min_attendees": 1}],
        "buffer": 15,
        "booking": "review",
        "start": "2030-01-08T09:00:00+01:00",
        "end": "2030-01-09T09:00:00+01:00",
        "timezone": "Europe/Paris",
        "names": False,
    }


def build_query(examples: Query, name: str) -> Query:
    group = "event" if name == "event" else "attendees"
    return {other: examples[other] for other in (group, "start", name)}


def is_forwarded(client: APIClient, examples: Query, name: str) -> bool:
    serializer = AvailabilityQuerySerializer(data=build_query(examples, name))
    serializer.is_valid(raise_exception=True)
    return wire.encode_query(serializer.save(), run_over=0).get(name) == examples[name]


def is_repeated(client: APIClient, examples: Query, name: str) -> bool:
    result = client.post(PATH, build_query(examples, name), format="json").json()
    return result.get(name) == examples[name] and name in QueryResultSerializer().fields


@override_settings(PUBLIC_URLS={"user-service": "", "suggestion-service": "https://meet.example.org"})
def is_kept_by_link(client: APIClient, examples: Query, name: str) -> bool:
    query = build_query({**examples, "pools": f"1,{email('room')}"}, name)
    page = client.get(PATH, query, headers={"Accept": BROWSER})
    [url] = re.findall('<a href="([^"]*)">Suggestions</a>', page.text)
    return name in parse_qs(urlsplit(unescape(url)).query)


def works_with_event(client: APIClient, examples: Query, name: str) -> bool:
    """Return whether the parameter is accepted with `event`, or rejected for that reason."""
    response = client.post(PATH, {"event": examples["event"], name: examples[name]}, format="json")
    errors = [(error["field"], error["code"]) for error in response.json().get("errors", ())]
    return response.status_code == 200 or errors == [(name, "one_of")]


REMEDIES = {
    is_forwarded: "`AvailabilityQuery`, its serializer's `create` and `wire.encode_query` in common/scheduling/",
    is_repeated: "`serialize_query` and `QueryResultSerializer` in common/scheduling/serializers/results.py",
    is_kept_by_link: "`_SHARED_PARAMETERS` in common/web/templatetags/browsable_api.py",
    works_with_event: "`_get_event_errors` in common/scheduling/serializers/queries.py to reject it, or to "
    "`EventAvailabilityQuerySerializer` in user_service/contrib/events/serializers/availability.py to accept it",
}
EXCEPTIONS = {
    (is_forwarded, "names"): "Services exchange bitmasks. The one that the client has called lists the names.",
    (is_repeated, "min_attendees"): "It filters or shortens the result, and is no part of the meeting.",
    (is_repeated, "names"): "It filters or shortens the result, and is no part of the meeting.",
    (is_kept_by_link, "names"): "It says how a result is shown, and not who meets or when.",
}


@pytest.mark.parametrize("check", REMEDIES)
@pytest.mark.parametrize("name", AvailabilityQuerySerializer().fields)
def test_parameter_is_added_everywhere(
    client: APIClient, examples: Query, name: str, check: Callable[[APIClient, Query, str], bool]
) -> None:
    assert name in examples, f"Add a value for `{name}` to the fixture `examples`, and see the manual."

    has_passed = check(client, examples, name)

    if (check, name) in EXCEPTIONS:
        assert not has_passed, f"Remove `{name}` from EXCEPTIONS."
    else:
        assert has_passed, f"Add `{name}` to {REMEDIES[check]}. If it does not belong there, add it to EXCEPTIONS."
