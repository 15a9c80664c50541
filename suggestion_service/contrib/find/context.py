"""The template context for the result of the page "Find a time"."""

import math
from collections.abc import Sequence
from dataclasses import replace
from datetime import date
from typing import Any, NamedTuple

from django.utils.translation import gettext

from common.contrib.pages.summary import MeetingSummary
from common.domain import timezones
from common.domain.group import Segment
from common.domain.recurrence import is_series_date
from common.domain.timezones import format_rfc3339, to_local
from common.domain.window import Window
from common.scheduling.formatting import (
    format_attendees,
    format_blockers,
    format_calendar_notes,
    format_empty_reason,
    get_display_names,
    to_datetime,
)
from common.scheduling.models import CommonTime, ResolvedQuery
from common.web.formatting import (
    format_date,
    format_day,
    format_day_and_time,
    format_duration,
    format_slot,
    format_time_of_day,
)
from suggestion_service import formatting
from suggestion_service.contrib.find import links
from suggestion_service.contrib.find.forms import FindForm
from suggestion_service.domain.series_starts import list_equivalent_series
from suggestion_service.domain.series_summary import summarize_series
from suggestion_service.models import Criteria, SeriesSuggestion, SeriesSummary, Suggestions

# Within this distance of a DST change, times are shown with their UTC offset. It covers the local times that the
# change repeats.
DST_MARGIN_MINUTES = 120
MAX_ABSENTEES_SHOWN = 10


class Visitor(NamedTuple):
    """Who views the page. `email` and `timezone` are empty if they are unknown."""

    email: str
    timezone: str
    is_logged_in: bool

    def can_book(self, attendees: Sequence[str]) -> bool:
        """A logged-in visitor attends every meeting that they book, so they have to be among its free attendees."""
        return not self.is_logged_in or self.email in attendees


class StartOption(NamedTuple):
    """A start that the visitor can select. For a series, `heading` replaces the heading of the suggestion."""

    value: str
    label: str
    is_selected: bool
    heading: str = ""


def build_result_context(form: FindForm, suggestions: Suggestions, visitor: Visitor) -> dict[str, Any]:
    common_time, criteria, reason = suggestions.common_time, suggestions.criteria, suggestions.empty_reason
    query, window, names = common_time.query, common_time.query.window, common_time.names
    title = form.validated_data.get("title") or _build_default_title(common_time, visitor)
    alternatives = suggestions.alternatives
    if form.rescheduled_event_id:  # a booking can only move to a time at which all of its attendees are free
        required = common_time.attendee_index.to_bitmask(query.attendees)
        alternatives = [
            alternative
            for alternative in alternatives
            if (alternative.present & required) == required
            and not _is_current_time(form, suggestions, alternative.start, alternative.end - alternative.start)
        ]
    ranges = [_build_range(form, suggestions, meeting, title, visitor) for meeting in suggestions.meetings]
    series_list = [_build_series(form, suggestions, series, title, visitor) for series in suggestions.series]
    found = ranges or series_list
    return {
        "query": query,
        "criteria": criteria,
        "people": format_attendees(query.attendees, names),
        "attendee_names": list(get_display_names(query.attendees, names).values()),
        "duration": format_duration(criteria.duration),
        "summary": _build_summary(form, query),
        "optional": format_attendees(query.optional_attendees, names),
        "timezone_name": window.tz.key,
        "visitor_timezone": visitor.timezone,
        "period": "" if window.is_empty else _format_period(window),
        "ranges": [item for item in ranges if item["starts"]],
        "series_list": [item for item in series_list if item["starts"]],
        "has_only_current_time": bool(found) and not any(item["starts"] for item in found),
        "reason": format_empty_reason(reason, criteria.align) if reason else "",
        "blockers": format_blockers(common_time, names),
        "alternatives": [
            {
                "difference": formatting.format_alternative(alternative, suggestions, names),
                "start": format_day_and_time(to_local(alternative.start, window.tz)),
                "query_string": links.build_alternative_query_string(form, common_time, alternative),
            }
            for alternative in alternatives
        ],
        "calendar_notes": format_calendar_notes(common_time),
        "has_unread_time": common_time.has_unread_time,
    }


def _format_period(window: Window) -> str:
    """Return the days of a search, such as `Mon 7 Jan – Sun 13 Jan 2030`. Only a part of one day has times."""
    start, end, last = (to_local(minute, window.tz) for minute in (window.start, window.end, window.end - 1))
    last_day = f"{format_day(last)} {last.year}"
    if start.year != last.year:
        return f"{format_day(start)} {start.year} – {last_day}"
    if start.date() != last.date():
        return f"{format_day(start)} – {last_day}"
    if window.get_bounds() == timezones.get_day_bounds(start.date(), window.tz):
        return last_day
    if end.date() != start.date():
        return gettext("%(day)s, from %(time)s") % {"day": last_day, "time": format_time_of_day(start)}
    return f"{last_day}, {format_time_of_day(start)} – {format_time_of_day(end)}"


