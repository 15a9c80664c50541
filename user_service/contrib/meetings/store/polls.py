"""The index of the polls that each user has created or answered. An entry can outlast its poll or answer."""

from user_service.contrib.meetings.models import Event
from user_service.store import keys
from user_service.store.connection import command, compare_and_set, run, write

MAX_USER_POLLS = 500


def add_user_poll(user_id: str, poll: Event) -> None:
    """Add a poll, and drop the oldest ones beyond MAX_USER_POLLS."""
    key = keys.user_polls(user_id)
    add = command("ZADD", key, poll.created_at.timestamp(), poll.id)
    write(compare_and_set({}, [add, command("ZREMRANGEBYRANK", key, 0, -MAX_USER_POLLS - 1)]))


def get_user_poll_ids(user_id: str, limit: int = MAX_USER_POLLS) -> list[str]:
    """Return the newest poll first."""
    return [event_id.decode() for event_id in run(command("ZREVRANGE", keys.user_polls(user_id), 0, limit - 1))]


def delete_user_polls(user_id: str) -> None:
    """Delete the index, but not the polls."""
    write(compare_and_set({}, [command("DEL", keys.user_polls(user_id))]))
