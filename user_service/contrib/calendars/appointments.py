"""The stored form of appointments: the occurrences of vevents, before they are merged into busy intervals.

Each busy interval has a list of two numbers per appointment: its start, relative to the end of the previous one or to
the start of the interval, and its length, where 0 means until the end of the interval. These lists repeat, so they
compress to about a byte per appointment.
"""

import base64
import zlib
from bisect import bisect_left, bisect_right
from collections.abc import Iterable
from operator import itemgetter

import orjson

from common.domain.intervals import Interval, Intervals

# Per calendar. The time of any further appointments is still busy, as in a source that has only merged busy time.
MAX_APPOINTMENTS = 20_000


def pack_appointments(appointments: Iterable[Interval], busy: Intervals) -> str:
    """Encode appointments that each lie within one of the `busy` intervals. Empty ones are dropped."""
    distinct = sorted({(start, end) for start, end in appointments if start < end})[:MAX_APPOINTMENTS]
    if not distinct:
        return ""
    layouts: list[list[int]] = [[] for _ in busy]
    previous_end = 0
    for start, end in distinct:
        index = bisect_right(busy, start, key=itemgetter(1))
        busy_start, busy_end = busy[index]
        layouts[index] += start - max(busy_start, previous_end), 0 if end == busy_end else end - start
        previous_end = end
    return base64.b64encode(zlib.compress(orjson.dumps(layouts), zlib.Z_BEST_COMPRESSION)).decode()


def unpack_appointments(text: str, busy: Intervals, during: Iterable[Interval]) -> Intervals:
    """Decode the appointments of those `busy` intervals that overlap `during`. They are sorted, and may overlap."""
    indexes = {
        index
        for start, end in during
        for index in range(bisect_right(busy, start, key=itemgetter(1)), bisect_left(busy, end, key=itemgetter(0)))
    }
    if not text or not indexes:
        return ()
    layouts = orjson.loads(zlib.decompress(base64.b64decode(text)))
    appointments = []
    for index in sorted(indexes):
        end, busy_end = busy[index]
        layout = layouts[index]
        for gap, length in zip(layout[::2], layout[1::2], strict=True):
            start = end + gap
            end = start + length if length else busy_end
            appointments.append((start, end))
    return tuple(appointments)
