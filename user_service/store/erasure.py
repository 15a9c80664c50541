"""Requests to rewrite Redis's append-only file, and the attempts to do so. Until then, the file keeps deleted data.

An attempt is recorded before it starts, and counts as failed until it has succeeded. So it is repeated even if the
process or Redis dies, and other processes leave the request alone in the meantime.
"""

import logging
import threading
import time
import uuid
from contextlib import suppress

from common.exceptions import ServiceUnavailable
from user_service.exceptions import RedisRejected
from user_service.store import keys
from user_service.store.connection import command, run, script
from user_service.store.errors import HealthWarning
from user_service.store.persistence import REWRITE_TIMEOUT_SECONDS, UNERASED_SINCE_FIELD, rewrite_append_only_files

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
# A stored attempt without a request is obsolete, and would keep its warning in /health.
_START_SCRIPT = f"""
local id, now, delay, skips_wait = ARGV[1], tonumber(ARGV[2]), tonumber(ARGV[3]), ARGV[4] == '1'
local requested_at = redis.call('GET', KEYS[1])
local started_at, wait = unpack(redis.call('HMGET', KEYS[2], 'started_at', 'wait'))
if started_at and not requested_at then redis.call('DEL', KEYS[2]) end
if not requested_at or (delay > 0 and now < requested_at + delay) then return 0 end
if started_at and now < started_at + wait and not skips_wait then return 0 end
wait = wait and math.min(wait * {RETRY_FACTOR}, {MAX_RETRY_SECONDS}) or {FIRST_RETRY_SECONDS}
redis.call('HDEL', KEYS[2], 'requested_again_at')
redis.call('HSET', KEYS[2], 'id', id, 'started_at', now, 'wait', wait)
redis.call('HSETNX', KEYS[2], '{UNERASED_SINCE_FIELD}', now)
return 1
"""
# A request that came during the rewrite stays, because the new file may still have its data.
_FINISH_SCRIPT = """
local id, requested_again_at = unpack(redis.call('HMGET', KEYS[2], 'id', 'requested_again_at'))
if id == ARGV[1] then
    redis.call('DEL', KEYS[1], KEYS[2])
    if requested_again_at then redis.call('SET', KEYS[1], requested_again_at) end
end
return redis.call('EXISTS', KEYS[1])
"""

logger = logging.getLogger(__name__)


def request_rewrite(**kwargs: object) -> None:
    """Note that the file has data to erase. This never fails, because the caller's change does not depend on it."""
    with suppress(ServiceUnavailable):
        run(script(_REQUEST_SCRIPT, _KEYS, int(time.time())))


def attempt_rewrite(*, delay_seconds: int = 0, skips_wait: bool = False) -> bool:
    """Rewrite the file if that was requested `delay_seconds` ago, and no recent attempt is running or has failed.

    Return whether the rewrite has succeeded, but another one was requested in the meantime.
    """
    attempt_id = uuid.uuid4().hex
    if not run(script(_START_SCRIPT, _KEYS, attempt_id, int(time.time()), delay_seconds, int(skips_wait))):
        return False
    try:
        rewrite_append_only_files()
    except ServiceUnavailable as exc:
        logger.warning("Deleted data stays in the append-only file of Redis. %s", exc.detail)
        if isinstance(exc, RedisRejected) and exc.reason == HealthWarning.PERMISSIONS:
            # No warning in /health: the operator of a managed Redis could never end it.
            run(command("HDEL", keys.REWRITE_ATTEMPT, UNERASED_SINCE_FIELD))
        return False
    return bool(run(script(_FINISH_SCRIPT, _KEYS, attempt_id)))


def rewrite_without_worker() -> None:
    """Request a rewrite and attempt it at once. Like `request_rewrite`, this never fails.

    Whoever finds an attempt running leaves the request to its process. That one continues in the background, because
    its own caller would otherwise wait for as long as others delete users.
    """
    request_rewrite()
    with suppress(ServiceUnavailable):
        if attempt_rewrite():
            threading.Thread(target=_rewrite_while_requested, daemon=True).start()


def _rewrite_while_requested() -> None:
    with suppress(ServiceUnavailable):
        while attempt_rewrite():
            pass
