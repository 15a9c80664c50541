"""App configuration."""

from collections.abc import Callable
from typing import Any

from django.apps import AppConfig
from django.core.checks import register

from common.domain.intervals import Intervals
from user_service.contrib.calendars.checks import check_settings
from user_service.contrib.calendars.models import Calendar, CalendarKind, TentativePolicy


class CalendarsConfig(AppConfig):
    """Calendars as a source of busy times. Other apps store their reservations in a calendar, too."""

    name = "user_service.contrib.calendars"

    def ready(self) -> None:
        from user_service import signals  # noqa: PLC0415
        from user_service.contrib.lib import worker  # noqa: PLC0415  needs the settings

        register(check_settings)
        # Twice, because a deletion may be killed after its last write, or take longer than the delay of a rewrite.
        signals.user_deleting.connect(request_erasure)
        signals.user_deleted.connect(request_erasure)
        signals.user_deleted.connect(on_user_deleted)
        signals.email_change_requested.connect(on_email_change_requested)
        signals.email_changing.connect(on_email_changing)

        signals.demo_calendar_requested.connect(on_demo_calendar_requested)
        worker.worker_started.connect(on_worker_started)
        worker.repair_due.connect(on_repair_due)
        worker.periodic_tasks_due.connect(on_periodic_tasks_due)


# The receivers import on first use, so that other management commands do not load the OAuth and iCalendar libraries.


def request_erasure(**kwargs: Any) -> None:
    from user_service.store.erasure import request_rewrite  # noqa: PLC0415

    request_rewrite()


def on_user_deleted(*, user: Any, calendars: list[bytes], **kwargs: Any) -> None:
    """Revoke W2Meet's access to the calendars of a deleted user."""
    from user_service.contrib.calendars.revocation import revoke_access  # noqa: PLC0415

    revoke_access(user, map(Calendar.decode, calendars))


def on_email_change_requested(*, user: Any, **kwargs: Any) -> None:
    from user_service.contrib.calendars import email_change  # noqa: PLC0415

    email_change.validate_credentials(user)


def on_email_changing(*, old_user: Any, new_user: Any, warn: Callable[[str], None], **kwargs: Any) -> None:
    from user_service.contrib.calendars import email_change  # noqa: PLC0415

    email_change.copy_calendars(old_user, new_user, warn)


def on_demo_calendar_requested(*, email: str, name: str, busy: Intervals, **kwargs: Any) -> bool:
    """Push the busy times of a demo user, unless they are already stored. Return whether they were pushed."""
    from user_service.contrib.calendars.services import save_busy_times  # noqa: PLC0415
    from user_service.contrib.calendars.store import get_user_calendars  # noqa: PLC0415

    _, calendars = get_user_calendars(email)
    stored = calendars.get(name)
    if stored and stored.kind == CalendarKind.BUSY and stored.tentative_is_busy and list(stored.busy) == list(busy):
        return False
    save_busy_times(email, name, busy, TentativePolicy.BUSY)
    return True


def on_worker_started(*, run_once: bool, **kwargs: Any) -> None:
    """Repeat a failed rewrite after a restart, because the operator may have fixed its cause."""
    from user_service.contrib.calendars.erasure import retry_without_waiting  # noqa: PLC0415

    if not run_once:  # a cron job must not try every minute
        retry_without_waiting()


def on_repair_due(*, page: list[Any], **kwargs: Any) -> None:
    from user_service.contrib.calendars import tasks, upgrades  # noqa: PLC0415

    upgrades.repair_users(page)
    tasks.refresh_outdated_uploads(page)


def on_periodic_tasks_due(**kwargs: Any) -> None:
    from user_service.contrib.calendars.erasure import rewrite_if_due  # noqa: PLC0415

    rewrite_if_due()
