"""Transfer all data to another Redis (the target) while the services keep using this one (the source).

A transfer has five steps:

1. `begin` stores a random `migration_id` in the target. Writes check it, so that only the latest transfer proceeds.
2. `copy_all` copies the data, which can still change.
3. `close` makes the source read-only.
4. `copy_all` copies the latest changes.
5. `finish` removes the `migration_id`.

Short-lived data is not copied: rate limits, and OAuth flows in progress.
"""

import secrets
import time
from collections.abc import Iterable, Iterator, Mapping, Sequence
from itertools import chain
from typing import Any

from django.conf import settings

from user_service.exceptions import InvalidTransferTarget
from user_service.store import keys, optional_apps
from user_service.store.connection import (
    DEFAULT_ALIAS,
    Command,
    command,
    compare_and_set,
    parse_scores,
    run,
    run_all,
    scan,
    write_all,
)

TARGET_ALIAS = "target"
BATCH_SIZE = 500  # users per round trip

_USER_PREFIXES = {"user", "users", *optional_apps.CALENDAR_PREFIXES}  # handled together with each user
_SKIPPED_PREFIXES = {"rate", "login", "closed", "mover"}
_OTHER_PREFIXES = keys.PREFIXES - _USER_PREFIXES - _SKIPPED_PREFIXES  # copied key by key
_COPIED_TYPES = {"hash", "set", "zset"}

_SUPERSEDED_MESSAGE = "Stopped, because a newer migrate_store has superseded this one."


def begin() -> str:
    """Mark the target as being filled, and return the id of this transfer. It supersedes any earlier one.

    Raises:
        InvalidTransferTarget: The target is in use, or the source was already transferred.
    """
    is_resumed = any(run_all([command("EXISTS", keys.migration_id(tag)) for tag in keys.TAGS], TARGET_ALIAS))
    if is_closed() and not is_resumed:
        raise InvalidTransferTarget("The data has already been transferred to another Redis.")
    if not is_resumed and any(run_all([command("ZCARD", keys.user_index(tag)) for tag in keys.TAGS], TARGET_ALIAS)):
        raise InvalidTransferTarget("The target Redis already has users.")
    migration_id = secrets.token_hex(8)
    write_all([command("SET", keys.migration_id(tag), migration_id) for tag in keys.TAGS], TARGET_ALIAS)
    if _has_migration_id(DEFAULT_ALIAS, migration_id):  # the id that was written to the target appears in the source
        finish(migration_id)
        raise InvalidTransferTarget("The target is the same Redis as the source.")
    return migration_id


def copy_all(migration_id: str) -> Iterator[int]:
    """Make the target equal to the source. Yield the number of users in each compared batch.

    Raises:
        InvalidTransferTarget: Another transfer has begun, so the target may be in use by now.
    """
    # The lock of an unfinished `change_email` would reject writes to the target. It is copied again, after the users.
    _write_to_target(migration_id, [[command("DEL", keys.email_lock(tag))] for tag in keys.TAGS])
    for tag in keys.TAGS:
        for emails in _iter_email_batches(tag, DEFAULT_ALIAS):
            _copy_changed_users(migration_id, emails)
            yield len(emails)
        for emails in _iter_email_batches(tag, TARGET_ALIAS):
            _remove_deleted_users(migration_id, emails)
    _copy_other_keys(migration_id)
    _remove_deleted_keys(migration_id)


def close() -> None:
    """Make the source read-only."""
    write_all([command("SET", keys.closed(tag), 1) for tag in keys.TAGS])
    # Let requests finish that take several writes and have already made the first.
    time.sleep(settings.REDIS_SECONDS)


def is_closed() -> bool:
    return all(run_all([command("EXISTS", keys.closed(tag)) for tag in keys.TAGS]))


def reopen() -> None:
    """Make the source writable again."""
    write_all([command("DEL", keys.closed(tag)) for tag in keys.TAGS])


def finish(migration_id: str) -> None:
    """Mark the target as complete. Raise InvalidTransferTarget if another transfer has begun."""
    _write_to_target(migration_id, [[command("DEL", keys.migration_id(tag))] for tag in keys.TAGS])


def _iter_email_batches(tag: str, alias: str) -> Iterator[list[str]]:
    index = keys.user_index(tag)
    lower_bound = "-"
    while members := run(command("ZRANGE", index, lower_bound, "+", "BYLEX", "LIMIT", 0, BATCH_SIZE), alias):
        emails = [member.decode() for member in members]
        yield emails
        lower_bound = f"({emails[-1]}"  # the parenthesis makes the bound exclusive


