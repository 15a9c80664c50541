"""The index of the polls that each user has created. It may still list polls that have expired or were deleted."""

from user_service.contrib.events.models import Event
from user_service.store import keys
from user_service.store.connection import command, compare_and_set, run, write

MAX_CREATED_POLLS = 50


def add_created_poll(user_id: str, poll: Event) -> None:
    """Add a poll, and drop the oldest ones beyond MAX_CREATED_POLLS."""
    key = keys.created_polls(user_id)
    add = command("ZADD", key, poll.created_at.timestamp(), poll.id)
    write(compare_and_set({}, [add, command("ZREMRANGEBYRANK", key, 0, -MAX_CREATED_POLLS - 1)]))


def get_created_poll_ids(user_id: str) -> list[str]:
    """Return the newest poll first."""
    return [event_id.decode() for event_id in run(command("ZREVRANGE", keys.created_polls(user_id), 0, -1))]


def delete_created_polls(user_id: str) -> None:
    """Delete the index, but not the polls."""
    write(compare_and_set({}, [command("DEL", keys.created_polls(user_id))]))