def _build_summary(form: FindForm, query: ResolvedQuery) -> MeetingSummary | None:
    """Return the booking that is being rescheduled, as the URL describes it."""
    if form.current_slot is None:
        return None
    start, _ = form.current_slot
    tz = query.window.tz
    return MeetingSummary(
        title=form.validated_data.get("title", ""),
        day=to_local(start, tz).date(),
        time=gettext("Currently: %(time)s") % {"time": format_slot(form.current_slot, tz)},
    )


def _build_default_title(common_time: CommonTime, visitor: Visitor) -> str:
    sorted_emails = get_display_names(common_time.query.all_attendees, common_time.names)
    other_names = [common_time.names.get(email, email) for email in sorted_emails if email != visitor.email]
    return formatting.format_title(other_names or ["me"])


def _build_range(
    form: FindForm, suggestions: Suggestions, time_range: Segment, title: str, visitor: Visitor
) -> dict[str, Any]:
    """Return the context for a range of time in which the same attendees can meet.

    The links are for the selected start. A script updates them when the visitor picks another of the `starts`.
    """
    common_time, criteria = suggestions.common_time, suggestions.criteria
    query, tz = common_time.query, common_time.query.window.tz
    start, end, present = time_range
    nearby = (start - DST_MARGIN_MINUTES, start, end, end + DST_MARGIN_MINUTES)
    show_offset = len({to_datetime(minute, tz).utcoffset() for minute in nearby}) > 1
    first_day = to_local(start, tz).date()

    def format_minute(minute: int) -> str:
        time = to_datetime(minute, tz)
        text = format_time_of_day(time) if time.date() == first_day else format_day_and_time(time)
        return f"{text} ({time:%Z})" if show_offset else text  # a range could otherwise go "from 02:00 to 02:00"

    all_starts = range(start, end - criteria.duration + 1, _compute_step(criteria))
    starts, selected_start = _choose_starts(form, suggestions, all_starts, best=start)
    selected_end = selected_start + criteria.duration
    schedule = {"start": format_rfc3339(selected_start, tz), "end": format_rfc3339(selected_end, tz)}
    attendees = common_time.attendee_index.to_emails(present)
    return {
        "day": format_day(first_day),
        "start": format_minute(start),
        "end": format_minute(end),
        "has_spare_time": end - start > criteria.duration,
        "iso_start": format_rfc3339(start, tz),
        "iso_end": format_rfc3339(end, tz),
        "visitor_time": _format_visitor_time(time_range, query, visitor),
        "starts": [
            StartOption(format_rfc3339(minute, tz), format_minute(minute), minute == selected_start)
            for minute in starts
        ],
        "available_count": present.bit_count(),
        "missing": _list_missing(common_time, present),
        # The link repeats the search. Its window is exactly this meeting, so it can never return a different time.
        "calendar_url": links.build_calendar_url(form, query, selected_start, selected_end, title=title),
        "can_book": visitor.can_book(attendees),
        "booking_query_string": links.build_booking_query_string(form, query, attendees, schedule, visitor.email),
        "reschedule_query_string": links.build_reschedule_query_string(form, schedule),
    }


def _compute_step(criteria: Criteria) -> int:
    return math.lcm(criteria.step, criteria.align or 1)


def _is_current_time(form: FindForm, suggestions: Suggestions, start: int, duration: int) -> bool:
    """Return whether the booking that is being moved already has this time. A series has it on each of its dates."""
    if form.current_slot is None:
        return False
    current_start, current_end = form.current_slot
    repeat, tz = suggestions.criteria.repeat, suggestions.common_time.query.window.tz
    if duration != current_end - current_start:
        return False
    if not repeat:
        return start == current_start
    local, current = to_local(start, tz), to_local(current_start, tz)
    return local.time() == current.time() and is_series_date(local.date(), current.date(), repeat)


def _choose_starts(
    form: FindForm, suggestions: Suggestions, starts: Sequence[int], best: int
) -> tuple[Sequence[int], int]:
    """Return the starts to offer, and the selected one.

    When a booking is moved, its current time is not offered, and a start that overlaps it is only selected as a last
    resort.
    """
    if form.current_slot is None:
        return starts, best
    current_start, current_end = form.current_slot
    duration = suggestions.criteria.duration
    offered = [start for start in starts if not _is_current_time(form, suggestions, start, duration)]

    def rank(start: int) -> tuple[bool, bool, int]:
        overlaps = start < current_end and current_start < start + duration
        # The lowest rank wins: no overlap, then not earlier than the best start, then closest to it.
        return overlaps, start < best, abs(start - best)

    return offered, min(offered, key=rank, default=best)


