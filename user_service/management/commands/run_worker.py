"""Run the background worker."""

import signal
from typing import Any

from django.core.management.base import CommandError, CommandParser

from common.management.base import ServiceCommand

_STOP_SIGNALS = {signal.SIGTERM, signal.SIGINT}


class Command(ServiceCommand):
    """A worker without work. It idles, because its container would be restarted if it exited.

    The optional app `calendars` overrides this command with the worker that does the work.
    """

    help = (
        "Run the background worker, which syncs calendars and sends email, until it is stopped.\n\n"
        "Any number of workers can share the work. If one is killed, another takes over within a minute.\n"
        "Without the optional app calendars, the worker idles."
    )

    def add_arguments(self, parser: CommandParser) -> None:
        super().add_arguments(parser)
        mode = parser.add_mutually_exclusive_group()
        mode.add_argument("--once", action="store_true", help="Stop when no calendar is due.")
        mode.add_argument(
            "--check", action="store_true", help="Only check that a worker is running. The exit code is 1 if none is."
        )

    def handle(self, *args: Any, **options: Any) -> None:
        if options["check"] or options["once"]:
            raise CommandError("The worker needs the optional app calendars. Add it to ADDITIONS.")
        # Wait for the signals explicitly: the first process of a container ignores a SIGTERM that it does not handle.
        signal.pthread_sigmask(signal.SIG_BLOCK, _STOP_SIGNALS)
        self.warn("The worker has nothing to do, because ADDITIONS does not include calendars.")
        signal.sigwait(_STOP_SIGNALS)
