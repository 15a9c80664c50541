"""The calls about the people of an event: what an answer contains, and what they return."""

from datetime import date
from http import HTTPStatus
from typing import Any, ClassVar

from drf_spectacular.utils import extend_schema, extend_schema_serializer
from rest_framework import serializers
from rest_framework.exceptions import ErrorDetail
from rest_framework.request import Request
from rest_framework.response import Response

from common.api.fields import BooleanField, ChoiceField, EmailField, ListField, TimeZoneField
from common.api.schema import no_content, path_parameter, with_etag, with_examples
from common.api.serializers import Errors, StrictSerializer
from common.api.validators import get_order_errors, validate_path_param
from common.domain import week
from user_service.contrib.events.ical import BEN, KEY
from user_service.contrib.events.models import Event, Participant, format_utc
from user_service.contrib.events.permissions import EVENT_ID_PARAMETER, EventBaseView, get_credentials, owns_email
from user_service.contrib.events.serializers.events import NAME_MAX_LENGTH, NameField, NewNameField
from user_service.contrib.events.services import participants
from user_service.fields import OVERNIGHT_HINT, DateField, EndTimeField, StartTimeField
from user_service.timeparse import MIDNIGHT

_NAME = path_parameter("name", "[^/]+", "Of the person, in any case.", maxLength=NAME_MAX_LENGTH)
MAX_ANSWER_INTERVALS = 1000  # of an answer
INTERVALS = [{"date": "2030-01-08", "start": "12:00", "end": "14:00", "if_needed": False}]
_ANSWER = {"name": "Ben", "answered_at": BEN["answered_at"], "timezone": "Europe/Berlin", "intervals": INTERVALS}


class AnswerIntervalSerializer(StrictSerializer):
    """The person can come from `start` to `end` on a date, or on a day of each week."""

    date = DateField(required=False, help_text="For an event with dates.")
    day = ChoiceField(choices=week.DAYS, required=False, help_text="For an event on weekdays.")
    start = StartTimeField(help_text="In quarters of an hour, by the clock of `timezone`.")
    end = EndTimeField(help_text=f"Later than `start`. {MIDNIGHT} ends a day.")
    if_needed = BooleanField(default=False, help_text="True for times that are possible but not good.")

    def cross_check(self, values: dict[str, Any], errors: Errors) -> Errors:
        if len({"date", "day"} & (values.keys() | errors.keys())) != 1:
            return {"date": [ErrorDetail("Give either a date or a day.", code="one_of")]}
        return get_order_errors(values, hint=OVERNIGHT_HINT)


@with_examples({"After noon": {"intervals": INTERVALS}, "A user's week": {"email": "ben@example.org"}})
@extend_schema_serializer(component_name="NewAnswer")
class ResponseInputSerializer(StrictSerializer):
    """The answer of one person: intervals, or the email of a user to answer with the stored week."""

    alternatives: ClassVar[tuple[str, ...]] = ("intervals", "email")

    intervals = ListField(
        child=AnswerIntervalSerializer(),
        required=False,
        max_length=MAX_ANSWER_INTERVALS,
        help_text="In any order. An empty list means that no time suits.",
    )
    timezone = TimeZoneField(required=False, allow_legacy_names=True)  # of the event
    email = EmailField(
        required=False, help_text="The answer is this user's week, overrides and calendars, always current."
    )
    if_free = BooleanField(
        required=False, help_text="Only join an event with an agreed time if this person is free then. Default: false."
    )
    name = NameField(
        required=False, help_text="Corrects the name in the path. The answer stays as it is if this is all."
    )

    def cross_check(self, values: dict[str, Any], errors: Errors) -> Errors:
        given = values.keys() | errors.keys()
        present = {"intervals", "email"} & given
        if given == {"name"}:
            return {}
        if len(present) != 1:
            message = f"Give either intervals or email{', not both' if present else ''}."
            return {"non_field_errors": [ErrorDetail(message, code="one_of")]}
        if "email" in present and "timezone" in values:
            return {"timezone": [ErrorDetail("Leave this out: a user's week has its own time zone.", code="unknown")]}
        return {}


@with_examples({"An answer": _ANSWER})
class AnswerSerializer(serializers.Serializer[Any]):
    """The answer of one person."""

    name = serializers.CharField()
    answered_at = serializers.DateTimeField()
    timezone = serializers.CharField()
    intervals = AnswerIntervalSerializer(
        many=True, required=False, help_text="Omitted if a user answers with the stored week."
    )
    email = serializers.CharField(required=False, help_text="The user who answers with the stored week.")
    key = serializers.CharField(required=False, help_text="The key of a new answer. Omitted if the request had one.")


