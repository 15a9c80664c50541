"""The size of records, concurrent changes, and connections to Redis."""

import os
import random
import socket
import time
from collections.abc import Callable
from functools import partial
from pathlib import Path
from typing import Any

import django_redis
import pytest
import requests
from rest_framework.test import APIClient

from common.config.redis_url import parse_redis_url
from common.exceptions import ServiceUnavailable
from compose.launcher import conda_forge
from tests.support.api.threads import call_concurrently
from tests.support.system.commands import run
from tests.support.system.servers import HOST, Redis, Service, free_port
from tests.support.users.user_data import grid
from tests.support.users.user_requests import CreateUser
from user_service.store import connection
from user_service.store.config import build_cache_config

ANN = "/users/ann@example.org"
WEEK = f"{ANN}/availability"


def test_typical_record_has_less_than_250_bytes(create_user: CreateUser) -> None:
    create_user(
        "annabelle.example-smith@example.org",
        name="Annabelle Example-Smith",
        timezone="America/Argentina/Buenos_Aires",
        availability={"grid": [[0, 1] * 12] * 7},
    )

    redis = django_redis.get_redis_connection()
    [record] = redis.scan_iter("user:*")

    assert redis.strlen(record) < 250


def test_users_do_not_expire(create_user: CreateUser) -> None:
    create_user("ann@example.org")

    redis = django_redis.get_redis_connection()

    assert {redis.ttl(key) for key in redis.scan_iter()} == {-1}


def patch(changes: dict[str, str]) -> int:
    return APIClient().patch(ANN, changes, format="json").status_code


def put(week: list[list[int]]) -> int:
    return APIClient().put(WEEK, {"grid": week}, format="json").status_code


@pytest.mark.long
def test_concurrent_changes_of_different_fields_are_all_kept(client: APIClient, ann: dict[str, Any]) -> None:
    for number in range(24):
        name, timezone, week = f"Ann {number}", ("UTC", "Europe/Berlin")[number % 2], grid((0, number))

        responses = call_concurrently(
            [partial(patch, {"name": name}), partial(patch, {"timezone": timezone}), partial(put, week)]
        )

        assert responses == [200, 200, 200]
        assert client.get(ANN).json()["name"] == name
        after = client.get(WEEK).json()
        assert (after["timezone"], after["grid"]) == (timezone, week)


def test_concurrent_changes_of_the_same_field_all_succeed(client: APIClient, ann: dict[str, Any]) -> None:
    weeks = [grid((2, hour)) for hour in range(16)]

    assert call_concurrently([partial(put, week) for week in weeks]) == [200] * 16

    assert client.get(WEEK).json()["grid"] in weeks


@pytest.mark.long
def test_retrying_after_a_412_loses_no_change(server: Service, create_user: CreateUser) -> None:
    create_user("ann@example.org")

    def add_hours(day: int) -> None:
        with requests.Session() as session:
            for hour in range(4):
                status = 412
                while status == 412:
                    read = session.get(server.url + WEEK, timeout=30)
                    week = read.json()["grid"]
                    week[day][hour] = 1
                    if_match = {"If-Match": read.headers["ETag"]}
                    status = session.put(
                        server.url + WEEK, json={"grid": week}, headers=if_match, timeout=30
                    ).status_code
                assert status == 200

    call_concurrently([partial(add_hours, day) for day in range(6)])

    week = requests.get(server.url + WEEK, timeout=30).json()["grid"]
    assert week == grid(*((day, hour) for day in range(6) for hour in range(4)))


