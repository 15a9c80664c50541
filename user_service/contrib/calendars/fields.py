"""Serializer fields for calendars and busy times."""

from datetime import date, datetime
from typing import Any

from drf_spectacular.utils import extend_schema_field
from rest_framework import serializers
from rest_framework.exceptions import ErrorDetail, ValidationError

from common.api.emails import explain_list_item_error, parse_email
from common.api.fields import DateOrDateTimeField, TextField
from common.api.limits import MAX_ERRORS
from common.domain.timezones import EPOCH, MINUTE, from_epoch_minutes
from common.domain.window import parse_date_or_datetime
from user_service.contrib.calendars import pushed
from user_service.fields import LAST_MINUTE

MAX_PUSHED_INTERVALS = 5000
MAX_OWNER_EMAILS = 10


@extend_schema_field(DateOrDateTimeField)
class BoundaryField(DateOrDateTimeField):
    """Parses an RFC 3339 time to minutes since the epoch, rounding down unless `round_up` is set. Dates stay dates."""

    def __init__(self, *, round_up: bool, **kwargs: Any) -> None:
        super().__init__(**kwargs)
        self.round_up = round_up

    def to_internal_value(self, data: Any) -> int | date:  # type: ignore[override]
        value = super().to_internal_value(data)
        if not isinstance(value, datetime):
            return value
        if value < EPOCH:
            raise ValidationError("Times before 1970 are not supported.", code="invalid_time")
        minutes, remainder = divmod(value - EPOCH, MINUTE)
        return minutes + 1 if self.round_up and remainder else minutes


class EpochMinuteField(serializers.DateTimeField):
    """Renders minutes since the epoch as a time in UTC."""

    def to_representation(self, value: int) -> str:  # type: ignore[override]
        return from_epoch_minutes(value).isoformat().replace("+00:00", "Z")


class OwnerEmailsField(TextField):
    """Comma-separated emails. They are normalized, and duplicates are removed."""

    def to_internal_value(self, data: Any) -> str:
        emails = []
        for item in filter(str.strip, super().to_internal_value(data).split(",")):
            try:
                emails.append(parse_email(item))
            except ValidationError as exc:
                raise explain_list_item_error(item, exc, "Separate the addresses with commas.") from None
        if len(emails) > MAX_OWNER_EMAILS:
            raise ValidationError(f"At most {MAX_OWNER_EMAILS} addresses.", code="too_many")
        return ",".join(dict.fromkeys(emails))


class ExportedIntervalsField(serializers.ListField):
    """Busy times in an export: pairs of minutes since the epoch, or dates. A child field for each would be slow."""

    def to_internal_value(self, data: Any) -> pushed.PushedIntervals:  # type: ignore[override]
        if not isinstance(data, list):
            self.fail("not_a_list", input_type=type(data).__name__)
        if len(data) > MAX_PUSHED_INTERVALS:
            raise ValidationError(f"At most {MAX_PUSHED_INTERVALS} intervals.", code="too_many")
        intervals = [_parse_exported_interval(pair) for pair in data]
        if invalid_indexes := [index for index, interval in enumerate(intervals) if not interval][:MAX_ERRORS]:
            message = "Write two minutes since 1970 in UTC, the later one second, such as [30000000, 30000060]."
            error = ErrorDetail(f"{message} Either can also be a date.", code="invalid_interval")
            raise ValidationError({f"[{index}]": [error] for index in invalid_indexes})
        return pushed.normalize(filter(None, intervals))


def _parse_exported_interval(pair: Any) -> pushed.PushedInterval | None:
    """Return None if it is invalid. The order of a date and a minute is not checked: it depends on the time zone."""
    if not (isinstance(pair, list) and len(pair) == 2):
        return None
    start, end = map(_parse_exported_boundary, pair)
    if start is None or end is None or (type(start) is type(end) and pair[0] >= pair[1]):
        return None
    return start, end


def _parse_exported_boundary(value: Any) -> pushed.Boundary | None:
    if type(value) is int:
        return value if 0 <= value <= LAST_MINUTE else None
    try:
        day = parse_date_or_datetime(value)
    except TypeError, ValueError:
        return None
    return day if value == day.isoformat() and not isinstance(day, datetime) else None
