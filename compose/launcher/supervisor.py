"""A small process supervisor: starts programs in order, restarts those that exit, and stops them in reverse order."""

import os
import select
import signal
import subprocess
import sys
import threading
import time
from collections.abc import Callable, Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from queue import Empty, SimpleQueue

# gunicorn finishes its open requests within 8 s. A process that takes longer than this is killed.
STOP_TIMEOUT_SECONDS = 10
# The supervisor gives up if one program exits this often within the window.
MAX_EXITS = 5
EXIT_WINDOW_SECONDS = 60


@dataclass
class Program:
    """A supervised process.

    `title` is its name and address, for messages. With `captures_output`, its output is logged with its name as a
    prefix; otherwise it writes directly to the terminal. Times are from `time.monotonic()`.
    """

    name: str
    title: str
    command: Sequence[str]
    input: str = ""  # a few lines for standard input. Unlike the command, other accounts cannot see them
    captures_output: bool = False
    advice: str = ""  # for a failed start
    umask: int = -1  # as in `subprocess.Popen`, where -1 keeps ours
    prepare: Callable[[], None] | None = None  # runs before each start
    process: subprocess.Popen[str] | None = None
    watcher: threading.Thread = field(default_factory=threading.Thread)
    start_at: float = 0
    exit_times: list[float] = field(default_factory=list)


@dataclass(frozen=True)
class _Exited:
    """Event: the process of a program has exited."""

    program: Program


@dataclass(frozen=True)
class _Shutdown:
    """Event: stop all programs, because of an error or on request."""

    error: str | None = None


