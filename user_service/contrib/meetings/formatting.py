"""Dates, times and durations of events as text."""

from collections.abc import Collection, Mapping, Sequence
from datetime import UTC, date, datetime
from itertools import pairwise
from operator import itemgetter
from typing import NamedTuple
from zoneinfo import ZoneInfo

from django.utils.translation import gettext, gettext_noop

from common.domain import week
from common.domain.recurrence import FORTNIGHTLY, MONTHLY, WEEKLY
from common.domain.timezones import format_rfc3339, from_epoch_minutes, to_local
from common.web.formatting import (
    format_day,
    format_day_and_time,
    format_slot,
    format_time_of_day,
    format_weekday,
    join_words,
)
from user_service.contrib.meetings.models import Event, EventAggregate, Slot

MAX_ITEMS_SHOWN = 4  # dates or names in a list
_SERIES_FORMATS = {
    WEEKLY: gettext_noop("%(time)s, then every week until %(day)s"),
    FORTNIGHTLY: gettext_noop("%(time)s, then every two weeks until %(day)s"),
    MONTHLY: gettext_noop("%(time)s, then every month until %(day)s"),
}


class SeriesDate(NamedTuple):
    """One date of a series. `value` is its ISO date in the series, and `label` the day on which it takes place."""

    label: str
    has_meeting: bool
    value: str


def format_days(days: Sequence[str]) -> str:
    """Format the ISO dates or the weekdays of a poll, such as `Tue 8 Jan or Wed 9 Jan`."""
    if days[0] in week.DAYS:
        return join_words([format_weekday(day) for day in days], gettext("or"))
    dates = [date.fromisoformat(day) for day in days]
    if len(dates) <= MAX_ITEMS_SHOWN:
        return join_words([format_day(day).replace(",", "") for day in dates], gettext("or"))
    return gettext("%(count)s days from %(first)s to %(last)s") % {
        "count": len(dates),
        "first": format_day(dates[0]),
        "last": format_day(dates[-1]),
    }


def format_truncated_list(items: Sequence[str]) -> str:
    """Join the first items of a list and count the rest, such as `Ann, Ben, Cleo, Dan and 2 more`."""
    hidden_count = len(items) - MAX_ITEMS_SHOWN
    if hidden_count <= 0:
        return join_words(items)
    return join_words([*items[:MAX_ITEMS_SHOWN], gettext("%(count)s more") % {"count": hidden_count}])


def format_schedule(event: Event, tz: ZoneInfo, now: datetime) -> str:
    """Return the scheduled time, such as `Tue 8 Jan, 12:00 to 13:00, then every week until Tue 26 Mar`, or "".

    It begins with the next meeting. If that is a moved date, the rule of the other dates follows.
    """
    meeting, regular = event.next_meeting(now), event.regular
    time = format_slot(meeting, tz) if meeting else ""
    if regular.series is None:
        return time
    if meeting != regular.next_meeting(now):
        if not regular.upcoming_meetings(now):
            return time
        schedule = format_schedule(regular, tz, now)
        return gettext("%(time)s, regular dates from %(schedule)s") % {"time": time, "schedule": schedule}
    last_start, _ = regular.meetings[-1]
    return format_series(time, regular.series.repeat, to_local(last_start, tz))


def format_series(time: str, repeat: str, last_day: date) -> str:
    """Return the formatted `time` of a meeting, followed by how it repeats."""
    return gettext(_SERIES_FORMATS[repeat]) % {"time": time, "day": format_day(last_day)}


def get_upcoming_dates(event: Event, tz: ZoneInfo, now: datetime) -> list[SeriesDate]:
    """Return the upcoming dates of a scheduled event in the order of their times, including skipped ones."""
    meetings = event.meetings_by_date
    return [
        SeriesDate(format_day(to_local(start, tz)), day in meetings, day.isoformat())
        for day, (start, end) in sorted(event.slots_by_date.items(), key=itemgetter(1))
        if from_epoch_minutes(end) > now
    ]


