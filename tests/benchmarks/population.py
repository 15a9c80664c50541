"""Users for the benchmarks: the same in each run, in several time zones, free about half of the time."""

import json
import os
import random
import subprocess
import sys
import tempfile
from collections import defaultdict

from redis import Redis

from tests.support.system.servers import ROOT
from user_service.store import keys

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


def copy(client: Redis, first: int, stop: int) -> None:
    """Like `store`, but much faster: repeat the records of the first users, with their names and ids."""
    records = client.mget([keys.user(email(number)) for number in range(DISTINCT_GRIDS)])
    for start in range(first, stop, DISTINCT_GRIDS):
        numbers = range(start, min(start + DISTINCT_GRIDS, stop))
        indexes: dict[str, dict[str, int]] = defaultdict(dict)
        for address in map(email, numbers):
            indexes[keys.user_index(keys.bucket_tag(address))][address] = 0
        with client.pipeline(transaction=False) as pipeline:
            pipeline.mset({keys.user(email(number)): records[number % DISTINCT_GRIDS] for number in numbers})
            for key, members in indexes.items():
                pipeline.zadd(key, members)
            pipeline.execute()


def store_meetings(redis_url: str, count: int) -> None:
    """Store meetings of the first `count` users."""
    _run_python(redis_url, "-m", "tests.benchmarks.meetings", str(count))


def _run_python(redis_url: str, *arguments: str) -> None:
    env = os.environ | {"REDIS_URL": redis_url, "DJANGO_SETTINGS_MODULE": "user_service.settings"}
    subprocess.run([sys.executable, *arguments], cwd=ROOT, env=env, check=True)
