"""The other times of day at which a suggested series could start."""

from common.domain.attendance import attendance_by_start
from common.domain.timezones import DAY_MINUTES, MINUTE, compute_meeting_end, from_local, to_local
from common.scheduling.models import CommonTime
from suggestion_service.models import SeriesSuggestion


def list_equivalent_series(
    series: SeriesSuggestion, common_time: CommonTime, duration: int, step: int
) -> list[SeriesSuggestion]:
    """Return the series on the same dates that the same attendees can attend, including this one, earliest first.

    Their times of day are multiples of `step` minutes apart. Skipped dates stay skipped.
    """
    window = common_time.query.window
    tz = window.tz
    local_starts = [to_local(meeting.start, tz) for meeting in series.meetings]
    minute_of_day = local_starts[0].hour * 60 + local_starts[0].minute

    def get_starts(shift: int) -> list[int]:
        """Return the shifted starts, or none if one of them is outside the window or skipped by a DST change."""
        local_times = [local_start + shift * MINUTE for local_start in local_starts]
        starts = [from_local(local_time, tz) for local_time in local_times]
        exists = [to_local(start, tz) for start in starts] == local_times
        return starts if exists and window.start <= starts[0] and starts[-1] + duration <= window.end else []

    shifts = [minute - minute_of_day for minute in range(minute_of_day % step, DAY_MINUTES, step)]
    candidates = [get_starts(shift) for shift in shifts if shift]
    attendance = attendance_by_start(
        common_time.segments,
        [(start, compute_meeting_end(start, duration, tz)) for starts in candidates for start in starts],
    )
    expected = [meeting.present for meeting in series.meetings]
    equivalents = [series]
    for starts in candidates:
        meetings = [attendance[start] for start in starts]
        if [meeting.present for meeting in meetings] == expected:
            equivalents.append(series._replace(meetings=meetings))
    return sorted(equivalents, key=lambda equivalent: equivalent.meetings[0].start)