def format_series_exceptions(event: Event, tz: ZoneInfo, now: datetime, omitted: Collection[str] = ()) -> list[str]:
    """Return a line for the skipped dates, and one for each date that was moved or has another local time in `tz`.

    `omitted` has the ISO dates that the reader sees anyway. The lines do not say that those are skipped or moved.
    """
    lines = []
    moved_starts = {day: moved.slot[0] for day, moved in event.moved_dates.items()}
    dates = {
        date.fromisoformat(day.value): day for day in get_upcoming_dates(event, tz, now) if day.value not in omitted
    }
    skipped = [each.label for day, each in dates.items() if not each.has_meeting and day not in moved_starts]
    taken = {format_day(to_local(start, tz)) for start in moved_starts.values()}  # another date has moved to that day
    if canceled := [label for label in skipped if label not in taken]:
        lines.append(gettext("No meeting on %(days)s") % {"days": format_truncated_list(canceled)})
    lines += [format_move(event, day, tz) for day in dates if day in moved_starts]
    for previous, meeting in pairwise(event.regular.upcoming_meetings(now)):
        is_same_time = to_local(previous[0], tz).time() == to_local(meeting[0], tz).time()
        if not is_same_time and not event.all_day_date(meeting):
            lines.append(gettext("From %(time)s") % {"time": format_slot(meeting, tz)})
    return lines


def format_move(event: Event, day: date, tz: ZoneInfo) -> str:
    """Return where a moved date has gone, such as `Mon 14 Jan has moved to Tue 15 Jan, 09:00`."""
    old_start, _ = event.all_occurrences[day]
    old, new = to_local(old_start, tz), to_local(event.moved_dates[day].slot[0], tz)
    return gettext("%(day)s has moved to %(time)s") % {"day": format_day(old), "time": format_other_time(new, old)}


def format_other_time(value: datetime, known: datetime) -> str:
    """Return a time, and its date unless that is the date of a time that the reader already knows."""
    return format_time_of_day(value) if value.date() == known.date() else format_day_and_time(value)


def format_time_with_zone(minute: int, tz: ZoneInfo) -> str:
    """Return a time such as `Tue 8 Jan, 12:00 (Europe/Berlin time)`."""
    return gettext("%(time)s (%(zone)s time)") % {"time": format_day_and_time(to_local(minute, tz)), "zone": tz.key}


def format_absences(aggregate: EventAggregate, tz: ZoneInfo, now: datetime) -> list[str]:
    """Return a line for each upcoming meeting that someone declined, such as `Without Ben and Cleo: Tue 15 Jan`."""
    absences = {
        participant.name: {day.isoformat() for day in participant.absences}
        for participant in aggregate.participants.values()
        if participant.absences
    }
    if not absences:
        return []
    lines = []
    for day in get_upcoming_dates(aggregate.event, tz, now):
        names = [name for name, declined_dates in absences.items() if day.value in declined_dates]
        if names and day.has_meeting:
            lines.append(gettext("Without %(names)s: %(dates)s") % {"names": join_words(names), "dates": day.label})
    return lines


def format_day_hours(quarters: int) -> str:
    """Return a bitmask of quarters as text, such as `09:00 to 12:00, 14:00 to 15:30`. It is "" for no hours."""
    template = gettext("%(start)s to %(end)s")
    return ", ".join(
        template % {"start": week.format_time(start), "end": week.format_time(end)}
        for start, end in week.day_to_ranges(quarters)
    )


def format_slot_value(slot: Slot) -> str:
    """Return a slot as the value of a form field: `START/END`."""
    return "/".join(from_epoch_minutes(minute).isoformat() for minute in slot)


def format_meetings_value(occurrences: Mapping[date, Slot], meetings: Collection[Slot]) -> str:
    """Return some of an event's occurrences as the value of a form field: the first slot, then the skipped dates."""
    if not meetings:
        return ""
    skipped = [day.isoformat() for day, slot in occurrences.items() if slot not in meetings]
    return "/".join([format_slot_value(min(meetings)), *skipped])


def format_next_meeting(event: Event, now: datetime) -> dict[str, str] | None:
    """Return the next meeting that is not moved, which a client can send back as the start of the same series."""
    meeting = event.regular.next_meeting(now)
    return format_api_slot(meeting, event.tz) if meeting else None


def format_api_slot(slot: Slot, tz: ZoneInfo) -> dict[str, str]:
    """Return the `start` and `end` in RFC 3339."""
    start, end = slot
    return {"start": format_rfc3339(start, tz), "end": format_rfc3339(end, tz)}


def format_utc(value: datetime) -> str:
    """Return a time in RFC 3339, in UTC and without fractions of a second."""
    return value.astimezone(UTC).isoformat(timespec="seconds").replace("+00:00", "Z")
