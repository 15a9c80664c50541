"""Busy times in batch availability queries: limits and concurrency permits."""

import json
import tracemalloc
from datetime import date, timedelta
from pathlib import Path
from typing import Any

import django_redis
import pytest
from rest_framework.test import APIClient

from common.server import concurrency
from tests.support.api.problems import assert_problem
from tests.support.system.commands import call
from tests.support.users.user_requests import CreateUser, query_availability
from user_service.store import availability, keys

MONDAY = 31_566_240  # 7 January 2030, in minutes since the epoch


@pytest.mark.long
def test_memory_is_bounded_by_the_window(client: APIClient, tmp_path: Path) -> None:
    days = {(date(2027, 1, 1) + timedelta(number)).isoformat(): "0" * 24 for number in range(1000)}
    busy = [[minute, minute + 5] for minute in range(30_000_000, 30_050_000, 10)]
    emails = [f"{number}@example.org" for number in range(20)]
    much: dict[str, Any] = {"overrides": days, "calendars": {"work": {"intervals": busy}}}
    lines = [json.dumps({"email": email, "name": "Busy", **much}) for email in emails]
    file = tmp_path / "people.jsonl"
    file.write_text("\n".join(lines))
    assert call("import_users", str(file)).code == 0
    stored = sum(map(len, django_redis.get_redis_connection().mget(map(keys.user, emails))))

    query_availability(client, emails[0])  # loads the code
    tracemalloc.start()
    try:
        response = query_availability(client, *emails, start=30_000_000, end=30_000_060)
        _, peak = tracemalloc.get_traced_memory()
        tracemalloc.reset_peak()
        result, _ = availability.get_availabilities(emails, 30_000_000, 30_050_000)
        _, peak_of_all = tracemalloc.get_traced_memory()
    finally:
        tracemalloc.stop()

    assert response.json()["busy"][emails[-1]] == busy[:6]
    assert peak < 3 * stored  # reading the Redis reply accounts for two of these three
    assert list(map(list, result[-1].busy)) == busy
    assert peak_of_all < 3 * stored  # a tuple for each interval would take eight


def test_busy_times_are_loaded_in_batches_and_rejected_above_the_limit(
    client: APIClient, create_user: CreateUser, monkeypatch: pytest.MonkeyPatch
) -> None:
    emails = [f"{number}@example.org" for number in range(8)]
    pushed = {"kind": "busy", "intervals": [meeting(hour) for hour in range(0, 24, 2)]}
    for email in emails:
        create_user(email)
        assert client.put(f"/users/{email}/calendars/work", pushed, format="json").status_code == 201
    window = {"start": MONDAY, "end": MONDAY + 24 * 60}
    monkeypatch.setattr(availability, "SMALL_GROUP_SIZE", 1)
    monkeypatch.setattr(availability, "MAX_CHUNK_BYTES", 1000)
    monkeypatch.setattr(availability, "MAX_BUSY_INTERVALS", 12 * len(emails))

    assert list(query_availability(client, *emails, **window).json()["busy"]) == emails

    monkeypatch.setattr(availability, "MAX_BUSY_INTERVALS", 12 * len(emails) - 1)
    rejected = query_availability(client, *emails, **window)
    assert_problem(rejected, 413, "These attendees have more than", code="too-much-busy-time")
    assert query_availability(client, *emails, **window | {"end": MONDAY + 12 * 60}).status_code == 200


def test_queries_with_many_busy_times_need_a_permit(
    client: APIClient, create_user: CreateUser, monkeypatch: pytest.MonkeyPatch
) -> None:
    email = "ann@example.org"
    create_user(email)
    pushed = {"kind": "busy", "intervals": [meeting(hour) for hour in range(0, 24, 2)]}
    assert client.put(f"/users/{email}/calendars/work", pushed, format="json").status_code == 201
    monkeypatch.setattr(availability, "HEAVY_BUSY_INTERVALS", 6)
    monkeypatch.setattr(concurrency, "PERMIT_TIMEOUT_SECONDS", 0)

    for _ in range(concurrency.MAX_HEAVY_REQUESTS):
        assert concurrency.permits.semaphore.acquire(timeout=0)
    try:
        half, whole = (query_availability(client, email, start=MONDAY, end=MONDAY + hours * 60) for hours in (12, 24))
    finally:
        concurrency.permits.semaphore.release(concurrency.MAX_HEAVY_REQUESTS)

    assert (half.status_code, whole.status_code) == (200, 503)
    assert query_availability(client, email, start=MONDAY, end=MONDAY + 24 * 60).status_code == 200


def meeting(hour: int) -> dict[str, str]:
    return {"start": f"2030-01-07T{hour:02}:00:00Z", "end": f"2030-01-07T{hour + 1:02}:00:00Z"}
