"""Abbreviated time zones such as EST, which have no DST, and which only an import can still store."""

import json
from pathlib import Path

import pytest
from rest_framework.test import APIClient

from tests.support.scheduling.queries import SendQuery
from tests.support.system.commands import run
from tests.support.system.servers import Service


@pytest.mark.long
def test_an_abbreviation_is_rejected_unless_an_attendee_has_stored_it(
    client: APIClient, common: SendQuery, users: Service, tmp_path: Path
) -> None:
    """Earlier releases have stored it, and services forward it."""
    ann = {"email": "est@example.org", "name": "Ann", "timezone": "EST", "week": "f" * 42}
    file = tmp_path / "users.jsonl"
    file.write_text(json.dumps(ann))
    assert run("user_service", "import_users", str(file), REDIS_URL=users.env["REDIS_URL"]).code == 0
    window = {"start": "2030-07-01", "end": "2030-07-02"}

    [error] = common(ann["email"], timezone="EST", status=400, **window)["errors"]
    actual = common(ann["email"], **window)

    assert (error["field"], "'America/New_York'" in error["message"]) == ("timezone", True)
    assert (actual["timezone"], actual["start"]) == ("EST", "2030-07-01T00:00:00-05:00")
    passed_on = window | {"attendees": [ann["email"]], "timezone": "EST"}
    assert client.post("/availability/segments", passed_on, format="json").status_code == 200
