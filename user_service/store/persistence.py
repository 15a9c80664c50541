"""Remove deleted data from Redis's append-only file, which keeps every write until it is rewritten."""

import time

from redis import ResponseError

from common.exceptions import ServiceUnavailable
from user_service.exceptions import RedisRejected
from user_service.store import keys
from user_service.store.connection import DEFAULT_ALIAS, HEALTH_ALIAS, command, run, run_on_primaries

REWRITE_TIMEOUT_SECONDS = 300
POLL_SECONDS = 0.05
UNERASED_SINCE_FIELD = "unerased_since"  # of `keys.REWRITE_ATTEMPT`: when the first attempt without success started
START_GRACE_SECONDS = 10  # between recording an attempt and the start of its rewrite

_Info = dict[str, object]


def rewrite_append_only_files() -> None:
    """Rewrite the file of every primary, and wait for the result. Raise `ServiceUnavailable` if that fails."""
    run_ids = _fetch_run_ids()
    # While Redis loads its file, it reports that it has none.
    if not any(node.get("aof_enabled") or node.get("loading") for node in _fetch_info("persistence")):
        return
    _start_rewrites()
    if any(map(_has_failed, _wait_for_rewrites())):
        raise ServiceUnavailable("The rewrite failed. The log of Redis has the reason.")
    if _fetch_run_ids() != run_ids:
        raise ServiceUnavailable("Redis has restarted during the rewrite.")


def forget_failed_rewrites() -> None:
    """After a successful rewrite, end the warning about earlier attempts, and the wait for the next."""
    run(command("DEL", keys.REWRITE_ATTEMPT))


def has_rewrite_failed() -> bool:
    """Return whether the last rewrite has failed. Redis forgets that in a restart, but the recorded attempt stays."""
    unerased_since = run(command("HGET", keys.REWRITE_ATTEMPT, UNERASED_SINCE_FIELD), HEALTH_ALIAS)
    nodes = run_on_primaries("INFO", "persistence")
    is_overdue = bool(unerased_since) and time.time() > int(unerased_since) + START_GRACE_SECONDS
    return any(map(_has_failed, nodes)) or (is_overdue and not any(map(_is_rewriting, nodes)))


def has_replicas() -> bool:
    return any(node.get("connected_slaves") for node in _fetch_info("replication"))


def _start_rewrites() -> None:
    while True:
        _wait_for_rewrites()  # one that is running may have started before the deletion
        try:
            run_on_primaries("BGREWRITEAOF", alias=DEFAULT_ALIAS)
        except ServiceUnavailable as exc:
            reply = exc.__context__
            if isinstance(exc, RedisRejected) or not isinstance(reply, ResponseError):
                raise
            if "already in progress" not in str(reply):  # or another process has just started one
                raise ServiceUnavailable(f"Redis rejected the rewrite: {str(reply).rstrip('.')}.") from None
        else:
            return


def _wait_for_rewrites() -> list[_Info]:
    """Return the status of each primary once none of them is rewriting."""
    deadline = time.monotonic() + REWRITE_TIMEOUT_SECONDS
    while any(map(_is_rewriting, nodes := _fetch_info("persistence"))):
        if time.monotonic() > deadline:
            raise ServiceUnavailable(f"The rewrite has not finished after {REWRITE_TIMEOUT_SECONDS} seconds.")
        time.sleep(POLL_SECONDS)
    return nodes


def _is_rewriting(node: _Info) -> bool:
    return bool(node.get("aof_rewrite_in_progress") or node.get("aof_rewrite_scheduled"))


def _has_failed(node: _Info) -> bool:
    return node.get("aof_last_bgrewrite_status") == "err"


def _fetch_run_ids() -> set[object]:
    """Return the random ids that the primaries got when they started."""
    return {node.get("run_id") for node in _fetch_info("server")}


def _fetch_info(section: str) -> list[_Info]:
    return run_on_primaries("INFO", section, alias=DEFAULT_ALIAS)
