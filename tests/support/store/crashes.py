"""Kill or pause a function just before one of its commands to Redis, and compare the data that remains."""

import os
import re
import signal
import warnings
from collections.abc import Callable, Sequence
from contextvars import Context
from functools import partial
from itertools import count
from typing import Any
from unittest import mock

import redis
from redis.connection import AbstractConnection

# For each primary: its keys, each with its remaining milliseconds and its value, which is None if it has just expired.
Dump = list[list[tuple[bytes, int, bytes | None]]]

_WRITE = re.compile(rb"\b(H?SET|H?DEL|ZADD|ZREM)\b")


def run_until_write(function: Callable[[], object], number: int) -> bool:
    """Call a function in a forked process, and SIGKILL it before its `number`th write. Return whether it got there."""
    with warnings.catch_warnings():
        warnings.simplefilter("ignore", DeprecationWarning)  # the other threads only serve stubs
        pid = os.fork()
    if pid:
        _, status = os.waitpid(pid, 0)
        exit_code = os.waitstatus_to_exitcode(status)
        assert exit_code in (0, -signal.SIGKILL), f"the function failed before write {number}"
        return exit_code != 0

    send, writes = AbstractConnection.send_packed_command, count(1)

    def send_or_die(self: AbstractConnection, command: Sequence[bytes], check_health: bool = True) -> None:
        if _WRITE.search(b"".join(command)) and next(writes) == number:
            os.kill(os.getpid(), signal.SIGKILL)
        send(self, command, check_health)

    AbstractConnection.send_packed_command = send_or_die  # type: ignore[method-assign]
    exit_code = 1
    try:
        function()
        exit_code = 0
    finally:
        os._exit(exit_code)


def run_with_pause(function: Callable[[], Any], step: int | bytes, meanwhile: Callable[[], object]) -> tuple[Any, bool]:
    """Call `meanwhile` before a round trip of a function. Return its result, and whether it paused.

    `step` is the number of that round trip, or a text that it is the first to contain.
    """
    send, round_trips = AbstractConnection.send_packed_command, count(1)
    has_paused = False

    def pause_and_send(self: AbstractConnection, command: Sequence[bytes], check_health: bool = True) -> None:
        nonlocal has_paused
        is_due = next(round_trips) == step if isinstance(step, int) else step in b"".join(command)
        if is_due and not has_paused:
            has_paused = True
            Context().run(meanwhile)  # like another process, it shares no context variables
        send(self, command, check_health)

    with mock.patch.object(AbstractConnection, "send_packed_command", pause_and_send):
        return function(), has_paused


class Primaries:
    """Direct access to the data of a single Redis, or of all primaries of a cluster."""

    def __init__(self, clients: Sequence[redis.Redis]) -> None:
        self.clients = clients

    def flush(self) -> None:
        for client in self.clients:
            client.flushall()

    def dump(self) -> Dump:
        return [
            [(key, max(client.pttl(key), 0), client.dump(key)) for key in client.keys("*")] for client in self.clients
        ]

    def restore(self, dump: Dump) -> None:
        """Replace all data."""
        self.flush()
        for client, entries in zip(self.clients, dump, strict=True):
            for key, ttl, value in entries:
                if value:
                    client.restore(key, ttl, value)

    def snapshot(self) -> Callable[[], None]:
        """Return a function that restores the current data."""
        return partial(self.restore, self.dump())

    def read_all(self) -> dict[str, Any]:
        """Return the value of every key, except for rate limits, which expire within a minute."""
        values = {}
        for client in self.clients:
            readers = {
                b"string": client.get,
                b"hash": client.hgetall,
                b"set": client.smembers,
                b"zset": lambda key, client=client: set(client.zrange(key, 0, -1)),
            }
            for key in client.keys("*"):
                if not key.startswith(b"rate:"):
                    values[key.decode()] = readers[client.type(key)](key)
        return values

    def find(self, text: str) -> list[str]:
        """Return the keys whose name or value contains a text, in any case."""
        return [key for key, value in self.read_all().items() if text.lower() in f"{key} {value}".lower()]
