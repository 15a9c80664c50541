"""The current time, which the pure functions of `common.domain` receive as an argument."""

import time

YEAR_SECONDS = 365 * 24 * 60 * 60


def current_minute() -> int:
    """Return the current time in minutes since the epoch, rounded down."""
    return int(time.time()) // 60
