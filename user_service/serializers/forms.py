"""Serializers for the HTML forms of the browsable API, in which weekly availability is a line of text."""

from collections.abc import Iterable, Mapping
from itertools import groupby
from typing import Any

from rest_framework.exceptions import ValidationError

from common.api.exceptions import flatten_errors
from common.api.parsers import FormTextField
from common.api.serializers import StrictSerializer
from common.domain.week import DAYS
from user_service.models import MAX_WEEK_INTERVALS
from user_service.serializers.availability import WeekIntervalsField
from user_service.serializers.users import UserCreateSerializer
from user_service.timeparse import parse_ranges

MAX_WEEK_TEXT_LENGTH = 5000  # the most detailed week has about 4,400 characters
_EXAMPLE = "Mon-Fri 9-17; Sat 10:00-12:30"


class IntervalsTextField(FormTextField):
    """The intervals of a week in the format of the CSV import. The internal value is the week's bitmask."""

    def __init__(self, **kwargs: Any) -> None:
        help_text = f"Days and times in the user's time zone, such as `{_EXAMPLE}`. Empty means never available."
        super().__init__(label="Availability", help_text=help_text, **kwargs)

    def to_internal_value(self, data: Any) -> int:
        intervals = _parse_intervals(data)
        try:
            bitmask: int = WeekIntervalsField(max_length=MAX_WEEK_INTERVALS).run_validation(intervals)
        except ValidationError as exc:
            # A range has the same error on each of its days.
            messages = dict.fromkeys(error["message"] for error in flatten_errors(exc.detail))
            raise ValidationError(list(messages)) from None
        return bitmask

    def to_json(self, text: str) -> Any:
        return _parse_intervals(text)

    def get_warnings(self, text: str) -> list[str]:
        warnings: list[str] = []
        parse_ranges(text, warn=warnings.append)
        return warnings

    def to_representation(self, value: Iterable[Mapping[str, str]]) -> str:
        """Format the `intervals` of a response. Consecutive days with the same times become a range of days."""
        times_by_day: dict[str, list[str]] = {day: [] for day in DAYS}
        for interval in value:
            times_by_day[interval["day"]].append(f"{interval['start']}-{interval['end']}")
        parts = []
        for times, days in groupby(DAYS, key=times_by_day.__getitem__):
            first, *others = (day[:3].title() for day in days)
            day_range = f"{first}-{others[-1]}" if others else first
            if times:
                parts.append(f"{day_range} {', '.join(times)}")
        return "; ".join(parts)


class AvailabilityTextField(IntervalsTextField):
    """The same text, in place of the object that contains the intervals."""

    def to_json(self, text: str) -> Any:
        return {"intervals": super().to_json(text)}


def _parse_intervals(text: object) -> list[dict[str, str]]:
    if not isinstance(text, str) or len(text) > MAX_WEEK_TEXT_LENGTH:
        raise ValidationError(f"Enter a text of at most {MAX_WEEK_TEXT_LENGTH} characters.")
    try:
        return parse_ranges(text)
    except ValueError as exc:
        raise ValidationError(f"{exc} Use a format such as: {_EXAMPLE}") from None


class UserFormSerializer(UserCreateSerializer):
    """A new user."""

    availability = AvailabilityTextField(source="availability.free", required=False)  # type: ignore[assignment]


class AvailabilityFormSerializer(StrictSerializer):
    """Weekly availability. As in `AvailabilityInputSerializer`, `validated_data["free"]` is the bitmask."""

    intervals = IntervalsTextField()

    def validate(self, attrs: dict[str, Any]) -> dict[str, Any]:
        return {"free": attrs["intervals"]}
