"""Events with 50 participants each: the memory for their answers, and the latency of their endpoints.

`python -m tests.benchmarks.events COUNT` stores events, and prints their ids.
"""

import json
import os
import random
import subprocess
import sys

import redis

from tests.benchmarks.load import Latencies, Request, run_sequentially
from tests.benchmarks.population import ZONES
from tests.support.system.servers import ROOT, System

PARTICIPANTS = 50
MAX_QUERIED_EVENTS = 100
DATES = [f"2030-01-{day:02}" for day in range(7, 12)]
EVENT = {"title": "Team lunch", "timezone": ZONES[0], "dates": DATES, "start": "09:00", "end": "17:00"}


def build_answer(rng: random.Random) -> dict[str, object]:
    """Return an answer with two hours or more on each date."""
    starts = [rng.randrange(8, 15) for _ in DATES]
    hours = [(f"{start:02}:00", f"{start + rng.randrange(2, 6):02}:00") for start in starts]
    intervals = [{"date": day, "start": start, "end": end} for day, (start, end) in zip(DATES, hours, strict=True)]
    return {"timezone": rng.choice(ZONES), "intervals": intervals}


def measure(system: System, count: int, seconds: float) -> tuple[float, dict[str, Latencies]]:
    """Store `count` events. Return the bytes that Redis needs per answer, and the latencies by request."""
    with redis.Redis.from_url(system.redis_url) as client:
        before = client.info("memory")["used_memory"]
        env = os.environ | {"REDIS_URL": system.redis_url, "DJANGO_SETTINGS_MODULE": "user_service.settings"}
        command = [sys.executable, "-m", __name__, str(count)]
        output = subprocess.run(command, cwd=ROOT, env=env, check=True, capture_output=True, text=True).stdout
        bytes_per_answer = (client.info("memory")["used_memory"] - before) / (count * PARTICIPANTS)
    event_ids = output.split()[:MAX_QUERIED_EVENTS]
    rng = random.Random(0)
    batches = {
        "PUT a new answer": [
            Request("PUT", system.users, f"/events/{event}/people/New{number}", json.dumps(build_answer(rng)).encode())
            for number in range(100)
            for event in event_ids
        ],
        "GET /events/{id}": [Request("GET", system.users, f"/events/{event}") for event in event_ids],
        "GET /availability/common?event=": [
            Request("GET", system.availability, f"/availability/common?event={event}&min_attendees=25")
            for event in event_ids
        ],
        "GET /suggestions?event=": [
            Request("GET", system.suggestions, f"/suggestions?event={event}&min_attendees=1&prefer=best")
            for event in event_ids
        ],
    }
    return bytes_per_answer, {name: run_sequentially(requests, seconds) for name, requests in batches.items()}


def store(count: int) -> None:
    """Store events as the API does."""
    import django  # noqa: PLC0415  the settings come from the environment

    django.setup()
    from user_service.contrib.events.serializers.events import EventCreateSerializer  # noqa: PLC0415
    from user_service.contrib.events.serializers.participants import AnswerInputSerializer  # noqa: PLC0415
    from user_service.contrib.events.services.answering import save_answer  # noqa: PLC0415
    from user_service.contrib.events.services.events import create_event  # noqa: PLC0415
    from user_service.contrib.meetings.permissions import Credentials  # noqa: PLC0415

    rng = random.Random(0)
    event = EventCreateSerializer(data=EVENT)
    event.is_valid(raise_exception=True)
    event_input = event.save()
    for _ in range(count):
        event_id = create_event(event_input).aggregate.event.id
        for number in range(PARTICIPANTS):
            answer = AnswerInputSerializer(data=build_answer(rng))
            answer.is_valid(raise_exception=True)
            save_answer(event_id, f"Person {number}", answer.save(), Credentials())
        sys.stdout.write(f"{event_id}\n")


if __name__ == "__main__":
    store(int(sys.argv[1]))
