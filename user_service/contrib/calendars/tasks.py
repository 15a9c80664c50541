"""The worker's tasks for calendars."""

import logging
import math
import secrets
import time
from collections.abc import Iterable
from contextlib import suppress
from functools import partial

from django.conf import settings

from common.domain.sync_status import NEXT_SYNC_KEY
from user_service import exceptions
from user_service.audit import identify_user
from user_service.contrib.calendars import store, sync
from user_service.contrib.calendars.exceptions import UnknownCalendar
from user_service.contrib.calendars.models import (
    RESERVATIONS_CALENDAR,
    CalendarKind,
    CalendarState,
    is_reservations_calendar,
    may_have_sync_error,
)
from user_service.contrib.calendars.services import refresh_calendar
from user_service.contrib.calendars.signals import reservations_outdated
from user_service.contrib.lib.worker import Job
from user_service.models import User

logger = logging.getLogger(__name__)


def claim_sync_job() -> Job | None:
    """Claim a calendar that is due and return the job that syncs it, or None if no calendar is due."""
    lease_seconds = math.ceil(settings.CALENDAR_LEASE_SECONDS)
    claim = store.claim_due(int(time.time()), lease_seconds, secrets.token_hex(8))
    return partial(sync_calendar, claim) if claim else None


def sync_calendar(claim: store.Claim) -> None:
    """Sync a claimed calendar and store the result. A failed sync stores its error and keeps the last busy times."""
    try:
        user, calendars = store.get_user_calendars(claim.email, with_cache_of=claim.name)
        calendar = calendars.get(claim.name)
    except exceptions.UnknownUser:
        calendar = None
    # A change of the user's time zone queues all their calendars. For the reservations calendar, the receivers of this
    # signal move the all-day reservations. Any calendar that has nothing to sync is then removed from the queue.
    if calendar and is_reservations_calendar(calendar):
        reservations_outdated.send(User, user=user)
    if calendar is None or calendar.kind == CalendarKind.BUSY or calendar.next_sync is None:
        store.dequeue(claim)
        return
    if calendar.kind not in sync.SYNC_FUNCTIONS:  # a later release stored it, and that release's worker will claim it
        return
    synced = sync.sync(calendar, user)
    logger.info("Synced a calendar of the kind %s: %s", calendar.kind, synced.state)
    with suppress(exceptions.UnknownUser):  # deleted in the meantime
        store.change_calendar_if_current(claim.email, claim.name, synced.generation, lambda _: synced, claim)
        if synced.sync_error and not calendar.sync_error:
            message = "A calendar of the kind %s started failing for %s: %s"
            logger.warning(message, calendar.kind, identify_user(user.id), synced.sync_error)


def resume_abandoned_calendars(users: Iterable[User]) -> None:
    """Reschedule calendars that releases up to 1.2 stopped syncing after a single bad response."""
    for email in [user.email for user in users if user.sync_status.get("is_stale")]:
        # An error would restart the whole repair, and the lock of an interrupted change_email can last for days.
        with suppress(exceptions.UnknownUser, UnknownCalendar, exceptions.UserLocked):
            _, calendars = store.get_user_calendars(email)
            for name, calendar in calendars.items():
                is_connected = calendar.account or calendar.kind in (CalendarKind.FEED, CalendarKind.CALDAV)
                if is_connected and calendar.state == CalendarState.REFUSED and calendar.next_sync is None:
                    refresh_calendar(email, name)


def index_failing_calendars(users: Iterable[User]) -> None:
    """Index the calendars that started failing under releases up to 1.7, which do not maintain that index."""
    store.index_failing_calendars([user.email for user in users if may_have_sync_error(user.sync_status)])


def repair_sync_statuses(users: Iterable[User]) -> None:
    """Recompute the sync statuses that releases up to 1.6 may have stored with a wrong `as_of`.

    For a user who has only reservations, those releases stored the time of the last booking as `as_of`.
    """
    emails = [
        user.email
        for user in users
        if user.sync_status.get("as_of")
        and not user.sync_status.get("until")  # no calendar has been synced, so `as_of` may come from a booking
        and NEXT_SYNC_KEY not in user.sync_status  # later releases always store this key
    ]
    if not emails:
        return
    with suppress(exceptions.UserLocked):  # the other users are still saved
        # Saving any calendar, even unchanged, computes the status again.
        store.change_calendars(emails, RESERVATIONS_CALENDAR, lambda _, calendars: calendars.get(RESERVATIONS_CALENDAR))
