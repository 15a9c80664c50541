"""The worker polls its queues all day, and some providers charge for each command."""

from django_redis import get_redis_connection

from user_service.store import keys
from user_service.store.connection import DueEntry, get_due_entries

TAG = keys.TAGS[-1]


def count_calls(name):
    return get_redis_connection().info("commandstats").get(f"cmdstat_{name}", {}).get("calls", 0)


def test_queue_without_a_due_entry_takes_one_command(client):
    get_redis_connection().zadd(keys.outbox(TAG), {"later": 101})
    get_due_entries(keys.outbox, 100)  # the first command of a process also checks the stored data
    scripts, ranges = count_calls("eval"), count_calls("zrange")

    assert get_due_entries(keys.outbox, 100) == []

    assert (count_calls("eval"), count_calls("zrange")) == (scripts + 1, ranges)
    assert get_due_entries(keys.outbox, 101) == [DueEntry(101, "later", TAG)]


def test_damaged_queue_does_not_hide_the_others(client):
    get_redis_connection().set(keys.outbox(keys.TAGS[0]), "not a sorted set")
    get_redis_connection().zadd(keys.outbox(TAG), {"due": 1})

    assert get_due_entries(keys.outbox, 100) == [DueEntry(1, "due", TAG)]
