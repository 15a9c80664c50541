"""Overrides in exported and imported files."""

import json
from datetime import date, timedelta
from typing import Any

import django_redis
import pytest
from rest_framework.test import APIClient

from tests.support.system.commands import call
from tests.support.users.user_requests import AWAY, CHRISTMAS_EVE_PATH, MORNING, OVERRIDES_PATH, put_json


def test_overrides_are_deleted_with_the_user_and_imported_again(client: APIClient, ann: dict[str, Any]) -> None:
    put_json(client, CHRISTMAS_EVE_PATH, MORNING)
    client.post(OVERRIDES_PATH, {"from": "2026-08-01", "to": "2026-08-02"} | AWAY, format="json")
    before = client.get(OVERRIDES_PATH).json()
    exported = call("export_users").out
    assert json.loads(exported)["overrides"] == {
        "2026-08-01": "000000",
        "2026-08-02": "000000",
        "2026-12-24": f"{0b11111111111111 << 48:024x}",
    }
    django_redis.get_redis_connection().flushdb()

    imported = call("import_users", "-", stdin=exported)

    assert imported == (0, "created 1, updated 0, unchanged 0, bad 0\n", "")
    assert client.get(OVERRIDES_PATH).json() == before


@pytest.mark.parametrize(
    ("overrides", "field"),
    [
        ([], "overrides"),
        ({"2026-02-30": "000000"}, "overrides.2026-02-30"),
        ({"2026-12-24": "0"}, "overrides.2026-12-24"),
        ({"2026-12-24": 0}, "overrides.2026-12-24"),
        ({str(date(2026, 1, 1) + timedelta(days=n)): "000000" for n in range(1001)}, "overrides"),
    ],
)
def test_invalid_overrides_in_a_file_are_reported(client: APIClient, overrides: Any, field: str) -> None:
    line = json.dumps({"email": "bob@example.org", "name": "Bob", "overrides": overrides})

    result = call("import_users", "--json", "-", stdin=line)

    assert [error["field"] for error in json.loads(result.out.splitlines()[0])["errors"]] == [field]
    assert client.get("/users/bob@example.org").status_code == 404
