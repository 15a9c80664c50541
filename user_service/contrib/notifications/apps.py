"""App configuration."""

from django.apps import AppConfig
from django.conf import settings
from django.core.checks import register

from user_service.contrib.notifications.checks import check_sender


class NotificationsConfig(AppConfig):
    """Sends email from the background worker if an SMTP server is configured."""

    name = "user_service.contrib.notifications"

    def ready(self) -> None:
        register(check_sender)
        if not settings.MAIL_URL:
            return

        from user_service.contrib.lib import worker  # noqa: PLC0415  needs the app registry
        from user_service.contrib.notifications import tasks  # noqa: PLC0415  needs the app registry

        worker.worker_started.connect(tasks.start_sender)
