"""Parse the user records of the first release, which are not JSON."""

from datetime import timedelta
from typing import Any

from common.domain.timezones import EPOCH
from common.domain.week import HOURS_PER_WEEK

_WEEK_BYTES = HOURS_PER_WEEK // 8


def parse_legacy_record(record: bytes) -> dict[str, Any]:
    """Parse the digit 1, the week as bytes, and four lines of text. Return the fields by their stored names.

    The lines are the times of creation and of the last update in hexadecimal microseconds, the time zone, and the name.
    """
    week_end = 1 + _WEEK_BYTES
    created, updated, timezone, name = record[week_end:].decode().split("\n", 3)
    return {
        "name": name,
        "timezone": timezone,
        "week": record[1:week_end].hex(),
        "created_at": _to_iso_time(created),
        "updated_at": _to_iso_time(updated),
    }


def _to_iso_time(hex_microseconds: str) -> str:
    return (EPOCH + timedelta(microseconds=int(hex_microseconds, 16))).isoformat()
