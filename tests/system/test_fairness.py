"""Small requests during many large ones."""

from concurrent.futures import ThreadPoolExecutor, wait
from typing import Any

import pytest
import requests

from tests.benchmarks import population
from tests.support.system.servers import System

pytestmark = pytest.mark.long

EMAILS = [population.email(number) for number in range(1000)]
WINDOW = {"start": "2030-01-07", "end": "2030-04-09"}
CONCURRENCY = 100


@pytest.mark.parametrize(
    ("path", "query"),
    [
        ("/availability/heatmap?format=svg", {"attendees": EMAILS[:300], **WINDOW}),
        ("/availability/heatmap?format=html", {"attendees": EMAILS[:300], **WINDOW}),
        ("/availability/common", {"attendees": EMAILS, "min_attendees": 500, **WINDOW}),
    ],
)
def test_small_requests_overtake_large_ones(system: System, path: str, query: dict[str, Any]) -> None:
    population.store(system.redis_url, 0, len(EMAILS))
    small = {"attendees": EMAILS[:2], "start": "2030-01-07"}

    def send_request() -> int:
        return requests.post(system.availability + path, json=query, timeout=60).status_code

    with ThreadPoolExecutor(CONCURRENCY) as pool:
        large = [pool.submit(send_request) for _ in range(CONCURRENCY)]
        responses = [requests.get(f"{system.suggestions}/suggestions", small, timeout=60) for _ in range(5)]
        were_waiting = not all(future.done() for future in large)
        wait(large)

    assert [response.status_code for response in responses] == [200] * 5
    assert were_waiting
    statuses = {future.result() for future in large}
    assert 200 in statuses
    assert statuses <= {200, 503}
