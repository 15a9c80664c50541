"""Mail to send: the events and bookings that people may have to hear of, and what each person was last told.

Each change of an event makes its mail due (`events/store.py`). One process at a time has the lease to send it, and
moves the due time to the end of the lease. If it finds another due time later, the event has changed meanwhile.
"""

import hashlib
import secrets
import time

import orjson

from user_service.contrib.events.exceptions import LeaseLost
from user_service.contrib.events.models import RETENTION
from user_service.contrib.events.notice import Notice
from user_service.store import connection, keys
from user_service.store.connection import run, run_all, write

LEASE_SECONDS = 100  # the sender extends it while a slow server takes a mail
_OTHERS = ("lease", "until")  # fields beside the notices
_KEPT_SECONDS = int(RETENTION.total_seconds())

_CLAIM = """
local due, now = redis.call('ZSCORE', KEYS[2], ARGV[1]), tonumber(ARGV[3])
if not due or tonumber(due) > now or tonumber(redis.call('HGET', KEYS[1], 'until') or 0) > now then return 0 end
redis.call('ZADD', KEYS[2], ARGV[4], ARGV[1])
redis.call('HSET', KEYS[1], 'lease', ARGV[2], 'until', ARGV[4])
if redis.call('TTL', KEYS[1]) < 0 then redis.call('EXPIRE', KEYS[1], ARGV[5]) end
return 1
"""
# 0 means that the event has changed, and -1 that another process has the lease.
_IF_LEASED = """
if redis.call('HGET', KEYS[1], 'lease') ~= ARGV[2] then return -1 end
local until_then = tonumber(redis.call('HGET', KEYS[1], 'until'))
local is_changed = tonumber(redis.call('ZSCORE', KEYS[2], ARGV[1]) or 0) ~= until_then
"""
_NOTE = f"""
{_IF_LEASED}
if is_changed and ARGV[7] == '1' then return 0 end
if not is_changed then redis.call('ZADD', KEYS[2], ARGV[3], ARGV[1]) end
redis.call('HSET', KEYS[1], 'until', ARGV[3])
if ARGV[5] == '' then
    redis.call('HDEL', KEYS[1], ARGV[4])
elseif ARGV[7] == '1' or redis.call('HEXISTS', KEYS[1], ARGV[4]) == 1 then  -- the person may want no more mail
    redis.call('HSET', KEYS[1], ARGV[4], ARGV[5])
end
if redis.call('TTL', KEYS[1]) < tonumber(ARGV[6]) then redis.call('EXPIRE', KEYS[1], ARGV[6]) end
return 1
"""
_RELEASE = f"""
{_IF_LEASED}
redis.call('HDEL', KEYS[1], 'lease', 'until')
if is_changed then return 0 end
if ARGV[3] == '' then redis.call('ZREM', KEYS[2], ARGV[1]) else redis.call('ZADD', KEYS[2], ARGV[3], ARGV[1]) end
return 1
"""

_ASK = """
if redis.call('SCARD', KEYS[1]) >= 5 or redis.call('SADD', KEYS[1], ARGV[1]) == 0 then return 0 end
return redis.call('EXPIRE', KEYS[1], 86400)
"""
_QUEUE = """
redis.call('HSET', KEYS[1], ARGV[2], ARGV[3])
if redis.call('TTL', KEYS[1]) < 0 then redis.call('EXPIRE', KEYS[1], ARGV[4]) end
redis.call('ZADD', KEYS[2], ARGV[5], ARGV[1])
"""


def get_due_event_ids() -> list[str]:
    """Return events that people may have to hear of, at most one of each bucket. The first has waited longest."""
    return [event_id for _, event_id, _ in sorted(connection.get_due_entries(keys.outbox, time.time()))]


def claim(event_id: str) -> str | None:
    """Return the token of a lease, unless another process has one or the event is not due any more."""
    token, now = secrets.token_hex(8), time.time()
    values = (event_id, token, now, now + LEASE_SECONDS, _KEPT_SECONDS)
    return token if write(connection.bucket_script(_CLAIM, _list_keys(event_id), *values)) else None


def fetch_told(event_id: str) -> dict[str, Notice]:
    """Return what each person was last told, and the questions to send, by the name that `note` stored them under."""
    stored = run(connection.command("HGETALL", keys.delivery_log(event_id)))
    return {name.decode(): Notice.decode(text) for name, text in stored.items() if name.decode() not in _OTHERS}


def note(event_id: str, token: str, name: str, notice: Notice, *, is_next: bool = False) -> None:
    """Store what a person is told, and extend the lease. Forget a cancellation that is sent.

    Raise LeaseLost if another process has the lease or, before the next mail, if the event has changed.
    """
    now, text = time.time(), b"" if notice.is_canceled and notice.is_sent else orjson.dumps(notice._asdict())
    kept = notice.until * 60 - int(now) + _KEPT_SECONDS
    values = (event_id, token, now + LEASE_SECONDS, name, text, kept, int(is_next))
    if write(connection.bucket_script(_NOTE, _list_keys(event_id), *values)) < 1:
        raise LeaseLost


def release(event_id: str, token: str, due: float | None = None) -> None:
    """End a lease. With `due`, the event is due again then; at once if it has changed meanwhile."""
    write(connection.bucket_script(_RELEASE, _list_keys(event_id), event_id, token, "" if due is None else due))


def ask(event_id: str, email: str, name: str, question: Notice, wish: str = "") -> None:
    """Queue a question to a mailbox, unless this `wish` was sent today, or five others about any events."""
    if write(
        connection.script(_ASK, [keys.opt_in_requests(hashlib.sha256(email.encode()).hexdigest())], f"{event_id}{wish}")
    ):
        values = (event_id, name, orjson.dumps(question._asdict()), _KEPT_SECONDS, time.time())
        write(connection.bucket_script(_QUEUE, _list_keys(event_id), *values))


def count_queued_events() -> int:
    """Return how many events people still have to hear of."""
    counts: list[int] = run_all([connection.command("ZCARD", keys.outbox(tag)) for tag in keys.TAGS])
    return sum(counts)


def _list_keys(event_id: str) -> list[str]:
    return [keys.delivery_log(event_id), keys.outbox(keys.bucket_tag(event_id))]
