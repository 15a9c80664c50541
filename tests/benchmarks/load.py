"""Time requests over persistent connections. Each client waits for a response before its next request."""

import http.client
import statistics
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ProcessPoolExecutor, ThreadPoolExecutor
from dataclasses import dataclass
from functools import partial
from itertools import chain, islice
from urllib.parse import urlsplit

PROCESSES, THREADS = 2, 4


@dataclass(frozen=True)
class Call:
    """One request. `path` begins with a slash; a body is JSON."""

    method: str
    url: str
    path: str
    body: bytes | None = None


@dataclass(frozen=True)
class Times:
    """The durations of calls, in seconds."""

    seconds: tuple[float, ...]

    @property
    def median(self) -> float:
        """Return the median."""
        return statistics.median(self.seconds)

    @property
    def p99(self) -> float:
        """Return the 99th percentile."""
        return sorted(self.seconds)[int(len(self.seconds) * 0.99)]


@dataclass(frozen=True)
class Row:
    """The results for one kind of call."""

    size: int
    name: str
    times: Times
    mget: Times
    per_second: float | None = None


def run_sequentially(calls: list[Call], seconds: float, at_least: int = 5) -> Times:
    """Repeat the calls with one client for `seconds`, and return their times."""
    return Times(tuple(_loop(calls, seconds, at_least)))


def run_concurrently(calls: list[Call], seconds: float) -> tuple[float, Times]:
    """Repeat the calls with several clients. Return the requests per second, and the times."""
    parts = [calls[part::PROCESSES] or calls for part in range(PROCESSES)]
    with ProcessPoolExecutor(PROCESSES) as pool:
        times = list(chain.from_iterable(pool.map(partial(_threads, seconds), parts)))
    return len(times) / seconds, Times(tuple(times))


def timed(work: Callable[[], object], times: int) -> Times:
    """Run `work` several times, and return the times."""
    return Times(tuple(_seconds(work) for _ in range(times)))


def _threads(seconds: float, calls: list[Call]) -> list[float]:
    parts = [calls[part::THREADS] or calls for part in range(THREADS)]
    with ThreadPoolExecutor(THREADS) as pool:
        return list(chain.from_iterable(pool.map(lambda part: list(_loop(part, seconds, 1)), parts)))


def _loop(calls: list[Call], seconds: float, at_least: int) -> Iterator[float]:
    connection = http.client.HTTPConnection(urlsplit(calls[0].url).netloc)
    until = time.perf_counter() + seconds
    responses = _run_calls(connection, calls)
    yield from islice(responses, at_least)
    for durations in responses:
        yield durations
        if time.perf_counter() > until:
            break
    connection.close()


def _run_calls(connection: http.client.HTTPConnection, calls: list[Call]) -> Iterator[float]:
    while True:
        for call in calls:
            yield _seconds(partial(_send_call, connection, call))


def _send_call(connection: http.client.HTTPConnection, call: Call) -> None:
    headers = {"Content-Type": "application/json"} if call.body else {}
    connection.request(call.method, call.path, call.body, headers)
    response = connection.getresponse()
    content = response.read()
    assert response.status < 300, f"{call.method} {call.path}: {response.status} {content[:200]!r}"


def _seconds(work: Callable[[], object]) -> float:
    started = time.perf_counter()
    work()
    return time.perf_counter() - started
