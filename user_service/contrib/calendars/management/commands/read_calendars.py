"""Read the calendars that are due, settle events, and send invitations."""

import logging
import signal
import threading
import time
from concurrent.futures import FIRST_COMPLETED, Future, ThreadPoolExecutor, wait
from itertools import takewhile
from typing import Any

from django.conf import settings

from common.api.exceptions import Unavailable
from common.management.base import ServiceCommand
from user_service.contrib.calendars import sync
from user_service.contrib.lib import worker
from user_service.store import users

IDLE_SECONDS = 0.5
CHORES_SECONDS = 2.0  # between checks for events to settle
REPAIR_SECONDS = 600.0  # after the start. Until then, containers of an earlier release may still write
DOWN_SECONDS = 2.0
PAGE = 500  # users

logger = logging.getLogger(__name__)


def check(work: Future[None]) -> None:
    """Raise Unavailable if Redis was down. Log any other error: it must not keep other calendars from being read."""
    fault = work.exception()
    if isinstance(fault, Unavailable):
        raise fault
    if fault:
        logger.error("Reading a calendar or settling an event failed.", exc_info=fault)


class Command(ServiceCommand):
    """Any number of these processes can share the work."""

    goes_on = True

    help = (
        "Read the calendars that are due, several at once, until stopped.\n\n"
        "Any number of these processes can share the work. If one is killed, another takes over within a minute."
    )
    arguments = {"--once": {"action": "store_true", "help": "Stop when no calendar is due."}}

    def do_chores(self, stop: threading.Event) -> None:
        """Let other additions work. When it is time for repairs, which read all users, begin with these."""
        if self.repairs and time.monotonic() >= self.repairs[0]:
            due = self.repairs.pop(0)  # the next chores begin before these are done
            try:
                for page in takewhile(lambda _: not stop.is_set(), users.fetch_pages(PAGE)):
                    sync.resume_ended(page)
                    worker.repair.send(Command, page=page)
            except Unavailable:
                self.repairs.insert(0, due)
                raise
        worker.due.send(Command)

    def work(self, options: dict[str, Any]) -> None:
        """Finish running reads after SIGTERM or SIGINT. Wait while Redis is down, except with `--once`."""
        stop = threading.Event()
        for number in (signal.SIGTERM, signal.SIGINT):
            # Not in this thread: it may have the lock of `stop` at that moment, and would wait for itself.
            signal.signal(number, lambda *_: threading.Thread(target=stop.set).start())
        worker.began.send(Command, stop=stop, is_short=options["once"])
        running: set[Future[None]] = set()
        chores_due = time.monotonic()
        self.repairs = [chores_due, chores_due + REPAIR_SECONDS]
        # Threads only wait: fetching and reading run in processes of their own.
        with ThreadPoolExecutor(settings.CALENDAR_READERS) as pool:
            while not stop.is_set():
                is_full = len(running) == settings.CALENDAR_READERS
                done, running = wait(running, IDLE_SECONDS if is_full else 0, FIRST_COMPLETED)
                try:
                    for each in done:
                        check(each)
                    if len(running) < settings.CALENDAR_READERS and time.monotonic() >= chores_due:
                        chores_due = time.monotonic() + CHORES_SECONDS
                        running.add(pool.submit(self.do_chores, stop))
                    claim = None if len(running) == settings.CALENDAR_READERS else sync.claim_next()
                except Unavailable:
                    if options["once"]:
                        raise
                    stop.wait(DOWN_SECONDS)
                    continue
                if claim:
                    running.add(pool.submit(sync.read, claim))
                elif not running and options["once"]:
                    return
                elif len(running) < settings.CALENDAR_READERS:
                    wait(running, IDLE_SECONDS, FIRST_COMPLETED) if running else stop.wait(IDLE_SECONDS)
