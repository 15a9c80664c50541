"""Warn if a JSON object replaces the hours that an earlier one has given for the same user."""

import struct
from collections.abc import Iterator

from user_service.contrib.bulk.models import ImportRow

_REMEDY = "To keep both, write all of the user's hours in one object."
_BUCKET_COUNT = 4096
_HASH = struct.Struct("q")
_ENTRY = struct.Struct("qqq")  # the hash of a key, the hash of its value, and the line


class _LatestValues:
    """The latest value of each key, and its line.

    The entries are packed, because dictionaries would need ten times the memory, and a file can have any length.
    """

    def __init__(self) -> None:
        self._buckets = [bytearray() for _ in range(_BUCKET_COUNT)]

    def replace(self, key: str, value: str, line: int) -> int | None:
        """Record a value. If the key had another one, return the line of that."""
        bucket = self._buckets[hash(key) % _BUCKET_COUNT]
        offset = bucket.rfind(_HASH.pack(hash(key)))
        bucket.extend(_ENTRY.pack(hash(key), hash(value), line))
        if offset < 0:
            return None
        _, previous_hash, previous_line = _ENTRY.unpack_from(bucket, offset)
        return None if previous_hash == hash(value) else previous_line


def warn_of_replacements(rows: Iterator[ImportRow]) -> Iterator[ImportRow]:
    """Pass on all rows. They are not merged, because each object is an update, as a request to the API is."""
    latest = _LatestValues()
    for row in rows:
        for label, hours in _iter_hours(row):
            if line := latest.replace(f"{row.email} {label}", repr(hours), row.line):
                row.warnings.append(f"This replaces {label} that line {line} gives for {row.email}. {_REMEDY}")
        yield row


def _iter_hours(row: ImportRow) -> Iterator[tuple[str, object]]:
    """Yield each value with hours that an import replaces as a whole, after its name in messages."""
    if "week" in row.values:
        yield "the week", row.values["week"]
    if "overrides" in row.values:
        yield "the overrides", sorted(row.values["overrides"].items())
    for name, calendar in row.calendars.items():
        yield f"the calendar {name!r}", calendar.busy
