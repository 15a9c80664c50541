"""The rate limit of each user."""

import time
from collections import Counter
from functools import partial
from typing import Any

import pytest
from rest_framework.test import APIClient

from tests.support.access.tokens import ANN, APIRequest, CreateToken, auth_headers, http_get
from tests.support.api.problems import assert_problem
from tests.support.api.threads import call_concurrently
from tests.support.config.service_settings import evaluate_settings
from tests.support.system.servers import Service, eventually

LIMIT = 40
SECONDS_EACH = 60 / LIMIT  # until another request is allowed


@pytest.fixture(autouse=True)
def _limit(settings: Any) -> None:
    settings.RATE_PER_MINUTE = LIMIT


def test_default_limit_is_600_requests_per_minute() -> None:
    assert evaluate_settings("user_service.settings")["RATE_PER_MINUTE"] == 600


def test_concurrent_requests_do_not_exceed_the_limit(ann: str, create_token: CreateToken) -> None:
    tokens = [ann, create_token(ANN)]

    def send_many(number: int) -> list[int]:
        client = APIClient()
        return [client.get("/me", headers=auth_headers(tokens[number % 2])).status_code for _ in range(5)]

    started_at = time.monotonic()
    statuses = Counter(
        status for batch in call_concurrently([partial(send_many, number) for number in range(16)]) for status in batch
    )

    assert statuses.keys() == {200, 429}
    assert LIMIT <= statuses[200] <= LIMIT + 1 + (time.monotonic() - started_at) / SECONDS_EACH


def test_429_has_a_retry_after_and_affects_no_other_user(ann: str, bob: str, api_request: APIRequest) -> None:
    while (response := api_request("GET", "/me", ann)).status_code == 200:
        pass

    assert_problem(response, 429, code="throttled")
    assert 1 <= int(response.headers["Retry-After"]) <= 2
    assert api_request("GET", "/me", bob).status_code == 200
    assert api_request("GET", "/health").status_code == 200
    eventually(
        lambda: api_request("GET", "/me", ann).status_code == 200, "a request within the limit", pause_seconds=0.5
    )


def test_request_through_all_services_counts_once(ann: str, system: dict[str, Service]) -> None:
    response = http_get(system["suggestion-service"], "/suggestions", ann, attendees=ANN)

    assert response.status_code == 200
    users, request_id = system["user-service"], response.headers["X-Request-ID"]
    eventually(lambda: request_id in users.log, "the request in the log")
    assert len([line for line in users.log.splitlines() if request_id in line]) == 1
