"""When users are available, for questions about groups: only the parts of their records that these need."""

from collections.abc import Iterator, Mapping, Sequence
from http import HTTPStatus
from operator import itemgetter
from typing import NamedTuple

from common.api.exceptions import APIProblem
from common.concurrency import acquire_heavy_request_permit
from common.domain.intervals import CompactIntervals, Intervals, unpack_between
from common.domain.sync_status import CalendarSyncStatus
from common.domain.timezones import DAY, EPOCH, MINUTE
from common.domain.yielding import yield_often
from user_service.models.user import Sharing, read_record
from user_service.store import keys
from user_service.store.connection import fetch_many as fetch_values
from user_service.store.connection import group_by_slot, run_all, script

MAX_BUSY_INTERVALS = 1_000_000  # in one question about a group; more would not fit into memory
SMALL_BUSY_INTERVALS = 100_000  # questions with more take turns, for their memory
PART_BYTES = 16 << 20
# So few users never have much more than that, so their sizes need not be added up.
FEW_USERS = 64
_TOO_MUCH_BUSY_TIME = (
    f"These people have more than {MAX_BUSY_INTERVALS:,} busy intervals in this window. Ask about a shorter window, or "
    "about fewer people at a time."
)
_PLAIN = itemgetter("timezone", "week", "has_week", "sharing", "name")  # in the order of Availability
_COUNT_BYTES = """
local bytes = 0
for _, key in ipairs(KEYS) do bytes = bytes + redis.call('STRLEN', key) end
return bytes
"""


class Availability(NamedTuple):
    """When a user is free, in their time zone: the week, and overrides and busy time within the window of a question.

    Weeks and days are in hexadecimal. Busy time is in minutes since 1970.
    """

    email: str
    timezone: str
    week: str
    has_week: bool
    sharing: Sharing | None
    name: str
    overrides: Mapping[str, str]
    busy: CompactIntervals | Intervals
    calendars: CalendarSyncStatus | None
    id: str


def fetch_many(emails: Sequence[str], start: int = 0, end: int = 0) -> tuple[list[Availability], list[str]]:
    """Return the availability of all these users, and the emails that no user has.

    The window is from `start` to `end`, in minutes since 1970. If it is empty there are no overrides and no busy time.
    Raise a Problem beyond MAX_BUSY_INTERVALS.
    """
    # A date of a window in UTC may be the one before or after in the user's time zone.
    days = [(EPOCH + minute * MINUTE + more * DAY).date().isoformat() for minute, more in ((start, -1), (end, 1))]
    availabilities, unknown = [], []
    room = MAX_BUSY_INTERVALS
    records = fetch_in_parts(emails)
    for email, record in records if len(emails) <= FEW_USERS else yield_often(records):
        if record is None:
            unknown.append(email)
            continue
        stored = read_record(record)
        overrides = stored["overrides"]
        if overrides:
            overrides = {day: free for day, free in overrides.items() if start < end and days[0] <= day <= days[1]}
        busy: CompactIntervals | Intervals = ()
        if start < end and stored.get("busy"):
            busy = unpack_between(stored["busy"], start, end)
            room -= len(busy)
            if room < 0:
                raise APIProblem(_TOO_MUCH_BUSY_TIME, "too-much-busy-time", HTTPStatus.REQUEST_ENTITY_TOO_LARGE)
            if room < MAX_BUSY_INTERVALS - SMALL_BUSY_INTERVALS:
                acquire_heavy_request_permit()
        summary = {
            name: value for name, value in stored.get("calendars", {}).items() if name in CalendarSyncStatus._fields
        }
        known, user_id = CalendarSyncStatus(**summary) if summary else None, stored.get("id", "")
        availabilities.append(Availability._make((email, *_PLAIN(stored), overrides, busy, known, user_id)))
    return availabilities, unknown


def fetch_in_parts(emails: Sequence[str]) -> Iterator[tuple[str, bytes | None]]:
    """Yield each email with its record, or None. At most PART_BYTES of records are in memory at a time."""
    names = list(map(keys.user, emails))
    if len(emails) > FEW_USERS:
        groups = group_by_slot(names)
        if sum(run_all([script(_COUNT_BYTES, group) for group in groups])) > PART_BYTES:
            half = len(emails) // 2
            yield from fetch_in_parts(emails[:half])
            yield from fetch_in_parts(emails[half:])
            return
    records = fetch_values(names)
    for place, email in enumerate(emails):
        record, records[place] = records[place], None  # free the memory of each record as soon as it was read
        yield email, record
