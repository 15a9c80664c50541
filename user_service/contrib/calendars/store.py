"""Calendars in Redis: a hash for each user, and a queue of the next readings for each bucket.

A calendar changes in one step with the busy time in the record of its user.
"""

import time
from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from dataclasses import replace
from itertools import chain
from typing import NamedTuple

from common.api.exceptions import Conflict
from common.domain.intervals import merge, pack
from common.domain.yielding import yield_often
from user_service.contrib.calendars.exceptions import TooManyCalendars, UnknownCalendar
from user_service.contrib.calendars.models import (
    BUSY,
    MAX_CALENDARS,
    RESERVATIONS_CALENDAR,
    Calendar,
    is_reservations_calendar,
    summarize_sync_status,
)
from user_service.exceptions import TooManyChanges, UnknownUser
from user_service.models import User, decode_user
from user_service.store import keys
from user_service.store.connection import (
    Command,
    command,
    compare_and_set,
    get_due_entries,
    run,
    run_all,
    write,
    write_all,
)
from user_service.store.users import MAX_ATTEMPTS

Edit = Callable[[User, Calendar | None], Calendar | None]
CalendarsByName = dict[str, Calendar]  # all calendars of a user, by name

# When this process last claimed a calendar of each bucket, on the monotonic clock.
_claimed_at: dict[str, float] = {}


class Claim(NamedTuple):
    """A calendar that only one reader may read until the lease ends."""

    email: str
    name: str
    token: str


def exceeds_calendar_limit(after: Collection[str], before: Collection[str]) -> bool:
    """Return whether these are too many calendars. A user who already has too many may keep that number."""
    own, own_before = ({*names} - {RESERVATIONS_CALENDAR} for names in (after, before))
    return len(own) > max(MAX_CALENDARS, len(own_before))


def get_user_calendars(email: str, name: str = "") -> tuple[User, dict[str, Calendar]]:
    """Return a user and their calendars by name, in order. Raise UnknownUser.

    Only the calendar `name` has what its reading needs, which may be megabytes.
    """
    for _, user, calendars in iter_user_calendars([email], name):
        return user, calendars
    raise UnknownUser(email)


def iter_user_calendars(emails: Sequence[str], name: str) -> Iterator[tuple[bytes, User, CalendarsByName]]:
    """Read these users now. Yield the record, the user and the calendars of each who exists, as `fetch` does."""
    asked = (
        (
            command("GET", keys.user(email)),
            command("HGETALL", keys.calendars(email)),
            command("HGET", keys.sync_cache(email), name),
        )
        for email in emails
    )
    answers = iter(run_all(list(chain.from_iterable(asked))))

    def read(
        email: str, record: bytes, texts: Mapping[bytes, bytes], kept: bytes | None
    ) -> tuple[bytes, User, CalendarsByName]:
        stored = {each.decode(): text for each, text in sorted(texts.items())}
        found = {each: Calendar.decode(text, kept if each == name else None) for each, text in stored.items()}
        return record, decode_user(email, record), found

    return (read(*each) for each in zip(emails, answers, answers, answers, strict=True) if each[1] is not None)


def get_calendar(
    email: str, name: str, kinds: Collection[str] = (), *, for_reading: bool = False
) -> tuple[User, Calendar]:
    """Return a user and one of their calendars. Raise UnknownUser, and UnknownCalendar, also for another kind."""
    user, stored = get_user_calendars(email, name if for_reading else "")
    if name not in stored or (kinds and stored[name].kind not in kinds):
        raise UnknownCalendar(name)
    return user, stored[name]


def get_reservations_calendars(emails: Sequence[str]) -> dict[str, Calendar]:
    """Return the calendar of agreed times of those users who have one, with all of its fields."""
    places = (key(email) for email in emails for key in (keys.calendars, keys.sync_cache))
    found = iter(run_all([command("HGET", place, RESERVATIONS_CALENDAR) for place in places]))
    pairs = zip(emails, found, found, strict=True)
    return {email: Calendar.decode(text, kept) for email, text, kept in pairs if text}


def change_calendar(email: str, name: str, edit: Edit, claim: Claim | None = None) -> None:
    """Store the calendar that `edit` returns, or delete it if that is None, as `change_calendars` does.

    If the claim is lost, nothing changes. Raise UnknownUser, TooManyCalendars, what `edit` raises, and Conflict for the
    calendar of agreed times.
    """

    def edit_own(user: User, calendars: CalendarsByName) -> Calendar | None:
        before = calendars.get(name)
        # Earlier versions let users give a calendar of their own this name.
        if name == RESERVATIONS_CALENDAR and (before is None or is_reservations_calendar(before)):
            detail = f"The calendar {name} follows the agreed times of events. Use another name, or change the event."
            raise Conflict(detail, "reserved-calendar")
        return edit(user, before)

    if not change_calendars([email], name, edit_own, claim=claim):
        raise UnknownUser(email)


