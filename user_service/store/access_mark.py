"""The mark of data that was last served with tokens. It is in Redis, so backups and transfers include it."""

from contextlib import suppress
from functools import cache

from django.conf import settings

from common.exceptions import AccessNotSet
from user_service.exceptions import RedisRejected
from user_service.store.connection import HEALTH_ALIAS, command, run
from user_service.store.keys import TOKENS_MARK


def check_access_mark() -> None:
    """Set or remove the mark, as ACCESS says. After one success, this process no longer contacts Redis for it.

    Raises:
        AccessNotSet: The data is marked, and the system is open only by default.
    """
    if settings.IS_OPEN_BY_DEFAULT:
        _require_unmarked()
    else:
        with suppress(RedisRejected):  # a Redis that is full or read-only can still be read
            _update_mark()


@cache
def _require_unmarked() -> None:
    if run(command("EXISTS", TOKENS_MARK), HEALTH_ALIAS):
        raise AccessNotSet("This data was last served with tokens.")


@cache
def _update_mark() -> None:
    run(command("SREM" if settings.IS_OPEN else "SADD", TOKENS_MARK, 1), HEALTH_ALIAS)
