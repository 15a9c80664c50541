"""Importing an export restores the stored data."""

import json
from pathlib import Path
from typing import Any

from rest_framework.test import APIClient

from tests.support.store.user_records import (
    ANN,
    ANN_PATH,
    FUTURE_FIELDS,
    LEGACY_RECORDS,
    LEGACY_USERS,
    get_future_fields,
    get_stored_record,
    pick_legacy_fields,
    store_future_fields,
    store_legacy_user,
)
from tests.support.system.commands import call
from tests.support.users.user_requests import EST_ERROR
from user_service.store import keys, users


def test_abbreviated_time_zone_is_accepted_in_an_export_but_not_in_csv(
    client: APIClient, ann: dict[str, Any], tmp_path: Path
) -> None:
    users.update(ANN, lambda user: {"timezone": "EST"})
    exported = tmp_path / "users.jsonl"
    exported.write_text(call("export_users").out)
    assert client.delete(ANN_PATH).status_code == 204

    assert call("import_users", str(exported)).code == 0
    assert client.get(ANN_PATH).json()["timezone"] == json.loads(exported.read_text())["timezone"] == "EST"

    table = tmp_path / "users.csv"
    table.write_text("email,name,timezone\nbob@example.org,Bob,EST\n")
    result = call("import_users", str(table))
    assert (result.code, result.err.splitlines()[1]) == (1, f"line 2: timezone: {EST_ERROR}")


def test_importing_a_user_keeps_unknown_fields(ann: dict[str, Any], tmp_path: Path) -> None:
    redis = store_future_fields()
    file = tmp_path / "users.csv"
    file.write_text(f"email,name\n{ANN},Anna\n")

    assert call("import_users", str(file)).out == "created 0, updated 1, unchanged 0, bad 0\n"

    assert get_future_fields(redis.get(keys.user(ANN))) == FUTURE_FIELDS


def test_importing_an_export_changes_no_record(tmp_path: Path) -> None:
    for record, user, _ in LEGACY_RECORDS:
        store_legacy_user(str(user["email"]), record)
    exported = call("export_users").out
    file = tmp_path / "users"
    file.write_text(exported)

    assert call("import_users", str(file)).out == "created 0, updated 0, unchanged 4, bad 0\n"

    assert [get_stored_record(user["email"]) for user in LEGACY_USERS] == [record for record, _, _ in LEGACY_RECORDS]
    lines = [json.loads(line) for line in exported.splitlines()]
    assert [pick_legacy_fields(line) for line in lines] == sorted(LEGACY_USERS, key=lambda user: user["email"])
