"""Remove deleted data from Redis's append-only file, which keeps every write until it is rewritten."""

import time

from redis import ResponseError

from common.api.exceptions import ServiceUnavailable
from user_service.exceptions import RedisRejected
from user_service.store.connection import DEFAULT_ALIAS, run_on_primaries

REWRITE_TIMEOUT_SECONDS = 300
POLL_SECONDS = 0.05


def rewrite_append_only_files() -> None:
    """Rewrite the file of every primary, and wait for the result. Raise `ServiceUnavailable` if that fails."""
    if not any(node.get("aof_enabled") for node in _fetch_info("persistence")):
        return
    _wait_for_rewrites()  # one that is running may have started before the deletion
    try:
        run_on_primaries("BGREWRITEAOF", alias=DEFAULT_ALIAS)
    except ServiceUnavailable as exc:
        reply = exc.__context__
        if isinstance(reply, ResponseError) and not isinstance(exc, RedisRejected):  # an error without a translation
            raise ServiceUnavailable(f"Redis rejected the rewrite: {str(reply).rstrip('.')}.") from None
        raise
    _wait_for_rewrites()
    if any(node.get("aof_last_bgrewrite_status") == "err" for node in _fetch_info("persistence")):
        raise ServiceUnavailable("The rewrite failed. The log of Redis has the reason.")


def has_replicas() -> bool:
    return any(node.get("connected_slaves") for node in _fetch_info("replication"))


def _wait_for_rewrites() -> None:
    deadline = time.monotonic() + REWRITE_TIMEOUT_SECONDS
    flags = ("aof_rewrite_in_progress", "aof_rewrite_scheduled")
    while any(node.get(flag) for node in _fetch_info("persistence") for flag in flags):
        if time.monotonic() > deadline:
            raise ServiceUnavailable(f"The rewrite has not finished after {REWRITE_TIMEOUT_SECONDS} seconds.")
        time.sleep(POLL_SECONDS)


def _fetch_info(section: str) -> list[dict[str, object]]:
    return run_on_primaries("INFO", section, alias=DEFAULT_ALIAS)
