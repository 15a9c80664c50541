"""Serializers for the scheduled time of an event."""

from collections.abc import Mapping
from datetime import timedelta
from typing import Any

from django.utils import timezone
from django.utils.translation import gettext
from drf_spectacular.utils import extend_schema_serializer
from rest_framework import serializers
from rest_framework.exceptions import ValidationError
from rest_framework.fields import empty

from common.api.browsable.forms import TextFormat
from common.api.fields import BufferField, ChoiceField, ListField, RFC3339Field
from common.api.serializers import IgnoredField, ServiceSerializer, StrictSerializer
from common.domain.recurrence import FREQUENCIES
from common.domain.timezones import to_epoch_minutes
from common.domain.window import MAX_SERIES_DAYS
from user_service.contrib.meetings.fields import ParticipantSelectionField
from user_service.contrib.meetings.models import MAX_PARTICIPANTS, Event, Series, Slot
from user_service.contrib.meetings.services.validation import validate_not_past
from user_service.fields import DateField

_MAX_SLOT_LENGTH = timedelta(hours=25)  # the day on which DST ends


def _parse_selection(text: str) -> Any:
    names = [line.strip() for line in text.splitlines() if line.strip()]
    return names == ["true"] if names in (["true"], ["false"]) else names or empty


_SELECTION_TEXT = TextFormat(
    label="If free",
    help_text="Only schedule the event if these participants are free: one name per line, or `true` for all whom it "
    "needs. Empty means the users whom it needs. `false` reserves the time even if it is taken.",
    parse=_parse_selection,
    format=lambda selection: str(selection).lower() if isinstance(selection, bool) else "\n".join(selection),
)


@extend_schema_serializer(component_name="Slot")
class SlotSerializer(StrictSerializer):
    """The start and end of a meeting."""

    start = RFC3339Field()
    end = RFC3339Field(help_text="Exclusive. At most a day after `start`.")

    def validate(self, attrs: dict[str, Any]) -> dict[str, Any]:
        if not timedelta() < attrs["end"] - attrs["start"] <= _MAX_SLOT_LENGTH:
            message = "The end must be later than the start, by at most a day."
            raise ValidationError({"end": message}, code="invalid_interval")
        return attrs


class SeriesFieldsSerializer(ServiceSerializer):
    """The optional fields that turn a slot into a series. Check them with `validate_series_fields`."""

    repeat = ChoiceField(
        choices=FREQUENCIES,
        required=False,
        help_text="How often the meeting repeats. An event can only repeat if it has `weekdays`.",
    )
    until = DateField(
        required=False, help_text=f"With `repeat`: its last date, at most {MAX_SERIES_DAYS} days after `start`."
    )
    skipped = ListField(
        child=DateField(),
        required=False,
        max_length=MAX_SERIES_DAYS,
        help_text="With `repeat`: dates without a meeting.",
    )


@extend_schema_serializer(component_name="NewSlot")
class ScheduleSerializer(SlotSerializer, SeriesFieldsSerializer):
    """The time at which to schedule an event."""

    if_free = ParticipantSelectionField(
        required=False,
        max_length=MAX_PARTICIPANTS,
        help_text="Who has to be free: names of participants, or `true` for all whom the poll needs. By default, these "
        "are only the users among them. Any other user who is not free is left out. `false` checks "
        "nobody, and reserves the time even if it is taken.",
        style={"text_format": _SELECTION_TEXT},
    )
    buffer = BufferField()
    moved = IgnoredField()

    def validate(self, attrs: dict[str, Any]) -> dict[str, Any]:
        attrs = super().validate(attrs)
        validate_series_fields(attrs)
        now = timezone.now()
        is_ongoing_series = "until" in attrs and attrs["until"] >= now.date()
        if not is_ongoing_series and not self._is_sent_back(attrs):
            validate_not_past([to_slot(attrs)], now)

        if attrs["buffer"] and attrs.get("if_free", False) is False:
            raise ValidationError(
                {"buffer": "A buffer only applies with if_free. Send if_free as well."}, code="one_of"
            )
        return attrs

    def _is_sent_back(self, attrs: Mapping[str, Any]) -> bool:
        """Return whether this is the schedule of the context's `get_event()`. Its moved dates can outlast `until`."""
        if "repeat" not in attrs or "get_event" not in self.context:
            return False
        event: Event = self.context["get_event"]()
        return event.is_running_as(to_slot(attrs), to_series(attrs), timezone.now())


@extend_schema_serializer(component_name="Series")
class SeriesSerializer(ServiceSerializer):
    """How a scheduled time repeats."""

    repeat = serializers.ChoiceField(choices=FREQUENCIES)
    until = serializers.DateField(help_text="The last possible date.")
    skipped = serializers.ListField(
        child=serializers.DateField(), help_text="Dates without a meeting at the regular time."
    )


@extend_schema_serializer(component_name="MovedDate")
class MovedDateSerializer(ServiceSerializer):
    """A date of a series that takes place at another time. Only the pages can move a date."""

    date = serializers.DateField(help_text="Its date in the series, which is also in `skipped`.")
    start = serializers.DateTimeField()
    end = serializers.DateTimeField()


def validate_series_fields(attrs: Mapping[str, Any], too_long_hint: str = "") -> None:
    """Raise ValidationError unless the values of a SeriesFieldsSerializer fit together, and fit `start`."""
    if "repeat" not in attrs:
        if stray_fields := [name for name in ("until", "skipped") if name in attrs]:
            message = "This field requires `repeat`."
            raise ValidationError(dict.fromkeys(stray_fields, message), code="one_of")
    elif "until" not in attrs:
        raise ValidationError({"until": gettext("A series needs its last date.")}, code="required")
    elif not 0 <= (attrs["until"] - attrs["start"].date()).days <= MAX_SERIES_DAYS:
        message = gettext("The last date must be after the start, by at most %(count)s days.")
        hint = too_long_hint if attrs["until"] > attrs["start"].date() else ""
        raise ValidationError({"until": message % {"count": MAX_SERIES_DAYS} + hint}, code="invalid_window")


def to_slot(attrs: Mapping[str, Any]) -> Slot:
    """Return the validated values of a SlotSerializer as a slot, widened to whole minutes."""
    end_rounded_up = to_epoch_minutes(attrs["end"], round_up=True)
    return to_epoch_minutes(attrs["start"]), end_rounded_up


def to_series(attrs: Mapping[str, Any]) -> Series | None:
    """Return the validated values of a SeriesFieldsSerializer as a series, or None for a single meeting."""
    if "repeat" not in attrs:
        return None
    return Series(attrs["repeat"], attrs["until"], tuple(attrs.get("skipped", ())))
