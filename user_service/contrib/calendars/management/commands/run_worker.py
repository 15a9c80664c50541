"""Run the background worker."""

from typing import Any

from django.conf import settings
from django.core.management.base import CommandParser

from common.management.base import ServiceCommand
from user_service.contrib.calendars import tasks
from user_service.contrib.lib.worker import Worker


class Command(ServiceCommand):
    """Syncs calendars, and runs the periodic tasks of other apps. Every app with such tasks requires this app."""

    help = (
        "Run the background worker, which syncs the calendars that are due, until it is stopped.\n\n"
        "Any number of workers can share the work. If one is killed, another takes over within a minute."
    )
    logs_outages = True

    def add_arguments(self, parser: CommandParser) -> None:
        super().add_arguments(parser)
        parser.add_argument("--once", action="store_true", help="Stop when no calendar is due.")

    def handle(self, *args: Any, **options: Any) -> None:
        Worker(tasks.claim_sync_job, threads=settings.CALENDAR_READERS, run_once=options["once"]).run()
