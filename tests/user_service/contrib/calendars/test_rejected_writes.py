"""A Redis that rejects writes, because it is full or lacks replicas, can still be read. A full one can be emptied.

With ACCESS=token, every request is counted in Redis, which is also a write.
"""

from collections.abc import Iterator

import pytest
import requests

from tests.support.api.problems import assert_problem
from tests.support.system.commands import run
from tests.support.system.servers import Redis, Service

ANN, BOB = "/users/ann@example.org", "/users/bob@example.org"
DAY = f"{ANN}/overrides/2030-01-08"
MEETING = {"start": "2030-01-07T09:00:00Z", "end": "2030-01-07T10:00:00Z"}
READS = ["/users", ANN, f"{ANN}/availability", f"{ANN}/calendars", "/users/availability?email=ann@example.org", "/me"]
SCOPES = [word for scope in ("self", "users:read", "users:write", "freebusy:read") for word in ("--scope", scope)]


@pytest.fixture(scope="module")
def redis(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Redis]:
    """A separate Redis, whose settings the tests change."""
    with Redis(tmp_path_factory.mktemp("redis")) as running:
        yield running


@pytest.fixture(scope="module")
def caller(redis: Redis) -> Iterator[tuple[str, requests.Session]]:
    """The URL of a user-service with ACCESS=token, and a session that sends a token."""
    emails = '{"email": "ann@example.org", "name": "Ann"}\n{"email": "bob@example.org", "name": "Bob"}\n'
    assert run("user_service", "import_users", "-", stdin=emails, REDIS_URL=redis.url).code == 0
    token = run("user_service", "create_token", "ann@example.org", *SCOPES, REDIS_URL=redis.url).out.strip()
    with Service("user-service", REDIS_URL=redis.url, ACCESS="token") as service, requests.Session() as session:
        session.headers["Authorization"] = f"Bearer {token}"
        assert session.put(service.url + DAY, json={"intervals": []}, timeout=30).status_code == 201
        pushed = {"kind": "busy", "intervals": [MEETING]}
        assert session.put(f"{service.url}{ANN}/calendars/work", json=pushed, timeout=30).status_code == 201
        yield service.url, session


@pytest.mark.long
@pytest.mark.parametrize(
    ("setting", "value", "detail"),
    [("min-replicas-to-write", 1, "Too few replicas of Redis"), ("maxmemory", 1, "Redis is full")],
)
def test_reads_work_while_redis_rejects_writes(
    redis: Redis, caller: tuple[str, requests.Session], setting: str, value: int, detail: str
) -> None:
    url, session = caller
    with redis.client() as client:
        client.config_set(setting, value)
        try:
            responses = [session.get(url + path, timeout=30).status_code for path in READS * 3]
            created = session.post(f"{url}/users", json={"email": "cyd@example.org", "name": "Cyd"}, timeout=30)
        finally:
            client.config_set(setting, 0)

    assert set(responses) == {200}
    assert_problem(created, 503, detail)
    assert created.headers["Retry-After"]


@pytest.mark.long
def test_data_can_be_deleted_while_redis_is_full(redis: Redis, caller: tuple[str, requests.Session]) -> None:
    url, session = caller
    with redis.client() as client:
        client.config_set("maxmemory", 1)
        try:
            deleted = [
                session.delete(url + path, timeout=30).status_code for path in (DAY, f"{ANN}/calendars/work", BOB, ANN)
            ]
        finally:
            client.config_set("maxmemory", 0)
        left = {key.partition(b":")[0] for key in client.scan_iter()}

    assert deleted == [204] * 4
    assert left <= {b"rate", b"needs", b"normal-emails", b"retired", b"retiring", b"rewrite"}
