"""What DELETE /users/{email} costs in a large installation: `python -m tests.benchmarks.deletion`.

The request scans all events and all sharing lists.
"""

import statistics
import sys
import tempfile

import requests

from tests.benchmarks import population
from tests.support.system.servers import Redis, Service
from user_service.store import keys

USERS = 100_000
EVENTS = 10_000
ROUNDS = 5
POLL = {"title": "Poll", "timezone": "UTC", "weekdays": ["monday"], "start": "09:00", "end": "17:00"}


def store_polls(client, users_url):
    """Store a poll with five answers, and copies of it under other ids."""
    event_id = requests.post(f"{users_url}/events", json=POLL, timeout=30).json()["id"]
    for number in range(5):
        answer = {"email": population.email(number)}
        requests.put(f"{users_url}/events/{event_id}/people/{number}", json=answer, timeout=30).raise_for_status()
    stored = client.dump(keys.event(event_id))
    with client.pipeline(transaction=False) as pipeline:
        for number in range(1, EVENTS):
            pipeline.restore(keys.event(f"{number:0{len(event_id)}}"), 0, stored)
        pipeline.execute()


def measure():
    """Yield the figure as text. Every hundredth user has a sharing list."""
    with (
        tempfile.TemporaryDirectory() as folder,
        Redis(folder) as redis,
        redis.client() as client,
        Service("user-service", REDIS_URL=redis.url) as service,
    ):
        population.store(redis.url, 0, population.DISTINCT_GRIDS)
        sharing = {"rule": "list", "people": [population.email(number) for number in range(10)]}
        for number in range(0, population.DISTINCT_GRIDS, 100):
            url = f"{service.url}/users/{population.email(number)}/sharing"
            requests.put(url, json=sharing, timeout=30).raise_for_status()
        population.copy(client, population.DISTINCT_GRIDS, USERS)
        store_polls(client, service.url)

        seconds = []
        for number in range(500, 500 + ROUNDS):
            response = requests.delete(f"{service.url}/users/{population.email(number)}", timeout=60)
            response.raise_for_status()
            seconds.append(response.elapsed.total_seconds())
        yield f"deleting a user among {USERS:,} users and {EVENTS:,} events: {statistics.median(seconds):.2f} s"


if __name__ == "__main__":
    for line in measure():
        sys.stdout.write(f"{line}\n")