def _copy_changed_users(migration_id: str, emails: Sequence[str]) -> None:
    get_records = command("MGET", *map(keys.user, emails))
    source_records = run(get_records)
    target_records = run(get_records, TARGET_ALIAS)
    # Every change of a calendar also changes the user's record, so comparing records is enough.
    changed = {
        email: record
        for email, record, target_record in zip(emails, source_records, target_records, strict=True)
        if record is not None and record != target_record
    }
    emails_with_calendars = [email for email, names in optional_apps.get_calendar_names(list(changed)).items() if names]
    _replace_users(
        migration_id,
        {
            email: _user_commands(email, record)
            for email, record in changed.items()
            if email not in emails_with_calendars
        },
    )
    # One at a time, because the calendars of a single user can have many megabytes.
    for email in emails_with_calendars:
        commands = [*_user_commands(email, changed[email]), *optional_apps.build_copy_calendars_commands(email)]
        _replace_users(migration_id, {email: commands})


def _remove_deleted_users(migration_id: str, emails: Sequence[str]) -> None:
    """Remove users from the target who were copied earlier, and have since been deleted in the source."""
    records = run(command("MGET", *map(keys.user, emails)))
    deleted = [email for email, record in zip(emails, records, strict=True) if record is None]
    _replace_users(migration_id, dict.fromkeys(deleted, ()))


def _replace_users(migration_id: str, commands_by_email: Mapping[str, Sequence[Command]]) -> None:
    """For each user, atomically delete their data in the target and run their commands there."""
    calendar_names = optional_apps.get_calendar_names(list(commands_by_email), TARGET_ALIAS)
    transactions = [
        [
            command("DEL", keys.user(email)),
            command("ZREM", keys.user_index(keys.bucket_tag(email)), email),
            *optional_apps.build_delete_calendars_commands(email, calendar_names[email]),
            *commands,
        ]
        for email, commands in commands_by_email.items()
    ]
    _write_to_target(migration_id, transactions)


def _user_commands(email: str, record: bytes) -> list[Command]:
    index = keys.user_index(keys.bucket_tag(email))
    return [command("SET", keys.user(email), record), command("ZADD", index, 0, email)]


def _copy_other_keys(migration_id: str) -> None:
    """Copy the keys that are not handled with a user, such as tokens, events and their queues."""
    for page in _scan_other_keys(DEFAULT_ALIAS):
        types = [reply.decode() for reply in run_all([command("TYPE", key) for key in page])]
        key_types = {key: key_type for key, key_type in zip(page, types, strict=True) if key_type in _COPIED_TYPES}
        values = run_all([_read_command(key, key_type) for key, key_type in key_types.items()])
        ttls = run_all([command("PTTL", key) for key in key_types])
        commands = []
        for (key, key_type), value, ttl in zip(key_types.items(), values, ttls, strict=True):
            if value:
                commands += [command("DEL", key), _write_command(key, key_type, value)]
                if ttl > 0:
                    commands.append(command("PEXPIRE", key, ttl))
        _check_not_superseded(migration_id)
        write_all(commands, TARGET_ALIAS)


def _read_command(key: str, key_type: str) -> Command:
    if key_type == "hash":
        return command("HGETALL", key)
    if key_type == "set":
        return command("SMEMBERS", key)
    return command("ZRANGE", key, 0, -1, "WITHSCORES")


def _write_command(key: str, key_type: str, value: Any) -> Command:
    if key_type == "hash":
        return command("HSET", key, *chain.from_iterable(value.items()))
    if key_type == "set":
        return command("SADD", key, *value)
    return command("ZADD", key, *chain.from_iterable((score, member) for member, score in parse_scores(value)))


def _remove_deleted_keys(migration_id: str) -> None:
    for page in _scan_other_keys(TARGET_ALIAS):
        in_source = run_all([command("EXISTS", key) for key in page])
        deletions = [command("DEL", key) for key, exists in zip(page, in_source, strict=True) if not exists]
        _check_not_superseded(migration_id)
        write_all(deletions, TARGET_ALIAS)


def _scan_other_keys(alias: str) -> Iterator[list[str]]:
    for page in scan("*:*", alias):
        yield [key for key in page if key.partition(":")[0] in _OTHER_PREFIXES]


def _write_to_target(migration_id: str, transactions: Iterable[Sequence[Command]]) -> None:
    """Run each list of commands atomically, unless superseded: a stalled transfer must not overwrite newer data."""
    commands = []
    for changes in transactions:
        id_key = keys.migration_id(keys.parse_tag(changes[0].key))
        commands.append(compare_and_set({command("GET", id_key): migration_id}, changes))
    if not all(write_all(commands, TARGET_ALIAS)):
        raise InvalidTransferTarget(_SUPERSEDED_MESSAGE)


def _check_not_superseded(migration_id: str) -> None:
    """Raise InvalidTransferTarget if another transfer has begun.

    Call this before writing keys that may be in no bucket, such as tokens. `_write_to_target` cannot write those.
    """
    if not _has_migration_id(TARGET_ALIAS, migration_id):
        raise InvalidTransferTarget(_SUPERSEDED_MESSAGE)


def _has_migration_id(alias: str, migration_id: str) -> bool:
    return bool(run(command("GET", keys.migration_id(keys.TAGS[0])), alias) == migration_id.encode())
