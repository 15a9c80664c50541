"""The background worker: a thread pool that runs queued jobs and the periodic tasks of optional apps.

The `run_worker` command starts it. Apps connect their tasks to its signals in `AppConfig.ready()`.
"""

import logging
import signal
import threading
import time
from collections.abc import Callable
from concurrent.futures import FIRST_COMPLETED, Future, ThreadPoolExecutor, wait
from contextlib import suppress

from django.dispatch import Signal

from common.config import timezone_rules
from common.exceptions import ServiceUnavailable
from user_service.contrib.lib import heartbeat
from user_service.store import locks, users

# How long to wait before polling an empty queue again.
POLL_INTERVAL_SECONDS = 0.5
PERIODIC_INTERVAL_SECONDS = 2.0
# The repair runs twice, because containers of the previous release may still write during a rolling upgrade.
SECOND_REPAIR_DELAY_SECONDS = 600.0
# How long to wait before retrying while Redis is down.
RETRY_DELAY_SECONDS = 2.0
REPAIR_PAGE_SIZE = 100  # users whose reservations are in memory at a time

# Sent once. Arguments: `stop`, a threading.Event that is set on shutdown, and `run_once`, true with `--once`.
worker_started = Signal()
# Sent every PERIODIC_INTERVAL_SECONDS, from a thread of the pool.
periodic_tasks_due = Signal()
# Sent at startup, and again after SECOND_REPAIR_DELAY_SECONDS, so that apps can bring stored data up to date: with new
# time zone rules, or after an earlier release has written it.
# Argument: `should_continue`, a function that a long scan calls between its steps.
repair_started = Signal()
# Each repair then goes through all users, and sends this signal once for each batch. Argument: `page`, a list of users.
repair_due = Signal()

Job = Callable[[], None]

logger = logging.getLogger(__name__)


class Worker:
    """Runs jobs until it receives SIGTERM or SIGINT, then waits for those in progress.

    Args:
        claim_job: Claims the next job that is due, or returns None.
        threads: The maximum number of concurrent jobs.
        run_once: Exit when no job is due, send no heartbeat, and raise instead of waiting while Redis is down.
    """

    def __init__(self, claim_job: Callable[[], Job | None], *, threads: int, run_once: bool = False) -> None:
        self._claim_job = claim_job
        self._threads = threads
        self._run_once = run_once
        self._stop = threading.Event()
        self._running: set[Future[None]] = set()
        self._next_periodic_run = 0.0
        self._next_heartbeat = 0.0
        self._repair_times: list[float] = []

    def run(self) -> None:
        """Run the worker. Must be called in the main thread, which handles signals."""
        for signum in (signal.SIGTERM, signal.SIGINT):
            # The interrupted main thread may hold the event's lock, so setting the event there could deadlock.
            signal.signal(signum, lambda *_: threading.Thread(target=self._stop.set).start())
        if not self._run_once:
            timezone_rules.log_version()
        worker_started.send(Worker, stop=self._stop, run_once=self._run_once)
        started_at = time.monotonic()
        self._next_periodic_run = started_at
        self._repair_times = [started_at, started_at + SECOND_REPAIR_DELAY_SECONDS]

        # Threads suffice because jobs mostly wait: calendars are fetched and parsed in sandbox processes.
        with ThreadPoolExecutor(self._threads) as pool:
            while not self._stop.is_set():
                try:
                    self._collect_finished()
                    self._submit_periodic_tasks(pool)
                    job = None if self._is_full else self._claim_job()
                except ServiceUnavailable:
                    if self._run_once:
                        raise
                    self._stop.wait(RETRY_DELAY_SECONDS)
                    continue
                if job:
                    self._running.add(pool.submit(job))
                elif not self._running:
                    if self._run_once:
                        return
                    self._stop.wait(POLL_INTERVAL_SECONDS)
                elif not self._is_full:
                    wait(self._running, POLL_INTERVAL_SECONDS, FIRST_COMPLETED)

    @property
    def _is_full(self) -> bool:
        return len(self._running) == self._threads

    def _collect_finished(self) -> None:
        """Remove finished jobs. Re-raise a Redis outage; only log other errors, so that they do not stop the worker."""
        timeout = POLL_INTERVAL_SECONDS if self._is_full else 0
        finished, self._running = wait(self._running, timeout, FIRST_COMPLETED)
        for future in finished:
            exc = future.exception()
            if isinstance(exc, ServiceUnavailable):
                raise exc
            if exc:
                logger.error("A background job failed.", exc_info=exc)

    def _submit_periodic_tasks(self, pool: ThreadPoolExecutor) -> None:
        if not self._is_full and time.monotonic() >= self._next_periodic_run:
            self._next_periodic_run = time.monotonic() + PERIODIC_INTERVAL_SECONDS
            self._running.add(pool.submit(self._run_periodic_tasks))

    def _run_periodic_tasks(self) -> None:
        self._send_heartbeat()
        if self._repair_times and time.monotonic() >= self._repair_times[0]:
            # Remove it first: a repair reads all users, so the next periodic run may start before it ends.
            repair_time = self._repair_times.pop(0)
            try:
                self._repair()
            except ServiceUnavailable:
                self._repair_times.insert(0, repair_time)
                raise
        timezone_rules.warn_if_outdated()  # the system may be updated while W2Meet keeps running
        with suppress(ServiceUnavailable):  # in a cluster, the other tasks can go on without one node
            locks.end_expired_retirements()
        periodic_tasks_due.send(Worker)

    def _send_heartbeat(self) -> None:
        """Send a heartbeat if one is due. This runs in the pool, so a worker whose threads all hang sends none."""
        if not self._run_once and time.monotonic() >= self._next_heartbeat:
            self._next_heartbeat = time.monotonic() + heartbeat.INTERVAL_SECONDS
            with suppress(ServiceUnavailable):  # in a cluster, the tasks can go on without the node that has this key
                heartbeat.record()

    def _repair(self) -> None:
        repair_started.send(Worker, should_continue=self._continue_repair)
        for page in users.iter_pages(REPAIR_PAGE_SIZE):
            if not self._continue_repair():
                return
            repair_due.send(Worker, page=page)

    def _continue_repair(self) -> bool:
        self._send_heartbeat()  # the repair may occupy the only thread for minutes
        return not self._stop.is_set()
