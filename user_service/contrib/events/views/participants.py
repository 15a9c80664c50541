"""Endpoints for the participants of an event."""

from collections.abc import Mapping
from http import HTTPStatus
from typing import Any

from django.utils import timezone
from drf_spectacular.utils import extend_schema
from rest_framework.request import Request
from rest_framework.response import Response

from common.api.schema import no_content, path_parameter, with_etag
from common.api.validators import validate_path_param
from user_service.contrib.events.authentication import get_credentials
from user_service.contrib.events.serializers import examples
from user_service.contrib.events.serializers.participants import (
    AnswerInputSerializer,
    ParticipantKeySerializer,
    ParticipantSerializer,
)
from user_service.contrib.events.services.answering import accepts_answers, save_answer, save_edited_answer
from user_service.contrib.events.services.participants import get_participant, remove_participant, renew_participant_key
from user_service.contrib.events.views.base import EVENT_ID_PARAMETER, EventBaseView, OrganizerView
from user_service.contrib.meetings import store
from user_service.contrib.meetings.exceptions import EventClosed, UnknownParticipant
from user_service.contrib.meetings.fields import NameField, NewNameField
from user_service.contrib.meetings.identifiers import NAME_MAX_LENGTH
from user_service.contrib.meetings.services.moved_dates import get_moved_date
from user_service.contrib.meetings.services.ownership import check_can_get_key
from user_service.contrib.meetings.services.rsvp import set_absence

_NAME_PARAMETER = path_parameter(
    "name", "[^/]+", "The participant's name, case-insensitive.", maxLength=NAME_MAX_LENGTH
)


@with_etag(EVENT_ID_PARAMETER, _NAME_PARAMETER)
class ParticipantView(EventBaseView):
    """Read, save and delete the answer of one participant."""

    name = "Person"
    serializer_class = AnswerInputSerializer
    related_links = {"Replace the key": "key"}
    missing_error = UnknownParticipant
    missing_credential = "KEY"

    def get_example(self) -> Mapping[str, Any]:
        return examples.build_answer(store.get(self.kwargs["event_id"]).event.as_poll)

    def check_can_submit(self, request: Request, *args: Any, **kwargs: Any) -> None:
        event = store.get(kwargs["event_id"]).event
        if request.method == "PUT" and not accepts_answers(event, get_credentials(request), timezone.now()):
            raise EventClosed

    @extend_schema(operation_id="read_answer", responses=ParticipantSerializer)
    def get(self, request: Request, event_id: str, name: str) -> Response:
        """Read the answer of a participant.

        Needs the participant's or the organizer's key.
        """
        name = validate_path_param("name", NameField(), name)
        event, participant = get_participant(event_id, name, get_credentials(request))
        data = ParticipantSerializer.serialize(participant, event=event)
        return Response(data, headers={"ETag": participant.etag})

    @extend_schema(operation_id="save_answer", responses={200: ParticipantSerializer, 201: ParticipantSerializer})
    def put(self, request: Request, event_id: str, name: str) -> Response:
        """Save the answer of a participant.

        A new name gets a key of its own, also if the organizer adds it. An existing name needs its key or the
        organizer's. Only a user's own token, or `users:write`, changes the hours of their answer. To retry a request
        safely, generate a key and send it from the start: 24 characters of 0-9 and a-z without i, l, o and u.
        """
        credentials = get_credentials(request)

        def get_current() -> dict[str, Any]:
            """Return the `timezone` that GET shows for a user. The serializer accepts only that one with `email`."""
            try:
                _, participant = get_participant(event_id, validate_path_param("name", NameField(), name), credentials)
            except UnknownParticipant:
                return {}
            return {"timezone": participant.answer.timezone} if participant.is_user else {}

        values = AnswerInputSerializer.parse(request.data, get_current=get_current)
        name = validate_path_param("name", NewNameField(), name)
        if new_name := values.get("name"):
            is_rename_only = values.keys() == {"name"}
            answer_input = None if is_rename_only else AnswerInputSerializer.shared().create(values)
            saved = save_edited_answer(event_id, new_name, answer_input, credentials, previous_name=name)
        else:
            saved = save_answer(event_id, name, AnswerInputSerializer.shared().create(values), credentials)
        data = ParticipantSerializer.serialize(saved.participant, event=saved.event, key=saved.key)
        status = HTTPStatus.CREATED if saved.created else HTTPStatus.OK
        return Response(data, status=status, headers={"ETag": saved.participant.etag})

    @extend_schema(operation_id="remove_answer", responses=no_content("The participant is removed."))
    def delete(self, request: Request, event_id: str, name: str) -> Response:
        """Remove a participant.

        Needs the participant's or the organizer's key. The organizer can also remove one who has declined.
        """
        name = validate_path_param("name", NameField(), name)
        credentials = get_credentials(request)
        if self.moved_date_reference:
            moved = get_moved_date(store.get(event_id).event, self.moved_date_reference)
            set_absence(event_id, name, moved.day, credentials, is_absent=True)
        else:
            remove_participant(event_id, name, credentials, is_deletion=True)
        return Response(status=HTTPStatus.NO_CONTENT)


@extend_schema(parameters=[EVENT_ID_PARAMETER, _NAME_PARAMETER])
class ParticipantKeyView(OrganizerView):
    """Replace the key of one participant."""

    name = "Key"

    def check_can_submit(self, request: Request, *args: Any, **kwargs: Any) -> None:
        super().check_can_submit(request, *args, **kwargs)
        _, participant = get_participant(kwargs["event_id"], kwargs["name"], get_credentials(request))
        check_can_get_key(participant)

    @extend_schema(operation_id="renew_answer_key", responses=ParticipantKeySerializer)
    def post(self, request: Request, event_id: str, name: str) -> Response:
        """Replace a participant's lost key.

        Needs the organizer's key. The participant's old key stops working, and their subscription ends. Hours that a
        user has marked while logged in get no key: that is a 403.
        """
        name = validate_path_param("name", NameField(), name)
        key = renew_participant_key(event_id, name, get_credentials(request))
        return Response(ParticipantKeySerializer.serialize({"key": key}))
