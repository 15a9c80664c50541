"""Has Redis rewrite its append-only file soon after an upload or a deletion. Until then, the file keeps their data.

An attempt is recorded before it starts, and counts as failed until it has succeeded. So it is repeated even if the
worker or Redis dies, and other workers leave the request alone in the meantime.
"""

import logging
import threading
import time
import uuid
from contextlib import suppress

from common.api.exceptions import ServiceUnavailable
from user_service.exceptions import RedisRejected
from user_service.store import keys
from user_service.store.connection import command, run, script
from user_service.store.errors import RedisWarning
from user_service.store.persistence import REWRITE_TIMEOUT_SECONDS, UNERASED_SINCE_FIELD, rewrite_append_only_files

DELAY_SECONDS = 60  # from the first request, so there is at most one rewrite in this time
# A rewrite that fills the disk can make Redis exit, so it is repeated rarely: after 10 minutes, 1, 6 and 24 hours.
FIRST_RETRY_SECONDS = 2 * REWRITE_TIMEOUT_SECONDS
RETRY_FACTOR = 6
MAX_RETRY_SECONDS = 24 * 60 * 60

_KEYS = [keys.REWRITE_REQUESTED, keys.REWRITE_ATTEMPT]
# Each script deletes first: when Redis is out of memory, it accepts a write only from a script that has written.
_REQUEST_SCRIPT = """
local requested_at = redis.call('GET', KEYS[1]) or ARGV[1]
redis.call('DEL', KEYS[1])
redis.call('SET', KEYS[1], requested_at)
if redis.call('EXISTS', KEYS[2]) == 1 then redis.call('HSETNX', KEYS[2], 'requested_again_at', ARGV[1]) end
"""
_START_SCRIPT = f"""
local id, now, skips_wait = ARGV[1], tonumber(ARGV[2]), ARGV[3] == '1'
local requested_at = redis.call('GET', KEYS[1])
if not requested_at or now < requested_at + {DELAY_SECONDS} then return 0 end
local started_at, wait = unpack(redis.call('HMGET', KEYS[2], 'started_at', 'wait'))
if started_at and now < started_at + wait and not skips_wait then return 0 end
wait = wait and math.min(wait * {RETRY_FACTOR}, {MAX_RETRY_SECONDS}) or {FIRST_RETRY_SECONDS}
redis.call('HDEL', KEYS[2], 'requested_again_at')
redis.call('HSET', KEYS[2], 'id', id, 'started_at', now, 'wait', wait)
redis.call('HSETNX', KEYS[2], '{UNERASED_SINCE_FIELD}', now)
return redis.call('EXPIRE', KEYS[2], {2 * MAX_RETRY_SECONDS})
"""
# A request that came during the rewrite stays, because the new file may still have its data.
_FINISH_SCRIPT = """
local id, requested_again_at = unpack(redis.call('HMGET', KEYS[2], 'id', 'requested_again_at'))
if id ~= ARGV[1] then return end
redis.call('DEL', KEYS[1], KEYS[2])
if requested_again_at then redis.call('SET', KEYS[1], requested_again_at) end
"""

logger = logging.getLogger(__name__)

_skips_wait = threading.Event()


def request_rewrite() -> None:
    """Ask the worker for a rewrite. This never fails, because the caller's change does not depend on it."""
    with suppress(ServiceUnavailable):
        run(script(_REQUEST_SCRIPT, _KEYS, int(time.time())))


def retry_without_waiting() -> None:
    """Let the next `rewrite_if_due` repeat a failed rewrite at once."""
    _skips_wait.set()


def rewrite_if_due() -> None:
    """Rewrite the file if that was requested long enough ago, and no recent attempt is running or has failed."""
    attempt_id = uuid.uuid4().hex
    has_started = run(script(_START_SCRIPT, _KEYS, attempt_id, int(time.time()), int(_skips_wait.is_set())))
    _skips_wait.clear()
    if not has_started:
        return
    try:
        rewrite_append_only_files()
    except ServiceUnavailable as exc:
        logger.warning("Deleted data stays in the append-only file of Redis. %s", exc.detail)
        if isinstance(exc, RedisRejected) and exc.reason == RedisWarning.PERMISSIONS:
            # No warning in /health: the operator of a managed Redis could never end it.
            run(command("HDEL", keys.REWRITE_ATTEMPT, UNERASED_SINCE_FIELD))
    else:
        run(script(_FINISH_SCRIPT, _KEYS, attempt_id))
