"""GET /metrics, in the format of Prometheus."""

import os
import re
import shutil
import signal
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

import pytest
import requests
from rest_framework.test import APIClient

from tests.support.api.metrics import labels, sample, samples
from tests.support.api.problems import assert_problem, get_field_errors
from tests.support.system.servers import HOST, Redis, Service, eventually, free_port

ROUTE = "/users/<path:email>"


@pytest.fixture
def fresh_service() -> Iterator[Service]:
    """A new user-service with two workers, which have only served health checks."""
    with Service("user-service", WEB_CONCURRENCY="2") as service:
        yield service


def get_metrics_folder(service: Service) -> Path:
    """Return the folder in which the workers of a service share their metrics."""
    files = {file.resolve() for worker in service.workers for file in Path(f"/proc/{worker}/fd").iterdir()}
    (folder,) = {file.parent for file in files if file.parent.name.startswith("w2meet-metrics-")}
    return folder


def count(service: Service, method: str, route: str, status: int) -> float:
    """Return the number of requests in the metrics."""
    value = sample(service.url, "w2meet_request_seconds_count", method=method, route=route, status=str(status))
    return value or 0


@pytest.mark.long
def test_requests_of_all_workers_are_counted(fresh_service: Service) -> None:
    def send_request(number: int) -> requests.Response:
        return requests.get(f"{fresh_service.url}/users/nobody{number}@example.org", timeout=30)

    with ThreadPoolExecutor(8) as pool:
        assert {response.status_code for response in pool.map(send_request, range(40))} == {404}
    requests.put(f"{fresh_service.url}/users", timeout=30)
    requests.get(f"{fresh_service.url}/no/such/path", timeout=30)

    assert count(fresh_service, "GET", ROUTE, 404) == 40
    assert count(fresh_service, "PUT", "/users", 405) == 1
    assert count(fresh_service, "GET", "/.*", 404) == 1
    assert all("nobody" not in str(value) for _, value in samples(fresh_service.url))


@pytest.mark.long
def test_requests_and_redis_commands_are_timed(fresh_service: Service) -> None:
    requests.post(f"{fresh_service.url}/users", json={"email": "ann@example.org", "name": "Ann"}, timeout=30)
    before = samples(fresh_service.url)["w2meet_downstream_seconds_count", labels(service="redis")]
    for _ in range(20):
        requests.get(f"{fresh_service.url}/users/ann@example.org", timeout=30)

    metrics = samples(fresh_service.url)
    seconds = sum(value for (name, _), value in metrics.items() if name == "w2meet_request_seconds_sum")
    in_redis = metrics["w2meet_downstream_seconds_sum", labels(service="redis")]
    # One command reads the user. The metrics themselves and the periodic check for old data make a few more.
    calls = metrics["w2meet_downstream_seconds_count", labels(service="redis")] - before
    assert 20 <= calls < 40
    assert 0 < in_redis < seconds


@pytest.mark.long
def test_unknown_methods_are_counted_together(fresh_service: Service) -> None:
    for method in ("PROPFIND", "LINK"):
        requests.request(method, f"{fresh_service.url}/users", timeout=30)

    assert count(fresh_service, "OTHER", "/users", 405) == 2


def test_users_are_counted(client: APIClient, ann: dict[str, Any], create_user: Callable[..., Any]) -> None:
    create_user("bob@example.org")

    assert re.search(r"^w2meet_users_stored 2\.0$", client.get("/metrics").content.decode(), re.MULTILINE)


@pytest.mark.long
def test_all_other_metrics_work_without_redis() -> None:
    with Service("user-service", REDIS_URL=f"redis://{HOST}:{free_port()}/0") as service:
        assert requests.get(f"{service.url}/users", timeout=30).status_code == 503

        metrics = samples(service.url)

        assert ("w2meet_users_stored", labels()) not in metrics
        assert metrics["w2meet_downstream_errors_total", labels(service="redis", problem="unavailable")] >= 1
        assert count(service, "GET", "/users", 503) == 1


@pytest.mark.long
def test_counts_include_workers_that_have_ended(fresh_service: Service) -> None:
    requests.get(f"{fresh_service.url}/users/nobody@example.org", timeout=30)
    before = set(fresh_service.workers)
    for worker in before:
        os.kill(worker, signal.SIGKILL)
    eventually(lambda: len(set(fresh_service.workers) - before) == 2, "two other workers")
    fresh_service.wait_until_ready()

    assert count(fresh_service, "GET", ROUTE, 404) == 1


@pytest.mark.long
def test_counts_start_at_zero_and_their_files_are_deleted() -> None:
    with Service("user-service") as service:
        requests.get(f"{service.url}/users/nobody@example.org", timeout=30)
        metrics_folder = get_metrics_folder(service)
        service.stop(signal.SIGTERM)
        assert not metrics_folder.exists()

        service.start().wait_until_ready()

        assert count(service, "GET", ROUTE, 404) == 0


@pytest.mark.long
@pytest.mark.parametrize("is_new_worker", [False, True])
def test_deleted_folder_fails_no_request_and_is_logged_once(tmp_path: Path, is_new_worker: bool) -> None:
    with Redis(tmp_path) as redis, Service("user-service", WEB_CONCURRENCY="1", REDIS_URL=redis.url) as service:
        shutil.rmtree(get_metrics_folder(service))
        if is_new_worker:
            [worker] = service.workers
            os.kill(worker, signal.SIGKILL)
            eventually(lambda: set(service.workers) - {worker}, "another worker")

        assert requests.get(f"{service.url}/users", timeout=30).status_code == 200
        assert sample(service.url, "w2meet_users_stored") == 0
        redis.stop()  # the first error is counted in a new file
        assert requests.get(f"{service.url}/users", timeout=30).status_code == 503
        assert service.log.count("Request metrics are missing") == 1


@pytest.mark.parametrize(
    "accept", ["application/openmetrics-text;version=1.0.0,text/plain;version=0.0.4;q=0.5,*/*;q=0.1", "text/plain"]
)
def test_prometheus_gets_its_text_format(client: APIClient, accept: str) -> None:
    response = client.get("/metrics", headers={"Accept": accept})

    assert response.status_code == 200
    assert response["Content-Type"].startswith("text/plain; version=0.0.4")


def test_invalid_requests_return_problem_documents(client: APIClient) -> None:
    assert_problem(client.post("/metrics"), 405, code="method-not-allowed")
    assert get_field_errors(client.get("/metrics?name=w2meet")) == [("name", "unknown")]
