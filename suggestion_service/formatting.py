"""Suggestions as text, for the page, the management command and calendar files."""

from collections.abc import Mapping, Sequence
from datetime import date
from textwrap import shorten
from zoneinfo import ZoneInfo

from django.utils.translation import gettext, gettext_noop, ngettext

from common.domain.group import Segment
from common.domain.recurrence import FORTNIGHTLY, MONTHLY, WEEKLY, weekday_ordinal
from common.domain.timezones import drop_former_names, format_city, group_timezones
from common.scheduling.formatting import MAX_NAMES_IN_HEADING, format_attendees, join_names, to_datetime
from common.web.formatting import format_date, format_time_of_day, format_weekday
from suggestion_service.models import SeriesSummary, Suggestions

MAX_DATES_SHOWN = 6
MAX_TITLE_LENGTH = 200

_SCHEDULES = {
    WEEKLY: gettext_noop("%(day)ss, %(start)s to %(end)s"),
    FORTNIGHTLY: gettext_noop("Every second %(day)s, %(start)s to %(end)s"),
    MONTHLY: gettext_noop("The %(number)s %(day)s of each month, %(start)s to %(end)s"),
}
_ORDINALS = (
    gettext_noop("first"),
    gettext_noop("second"),
    gettext_noop("third"),
    gettext_noop("fourth"),
    gettext_noop("fifth"),
)


def format_title(names: Sequence[str]) -> str:
    """Return a title such as `Meeting with Ben, Cleo and Dan`."""
    if len(names) > MAX_NAMES_IN_HEADING:
        listed = MAX_NAMES_IN_HEADING - 1
        names = [*names[:listed], gettext("%(count)s others") % {"count": len(names) - listed}]
    title = gettext("Meeting with %(people)s") % {"people": join_names(names)}
    return shorten(title, MAX_TITLE_LENGTH, placeholder=" …")


def format_alternative(alternative: Segment, suggestions: Suggestions, names: Mapping[str, str]) -> str:
    """Return how an alternative differs from the request, such as `Without Fay` or `For 30 minutes`.

    `names` has display names by email. Other attendees are shown by email.
    """
    query, index = suggestions.common_time.query, suggestions.common_time.attendee_index
    minutes = alternative.end - alternative.start
    if minutes < suggestions.criteria.duration:
        return ngettext("For %(count)s minute", "For %(count)s minutes", minutes) % {"count": minutes}
    if not query.include_names:
        return gettext("With %(count)s people") % {"count": alternative.present.bit_count()}
    missing = index.to_emails(index.to_bitmask(query.attendees) & ~alternative.present)
    return gettext("Without %(people)s") % {"people": format_attendees(missing, names)}


def format_series_schedule(series: SeriesSummary, repeat: str, tz: ZoneInfo) -> str:
    """Return the days and times of a series, such as `Every second Tuesday, 15:00 to 16:00`."""
    start = to_datetime(series.first_meeting.start, tz)
    end = to_datetime(series.first_meeting.end, tz)
    return gettext(_SCHEDULES[repeat]) % {
        "day": format_weekday(f"{start:%A}"),
        "start": format_time_of_day(start),
        "end": format_time_of_day(end),
        "number": gettext(_ORDINALS[weekday_ordinal(start) - 1]),
    }


def format_series_attendance(series: SeriesSummary) -> str:
    if not series.complete_count:
        return gettext("Someone is missing each time.")
    if series.complete_count == series.dates_count:
        if series.has_optional_absences:
            return gettext("Everyone who must come is free each time.")
        return gettext("Everyone can come each time.")
    counts = {"complete": series.complete_count, "count": series.dates_count}
    if series.has_optional_absences:
        return gettext("Everyone who must come is free on %(complete)s of %(count)s dates.") % counts
    return gettext("Everyone can come on %(complete)s of %(count)s dates.") % counts


def format_local_times(series: SeriesSummary, query_tz: ZoneInfo) -> list[str]:
    """Return the times of a series in the attendees' cities, such as `New York 09:00, from 12 Mar 10:00`.

    Cities with the same rules share a line. The time zone of the query needs none, unless it has several cities.
    """
    zones = {tz.key: tz for tz in series.local_times}
    lines = []
    for group in group_timezones([*zones, query_tz.key]):
        cities = [format_city(name) for name in drop_former_names(group)]
        if query_tz.key in group and len(cities) == 1:
            continue
        tz = next(zones[name] for name in group if name in zones)
        first, *changes = (to_datetime(start, tz) for start in series.local_times[tz])
        parts = [f"{', '.join(cities)} {format_time_of_day(first)}"]
        for change in changes:
            values = {"day": format_date(change), "time": format_time_of_day(change)}
            parts.append(gettext("from %(day)s %(time)s") % values)
        lines.append(", ".join(parts))
    return lines


def format_dates(days: Sequence[date]) -> str:
    """Return the first few dates, and how many more there are."""
    text = ", ".join(format_date(day) for day in days[:MAX_DATES_SHOWN])
    if len(days) > MAX_DATES_SHOWN:
        text += " " + gettext("and %(count)s more") % {"count": len(days) - MAX_DATES_SHOWN}
    return text
