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
DIFFERENT_WEEKS = 1000


def email(number: int) -> str:
    """Return the email of a user."""
    return f"user{number:07d}@example.com"


def grid(number: int) -> list[list[int]]:
    """Return a random week that is free during working hours."""
    rng = random.Random(number)
    return [[int((day < 5 and hour in WORKING_HOURS) or rng.random() < 0.5) for hour in range(24)] for day in range(7)]


def timezone(number: int) -> str:
    """Return the time zone of a user."""
    return ZONES[number % len(ZONES)]


def store(redis_url: str, first: int, last: int) -> None:
    """Import the users from number `first` up to `last`."""
    weeks = [grid(number) for number in range(DIFFERENT_WEEKS)]
    with tempfile.NamedTemporaryFile("w", suffix=".jsonl") as file:
        for number in range(first, last):
            user = {
                "email": email(number),
                "name": f"User {number}",
                "timezone": timezone(number),
                "availability": {"grid": weeks[number % DIFFERENT_WEEKS]},
            }
            file.write(json.dumps(user) + "\n")
        file.flush()
        _run(redis_url, "user_service/manage.py", "import_users", file.name)


def store_meetings(redis_url: str, count: int) -> None:
    """Store meetings of the first `count` users."""
    _run(redis_url, "-m", "tests.benchmarks.meetings", str(count))


def _run(redis_url: str, *arguments: str) -> None:
    env = os.environ | {"REDIS_URL": redis_url, "DJANGO_SETTINGS_MODULE": "user_service.settings"}
    subprocess.run([sys.executable, *arguments], cwd=ROOT, env=env, check=True)
