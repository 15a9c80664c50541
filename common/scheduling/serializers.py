"""The parameters of an availability query, and the parts that all query results share."""

from collections import Counter
from collections.abc import Mapping
from datetime import datetime
from typing import Any
from zoneinfo import ZoneInfo

from django.utils import timezone
from django.utils.translation import ngettext
from drf_spectacular.utils import OpenApiExample, extend_schema_field, extend_schema_serializer
from rest_framework import serializers
from rest_framework.exceptions import ErrorDetail, ValidationError

from common.api.exceptions import format_names
from common.api.fields import (
    BookingIdField,
    BooleanField,
    BufferField,
    DateOrDateTimeField,
    EmailListField,
    EventIdField,
    IntegerField,
    ListField,
    QueryTimeZoneField,
)
from common.api.serializers import Errors, ServiceSerializer, StrictSerializer
from common.api.validators import validate_new_timezone
from common.domain import group, timezones
from common.domain.group import EmptyReason
from common.domain.sync_status import GroupSyncStatus
from common.domain.timezones import MINUTE, format_rfc3339, weekday_name
from common.domain.week import DAYS
from common.domain.window import MAX_WINDOW_DAYS, Window, WindowError, WindowRequest
from common.scheduling.exceptions import get_window_errors
from common.scheduling.formatting import list_partially_synced
from common.scheduling.models import MAX_NAMED_BY_DEFAULT, AvailabilityQuery, CommonTime, Pool, ResolvedQuery

MAX_ATTENDEES = 10_000
MAX_ATTENDEES_IN_URL = 50
MAX_ATTENDEES_OF_SERIES = 1000
MAX_POOLS = 10

EXAMPLE_QUERY: dict[str, Any] = {
    "attendees": ["ann@example.org", "bob@example.org"],
    "timezone": "Europe/Berlin",
    "start": "2030-01-07",
}
EXAMPLE_RESULT: dict[str, Any] = {
    **EXAMPLE_QUERY,
    "start": "2030-01-07T00:00:00+01:00",
    "end": "2030-01-14T00:00:00+01:00",
    "calendars": None,
}
QUERY_EXAMPLES = [OpenApiExample("Two people, one week", EXAMPLE_QUERY)]


# Input


class PoolSerializer(StrictSerializer):
    """Interchangeable attendees, such as rooms, of which only some are needed."""

    attendees = EmailListField(allow_empty=False, help_text="The emails of the pool's members.")
    min_attendees = IntegerField(default=1, min_value=1, help_text="How many members are needed.")

    def validate_partial(self, attrs: Mapping[str, Any], errors: Mapping[str, Any]) -> Errors:
        return _get_quorum_errors(attrs)