def _format_visitor_time(time_range: Segment, query: ResolvedQuery, visitor: Visitor) -> str:
    """Return the range in the visitor's time zone, or an empty string if that reads the same or is unknown."""
    if not visitor.timezone:
        return ""
    interval = time_range.start, time_range.end
    visitor_time = format_slot(interval, timezones.get_timezone(visitor.timezone))
    return "" if visitor_time == format_slot(interval, query.window.tz) else visitor_time


def _list_missing(common_time: CommonTime, present: int) -> list[str]:
    index, optional_attendees = common_time.attendee_index, common_time.query.optional_attendees
    display_names = get_display_names(index.to_emails(index.everyone & ~present), common_time.names)
    return [
        gettext("%(name)s (optional)") % {"name": name} if email in optional_attendees else name
        for email, name in display_names.items()
    ]


def _build_series(
    form: FindForm, suggestions: Suggestions, best: SeriesSuggestion, title: str, visitor: Visitor
) -> dict[str, Any]:
    """Return the context for the best series of a day, with the other starts that suit the same attendees."""
    common_time, criteria = suggestions.common_time, suggestions.criteria
    query, repeat = common_time.query, criteria.repeat
    assert repeat is not None
    window, tz = query.window, query.window.tz
    equivalents = list_equivalent_series(best, common_time, criteria.duration, _compute_step(criteria))
    series_by_start = {equivalent.meetings[0].start: equivalent for equivalent in equivalents}
    starts, selected_start = _choose_starts(form, suggestions, list(series_by_start), best.meetings[0].start)
    series = summarize_series(series_by_start[selected_start], common_time)

    def build_option(minute: int) -> StartOption:
        shifted = replace(series, first_meeting=series_by_start[minute].meetings[0])
        heading = formatting.format_series_schedule(shifted, repeat, tz)
        label = format_time_of_day(to_datetime(minute, tz))
        return StartOption(format_rfc3339(minute, tz), label, minute == selected_start, heading)

    start = format_rfc3339(series.first_meeting.start, tz)
    schedule = {
        "repeat": repeat,
        "start": start,
        "end": format_rfc3339(series.first_meeting.end, tz),
        "until": series.until.isoformat(),
        "skipped": [day.isoformat() for day in series.skipped],
    }
    # The series is booked for everyone who can attend at least one of its meetings.
    attendees = [email for email in query.all_attendees if len(series.absences.get(email, ())) < series.meetings_count]
    includes_required = set(query.attendees) <= set(attendees)
    absentees = list(get_display_names(series.absences, common_time.names).items())[:MAX_ABSENTEES_SHOWN]
    return {
        "schedule": formatting.format_series_schedule(series, repeat, tz),
        "starts": [build_option(minute) for minute in starts],
        "attendance": formatting.format_series_attendance(series),
        "is_complete": series.complete_count == series.dates_count,
        "absences": [_build_absence(form, query, series, absentee) for absentee in absentees],
        "skipped": _build_date_links(form, query, series.skipped),
        "local_times": formatting.format_local_times(series, tz),
        # `first_meeting` keeps identifying this series even if its rank changes.
        "calendar_url": links.build_calendar_url(
            form, query, window.start, window.end, title=title, first_meeting=start
        ),
        "can_book": visitor.can_book(attendees),
        "booking_query_string": links.build_booking_query_string(form, query, attendees, schedule, visitor.email),
        "reschedule_query_string": links.build_reschedule_query_string(form, schedule) if includes_required else "",
    }


def _build_absence(
    form: FindForm, query: ResolvedQuery, series: SeriesSummary, absentee: tuple[str, str]
) -> dict[str, Any]:
    """Return the dates that an attendee misses. For a required one who misses all, link to a second series instead."""
    email, name = absentee
    days = series.absences[email]
    if len(days) == series.meetings_count and email in query.attendees:
        return {"name": name, "second_series_query_string": links.build_second_series_query_string(form, query, email)}
    omitted_count = max(len(days) - formatting.MAX_DATES_SHOWN, 0)
    return {"name": name, "dates": _build_date_links(form, query, days), "omitted_count": omitted_count}


def _build_date_links(form: FindForm, query: ResolvedQuery, days: Sequence[date]) -> list[tuple[str, str]]:
    """Return the first few dates as text, each with the query string of a search in its week."""
    return [
        (format_date(day), links.build_week_query_string(form, query, day))
        for day in days[: formatting.MAX_DATES_SHOWN]
    ]
