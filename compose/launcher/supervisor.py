"""Keep processes running: start them in order, restart those that die, stop them in reverse. `run.py` says which."""

import os
import select
import signal
import subprocess
import sys
import threading
import time
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from queue import Empty, SimpleQueue

# gunicorn finishes the requests of a service within 8 s. Then the process is killed.
STOP_SECONDS = 10
MAX_DEATHS, WITHIN_SECONDS = 5, 60


@dataclass
class Part:
    """A process to run. `title` also says where it listens. `prefix` puts the name before each line that it prints."""

    name: str
    title: str
    command: Sequence[str]
    prefix: bool = False
    process: subprocess.Popen[str] | None = None
    watcher: threading.Thread = field(default_factory=threading.Thread)
    start_at: float = 0
    deaths: list[float] = field(default_factory=list)


class Supervisor:
    """Runs parts. Create it in the main thread: it handles the signals that stop the program.

    What is logged before `announce` is shown only if `is_verbose`, or if the start fails and no service has said why.
    """

    def __init__(self, *, is_verbose: bool) -> None:
        self.is_ready = False
        # The main thread waits for these: a part that has died, a reason to stop, or None for a signal to stop.
        self.events: SimpleQueue[Part | str | None] = SimpleQueue()
        self._is_verbose = is_verbose
        self._start_log: list[str] = []
        for number in (signal.SIGINT, signal.SIGTERM):
            signal.signal(number, lambda *_: self.events.put(None))
        signal.signal(signal.SIGHUP, lambda *_: self._stop_silently())
        threading.Thread(target=self._watch_output, daemon=True).start()

    def run(self, parts: Sequence[Part]) -> str | None:
        """Run the parts until a signal or a failure. Return when all have stopped, with the reason of a failure."""
        try:
            while True:
                for part in parts:
                    if not part.process and part.start_at <= time.monotonic() and self.events.empty():
                        self._start(part)
                pauses = [part.start_at - time.monotonic() for part in parts if not part.process]
                with suppress(Empty):
                    event = self.events.get(timeout=max(0, min(pauses)) if pauses else None)
                    reason = self._plan_restart(event) if isinstance(event, Part) else event
                    has_printed_why = isinstance(event, Part) and not event.prefix
                    if reason and not (self.is_ready or has_printed_why):
                        self.announce(*self._start_log)
                    if reason or event is None:
                        return reason
        finally:
            self._stop(parts)

    def announce(self, *lines: str) -> None:
        """Print lines in any case. From then on, everything is printed at once."""
        self.is_ready = True
        for line in lines:
            self._print(line)

    def _log(self, line: str) -> None:
        if self.is_ready or self._is_verbose:
            self._print(line)
        else:
            self._start_log.append(line)

    def _say(self, line: str) -> None:
        self._log(f"{'system':<20} | {time.strftime('%H:%M:%S')} {line}")

    def _print(self, line: str) -> None:
        try:
            sys.stdout.write(f"{line}\n")  # in one piece: several threads print
            sys.stdout.flush()
        except OSError:
            self._stop_silently()

    def _watch_output(self) -> None:
        """Stop everything when the terminal that shows our output was closed."""
        output = select.poll()
        output.register(sys.stdout, 0)
        output.poll()
        self._stop_silently()

    def _stop_silently(self) -> None:
        silence = os.open(os.devnull, os.O_WRONLY)
        for stream in (sys.stdout, sys.stderr):
            os.dup2(silence, stream.fileno())
        self.events.put(None)

    def _start(self, part: Part) -> None:
        part.process = subprocess.Popen(
            part.command,
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE if part.prefix else None,
            stderr=subprocess.STDOUT,
            errors="replace",
            start_new_session=True,  # Ctrl-C would otherwise reach all parts at once, and they stop in order
        )
        self._say(f"{part.name} started (pid={part.process.pid})")
        part.watcher = threading.Thread(target=self._watch, args=(part, part.process), daemon=True)
        part.watcher.start()

    def _watch(self, part: Part, process: subprocess.Popen[str]) -> None:
        for line in process.stdout or ():
            self._log(f"{part.name:<20} | {line.rstrip()}")
        process.wait()
        _kill_session(process.pid)  # workers that have lost their master would keep its port
        self._say(f"{part.name} stopped (rc={process.returncode})")
        self.events.put(part)

    def _plan_restart(self, part: Part) -> str | None:
        """Plan the next start of a part that has died, or return why everything has to stop."""
        now = time.monotonic()
        part.process = None
        part.deaths = [*(death for death in part.deaths if death > now - WITHIN_SECONDS), now]
        if not self.is_ready:
            return f"W2Meet has stopped: {part.title} ended during the start. The lines above say why."
        if len(part.deaths) == MAX_DEATHS:
            times = f"{MAX_DEATHS} times within {WITHIN_SECONDS} s"
            return f"W2Meet has stopped: {part.title} ended {times}. The lines above say why."
        pause = 2 ** (len(part.deaths) - 1)
        part.start_at = now + pause
        self._say(f"{part.title} restarts in {pause} s")
        return None

    def _stop(self, parts: Sequence[Part]) -> None:
        """Stop the parts from the last to the first: each needs those before it to answer its last requests."""
        for part in reversed(parts):
            if part.process and part.watcher.is_alive():
                self._say(f"sending SIGTERM to {part.name} (pid {part.process.pid})")
                part.process.terminate()
                part.watcher.join(STOP_SECONDS)
                if part.watcher.is_alive():
                    _kill_session(part.process.pid)
                    part.watcher.join()


def _kill_session(leader: int) -> None:
    with suppress(ProcessLookupError, PermissionError):  # macOS raises the second if all have ended just now
        os.killpg(leader, signal.SIGKILL)
