"""Suggestions as JSON, and parts of it in words, for the page and the command."""

from collections.abc import Iterable, Mapping, Sequence
from datetime import date, datetime
from itertools import pairwise
from typing import Any
from zoneinfo import ZoneInfo

from django.utils.translation import gettext, gettext_noop, ngettext

from common.domain.group import AttendeeIndex, Segment
from common.domain.recurrence import FORTNIGHTLY, MONTHLY, WEEKLY, weekday_ordinal
from common.domain.timezones import MINUTE, format_rfc3339
from common.scheduling.formatting import join_names, name_people
from common.scheduling.models import SettledQuestion
from common.web.formatting import format_date, format_time_of_day, format_weekday
from common.web.i18n import BRITISH
from suggestion_service.domain.series import FoundSeries
from suggestion_service.services import Suggestions

MOST_DATES = 6  # in one sentence
_SERIES = {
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


def represent_suggestions(suggestions: Suggestions) -> dict[str, Any]:
    question, people, criteria = suggestions.group.question, suggestions.group.people, suggestions.criteria

    def represent(meetings: Iterable[Segment]) -> list[dict[str, Any]]:
        return [
            question.represent_interval(start, end) | question.represent_attendance(people, present)
            for start, end, present in meetings
        ]

    answer = question.represent() | {"duration": criteria.duration, "prefer": criteria.prefer}
    answer |= {name: value for name in ("align", "stretches", "repeat") if (value := getattr(criteria, name))}
    if criteria.prefer == "random":
        answer["seed"] = criteria.seed
    series = [_represent_series(suggestions, series) for series in suggestions.series]
    answer["suggestions"] = series or represent(suggestions.meetings)
    if suggestions.empty_reason:
        answer["alternatives"] = represent(suggestions.alternatives)
    return answer | question.represent_reason(people, suggestions.empty_reason, suggestions.group.calendars)


def _represent_series(suggestions: Suggestions, series: FoundSeries) -> dict[str, Any]:
    """Return the first meeting of a series, how many there are, and who misses which."""
    question, people, meetings = suggestions.group.question, suggestions.group.people, series.meetings
    required = people.bits(question.attendees)
    missing = {_date(question, meeting): people.everyone & ~meeting.present for meeting in meetings}
    named = {"absences": meetings, "skipped_absences": series.skipped} if question.names else {}
    return {
        **question.represent_interval(meetings[0].start, meetings[0].end + series.later),
        **question.represent_attendance(people, series.limit(meetings[0].present, question.find_pools(people))),
        "until": max(_date(question, meeting) for meeting in [*meetings, *series.skipped]),
        "meetings_count": len(meetings),
        "complete_count": sum(not absent & required for absent in missing.values()),
        "skipped": [_date(question, meeting) for meeting in series.skipped],
        "absences_count": sum(map(int.bit_count, missing.values())),
        **{name: _list_absences(question, people, each) for name, each in named.items()},
        "local_times": {zone.key: _list_local_times(meetings, zone) for zone in suggestions.group.zones},
    }


def _list_absences(
    question: SettledQuestion, people: AttendeeIndex, meetings: Sequence[Segment]
) -> dict[str, list[str]]:
    """Return the dates of the meetings that each person misses, by email."""
    absences: dict[str, list[str]] = {}
    for meeting in meetings:
        for name in people.names(people.everyone & ~meeting.present):
            absences.setdefault(name, []).append(_date(question, meeting))
    return dict(sorted(absences.items()))


def _date(question: SettledQuestion, meeting: Segment) -> str:
    return format_rfc3339(meeting.start, question.window.zone)[:10]


def _list_local_times(meetings: Iterable[Segment], zone: ZoneInfo) -> list[str]:
    """Return the start of the first meeting in the zone, and of each one from which on the clock shows another time."""
    starts = [format_rfc3339(meeting.start, zone) for meeting in meetings]
    return [after for before, after in pairwise(["", *starts]) if before[11:16] != after[11:16]]


def describe_alternative(answer: Mapping[str, Any], alternative: Mapping[str, Any], names: Mapping[str, str]) -> str:
    """Say how an alternative differs from the request, such as `Without Fay` or `For 30 minutes`.

    `names` maps emails to names, as far as they are known.
    """
    start, end = (datetime.fromisoformat(alternative[side]) for side in ("start", "end"))
    minutes = (end - start) // MINUTE
    if minutes < answer["duration"]:
        return ngettext("For %(count)s minute", "For %(count)s minutes", minutes) % {"count": minutes}
    if "missing" not in alternative:
        return gettext("With %(count)s people") % {"count": alternative["available_count"]}
    missing = [email for email in alternative["missing"] if email in answer["attendees"]]
    return gettext("Without %(people)s") % {"people": join_names([*name_people(missing, names).values()])}


def name_series(repeat: str, series: Mapping[str, Any], language: str = BRITISH) -> str:
    """Return the days and times of a series, such as `Every second Tuesday, 15:00 to 16:00`."""
    start, end = (datetime.fromisoformat(series[side]) for side in ("start", "end"))
    values = {
        "day": format_weekday(f"{start:%A}"),
        "start": format_time_of_day(start, language),
        "end": format_time_of_day(end, language),
        "number": gettext(_ORDINALS[weekday_ordinal(start) - 1]),
    }
    return gettext(_SERIES[repeat]) % values


def describe_attendance(series: Mapping[str, Any]) -> str:
    count, complete = series["meetings_count"], series["complete_count"]
    if not complete:
        return gettext("Someone is missing each time.")
    if complete == count:
        return gettext("Everyone can come each time.")
    return gettext("Everyone can come %(complete)s of %(count)s times.") % {"complete": complete, "count": count}


def describe_clocks(timezone: str, series: Mapping[str, Any], language: str = BRITISH) -> list[str]:
    """Return the local times in other time zones, such as `New York 09:00, from 12 Mar 10:00`."""
    found = []
    for zone, moments in series["local_times"].items():
        first, *changes = map(datetime.fromisoformat, moments)
        if zone != timezone:
            later = (
                gettext("from %(day)s %(time)s")
                % {"day": format_date(moment, language), "time": format_time_of_day(moment, language)}
                for moment in changes
            )
            place = zone.rpartition("/")[2].replace("_", " ")
            found.append(", ".join([f"{place} {format_time_of_day(first, language)}", *later]))
    return found


def join_dates(dates: Sequence[str]) -> str:
    """Return some dates in words, and how many more there are."""
    shown = [format_date(date.fromisoformat(day)) for day in dates[:MOST_DATES]]
    more = len(dates) - len(shown)
    return ", ".join(shown) + (" " + gettext("and %(count)s more") % {"count": more} if more else "")
