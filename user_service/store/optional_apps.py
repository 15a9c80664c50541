"""What the core does with the data of optional apps.

This is in the core because it must also happen while an app is disabled. ADDITIONS can differ between two starts, or
between a service and a command, and a disabled app receives no signals. Its data is still stored, so deleting a user
must delete it, a transfer must copy it, and `change_email` must not leave it behind.

A transfer copies most keys without knowing what they hold. Calendars are the exception: they must change atomically
with the record of their user, which has their merged busy times.
"""

import time
from collections.abc import Iterable, Iterator, Sequence

import orjson

from common.config.optional_apps import is_enabled
from user_service.models import User
from user_service.store import keys
from user_service.store.connection import DEFAULT_ALIAS, Command, command, run, run_all, scan

# The keys that a transfer handles together with each user, with the commands of this module.
CALENDAR_PREFIXES = {"calendars", "kept", "due", "claims"}


def get_disabled_apps_with_data(user: User) -> list[str]:
    """Return the optional apps that may have data of this user, but would not receive signals."""
    has_data = {"openid": user.accounts, "calendars": user.sync_status}
    names = [name for name, data in has_data.items() if data and not is_enabled(name)]
    return [*names, *get_disabled_apps_with_meetings()]


def get_disabled_apps_with_meetings() -> list[str]:
    """Return the disabled apps that have stored events or their delivery logs, which can name any user."""
    patterns = {"events": keys.EVENT_PATTERN, "notifications": keys.DELIVERY_LOG_PATTERN}
    return [name for name, pattern in patterns.items() if not is_enabled(name) and any(scan(pattern))]


def get_calendar_names(emails: Sequence[str], alias: str = DEFAULT_ALIAS) -> dict[str, list[bytes]]:
    """Return the names of each user's calendars, by email, in one round trip."""
    replies = run_all([command("HKEYS", keys.calendars(email)) for email in emails], alias)
    return dict(zip(emails, replies, strict=True))


def build_read_calendars_command(email: str) -> Command:
    """Return the command that reads the records of a user's calendars, by name."""
    return command("HGETALL", keys.calendars(email))


def build_delete_calendars_commands(email: str, names: Iterable[bytes]) -> Iterator[Command]:
    """Yield the commands that delete all calendars of a user, given their names, and dequeue them."""
    tag = keys.bucket_tag(email)
    yield command("DEL", keys.calendars(email))
    yield command("DEL", keys.sync_cache(email))
    for name in names:
        member = keys.sync_queue_member(email, name.decode())
        yield command("ZREM", keys.sync_queue(tag), member)
        yield command("HDEL", keys.sync_claims(tag), member)
        yield command("SREM", keys.failing_calendars(tag), member)


def build_copy_calendars_commands(email: str) -> Iterator[Command]:
    """Read a user's calendars. Yield the commands that recreate them, with their queue entries and their sync cache."""
    queue = keys.sync_queue(keys.bucket_tag(email))
    for name, record in run(build_read_calendars_command(email)).items():
        yield command("HSET", keys.calendars(email), name, record)
        due_minute = orjson.loads(record).get("next_read")  # the stored name of `Calendar.next_sync`
        if due_minute is not None:
            yield command("ZADD", queue, due_minute * 60, keys.sync_queue_member(email, name.decode()))
    for name, content in run(command("HGETALL", keys.sync_cache(email))).items():
        yield command("HSET", keys.sync_cache(email), name, content)


def build_resync_calendars_commands(email: str) -> Iterator[Command]:
    """Yield the commands that make all calendars of a user due, and cancel the claims of running syncs."""
    tag = keys.bucket_tag(email)
    now = int(time.time())
    for name in get_calendar_names([email])[email]:
        member = keys.sync_queue_member(email, name.decode())
        yield command("ZADD", keys.sync_queue(tag), now, member)
        yield command("HDEL", keys.sync_claims(tag), member)
