"""Processes with limits on time and memory, in which untrusted calendars are fetched and read.

Each task gets a new process, since icalendar keeps the time zones of a calendar as long as a process lives. It is
forked from a server that has imported the libraries, which takes 10 ms instead of a second.
"""

import gc
import logging
import multiprocessing
import resource
import signal
import sys
import threading
from collections.abc import Callable, Sequence
from multiprocessing.connection import Connection
from typing import Any

import orjson

from user_service.contrib.calendars.sandbox.exceptions import SyncError

# Returns a JSON value, and files beside it.
SandboxTask = Callable[..., tuple[Any, Sequence[bytes]]]

CPU_SECONDS = 10
GRACE_SECONDS = 5
MEMORY_BYTES = 384 << 20
MAX_RESULT_BYTES = 64 << 20

_CONTEXT = multiprocessing.get_context("forkserver")
_CONTEXT.set_forkserver_preload(["user_service.contrib.calendars.sandbox.preload"])
_LIMITS = {
    resource.RLIMIT_CPU: (CPU_SECONDS, CPU_SECONDS + 1),  # SIGXCPU comes first, and names the reason
    resource.RLIMIT_CORE: (0, 0),  # a core file would contain the calendar
}
if sys.platform != "darwin":  # where a process begins with more addresses than that, and the limit is refused
    _LIMITS[resource.RLIMIT_AS] = (MEMORY_BYTES, MEMORY_BYTES)


def run_in_sandbox(
    seconds: float, fault: type[SyncError], work: SandboxTask, *arguments: object
) -> tuple[Any, list[bytes]]:
    """Run a top-level function in a new process, which the kernel ends after so many seconds.

    Raise the CalendarFault that the function raises, and `fault` if it exceeds a limit or fails in another way.
    """
    receiver, sender = _CONTEXT.Pipe(duplex=False)
    process = _CONTEXT.Process(target=_work, args=(seconds, fault, sender, work, arguments), daemon=True)
    # A calendar may have taken over the process: it could stop its own timer, and a pickle from it could run code here.
    watch = threading.Timer(seconds + GRACE_SECONDS, process.kill)
    try:
        with receiver, sender:
            process.start()
            watch.start()
            sender.close()
            answer = receiver.recv_bytes(MAX_RESULT_BYTES)
            left = MAX_RESULT_BYTES - len(answer)
            raised, value, count = orjson.loads(answer)
            files: list[bytes] = []
            for _ in range(count):
                files.append(receiver.recv_bytes(left))
                left -= len(files[-1])
            found = SyncError.unpack(*raised) if raised else None
    except (EOFError, LookupError, OSError, TypeError, ValueError):  # the process has died, or returned too much
        if process.pid:
            process.join(GRACE_SECONDS)
        watched = 0 if watch.is_alive() else seconds
        late = {-signal.SIGALRM: seconds, -signal.SIGKILL: watched, -signal.SIGXCPU: CPU_SECONDS}.get(
            process.exitcode or 0
        )
        raise fault(f"It took longer than {late:g} s." if late else "It cannot be read.") from None
    finally:
        watch.cancel()
        if process.pid:
            process.kill()
            process.join()
            process.close()
    if found:
        raise found
    return value, files


def _work(
    seconds: float, otherwise: type[SyncError], sender: Connection, work: SandboxTask, arguments: tuple[object, ...]
) -> None:
    # A timer of the kernel also ends DNS look-ups, and processes whose parent was killed.
    signal.setitimer(signal.ITIMER_REAL, seconds)
    # The parent reports an interruption.
    signal.signal(signal.SIGINT, signal.SIG_DFL)
    for limit, values in _LIMITS.items():
        resource.setrlimit(limit, values)
    gc.disable()  # the process ends too soon to need it
    logging.disable()  # warnings of libraries may contain secret URLs
    try:
        value, files = work(*arguments)
        pieces = [orjson.dumps((None, value, len(files))), *files]
    except SyncError as fault:
        pieces = [orjson.dumps((fault.pack(), None, 0))]
    except Exception as raised:  # noqa: BLE001  its text may contain the URL or the calendar
        is_full = isinstance(raised, MemoryError)
        reason = "It takes too much memory to read." if is_full else f"It cannot be read ({type(raised).__name__})."
        pieces = [orjson.dumps((otherwise(reason).pack(), None, 0))]
    for piece in pieces:
        sender.send_bytes(piece)
