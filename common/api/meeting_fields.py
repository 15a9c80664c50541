"""Fields about meetings that several calls have: when they are, how they repeat, and the ids of events and bookings."""

from datetime import datetime
from typing import Any

from drf_spectacular.types import OpenApiTypes
from drf_spectacular.utils import extend_schema_field
from rest_framework import serializers

from common.api.serializers import ChoiceField, IntegerField, TimeZoneField
from common.domain import timezones, window
from common.domain.repeats import FREQUENCIES

MAX_DURATION_MINUTES = 1440  # of a meeting
MAX_BUFFER_MINUTES = 1440
BOOKING_ID_PATTERN = "[!-.0-~]{1,100}"
EVENT_ID_PATTERN = "[0-9A-Za-z]{16}"  # capitals are read as small letters


class RepeatField(ChoiceField):
    """How often a group wants to meet."""

    def __init__(self) -> None:
        super().__init__(
            choices=FREQUENCIES,
            required=False,
            help_text="Suggest series: times at which the group can meet every week, every second week, or on the "
            "same weekday of every month. The window is then that of the whole series: by default "
            f"{window.DEFAULT_SERIES_DAYS // 7} weeks, at most {window.MAX_SERIES_DAYS} days.",
        )


@extend_schema_field(
    {"type": "string", "examples": ["2030-01-07", "2030-01-07T09:00:00+01:00"]}, component_name="Moment"
)
class DateOrDateTimeField(serializers.CharField):
    """A date or an RFC 3339 time."""

    format_hint = window.FORMAT_HINT

    def __init__(self, *, allow_naive: bool = False, **kwargs: Any) -> None:
        super().__init__(**kwargs)
        self.allow_naive = allow_naive

    def to_internal_value(self, data: Any) -> window.DateOrDateTime:  # type: ignore[override]
        """Return a date or a datetime, which is aware unless it `allow_naive`."""
        if not isinstance(data, str):
            self.fail("invalid")
        try:
            return window.parse_date_or_datetime(data, allow_naive=self.allow_naive, format_hint=self.format_hint)
        except ValueError as fault:
            raise serializers.ValidationError(str(fault), code="invalid_time") from None


@extend_schema_field(OpenApiTypes.DATETIME)
class RFC3339Field(DateOrDateTimeField):
    """An RFC 3339 time."""

    format_hint = "Write a time with its offset, such as 2026-11-23T09:00:00+01:00."

    def to_internal_value(self, data: Any) -> datetime:  # type: ignore[override]
        moment = super().to_internal_value(data)
        if not isinstance(moment, datetime):
            raise serializers.ValidationError(self.format_hint, code="date")
        return moment


@extend_schema_field(TimeZoneField)
class QueryTimeZoneField(TimeZoneField):
    """The time zone of a question and its answer."""

    def __init__(self, **kwargs: Any) -> None:
        super().__init__(**kwargs)
        self.help_text = (
            f"{self.help_text} Default: the one that all `attendees` share, else {timezones.DEFAULT_TIMEZONE}."
        )


@extend_schema_field({"type": "string", "pattern": f"^{EVENT_ID_PATTERN}$"})
class EventIdField(serializers.RegexField):
    """The id of an event: the end of its link."""

    default_error_messages = {"invalid": "An event id has 16 letters and digits: it is the end of the event's link."}

    def __init__(self, **kwargs: Any) -> None:
        super().__init__(f"^{EVENT_ID_PATTERN}$", **kwargs)

    def to_internal_value(self, data: Any) -> str:
        event_id: str = super().to_internal_value(data)
        return event_id.lower()


@extend_schema_field({"type": "string", "pattern": f"^{BOOKING_ID_PATTERN}$"})
class BookingIdField(serializers.RegexField):
    """The id that a program has chosen for a booking."""

    default_error_messages = {"invalid": "Use up to 100 ASCII letters, digits and signs, without spaces and slashes."}

    def __init__(self, **kwargs: Any) -> None:
        super().__init__(rf"^{BOOKING_ID_PATTERN}\Z", trim_whitespace=False, **kwargs)

    def to_internal_value(self, data: Any) -> str:
        """Return the id. Refuse numbers, which REST framework would take for texts."""
        return super().to_internal_value(data if isinstance(data, str) else self.fail("invalid"))


class BufferField(IntegerField):
    """The time between two meetings."""

    def __init__(self) -> None:
        text = "Minutes that people need between this meeting and others in their calendars."
        super().__init__(default=0, min_value=0, max_value=MAX_BUFFER_MINUTES, help_text=text)
