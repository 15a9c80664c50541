"""With ACCESS=token, only a query about an event needs no token."""

from typing import Any

import pytest
from rest_framework.parsers import JSONParser
from rest_framework.request import Request
from rest_framework.test import APIClient, APIRequestFactory

from common.scheduling.permissions import EventLinkPermission


@pytest.mark.parametrize(
    ("method", "query", "body", "is_allowed"),
    [
        ("GET", "event=a", "", True),
        ("GET", "attendees=a", '{"event": "a"}', False),
        ("POST", "", '{"event": "a"}', True),
        ("POST", "event=a", '{"attendees": ["a"]}', False),
        ("POST", "", '["event"]', False),
        ("POST", "", '{"event"', False),
    ],
)
def test_event_counts_only_where_the_view_reads_its_query(
    settings: Any, method: str, query: str, body: str, is_allowed: bool
) -> None:
    settings.IS_OPEN = False
    request = APIRequestFactory().generic(method, f"/?{query}", body, "application/json")

    assert EventLinkPermission().has_permission(Request(request, parsers=[JSONParser()]), None) == is_allowed


@pytest.mark.usefixtures("users")
@pytest.mark.parametrize(
    ("method", "query", "origin"), [("GET", "event=a", "*"), ("GET", "attendees=a", None), ("POST", "event=a", None)]
)
def test_other_sites_may_read_only_the_link_of_an_event(
    client: APIClient, method: str, query: str, origin: str | None
) -> None:
    response = client.generic(method, f"/availability/common?{query}")

    assert response.get("Access-Control-Allow-Origin") == origin
