"""Ten thousand attendees in one request, through all three services."""

import json
import os
import subprocess
import sys
from pathlib import Path
from typing import Any

import pytest
import requests

from tests.support.system.servers import ROOT, System

COUNT = 10_000
ZONES = ("Europe/Berlin", "Asia/Kathmandu", "America/New_York")
# Noon in Berlin is a quarter to five in Kathmandu and six in the morning in New York.
FREE = {"Europe/Berlin": (12, 14), "Asia/Kathmandu": (16, 20), "America/New_York": (5, 9)}

pytestmark = pytest.mark.long


@pytest.fixture(scope="module")
def crowd(system: System, tmp_path_factory: pytest.TempPathFactory) -> list[str]:
    """Store ten thousand users who are free on Mondays from 12:00 to 14:00 Berlin time, half of them until 13:00."""
    file: Path = tmp_path_factory.mktemp("crowd") / "users.jsonl"
    emails = [f"crowd{number:05}@many.example" for number in range(COUNT)]
    file.write_text("\n".join(json.dumps(person(email, number)) for number, email in enumerate(emails)))
    command = [sys.executable, "user_service/manage.py", "import_users", str(file)]
    subprocess.run(command, cwd=ROOT, env=os.environ | {"REDIS_URL": system.redis_url}, check=True, capture_output=True)
    return emails


def person(email: str, number: int) -> dict[str, object]:
    zone = ZONES[number % len(ZONES)]
    start, end = FREE[zone]
    interval = {"day": "monday", "start": f"{start:02}:00", "end": f"{end - number % 2:02}:00"}
    return {"email": email, "name": f"P{number}", "timezone": zone, "availability": {"intervals": [interval]}}


def send_request(system: System, crowd: list[str], **parameters: object) -> Any:
    query = {"attendees": crowd, "start": "2030-01-07", "timezone": "Europe/Berlin", **parameters}
    response = requests.post(f"{system.suggestions}/suggestions", json=query, timeout=30)
    assert response.status_code == 200, response.text[:500]
    return response.json()


def test_ten_thousand_attendees_get_a_meeting(system: System, crowd: list[str]) -> None:
    response = send_request(system, crowd)

    assert response["attendees"] == crowd
    assert response["suggestions"] == [
        {
            "start": "2030-01-07T12:00:00+01:00",
            "end": "2030-01-07T13:00:00+01:00",
            "day": "monday",
            "available_count": COUNT,
        }
    ]


def test_quorum_of_half_counts_those_who_can_stay(system: System, crowd: list[str]) -> None:
    response = send_request(system, crowd, min_attendees=COUNT // 2, duration=90, prefer="best", limit=1)

    (best,) = response["suggestions"]
    assert best["start"] == "2030-01-07T12:00:00+01:00"
    assert best["available_count"] == COUNT - len(crowd[3::6])
