"""Weeks, days and times in requests: as JSON, and as people write them, such as `9am` and `Mon-Fri 9-17`."""

import re
from collections.abc import Callable, Iterable, Sequence
from datetime import UTC, date, datetime
from typing import Any

from django.utils.text import format_lazy
from django.utils.translation import gettext_lazy
from drf_spectacular.types import OpenApiTypes
from drf_spectacular.utils import extend_schema_field
from rest_framework import serializers
from rest_framework.exceptions import ErrorDetail, ValidationError

from common.api.fields import ChoiceField, ListField, described
from common.api.serializers import Errors, StrictSerializer
from common.api.validators import get_order_errors
from common.domain import week
from common.domain.timezones import DAY, EPOCH, MINUTE
from common.domain.week import DAYS
from common.domain.window import FIRST_YEAR, LAST_YEAR, parse_date_or_datetime

MAX_WEEK_INTERVALS = 1000
# The minutes of all valid years, in any time zone.
FIRST_MINUTE, LAST_MINUTE = -2 * DAY // MINUTE, (datetime(LAST_YEAR + 2, 1, 1, tzinfo=UTC) - EPOCH) // MINUTE
TIMES = {week.format_time(quarter): quarter for quarter in range(week.QUARTERS_PER_DAY + 1)}
MIDNIGHT = week.format_time(week.QUARTERS_PER_DAY)
FOR_A_NIGHT = f"For a night, send two intervals: until {MIDNIGHT}, and from 00:00 on the next day."
GRID_HELP = (
    f"{len(week.DAYS)} rows, Monday first, of {week.HOURS_PER_DAY} hours: 1 if the whole hour is available, else 0."
)
# No fixed length: generators for TypeScript would turn the array into a tuple.
_ROW = {"type": "array", "items": {"type": "integer", "minimum": 0, "maximum": 1}}
_CLOCK = r"(\d{1,2})(?:(?:[:.]|\s*(?:h|uhr)\s*)(\d\d)(?::00)?)?(?:\s*(?:h|uhr)\b)?\s*(?:([ap])\.?m\.?)?"
_TIME = re.compile(_CLOCK, re.ASCII | re.IGNORECASE)
_DASH = re.compile(r"\s*(?:[-\u2010-\u2015\u2212]|\b(?:to|until|bis|à|hasta|a(?=\s+\d))\b)\s*")
_SEPARATOR = re.compile(r"[,;&\n]|\b(?:and|und|et|y|from|von|de)\b")
_DAYS = r"([a-z]+)\.?(?:-([a-z]+)\.?)?:?"
_PART = re.compile(rf"(?:{_DAYS})?\s*(?:{_CLOCK}-{_CLOCK})?", re.ASCII)


def normal_time(text: str) -> str:
    """Return `9:00`, `9.00` and `9am` as `09:00`, and any other text unchanged."""
    found = _TIME.fullmatch(text.strip())
    if found is None or not (found[2] or found[3]):  # a bare 9 may be minutes
        return text
    return _write(*found.groups()) or text


def parse_ranges(text: str, days: Sequence[str] = ()) -> list[dict[str, str]]:
    """Return `day`, `start` and `end` of each range in a text such as `Mon-Fri 9-12, 13:00-17:00; sat 9am-12pm`.

    `days` are those of ranges before the first day. The serializers check that times are quarters of an hour. Raise
    ValueError with a message for people.
    """
    ranges = []
    days = list(days)
    needs_times = False
    part = ""
    for part in filter(None, map(str.strip, _SEPARATOR.split(_DASH.sub("-", text.lower())))):
        unreadable = ValueError(f"Cannot read {part!r}. Write a range such as 09:00 to 12:00.")
        found = _PART.fullmatch(part)
        if found is None:
            raise unreadable
        first, last, *clock = found.groups()
        if first:
            days = (days if needs_times else []) + _list_days(first, last or first)
            needs_times = True
        if clock[0]:
            start, end = _write(*clock[:3]), _write(*clock[3:])
            if not (days and start and end) or bool(clock[2]) != bool(clock[5]):  # 8-10pm may begin in the morning
                raise unreadable
            end = MIDNIGHT if end == "00:00" else end
            if end <= start:  # 9-5 may be an afternoon or a night
                raise ValueError(f"{part!r} ends before it starts. Write 17:00 or 5pm, and a night as two ranges.")
            ranges += [{"day": day, "start": start, "end": end} for day in days]
            needs_times = False
    if needs_times:
        raise ValueError(f"{part!r} has no times.")
    return ranges


def parse_times(text: str) -> list[dict[str, str]]:
    """Return `start` and `end` of each range in a text such as `9-12 and 2pm to 3:30pm`. Raise ValueError."""
    ranges = parse_ranges(text, [""])
    if any(each.pop("day") for each in ranges):
        raise ValueError("These times are for the dates above, so leave out the days of the week.")
    return ranges


def _write(hour: str, minute: str | None, half: str | None) -> str:
    """Return a time as HH:MM, or nothing if the hour does not go with am or pm."""
    number = int(hour)
    if half:
        if not 1 <= number <= 12:
            return ""
        number = number % 12 + (12 if half.lower() == "p" else 0)
    return f"{number:02d}:{minute or '00'}"