@with_examples({"A new key": {"key": KEY}})
class AnswerKeySerializer(serializers.Serializer[Any]):
    """A key."""

    key = serializers.CharField()


def represent_answer(event: Event, answer: Participant) -> dict[str, Any]:
    """Return one answer. It does not repeat a stored week, which is at /users.

    The email of a deleted user is omitted: another user may have it by now.
    """
    shown = {"name": answer.name, "answered_at": format_utc(answer.answered_at), "timezone": answer.timezone}
    if answer.email and owns_email(answer):
        return shown | {"email": answer.email}
    return shown | {"intervals": [] if answer.email else _represent_intervals(event, answer)}


def _represent_intervals(event: Event, answer: Participant) -> list[dict[str, Any]]:
    """Return the answer as it could be sent again: without dates that the event no longer has."""
    kind = "date" if event.dates else "day"
    intervals = []
    for day, quarters in answer.hours.items():
        if (day in week.DAYS) == bool(event.dates) or (event.dates and not event.is_near(date.fromisoformat(day))):
            continue
        possible = answer.if_needed.get(day, 0)
        runs = [(*run, False) for run in week.to_runs(quarters & ~possible)]
        runs += [(*run, True) for run in week.to_runs(possible)]
        intervals += [
            {kind: day, "start": week.format_time(start), "end": week.format_time(end), "if_needed": if_needed}
            for start, end, if_needed in sorted(runs)
        ]
    order = {name: str(place) for place, name in enumerate(week.DAYS)}
    return sorted(intervals, key=lambda interval: (order.get(interval[kind], interval[kind]), interval["start"]))


@with_etag(EVENT_ID_PARAMETER, _NAME)
class PersonView(EventBaseView):
    """The answer of one person."""

    serializer_class = ResponseInputSerializer

    @extend_schema(operation_id="read_answer", responses=AnswerSerializer)
    def get(self, request: Request, event_id: str, name: str) -> Response:
        """Read when one person can come.

        Needs the key of this person or of the organizer.
        """
        event, answer = participants.get_participant(
            event_id, validate_path_param("name", NameField(), name), get_credentials(request)
        )
        return Response(represent_answer(event, answer), headers={"ETag": answer.version})

    @extend_schema(operation_id="save_answer", responses=dict.fromkeys((200, 201), AnswerSerializer))
    def put(self, request: Request, event_id: str, name: str) -> Response:
        """Say when one person can come.

        A new name needs no key, and the answer has one. An existing name needs its key, or the organizer's. To repeat a
        request safely, send a key of your own from the start: 24 characters of 0-9 and a-z without i, l, o and u.
        """
        credentials = get_credentials(request)
        body, name = self.validate_body(), validate_path_param("name", NewNameField(), name)
        if new_name := body.pop("name", ""):
            saved = participants.save_form(event_id, new_name, body, credentials, before=name)
        else:
            saved = participants.save_answer(event_id, name, body, credentials)
        status = HTTPStatus.CREATED if saved.is_new else HTTPStatus.OK
        key = {"key": saved.key} if saved.key else {}
        headers = {"ETag": saved.answer.version}
        return Response(represent_answer(saved.event, saved.answer) | key, status=status, headers=headers)

    @extend_schema(operation_id="remove_answer", responses=no_content("The answer is deleted."))
    def delete(self, request: Request, event_id: str, name: str) -> Response:
        """Remove one person's answer.

        Needs the key of this person or of the organizer.
        """
        participants.remove_participant(
            event_id, validate_path_param("name", NameField(), name), get_credentials(request)
        )
        return Response(status=HTTPStatus.NO_CONTENT)


@extend_schema(parameters=[EVENT_ID_PARAMETER, _NAME])
class KeyView(EventBaseView):
    """The key of one person."""

    @extend_schema(operation_id="renew_answer_key", responses=AnswerKeySerializer)
    def post(self, request: Request, event_id: str, name: str) -> Response:
        """Replace the lost key of a person.

        Needs the organizer's key. The old one ends.
        """
        name = validate_path_param("name", NameField(), name)
        return Response({"key": participants.renew_participant_key(event_id, name, get_credentials(request))})
