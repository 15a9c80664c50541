"""The stored form of appointments: the occurrences of vevents, before they are merged into busy intervals.

Each busy interval has a list of two numbers per appointment: its start, relative to the end of the previous one or to
the start of the interval, and its length, where 0 means until the end of the interval. These lists repeat, so they
compress to about a byte per appointment.

The calendars of an account are synced separately, and may share an event. So each of them has one more list, with the
UIDs of its appointments. A stored calendar can lack that list.
"""

import base64
import zlib
from bisect import bisect_left, bisect_right
from collections import Counter
from collections.abc import Iterable
from operator import itemgetter
from typing import Any

import orjson

from common.domain.intervals import Interval, Intervals

# Per calendar. The time of any further appointments is still busy, as in a source that has only merged busy time.
MAX_APPOINTMENTS = 40_000

# An occurrence of a vevent: its start, its end, and a value that stands for its UID. That is None if an earlier release
# did not store it. A named tuple would make the sync of a busy calendar measurably slower.
Appointment = tuple[int, int, str | None]


def digest_uid(uid: str) -> str:
    """Return 16 bits of a UID: enough to tell simultaneous appointments apart, but too few to reveal it."""
    return f"{zlib.crc32(uid.encode()) & 0xFFFF:x}"


def list_times(appointments: Iterable[Appointment]) -> list[Interval]:
    """Return the sorted times of appointments, each once for every UID. An unknown UID may be any of the others."""
    distinct = dict.fromkeys(appointments)  # keeps their order, in which they are sorted much faster
    if all(uid is not None for _, _, uid in distinct):
        return sorted((start, end) for start, end, _ in distinct)
    identified = Counter((start, end) for start, end, uid in distinct if uid is not None)
    unidentified = Counter((start, end) for start, end, uid in distinct if uid is None)
    return sorted((identified | unidentified).elements())


def pack_appointments(times: Iterable[Interval], busy: Intervals) -> str:
    """Encode the times of appointments, which each lie within one of the `busy` intervals. Empty ones are dropped."""
    kept = sorted((start, end) for start, end in times if start < end)[:MAX_APPOINTMENTS]
    return _compress(_build_layouts(kept, busy)) if kept else ""


def pack_with_uids(appointments: Iterable[Appointment], busy: Intervals) -> str:
    """Like `pack_appointments`, for one calendar of an account."""
    distinct = dict.fromkeys(appointment for appointment in appointments if appointment[0] < appointment[1])
    kept = sorted(distinct, key=itemgetter(0, 1))[:MAX_APPOINTMENTS]
    layouts = _build_layouts([(start, end) for start, end, _ in kept], busy)
    return _compress([*layouts, [uid for _, _, uid in kept]]) if kept else ""


def unpack_appointments(text: str, busy: Intervals, during: Iterable[Interval]) -> Intervals:
    """Decode the times in those `busy` intervals that overlap `during`. They are sorted, and may overlap or repeat."""
    indexes = {
        index
        for start, end in during
        for index in range(bisect_right(busy, start, key=itemgetter(1)), bisect_left(busy, end, key=itemgetter(0)))
    }
    if not text or not indexes:
        return ()
    return tuple(_read_layouts(_decompress(text), busy, sorted(indexes)))


def unpack_with_uids(text: str, busy: Intervals) -> list[Appointment]:
    """Decode the result of `pack_with_uids`, or what an earlier release has stored without UIDs."""
    if not text:
        return []
    layouts = _decompress(text)
    times = _read_layouts(layouts, busy, range(len(busy)))
    [uids] = layouts[len(busy) :] or [[None] * len(times)]
    return [(start, end, uid) for (start, end), uid in zip(times, uids, strict=True)]


def _build_layouts(sorted_times: Iterable[Interval], busy: Intervals) -> list[list[int]]:
    layouts: list[list[int]] = [[] for _ in busy]
    index = -1
    previous_end = busy_end = 0
    for start, end in sorted_times:
        while start >= busy_end:
            index += 1
            previous_end, busy_end = busy[index]
        layouts[index] += start - previous_end, 0 if end == busy_end else end - start
        previous_end = end
    return layouts


def _read_layouts(layouts: list[list[int]], busy: Intervals, indexes: Iterable[int]) -> list[Interval]:
    times = []
    for index in indexes:
        end, busy_end = busy[index]
        numbers = iter(layouts[index])
        for gap in numbers:
            start, length = end + gap, next(numbers)
            end = start + length if length else busy_end
            times.append((start, end))
    return times


def _compress(lists: list[Any]) -> str:
    return base64.b64encode(zlib.compress(orjson.dumps(lists))).decode()


def _decompress(text: str) -> list[Any]:
    lists: list[Any] = orjson.loads(zlib.decompress(base64.b64decode(text)))
    return lists
