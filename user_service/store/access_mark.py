"""The mark of data that was last served with tokens. It is in Redis, so backups and transfers include it."""

import time
from contextlib import suppress
from contextvars import ContextVar
from math import inf

from django.conf import settings

from common.config.redis_url import CLUSTER
from common.exceptions import AccessNotSet
from user_service.exceptions import RedisRejected
from user_service.store.connection import DEFAULT_ALIAS, command, run
from user_service.store.keys import TOKENS_MARK

# A restore replaces the data under a running service. Its restart of Redis takes longer than this.
CHECK_INTERVAL_SECONDS = 1.0

_is_checking = ContextVar("is_checking", default=False)  # the command of the check would start another check


class AccessMark:
    """Keeps the mark in line with ACCESS."""

    def __init__(self) -> None:
        self._due_at = 0.0  # compared with time.monotonic()

    def check(self, alias: str = DEFAULT_ALIAS) -> None:
        """Set or remove the mark, if that is due. Raise AccessNotSet for marked data if ACCESS is open by default."""
        if time.monotonic() < self._due_at or _is_checking.get():
            return
        with _is_checking.set(True):
            if settings.IS_OPEN_BY_DEFAULT:
                if run(command("EXISTS", TOKENS_MARK), alias):
                    raise AccessNotSet("This data was last served with tokens.")
                self._postpone(repeat=True)
                return
            with suppress(RedisRejected):  # a Redis that is full or read-only can still be read
                run(command("SREM" if settings.IS_OPEN else "SADD", TOKENS_MARK, 1), alias)
                self._postpone(repeat=not settings.IS_OPEN)  # only the start of an open service removes the mark

    def _postpone(self, *, repeat: bool) -> None:
        # In a cluster, a repeated check would block all requests whenever the node with the mark is frozen.
        is_repeated = repeat and settings.REDIS.kind != CLUSTER
        self._due_at = time.monotonic() + CHECK_INTERVAL_SECONDS if is_repeated else inf


access_mark = AccessMark()
