"""The criteria for a meeting, and the suggestions that match them. Times are minutes since 1970 in UTC.

A meeting is a `Segment`: its start, its end, and the set of attendees who are available throughout.
"""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from datetime import date
from typing import Literal, NamedTuple, get_args
from zoneinfo import ZoneInfo

from common.domain.group import EmptyReason, Segment
from common.scheduling.models import CommonTime, EventDetails

Preference = Literal["first", "last", "random", "best"]
PREFERENCES: tuple[Preference, ...] = get_args(Preference)

DEFAULT_DURATION = 60


@dataclass(frozen=True)
class RequestedCriteria:
    """The kind of meeting that a request asks for.

    Attributes:
        duration: The length of the meeting in minutes. None means that the event decides.
        step: Minutes between possible start times.
        prefer: The order of the suggestions.
        limit: The maximum number of suggestions.
        seed: The seed for `prefer="random"`.
        may_run_over: Whether a meeting that starts within the window may end after it.
        align: A divisor of 60. Start times are multiples of it in the window's time zone.
        as_ranges: Whether a suggestion is the whole range of time in which the same attendees can meet. The API
            calls this `stretches`.
        repeat: The recurrence, if a suggestion is a series of meetings.
        first_meeting: Suggest only the series that has a meeting at this time.
    """

    duration: int | None = DEFAULT_DURATION
    step: int = 60
    prefer: Preference = "first"
    limit: int = 1
    seed: int = 0
    may_run_over: bool = False
    align: int | None = None
    as_ranges: bool = False
    repeat: str | None = None
    first_meeting: int | None = None

    @property
    def run_over(self) -> int:
        """How many minutes of common time are needed after the end of the window."""
        return self.duration if self.may_run_over and self.duration is not None else 0

    def resolve(self, event: EventDetails | None) -> Criteria:
        """Return the criteria with the defaults of the query's event, if it has one."""
        default_duration = event.duration if event else DEFAULT_DURATION
        duration = default_duration if self.duration is None else self.duration
        is_all_day = event is not None and event.is_all_day(duration)
        return Criteria(**{**vars(self), "duration": duration, "is_all_day": is_all_day})


@dataclass(frozen=True)
class Criteria(RequestedCriteria):
    """Criteria whose duration is final.

    With `is_all_day`, a meeting is a whole date in the window's time zone, even if that date has 23 or 25 hours.
    """

    duration: int = DEFAULT_DURATION
    is_all_day: bool = False


class SeriesSuggestion(NamedTuple):
    """Recurring meetings at the same local time.

    Attributes:
        skipped: The occurrences that are left out because too few attendees are available.
        slack: With `as_ranges`, how many minutes later all meetings could start, and suit the attendees as well.
    """

    meetings: list[Segment]
    skipped: list[Segment]
    slack: int = 0


@dataclass(frozen=True, slots=True)
class SeriesSummary:
    """The attendance of a series. Dates are in the window's time zone.

    Attributes:
        first_meeting: Its end includes the slack. Of the pools, it has only the members who can attend every meeting.
        until: The date of the last occurrence, even if that is skipped.
        complete_count: How many meetings all required attendees can attend.
        has_optional_absences: Whether an optional attendee misses a meeting.
        absences_count: The sum of all attendees' absences.
        absences: The dates that each attendee misses, by email. Empty with names=false.
        skipped_absences: The same for the skipped dates.
        local_times: By time zone of the attendees, the start of the first meeting, and of each meeting whose local
            time differs from the previous one.
    """

    first_meeting: Segment
    until: date
    meetings_count: int
    complete_count: int
    skipped: list[date]
    has_optional_absences: bool
    absences_count: int
    absences: Mapping[str, list[date]]
    skipped_absences: Mapping[str, list[date]]
    local_times: Mapping[ZoneInfo, list[int]]

    @property
    def dates_count(self) -> int:
        return self.meetings_count + len(self.skipped)


@dataclass(frozen=True, slots=True)
class Suggestions:
    """Either `meetings` or `series`, in order of preference. If there are none: the reason, and `alternatives`."""

    common_time: CommonTime
    criteria: Criteria
    meetings: Sequence[Segment] = ()
    series: Sequence[SeriesSuggestion] = ()
    empty_reason: EmptyReason | None = None
    alternatives: Sequence[Segment] = ()
