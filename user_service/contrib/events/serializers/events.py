"""The fields of an event: what requests may contain, and what they must be together."""

from collections import Counter
from collections.abc import Collection, Mapping
from datetime import timedelta
from typing import Any

from django.utils import timezone
from django.utils.translation import gettext, gettext_lazy
from drf_spectacular.utils import extend_schema_serializer
from rest_framework import serializers
from rest_framework.exceptions import ErrorDetail

from common.api.fields import (
    MAX_DURATION_MINUTES,
    ChoiceField,
    IntegerField,
    ListField,
    RFC3339Field,
    TextField,
    TimeZoneField,
)
from common.api.schema import with_examples
from common.api.serializers import Errors, StrictSerializer, make_optional
from common.domain import timezones, week
from common.domain.timezones import EPOCH, MINUTE
from user_service.contrib.events.identifiers import normalize_name
from user_service.contrib.events.models import Event, hours_to_intervals
from user_service.contrib.events.store import MAX_PARTICIPANTS
from user_service.fields import DateField, EndTimeField, StartTimeField

TITLE_MAX_LENGTH = 200
NAME_MAX_LENGTH = 100
MAX_DATES = 60
MAX_EVENT_DAYS = 92  # from the first date to the last
NEW_EVENT: dict[str, Any] = {
    "title": "Team lunch",
    "timezone": "Europe/Berlin",
    "dates": ["2030-01-08", "2030-01-09"],
    "start": "11:00",
    "end": "15:00",
}


class NameField(TextField):
    """The name of a person. It is part of a path."""

    default_error_messages = {"slash": gettext_lazy("Write the name without a slash.")}

    def __init__(self, **kwargs: Any) -> None:
        super().__init__(min_length=1, max_length=NAME_MAX_LENGTH, **kwargs)

    def to_internal_value(self, data: Any) -> str:
        name = super().to_internal_value(data)
        if "/" in name:
            self.fail("slash")
        return name


class NewNameField(NameField):
    """The name of a person who may be new."""

    default_error_messages = {"dots": gettext_lazy("Write a name that is not only dots.")}

    def to_internal_value(self, data: Any) -> str:
        name = super().to_internal_value(data)
        if normalize_name(name) in (".", ".."):  # clients resolve these in a path, which then means the whole event
            self.fail("dots")
        return name


class FirstTimeField(StartTimeField):
    """The first time of a day."""

    default_error_messages = {"midnight": gettext_lazy("Write 00:00 and the next day: 24:00 can only be an end.")}

    def to_internal_value(self, data: Any) -> int:  # type: ignore[override]
        """Return the number of the quarter, 0 to 95."""
        quarter = super().to_internal_value(data)
        if quarter == week.QUARTERS_PER_DAY:
            self.fail("midnight")
        return quarter


class DayHoursSerializer(StrictSerializer):
    """The hours of one date or weekday of an event."""

    date = DateField(required=False)
    day = ChoiceField(choices=week.DAYS, required=False)
    start = FirstTimeField()
    end = EndTimeField(help_text="If it is not later than `start`, it is on the next day.")

    def cross_check(self, values: dict[str, Any], errors: Errors) -> Errors:
        if len({"date", "day"} & (values.keys() | errors.keys())) != 1:
            return {"date": [ErrorDetail("Give either a date or a day.", code="one_of")]}
        return _check_hours(values)


def _check_hours(values: dict[str, Any]) -> Errors:
    # From 00:00 to 00:00 is a whole day.
    if not {"start", "end"} <= values.keys() or values["start"] != values["end"] or values["end"] == 0:
        return {}
    message = gettext("The end must differ from the start. A whole day is from 00:00 to 24:00.")
    return {"end": [ErrorDetail(message, code="invalid_interval")]}


class MeetingSerializer(serializers.Serializer[Any]):
    """What meetings are called, and where they are."""

    title = TextField(min_length=1, max_length=TITLE_MAX_LENGTH)
    place = TextField(
        default=None, allow_null=True, max_length=TITLE_MAX_LENGTH, help_text="An address, a room, or a link."
    )


class PlainFieldsSerializer(MeetingSerializer):
    """The fields of an event that requests, the store and responses have in the same form."""

    timezone = TimeZoneField()
    duration = IntegerField(
        default=60, min_value=1, max_value=MAX_DURATION_MINUTES, help_text="How many minutes the group wants to meet."
    )
    min_attendees = IntegerField(
        default=None,
        allow_null=True,
        min_value=1,
        max_value=MAX_PARTICIPANTS,
        help_text="How many of the people are enough. By default all of them.",
    )


