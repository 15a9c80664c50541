"""The command export_users."""

import json
import os
import subprocess
from pathlib import Path
from typing import Any

import django_redis
import pytest
from rest_framework.test import APIClient

from tests.support.store.redis_data import stored_emails
from tests.support.system.commands import call, command, run_on_terminal
from tests.support.system.servers import ROOT, TIMEOUT_SECONDS


@pytest.fixture
def many_users(tmp_path: Path) -> None:
    """More users than a page, and more bytes than a pipe holds."""
    file = tmp_path / "many"
    file.write_text("".join(f'{{"email": "user{number}@example.org", "name": "User"}}\n' for number in range(1500)))
    call("import_users", str(file))


def get_stored_users() -> dict[str, Any]:
    """Return all records and the index, without the ids, which differ for each new record."""
    redis = django_redis.get_redis_connection()
    records = {key: json.loads(redis.get(key)) for key in redis.scan_iter("user:*")}
    for record in records.values():
        assert record.pop("id")
    return {"index": stored_emails(redis), "records": records}


def test_each_user_is_one_line_of_json(ann: dict[str, Any]) -> None:
    exported = call("export_users")

    assert (exported.code, exported.err) == (0, "")
    week = f"{0b111 << 168 - 12:042x}"
    fields = {"email": "ann@example.org", "name": "Ann", "timezone": "Europe/Berlin", "week": week}
    assert json.loads(exported.out) == fields | {name: ann[name] for name in ("created_at", "updated_at")}


@pytest.mark.usefixtures("ann")
def test_export_and_import_keep_everything(client: APIClient) -> None:
    strange = {"email": "o'neil+a/b%25@bücher.example", "name": '"Öz, 🗓"\u2028', "timezone": "Asia/Kathmandu"}
    client.post("/users", strange, format="json")
    client.patch("/users/ann@example.org", {"name": "Anna"}, format="json")
    before = get_stored_users()
    exported = call("export_users").out
    django_redis.get_redis_connection().flushdb()

    imported = call("import_users", "-", stdin=exported)

    assert imported == (0, "created 2, updated 0, unchanged 0, bad 0\n", "")
    assert get_stored_users() == before


def test_users_without_a_week_have_zeros_and_stay_without_one(client: APIClient, tmp_path: Path) -> None:
    client.post("/users", {"email": "bob@example.org", "name": "Bob"}, format="json")
    before, file = get_stored_users(), tmp_path / "users"
    file.write_text(call("export_users").out)
    assert json.loads(file.read_text())["week"] == "0" * 42

    assert call("import_users", str(file)).out == "created 0, updated 0, unchanged 1, bad 0\n"
    django_redis.get_redis_connection().flushdb()
    assert call("import_users", str(file)).out == "created 1, updated 0, unchanged 0, bad 0\n"

    assert get_stored_users() == before


@pytest.mark.long
@pytest.mark.usefixtures("many_users")
def test_many_users_are_exported_in_order() -> None:
    exported = call("export_users").out.splitlines()

    emails = [json.loads(line)["email"] for line in exported]
    assert len(emails) == 1500
    assert emails == sorted(emails)
    assert "100%" in run_on_terminal("user_service", "export_users").out


@pytest.mark.long
@pytest.mark.usefixtures("many_users")
def test_a_closed_pipe_ends_the_export_silently() -> None:
    with subprocess.Popen(
        command("user_service", "export_users"), cwd=ROOT, stdout=subprocess.PIPE, stderr=subprocess.PIPE
    ) as process:
        assert process.stdout
        assert process.stderr
        assert os.read(process.stdout.fileno(), 10)
        process.stdout.close()
        assert process.stderr.read() == b""
        assert process.wait(TIMEOUT_SECONDS) == 1
