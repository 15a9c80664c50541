"""DELETE /users/{email}."""

from typing import Any

import django_redis
from rest_framework.test import APIClient

from tests.support.api.problems import assert_problem
from tests.support.api.threads import call_concurrently
from user_service.store import keys

ANN = "/users/ann@example.org"
STORED_CALENDAR = (
    '{"name":"work","kind":"busy","generation":"3fefac2844980723","state":"ok","tentative":"busy","reason":"",'
    '"host":"","owner":"","account":"","as_of":29965756,"next_read":null,"covers":null,"busy":"+KvhATSs4QE=",'
    '"unread_events":0,"failures":0,"secret":"","validators":["",""]}'
)


def test_deleted_users_return_404(client: APIClient, ann: dict[str, Any]) -> None:
    response = client.delete(ANN)

    assert response.status_code == 204
    assert "Content-Length" not in response
    assert client.get("/users").json()["results"] == []
    assert client.get("/users/availability?email=ann@example.org").json()["unknown"] == ["ann@example.org"]
    for gone in (client.get(ANN), client.get(f"{ANN}/availability"), client.delete(ANN)):
        assert_problem(gone, 404, code="unknown-user")


def test_nothing_of_a_deleted_user_stays_in_redis(client: APIClient, ann: dict[str, Any]) -> None:
    redis = django_redis.get_redis_connection()
    # Written directly, because the core must delete these keys even if the calendars app is disabled.
    redis.hset(keys.calendars("ann@example.org"), "work", STORED_CALENDAR)
    redis.hset(keys.sync_cache("ann@example.org"), "work", "{}")

    assert client.delete(ANN).status_code == 204

    # A retired user is a digest, which expires within an hour.
    retired = {*map(keys.retired_users, keys.TAGS), keys.retirement_times(keys.TAGS[0])}
    assert {key.decode() for key in redis.keys("*")} <= {keys.REWRITE_REQUESTED, *retired}


def test_other_users_are_unaffected(client: APIClient, ann: dict[str, Any]) -> None:
    assert client.post("/users", {"email": "bob@example.org", "name": "Bob"}, format="json").status_code == 201

    assert client.delete("/users/bob@example.org").status_code == 204

    assert client.get("/users").json()["results"] == [ann]


def test_concurrent_deletes_succeed_once(ann: dict[str, Any]) -> None:
    responses = call_concurrently([lambda: APIClient().delete(ANN).status_code for _ in range(8)])

    assert sorted(responses) == [204] + [404] * 7
