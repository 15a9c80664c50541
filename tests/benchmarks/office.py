"""What the day sheet and the check for conflicts cost: `python -m tests.benchmarks.office`.

Each booking has a member of the staff, a room and a client. The figure of a command includes its start.
"""

import os
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from datetime import timedelta

import requests

from tests.benchmarks.commands import measure_python
from tests.benchmarks.office_data import BOOKINGS_PER_DAY, FIRST_DATE, email
from tests.benchmarks.processes import get_cpu_seconds
from tests.support.system.servers import ROOT, Redis, Service

BOOKING_COUNTS = (3_000, 30_000)  # of one therapist
STAFF_COUNT, WORKING_DAYS = 45, 60
ROUNDS = 5


@contextmanager
def open_office(*counts: int, data: str = "office_data") -> Iterator[tuple[Service, dict[str, str]]]:
    """Run user-service with what the module `data` stores for these counts. Yield it, and its commands' environment."""
    with (
        tempfile.TemporaryDirectory() as folder,
        Redis(folder) as redis,
        Service("user-service", REDIS_URL=redis.url, WEB_CONCURRENCY="1", LOG_LEVEL="ERROR") as service,
    ):
        env = os.environ | service.env | {"DATA_DIR": folder, "DJANGO_SETTINGS_MODULE": "user_service.settings"}
        env.pop("PYTHONDONTWRITEBYTECODE", None)  # an installation has compiled its modules
        arguments = ["-m", f"tests.benchmarks.{data}", *map(str, counts)]
        subprocess.run([sys.executable, *arguments], cwd=ROOT, env=env, check=True)
        yield service, env


def measure_command(command: str, env: dict[str, str]) -> float:
    return measure_python(["user_service/manage.py", *command.split()], env)


def measure_list(service: Service, query: str, expected_count: int) -> float:
    """Return the CPU seconds of user-service for one page of bookings."""

    def fetch() -> None:
        response = requests.get(f"{service.url}/bookings?{query}", timeout=60)
        assert len(response.json()["results"]) == expected_count

    fetch()  # warm-up
    before = get_cpu_seconds([service])
    for _ in range(ROUNDS):
        fetch()
    return (get_cpu_seconds([service]) - before) / ROUNDS


def measure() -> Iterator[str]:
    """Yield a line for each command and list."""
    for count in BOOKING_COUNTS:
        with open_office(1, count) as (_, env):
            for command in (f"list_meetings {email('staff', 0)}", "list_conflicts"):
                yield f"{command}, with {count:,} bookings: {measure_command(command, env):.1f} s of CPU"

    count = STAFF_COUNT * BOOKINGS_PER_DAY
    day = f"a day of {count} bookings among {count * WORKING_DAYS:,}"
    query = f"start={FIRST_DATE}&end={FIRST_DATE + timedelta(1)}&limit=1000"
    with open_office(STAFF_COUNT, count * WORKING_DAYS) as (service, env):
        plain, checked = (measure_list(service, query + extra, count) * 1000 for extra in ("", "&conflicts=true"))
        yield f"GET /bookings for {day}: {plain:.0f} ms of CPU, and {checked:.0f} ms with conflicts"
        yield f"list_meetings for {day}: {measure_command(f'list_meetings --from {FIRST_DATE}', env):.1f} s of CPU"


if __name__ == "__main__":
    for line in measure():
        sys.stdout.write(f"{line}\n")
        sys.stdout.flush()