def change_calendars(
    emails: Sequence[str],
    name: str,
    edit: Callable[[User, CalendarsByName], Calendar | None],
    check: Callable[[], object] = tuple,
    claim: Claim | None = None,
) -> bool:
    """Change a calendar of each of these users, and their busy time with it, all at once. Return whether any exists.

    `edit` is called again for those who have changed meanwhile. The record is written in any case, so every slower
    change that was decided on before fails. `check` runs between reading and writing, and may raise.
    """
    held = _hold(claim) if claim else {}
    for _ in range(MAX_ATTEMPTS):
        writes = {}
        for record, user, calendars in yield_often(iter_user_calendars(emails, name)):
            before, new = calendars.get(name), edit(user, calendars)
            # Another source is another calendar: fields of a later release may be about the previous one.
            if before and new and (before.generation == new.generation or before.kind == new.kind == BUSY):
                new = replace(new, unknown=before.unknown)
            after = {each: stored for each, stored in {**calendars, name: new}.items() if stored}
            if exceeds_calendar_limit(after, calendars):
                raise TooManyCalendars
            busy = pack(merge(interval for each in after.values() for interval in each.busy))
            # The counter makes the record differ after each change, as compare-and-set and migrations need.
            summary = summarize_sync_status(after.values()) | {"change": (user.calendars.get("change") or 0) + 1}
            changed = replace(user, busy=busy, calendars=summary)
            changes = [command("SET", keys.user(user.email), changed.encode())]
            own = keys.calendars(user.email), keys.sync_cache(user.email)
            if new:
                texts = new.encode(), new.encode_for_reading()
                changes += [command("HSET", key, name, text) for key, text in zip(own, texts, strict=True)]
            else:  # delete first: then a full Redis accepts the SET
                changes[:0] = [command("HDEL", key, name) for key in own]
            changes += _queue(user.email, name, None if new is None or new.next_read is None else new.next_read * 60)
            writes[user.email] = compare_and_set({command("GET", keys.user(user.email)): record, **held}, changes)
        check()
        done = write_all(list(writes.values()))
        emails = [email for email, is_done in zip(writes, done, strict=True) if not is_done]
        if not emails or (held and not run(compare_and_set(held, []))):
            return bool(writes)
    raise TooManyChanges


def update_calendar(
    email: str, name: str, generation: str, edit: Callable[[Calendar], Calendar], claim: Claim | None = None
) -> None:
    """Change a calendar, unless it was removed or replaced since it had this generation. Raise what `change` raises."""
    change_calendar(
        email, name, lambda _, before: edit(before) if before and before.generation == generation else before, claim
    )


def claim_due(now: int, lease_seconds: int, token: str) -> Claim | None:
    """Claim a calendar that is due, or return None. `now` is in seconds since 1970.

    If the reader dies, another can claim the calendar after the lease. Buckets take turns, so a user with many slow
    calendars only delays the users of the same bucket.
    """
    waiting = [
        (_claimed_at.get(tag, 0.0), due, member, tag) for due, member, tag in get_due_entries(keys.sync_queue, now)
    ]
    for _, due, member, tag in sorted(waiting):
        claimed = [command("ZADD", keys.sync_queue(tag), now + lease_seconds, member)]
        claimed.append(command("HSET", keys.sync_claims(tag), member, token))
        # Another reader may claim it before us.
        if write(compare_and_set({command("ZSCORE", keys.sync_queue(tag), member): int(due)}, claimed)):
            _claimed_at[tag] = time.monotonic()
            email, _, name = member.partition("\n")
            return Claim(email, name, token)
    return None


def dequeue(claim: Claim) -> None:
    """Remove a claimed calendar that no longer exists from the queue."""
    write(compare_and_set(_hold(claim), _queue(claim.email, claim.name, None)))


def _hold(claim: Claim) -> dict[Command, str]:
    """Return the condition that a reader still has its claim: one that was too slow must not overwrite the next one."""
    return {
        command("HGET", keys.sync_claims(keys.bucket_tag(claim.email)), f"{claim.email}\n{claim.name}"): claim.token
    }


def _queue(email: str, name: str, due: int | None) -> list[Command]:
    """Return what makes a calendar due at this second, or never, and ends its claim."""
    tag, member = keys.bucket_tag(email), f"{email}\n{name}"
    queue = (
        command("ZREM", keys.sync_queue(tag), member)
        if due is None
        else command("ZADD", keys.sync_queue(tag), due, member)
    )
    return [queue, command("HDEL", keys.sync_claims(tag), member)]
