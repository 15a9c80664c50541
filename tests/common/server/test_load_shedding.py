"""Heavy requests need a permit, and the memory limit leaves large responses intact."""

import threading
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from typing import Any

import pytest
from rest_framework.test import APIClient

from common.domain.yielding import yield_often
from common.exceptions import Overloaded
from common.server import concurrency
from common.server.concurrency import MAX_HEAVY_REQUESTS, acquire_heavy_request_permit, release_permit
from common.server.middleware import SMALL_BODY_BYTES, SMALL_RESPONSE_BYTES

LARGE = {"text": "a", "emails": ["ann@example.org"] * (SMALL_BODY_BYTES // 16)}


@pytest.fixture
def permits_exhausted(monkeypatch: pytest.MonkeyPatch) -> Iterator[threading.Event]:
    """Hold all permits until the event is set."""
    monkeypatch.setattr(concurrency, "PERMIT_TIMEOUT_SECONDS", 0.1)
    released, acquired = threading.Event(), threading.Barrier(MAX_HEAVY_REQUESTS + 1)

    def hold() -> None:
        acquire_heavy_request_permit()
        acquired.wait(30)
        released.wait(30)
        release_permit()

    with ThreadPoolExecutor(MAX_HEAVY_REQUESTS) as pool:
        for _ in range(MAX_HEAVY_REQUESTS):
            pool.submit(hold)
        acquired.wait(30)
        yield released
        released.set()


def test_large_request_is_rejected_if_no_permit_becomes_free(
    client: APIClient, permits_exhausted: threading.Event
) -> None:
    large, small = (client.post("/echo", body, format="json") for body in (LARGE, {"text": "a"}))

    assert (large.status_code, small.status_code) == (503, 200)
    assert large.json()["type"] == "urn:w2meet:problem:overloaded"
    assert int(large["Retry-After"]) > 0


def test_permit_is_released_with_the_response(client: APIClient) -> None:
    assert [client.post("/echo", LARGE, format="json").status_code for _ in range(2 * MAX_HEAVY_REQUESTS)] == [
        200
    ] * 2 * MAX_HEAVY_REQUESTS


def test_large_response_arrives_as_the_view_made_it(client: APIClient) -> None:
    response = client.get("/large")

    assert len(response.content) > SMALL_RESPONSE_BYTES
    assert (response.status_code, response.reason_phrase, response.charset) == (203, "Copied by Hand", "latin-1")
    assert (response["Vary"], response["X-Pages"]) == ("Accept", "9")
    assert response.cookies["visitor"].value == "ann"
    assert response.cookies["visitor"]["max-age"] == 60


def test_number_of_waiting_requests_is_limited(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(concurrency, "PERMIT_TIMEOUT_SECONDS", 3600)
    monkeypatch.setattr(concurrency, "MAX_WAITING", 0)

    with pytest.raises(Overloaded):
        acquire_heavy_request_permit()


def test_yield_often_returns_all_items_in_order(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("common.domain.yielding.YIELD_INTERVAL_SECONDS", 0)

    assert list(yield_often(range(5))) == [0, 1, 2, 3, 4]


@pytest.mark.parametrize(("limit", "status"), [(0, 503), (1, 200)])
def test_requests_beyond_max_in_flight_are_rejected(client: APIClient, settings: Any, limit: int, status: int) -> None:
    settings.MAX_IN_FLIGHT = limit

    assert client.post("/echo", {"text": "a"}, format="json").status_code == status
