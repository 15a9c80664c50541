"""The calls that create, change and delete an event."""

import re
from collections.abc import Mapping
from dataclasses import replace
from http import HTTPStatus
from typing import Any

from django.conf import settings
from django.http import HttpRequest
from django.http.response import HttpResponseBase
from django.utils import timezone
from django.utils.translation import gettext, override
from django.views.decorators.csrf import csrf_exempt
from drf_spectacular.utils import OpenApiParameter, extend_schema, extend_schema_field
from rest_framework import serializers
from rest_framework.exceptions import ErrorDetail, ValidationError
from rest_framework.permissions import AllowAny
from rest_framework.request import Request
from rest_framework.response import Response

from common import ical
from common.api.fields import EVENT_ID_PATTERN, ChoiceField, ParsedField
from common.api.schema import ETAG_HEADER, no_content, with_etag
from common.api.serializers import StrictSerializer
from common.api.validators import validate_new_timezone
from common.api.views import ServiceView
from common.views import NotFoundView
from user_service.contrib.events import permissions
from user_service.contrib.events import store as events
from user_service.contrib.events.ical import CreatedEventSerializer, EventSerializer, respond
from user_service.contrib.events.identifiers import ID_LENGTH, generate_key, hash_key
from user_service.contrib.events.models import Event, EventAggregate
from user_service.contrib.events.serializers.events import (
    EventCreateSerializer,
    EventUpdateSerializer,
    find_faults,
    normalize,
)
from user_service.contrib.events.services.availability import change_hours
from user_service.contrib.events.services.reservations import sync_reservations

MAX_POLLED_EVENTS = 1000
_LOCATION = OpenApiParameter(
    "Location", location=OpenApiParameter.HEADER, response=[201], description="The path of the event."
)


def create_event(fields: Mapping[str, Any], creator: str | None = None) -> tuple[EventAggregate, str]:
    """Return an event, and the organizer's key, which is shown only once."""
    event_id, key = generate_key(ID_LENGTH), generate_key()
    event = Event(id=event_id, created_at=timezone.now(), key=hash_key(key), creator=creator, **normalize(fields))
    return events.update(event.id, lambda record: record, new=EventAggregate(event, {}, 0, 0)), key


def update_event(event_id: str, changes: Mapping[str, Any], credentials: permissions.Credentials) -> EventAggregate:
    """Store these validated changes. Answers stay as they are, also in hours that are added.

    Raise ValidationError, UnknownEvent, and what `check_change` raises.
    """
    fields = normalize(changes)

    def edit(record: EventAggregate) -> EventAggregate:
        credentials.check_can_change(record)
        if record.event.buffer is not None and (others := changes.keys() - {"title", "place"}):
            message = "This meeting was booked: only its title and place can change here. PUT .../slot moves it."
            raise ValidationError({name: [ErrorDetail(message, code="booked")] for name in sorted(others)})
        validate_new_timezone(fields, record.event.timezone)
        event = replace(record.event, **fields)
        if "other_hours" not in fields:
            left = {day: hours for day, hours in event.other_hours.items() if day in event.days}
            event = replace(event, other_hours=left)
        if faults := find_faults(event, fields):
            raise ValidationError(faults)
        if "required_people" in changes:
            required = {record.find_key(name): name for name in changes["required_people"]}
            if strangers := [name for key, name in required.items() if key not in record.answers]:
                known = ", ".join(answer.name for answer in record.answers.values()) or "-"
                names = {"name": ", ".join(strangers), "known": known}
                message = gettext("There is no answer by %(name)s. Names: %(known)s.") % names
                raise ValidationError({"required_people": [ErrorDetail(message, code="unknown")]})
            event = replace(event, required=tuple(sorted(required)))
        return change_hours(record, event)

    record = events.update(event_id, edit)
    if record.event.series:  # it keeps its time by the clock of the event's time zone, which may be another one now
        sync_reservations(event_id)
    return record


def delete_event(event_id: str, credentials: permissions.Credentials) -> None:
    """Remove an event with all answers. Raise UnknownEvent, and what `check_change` raises."""
    events.delete(event_id, credentials.check_can_change)
    sync_reservations(event_id)


