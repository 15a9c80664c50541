"""Validation that several serializers and views share."""

from collections.abc import Mapping
from typing import Any

from rest_framework import serializers
from rest_framework.exceptions import ErrorDetail, ValidationError

from common.api.fields import TimeZoneField
from common.api.serializers import Errors, StrictSerializer, validate


def get_order_errors(values: Mapping[str, Any], code: str = "invalid_interval", hint: str = "") -> Errors:
    """Return an error unless `end` is later than `start`. Skip the check if either is missing or invalid."""
    if not {"start", "end"} <= values.keys() or values["start"] < values["end"]:
        return {}
    return {"end": [ErrorDetail(f"The end must be later than the start. {hint}".strip(), code=code)]}


def validate_path_param(name: str, field: serializers.Field[Any, Any, Any, Any], text: str) -> Any:
    """Return the validated value of a part of the path. Raise ValidationError under its name."""
    try:
        return field.run_validation(text)
    except ValidationError as fault:
        raise ValidationError({name: fault.detail}) from None


class _NewZoneSerializer(StrictSerializer):
    timezone = TimeZoneField()


def validate_new_timezone(fields: Mapping[str, Any], stored: str = "") -> None:
    """Raise ValidationError if `timezone` is refused, unless it is the one that is `stored`."""
    if fields.get("timezone", stored) != stored:
        validate(_NewZoneSerializer, {"timezone": fields["timezone"]})
