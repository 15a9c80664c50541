"""Serializer fields for calendars and busy times."""

from datetime import date, datetime
from typing import Any

from drf_spectacular.utils import extend_schema_field
from rest_framework import serializers
from rest_framework.exceptions import ErrorDetail, ValidationError

from common.api.emails import explain_list_item_error, parse_email
from common.api.fields import DateOrDateTimeField, TextField
from common.api.limits import MAX_ERRORS
from common.domain.intervals import Intervals, merge
from common.domain.timezones import EPOCH, MINUTE, from_epoch_minutes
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
    """Busy times in an export: pairs of minutes since the epoch. A child field for each pair would be too slow."""

    def to_internal_value(self, data: Any) -> Intervals:  # type: ignore[override]
        if not isinstance(data, list):
            self.fail("not_a_list", input_type=type(data).__name__)
        if len(data) > MAX_PUSHED_INTERVALS:
            raise ValidationError(f"At most {MAX_PUSHED_INTERVALS} intervals.", code="too_many")
        invalid_indexes = [index for index, pair in enumerate(data) if not _is_valid_interval(pair)][:MAX_ERRORS]
        if invalid_indexes:
            message = "Write two minutes since 1970 in UTC, the later one second, such as [30000000, 30000060]."
            error = ErrorDetail(message, code="invalid_interval")
            raise ValidationError({f"[{index}]": [error] for index in invalid_indexes})
        return merge((start, end) for start, end in data)


def _is_valid_interval(pair: Any) -> bool:
    is_pair = isinstance(pair, list) and len(pair) == 2 and all(type(minute) is int for minute in pair)
    return is_pair and 0 <= pair[0] < pair[1] <= LAST_MINUTE
