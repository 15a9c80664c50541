"""Fields about meetings that several calls have: when they are, how they repeat, and the ids of events and bookings."""

import re
import unicodedata
from collections.abc import Callable, Mapping
from datetime import datetime
from typing import Any, ClassVar

from django.utils.translation import gettext_lazy
from drf_spectacular.types import OpenApiTypes
from drf_spectacular.utils import extend_schema_field
from rest_framework import serializers
from rest_framework.exceptions import ValidationError
from rest_framework.fields import empty
from rest_framework.utils.html import is_html_input

from common.api.emails import EMAIL_MAX_LENGTH, MAX_EMAILS, is_valid_email, parse_email, parse_stored_email
from common.api.limits import MAX_ERRORS
from common.domain import timezones, window
from common.domain.recurrence import FREQUENCIES
from common.domain.yielding import yield_often

MAX_DURATION_MINUTES = 1440  # of a meeting
MAX_BUFFER_MINUTES = 1440
BOOKING_ID_PATTERN = "[!-.0-~]{1,100}"
EVENT_ID_PATTERN = "[0-9A-Za-z]{16}"  # capitals are read as small letters


_INTEGER = re.compile(r"[+-]?[0-9]{1,18}")
_CONTROL = re.compile(r"[\x00-\x1f\x7f-\x9f]")
# Explicit directional formatting (Unicode, UAX #9). Windows adds it to copied names.
_DIRECTIONS = re.compile("[\u202a-\u202e\u2066-\u2069]")
_BLANK = re.compile(r"[\u115f\u1160\u2800\u3164\uffa0]")  # letters and symbols by category, but invisible
_BOOLEANS = {"true": True, "1": True, "false": False, "0": False}


def describe(field: serializers.Field[Any, Any, Any, Any]) -> str:
    """Return the help text of a field, with its range and its default."""
    has_default = not field.required and field.default not in (empty, None) and not callable(field.default)
    default = ", ".join(map(str, field.default)) if isinstance(field.default, list) else field.default
    numbers = ""
    if isinstance(field, IntegerField):
        if field.choices:
            numbers = f" One of {', '.join(map(str, field.choices))}."
        elif field.max_value is not None:
            numbers = f" {field.min_value} to {field.max_value}."
    return f"{field.help_text or ''}{numbers}{f' Default: {default}.' if has_default else ''}".strip()


class ParsedField(serializers.Field[Any, Any, Any, Any]):
    """A value that one function parses. For long lists this is much faster than a field for each item.

    `parse` raises AttributeError, OverflowError, TypeError or ValueError for invalid data. `expected` is the error
    message.
    """

    def __init__(self, parse: Callable[[Any], Any], expected: str, **kwargs: Any) -> None:
        super().__init__(**kwargs)
        self.parse, self.expected = parse, expected

    def to_internal_value(self, data: Any) -> Any:
        try:
            return self.parse(data)
        except (AttributeError, OverflowError, TypeError, ValueError):
            raise ValidationError(self.expected, code="invalid") from None


def described(schema: dict[str, Any], field: type[Any] = serializers.Field) -> type[Any]:
    """Return a kind of field that the OpenAPI document describes by this schema."""
    return extend_schema_field(schema)(type("DescribedField", (field,), {}))


class TextField(serializers.CharField):
    """A visible text without control characters. It is trimmed, and loses characters that change its direction."""

    default_error_messages = {
        "unprintable": gettext_lazy("Remove the control characters, such as line breaks."),
        "invisible": gettext_lazy("Write something that can be seen."),
    }

    def to_internal_value(self, data: Any) -> str:
        if not isinstance(data, str):
            self.fail("invalid")
        if self.max_length is not None and len(data) > self.max_length:
            self.fail("max_length", max_length=self.max_length)
        value = super().to_internal_value(_DIRECTIONS.sub("", data))
        if _CONTROL.search(value):
            self.fail("unprintable")
        if all(unicodedata.category(letter)[0] in "CMZ" for letter in _BLANK.sub("", value)):
            self.fail("invisible")
        return value


class ListField(serializers.ListField):
    """A list that is refused at once if it is too long, and after MAX_FAULTS errors in its items."""

    def to_internal_value(self, data: Any) -> Any:
        if isinstance(data, list):
            super().run_validators(data)  # of the shortest and the longest length
        return super().to_internal_value(data)

    def run_validators(self, value: Any) -> None:
        """Do nothing: the length was checked before the items, which may have become something else than a list."""

    def run_child_validation(self, data: Any) -> list[Any]:
        items = []
        errors: dict[Any, Any] = {}
        faults = 0
        for index, item in enumerate(data):
            try:
                items.append(self.child.run_validation(item))
            except ValidationError as error:
                errors[index] = error.detail
                faults += _count_faults(error.detail)
                if faults >= MAX_ERRORS:
                    break
        if errors:
            raise ValidationError(errors)
        return items


def _count_faults(detail: Any) -> int:
    if isinstance(detail, Mapping):
        detail = list(detail.values())
    return sum(map(_count_faults, detail)) if isinstance(detail, list) else 1


