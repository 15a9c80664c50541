"""Records that a later release has stored: unknown fields are preserved, but never shown."""

from collections.abc import Callable
from typing import Any

import pytest
from rest_framework.test import APIClient

from tests.support.store.user_records import ANN, ANN_PATH, FUTURE_FIELDS, get_future_fields, store_future_fields
from tests.support.system.commands import call
from user_service.access.authentication import authenticate_token
from user_service.access.crypto import hash_secret
from user_service.access.services.tokens import issue_token
from user_service.store import keys


@pytest.fixture
def redis(ann: dict[str, Any]) -> Any:
    return store_future_fields()


@pytest.mark.parametrize(
    "change",
    [
        lambda client: client.patch(ANN_PATH, {"name": "Anna", "timezone": "Asia/Tokyo"}, format="json"),
        lambda client: client.put(f"{ANN_PATH}/availability", {"intervals": []}, format="json"),
        lambda client: client.put(f"{ANN_PATH}/overrides/2030-01-07", {"intervals": []}, format="json"),
        lambda client: client.put(f"{ANN_PATH}/sharing", {"rule": "nobody"}, format="json"),
    ],
    ids=["user", "week", "override", "sharing"],
)
def test_changing_a_user_keeps_unknown_fields(client: APIClient, redis: Any, change: Callable[..., Any]) -> None:
    before = redis.get(keys.user(ANN))

    assert change(client).status_code in (200, 201)

    after = redis.get(keys.user(ANN))
    assert after != before
    assert get_future_fields(after) == FUTURE_FIELDS


def test_using_a_token_keeps_unknown_fields(redis: Any) -> None:
    secret = issue_token(ANN, name="A token", scopes=["self"], days=1).secret
    key = keys.token(hash_secret(secret))
    redis.hset(key, "later", "s3cret")

    authenticate_token(secret)

    assert redis.hget(key, "used_at") != b"0"
    assert redis.hget(key, "later") == b"s3cret"


def test_unknown_fields_are_never_shown(client: APIClient, redis: Any) -> None:
    paths = ["/users", ANN_PATH, f"/users/availability?email={ANN}"]
    paths += [f"{ANN_PATH}/{part}" for part in ("availability", "availability?format=ics", "overrides", "sharing")]
    responses = [client.get(path) for path in paths]
    responses.append(client.post("/users/availability/query", {"emails": [ANN], "end": 99999}, format="json"))

    assert {response.status_code for response in responses} == {200}
    texts = [response.content.decode() for response in responses]
    texts += [call("show_user", ANN).out, call("show_user", ANN, "--json").out]
    assert not any("s3cret" in text or "field_of" in text for text in texts)
