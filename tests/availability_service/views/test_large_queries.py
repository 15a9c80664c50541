"""Large queries are queued, so they are rejected while the queue is full."""

import pytest
from rest_framework.test import APIClient

from common.server import concurrency
from tests.support.users.factories import emails


@pytest.mark.usefixtures("users")
@pytest.mark.parametrize(
    ("count", "end", "problem"),
    [
        (100, "2030-01-17T00:00Z", "unknown-attendees"),
        (101, "2030-01-17T00:00Z", "overloaded"),
        (100, "2030-01-17T00:01Z", "overloaded"),
    ],
)
def test_query_is_large_above_100_attendees_or_16_days(
    client: APIClient, monkeypatch: pytest.MonkeyPatch, count: int, end: str, problem: str
) -> None:
    monkeypatch.setattr(concurrency, "MAX_WAITING", 0)
    query = {"attendees": emails(count), "start": "2030-01-01T00:00Z", "end": end}

    assert client.post("/availability/common", query, format="json").json()["type"] == f"urn:w2meet:problem:{problem}"
