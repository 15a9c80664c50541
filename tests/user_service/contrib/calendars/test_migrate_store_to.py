"""Migrating large calendars to another Redis."""

import os
import re
import subprocess
from pathlib import Path

import django_redis
import pytest
from rest_framework.test import APIClient

from tests.support.store.user_records import dump_transferred_data
from tests.support.system.commands import command
from tests.support.system.servers import ROOT, Redis, eventually
from tests.support.users.user_data import user_path
from user_service.store import keys, transfer


@pytest.mark.long
@pytest.mark.extended
def test_large_calendars_take_little_memory(tmp_path: Path, client: APIClient) -> None:
    store = django_redis.get_redis_connection()
    emails = [f"user{number}@example.org" for number in range(3000)]
    tag = keys.bucket_tag(emails[0])
    same_bucket = [email for email in emails if keys.bucket_tag(email) == tag]
    file = b"\r\n".join(
        [b"BEGIN:VCALENDAR", *(os.urandom(1 << 10).hex().encode() for _ in range(900)), b"END:VCALENDAR"]
    )
    for email in same_bucket:
        client.post("/users", {"email": email, "name": "Ann"}, format="json")
        for name in ("home", "work"):
            client.put(f"{user_path(email)}/calendars/{name}", file, content_type="text/calendar")
    assert store.info("memory")["used_memory"] > 64 << 20

    peaks = [0]
    with Redis(tmp_path) as other, other.client() as target:
        with subprocess.Popen(command("user_service", "migrate_store", "--to", other.url), cwd=ROOT) as process:

            def has_ended() -> bool:
                peak = re.search(r"^VmHWM:\s+(\d+) kB", Path(f"/proc/{process.pid}/status").read_text(), re.MULTILINE)
                peaks.append(int(peak[1]) if peak else 0)
                return process.poll() is not None

            eventually(has_ended, "the end")
        transfer.reopen()

        assert process.returncode == 0
        assert dump_transferred_data(target) == dump_transferred_data(store)
    assert max(peaks) < 128 << 10
