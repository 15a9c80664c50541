"""Clients that write and read users, and record each response with its time."""

import random
import secrets
import threading
import time
from collections import Counter
from collections.abc import Callable, Iterable, Iterator
from contextlib import contextmanager
from functools import partial
from itertools import count, cycle, pairwise
from typing import Any, NamedTuple, Self

import requests

from tests.support.api.threads import run_in_threads

WRITERS = 4
TIMEOUT_SECONDS = 30
PAUSE_SECONDS = 0.005
PAGE = 1000


class Request(NamedTuple):
    """A request."""

    method: str
    path: str
    body: object = None


class Write(NamedTuple):
    """A change of a name, with its response and the time on the monotonic clock. Each name is a higher number."""

    email: str
    name: int
    status: int
    at: float


class Read(NamedTuple):
    """The status of a response, and how long it took."""

    status: int
    seconds: float


class Load:
    """Four writers that create and change users, and readers that repeat their requests.

    `is_chosen` selects the emails to write. `error_details` counts the details of all 503s, and `missing_retry_after`
    those without a Retry-After.
    """

    def __init__(
        self, url: str, *queries: Iterable[Request], is_chosen: Callable[[str], bool] = lambda email: True
    ) -> None:
        self.url = url
        self.is_chosen = is_chosen
        self.request_batches = [list(batch) for batch in queries]
        self.reads: list[list[Read]] = [[] for _ in self.request_batches]
        self.writes: list[Write] = []
        self.error_details: Counter[str] = Counter()
        self.missing_retry_after = 0
        self._over = threading.Event()

    @contextmanager
    def running(self) -> Iterator[Self]:
        """Run all clients until the context ends."""
        work = [partial(self._write, number) for number in range(WRITERS)]
        work += [partial(self._read, *pair) for pair in zip(self.request_batches, self.reads, strict=True)]
        with run_in_threads(work, self._over):
            yield self

    @property
    def acknowledged(self) -> list[Write]:
        """The successful writes, in the order of their responses."""
        return [write for write in list(self.writes) if write.status < 300]

    @property
    def statuses(self) -> Counter[int]:
        """The number of writes by status."""
        return Counter(write.status for write in list(self.writes))

    def count_since(self, since: float, is_affected: Callable[[str], bool]) -> int:
        """Return how many writes of these emails were acknowledged after `since`."""
        return sum(write.at > since and is_affected(write.email) for write in self.acknowledged)

    def seconds_without_writes(self, since: float, is_affected: Callable[[str], bool]) -> float:
        """Return the longest time after `since` without an acknowledged write of these emails."""
        instants = [write.at for write in self.acknowledged if write.at > since and is_affected(write.email)]
        return max(after - before for before, after in pairwise([since, *instants, time.monotonic()]))

    def lost(self) -> list[str]:
        """Return the emails whose stored name is older than the last acknowledged one."""
        acknowledged = {write.email: write.name for write in self.acknowledged}
        stored = dict(self._list())
        return [email for email, name in acknowledged.items() if stored.get(email, -1) < name]

    def _write(self, writer: int) -> None:
        """Create a user and change an earlier one, in turn."""
        rng = random.Random(writer)
        created: list[str] = []
        own = secrets.token_hex(4)
        emails = filter(self.is_chosen, (f"{own}-{number}@example.org" for number in count()))
        with requests.Session() as session:
            for name in count():
                if self._over.wait(PAUSE_SECONDS):
                    return
                if name % 2 and created:
                    email = rng.choice(created)
                    response = self._send(session, Request("PATCH", f"/users/{email}", {"name": f"{name}"}))
                else:
                    email = next(emails)
                    response = self._send(session, Request("POST", "/users", {"email": email, "name": f"{name}"}))
                    created += [email] if response.status_code == 201 else []
                self.writes.append(Write(email, name, response.status_code, time.monotonic()))
                if response.status_code == 503:
                    self.error_details[response.json()["detail"]] += 1
                    self.missing_retry_after += "Retry-After" not in response.headers

    def _read(self, queries: list[Request], reads: list[Read]) -> None:
        with requests.Session() as session:
            for query in cycle(queries):
                if self._over.wait(PAUSE_SECONDS):
                    return
                response = self._send(session, query)
                reads.append(Read(response.status_code, response.elapsed.total_seconds()))

    def _list(self) -> Iterator[tuple[str, int]]:
        """Yield email and name of all users with a number as their name."""
        path: str | None = f"/users?limit={PAGE}"
        with requests.Session() as session:
            while path:
                response = self._send(session, Request("GET", path))
                assert response.status_code == 200, response.text
                page = response.json()
                yield from ((user["email"], int(user["name"])) for user in page["results"] if user["name"].isdecimal())
                path = page["next"] and page["next"].removeprefix(self.url)

    def _send(self, session: requests.Session, query: Request) -> requests.Response:
        method, path, body = query
        options: dict[str, Any] = {} if body is None else {"json": body}
        return session.request(method, self.url + path, timeout=TIMEOUT_SECONDS, **options)
