"""Make a real Redis fail, or take long, while it rewrites its append-only file."""

import os
import resource
from collections.abc import Iterator
from contextlib import contextmanager

import pytest

from tests.support.system.servers import Redis, eventually
from user_service.store import keys

FREE_BYTES = 500_000


def is_rewriting(redis: Redis) -> bool:
    with redis.client() as client:
        return bool(client.info("persistence")["aof_rewrite_in_progress"])


def count_rewrites(redis: Redis) -> int:
    return redis.log.count("Background append only file rewriting started")


def slow_down_rewrites(redis: Redis, seconds: float) -> None:
    with redis.client() as client:
        client.config_set("rdb-key-save-delay", int(seconds * 1_000_000 / client.dbsize()))


def let_time_pass_after_the_attempt(redis: Redis, minutes: int) -> None:
    with redis.client() as client:
        for field in client.hkeys(keys.REWRITE_ATTEMPT):
            if field.endswith((b"_at", b"_since")):
                client.hincrby(keys.REWRITE_ATTEMPT, field, -60 * minutes)


@contextmanager
def no_room_for_a_rewrite(redis: Redis) -> Iterator[None]:
    """Limit the size of Redis's files, so that it accepts writes, but cannot write a copy of its data."""
    if not (redis.folder / "appendonlydir").exists():
        pytest.skip("Redis 6.2 appends to the file with the copy, so it would accept no writes")
    assert redis.process
    with redis.client() as client:
        client.set("ballast", os.urandom(2 * FREE_BYTES))
        client.bgrewriteaof()
    eventually(lambda: not is_rewriting(redis), "the end of the rewrite")
    resource.prlimit(redis.process.pid, resource.RLIMIT_CORE, (0, 0))
    previous = resource.prlimit(redis.process.pid, resource.RLIMIT_FSIZE, (FREE_BYTES, resource.RLIM_INFINITY))
    yield
    resource.prlimit(redis.process.pid, resource.RLIMIT_FSIZE, previous)
