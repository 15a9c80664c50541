"""Run the background worker."""

from typing import Any

from django.conf import settings
from django.core.management.base import CommandError, CommandParser
from django.utils import timezone

from common.management.base import ServiceCommand
from user_service.contrib.calendars import tasks
from user_service.contrib.lib import heartbeat
from user_service.contrib.lib.worker import Worker


class Command(ServiceCommand):
    """Syncs calendars, and runs the periodic tasks of other apps. Every app with such tasks requires this app."""

    help = (
        "Run the background worker, which syncs calendars and sends email, until it is stopped.\n\n"
        "Any number of workers can share the work. If one is killed, another takes over within a minute."
    )
    logs_outages = True

    def add_arguments(self, parser: CommandParser) -> None:
        super().add_arguments(parser)
        mode = parser.add_mutually_exclusive_group()
        mode.add_argument("--once", action="store_true", help="Stop when no calendar is due.")
        mode.add_argument(
            "--check", action="store_true", help="Only check that a worker is running. The exit code is 1 if none is."
        )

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