@extend_schema_serializer(component_name="Question", examples=QUERY_EXAMPLES)
class AvailabilityQuerySerializer(StrictSerializer):
    """A query for the times at which a group can meet."""

    alternatives = ("attendees", "event", "pools")
    max_attendees = MAX_ATTENDEES
    # Earlier releases stored EST and MST. Only a query that another service forwards may still use them.
    allow_legacy_timezone = False

    attendees = EmailListField(
        allow_empty=False, required=False, help_text="Emails of the required attendees. Duplicates are ignored."
    )
    event = EventIdField(
        required=False,
        help_text="Instead of `attendees`: the participants of this event. The quorum, window and time zone then "
        "default to those of the event.",
    )
    optional_attendees = EmailListField(default=list, help_text="Emails of optional attendees.")
    min_attendees = IntegerField(
        required=False, min_value=1, help_text="Quorum: how many of `attendees` are enough. Default: all of them."
    )
    pools = ListField(
        child=PoolSerializer(),
        required=False,
        max_length=MAX_POOLS,
        help_text="Groups of which only some members are needed, such as one of three rooms. `available` lists all "
        "free members, so that you can choose. With `repeat`, it lists only those that are free on every date.",
    )
    buffer = BufferField()
    booking = BookingIdField(
        required=False,
        help_text="The id of a booking to reschedule. Its own time does not count as busy. Requires `users:write`, "
        "except for the event id of a meeting that was booked on the pages.",
    )
    start = DateOrDateTimeField(
        allow_naive=True,
        required=False,
        help_text="Start of the window: a date, or a time with an offset. With `timezone`, the offset is optional. "
        "Default: now, rounded up to the hour in `timezone`.",
    )
    end = DateOrDateTimeField(
        allow_naive=True,
        required=False,
        help_text=f"End of the window, exclusive. Default: 7 days after `start`. At most {MAX_WINDOW_DAYS} days.",
    )
    timezone = QueryTimeZoneField(required=False, allow_legacy_names=True)
    names = BooleanField(
        required=False,
        help_text="Whether to list the available and missing attendees, or only count them. "
        f"Default: true for up to {MAX_NAMED_BY_DEFAULT} attendees.",
    )

    def validate_partial(self, attrs: Mapping[str, Any], errors: Mapping[str, Any]) -> Errors:
        new_errors = get_local_time_errors(attrs, errors)
        if "event" in attrs:
            return new_errors | _get_event_errors(attrs, errors)
        can_build_window = not new_errors and {"start", "end", "timezone", "repeat"}.isdisjoint(errors)
        if not any(name in attrs or name in errors for name in self.alternatives):
            new_errors["attendees"] = [ErrorDetail("This field is required.", code="required")]
        new_errors |= self._get_timezone_errors(attrs)
        new_errors |= self._get_attendee_errors(attrs)
        if can_build_window:
            try:
                _build_window(attrs)
            except WindowError as exc:
                new_errors |= get_window_errors(exc)
        return new_errors

    def validate(self, attrs: dict[str, Any]) -> dict[str, Any]:
        """Add `window`, and drop optional attendees who are also required."""
        try:
            window = _build_window(attrs)
        except WindowError as exc:  # the default start is the current time, which has advanced since `validate_partial`
            raise ValidationError(get_window_errors(exc)) from None
        return {**attrs, "window": window, "optional_attendees": _get_optional_attendees(attrs)}

    def create(self, validated_data: dict[str, Any]) -> AvailabilityQuery:
        optional_attendees = validated_data["optional_attendees"]
        pools = [Pool(**pool) for pool in validated_data.get("pools", ())]
        # Without any of these, all attendees are available in every interval, so there is no attendance to report.
        attendance_varies = (
            "min_attendees" in validated_data or "event" in validated_data or optional_attendees or pools
        )
        return AvailabilityQuery(
            attendees=validated_data.get("attendees", []),
            optional_attendees=optional_attendees,
            quorum=_get_quorum(validated_data),
            window=validated_data["window"],
            include_names=validated_data.get("names", len(_get_all_attendees(validated_data)) <= MAX_NAMED_BY_DEFAULT),
            include_attendance=bool(attendance_varies),
            repeat=validated_data.get("repeat"),
            pools=pools,
            buffer=validated_data["buffer"],
            event_id=validated_data.get("event"),
            booking_id=validated_data.get("booking"),
        )

    def _get_timezone_errors(self, attrs: Mapping[str, Any]) -> Errors:
        if not self.allow_legacy_timezone:
            try:
                validate_new_timezone(attrs)
            except ValidationError as exc:
                return serializers.as_serializer_error(exc)
        return {}

    def _get_attendee_errors(self, attrs: Mapping[str, Any]) -> Errors:
        """Check the number of attendees and the quorum, and that no pool member appears elsewhere."""
        errors: Errors = {}
        emails = _get_all_attendees(attrs)
        post_limit = MAX_ATTENDEES_OF_SERIES if "repeat" in attrs else MAX_ATTENDEES
        limit = min(self.max_attendees, post_limit)
        if len(emails) > limit:
            message = f"At most {limit} attendees, optional ones included."
            if limit < post_limit:
                message += f" Send up to {post_limit} in a POST."
            errors["attendees"] = [ErrorDetail(message, code="too_many")]
        if emails:
            errors |= _get_quorum_errors(attrs)
        if duplicates := [email for email, count in Counter(emails).items() if count > 1]:
            errors["pools"] = [
                ErrorDetail(
                    f"A pool member cannot be listed anywhere else: {format_names(duplicates)}.", code="repeated"
                )
            ]
        return errors


def _get_optional_attendees(attrs: Mapping[str, Any]) -> list[str]:
    return sorted(set(attrs.get("optional_attendees", ())).difference(attrs.get("attendees", ())))


def _get_all_attendees(attrs: Mapping[str, Any]) -> list[str]:
    pool_attendees = [email for pool in attrs.get("pools", ()) for email in pool["attendees"]]
    return [*attrs.get("attendees", ()), *_get_optional_attendees(attrs), *pool_attendees]


def _get_quorum(attrs: Mapping[str, Any]) -> int | None:
    """Return how many of the attendees are enough, or None if the event decides."""
    if "min_attendees" in attrs:
        return int(attrs["min_attendees"])
    if "event" in attrs:
        return None
    attendee_count = len(attrs.get("attendees", ()))
    # A series rarely suits everyone on every date, so one attendee is enough.
    return min(attendee_count, 1) if "repeat" in attrs else attendee_count


