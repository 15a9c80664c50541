"""Repair the calendars that earlier releases have stored.

| step                          | data of    | what those releases did                                         |
| ----------------------------- | ---------- | --------------------------------------------------------------- |
| `_resume_abandoned_calendars` | up to 1.2  | stopped syncing a calendar after a single bad response          |
| `_repair_sync_statuses`       | up to 1.6  | stored the time of a user's last booking as `as_of`             |
| `_index_failing_calendars`    | up to 1.7  | did not add a failing calendar to the index                     |
| `_add_coverage`               | up to 1.26 | did not store how far and for how long calendars count as read  |

The worker runs all steps when it starts, and once more after a rolling upgrade has had time to finish. What an earlier
release did not store of a calendar's source needs no step: the next sync fetches it.
"""

from collections.abc import Iterable, Sequence
from contextlib import suppress

from common.clock import current_minute
from common.domain.intervals import FOREVER
from common.domain.sync_status import COVERAGE_KEY, NEXT_SYNC_KEY
from user_service.contrib.calendars import store
from user_service.contrib.calendars.exceptions import UnknownCalendar
from user_service.contrib.calendars.models import (
    RESERVATIONS_CALENDAR,
    CalendarKind,
    CalendarState,
    may_have_sync_error,
)
from user_service.contrib.calendars.services import refresh_calendar
from user_service.exceptions import RedisRejected, UnknownUser, UserLocked
from user_service.models import User
from user_service.store import keys
from user_service.store.connection import command, compare_and_set, write_all


def repair_users(page: Sequence[User], **kwargs: object) -> None:
    """Run the steps that start from a user."""
    _resume_abandoned_calendars(page)
    _repair_sync_statuses(page)
    _index_failing_calendars(page)
    _add_coverage(page)


def _resume_abandoned_calendars(users: Iterable[User]) -> None:
    for email in [user.email for user in users if user.sync_status.get("is_stale")]:
        # An error would restart the whole repair, and the lock of an interrupted change_email can last for days.
        with suppress(UnknownUser, UnknownCalendar, UserLocked):
            _, calendars = store.get_user_calendars(email)
            for name, calendar in calendars.items():
                is_connected = calendar.account or calendar.kind in (CalendarKind.FEED, CalendarKind.CALDAV)
                if is_connected and calendar.state == CalendarState.REFUSED and calendar.next_sync is None:
                    refresh_calendar(email, name)


def _repair_sync_statuses(users: Iterable[User]) -> None:
    """Recompute the sync status of users who may have only reservations, and therefore a wrong `as_of`."""
    emails = [
        user.email
        for user in users
        if user.sync_status.get("as_of")
        and not user.sync_status.get("until")  # no calendar has been synced, so `as_of` may come from a booking
        and NEXT_SYNC_KEY not in user.sync_status  # later releases always store this key
    ]
    if not emails:
        return
    with suppress(UserLocked):  # the other users are still saved
        # Saving any calendar, even unchanged, computes the status again.
        store.change_calendars(emails, RESERVATIONS_CALENDAR, lambda _, calendars: calendars.get(RESERVATIONS_CALENDAR))


def _index_failing_calendars(users: Iterable[User]) -> None:
    """Add the failing calendars of these users to the index, except for users who change in the meantime."""
    emails = [user.email for user in users if may_have_sync_error(user.sync_status)]
    writes = []
    for record, user, calendars in store.iter_user_calendars(emails):
        commands = [
            store.build_failing_command(user.email, name, is_failing=bool(calendar.sync_error))
            for name, calendar in calendars.items()
        ]
        writes.append(compare_and_set({command("GET", keys.user(user.email)): record}, commands))
    if writes:
        with suppress(RedisRejected, UserLocked):  # only a metric depends on the index, so the worker goes on
            write_all(writes)


def _add_coverage(users: Iterable[User]) -> None:
    """Skip users with a sync that is due. It adds the coverage too, and their calendars may be old but healthy."""
    now = current_minute()
    emails = [
        user.email
        for user in users
        if user.has_calendar
        and COVERAGE_KEY not in user.sync_status
        and now < (user.sync_status.get(NEXT_SYNC_KEY) or FOREVER)
    ]
    if writes := [store.build_summary_write(stored) for stored in store.iter_user_calendars(emails)]:
        with suppress(RedisRejected, UserLocked):  # the next sync of any of their calendars does the same
            write_all(writes)
