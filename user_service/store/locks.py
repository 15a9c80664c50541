"""Keep requests from writing about a user while a command moves or removes all references to that user.

Those references are in many buckets, and a script can check only the keys of its own. So each bucket has a copy of two
things, against which `connection.bucket_script` checks every write, atomically and without another round trip:

- The **lock** of `change_email` has the old and the new email. It rejects the writes that name either, except those of
  the command itself. It has no expiry, because the data is incomplete until the command has finished.
- A **retired** user is a pair of an email and a user id that no longer belong together. It rejects the write of a slow
  request that looked up the user before the command started, and would add a reference that nothing moves any more.

There is one lock, so emails are changed one at a time. The first bucket is locked first and unlocked last.
"""

import hashlib
import secrets
import threading
import time
from collections.abc import Collection, Iterable, Iterator, Sequence
from contextlib import contextmanager, suppress
from contextvars import copy_context
from itertools import batched
from typing import NamedTuple

import orjson

from common.exceptions import ServiceUnavailable
from user_service.exceptions import EmailChangeSuperseded, RedisRejected, UnfinishedEmailChange
from user_service.store import keys
from user_service.store.connection import (
    DEFAULT_ALIAS,
    LOCK_TOKEN_FIELD,
    Command,
    command,
    compare_and_set,
    lock_token,
    run,
    run_all,
    run_on_primaries,
    write,
    write_all,
)

HEARTBEAT_SECONDS = 3
INTERRUPTED_AFTER_SECONDS = 15  # without a heartbeat
RETIRED_SECONDS = 3600  # far longer than any request
RETIRED_USER_BYTES = 6_000  # in the sets of all buckets, with a margin
_RESERVE_BYTES = 400_000  # Redis allocates about 300 kB of statistics when it first runs the commands of a deletion
_POLL_SECONDS = 0.2
_DIGESTS_PER_COMMAND = 1000  # a script can pass at most 8,000 arguments

# The hash `keys.email_lock` has a field for each locked email, LOCK_TOKEN_FIELD, and these.
_CHANGE_FIELD = "change"
_ALIVE_UNTIL_FIELD = "until"  # a Unix timestamp, which only the first bucket keeps up to date
_FIRST_KEY = keys.email_lock(keys.TAGS[0])
_TIMES_KEY = keys.retirement_times(keys.TAGS[0])

# An email, and the id of the user who has it.
UserReference = tuple[str, str]


class EmailChange(NamedTuple):
    """The arguments of a `change_email`. Stored as a JSON array."""

    old_email: str
    new_email: str
    user_id: str


class Lock(NamedTuple):
    """An unfinished change. `is_interrupted` is false while its command is running."""

    change: EmailChange
    is_interrupted: bool


def build_references(emails: Iterable[str], added_users: Iterable[UserReference] = ()) -> list[str]:
    """Return the `references` of a write that concerns these emails, and stores new references to these users."""
    references = [email for email in emails if email]
    for user in added_users:
        references += [user[0], _digest(user)]
    return references


def get_lock(alias: str = DEFAULT_ALIAS) -> Lock | None:
    change, alive_until = run(command("HMGET", _FIRST_KEY, _CHANGE_FIELD, _ALIVE_UNTIL_FIELD), alias)
    if change is None:
        return None
    return Lock(EmailChange(*orjson.loads(change)), is_interrupted=int(alive_until) < time.time())


@contextmanager
def acquire(change: EmailChange) -> Iterator[None]:
    """Lock both emails against all writes but those in this block. They stay locked until `release` is called in it.

    This waits for a different change that is running, and supersedes an earlier attempt at the same one.

    Raises:
        UnfinishedEmailChange: A different change was interrupted.
        EmailChangeSuperseded: From any write in the block, once a later attempt has acquired the lock.
    """
    token = secrets.token_hex(8)
    first_key, *other_keys = map(keys.email_lock, keys.TAGS)
    while True:
        lock = get_lock()
        if lock is None or lock.change == change:
            condition = {command("HGET", first_key, _CHANGE_FIELD): _encode(change) if lock else ""}
            if write(compare_and_set(condition, _build_lock_commands(first_key, change, token))):
                break
        elif lock.is_interrupted:
            raise UnfinishedEmailChange(lock.change.old_email, lock.change.new_email)
        time.sleep(_POLL_SECONDS)
    write_all([compare_and_set({}, _build_lock_commands(key, change, token)) for key in other_keys])

    reset_token = lock_token.set(token)
    try:
        with _send_heartbeats():
            yield
    finally:
        lock_token.reset(reset_token)


