"""Which days and meetings of an event suit a participant."""

from zoneinfo import ZoneInfo

from common.domain.intervals import Intervals, iter_whole_days, merge, subtract
from common.domain.timezones import DAY_MINUTES
from user_service.contrib.events.models.event import Event

# How far a participant's local day can reach beyond the window of an all-day event: the length of a day plus up to
# 26 hours between UTC offsets, rounded up to whole days.
_ALL_DAY_MARGIN = 3 * DAY_MINUTES


def get_lookup_range(event: Event, start: int, end: int) -> tuple[int, int]:
    """Return the range of a participant's availability that matters for the event between `start` and `end`."""
    margin = _ALL_DAY_MARGIN if event.is_all_day else 0
    return start - margin, end + margin


def get_free_days(
    event: Event, free: Intervals, participant_tz: ZoneInfo, lookup_range: tuple[int, int], *, needs_whole_day: bool
) -> Intervals:
    """Return the event's days on which the participant is free. Each date is checked in the participant's time zone.

    An API client may convert the event's day to a guest's time zone, where it spans two dates. So unless
    `needs_whole_day`, it is enough to be free in the part that falls on the date itself.
    """
    local_days = dict(iter_whole_days(participant_tz, *lookup_range))
    free_days = []
    for day, (start, end) in iter_whole_days(event.tz, *lookup_range):
        if day not in local_days:  # the first or last date, which is outside the window
            continue
        local_start, local_end = local_days[day]
        overlap_start, overlap_end = max(local_start, start), min(local_end, end)
        has_overlap = overlap_start < overlap_end  # false if the UTC offsets differ by a day or more
        is_overlap_enough = has_overlap and not needs_whole_day
        needed = (overlap_start, overlap_end) if is_overlap_enough else (local_start, local_end)
        if not subtract([needed], free):
            free_days.append((start, end))
    return merge(free_days)
