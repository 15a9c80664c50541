"""Runs a task in a sandbox process with limits on time and memory.

Each task gets a new process, because icalendar caches a calendar's time zones for the lifetime of the process. The
process is forked from a server that has already imported the libraries, which takes 10 ms instead of a second.
"""

import gc
import logging
import multiprocessing
import resource
import signal
import sys
import threading
import time
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from multiprocessing.connection import Connection, wait
from typing import Any

import orjson

from user_service.contrib.calendars.sandbox.exceptions import OUT_OF_MEMORY, SyncError

# A top-level function that returns a JSON value and any number of files.
SandboxTask = Callable[..., tuple[Any, Sequence[bytes]]]

CPU_SECONDS = 10
GRACE_SECONDS = 5
MEMORY_BYTES = 384 << 20
MAX_RESULT_BYTES = 64 << 20

_CONTEXT = multiprocessing.get_context("forkserver")
_CONTEXT.set_forkserver_preload(["user_service.contrib.calendars.sandbox.preload"])
# Starting a process polls those of all threads. It must not read an exit code twice, or a descriptor that is reused.
_PROCESS_LOCK = threading.Lock()
_INTERRUPTED_EXIT_CODES = {
    None,  # it has not started, or not exited yet
    255,  # the fork server has died
    *(-signum for signum in (signal.SIGALRM, signal.SIGINT, signal.SIGKILL, signal.SIGTERM)),
}
_LIMITS = {
    resource.RLIMIT_CPU: (CPU_SECONDS, CPU_SECONDS + 1),  # the soft limit sends SIGXCPU, which identifies the cause
    resource.RLIMIT_CORE: (0, 0),  # a core dump would contain the calendar
}
if sys.platform != "darwin":  # macOS rejects the limit, because a process starts with a larger address space
    _LIMITS[resource.RLIMIT_AS] = (MEMORY_BYTES, MEMORY_BYTES)


class TimeLimitError(Exception):
    """Raised by `limit_time`. It is no OSError, after which urllib3 would try the host's next address."""


def run_in_sandbox(
    timeout: float,
    error_class: type[SyncError],
    task: SandboxTask,
    *args: object,
    interruption: SyncError | None = None,
) -> tuple[Any, list[bytes]]:
    """Run `task(*args)` in a new process, which the kernel terminates after `timeout` seconds.

    The result comes back as JSON, so tuples become lists. It is never pickled: a compromised process could use a pickle
    to run code in its parent.

    Raises:
        SyncError: The error that the task raised, or `error_class` if it exceeded a limit or failed otherwise.
            If `interruption` is given, it is raised for failures that the task has not caused: the process could not
            start, was killed, or reached `timeout` before it had used its CPU time.
    """
    receiver, sender = _CONTEXT.Pipe(duplex=False)
    process = _CONTEXT.Process(target=_run_task, args=(timeout, error_class, sender, task, args), daemon=True)
    # A compromised process could cancel its own timer.
    watchdog = threading.Timer(timeout + GRACE_SECONDS, process.kill)
    try:
        with receiver, sender:
            with _PROCESS_LOCK:
                process.start()
            watchdog.start()
            sender.close()
            error, value, files = _receive_result(receiver)
    except EOFError, LookupError, OSError, TypeError, ValueError:  # it died, or its result is invalid or too large
        if process.pid:
            wait([process.sentinel], GRACE_SECONDS)
        with _PROCESS_LOCK:
            exit_code = process.exitcode
        if interruption and exit_code in _INTERRUPTED_EXIT_CODES:
            raise interruption from None
        limit = _get_exceeded_time_limit(exit_code, timeout, watchdog_fired=not watchdog.is_alive())
        raise error_class(format_time_limit_error(limit) if limit else "It cannot be read.") from None
    finally:
        watchdog.cancel()
        if process.pid:
            process.kill()
            wait([process.sentinel])
            with _PROCESS_LOCK:
                process.close()
    if error:
        raise error
    return value, files


def format_time_limit_error(seconds: float) -> str:
    return f"It took longer than {seconds:g} s."


@contextmanager
def limit_time(seconds: float) -> Iterator[None]:
    """Interrupt a step of a task with TimeLimitError after `seconds`, so that the task can still return a result.

    This borrows the timer of the sandbox process, so the step's limit must be earlier than the task's. A DNS lookup
    delays the error until it returns.
    """

    def interrupt(*_: object) -> None:
        raise TimeLimitError

    if seconds <= 0:
        raise TimeLimitError
    task_seconds, _ = signal.getitimer(signal.ITIMER_REAL)
    task_deadline = time.monotonic() + task_seconds
    task_handler = signal.signal(signal.SIGALRM, interrupt)
    try:
        signal.setitimer(signal.ITIMER_REAL, seconds)
        yield
    finally:
        remaining_seconds = max(task_deadline - time.monotonic(), 0.001)  # 0 stops the timer
        signal.setitimer(signal.ITIMER_REAL, remaining_seconds if task_seconds else 0)
        signal.signal(signal.SIGALRM, task_handler)


def _receive_result(receiver: Connection) -> tuple[SyncError | None, Any, list[bytes]]:
    """Receive a JSON header and the files that it announces, up to MAX_RESULT_BYTES in total."""
    header = receiver.recv_bytes(MAX_RESULT_BYTES)
    remaining_bytes = MAX_RESULT_BYTES - len(header)
    serialized_error, value, file_count = orjson.loads(header)
    files = []
    for _ in range(file_count):
        file = receiver.recv_bytes(remaining_bytes)
        remaining_bytes -= len(file)
        files.append(file)
    error = SyncError.deserialize(*serialized_error) if serialized_error else None
    return error, value, files


def _get_exceeded_time_limit(exit_code: int | None, timeout: float, *, watchdog_fired: bool) -> float | None:
    """Return the time limit, in seconds, that ended a process, or None if it ended for another reason."""
    if exit_code == -signal.SIGXCPU:
        return CPU_SECONDS
    if exit_code == -signal.SIGALRM or (exit_code == -signal.SIGKILL and watchdog_fired):
        return timeout
    return None


def _run_task(
    timeout: float, error_class: type[SyncError], sender: Connection, task: SandboxTask, args: tuple[object, ...]
) -> None:
    """The entry point of a sandbox process."""
    # A kernel timer also interrupts DNS lookups, and still fires if the parent was killed.
    signal.setitimer(signal.ITIMER_REAL, timeout)
    # Exit silently on Ctrl-C: the parent reports the interruption.
    signal.signal(signal.SIGINT, signal.SIG_DFL)
    for limit, values in _LIMITS.items():
        resource.setrlimit(limit, values)
    gc.disable()  # the process is too short-lived to need it
    logging.disable()  # warnings of libraries may contain secret URLs
    try:
        value, files = task(*args)
        messages = [orjson.dumps((None, value, len(files))), *files]
    except SyncError as exc:
        messages = [_encode_error(exc)]
    except MemoryError:
        messages = [_encode_error(error_class(OUT_OF_MEMORY))]
    except Exception as exc:  # noqa: BLE001  report only the class: the message may contain the URL or the calendar
        messages = [_encode_error(error_class(f"It cannot be read ({type(exc).__name__})."))]
    for message in messages:
        sender.send_bytes(message)


def _encode_error(error: SyncError) -> bytes:
    return orjson.dumps((error.serialize(), None, 0))