def release() -> None:
    """Unlock the emails. This must be the last write in the block of `acquire`."""
    first, *others = (compare_and_set({}, [command("DEL", keys.email_lock(tag))]) for tag in keys.TAGS)
    write_all(others)
    write(first)


def retire(users: Collection[UserReference], reinstated: Collection[UserReference] = ()) -> None:
    """Reject new references to `users` for RETIRED_SECONDS, and accept those to the `reinstated` ones again."""
    if not users:
        return
    end_expired_retirements()
    digests = list(map(_digest, users))
    ends_at = int(time.time()) + RETIRED_SECONDS
    # Remove first: when Redis is out of memory, it accepts an addition only from a script that has already written.
    changes = [
        command("ZREM", _TIMES_KEY, digests[0]),
        *(command("ZADD", _TIMES_KEY, ends_at, each) for each in digests),
    ]
    write(compare_and_set({}, [*changes, command("EXPIRE", _TIMES_KEY, RETIRED_SECONDS)]))
    _change_retired_sets(removed=[*map(_digest, reinstated), digests[0]], added=digests)


def is_retired(user: UserReference) -> bool:
    return bool(run(command("SISMEMBER", keys.retired_users(keys.TAGS[0]), _digest(user))))


def end_expired_retirements() -> None:
    """Remove the users who have been retired for RETIRED_SECONDS. A set's TTL is only that of its newest member."""
    now = int(time.time())
    if digests := run(command("ZRANGE", _TIMES_KEY, "-inf", now, "BYSCORE")):
        _change_retired_sets(removed=digests)
        write(compare_and_set({}, [command("ZREMRANGEBYSCORE", _TIMES_KEY, "-inf", now)]))


def compute_retirement_capacity(users: Collection[UserReference]) -> int:
    """Return how many of these users `retire` can take before Redis is full. Those who are retired need no memory."""
    end_expired_retirements()
    try:
        nodes = run_on_primaries("INFO", "memory")
    except RedisRejected:  # managed services may forbid the command, or omit fields
        return len(users)
    free_bytes = [node["maxmemory"] - node.get("used_memory", 0) for node in nodes if node.get("maxmemory")]
    if not free_bytes:
        return len(users)
    last_key = keys.retired_users(keys.TAGS[-1])
    retired_count: int = sum(run_all([command("SISMEMBER", last_key, _digest(user)) for user in users]))
    return retired_count + max(int(min(free_bytes)) - _RESERVE_BYTES, 0) // RETIRED_USER_BYTES


def _change_retired_sets(removed: Sequence[str], added: Sequence[str] = ()) -> None:
    transactions = []
    for key in map(keys.retired_users, keys.TAGS):
        changes = [command("SREM", key, *batch) for batch in batched(removed, _DIGESTS_PER_COMMAND, strict=False)]
        changes += [command("SADD", key, *batch) for batch in batched(added, _DIGESTS_PER_COMMAND, strict=False)]
        if added:
            changes.append(command("EXPIRE", key, RETIRED_SECONDS))
        transactions.append(compare_and_set({}, changes))
    write_all(transactions)


@contextmanager
def _send_heartbeats() -> Iterator[None]:
    """Show that the command is running. If it raises, mark it as interrupted at once."""
    finished = threading.Event()

    def set_alive_until(timestamp: int) -> None:
        with suppress(ServiceUnavailable, EmailChangeSuperseded):
            write(compare_and_set({}, [command("HSET", _FIRST_KEY, _ALIVE_UNTIL_FIELD, timestamp)]))

    def beat() -> None:
        while not finished.wait(HEARTBEAT_SECONDS):
            set_alive_until(_compute_alive_until())

    thread = threading.Thread(target=copy_context().run, args=[beat], daemon=True)  # the context has the lock's token
    thread.start()
    try:
        try:
            yield
        finally:
            finished.set()
            thread.join()
    except BaseException:
        set_alive_until(0)
        raise


def _build_lock_commands(key: str, change: EmailChange, token: str) -> list[Command]:
    fields = {
        change.old_email: "",
        change.new_email: "",
        LOCK_TOKEN_FIELD: token,
        _CHANGE_FIELD: _encode(change),
        _ALIVE_UNTIL_FIELD: _compute_alive_until(),
    }
    return [command("HSET", key, name, value) for name, value in fields.items()]


def _compute_alive_until() -> int:
    return int(time.time()) + INTERRUPTED_AFTER_SECONDS


def _encode(change: EmailChange) -> bytes:
    return orjson.dumps(tuple(change))


def _digest(user: UserReference) -> str:
    """Return what is stored of a retired user: not the email, because the user may have been deleted."""
    return hashlib.blake2b(orjson.dumps(user), digest_size=12).hexdigest()
