"""What past bookings cost, also when users are deleted or renamed: `python -m tests.benchmarks.history`.

Ten times the data may cost twelve times as much. Those figures include Redis, and the start of a command.
"""

import statistics
import sys
from collections.abc import Callable, Iterator
from datetime import UTC, datetime, timedelta

import redis
import requests

from tests.benchmarks.bookings import measure_booking
from tests.benchmarks.office import measure_command, measure_list, open_office
from tests.benchmarks.office_data import email
from tests.benchmarks.processes import get_cpu_seconds
from tests.benchmarks.year_data import BOOKINGS_PER_DAY, USER_COUNT
from tests.support.system.servers import Service

ROOM, RENAMED_ROOM = email("room", 0), "renamed@example.org"
ROOM_BOOKINGS, OFFICE_BOOKINGS = 300, 1_600  # upcoming
PAST_PER_UPCOMING = 2
ROOMS, CLIENTS, DELETED_CLIENTS = 12, 400, 100
PAST_COUNTS = (170, 2_000)  # of a room in a month, and in 400 days
SCALES = (1, 10)
WEEK_DAYS, YEAR_DAYS = 7, 399
ALTERNATIONS = 5


def measure_with_redis(env: dict[str, str], task: Callable[..., float], *arguments: object) -> float:
    """Return the CPU seconds that a task reports, and those of Redis meanwhile."""
    with redis.Redis.from_url(env["REDIS_URL"]) as client:
        before = client.info("cpu")
        seconds = task(*arguments)
        after = client.info("cpu")
    names = ("used_cpu_sys", "used_cpu_user", "used_cpu_sys_children", "used_cpu_user_children")
    return seconds + sum(after[name] - before[name] for name in names)


def delete_by_request(service: Service, user_email: str) -> float:
    before = get_cpu_seconds([service])
    requests.delete(f"{service.url}/users/{user_email}", timeout=600).raise_for_status()
    return get_cpu_seconds([service]) - before


def measure_user_changes(scale: int) -> dict[str, float]:
    """Return the CPU seconds of each task, by its description for the scale 1."""
    seconds = {}
    past = f"and {PAST_PER_UPCOMING} times as many past ones"
    count = ROOM_BOOKINGS * scale
    with open_office(1, CLIENTS, count * PAST_PER_UPCOMING, count, data="history_data") as (service, env):
        rename = f"change_email {ROOM} {RENAMED_ROOM}"
        description = f"change_email of a room with {ROOM_BOOKINGS} upcoming bookings {past}"
        seconds[description] = measure_with_redis(env, measure_command, rename, env)
        seconds["DELETE /users of that room"] = measure_with_redis(env, delete_by_request, service, RENAMED_ROOM)
    count = OFFICE_BOOKINGS * scale
    with open_office(ROOMS, CLIENTS * scale, count * PAST_PER_UPCOMING, count, data="history_data") as (_, env):
        clients = " ".join(email("client", number) for number in range(DELETED_CLIENTS * scale))
        description = f"delete_user of {DELETED_CLIENTS} users among {OFFICE_BOOKINGS:,} upcoming bookings {past}"
        seconds[description] = measure_with_redis(env, measure_command, f"delete_user --yes {clients}", env)
    return seconds


def measure_year() -> Iterator[str]:
    """Compare an office after a year with one after a week, in alternating rounds."""
    attendees = [email("staff", number) for number in range(4)]
    today = datetime.now(UTC).date()
    query = f"start={today}&end={today + timedelta(1)}&limit=1000"
    tasks = {
        "booking four attendees, and canceling it": lambda service: measure_booking(service, attendees),
        "everyone's day": lambda service: measure_list(service, query, USER_COUNT // 2 * BOOKINGS_PER_DAY),
    }
    with open_office(WEEK_DAYS, data="year_data") as young, open_office(YEAR_DAYS, data="year_data") as (old, env):
        seconds = measure_with_redis(env, measure_command, "run_worker --once", env)
        yield f"the worker's start in an office of {USER_COUNT} after a year: {seconds:.1f} s of CPU"
        for name, task in tasks.items():
            rounds = [(task(young[0]), task(old)) for _ in range(ALTERNATIONS)]
            week, year = (statistics.median(each) * 1000 for each in zip(*rounds, strict=True))
            yield f"{name}: {week:.0f} ms of CPU after a week, {year:.0f} after a year, or {year / week:.2f} times that"
        seconds = measure_with_redis(env, delete_by_request, old, attendees[0])
        yield f"DELETE /users of one of them after a year: {seconds:.1f} s of CPU"


def measure() -> Iterator[str]:
    """Yield a line for each figure."""
    yield from measure_year()
    used_bytes = []
    for count in PAST_COUNTS:
        with open_office(1, 1, count, ROOM_BOOKINGS, data="history_data") as (service, env):
            measure_command("run_worker --once", env)  # moves the old reservations
            with redis.Redis.from_url(env["REDIS_URL"]) as client:
                used_bytes.append(client.info("memory")["used_memory_dataset"])
            milliseconds = measure_booking(service, [ROOM]) * 1000
            yield f"booking a room with {count:,} past bookings, and canceling it: {milliseconds:.0f} ms of CPU"
    booking_bytes = (used_bytes[1] - used_bytes[0]) / (PAST_COUNTS[1] - PAST_COUNTS[0])
    yield f"Bytes in Redis for each past booking with two attendees: {booking_bytes:.0f}"

    usual, large = map(measure_user_changes, SCALES)
    for task, seconds in usual.items():
        factor = large[task] / seconds
        yield f"{task}: {seconds:.1f} s of CPU; with ten times the data {large[task]:.1f} s, or {factor:.1f} times that"


if __name__ == "__main__":
    for line in measure():
        sys.stdout.write(f"{line}\n")
        sys.stdout.flush()
