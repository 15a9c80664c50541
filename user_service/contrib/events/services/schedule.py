"""The agreed time of an event: what the call takes, and whether people are free then."""

import random
import time
from collections.abc import Callable, Collection, Mapping, Sequence
from dataclasses import replace
from datetime import date
from functools import partial
from typing import Any, Literal

from django.utils import timezone
from django.utils.translation import gettext
from drf_spectacular.utils import OpenApiExample, extend_schema, extend_schema_field, extend_schema_serializer
from rest_framework import serializers
from rest_framework.exceptions import ErrorDetail, ValidationError
from rest_framework.request import Request
from rest_framework.response import Response

from common.api import authentication
from common.api.exceptions import Conflict, format_names
from common.api.fields import BufferField, ChoiceField, ListField
from common.api.schema import with_etag
from common.api.serializers import Errors
from common.domain import timezones, week
from common.domain.recurrence import FREQUENCIES, MAX_WEEKDAY_ORDINAL, MONTHLY, weekday_ordinal
from common.domain.timezones import EPOCH, MINUTE, to_local
from common.domain.window import MAX_SERIES_DAYS
from user_service.access.models import FREEBUSY, SELF, WRITE_USERS, Caller
from user_service.access.services import require_any_scope
from user_service.contrib.events import store as events
from user_service.contrib.events.formatting import format_truncated_list
from user_service.contrib.events.ical import EVENT, SLOT, EventSerializer, respond
from user_service.contrib.events.models import Event, EventAggregate, Participant, Series, Slot, hours_to_intervals
from user_service.contrib.events.permissions import (
    EVENT_ID_PARAMETER,
    Credentials,
    EventBaseView,
    KeyRequired,
    get_credentials,
)
from user_service.contrib.events.serializers.events import NameField, SlotSerializer
from user_service.contrib.events.services.availability import get_conflicts
from user_service.contrib.events.services.reservations import ReservationConflict, hold_reservations, sync_reservations
from user_service.contrib.events.store import MAX_PARTICIPANTS, LeaseLost, TooManyEventChanges
from user_service.exceptions import HiddenUsers
from user_service.fields import DateField
from user_service.models import Availability
from user_service.services.availability import get_visible_availability

_MAY_MISS_DATES = "Leave this out: people may miss dates of a series."
ATTEMPTS = 20
PAUSE_SECONDS = 0.2  # at most, before the next attempt

# The names of people, or True for all who count.
ParticipantSelection = Sequence[str] | Literal[True]
# Their answers by name. Someone who has not answered has None.
ParticipantsByName = Mapping[str, Participant | None]


@extend_schema_field(
    {"oneOf": [{"const": True}, {"type": "array", "items": {"type": "string"}, "maxItems": MAX_PARTICIPANTS}]}
)
class PeopleField(ListField):
    """The names of people, or True for all who count."""

    child = NameField()

    def to_internal_value(self, data: Any) -> Any:
        return data is True or super().to_internal_value(data)