def _get_quorum_errors(attrs: Mapping[str, Any]) -> Errors:
    count = len(attrs.get("attendees", ()))
    if attrs.get("min_attendees", 0) <= count:
        return {}
    message = ngettext("There is only %(count)s attendee.", "There are only %(count)s attendees.", count)
    return {"min_attendees": [ErrorDetail(message % {"count": count}, code="max_value")]}


def _get_event_errors(attrs: Mapping[str, Any], errors: Mapping[str, Any]) -> Errors:
    """Return an error for each parameter that cannot be combined with `event`."""
    message = "This parameter cannot be combined with `event`."
    names = ("attendees", "optional_attendees", "pools", "buffer", "booking")
    return {name: [ErrorDetail(message, code="one_of")] for name in names if attrs.get(name) or name in errors}


def _build_window(attrs: Mapping[str, Any]) -> Window | WindowRequest:
    """Return the window, resolved if its time zone is known already. Raise WindowError."""
    attrs = localize_times(attrs)
    request = WindowRequest(
        attrs.get("start"), attrs.get("end"), _next_minute(), "repeat" in attrs, attrs.get("timezone")
    )
    if "event" in attrs:
        return request  # user-service resolves it with the dates of the event
    if request.timezone:
        return request.resolve(timezones.get_timezone(request.timezone))
    request.get_bounds()  # raises if the window is invalid in every time zone
    return request


def _next_minute() -> datetime:
    """Return the current time rounded up to the minute, so that requests within a minute share cached windows."""
    now = timezone.now()
    minute = now.replace(second=0, microsecond=0)
    return minute if minute == now else minute + MINUTE


def get_local_time_errors(attrs: Mapping[str, Any], errors: Mapping[str, Any]) -> Errors:
    """Return an error for a `start` or `end` without an offset, unless the request has a `timezone`."""
    if "timezone" in attrs or "timezone" in errors:
        return {}
    message = "Add `timezone`, such as Europe/Berlin, or an offset, such as 2026-11-23T09:00:00+01:00."
    return {name: [ErrorDetail(message, code="invalid_time")] for name in _get_naive_times(attrs)}


def localize_times(attrs: Mapping[str, Any]) -> dict[str, Any]:
    """Return a copy of `attrs` in which a `start` or `end` without an offset is interpreted in `timezone`."""
    localized = dict(attrs)
    if "timezone" in attrs:
        for name in _get_naive_times(attrs):
            localized[name] = timezones.to_aware(attrs[name], timezones.get_timezone(attrs["timezone"]))
    return localized


def _get_naive_times(attrs: Mapping[str, Any]) -> list[str]:
    return [name for name in ("start", "end") if isinstance(attrs.get(name), datetime) and not attrs[name].tzinfo]


# Output


class AttendeeListField(serializers.ListField):
    """Emails or, for an event, the names of participants."""

    child = serializers.CharField()


@extend_schema_field({"oneOf": [{"type": "array", "items": {"type": "string"}}, {"type": "integer"}]})
class AttendeesOrCountField(serializers.Field[Any, Any, Any, Any]):
    """Sorted emails or, with names=false, their number."""


class IntervalSerializer(ServiceSerializer):
    """An interval, and who is available in it."""

    start = serializers.DateTimeField()
    end = serializers.DateTimeField(help_text="Exclusive.")
    day = serializers.ChoiceField(choices=DAYS, help_text="Weekday of the start, in the time zone of the result.")
    available_count = serializers.IntegerField()
    available = AttendeeListField(required=False, help_text="Omitted with names=false.")
    missing = AttendeeListField(required=False, help_text="Omitted with names=false.")


@extend_schema_serializer(component_name="Reading")
class SyncStatusSerializer(ServiceSerializer):
    """How up to date the calendars of one attendee are."""

    as_of = serializers.DateTimeField(allow_null=True, help_text="The time of the oldest sync.")
    until = serializers.DateTimeField(allow_null=True, help_text="Until when all of their calendars are synced.")


class CalendarsSerializer(ServiceSerializer):
    """How complete the busy time behind a result is."""

    as_of = serializers.DateTimeField(allow_null=True, help_text="The time of the oldest sync, if there is one.")
    stale = AttendeesOrCountField(help_text="Attendees with a calendar whose recent syncs have failed or did not run.")
    unread = AttendeesOrCountField(help_text="Attendees with a calendar that has never been synced.")
    beyond = AttendeesOrCountField(help_text="Attendees with a calendar that is not synced to the end of the window.")
    partial = AttendeesOrCountField(  # type: ignore[assignment]  # the metaclass separates fields from attributes
        help_text="Attendees with an account or a calendar that could only be synced in part."
    )
    readings = serializers.DictField(
        child=SyncStatusSerializer(),
        required=False,
        help_text="Details about the attendees in `stale`, `unread` and `beyond`, by email. Omitted with names=false.",
    )


