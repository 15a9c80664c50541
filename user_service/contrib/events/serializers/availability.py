"""Serializers for the availability of an event's participants."""

from typing import Any

from drf_spectacular.utils import extend_schema_serializer
from rest_framework import serializers

from common.api.fields import (
    MAX_DURATION_MINUTES,
    DateOrDateTimeField,
    EventIdField,
    IntegerField,
    RepeatField,
    TimeZoneField,
)
from common.api.schema import with_examples
from common.api.serializers import ServiceSerializer, StrictSerializer
from common.domain import week
from common.domain.sync_status import ANONYMOUS_PARTICIPANT, CalendarSyncStatus, encode_sync_statuses
from user_service.contrib.events.serializers import examples
from user_service.contrib.events.services.queries import EventAvailability, EventAvailabilityQuery
from user_service.contrib.meetings.fields import MinuteIntervalsField
from user_service.serializers.availability import AvailabilityBatchSerializer

_ALWAYS_AVAILABLE = week.to_hex((1 << week.QUARTERS_PER_WEEK) - 1)
# Reports an incomplete calendar without naming its owner.
_INCOMPLETE_CALENDARS = encode_sync_statuses({ANONYMOUS_PARTICIPANT: CalendarSyncStatus(is_partial=True)})


@extend_schema_serializer(component_name="GroupQuery")
@with_examples({"The whole event": {"event": examples.EVENT["id"]}})
class EventAvailabilityQuerySerializer(StrictSerializer):
    """An event and a window, by default the rest of the event."""

    event = EventIdField(source="event_id")
    start = DateOrDateTimeField(
        required=False, help_text="A time, or a date in `timezone`. Default: now, or the first date."
    )
    end = DateOrDateTimeField(
        required=False, help_text="Exclusive. Default: the end of the event, or 7 days after `start`."
    )
    timezone = TimeZoneField(required=False, allow_legacy_names=True)
    min_attendees = IntegerField(
        required=False,
        min_value=1,
        help_text="How many participants have to attend. Default: that of the event, or all of them.",
    )
    repeat = RepeatField()
    run_over = IntegerField(
        default=0, min_value=0, max_value=MAX_DURATION_MINUTES, help_text="Also cover this many minutes after `end`."
    )

    def create(self, validated_data: dict[str, Any]) -> EventAvailabilityQuery:
        return EventAvailabilityQuery(**validated_data)


@extend_schema_serializer(component_name="EventQuestion")
class EventConstraintsSerializer(ServiceSerializer):
    """The availability query that an event stands for."""

    title = serializers.CharField()
    duration = serializers.IntegerField()
    window = serializers.ListField(
        child=serializers.JSONField(), help_text="The first minute, the end, and the time zone of the result."
    )
    attendees = serializers.ListField(child=serializers.CharField())
    optional_attendees = serializers.ListField(child=serializers.CharField())
    min_attendees = serializers.IntegerField(help_text="How many of `attendees` have to attend.")
    must = serializers.ListField(child=serializers.CharField(), help_text="The required ones among them.")

    def to_representation(self, instance: EventAvailability) -> dict[str, Any]:
        return {
            "title": instance.event.title,
            "duration": instance.event.duration,
            "window": [instance.window.start, instance.window.end, instance.window.tz.key],
            "attendees": instance.quorum.attendees,
            "optional_attendees": instance.quorum.optional_attendees,
            "min_attendees": instance.quorum.min_attendees,
            "must": instance.quorum.required,
        }


@extend_schema_serializer(component_name="EventAvailability")
class EventAvailabilitySerializer(AvailabilityBatchSerializer):
    """When the participants of an event are busy in its hours, by name instead of by email.

    Every participant has a weekly availability of all hours, in the event's time zone, and `busy` has the times at
    which they are not free. Times are minutes since 1970, in UTC.
    """

    event = EventConstraintsSerializer()
    hours = MinuteIntervalsField(help_text="The hours of the event.")
    if_needed = serializers.DictField(
        child=MinuteIntervalsField(),
        required=False,
        help_text="For participants with times that are only possible if needed: those times, and their busy time.",
    )

    def to_representation(self, instance: EventAvailability) -> dict[str, Any]:  # type: ignore[override]
        """Render by hand, because there can be hundreds of thousands of intervals."""
        data: dict[str, Any] = {
            "event": EventConstraintsSerializer.serialize(instance),
            "hours": instance.hours,
            "timezones": {instance.event.timezone: dict.fromkeys(instance.busy, _ALWAYS_AVAILABLE)},
            "unknown": [],
            "names": {},
            "busy": instance.busy,
        }
        if instance.not_preferred:
            data["if_needed"] = instance.not_preferred
        if instance.has_incomplete_calendars:
            data.update(_INCOMPLETE_CALENDARS)
        return data
