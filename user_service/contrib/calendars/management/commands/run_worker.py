"""Run the background worker."""

from typing import Any

from django.conf import settings
from django.core.management.base import CommandError
from django.utils import timezone

from user_service.contrib.calendars import tasks
from user_service.contrib.lib import heartbeat
from user_service.contrib.lib.worker import Worker
from user_service.management.commands import run_worker


class Command(run_worker.Command):
    """Syncs calendars, and runs the periodic tasks of other apps. Every app with such tasks requires this app."""

    logs_outages = True

    def handle(self, *args: Any, **options: Any) -> None:
        if options["check"]:
            self._check_heartbeat(as_json=options["json"])
        else:
            Worker(tasks.claim_sync_job, threads=settings.CALENDAR_READERS, run_once=options["once"]).run()

    def _check_heartbeat(self, *, as_json: bool) -> None:
        latest = heartbeat.get_latest()
        if latest is None:
            raise CommandError(
                f"No worker has sent a heartbeat in the last {heartbeat.TIMEOUT_SECONDS} seconds. "
                "Read the log of calendar-reader, and restart it."
            )
        if as_json:
            self.write_json({"last_heartbeat": f"{latest:%Y-%m-%dT%H:%M:%SZ}"})
        else:
            self.write(f"last heartbeat {(timezone.now() - latest).total_seconds():.0f} s ago")