# Subclasses implement `to_representation` with the `serialize_` functions below. Rendering field by field would take
# five times as long for a large result.
class QueryResultSerializer(ServiceSerializer):
    """The resolved query and, if nothing was found, the reason."""

    event = serializers.CharField(required=False, help_text="The id of the event, if the query has one.")
    attendees = AttendeeListField(help_text="Emails, or the names of the event's participants.")
    optional_attendees = AttendeeListField(required=False)
    pools = PoolSerializer(many=True, required=False, help_text="If the query has any.")
    buffer = serializers.IntegerField(required=False, help_text="If the query has one.")
    booking = serializers.CharField(required=False, help_text="If the query has one.")
    timezone = serializers.CharField()
    start = serializers.DateTimeField(help_text="Start of the window.")
    end = serializers.DateTimeField(help_text="End of the window, exclusive.")
    empty_reason = serializers.ChoiceField(
        choices=[group.NO_AVAILABILITY, group.NO_OVERLAP], allow_null=True, help_text="Why there is no common time."
    )
    blockers_count = serializers.IntegerField(
        required=False, help_text="If there is no common time: how many attendees prevent it."
    )
    blockers = AttendeeListField(
        required=False, help_text="If there is no common time: the attendees who prevent it. Omitted with names=false."
    )
    because = serializers.DictField(
        child=serializers.ChoiceField(choices=group.BLOCKER_REASONS),
        required=False,
        help_text="Why each blocker is not available.",
    )
    calendars = CalendarsSerializer(
        allow_null=True, help_text="How complete the attendees' busy time is. Null if no attendee has a calendar."
    )


def serialize_query(query: ResolvedQuery) -> dict[str, Any]:
    """Return the fields of a result that repeat its query."""
    data: dict[str, Any] = {}
    if query.event_id:
        data["event"] = query.event_id
    data["attendees"] = query.attendees
    if query.optional_attendees:
        data["optional_attendees"] = query.optional_attendees
    if query.pools:
        data["pools"] = [pool._asdict() for pool in query.pools]
    if query.buffer:
        data["buffer"] = query.buffer
    if query.booking_id:
        data["booking"] = query.booking_id
    data.update(query.window.to_params())
    return data


def serialize_interval(start: int, end: int, tz: ZoneInfo) -> dict[str, Any]:
    return {"start": format_rfc3339(start, tz), "end": format_rfc3339(end, tz), "day": weekday_name(start, tz)}


def serialize_attendance(common_time: CommonTime, present: int) -> dict[str, Any]:
    """Return who is available and who is missing or, with names=false, only how many are available."""
    data: dict[str, Any] = {"available_count": present.bit_count()}
    if common_time.query.include_names:
        index = common_time.attendee_index
        data["available"] = index.to_emails(present)
        data["missing"] = index.to_emails(index.everyone & ~present)
    return data


def serialize_diagnostics(common_time: CommonTime, reason: EmptyReason | None) -> dict[str, Any]:
    """Return why nothing was found, if so, and how complete the attendees' busy time is."""
    query, calendars = common_time.query, common_time.calendars
    data: dict[str, Any] = {"empty_reason": reason.code if reason else None}
    if reason and reason.longest_minutes is not None:
        data["longest_minutes"] = reason.longest_minutes
    elif reason:
        data["blockers_count"] = reason.blockers.bit_count()
        if query.include_names:
            data["blockers"] = common_time.attendee_index.to_emails(reason.blockers)
            data["because"] = dict(sorted(reason.blocker_reasons.items()))
    data["calendars"] = _serialize_calendars(calendars, query) if calendars else None
    return data


def _serialize_calendars(calendars: GroupSyncStatus, query: ResolvedQuery) -> dict[str, Any]:
    def format_time(minute: int | None) -> str | None:
        return None if minute is None else format_rfc3339(minute, query.window.tz)

    emails_by_issue = {
        "stale": calendars.stale,
        "unread": calendars.unread,
        "beyond": calendars.beyond,
        "partial": list_partially_synced(calendars),
    }
    data: dict[str, Any] = {"as_of": format_time(calendars.as_of)}
    for issue, emails in emails_by_issue.items():
        data[issue] = emails if query.include_names else len(emails)
    if query.include_names and calendars.coverage:
        data["readings"] = {
            email: {"as_of": format_time(as_of), "until": format_time(until)}
            for email, (as_of, until) in calendars.coverage.items()
        }
    return data
