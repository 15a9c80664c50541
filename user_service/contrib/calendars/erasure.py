"""The worker has Redis rewrite its append-only file soon after an upload or a deletion."""

import threading

from common.exceptions import ServiceUnavailable
from user_service.store.erasure import attempt_rewrite

DELAY_SECONDS = 60  # from the first request, so there is at most one rewrite in this time

_skips_wait = threading.Event()


def retry_after_restart(*, run_once: bool, **kwargs: object) -> None:
    """Let the next `rewrite_if_due` repeat a failed rewrite at once, because the operator may have fixed its cause."""
    if not run_once:  # a cron job must not try every minute
        _skips_wait.set()


def rewrite_if_due(**kwargs: object) -> None:
    skips_wait = _skips_wait.is_set()
    _skips_wait.clear()  # now, because the next call comes while this rewrite is running
    try:
        attempt_rewrite(delay_seconds=DELAY_SECONDS, skips_wait=skips_wait)
    except ServiceUnavailable:
        if skips_wait:  # Redis may start later than the worker
            _skips_wait.set()
        raise
