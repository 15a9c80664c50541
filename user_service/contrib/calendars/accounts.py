"""Merges the calendars of a CalDAV, Google or Microsoft account, each of which can fail on its own."""

import hashlib
import math
import time
from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import replace
from typing import Any, NamedTuple, Self

from common.domain.intervals import FOREVER, Intervals, clip, merge
from user_service.contrib.calendars.appointments import Appointment, list_times, pack_with_uids, unpack_with_uids
from user_service.contrib.calendars.models import Calendar, CalendarState, MissingCalendar, RemoteBusyTimes, SyncState
from user_service.contrib.calendars.sandbox.clients import oauth_busy_times
from user_service.contrib.calendars.sandbox.exceptions import CalendarParseError, SyncError
from user_service.contrib.calendars.sandbox.recurrence import MAX_BUSY_TIMES, TOO_MANY_BUSY_TIMES


class SyncedTimes(NamedTuple):
    """The times of one calendar, like RemoteBusyTimes, but with unpacked appointments."""

    busy: Intervals
    unread_events: int
    appointments: Sequence[Appointment]

    @classmethod
    def from_json(cls, busy: Iterable[Sequence[int]], unread_events: int, appointments: Iterable[Any]) -> Self:
        """Restore the tuples that JSON has turned into lists."""
        return cls(tuple((start, end) for start, end in busy), unread_events, list(map(tuple, appointments)))

    @classmethod
    def unpack(cls, stored: RemoteBusyTimes) -> Self:
        return cls(stored.busy, stored.unread_events, unpack_with_uids(stored.packed_appointments, stored.busy))

    def pack(self) -> RemoteBusyTimes:
        return RemoteBusyTimes(self.busy, self.unread_events, pack_with_uids(self.appointments, self.busy))

    def add(self, known: Self) -> Self:
        """Return these times together with those of an earlier sync."""
        appointments = [*self.appointments, *known.appointments]
        return self._replace(busy=merge([*self.busy, *known.busy]), appointments=appointments)

    def since(self, start: int) -> Self:
        """Return the times from this minute on. An appointment that is running then is cut."""
        if not self.busy or self.busy[0][0] >= start:
            return self
        appointments = [(max(start, since), until, uid) for since, until, uid in self.appointments if until > start]
        return self._replace(busy=tuple(clip(self.busy, start, FOREVER)), appointments=appointments)

    def within(self, start: int, end: int) -> Self:
        """Return the busy time between two minutes, and the appointments that lie wholly between them."""
        appointments = [(since, until, uid) for since, until, uid in self.appointments if start <= since < until <= end]
        return self._replace(busy=tuple(clip(self.busy, start, end)), appointments=appointments)


def get_stored_times(
    calendar: Calendar, sync_state: SyncState, calendar_ids: Collection[str]
) -> dict[str, SyncedTimes]:
    """Return the last synced busy times of these calendars of an account, by id or URL."""
    stored = sync_state.remote_calendars
    if calendar.packed_appointments is None:
        stored = {key: remote._replace(packed_appointments="") for key, remote in stored.items()}
    # Earlier releases stored only the merged busy times of the account. Use them until each calendar has its own.
    is_legacy = not stored and calendar.state != CalendarState.WAITING
    default = RemoteBusyTimes(calendar.busy if is_legacy else (), 0)
    return {calendar_id: SyncedTimes.unpack(stored.get(hash_id(calendar_id), default)) for calendar_id in calendar_ids}


def merge_account(
    calendar: Calendar,
    busy_times: Mapping[str, SyncedTimes],
    errors: Mapping[str, SyncError],
    display_names: Mapping[str, str],
    sync_state: SyncState,
) -> Calendar:
    """Return an account with the merged busy times of its calendars. All mappings are by id or URL.

    A calendar in `errors` contributes its last synced busy times, and its `retry_after` delays the next sync.

    Raises:
        CalendarParseError: There are too many busy times.
    """
    start = calendar.covers[0] if calendar.covers else 0
    current = {hash_id(calendar_id): times.since(start) for calendar_id, times in busy_times.items()}
    remote_calendars = {key: times.pack() for key, times in current.items()}
    all_appointments = [appointment for times in current.values() for appointment in times.appointments]
    merged = merge(interval for remote in remote_calendars.values() for interval in remote.busy)
    if len(merged) > MAX_BUSY_TIMES:
        raise CalendarParseError(TOO_MANY_BUSY_TIMES)

    missing = tuple(
        MissingCalendar(display_names.get(calendar_id, calendar_id), error.reason)
        for calendar_id, error in errors.items()
    )
    retry_after = max((error.retry_after for error in errors.values()), default=0)
    missing_as_of = {
        hash_id(calendar_id): _get_last_success(calendar, sync_state, hash_id(calendar_id))
        for calendar_id in errors
        if not oauth_busy_times.is_google_holiday_calendar(calendar_id)
    }
    calendar = calendar.with_busy(merged, list_times(all_appointments))
    return replace(
        calendar.with_sync_state(replace(sync_state, remote_calendars=remote_calendars, missing_as_of=missing_as_of)),
        missing_as_of=tuple(missing_as_of.values()),
        unread_events=sum(remote.unread_events for remote in remote_calendars.values()),
        missing=missing,
        next_sync=math.ceil((time.time() + retry_after) / 60),
    )


def _get_last_success(account: Calendar, sync_state: SyncState, key: str) -> int | None:
    """Return when one calendar of an account was last synced without an error, given the state before this sync."""
    if key not in sync_state.remote_calendars:
        return None
    return sync_state.missing_as_of.get(key, account.as_of)


def hash_id(calendar_id: str) -> str:
    """Return the key of a calendar in `SyncState.remote_calendars`. The id itself may be another person's email."""
    return hashlib.sha256(calendar_id.encode()).hexdigest()[:16]
