"""Summarize the attendance of a suggested series."""

from collections.abc import Iterable
from datetime import date, datetime
from functools import reduce
from operator import and_, or_
from zoneinfo import ZoneInfo

from common.domain.group import AttendeeIndex, Segment
from common.domain.timezones import format_rfc3339
from common.scheduling.models import CommonTime
from suggestion_service.models import SeriesSuggestion, SeriesSummary


def summarize_series(series: SeriesSuggestion, common_time: CommonTime) -> SeriesSummary:
    query, index, meetings = common_time.query, common_time.attendee_index, series.meetings
    tz = query.window.tz
    required, optional = index.to_bitmask(query.attendees), index.to_bitmask(query.optional_attendees)
    absent_sets = [index.everyone & ~meeting.present for meeting in meetings]
    first = meetings[0]
    return SeriesSummary(
        first_meeting=Segment(
            first.start, first.end + series.slack, first.present & get_series_attendees(series, common_time)
        ),
        until=max(_get_date(occurrence, tz) for occurrence in [*meetings, *series.skipped]),
        meetings_count=len(meetings),
        complete_count=sum(not absent & required for absent in absent_sets),
        skipped=[_get_date(occurrence, tz) for occurrence in series.skipped],
        has_optional_absences=any(absent & optional for absent in absent_sets),
        absences_count=sum(absent.bit_count() for absent in absent_sets),
        absences=_list_absences(meetings, index, tz) if query.include_names else {},
        skipped_absences=_list_absences(series.skipped, index, tz) if query.include_names else {},
        local_times={
            attendee_tz: _list_time_changes(meetings, attendee_tz) for attendee_tz in common_time.attendees_by_tz
        },
    )


def get_series_attendees(series: SeriesSuggestion, common_time: CommonTime) -> int:
    """Return those who can attend any meeting, except the members of pools who cannot attend every meeting."""
    present = [meeting.present for meeting in series.meetings]
    pool_members = common_time.attendee_index.to_bitmask(common_time.query.pool_attendees)
    return reduce(and_, present) | (reduce(or_, present) & ~pool_members)


def _get_date(meeting: Segment, tz: ZoneInfo) -> date:
    """Return the date in the meeting's RFC 3339 `start`. Unlike `to_local`, this uses UTC if an offset has seconds."""
    return datetime.fromisoformat(format_rfc3339(meeting.start, tz)).date()


def _list_absences(meetings: Iterable[Segment], index: AttendeeIndex, tz: ZoneInfo) -> dict[str, list[date]]:
    absences: dict[str, list[date]] = {}
    for meeting in meetings:
        day = _get_date(meeting, tz)
        for email in index.to_emails(index.everyone & ~meeting.present):
            absences.setdefault(email, []).append(day)
    return dict(sorted(absences.items()))


def _list_time_changes(meetings: Iterable[Segment], tz: ZoneInfo) -> list[int]:
    """Return the start of the first meeting, and of each meeting whose local time differs from the previous one."""
    starts = []
    previous_time = None
    for meeting in meetings:
        time_of_day = datetime.fromisoformat(format_rfc3339(meeting.start, tz)).time()
        if time_of_day != previous_time:
            starts.append(meeting.start)
        previous_time = time_of_day
    return starts
