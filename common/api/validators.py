"""Validation that several serializers and views share."""

from collections.abc import Mapping
from typing import Any

from rest_framework import serializers
from rest_framework.exceptions import ErrorDetail, ValidationError

from common.api.fields import TimeZoneField
from common.api.serializers import Errors


def get_order_errors(attrs: Mapping[str, Any], code: str = "invalid_interval", hint: str = "") -> Errors:
    """Return an error unless `end` is later than `start`. Skip the check if either is missing or invalid."""
    if "start" not in attrs or "end" not in attrs or attrs["start"] < attrs["end"]:
        return {}
    return {"end": [ErrorDetail(f"The end must be later than the start. {hint}".strip(), code=code)]}


def validate_path_param(name: str, field: serializers.Field[Any, Any, Any, Any], text: str) -> Any:
    """Return the validated value of a path parameter. Raise a ValidationError that is keyed by `name`."""
    try:
        return field.run_validation(text)
    except ValidationError as exc:
        raise ValidationError({name: exc.detail}) from None


def validate_new_timezone(fields: Mapping[str, Any], stored: str = "") -> None:
    """Raise ValidationError if `timezone` is a legacy name such as EST, unless that name is already `stored`."""
    if fields.get("timezone", stored) == stored:
        return
    try:
        TimeZoneField().run_validation(fields["timezone"])
    except ValidationError as exc:
        raise ValidationError({"timezone": exc.detail}) from None
