"""Upgrade the keys of the first release, so that no other module has to know its layout.

That release stored each record under `user:EMAIL`, and all emails under `users`. The users are moved to their buckets
before anything else is read.

It also stored emails as they were entered. `bob@xn--bcher-kva.example` and `bob@bücher.example` are the same address,
and requests are normalized to the second form. Users who are stored under the first are renamed, once per Redis.
"""

import threading
import time
from collections.abc import Iterator
from dataclasses import dataclass
from math import inf

from django.conf import settings

from common.api.emails import normalize_email
from common.config.redis_url import CLUSTER
from common.exceptions import ServiceUnavailable
from user_service.store import keys
from user_service.store.connection import (
    DEFAULT_ALIAS,
    HEALTH_ALIAS,
    bucket_script,
    command,
    compare_and_set,
    run,
    run_all,
    write,
    write_all,
)
from user_service.store.errors import TIMEOUT_MESSAGE

LEGACY_INDEX = "users"
BATCH_SIZE = 500  # users that are moved in one round trip
SCAN_COUNT = 10_000
UPGRADE_INTERVAL_SECONDS = 10.0
# Only an internationalized domain has several spellings.
IDN_PATTERNS = ("*@*[^ -~]*", "*@*xn--*")

# If the user exists in both layouts, the record in the bucket is the newer one.
_MOVE_SCRIPT = """
local old = 'user:' .. ARGV[1]
if redis.call('EXISTS', KEYS[1]) == 1 then
    redis.call('DEL', old)
elseif redis.call('EXISTS', old) == 1 then
    redis.call('RENAME', old, KEYS[1])
    redis.call('ZADD', KEYS[2], 0, ARGV[1])
end
return redis.call('ZREM', 'users', ARGV[1])
"""


@dataclass(slots=True)
class _Schedule:
    """When this process runs `_upgrade`: before its first command, and periodically while old data can still appear."""

    due_at: float = 0.0  # compared with time.monotonic()
    is_running: bool = False  # prevents recursion: the commands of the upgrade also call `upgrade_if_due`


_schedule = _Schedule()
_schedule_lock = threading.RLock()


def upgrade_if_due() -> None:
    """Upgrade the data if that is due. Commands of other threads wait until it is done."""
    if time.monotonic() < _schedule.due_at:
        return
    if not _schedule_lock.acquire(timeout=settings.REDIS_SECONDS):
        raise ServiceUnavailable(str(TIMEOUT_MESSAGE))
    try:
        if _schedule.is_running or time.monotonic() < _schedule.due_at:
            return
        _schedule.is_running = True
        try:
            is_final = _upgrade()
        finally:
            _schedule.is_running = False
        _schedule.due_at = inf if is_final else time.monotonic() + UPGRADE_INTERVAL_SECONDS
    finally:
        _schedule_lock.release()


def schedule_upgrade() -> None:
    """Make this process upgrade the data before its next command."""
    _schedule.due_at = 0.0


def cancel_scheduled_upgrades() -> None:
    """Keep this process from upgrading the data by itself, until `schedule_upgrade` is called."""
    _schedule.due_at = inf


def check_layout() -> str:
    """Return the layout as /health reports it. If an old backup was restored, schedule its upgrade."""
    if not count_legacy_users(HEALTH_ALIAS):
        return "buckets"
    schedule_upgrade()
    return "old, to be moved by migrate_store"


def _upgrade() -> bool:
    """Move and rename all users of the first release. Return True if this never has to run again.

    A cluster needs only one successful run, because the first release did not support clusters. Repeating the check
    there would block all requests whenever a single node is frozen.
    """
    for _batch_size in move_legacy_users():  # the generator does the work
        pass
    try:
        normalize_emails()
    except ServiceUnavailable:  # a Redis that currently rejects writes can still serve reads
        return False
    return settings.REDIS.kind == CLUSTER


def count_legacy_users(alias: str = DEFAULT_ALIAS) -> int:
    if settings.REDIS.kind == CLUSTER:
        return 0
    return int(run(command("ZCARD", LEGACY_INDEX), alias))


def move_legacy_users() -> Iterator[int]:
    """Move all users to their buckets, and yield the size of each batch."""
    if not count_legacy_users():
        return
    while emails := [email.decode() for email in run(command("ZRANGE", LEGACY_INDEX, 0, BATCH_SIZE - 1))]:
        write_all([bucket_script(_MOVE_SCRIPT, [keys.user(email), _index_key(email)], email) for email in emails])
        yield len(emails)


def normalize_emails() -> None:
    """Rename users to their normalized email, unless that was done before or another user already has it."""
    if run(command("EXISTS", keys.EMAILS_NORMALIZED)):
        return
    for pattern in IDN_PATTERNS:
        for email in _scan_emails(pattern):
            if normalize_email(email) != email:
                _rename_user(email, normalize_email(email))
    write(command("SET", keys.EMAILS_NORMALIZED, 1))


def _scan_emails(pattern: str) -> Iterator[str]:
    """Yield the emails that match a pattern. Each round trip scans one page of every index."""
    cursors = {keys.user_index(tag): 0 for tag in keys.TAGS}
    while cursors:
        replies = run_all(
            [command("ZSCAN", key, cursor, "MATCH", pattern, "COUNT", SCAN_COUNT) for key, cursor in cursors.items()]
        )
        cursors = {key: cursor for key, (cursor, _) in zip(cursors, replies, strict=True) if cursor}
        for _cursor, members in replies:
            for member, _score in members:
                yield member.decode()


def _rename_user(old_email: str, new_email: str) -> None:
    """Move a record to another email. The keys may be on different nodes, so the old one is deleted last."""
    old_key = keys.user(old_email)
    new_key = keys.user(new_email)
    record = run(command("GET", old_key))
    if record is None:
        return
    create = [command("SET", new_key, record), command("ZADD", _index_key(new_email), 0, new_email)]
    # The new key must be unused, or already have this record from an interrupted attempt.
    is_copied = any(write(compare_and_set({command("GET", new_key): expected}, create)) for expected in ("", record))
    if is_copied:
        write(compare_and_set({}, [command("DEL", old_key), command("ZREM", _index_key(old_email), old_email)]))


def _index_key(email: str) -> str:
    return keys.user_index(keys.bucket_tag(email))
