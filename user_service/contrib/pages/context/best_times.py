"""The query behind *Best times* on the page of a poll, for its organizer and its guests alike."""

from collections.abc import Mapping
from dataclasses import dataclass
from datetime import date, datetime
from urllib.parse import urlencode
from zoneinfo import ZoneInfo

from django.utils.translation import gettext

from common.domain.intervals import Interval
from common.domain.timezones import DAY, DAY_MINUTES, MINUTE, format_rfc3339, get_day_bounds, to_epoch_minutes, to_local
from common.domain.window import LAST_YEAR, MAX_SERIES_DAYS
from user_service.contrib.meetings.models import EventAggregate
from user_service.contrib.meetings.services.validation import get_week_horizon_error

_STEP_MINUTES = 15
_SINGLE_SEARCH_DAYS = 28  # the window for a single meeting, if the poll is on weekdays


@dataclass(frozen=True, slots=True)
class BestTimesQuery:
    """The query string for /suggestions. With an `error`, there is no query."""

    query_string: str = ""
    error: str = ""


def build_best_times_query(
    aggregate: EventAggregate, fields: Mapping[str, str], tz: ZoneInfo, now: datetime
) -> BestTimesQuery:
    """Return the query. For a poll on weekdays, `fields` from `build_schedule_fields` give its window in `tz`."""
    event, poll = aggregate.event, aggregate.event.get_poll()
    params: dict[str, str | int] = {
        "event": event.id,
        "timezone": event.timezone,  # whole days and the dates of a series are defined in this time zone
        "prefer": "best",
        "stretches": "true",
        "step": _STEP_MINUTES,
        "align": _STEP_MINUTES,
        "limit": 5,
    }
    if not poll.min_attendees and (poll.weekdays or not event.required_names):
        params["min_attendees"] = 1  # show the best times even if none suits everybody
    if not poll.weekdays:
        return BestTimesQuery(urlencode(params))

    start = _compute_start(fields, tz, now)
    end = start + _SINGLE_SEARCH_DAYS * DAY_MINUTES
    if fields["repeat"]:
        params["repeat"] = fields["repeat"]
        _, end = _parse_day(fields["until"], tz) or (start, start)
    if end <= start:
        return BestTimesQuery(error=gettext("Choose a last date after the start."))
    spare_minutes = (MAX_SERIES_DAYS * DAY - (to_local(end, event.tz) - to_local(start, event.tz))) // MINUTE
    if spare_minutes < 0:
        error = gettext("This series is too long. Choose a last date less than a year after its start.")
        return BestTimesQuery(error=error)

    if error := get_week_horizon_error(aggregate, end, now):
        return BestTimesQuery(error=error)

    # A meeting that starts on the last date is booked, even if it ends after midnight.
    overrun = 0 if event.is_all_day else min(event.duration - 1, spare_minutes)
    params.update(start=format_rfc3339(start, event.tz), end=format_rfc3339(end + overrun, event.tz))
    return BestTimesQuery(urlencode(params))


def _compute_start(fields: Mapping[str, str], tz: ZoneInfo, now: datetime) -> int:
    """Return the start of the date in *Starting on*, unless that has passed.

    If the week of the scheduled meeting starts on that date, the hours before belong to the other week of a fortnight.
    """
    current = to_epoch_minutes(now, round_up=True)
    earliest = current + -current % _STEP_MINUTES
    start, _ = _parse_day(fields["first"], tz) or (earliest, earliest)
    week_start = fields.get("week_start", "")
    if week_start.startswith(f"{fields['first']}T"):
        start = to_epoch_minutes(datetime.fromisoformat(week_start))
    return max(start, earliest)


def _parse_day(text: str, tz: ZoneInfo) -> Interval | None:
    """Return the bounds of the date in a field, or None if it has none. Later years count as the last possible day."""
    try:
        return get_day_bounds(min(date.fromisoformat(text), date(LAST_YEAR, 12, 31)), tz)
    except ValueError, OverflowError:
        return None
