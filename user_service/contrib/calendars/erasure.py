"""Has Redis rewrite its append-only file soon after an upload or a deletion. Until then, the file keeps their data."""

import logging
import time
from contextlib import suppress

from common.api.exceptions import ServiceUnavailable
from user_service.exceptions import RedisRejected
from user_service.store import keys
from user_service.store.connection import run, script
from user_service.store.persistence import rewrite_append_only_files

DELAY_SECONDS = 60  # from the first request, so there is at most one rewrite in this time

# Delete first: when Redis is out of memory, it accepts a SET only from a script that has already written.
_REQUEST_SCRIPT = """
local requested_at = redis.call('GET', KEYS[1]) or ARGV[1]
redis.call('DEL', KEYS[1])
return redis.call('SET', KEYS[1], requested_at)
"""
_TAKE_SCRIPT = """
local requested_at = redis.call('GET', KEYS[1])
return requested_at and tonumber(requested_at) <= tonumber(ARGV[1]) and redis.call('DEL', KEYS[1])
"""

logger = logging.getLogger(__name__)


def request_rewrite() -> None:
    """Ask the worker for a rewrite. This never fails, because the caller's change does not depend on it."""
    with suppress(ServiceUnavailable):
        run(script(_REQUEST_SCRIPT, [keys.REWRITE_REQUESTED], int(time.time())))


def rewrite_if_due() -> None:
    """Rewrite the file if that was requested long enough ago. A failure is retried, unless Redis forbids rewrites."""
    if not run(script(_TAKE_SCRIPT, [keys.REWRITE_REQUESTED], int(time.time()) - DELAY_SECONDS)):
        return
    try:
        rewrite_append_only_files()
    except ServiceUnavailable as exc:
        logger.warning("Deleted data stays in the append-only file of Redis. %s", exc.detail)
        if not isinstance(exc, RedisRejected):
            request_rewrite()
