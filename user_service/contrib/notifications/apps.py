"""The Django application of mail about meetings."""

import atexit
import threading
from collections.abc import Iterator
from contextlib import suppress
from email.utils import parseaddr
from typing import Any

from django.apps import AppConfig
from django.conf import settings
from django.core.checks import CheckMessage, Error, register
from prometheus_client.core import GaugeMetricFamily
from prometheus_client.registry import Collector

from common import metrics
from common.api.exceptions import ServiceUnavailable

MAIL_SECONDS = 5.0


class MailMetrics(Collector):
    """The number of meetings that people still have to hear of. Missing while Redis is down."""

    def collect(self) -> Iterator[GaugeMetricFamily]:
        from user_service.contrib.notifications import store as mail  # noqa: PLC0415  needs the settings

        with suppress(ServiceUnavailable):
            count, text = mail.count_queued_events(), "Events and bookings with mail that is not sent yet."
            yield GaugeMetricFamily("w2meet_mail_waiting", text, value=count)


class NotificationsConfig(AppConfig):
    """Sends mail in the background, if there is a mail server."""

    name = "user_service.contrib.notifications"

    def ready(self) -> None:
        from user_service.contrib.lib import worker  # noqa: PLC0415  needs the settings

        register(check_settings)
        if settings.MAIL_URL:
            metrics.collectors.append(MailMetrics())
            worker.worker_started.connect(start_mail)


def start_mail(stop: threading.Event, *, is_short: bool, **_: Any) -> None:
    """Send mail in another thread. It may end a mail, but not wait for a dead server."""
    from user_service.contrib.notifications import tasks  # noqa: PLC0415  needs the settings

    if is_short:
        return
    sender = threading.Thread(target=tasks.send_until, args=[stop], daemon=True)
    sender.start()
    atexit.register(sender.join, MAIL_SECONDS)


def check_settings(**kwargs: Any) -> list[CheckMessage]:
    """Refuse mail without a sender: it is refused or lost."""
    sender = parseaddr(settings.MAIL_FROM)[1]
    if not settings.MAIL_URL or ("@" in sender and sender.isascii()):
        return []
    hint = "Set MAIL_FROM to an ASCII address that the mail server lets you use."
    return [Error("MAIL_URL needs a sender.", hint=hint, id="user_service.E008")]
