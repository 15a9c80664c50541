"""App configuration."""

from django.apps import AppConfig
from django.conf import settings
from django.core.checks import register

from user_service import signals
from user_service.contrib.events.signals import (
    event_sections_requested,
    event_updating,
    event_users_changing,
    resend_requested,
    subscription_ended,
)
from user_service.contrib.notifications.checks import check_sender


class NotificationsConfig(AppConfig):
    """Sends email from the background worker if an SMTP server is configured."""

    name = "user_service.contrib.notifications"

    def ready(self) -> None:
        from user_service.contrib.notifications.management import inspection  # noqa: PLC0415  needs the app registry
        from user_service.contrib.notifications.services import subscriptions, users  # noqa: PLC0415  likewise

        register(check_sender)
        # Connect these even without MAIL_URL. Delivery logs still exist if it was set earlier, or is only set for
        # the worker.
        event_users_changing.connect(users.build_log_transaction)
        signals.deletion_scan_requested.connect(users.remove_from_all_logs)
        signals.email_change_scan_requested.connect(users.change_email_in_all_logs)
        event_sections_requested.connect(inspection.build_recipient_section)
        resend_requested.connect(inspection.resend_invitation)
        subscription_ended.connect(subscriptions.end_without_cancellation)
        event_updating.connect(subscriptions.subscribe_reserved_users)
        if not settings.MAIL_URL:
            return

        from user_service.contrib.lib import worker  # noqa: PLC0415  needs the app registry
        from user_service.contrib.notifications import tasks  # noqa: PLC0415  needs the app registry

        worker.worker_started.connect(tasks.start_sender)
