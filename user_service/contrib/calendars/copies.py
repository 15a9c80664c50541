"""Tells a meeting's own copy, which an accepted invitation puts into a user's calendar, from other busy time."""

from bisect import bisect_left, bisect_right
from collections import Counter
from collections.abc import Sequence
from operator import itemgetter

from common.domain.intervals import Interval, Intervals, merge, subtract
from user_service.contrib.calendars.models import Calendar

SHORTEST_DAY_MINUTES = 23 * 60  # the day on which DST starts


def exclude_copies(
    calendar: Calendar,
    slots: Sequence[Interval],
    past_slots: Sequence[tuple[int, Interval]],
    reserved: Sequence[Interval],
) -> Intervals:
    """Return a calendar's busy time without the copies of a meeting.

    An appointment can be a copy only if it has the start and end of one of the meeting's slots, and each slot has only
    one copy. Where the calendar has only merged busy time, anything that covers a slot is assumed to be its copy,
    except an absence of a day or more.

    Args:
        calendar: Any but the reservations calendar.
        slots: The meeting's intervals, one for each date.
        past_slots: Those that it has vacated, each after the minute of that change. Their copies are ignored until the
            calendar's next sync.
        reserved: The slots of all the user's meetings. A long busy interval that consists of these is no absence.
    """
    own_slots = Counter(slots) | Counter({slot for _, slot in past_slots})
    if not own_slots or calendar.has_no_copies:
        return calendar.busy
    appointments = Counter(calendar.get_appointments(own_slots))
    # A calendar can have thousands of intervals before and after the meeting, which stay as they are.
    first = bisect_left(calendar.busy, min(start for start, _ in own_slots), key=itemgetter(1))
    after_last = bisect_right(calendar.busy, max(end for _, end in own_slots), key=itemgetter(0))
    nearby = calendar.busy[first:after_last]

    outdated = merge(slot for changed_at, slot in past_slots if (calendar.as_of or 0) <= changed_at)
    busy = subtract(nearby, outdated)
    copies = merge(slot for slot in slots if slot in appointments or not subtract([slot], busy))

    long_intervals = [(start, end) for start, end in nearby if end - start >= SHORTEST_DAY_MINUTES]
    explained = merge([*reserved, *own_slots, *appointments]) if long_intervals else ()
    absences = [interval for interval in long_intervals if subtract([interval], explained)]
    remaining = merge([*subtract(busy, copies), *(appointments - own_slots), *absences])
    return (*calendar.busy[:first], *remaining, *calendar.busy[after_last:])
