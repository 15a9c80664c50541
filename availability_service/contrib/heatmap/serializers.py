"""The request and the JSON response of /availability/heatmap."""

from collections.abc import Callable
from functools import cache
from itertools import groupby
from typing import Any

from drf_spectacular.utils import extend_schema_serializer
from rest_framework import serializers

from availability_service.contrib.heatmap.models import Heatmap, Hour
from availability_service.serializers import validate_name_count
from common.api.schema import with_examples
from common.api.serializers import ServiceSerializer
from common.domain.timezones import format_rfc3339, to_local
from common.domain.week import DAYS
from common.domain.yielding import yield_often
from common.scheduling.models import CommonTime
from common.scheduling.serializers.queries import MAX_ATTENDEES_IN_URL, AvailabilityQuerySerializer, PoolTextsField
from common.scheduling.serializers.results import (
    EXAMPLE_RESULT,
    AttendeeListField,
    QueryResultSerializer,
    serialize_diagnostics,
    serialize_query,
)


class HeatmapParamsSerializer(AvailabilityQuerySerializer):
    """An availability query in a URL, which has room for fewer attendees."""

    max_attendees = MAX_ATTENDEES_IN_URL
    pools = PoolTextsField()


@extend_schema_serializer(component_name="Partly")
class PartlyAvailableSerializer(ServiceSerializer):
    """An attendee who is available for a part of an hour."""

    email = serializers.CharField()
    minutes = serializers.IntegerField()


@extend_schema_serializer(component_name="HeatHour")
class HourSerializer(ServiceSerializer):
    """An hour of local time. It is shorter at the ends of the window and at DST changes."""

    start = serializers.DateTimeField()
    end = serializers.DateTimeField(help_text="Exclusive.")
    minutes = serializers.IntegerField(help_text="Its length, usually 60.")
    quorum_minutes = serializers.IntegerField(help_text="For how long enough attendees are available together.")
    available_count = serializers.IntegerField(help_text="How many attendees are available for the whole hour.")
    partly_count = serializers.IntegerField(help_text="How many attendees are available for a part of it.")
    available = AttendeeListField(required=False, help_text="Omitted with names=false, as are `partly` and `missing`.")
    partly = PartlyAvailableSerializer(many=True, required=False)
    missing = AttendeeListField(required=False)


@extend_schema_serializer(component_name="HeatDay")
class DaySerializer(ServiceSerializer):
    """A day of the window: 24 hours, or 23 or 25 at a DST change."""

    date = serializers.DateField()
    day = serializers.ChoiceField(choices=DAYS)
    hours = HourSerializer(many=True)


_HOUR_EXAMPLE = {
    "start": "2030-01-07T09:00:00+01:00",
    "end": "2030-01-07T10:00:00+01:00",
    "minutes": 60,
    "quorum_minutes": 45,
    "available_count": 1,
    "partly_count": 1,
    "available": ["ann@example.org"],
    "partly": [{"email": "bob@example.org", "minutes": 45}],
    "missing": [],
}
_HEATMAP_EXAMPLE = {
    **EXAMPLE_RESULT,
    "people_count": 2,
    "min_attendees": 2,
    "days": [{"date": "2030-01-07", "day": "monday", "hours": [_HOUR_EXAMPLE]}],
    "empty_reason": None,
}


@with_examples({"One hour of it": _HEATMAP_EXAMPLE})
class HeatmapSerializer(QueryResultSerializer):
    """How many attendees are available in each hour."""

    people_count = serializers.IntegerField(help_text="The number of attendees, including optional ones.")
    min_attendees = serializers.IntegerField(help_text="The quorum for `quorum_minutes`.")
    days = DaySerializer(many=True)

    def to_representation(self, instance: Heatmap) -> dict[str, Any]:
        """Render the heat map. Raise TooManyNames."""
        common_time = instance.common_time
        validate_name_count(common_time, len(instance.hours))
        data = serialize_query(common_time.query)
        data["people_count"] = len(common_time.attendee_index.emails)
        data["min_attendees"] = common_time.query.quorum
        data.update(serialize_diagnostics(common_time, common_time.empty_reason))
        data["days"] = _serialize_days(instance)
        return data


def _serialize_days(heatmap: Heatmap) -> list[dict[str, Any]]:
    common_time = heatmap.common_time
    tz = common_time.query.window.tz
    get_emails = cache(common_time.attendee_index.to_emails)  # weeks repeat, so many hours have the same attendees
    return [
        {
            "date": day.isoformat(),
            "day": DAYS[day.weekday()],
            "hours": [_serialize_hour(hour, common_time, get_emails) for hour in hours],
        }
        for day, hours in yield_often(groupby(heatmap.hours, key=lambda hour: to_local(hour.start, tz).date()))
    ]


def _serialize_hour(hour: Hour, common_time: CommonTime, get_emails: Callable[[int], list[str]]) -> dict[str, Any]:
    tz, index = common_time.query.window.tz, common_time.attendee_index
    data: dict[str, Any] = {
        "start": format_rfc3339(hour.start, tz),
        "end": format_rfc3339(hour.end, tz),
        "minutes": hour.end - hour.start,
        "quorum_minutes": hour.quorum_minutes,
        "available_count": hour.throughout.bit_count(),
        "partly_count": hour.partly.bit_count(),
    }
    if common_time.query.include_names:
        minutes = hour.count_minutes(index, hour.partly)
        data["available"] = get_emails(hour.throughout)
        data["partly"] = [{"email": email, "minutes": minutes[email]} for email in get_emails(hour.partly)]
        data["missing"] = get_emails(hour.get_missing(index))
    return data
