"""App configuration."""

from typing import Any

from django.apps import AppConfig
from django.core.checks import register

from common.domain.intervals import Intervals
from user_service.contrib.calendars.checks import check_settings
from user_service.contrib.calendars.models import Calendar, CalendarKind, TentativePolicy
from user_service.contrib.lib.receivers import connect_lazily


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
        connect_lazily(signals.email_change_requested, f"{self.name}.email_change.validate_credentials")
        connect_lazily(signals.email_changing, f"{self.name}.email_change.copy_calendars")

        signals.demo_calendar_requested.connect(on_demo_calendar_requested)
        connect_lazily(worker.worker_started, f"{self.name}.erasure.retry_after_restart")
        worker.repair_due.connect(on_repair_due)
        connect_lazily(worker.periodic_tasks_due, f"{self.name}.erasure.rewrite_if_due")


# The receivers import on first use, so that other management commands do not load the OAuth and iCalendar libraries.


def request_erasure(**kwargs: Any) -> None:
    from user_service.store.erasure import request_rewrite  # noqa: PLC0415

    request_rewrite()


def on_user_deleted(*, user: Any, calendars: list[bytes], **kwargs: Any) -> None:
    """Revoke W2Meet's access to the calendars of a deleted user."""
    from user_service.contrib.calendars.revocation import revoke_access  # noqa: PLC0415

    revoke_access(user, map(Calendar.decode, calendars))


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


def on_repair_due(*, page: list[Any], **kwargs: Any) -> None:
    from user_service.contrib.calendars import tasks, upgrades  # noqa: PLC0415

    upgrades.repair_users(page)
    tasks.refresh_outdated_uploads(page)