@pytest.mark.long
def test_list_is_correct_after_concurrent_creations_and_deletions(client: APIClient) -> None:
    emails = [f"{letter}@example.org" for letter in "abcd"]

    def churn(seed: int) -> set[int]:
        own_client, choice = APIClient(), random.Random(seed)
        seen = set()
        for _ in range(25):
            email = choice.choice(emails)
            seen.add(own_client.post("/users", {"email": email, "name": "Test User"}, format="json").status_code)
            seen.add(own_client.delete(f"/users/{choice.choice(emails)}").status_code)
        return seen

    def read() -> set[int]:
        own_client = APIClient(raise_request_exception=False)
        return {own_client.get("/users?limit=2").status_code for _ in range(25)}

    calls: list[Callable[[], set[int]]] = [*(partial(churn, seed) for seed in range(6)), read]
    *churned, listed = call_concurrently(calls)

    assert set().union(*churned) <= {201, 409, 204, 404}
    assert listed == {200}
    stored = [email for email in emails if client.get(f"/users/{email}").status_code == 200]
    assert [user["email"] for user in client.get("/users").json()["results"]] == stored


def test_reading_takes_one_round_trip_and_changing_two(
    client: APIClient, ann: dict[str, Any], redis_commands: Callable[[], list[tuple[str, str]]]
) -> None:
    assert client.patch(ANN, {"name": "Ann B."}, format="json").status_code == 200
    redis_commands()

    client.get(ANN)
    assert [client_type for client_type, _ in redis_commands()] == ["tcp"]
    assert client.patch(ANN, {"name": "Ann C."}, format="json").status_code == 200
    assert [client_type for client_type, _ in redis_commands()].count("tcp") == 2


@pytest.mark.long
@pytest.mark.parametrize("scheme", ["redis://", "redis+sentinel://", "redis+cluster://"])
@pytest.mark.parametrize("query", ["nonsense=s3cret", "ssl=true", "ssl_ca_certs=/s3cret", "db=s3cret"])
def test_invalid_option_in_the_address_is_reported_in_one_line(scheme: str, query: str) -> None:
    name = "/name" if "sentinel" in scheme else ""

    listed = run("user_service", "list_users", REDIS_URL=f"{scheme}{HOST}:{free_port()}{name}?{query}")

    assert (listed.code, listed.err.count("\n")) == (1, 1)
    assert listed.err.startswith("REDIS_URL ")
    assert "s3cret" not in listed.err


def open_redis(url: str, seconds: float = 4.0) -> None:
    address = parse_redis_url(url)
    cache = build_cache_config(address, sentinel_password="", seconds=seconds)
    connection.add_connection("another", cache)


def test_socket_can_have_a_password(tmp_path: Path) -> None:
    path = Path(f"/tmp/w2meet-test-{os.getpid()}")  # the path of a socket must be short, and tmp_path is long on macOS
    with Redis(tmp_path, None, "--unixsocket", str(path), "--user", "w2meet", "on", ">p@ss", "~*", "&*", "+@all"):
        open_redis(f"unix://w2meet:p%40ss@{path}?db=1")

        with pytest.raises(ServiceUnavailable):
            open_redis(f"unix://w2meet:wrong@{path}?db=1")


@pytest.mark.long
def test_maintenance_notifications_are_disabled(tmp_path: Path) -> None:
    """redis-py waits longer if it has subscribed to Redis Cloud's notifications. Other servers reply with an error."""
    server = Redis(tmp_path)
    server.command[0] = conda_forge.get_or_install_valkey()  # it supports all other commands that redis-py sends
    with server, server.client() as client:
        client.config_resetstat()
        open_redis(server.url)

        assert client.info("errorstats") == {}


@pytest.mark.long
def test_hanging_sentinel_leaves_time_to_try_the_next_one() -> None:
    with socket.socket() as hanging, socket.socket() as first, socket.socket() as second:
        hanging.bind((HOST, 0))
        hanging.listen(0)
        for client in (first, second):  # fill the queue, so that further connections hang
            client.setblocking(False)
            client.connect_ex(hanging.getsockname())

        started_at = time.monotonic()
        with pytest.raises(ServiceUnavailable):
            open_redis(f"redis+sentinel://{HOST}:{hanging.getsockname()[1]},{HOST}:{free_port()}/name", seconds=8.0)

        assert time.monotonic() - started_at < 8.0