class Supervisor:
    """Runs programs. Create it in the main thread, because it installs signal handlers.

    Until `announce` is called, log lines are buffered unless `is_verbose`. They are printed if the startup fails and no
    service has printed the cause itself. Each program inherits the file descriptors in `pass_fds`.
    """

    def __init__(self, *, is_verbose: bool, pass_fds: Sequence[int]) -> None:
        self._pass_fds = pass_fds
        self._is_ready = False
        self._is_verbose = is_verbose
        self._events: SimpleQueue[_Exited | _Shutdown] = SimpleQueue()
        self._startup_log: list[str] = []
        for signum in (signal.SIGINT, signal.SIGTERM):
            signal.signal(signum, lambda *_: self._events.put(_Shutdown()))
        if signal.getsignal(signal.SIGHUP) != signal.SIG_IGN:  # nohup ignores it
            signal.signal(signal.SIGHUP, lambda *_: self._shut_down_silently())
        threading.Thread(target=self._watch_stdout, daemon=True).start()

    def run(self, programs: Sequence[Program]) -> str | None:
        """Run the programs until a signal or a failure. Once all have stopped, return the error message, if any."""
        try:
            while True:
                self._start_due(programs)
                event = self._wait_for_event(programs)
                if isinstance(event, _Shutdown):
                    if event.error:
                        self._flush_startup_log()
                    return event.error
                if isinstance(event, _Exited) and (error := self._schedule_restart(event.program)):
                    if event.program.captures_output:  # other programs have printed their errors directly
                        self._flush_startup_log()
                    return error
        finally:
            self._stop(programs)

    def announce(self, *lines: str) -> None:
        """Print these lines, and stop buffering log lines."""
        self._is_ready = True
        for line in lines:
            self._print(line)

    def abort(self, error: str) -> None:
        """Make `run` stop all programs and return this error. Any thread may call it."""
        self._events.put(_Shutdown(error))

    def _start_due(self, programs: Sequence[Program]) -> None:
        for program in programs:
            if not program.process and program.start_at <= time.monotonic() and self._events.empty():
                self._start(program)

    def _wait_for_event(self, programs: Sequence[Program]) -> _Exited | _Shutdown | None:
        """Return the next event, or None if a program is due to start before that."""
        start_times = [program.start_at for program in programs if not program.process]
        timeout = max(0, min(start_times) - time.monotonic()) if start_times else None
        try:
            return self._events.get(timeout=timeout)
        except Empty:
            return None

    def _start(self, program: Program) -> None:
        if program.prepare:
            program.prepare()
        program.process = subprocess.Popen(
            program.command,
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE if program.captures_output else None,
            stderr=subprocess.STDOUT,
            errors="replace",
            pass_fds=self._pass_fds,
            umask=program.umask,
            start_new_session=True,  # otherwise Ctrl-C would reach all programs at once, but they must stop in order
        )
        if stdin := program.process.stdin:
            with suppress(BrokenPipeError), stdin:  # `_watch` reports a process that has already exited
                stdin.write(program.input)
        self._log_status(f"{program.name} started (pid={program.process.pid})")
        program.watcher = threading.Thread(target=self._watch, args=(program, program.process), daemon=True)
        program.watcher.start()

    def _watch(self, program: Program, process: subprocess.Popen[str]) -> None:
        """Log the output of a process, and report its exit."""
        for line in process.stdout or ():
            self._log(f"{program.name:<20} | {line.rstrip()}")
        process.wait()
        _kill_session(process.pid)  # orphaned gunicorn workers would keep the port open
        self._log_status(f"{program.name} stopped (rc={process.returncode})")
        self._events.put(_Exited(program))

    def _schedule_restart(self, program: Program) -> str | None:
        """Schedule a restart with exponential backoff, or return why the system has to stop instead."""
        now = time.monotonic()
        program.process = None
        program.exit_times = [exited for exited in program.exit_times if exited > now - EXIT_WINDOW_SECONDS]
        program.exit_times.append(now)
        if not self._is_ready:
            error = f"W2Meet has stopped: {program.title} ended during the start. The lines above say why."
            return f"{error} {program.advice}".rstrip()
        if len(program.exit_times) == MAX_EXITS:
            frequency = f"{MAX_EXITS} times within {EXIT_WINDOW_SECONDS} s"
            return f"W2Meet has stopped: {program.title} ended {frequency}. The lines above say why."
        delay = 2 ** (len(program.exit_times) - 1)
        program.start_at = now + delay
        self._log_status(f"{program.title} restarts in {delay} s")
        return None

    def _stop(self, programs: Sequence[Program]) -> None:
        """Stop the programs in reverse order: each needs the earlier ones to finish its last requests."""
        for program in reversed(programs):
            if program.process and program.watcher.is_alive():
                self._log_status(f"sending SIGTERM to {program.name} (pid {program.process.pid})")
                program.process.terminate()
                program.watcher.join(STOP_TIMEOUT_SECONDS)
                if program.watcher.is_alive():
                    _kill_session(program.process.pid)
                    program.watcher.join()

    def _log_status(self, message: str) -> None:
        self._log(f"{'system':<20} | {time.strftime('%H:%M:%S')} {message}")

    def _log(self, line: str) -> None:
        if self._is_ready or self._is_verbose:
            self._print(line)
        else:
            self._startup_log.append(line)

    def _flush_startup_log(self) -> None:
        if not self._is_ready:
            self.announce(*self._startup_log)

    def _print(self, line: str) -> None:
        try:
            sys.stdout.write(f"{line}\n")  # in a single write, because several threads print
            sys.stdout.flush()
        except OSError:
            self._shut_down_silently()

    def _watch_stdout(self) -> None:
        """Shut down when the terminal or pipe that receives the output is closed."""
        poller = select.poll()
        poller.register(sys.stdout, 0)  # with an empty event mask, poll() reports only errors and hang-ups
        poller.poll()
        self._shut_down_silently()

    def _shut_down_silently(self) -> None:
        devnull = os.open(os.devnull, os.O_WRONLY)
        for stream in (sys.stdout, sys.stderr):
            os.dup2(devnull, stream.fileno())
        self._events.put(_Shutdown())


def _kill_session(leader_pid: int) -> None:
    with suppress(ProcessLookupError, PermissionError):  # macOS raises the latter if all processes have just exited
        os.killpg(leader_pid, signal.SIGKILL)
