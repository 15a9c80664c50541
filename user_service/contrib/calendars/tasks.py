"""The worker's tasks for calendars."""

import logging
import math
import secrets
import time
from collections.abc import Sequence
from contextlib import suppress
from functools import partial

from django.conf import settings

from common.clock import current_minute
from common.domain.timezones import RULES_VERSION
from user_service import exceptions
from user_service.audit import identify_user
from user_service.contrib.calendars import alerts, store, sync
from user_service.contrib.calendars.exceptions import UnknownCalendar
from user_service.contrib.calendars.models import CalendarKind, is_reservations_calendar
from user_service.contrib.calendars.services import refresh_calendar
from user_service.contrib.calendars.signals import reservations_outdated
from user_service.contrib.lib.worker import Job
from user_service.models import User
from user_service.store.erasure import request_rewrite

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
    if calendar and calendar.pushed_intervals:
        with suppress(exceptions.UnknownUser):  # saving a calendar resolves its dates again
            store.change_calendar(claim.email, claim.name, lambda _, current: current, claim)
        return
    if calendar is None or calendar.kind == CalendarKind.BUSY or calendar.next_sync is None:
        store.dequeue(claim)
        return
    if calendar.kind not in sync.SYNC_FUNCTIONS:  # a later release stored it, and that release's worker will claim it
        return
    synced = sync.sync(calendar, user)
    logger.info("Synced a calendar of the kind %s: %s", calendar.kind, synced.state)
    with suppress(exceptions.UnknownUser):  # deleted in the meantime
        edit = partial(alerts.track, synced=synced, now=current_minute())
        store.change_calendar_if_current(claim.email, claim.name, synced.generation, edit, claim)
        if calendar.kind == CalendarKind.UPLOAD and not calendar.digest:  # only now is the whole file out of the store
            request_rewrite()
        if synced.sync_error and not calendar.sync_error:
            message = "A calendar of the kind %s started failing for %s: %s"
            logger.warning(message, calendar.kind, identify_user(user.id), synced.sync_error)


def refresh_outdated_uploads(page: Sequence[User], **kwargs: object) -> None:
    """Queue the uploads that were parsed with other time zone rules. Their next sync could be a day away."""
    emails = [user.email for user in page if user.sync_status.get("until")]  # the others have no synced calendar
    for _, user, calendars in store.iter_user_calendars(emails):
        for name, calendar in calendars.items():
            if calendar.kind == CalendarKind.UPLOAD and calendar.as_of and calendar.digest != RULES_VERSION:
                with suppress(exceptions.UnknownUser, UnknownCalendar, exceptions.UserLocked):
                    refresh_calendar(user.email, name)
