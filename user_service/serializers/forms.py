"""How the forms of the browsable API show hours: as text, in the format of the CSV import. A week can be JSON too."""

from collections.abc import Callable, Iterable, Mapping
from functools import partial
from io import BytesIO
from itertools import groupby
from typing import Any

from rest_framework.exceptions import ParseError
from rest_framework.fields import empty

from common.api.browsable.forms import TextFormat, WholeBody
from common.api.parsers import JSONParser
from common.domain.week import DAYS
from user_service.timeparse import parse_days, parse_ranges, parse_times

MAX_TEXT_LENGTH = 5000  # the most detailed week has about 4,400 characters
_WEEK_EXAMPLE = "Mon-Fri 9-17; Sat 10:00-12:30"
_DAY_EXAMPLE = "9-12, 13:00-17:30"
_WEEKDAYS_EXAMPLE = "Mon-Wed, Fri"
_WEEK_HELP = (
    f"Days and times in the user's time zone, such as `{_WEEK_EXAMPLE}`, or JSON, such as the array `grid` of 7 "
    "days by 24 hours. Empty means never available."
)

Intervals = list[dict[str, str]]


def _parse(parse: Callable[[str], list[Any]], example: str, text: str) -> list[Any]:
    if len(text) > MAX_TEXT_LENGTH:
        raise ValueError(f"Enter a text of at most {MAX_TEXT_LENGTH} characters.")
    try:
        return parse(text)
    except ValueError as exc:
        raise ValueError(f"{exc} Use a format such as: {example}") from None


def _parse_week(text: str) -> WholeBody:
    """Parse days and times, or JSON: a body for `AvailabilityInputSerializer`, or only its intervals or its grid."""
    if not text.lstrip().startswith(("[", "{")):
        return WholeBody(intervals=_parse(parse_ranges, _WEEK_EXAMPLE, text))
    try:
        data = JSONParser().parse(BytesIO(text.encode()))
    except ParseError as exc:
        raise ValueError(exc.detail) from None
    if isinstance(data, dict):
        return WholeBody(data)
    is_grid = data and not isinstance(data[0], dict)
    return WholeBody(grid=data) if is_grid else WholeBody(intervals=data)


def _parse_availability(text: str) -> Any:
    """Omit the availability of a new user if the text is empty, so that it counts as never entered."""
    return dict(_parse_week(text)) if text.strip() else empty


def _parse_weekdays(text: str) -> Any:
    return _parse(parse_days, _WEEKDAYS_EXAMPLE, text) if text.strip() else empty


def _format_day(intervals: Iterable[Mapping[str, str]]) -> str:
    return ", ".join(f"{interval['start']}-{interval['end']}" for interval in intervals)


def format_week(intervals: Intervals) -> str:
    """Return one line for each range of consecutive days with the same times."""
    times_by_day = {day: _format_day(interval for interval in intervals if interval["day"] == day) for day in DAYS}
    lines = []
    for times, days in groupby(DAYS, key=times_by_day.__getitem__):
        first, *others = (day[:3].title() for day in days)
        day_range = f"{first}-{others[-1]}" if others else first
        if times:
            lines.append(f"{day_range} {times}")
    return "\n".join(lines)


WEEK_TEXT = TextFormat("Availability", _WEEK_HELP, _parse_week, format_week, other_fields=("grid",))
AVAILABILITY_TEXT = TextFormat(
    "Availability", _WEEK_HELP, _parse_availability, lambda availability: format_week(availability["intervals"])
)
DAY_TEXT = TextFormat(
    "Hours",
    f"Times in the user's time zone, such as `{_DAY_EXAMPLE}`. Empty or `off` means unavailable all day.",
    partial(_parse, parse_times, _DAY_EXAMPLE),
    _format_day,
)
WEEKDAYS_TEXT = TextFormat(
    "Days", f"Only these weekdays, such as `{_WEEKDAYS_EXAMPLE}`. Default: all of them.", _parse_weekdays, ", ".join
)
