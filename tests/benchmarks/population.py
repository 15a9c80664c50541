"""Users for the benchmarks: the same in each run, in several time zones, free about half of the time."""

import json
import os
import random
import subprocess
import sys
import tempfile

from tests.support.servers import ROOT

ZONES = ("Europe/Berlin", "America/New_York", "Asia/Kathmandu", "Australia/Lord_Howe", "UTC")
WORKING_HOURS = (10, 11, 14, 15)
DISTINCT_GRIDS = 1000


def email(number: int) -> str:
    """Return the email of a user."""
    return f"user{number:07d}@example.com"


def grid(number: int) -> list[list[int]]:
    """Return a random weekly availability grid that is always free during `WORKING_HOURS` on working days."""
    rng = random.Random(number)
    return [[int((day < 5 and hour in WORKING_HOURS) or rng.random() < 0.5) for hour in range(24)] for day in range(7)]


def timezone(number: int) -> str:
    """Return the time zone of a user."""
    return ZONES[number % len(ZONES)]


def store(redis_url: str, first: int, stop: int) -> None:
    """Import the users with the numbers in `range(first, stop)`."""
    grids = [grid(number) for number in range(DISTINCT_GRIDS)]
    with tempfile.NamedTemporaryFile("w", suffix=".jsonl") as file:
        for number in range(first, stop):
            user = {
                "email": email(number),
                "name": f"User {number}",
                "timezone": timezone(number),
                "availability": {"grid": grids[number % DISTINCT_GRIDS]},
            }
            file.write(json.dumps(user) + "\n")
        file.flush()
        _run_python(redis_url, "user_service/manage.py", "import_users", file.name)


def store_meetings(redis_url: str, count: int) -> None:
    """Store meetings of the first `count` users."""
    _run_python(redis_url, "-m", "tests.benchmarks.meetings", str(count))


def _run_python(redis_url: str, *arguments: str) -> None:
    env = os.environ | {"REDIS_URL": redis_url, "DJANGO_SETTINGS_MODULE": "user_service.settings"}
    subprocess.run([sys.executable, *arguments], cwd=ROOT, env=env, check=True)