class SlotSeriesSerializer(serializers.Serializer[Any]):
    """How a meeting repeats."""

    repeat = ChoiceField(
        choices=FREQUENCIES, required=False, help_text="Meet again and again. An event can if it is about weekdays."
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


def get_series_errors(values: Mapping[str, Any]) -> Errors:
    """Check that the fields of a SlotSeriesSerializer belong together."""
    if "repeat" not in values:
        names = [name for name in ("until", "skipped") if name in values]
        return {name: [ErrorDetail("Only a series has this: send repeat as well.", code="one_of")] for name in names}
    if "until" not in values:
        return {"until": [ErrorDetail(gettext("A series needs its last date."), code="required")]}
    if not 0 <= (values["until"] - values["start"].date()).days <= MAX_SERIES_DAYS:
        message = gettext("The last date must be after the start, by at most %(count)s days.")
        return {"until": [ErrorDetail(message % {"count": MAX_SERIES_DAYS}, code="invalid_window")]}
    return {}


@extend_schema_serializer(component_name="NewSlot")
class ScheduleSerializer(SlotSerializer, SlotSeriesSerializer):
    """The time on which the group agrees."""

    if_free = PeopleField(
        required=False,
        max_length=MAX_PARTICIPANTS,
        help_text="Only agree if these people are free then: their names, or `true` for those who must come, which are "
        "all people unless the event names some. By default, this is not checked.",
    )
    buffer = BufferField()

    def cross_check(self, values: dict[str, Any], errors: Errors) -> Errors:
        if faults := errors or super().cross_check(values, errors) or get_series_errors(values):
            return faults
        now = timezone.now()
        if values["end"] <= now and values.get("until", date.min) < now.date():
            return {"end": [ErrorDetail(gettext("This time has passed."), code="past")]}
        checks = [name for name in ("if_free", "buffer") if values.get(name, 0) != 0]
        if "repeat" in values:
            return {name: [ErrorDetail(_MAY_MISS_DATES, code="one_of")] for name in checks}
        if checks == ["buffer"]:
            return {"buffer": [ErrorDetail("Only a check has one: send if_free as well.", code="one_of")]}
        return {}


def to_slot(body: Mapping[str, Any]) -> Slot:
    """Return the whole minutes of a validated SlotSerializer."""
    return (body["start"] - EPOCH) // MINUTE, -((EPOCH - body["end"]) // MINUTE)


def to_series(body: Mapping[str, Any]) -> Series | None:
    """Return the series of a validated SlotSeriesSerializer, if it has one."""
    return Series(body["repeat"], body["until"], tuple(body.get("skipped", ()))) if "repeat" in body else None


class NotFree(Conflict):
    """Some people are not free. `people` has their names and, for a series, `absences` the dates that each misses."""

    default_code = "not-free"

    @property
    def advice(self) -> str:
        """The error in the words of pages."""
        return gettext("%(names)s can’t come then") % {"names": format_truncated_list(self.extra["people"])}


class OutsideHours(Conflict):
    """The time is not within the hours of the event."""

    default_code = "outside-hours"
    default_detail = "This time is outside the event's hours. Choose another one, or leave out if_free."


def check_within_hours(event: Event) -> None:
    """Raise OutsideHours. Check this before reading weeks: organizers must not probe hours outside the event."""
    if event.slot and hours_to_intervals(event.hours, event.timezone, *event.slot) != (event.slot,):
        raise OutsideHours


def schedule_event(
    event_id: str,
    slot: Slot | None,
    credentials: Credentials,
    series: Series | None = None,
    if_free: ParticipantSelection | None = None,
    buffer: int = 0,
) -> EventAggregate:
    """Set the agreed time, or open the event again. Those who answered as users are busy then everywhere else.

    A booked meeting only moves to a time that suits all its people, and never loses its time.

    With `if_free`, only agree if these people are free, also for `buffer` minutes before and after: raise OutsideHours
    and NotFree. Raise ValidationError for a series that the event cannot have, UnknownEvent, and what `check_change`
    raises.
    """

    def edit(record: EventAggregate) -> EventAggregate:
        credentials.check_can_change(record)
        if record.event.buffer is not None:
            return _move(record, slot, series, credentials)
        left = record.event.left if slot == record.event.slot else ()
        event = replace(record.event, slot=slot, series=series, left=left)
        validate_series(event)
        if if_free is not None:
            check_within_hours(event)
        return record._replace(event=event)

    def find_asked(before: EventAggregate, after: EventAggregate) -> ParticipantsByName:
        names = [answer.name for answer in after.required_participants] if if_free is True else if_free or ()
        return {name: after.find(name) for name in names}

    booked = events.get(event_id).event
    if booked.buffer is not None:
        return update_if_free(event_id, edit, buffer=booked.buffer)
    if slot and if_free is not None:
        return update_if_free(event_id, edit, find_asked, buffer)
    record = events.update(event_id, edit)
    sync_reservations(event_id)
    return record


def with_booking_time(event: Event, slot: Slot, series: Series | None) -> Event:
    """Return a booked meeting at this time. Raise ValidationError for a series that it cannot have.

    It has no other hours: everyone with the link can ask when its people are free in these.
    """
    first, last = (to_local(minute, timezones.get_timezone(event.timezone)) for minute in slot)
    start = (first.hour * 60 + first.minute) // week.QUARTER_MINUTES
    end = -(-(last.hour * 60 + last.minute) // week.QUARTER_MINUTES) or week.QUARTERS_PER_DAY
    hours: dict[str, Any] = {"dates": (first.date(),), "start": start, "end": end, "duration": slot[1] - slot[0]}
    event = replace(event, slot=slot, series=series, **hours)
    validate_series(event)
    return event


def _move(record: EventAggregate, slot: Slot | None, series: Series | None, credentials: Credentials) -> EventAggregate:
    """Return a booked meeting at another time. Its organizer must still see when its people are free."""
    if slot is None:
        raise Conflict("This meeting was booked for its time. Delete the event to cancel it.")
    event = with_booking_time(record.event, slot, series)
    if not {*event.meetings} <= {*record.event.meetings}:
        _, hidden = get_bookable_users(credentials.caller, [answer.email for answer in record.answers.values()])
        if hidden:
            raise HiddenUsers(hidden)
    return record._replace(event=event)


def get_bookable_users(caller: Caller | None, emails: Collection[str]) -> tuple[list[Availability], list[str]]:
    """Return the users whom a caller can book, who see when they are free, and the emails of others."""
    if caller is None:
        raise KeyRequired("Log in to book people.")
    for scope in (SELF, FREEBUSY):
        require_any_scope(caller, (scope, WRITE_USERS))
    authentication.acts_on_other_user.set(True)  # for the audit log
    return get_visible_availability(caller, sorted(emails))


def validate_series(event: Event) -> None:
    """Raise ValidationError if the event cannot have its series."""
    if not (event.slot and event.series):
        return
    first = to_local(event.slot[0], timezones.get_timezone(event.timezone)).date()
    if event.dates and event.buffer is None:
        message = gettext("This event asks about single dates. Only an event on weekdays can repeat.")
        fault = ("repeat", message, "single_dates")
    elif event.series.repeat == MONTHLY and weekday_ordinal(first) > MAX_WEEKDAY_ORDINAL:
        message = gettext("Not every month has a fifth one. Choose a start in the first four weeks of a month.")
        fault = ("start", message, "fifth_week")
    elif event.meetings[:1] != [event.slot]:
        fault = ("skipped", "The first meeting is on this date. Choose a later start.", "first_meeting")
    else:
        return
    field, message, code = fault
    raise ValidationError({field: [ErrorDetail(message, code=code)]})


def find_joining(before: EventAggregate, after: EventAggregate) -> ParticipantsByName:
    """Return the people whose answer to an agreed time is new. With a new time, these are all."""
    if after.event.series and after.event.buffer is None:
        raise ValidationError({"if_free": [ErrorDetail(_MAY_MISS_DATES, code="one_of")]})
    known = before.answers if {*after.event.meetings} <= {*before.event.meetings} else {}
    people = after.answers.items() if after.event.slot else ()
    return {answer.name: answer for name, answer in people if known.get(name) != answer}


def update_if_free(
    event_id: str,
    edit: Callable[[EventAggregate], EventAggregate],
    find_asked: Callable[[EventAggregate, EventAggregate], ParticipantsByName] = find_joining,
    buffer: int = 0,
    new: EventAggregate | None = None,
    moved: EventAggregate | None = None,
) -> EventAggregate:
    """Store what `edit` returns if the people whom `find_asked` returns are free at all of its meetings.

    They need `buffer` minutes before and after each, too. Of a series that a person has booked, one date for each is
    enough. The time of `moved`, another event, is not in the way. If there is no event with this id, `edit` gets `new`.
    Otherwise change nothing, and raise NotFree, TooManyEventChanges, or what `edit` raises.
    """

    def confirm(expected: tuple[list[Slot], ParticipantsByName], record: EventAggregate) -> EventAggregate:
        after = edit(record)
        if (after.event.meetings, find_asked(record, after)) != expected:
            raise ReservationConflict
        return after

    for _ in range(ATTEMPTS):
        record = events.get(event_id, new)
        after = edit(record)
        meetings, asked = after.event.meetings, find_asked(record, after)
        check = partial(_find_missed, after.event, record, asked, buffer, moved)
        if missed := check():
            raise _refuse(after.event, missed)
        emails = [answer.email for answer in asked.values() if answer and answer.email]
        change = partial(events.update, event_id, partial(confirm, (meetings, asked)), new=new)
        try:
            return hold_reservations(event_id, meetings, emails, check, change)
        except (LeaseLost, ReservationConflict):
            time.sleep(random.uniform(0, PAUSE_SECONDS))  # noqa: S311
    raise TooManyEventChanges


def _find_missed(
    event: Event, before: EventAggregate, asked: ParticipantsByName, buffer: int, moved: EventAggregate | None
) -> dict[str, list[Slot]]:
    """Return to which meetings people cannot come. Of a series that a person has booked, one date is enough."""
    missed = get_conflicts(before, asked, event.meetings, buffer, moved)
    may_miss = event.series is not None and event.uid is None
    return {name: slots for name, slots in missed.items() if not may_miss or len(slots) == len(event.meetings)}


def _refuse(event: Event, missed: Mapping[str, Sequence[Slot]]) -> NotFree:
    """Return the error for people who are not free at some of the meetings."""
    people, when, more = list(missed), "at this time", {}
    if event.series:
        days = {slot: str(day) for day, slot in event.occurrences.items()}
        when, more = "on all dates", {"absences": {name: [days[slot] for slot in missed[name]] for name in people}}
    return NotFree(
        f"{format_names(people)} {'is' if len(people) == 1 else 'are'} not free {when}.", people=people, **more
    )


@with_etag(EVENT_ID_PARAMETER)
class SlotView(EventBaseView):
    """The agreed time of an event."""

    serializer_class = ScheduleSerializer

    @extend_schema(
        operation_id="agree_on_slot",
        responses=EventSerializer,
        examples=[
            OpenApiExample("Noon", SLOT, request_only=True),
            OpenApiExample("Agreed", EVENT | {"state": "agreed", "slot": SLOT}, response_only=True),
        ],
    )
    def put(self, request: Request, event_id: str) -> Response:
        """Agree on a time.

        Needs the organizer's key. The event then takes no more answers. Those who answered as users are busy at this
        time in all other events and questions. With `repeat`, the group meets again and again. With `if_free`, the
        response is a 409 if people are not free any more, with their names in `people`.
        """
        body = self.validate_body()
        when = to_slot(body), get_credentials(request), to_series(body)
        return respond(request, schedule_event(event_id, *when, body.get("if_free"), body["buffer"]))

    @extend_schema(operation_id="drop_slot", responses={200: EventSerializer})
    def delete(self, request: Request, event_id: str) -> Response:
        """Drop the agreed time.

        Needs the organizer's key. The event takes answers again.
        """
        return respond(request, schedule_event(event_id, None, get_credentials(request)))