@extend_schema_field({"type": "string", "examples": ["Europe/Berlin"]}, component_name="TimeZone")
class TimeZoneField(serializers.CharField):
    """The name of an IANA time zone. Only one that `allow_legacy_names` is EST or MST, as in earlier releases."""

    def __init__(self, *, allow_legacy_names: bool = False, **kwargs: Any) -> None:
        super().__init__(help_text="An IANA time zone, such as Europe/Berlin.", **kwargs)
        self.allow_legacy_names = allow_legacy_names

    def to_internal_value(self, data: Any) -> str:
        if not isinstance(data, str):
            self.fail("invalid")
        try:
            return (timezones.get_timezone if self.allow_legacy_names else timezones.parse_timezone)(data).key
        except ValueError as unknown:
            raise ValidationError(str(unknown), code="unknown_timezone") from None


class ChoiceField(serializers.ChoiceField):
    """One of some words, in any case. The value is in lower case."""

    def to_internal_value(self, data: Any) -> str:
        word = data.lower() if isinstance(data, str) else ""
        if word not in self.choices:
            raise ValidationError(f"One of {', '.join(self.choices)}.", code="invalid_choice")
        return word


class IntegerField(serializers.IntegerField):
    """A JSON integer, or digits in a query string. `choices` lists the valid numbers, if there are few."""

    default_error_messages = {"invalid_choice": gettext_lazy("One of {choices}.")}
    choices: ClassVar[tuple[int, ...]] = ()

    def get_value(self, dictionary: Mapping[Any, Any]) -> Any:
        value = super().get_value(dictionary)
        if is_html_input(dictionary) and isinstance(value, str) and _INTEGER.fullmatch(value):
            return int(value)
        return value

    def to_internal_value(self, data: Any) -> int:
        if type(data) not in (int, float) or data % 1:  # JSON Schema counts 7.0 as an integer
            self.fail("invalid")
        if self.choices and data not in self.choices:
            self.fail("invalid_choice", choices=", ".join(map(str, self.choices)))
        return int(data)


class BooleanField(serializers.BooleanField):
    """A JSON boolean. In a query string, 1 and 0 work as well."""

    default_empty_html = empty  # an unchecked box sends nothing: use the default

    def get_value(self, dictionary: Mapping[Any, Any]) -> Any:
        value = super().get_value(dictionary)
        if is_html_input(dictionary) and isinstance(value, str):
            return _BOOLEANS.get(value.lower(), value)
        return value

    def to_internal_value(self, data: Any) -> bool:
        if not isinstance(data, bool):
            self.fail("invalid", input=data)
        return data


class OffsetDateTimeField(serializers.DateTimeField):
    """A datetime that is rendered in its own time zone, with `+00:00` for UTC.

    REST framework's field converts to the current time zone and writes `Z`.
    """

    def to_representation(self, value: datetime) -> str:
        return value.isoformat()


MAX_EMAILS_WITHOUT_YIELD = 50  # these take some milliseconds at most


@extend_schema_field({"type": "string", "format": "idn-email", "maxLength": EMAIL_MAX_LENGTH})
class EmailField(serializers.EmailField):
    """An email. The value is as `parse_email` returns it."""

    def __init__(self, **kwargs: Any) -> None:
        super().__init__(max_length=EMAIL_MAX_LENGTH, **kwargs)

    def to_internal_value(self, data: Any) -> str:
        if not isinstance(data, str):
            self.fail("invalid")
        return parse_email(data)


class EmailListField(serializers.ListField):
    """The distinct emails of people to look up, sorted. In a query string, commas may separate them.

    One function reads the whole list: a field for each item would take a second for 10,000 emails.
    """

    child = EmailField()

    def __init__(self, *, allow_empty: bool = True, **kwargs: Any) -> None:
        super().__init__(allow_empty=allow_empty, min_length=None if allow_empty else 1, **kwargs)

    def get_value(self, dictionary: Mapping[Any, Any]) -> Any:
        texts = super().get_value(dictionary)
        if not is_html_input(dictionary) or not isinstance(texts, list):
            return texts
        # A quoted local part may have a comma.
        parts = (
            [text] if is_valid_email(text) else list(filter(str.strip, text.split(","))) or [text] for text in texts
        )
        return [email for part in parts for email in part]

    def to_internal_value(self, data: Any) -> list[str]:
        if not isinstance(data, list):
            self.fail("not_a_list", input_type=type(data).__name__)
        if not data and not self.allow_empty:
            self.fail("empty")
        if len(data) > MAX_EMAILS:
            self.fail("max_length", max_length=MAX_EMAILS)
        emails: set[str] = set()
        errors: dict[Any, Any] = {}
        # Thousands of non-ASCII domains take seconds.
        for index, text in enumerate(data if len(data) <= MAX_EMAILS_WITHOUT_YIELD else yield_often(data)):
            try:
                emails.add(parse_stored_email(text) if isinstance(text, str) else self.child.to_internal_value(text))
            except ValidationError as error:
                errors[index] = error.detail
                if len(errors) == MAX_ERRORS:
                    break
        if errors:
            raise ValidationError(errors)
        return sorted(emails)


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
