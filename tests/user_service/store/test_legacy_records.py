"""Records of the first release, which are not JSON. They are rewritten when their user changes.

Release afa9168 wrote these records and returned these responses.
"""

import json
import re

import django_redis
import pytest
from rest_framework.test import APIClient

from tests.support.api.problems import assert_problem
from tests.support.store.user_records import (
    LEGACY_RECORDS,
    LEGACY_USERS,
    get_stored_record,
    pick_legacy_fields,
    store_legacy_user,
)
from tests.support.users.user_data import NEVER, grid, user_path
from user_service.store import keys

each_user = pytest.mark.parametrize("email", [user["email"] for user in LEGACY_USERS], ids=range(len(LEGACY_USERS)))


@pytest.fixture(autouse=True)
def _old_records(_empty_redis: None) -> None:
    for record, user, _ in LEGACY_RECORDS:
        store_legacy_user(str(user["email"]), record)


@pytest.mark.parametrize(("record", "user", "intervals"), LEGACY_RECORDS, ids=range(len(LEGACY_RECORDS)))
def test_legacy_record_is_read_as_before_and_not_changed(
    client: APIClient, record: bytes, user: dict[str, str], intervals: list[dict[str, str]]
) -> None:
    email, timezone = user["email"], user["timezone"]

    assert pick_legacy_fields(client.get(user_path(email)).json()) == user
    week = client.get(f"{user_path(email)}/availability").json()
    assert (week["email"], week["timezone"], week["intervals"]) == (email, timezone, intervals)
    together = client.get("/users/availability", {"email": email}).json()
    assert together == {"results": [week], "unknown": []}
    assert get_stored_record(email) == record


def test_legacy_and_new_records_are_listed_together(client: APIClient) -> None:
    bob = client.post("/users", {"email": "bob@example.org", "name": "Bob"}, format="json").json()

    listed = client.get("/users").json()["results"]

    assert [pick_legacy_fields(user) for user in listed] == sorted(
        [*LEGACY_USERS, pick_legacy_fields(bob)], key=lambda user: str(user["email"])
    )


@each_user
def test_changing_a_legacy_user_writes_a_new_record(client: APIClient, email: str) -> None:
    path = user_path(email)
    before = client.get(path)

    response = client.patch(path, {"name": "New"}, format="json", HTTP_IF_MATCH=before["ETag"])

    assert response.status_code == 200
    assert response.json() == before.json() | {"name": "New", "updated_at": response.json()["updated_at"]}
    assert json.loads(get_stored_record(email))["name"] == "New"
    stale = client.patch(path, {"name": "Old"}, format="json", HTTP_IF_MATCH=before["ETag"])
    assert_problem(stale, 412, code="precondition-failed")


@each_user
def test_week_of_a_legacy_user_can_be_replaced(client: APIClient, email: str) -> None:
    path = f"{user_path(email)}/availability"
    etag = client.get(path)["ETag"]

    assert client.put(path, {"grid": grid((6, 5))}, format="json", HTTP_IF_MATCH=etag).json()["grid"] == grid((6, 5))
    assert_problem(
        client.put(path, {"grid": NEVER}, format="json", HTTP_IF_MATCH=etag), 412, code="precondition-failed"
    )


@each_user
def test_legacy_user_can_be_deleted(client: APIClient, email: str) -> None:
    path = user_path(email)
    etag = client.get(path)["ETag"]

    assert_problem(client.delete(path, HTTP_IF_MATCH='"stale"'), 412, code="precondition-failed")
    assert client.delete(path, HTTP_IF_MATCH=etag).status_code == 204
    assert client.get(path).status_code == 404


@pytest.mark.parametrize("email", ["\u017fue@example.org", "\u0131@example.org", "a@exa\u00admple.org"])
def test_legacy_users_with_invalid_emails_can_be_read_and_deleted(client: APIClient, email: str) -> None:
    store_legacy_user(email, LEGACY_RECORDS[0][0])

    assert pick_legacy_fields(client.get(user_path(email)).json()) == LEGACY_USERS[0] | {"email": email}
    assert client.delete(user_path(email)).status_code == 204
    assert client.get(user_path(email)).status_code == 404


def test_invalid_stored_time_zone_is_read_as_utc(client: APIClient) -> None:
    redis = django_redis.get_redis_connection()
    for email in ("kay@example.org", "zoe@example.org"):
        client.post("/users", {"email": email, "name": "Someone"}, format="json")
        redis.set(keys.user(email), re.sub(rb"UTC|Asia/Kathmandu", b"Factory", get_stored_record(email)))

    assert {client.get(user_path(email)).json()["timezone"] for email in ("kay@example.org", "zoe@example.org")} == {
        "UTC"
    }
    emails = {"emails": ["kay@example.org", "zoe@example.org"]}
    batch = client.post("/users/availability/query", emails, format="json").json()
    assert list(batch["timezones"]) == ["UTC"]