class EventsView(permissions.EventBaseView):
    """New events."""

    serializer_class = EventCreateSerializer

    @extend_schema(
        operation_id="create_event", responses={201: CreatedEventSerializer}, parameters=[ETAG_HEADER, _LOCATION]
    )
    def post(self, request: Request) -> Response:
        """Create an event.

        The answer has the organizer's `key`, which is shown only once. Share the link of the page, `url`.
        """
        credentials = permissions.get_credentials(request)
        permissions.check_can_create(credentials.caller)
        fields = self.validate_body()
        credentials.limit("new")
        record, key = create_event(fields, credentials.creator)
        response = respond(request, record, HTTPStatus.CREATED, key=key)
        response["Location"] = f"/events/{record.event.id}"
        return response


class EventQuerySerializer(StrictSerializer):
    """How to read an event."""

    language = ChoiceField(
        choices=[code for code, _ in settings.LANGUAGES],
        required=False,
        help_text="The language of a calendar. Programs that subscribe to one send no Accept-Language.",
    )


@with_etag(permissions.EVENT_ID_PARAMETER)
class EventView(permissions.EventBaseView):
    """One event."""

    parameters = EventQuerySerializer
    renderer_classes = [*ServiceView.renderer_classes, ical.CalendarRenderer]
    serializer_class = EventUpdateSerializer

    @extend_schema(operation_id="read_event", responses=EventSerializer)
    def get(self, request: Request, event_id: str) -> Response:
        """Read an event.

        `format=ics` returns a calendar to subscribe to, which shows the agreed time as soon as there is one.
        """
        with override(self.validate_query().get("language")):
            return respond(request, events.get(event_id))

    @extend_schema(operation_id="update_event", responses=EventSerializer)
    def patch(self, request: Request, event_id: str) -> Response:
        """Change an event.

        Needs the organizer's key. Answers stay, also if the dates change.
        """
        return respond(request, update_event(event_id, self.validate_body(), permissions.get_credentials(request)))

    @extend_schema(operation_id="delete_event", responses=no_content("The event is deleted."))
    def delete(self, request: Request, event_id: str) -> Response:
        """Delete an event with all answers.

        Needs the organizer's key.
        """
        delete_event(event_id, permissions.get_credentials(request))
        return Response(status=HTTPStatus.NO_CONTENT)


def _read_revisions(data: Any) -> dict[str, int]:
    revisions = {event_id.lower(): known for event_id, known in data.items()}
    is_valid = all(
        re.fullmatch(EVENT_ID_PATTERN, event_id) and type(known) is int for event_id, known in revisions.items()
    )
    if len(revisions) > MAX_POLLED_EVENTS or not is_valid:
        raise ValueError
    return revisions


class FollowedEventsSerializer(StrictSerializer):
    """The events that a program follows."""

    events = extend_schema_field({"type": "object", "additionalProperties": {"type": "integer"}})(ParsedField)(
        _read_revisions,
        f"Send an object with up to {MAX_POLLED_EVENTS} event ids, each with a number.",
        help_text="The last known number of each event, by id. At first 0.",
    )


class ChangedEventsSerializer(serializers.Serializer[Any]):
    """The events that have changed."""

    events = serializers.DictField(child=serializers.IntegerField(allow_null=True))


class ChangesView(permissions.EventBaseView):
    """Which events have changed."""

    serializer_class = FollowedEventsSerializer

    @extend_schema(operation_id="find_changed_events", responses=ChangedEventsSerializer)
    def post(self, request: Request) -> Response:
        """Find out which of up to 1,000 events have changed, such as by a new answer or an agreed time.

        Send the number that the last response had for each event, at first 0. Only events with another number are
        returned; null means that there is no such event any more.
        """
        known = self.validate_body()["events"]
        found = events.get_revisions(list(known))
        return Response(
            {"events": {event_id: number for event_id, number in found.items() if number != known[event_id]}}
        )


@csrf_exempt
def not_found(request: HttpRequest, **kwargs: str) -> HttpResponseBase:
    """Call NotFoundView, also with a key of an event: by itself, it would be in the breadcrumbs of other pages."""
    view = NotFoundView.as_view(authentication_classes=[permissions.EventAuthentication], permission_classes=[AllowAny])
    return view(request)
