"""Which days and meetings of an event suit a participant."""

from collections.abc import Iterable, Iterator
from datetime import date, datetime
from zoneinfo import ZoneInfo

from common.domain import week
from common.domain.intervals import Intervals, clip, iter_whole_days, merge, subtract
from common.domain.timezones import DAY_MINUTES, get_timezone, to_epoch_minutes, to_local
from user_service.contrib.meetings.models.answers import Marks
from user_service.contrib.meetings.models.event import Event
from user_service.contrib.meetings.models.participant import Participant
from user_service.contrib.meetings.models.times import Hours, Slot, hours_to_intervals

# How far a participant's local day can reach beyond the window of an all-day event: the length of a day plus up to
# 26 hours between UTC offsets, rounded up to whole days.
_ALL_DAY_MARGIN = 3 * DAY_MINUTES
# How much of a day that a user has ticked their other meetings have to fill, in total, to take that day.
_TAKEN_DAY_MINUTES = 4 * 60


def compute_missed_dates(event: Event, participant: Participant) -> set[date]:
    """Return the dates that a participant has declined, and those of whose meeting nothing is reserved for them."""
    missed = set(participant.absences if event.series else ())
    if unreserved := merge([*get_unreserved_time(event, participant), *compute_unmarked_meetings(event, participant)]):
        missed.update(day for day, slot in event.meetings_by_date.items() if not subtract([slot], unreserved))
    return missed


def compute_left_out(event: Event, participant: Participant) -> dict[date, Slot]:
    """Return the meetings of a poll that a user has not declined, and of which nothing is reserved for her."""
    if not (event.poll and event.slot and participant.reserves_time):
        return {}
    days = compute_missed_dates(event, participant).difference(participant.absences)
    return {day: slot for day, slot in event.meetings_by_date.items() if day in days} if days else {}


def compute_upcoming_left_out(event: Event, participant: Participant, now: datetime) -> dict[date, Slot]:
    left_out = compute_left_out(event, participant)
    return {day: slot for day, slot in left_out.items() if slot[1] > to_epoch_minutes(now)}


def compute_reserved_time(event: Event, participant: Participant) -> Intervals:
    """Return the time that the event takes from the owner of an answer, in the event's time zone."""
    meetings = event.without_meetings(compute_missed_dates(event, participant)).meetings
    return subtract(meetings, get_unreserved_time(event, participant))


def get_unreserved_time(event: Event, participant: Participant) -> Intervals:
    """Return `Participant.unreserved`, also as new rules of the time zone have shifted it."""
    return merge([*participant.unreserved, *map(event.shift_slot, participant.unreserved)])


def compute_unmarked_meetings(event: Event, participant: Participant) -> list[Slot]:
    """Return the meetings that overlap hours which a participant was asked about, and of which they marked nothing."""
    if participant.marks is None or event.poll is None or not (meetings := event.meetings):
        return []
    (start, _), (_, end) = meetings[0], meetings[-1]
    seen = hours_to_intervals(*participant.resolve_seen_hours(event.poll), start, end)
    marked = compute_marked_intervals(event, participant.marks, start, end)
    untouched_by_marks = set(subtract(meetings, marked))  # `clip` would read all marks of a year for each meeting
    unseen = set(subtract(meetings, seen))
    return [slot for slot in meetings if slot in untouched_by_marks and slot not in unseen]


def compute_marked_intervals(event: Event, marks: Marks, start: int, end: int) -> Intervals:
    """Return the marked time, even if only if needed, at least between `start` and `end`."""
    lookup_range = get_lookup_range(event, start, end)
    marked = hours_to_intervals(marks.hours, marks.timezone, *lookup_range)
    if not event.is_all_day:
        return marked
    return get_free_days(event, marked, get_timezone(marks.timezone), lookup_range, needs_whole_day=False)


def add_meeting_hours(marks: Hours, event: Event, meetings: Iterable[Slot], timezone: str) -> Hours:
    """Return `marks`, which are in `timezone`, with the hours of these meetings of a poll."""
    hours = dict(marks)
    for day, quarters in _iter_local_quarters(event, meetings, timezone):
        key = str(day) if event.get_poll().dates else week.DAYS[day.weekday()]
        hours[key] = hours.get(key, week.NEVER) | quarters
    return hours


def compute_added_intervals(event: Event, participant: Participant, start: int, end: int) -> Intervals:
    """Return the time that someone else has marked for the owner of an answer. It counts like a guest's."""
    marks = participant.marks
    if not (marks and marks.offered):
        return ()
    offered = Marks(hours=marks.offered.hours, timezone=marks.offered.timezone)
    marked = compute_marked_intervals(event, marks, start, end)
    return subtract(marked, compute_marked_intervals(event, offered, start, end))


def get_lookup_range(event: Event, start: int, end: int) -> tuple[int, int]:
    """Return the range of a participant's availability that matters for the event between `start` and `end`."""
    margin = _ALL_DAY_MARGIN if event.is_all_day else 0
    return start - margin, end + margin


def compute_taken_days(
    event: Event, participant: Participant, meetings: Intervals, tz: ZoneInfo, lookup_range: tuple[int, int]
) -> Intervals:
    """Return the days of an all-day event that these other meetings take from the owner of an answer, who is in `tz`.

    Any meeting takes its date from a week. A ticked date was chosen despite everyday meetings, so it needs four hours.
    """
    min_minutes = 1 if participant.is_user else _TAKEN_DAY_MINUTES
    taken_dates = {
        day
        for day, bounds in iter_whole_days(tz, *lookup_range)
        if sum(end - start for start, end in clip(meetings, *bounds)) >= min_minutes
    }
    return merge(bounds for day, bounds in iter_whole_days(event.tz, *lookup_range) if day in taken_dates)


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


def _iter_local_quarters(event: Event, meetings: Iterable[Slot], timezone: str) -> Iterator[tuple[date, int]]:
    """Yield the parts of the meetings, each as a local date and a bitmask. A whole day is its date in every zone."""
    tz = get_timezone(timezone)
    for start, end in meetings:
        if day := event.all_day_date((start, end)):
            yield day, week.ALL_DAY
            continue
        for minute in (*range(start, end, week.QUARTER_MINUTES), end - 1):
            local = to_local(minute, tz)
            quarter = (local.hour * 60 + local.minute) // week.QUARTER_MINUTES
            yield local.date(), week.day_from_range(quarter, quarter + 1)