def _list_days(first: str, last: str) -> list[str]:
    """Return the days from one to another. Each may be cut after two letters or more. Raise ValueError."""
    numbers = []
    for word in (first, last):
        matching = [number for number, day in enumerate(DAYS) if day.startswith(word.removesuffix("s"))]
        if len(word) < 2 or len(matching) != 1:
            raise ValueError(f"{word!r} is no day.")
        numbers += matching
    start, end = numbers
    return [DAYS[number % len(DAYS)] for number in range(start, end + 1 if end >= start else end + 1 + len(DAYS))]


@extend_schema_field({"type": "array", "items": _ROW})
class GridField(serializers.ListField):
    """A week as 7 rows of 24 hours. One function reads it: 168 fields would take ten times as long."""

    code = "invalid_grid"
    find_faults: Callable[[Any], Iterable[tuple[str, str]]] = staticmethod(week.get_grid_errors)
    read: Callable[[Any], int] = staticmethod(week.from_grid)

    def run_validation(self, data: Any = serializers.empty) -> Any:
        if data is serializers.empty:
            return super().run_validation(data)
        faults: Errors = {}
        for place, message in self.find_faults(data):
            faults.setdefault(place or "non_field_errors", []).append(ErrorDetail(message, code=self.code))
        if faults:
            raise ValidationError(faults)
        return self.read(data)


@extend_schema_field(_ROW)
class RowField(GridField):
    """A day as 24 hours."""

    code = "invalid_row"
    find_faults = staticmethod(week.get_row_errors)
    read = staticmethod(lambda row: week.from_grid([row]))


class ClockField(serializers.CharField):
    """A time of day in quarters of an hour. The value is the number of the quarter, 0 to 96."""

    default_error_messages = {
        "invalid_time": gettext_lazy("Write a quarter of an hour between 00:00 and 24:00, such as 08:30.")
    }

    def to_internal_value(self, data: Any) -> int:  # type: ignore[override]
        quarter = TIMES.get(normal_time(data)) if isinstance(data, str) else None
        if quarter is None:
            self.fail("invalid_time")
        return quarter


@extend_schema_field({"type": "string", "pattern": "^([01][0-9]|2[0-3]):(00|15|30|45)$"})
class StartField(ClockField):
    """The start of an interval."""


@extend_schema_field({"type": "string", "pattern": "^(([01][0-9]|2[0-3]):(00|15|30|45)|24:00)$"})
class EndField(ClockField):
    """The end of an interval, which may be 24:00."""


@extend_schema_field(OpenApiTypes.DATE)
class DateField(serializers.CharField):
    """A date as in RFC 3339."""

    default_error_messages = {
        "invalid_date": format_lazy(
            gettext_lazy("Write a date that exists, such as 2026-12-24, between {first} and {last}."),
            first=FIRST_YEAR,
            last=LAST_YEAR,
        )
    }

    def to_internal_value(self, data: Any) -> date:  # type: ignore[override]
        try:
            day = parse_date_or_datetime(data) if isinstance(data, str) else None
        except ValueError:
            day = None
        if day is None or isinstance(day, datetime) or day.year > LAST_YEAR:
            self.fail("invalid_date")
        return day


class IntervalSerializer(StrictSerializer):
    """Available from `start` to `end` on one day of each week."""

    day = ChoiceField(choices=week.DAYS)
    start = StartField(help_text="Local time, in quarters of an hour.")
    end = EndField(help_text="Exclusive, and later than `start`. 24:00 ends a day.")

    def cross_check(self, values: dict[str, Any], errors: Errors) -> Errors:
        return get_order_errors(values, hint=FOR_A_NIGHT)


class IntervalsField(ListField):
    """Intervals of a week, in any order, overlapping or not. The value is the week as one integer."""

    child = IntervalSerializer()

    def to_internal_value(self, data: Any) -> int:  # type: ignore[override]
        return week.from_intervals(
            week.DayInterval(week.DAYS.index(interval["day"]), interval["start"], interval["end"])
            for interval in super().to_internal_value(data)
        )


HexWeekField = described({"type": "string", "pattern": "^([0-9a-f]{42}|[0-9a-f]{168})$"})
HexDayField = described({"type": "string", "pattern": "^([0-9a-f]{6}|[0-9a-f]{24})$"})


class FreeTimeSerializer(StrictSerializer):
    """Free time, as exactly one of the two `alternatives`. The validated values have it as `free`."""

    def cross_check(self, values: dict[str, Any], errors: Errors) -> Errors:
        present = set(self.alternatives) & (values.keys() | errors.keys())
        if len(present) != 1:
            message = f"Give either {' or '.join(self.alternatives)}" + (", not both." if present else ".")
            return {"non_field_errors": [ErrorDetail(message, code="one_of")]}
        values["free"] = values.get(present.pop())
        return {}


class NewAvailabilitySerializer(FreeTimeSerializer):
    """A week, as a grid or as intervals."""

    alternatives = ("grid", "intervals")

    grid = GridField(required=False, help_text=GRID_HELP)
    intervals = IntervalsField(
        required=False, max_length=MAX_WEEK_INTERVALS, help_text="Overlapping and adjacent intervals are merged."
    )
