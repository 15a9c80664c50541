"""App configuration."""

from django.apps import AppConfig
from django.core.checks import register

from user_service.contrib.calendars.checks import check_settings
from user_service.contrib.lib.receivers import connect_lazily


class CalendarsConfig(AppConfig):
    """Calendars as a source of busy times. Other apps store their reservations in a calendar, too."""

    name = "user_service.contrib.calendars"

    def ready(self) -> None:
        from user_service import signals  # noqa: PLC0415
        from user_service.contrib.lib import worker  # noqa: PLC0415  needs the settings

        register(check_settings)
        # Twice, because a deletion may be killed after its last write, or take longer than the delay of a rewrite.
        connect_lazily(signals.user_deleting, "user_service.store.erasure.request_rewrite")
        connect_lazily(signals.user_deleted, "user_service.store.erasure.request_rewrite")
        connect_lazily(signals.user_deleted, f"{self.name}.revocation.revoke_for_deleted_user")
        connect_lazily(signals.email_change_requested, f"{self.name}.email_change.validate_credentials")
        connect_lazily(signals.email_changing, f"{self.name}.email_change.copy_calendars")
        connect_lazily(signals.demo_calendar_requested, f"{self.name}.services.save_demo_calendar")
        connect_lazily(worker.worker_started, f"{self.name}.erasure.retry_after_restart")
        connect_lazily(worker.repair_due, f"{self.name}.upgrades.repair_users")
        connect_lazily(worker.repair_due, f"{self.name}.tasks.refresh_outdated_uploads")
        connect_lazily(worker.periodic_tasks_due, f"{self.name}.erasure.rewrite_if_due")
