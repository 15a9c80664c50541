"""The worker's heartbeat, which shows that at least one worker is making progress."""

import time
from datetime import UTC, datetime

from user_service.store import keys
from user_service.store.connection import command, run, script

INTERVAL_SECONDS = 30.0
# A heartbeat needs a free thread of the worker, so it can be late by the duration of a sync, which is up to a minute.
TIMEOUT_SECONDS = 120

# Delete first: when Redis is out of memory, it accepts a SET only from a script that has already written.
_RECORD_SCRIPT = """
redis.call('DEL', KEYS[1])
return redis.call('SET', KEYS[1], ARGV[1], 'EX', ARGV[2])
"""


def record() -> None:
    """Store a heartbeat. Replicas need not confirm it."""
    run(script(_RECORD_SCRIPT, [keys.WORKER_HEARTBEAT], int(time.time()), TIMEOUT_SECONDS))


def get_latest() -> datetime | None:
    """Return the time of the latest heartbeat, or None if there was none within TIMEOUT_SECONDS."""
    timestamp = run(command("GET", keys.WORKER_HEARTBEAT))
    return datetime.fromtimestamp(int(timestamp), UTC) if timestamp else None
