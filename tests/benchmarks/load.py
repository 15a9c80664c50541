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

PROCESSES = 2
THREADS_PER_PROCESS = 4


@dataclass(frozen=True)
class Request:
    """An HTTP request. `path` begins with a slash, and `body` is JSON."""

    method: str
    base_url: str
    path: str
    body: bytes | None = None


@dataclass(frozen=True)
class Latencies:
    """The durations of a repeated operation, in seconds."""

    seconds: tuple[float, ...]

    @property
    def median(self) -> float:
        return statistics.median(self.seconds)

    @property
    def p99(self) -> float:
        """The 99th percentile."""
        return sorted(self.seconds)[int(len(self.seconds) * 0.99)]


@dataclass(frozen=True)
class Result:
    """The measurements for one kind of request.

    Attributes:
        size: The number of users in the request, or the number of stored users if that is what varies.
        mget: The latencies of a Redis MGET in the same run, as a baseline.
    """

    size: int
    name: str
    latencies: Latencies
    mget: Latencies
    requests_per_second: float | None = None


def run_sequentially(requests: list[Request], seconds: float, min_requests: int = 5) -> Latencies:
    """Repeat the requests with one client for `seconds`. At least `min_requests` + 1 are sent.

    All requests go to the `base_url` of the first one.
    """
    return Latencies(tuple(_run_client(requests, seconds, min_requests)))


def run_concurrently(requests: list[Request], seconds: float) -> tuple[float, Latencies]:
    """Repeat the requests with several clients. Return the requests per second, and the latencies."""
    shares = [requests[index::PROCESSES] or requests for index in range(PROCESSES)]
    with ProcessPoolExecutor(PROCESSES) as pool:
        durations = list(chain.from_iterable(pool.map(partial(_run_client_threads, seconds), shares)))
    return len(durations) / seconds, Latencies(tuple(durations))


def time_function(function: Callable[[], object], repetitions: int) -> Latencies:
    return Latencies(tuple(_time_once(function) for _ in range(repetitions)))


def _run_client_threads(seconds: float, requests: list[Request]) -> list[float]:
    shares = [requests[index::THREADS_PER_PROCESS] or requests for index in range(THREADS_PER_PROCESS)]
    with ThreadPoolExecutor(THREADS_PER_PROCESS) as pool:
        return list(chain.from_iterable(pool.map(lambda share: list(_run_client(share, seconds, 1)), shares)))


def _run_client(requests: list[Request], seconds: float, min_requests: int) -> Iterator[float]:
    """Send the requests in a cycle on one connection, and yield the duration of each."""
    connection = http.client.HTTPConnection(urlsplit(requests[0].base_url).netloc)
    deadline = time.perf_counter() + seconds
    durations = _time_requests_forever(connection, requests)
    yield from islice(durations, min_requests)
    for duration in durations:
        yield duration
        if time.perf_counter() > deadline:
            break
    connection.close()


def _time_requests_forever(connection: http.client.HTTPConnection, requests: list[Request]) -> Iterator[float]:
    while True:
        for request in requests:
            yield _time_once(partial(_send_request, connection, request))


def _send_request(connection: http.client.HTTPConnection, request: Request) -> None:
    headers = {"Content-Type": "application/json"} if request.body else {}
    connection.request(request.method, request.path, request.body, headers)
    response = connection.getresponse()
    content = response.read()
    assert response.status < 300, f"{request.method} {request.path}: {response.status} {content[:200]!r}"


def _time_once(function: Callable[[], object]) -> float:
    started = time.perf_counter()
    function()
    return time.perf_counter() - started