class EventFieldsSerializer(StrictSerializer, PlainFieldsSerializer):
    """The fields of an event, as they are created and changed."""

    dates = ListField(
        child=DateField(),
        required=False,
        min_length=1,
        max_length=MAX_DATES,
        error_messages={"max_length": gettext_lazy("Choose at most {max_length} days.")},
        help_text=f"On which dates the group could meet: up to {MAX_DATES} within {MAX_EVENT_DAYS} days.",
    )
    weekdays = ListField(
        child=ChoiceField(choices=week.DAYS),
        required=False,
        min_length=1,
        max_length=len(week.DAYS),
        help_text="Instead of dates: on which days of any week.",
    )
    start = FirstTimeField(help_text="The first time of each day, in quarters of an hour.")
    end = EndTimeField(help_text="The end of each day. If it is not later than `start`, it is on the next day.")
    other_hours = ListField(
        child=DayHoursSerializer(),
        default=list,
        max_length=MAX_DATES,
        help_text="The hours of days on which they differ from `start` and `end`.",
    )
    closes_at = RFC3339Field(default=None, allow_null=True, help_text="After this time only the organizer can answer.")

    def get_fields(self) -> dict[str, Any]:
        """Return the fields in the order in which errors are listed: days and hours first, then all other limits."""
        fields = super().get_fields()
        return fields | {name: fields.pop(name) for name in ("duration", "min_attendees", "closes_at")}

    def cross_check(self, values: dict[str, Any], errors: Errors) -> Errors:
        faults: Errors = {}
        if {"dates", "weekdays"} <= values.keys():
            faults["weekdays"] = [ErrorDetail("Give either dates or weekdays, not both.", code="one_of")]
        dates = values.get("dates")
        if dates and (max(dates) - min(dates)).days >= MAX_EVENT_DAYS:
            message = gettext("The dates must lie within %(count)s days.") % {"count": MAX_EVENT_DAYS}
            faults["dates"] = [ErrorDetail(message, code="too_long")]
        days = [str(each.get("date") or each["day"]) for each in values.get("other_hours", [])]
        if repeated := [day for day, count in Counter(days).items() if count > 1]:
            message = f"Give the hours of {', '.join(repeated)} only once."
            faults["other_hours"] = [ErrorDetail(message, code="repeated")]
        return faults | _check_hours(values)


@with_examples({"Lunch on one of two days": NEW_EVENT})
@extend_schema_serializer(component_name="NewEvent")
class EventCreateSerializer(EventFieldsSerializer):
    """A new event. It has either dates or weekdays."""

    def cross_check(self, values: dict[str, Any], errors: Errors) -> Errors:
        if not {"dates", "weekdays"} & (values.keys() | errors.keys()):
            return {"dates": [ErrorDetail("Give dates, such as 2026-12-24, or weekdays.", code="required")]}
        if faults := super().cross_check(values, errors) or errors:
            return faults
        return find_faults(Event(id="", key="", created_at=timezone.now(), **normalize(values)), values)


@with_examples({"One more date": {"dates": ["2030-01-08", "2030-01-10"]}})
@extend_schema_serializer(component_name="EventChanges")
class EventUpdateSerializer(EventFieldsSerializer):
    """Changes of an event. Answers stay, also those for dates that are removed."""

    required_people = ListField(
        child=NameField(),
        max_length=MAX_PARTICIPANTS,
        help_text="The names of the people who must come. The others are then optional. By default all count alike.",
    )

    def get_fields(self) -> dict[str, Any]:
        fields = make_optional(super().get_fields())
        fields["timezone"].allow_legacy_names = True
        return fields


class SlotSerializer(StrictSerializer):
    """The time on which the group has agreed."""

    start = RFC3339Field()
    end = RFC3339Field(help_text="Exclusive. At most a day after `start`.")

    def cross_check(self, values: dict[str, Any], errors: Errors) -> Errors:
        # On the day when the clocks go back, there are 25 hours.
        if errors or timedelta() < values["end"] - values["start"] <= timedelta(hours=25):
            return {}
        message = "The end must be later than the start, by at most a day."
        return {"end": [ErrorDetail(message, code="invalid_interval")]}


def normalize(values: Mapping[str, Any]) -> dict[str, Any]:
    """Return validated fields of a request as an Event has them."""
    fields = dict(values)
    if "dates" in fields:
        fields |= {"dates": tuple(sorted(set(fields["dates"]))), "weekdays": ()}
    elif "weekdays" in fields:
        fields |= {"weekdays": tuple(sorted(map(week.DAYS.index, set(fields["weekdays"])))), "dates": ()}
    if fields.get("end") == 0:
        fields["end"] = week.QUARTERS_PER_DAY
    if "other_hours" in fields:
        fields["other_hours"] = {
            str(each.get("date") or each["day"]): (each["start"], each["end"] or week.QUARTERS_PER_DAY)
            for each in fields["other_hours"]
        }
    if fields.get("closes_at"):
        fields["closes_at"] = (fields["closes_at"] - EPOCH) // MINUTE
    fields.pop("required_people", None)  # those are stored by the keys of their answers
    return fields


def find_faults(event: Event, changed: Collection[str]) -> Errors:
    """Check the fields of a changed event against each other. Return the errors."""
    faults = _check_hours({"start": event.start, "end": event.end})
    if strangers := [day for day in event.other_hours if day not in event.days]:
        message = gettext("The event does not ask about %(days)s.") % {"days": ", ".join(strangers)}
        faults["other_hours"] = [ErrorDetail(message, code="unknown")]
    today = timezone.now().astimezone(timezones.get_timezone(event.timezone)).date()
    if event.dates and "dates" in changed and event.dates[-1] < today:
        faults["dates"] = [ErrorDetail(gettext("All of these dates are in the past."), code="past")]
    has_new_hours = not {"dates", "start", "end", "timezone", "other_hours"}.isdisjoint(changed)
    if (
        event.dates
        and has_new_hours
        and not faults
        and not hours_to_intervals(event.hours, event.timezone, *event.span())
    ):
        message = gettext("The clocks in %(zone)s go forward then, so these hours do not exist. Choose others.")
        faults["start"] = [ErrorDetail(message % {"zone": event.timezone}, code="skipped")]
    return faults
