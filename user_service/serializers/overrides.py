"""Serializers for overrides, which replace the weekly availability on single dates."""

from collections.abc import Mapping
from typing import Any

from drf_spectacular.utils import extend_schema_serializer
from rest_framework import serializers
from rest_framework.exceptions import ErrorDetail

from common.api.fields import ChoiceField, ListField
from common.api.schema import with_examples
from common.api.serializers import Errors, ImmutableField, ServiceSerializer, StrictSerializer, make_optional
from common.domain import week
from user_service.fields import DateField, RowField
from user_service.models import Override
from user_service.serializers.availability import FreeTimeSerializer, IntervalSerializer
from user_service.serializers.forms import DAY_TEXT, WEEKDAYS_TEXT
from user_service.services.overrides import list_dates

MAX_DAYS_PER_REQUEST = 366

MORNING_EXAMPLE: dict[str, Any] = {"intervals": [{"start": "09:00", "end": "12:00"}]}
_OVERRIDES_EXAMPLE = {
    "email": "ann@example.org",
    "timezone": "Europe/Berlin",
    "overrides": [{"date": "2026-12-24", "row": [int(9 <= hour < 12) for hour in range(24)], **MORNING_EXAMPLE}],
}


class DateRangeSerializer(StrictSerializer):
    """A range of dates. Both ends are inclusive."""

    def get_fields(self) -> dict[str, Any]:
        # `from` is a Python keyword, so it cannot be declared as an attribute.
        return {
            "from": DateField(help_text="The first date."),
            "to": DateField(help_text="The last date, inclusive."),
            **super().get_fields(),
        }

    def validate_partial(self, attrs: Mapping[str, Any], errors: Mapping[str, Any]) -> Errors:
        if "from" in attrs and "to" in attrs and attrs["to"] < attrs["from"]:
            return {"to": [ErrorDetail("The last date must not be before the first.", code="invalid_range")]}
        return {}


class OptionalDateRangeSerializer(DateRangeSerializer):
    """A range of dates that can be open at either end."""

    def get_fields(self) -> dict[str, Any]:
        return make_optional(super().get_fields())


class DayIntervalSerializer(IntervalSerializer):
    """Available from `start` to `end` on that date."""

    day = None  # type: ignore[assignment]  # this is how REST framework removes a field


class DayIntervalsField(ListField):
    """The intervals of a day. They can overlap, and be in any order. The internal value is the day's bitmask."""

    child = DayIntervalSerializer()

    def to_internal_value(self, data: Any) -> int:  # type: ignore[override]
        free = 0
        for interval in super().to_internal_value(data):
            free |= week.day_from_range(interval["start"], interval["end"])
        return free


@extend_schema_serializer(component_name="NewOverride")
@with_examples({"Mornings only": MORNING_EXAMPLE})
class OverrideInputSerializer(FreeTimeSerializer):
    """The availability on one date, as intervals or as a row of hours. Both are accepted if they agree."""

    alternatives = ("intervals", "row")
    hours_field = "row"

    intervals = DayIntervalsField(
        required=False,
        max_length=week.QUARTERS_PER_DAY,
        help_text="An empty list means unavailable all day.",
        style={"text_format": DAY_TEXT},
    )
    row = RowField(required=False, help_text="24 hours: 1 if the whole hour is available, else 0.")
    date = ImmutableField("The path selects the date.")


@extend_schema_serializer(component_name="NewOverrides")
@with_examples({"Away": {"from": "2026-08-01", "to": "2026-08-21", "intervals": []}})
class OverrideRangeInputSerializer(OverrideInputSerializer, DateRangeSerializer):
    """The availability on every date in a range, or on some weekdays in it."""

    main_fields = ("from", "to", "intervals", "days")

    date = None  # type: ignore[assignment]
    days = ListField(
        child=ChoiceField(choices=week.DAYS),
        required=False,
        min_length=1,
        max_length=len(week.DAYS),
        help_text="Only these weekdays. Default: all of them.",
        style={"text_format": WEEKDAYS_TEXT},
    )

    def get_fields(self) -> dict[str, Any]:
        to_field = DateField(required=False, help_text="The last date, inclusive. Default: `from`.")
        return {**super().get_fields(), "to": to_field}

    def validate_partial(self, attrs: Mapping[str, Any], errors: Mapping[str, Any]) -> Errors:
        new_errors = super().validate_partial(attrs, errors)
        if "from" not in attrs or "to" in errors or "to" in new_errors:
            return new_errors
        first, last = attrs["from"], attrs.get("to", attrs["from"])
        if (last - first).days >= MAX_DAYS_PER_REQUEST:
            new_errors["to"] = [ErrorDetail(f"At most {MAX_DAYS_PER_REQUEST} days at once.", code="too_many")]
        elif "days" in attrs and not list_dates(first, last, attrs["days"]):
            message = f"None of these weekdays is between {first:%A %Y-%m-%d} and {last:%A %Y-%m-%d}."
            new_errors["days"] = [ErrorDetail(f"{message} Change the days or the dates.", code="no_dates")]
        return new_errors

    def validate(self, attrs: dict[str, Any]) -> dict[str, Any]:
        return {"to": attrs["from"], **super().validate(attrs)}


class OverrideSerializer(ServiceSerializer):
    """The availability that replaces the weekly one on a date."""

    date = serializers.DateField()
    row = RowField()
    intervals = DayIntervalSerializer(many=True)

    def to_representation(self, instance: Override) -> dict[str, Any]:
        intervals = [
            {"start": week.format_time(start), "end": week.format_time(end)}
            for start, end in week.day_to_ranges(instance.free)
        ]
        return {"date": instance.date.isoformat(), "row": week.to_row(instance.free), "intervals": intervals}


@extend_schema_serializer(component_name="Overrides")
@with_examples({"Christmas Eve": _OVERRIDES_EXAMPLE})
class OverrideListSerializer(ServiceSerializer):
    """The overrides of a user, sorted by date, in the user's time zone."""

    email = serializers.CharField()
    timezone = serializers.CharField()
    overrides = OverrideSerializer(many=True)
