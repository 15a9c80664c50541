"""A question about a group as a request: its parameters, and the base of the views that answer it."""

from collections import Counter
from collections.abc import Mapping, Sequence
from datetime import datetime
from typing import Any

from django.conf import settings
from django.http import RawPostDataException
from django.utils import timezone
from django.utils.translation import ngettext
from rest_framework import serializers
from rest_framework.exceptions import APIException, ErrorDetail, PermissionDenied
from rest_framework.permissions import IsAuthenticated
from rest_framework.request import Request
from rest_framework.response import Response

from common.api import authentication
from common.api.exceptions import WrappedAPIError, format_names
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
from common.api.schema import with_examples
from common.api.serializers import Errors, StrictSerializer
from common.api.validators import validate_new_timezone
from common.api.views import ServiceView
from common.domain import timezones, window
from common.domain.window import WindowError, WindowRequest
from common.scheduling.models import NAMED_BY_DEFAULT

MAX_ATTENDEES = 10_000
MAX_ATTENDEES_IN_QUERY = 50
MAX_ATTENDEES_OF_SERIES = 1000
MAX_POOLS = 10
DIFFERENT_ZONES = "The attendees have different time zones. Name the one in which the meetings keep their time."
QUESTION = {"attendees": ["ann@example.org", "bob@example.org"], "timezone": "Europe/Berlin", "start": "2030-01-07"}


class PoolSerializer(StrictSerializer):
    """People or rooms of whom some are enough."""

    attendees = EmailListField(allow_empty=False, help_text="Their emails.")
    min_attendees = IntegerField(default=1, min_value=1, help_text="How many of them are enough.")

    def cross_check(self, values: dict[str, Any], errors: Errors) -> Errors:
        return _check_quorum(values)


@with_examples({"Two people, one week": QUESTION})
class QuestionSerializer(StrictSerializer):
    """When can this group meet?"""

    max_attendees = MAX_ATTENDEES
    is_passed_on = False  # by a service, with the time zone that the group has stored

    alternatives = ("attendees", "event", "pools")
    attendees = EmailListField(
        allow_empty=False, required=False, help_text="Emails of the required attendees. Duplicates are ignored."
    )
    event = EventIdField(
        required=False,
        help_text="In place of `attendees`: the people who answered this event. Quorum, window, and time zone are then "
        "those of the event by default.",
    )
    optional_attendees = EmailListField(default=list, help_text="Emails of optional attendees.")
    min_attendees = IntegerField(
        required=False, min_value=1, help_text="Quorum: how many of `attendees` are enough. Default: all of them."
    )
    pools = ListField(
        child=PoolSerializer(),
        required=False,
        max_length=MAX_POOLS,
        help_text="More people or rooms of whom some are enough, such as one of three rooms. `available` names all who "
        "are free: choose among them. With `repeat`, the same ones serve all dates, and only these are `available`.",
    )
    buffer = BufferField()
    booking = BookingIdField(
        required=False,
        help_text="The id of a booking whose own time is not in the way, to find a better one. Needs `users:write`.",
    )
    start = DateOrDateTimeField(
        allow_naive=True,
        required=False,
        help_text="Start of the window: a date, or a time with an offset. With `timezone`, the time needs none. "
        "Default: now, rounded up to the hour in `timezone`.",
    )
    end = DateOrDateTimeField(
        allow_naive=True,
        required=False,
        help_text=f"End of the window, exclusive. Default: `start` and 7 days. At most {window.MAX_WINDOW_DAYS} days.",
    )
    timezone = QueryTimeZoneField(required=False, allow_legacy_names=True)
    names = BooleanField(
        required=False,
        help_text="Whether to list the available and the missing people, or only count them. "
        f"Default: true for up to {NAMED_BY_DEFAULT} attendees.",
    )

    def cross_check(self, values: dict[str, Any], errors: Errors) -> Errors:
        """Check the number of people, the quorum and the window. Add `window` to the values."""
        faults: Errors = {}
        errors |= locate_times(values, errors)
        if not set(self.alternatives) & (values.keys() | errors.keys()):
            faults["attendees"] = [ErrorDetail("This field is required.", code="required")]
        start, end, zone = (values.get(name) for name in ("start", "end", "timezone"))
        asked = WindowRequest(start, end, timezone.now(), "repeat" in values, zone)
        if "event" in values:
            values["window"] = asked  # user-service knows when the event is
            people = ("attendees", "optional_attendees", "pools", "buffer", "booking")
            others = [name for name in people if values.get(name) or name in errors]
            message = "Leave this out: an event has its own people."
            return {name: [ErrorDetail(message, code="one_of")] for name in others}
        try:
            validate_new_timezone({} if self.is_passed_on else values)
        except serializers.ValidationError as refused:
            faults |= refused.detail  # type: ignore[arg-type]
        required = values.get("attendees", [])
        optional = values["optional_attendees"] = sorted({*values.get("optional_attendees", [])}.difference(required))
        most = MAX_ATTENDEES_OF_SERIES if "repeat" in values else MAX_ATTENDEES
        limit = min(self.max_attendees, most)
        everyone = [*required, *optional, *(email for pool in values.get("pools", ()) for email in pool["attendees"])]
        if len(everyone) > limit:
            hint = "" if limit == most else f" Send up to {most} in a POST."
            message = f"At most {limit} attendees, optional ones included.{hint}"
            faults["attendees"] = [ErrorDetail(message, code="too_many")]
        faults |= _check_places(values, everyone)
        if not {"start", "end", "timezone", "repeat"} & errors.keys():
            try:
                if asked.timezone:
                    values["window"] = asked.resolve(timezones.get_timezone(asked.timezone))
                else:
                    asked.get_bounds()  # raises the error of a window that is valid nowhere
                    values["window"] = asked
            except WindowError as fault:
                faults |= describe_window_fault(fault)
        return faults


def in_query(serializer: type[QuestionSerializer]) -> type[QuestionSerializer]:
    """Return a serializer for the same question in a query string, which has fewer people and no pools."""
    return type(serializer.__name__, (serializer,), {"max_attendees": MAX_ATTENDEES_IN_QUERY, "pools": None})


def _check_places(values: dict[str, Any], everyone: Sequence[str]) -> Errors:
    """Check that each person has one place, and that there are enough people."""
    faults = _check_quorum(values) if everyone else {}
    if repeated := [email for email, times in Counter(everyone).items() if times > 1]:
        message = f"Nobody can take two places: {format_names(repeated)}."
        faults["pools"] = [ErrorDetail(message, code="repeated")]
    return faults


def _check_quorum(values: dict[str, Any]) -> Errors:
    count = len(values.get("attendees", []))
    if values.get("min_attendees", 0) <= count:
        return {}
    message = ngettext("There is only %(count)s attendee.", "There are only %(count)s attendees.", count)
    return {"min_attendees": [ErrorDetail(message % {"count": count}, code="max_value")]}


def locate_times(values: dict[str, Any], errors: Errors) -> Errors:
    """Replace local times in `timezone` by aware ones. Return an error for each if there is no `timezone`."""
    local = [name for name in ("start", "end") if isinstance(values.get(name), datetime) and not values[name].tzinfo]
    if "timezone" not in values:
        message = "Add `timezone`, such as Europe/Berlin, or an offset, such as 2026-11-23T09:00:00+01:00."
        return {} if "timezone" in errors else {name: [ErrorDetail(message, code="invalid_time")] for name in local}
    values |= {name: timezones.to_aware(values[name], timezones.get_timezone(values["timezone"])) for name in local}
    return {}


def describe_window_fault(fault: WindowError) -> Errors:
    return {fault.field: [ErrorDetail(str(fault), code="invalid_window")]}


class EventLinkPermission(IsAuthenticated):
    """Need no token for questions about an event, because its link is the credential.

    Other credentials are not passed on: a session that has ended must not close the link.
    """

    def has_permission(self, request: Request, view: Any) -> bool:
        if settings.IS_OPEN:
            return True
        has_token = super().has_permission(request, view)
        try:
            sent = request.data if request.method == "POST" else request.query_params
            is_about_event = isinstance(sent, Mapping) and "event" in sent
        # RawPostDataException: the error page reads the body again after that has failed.
        except (APIException, WrappedAPIError, RawPostDataException):
            if has_token:
                raise
            return False
        if is_about_event:
            authentication.current_token.set(None)
        return has_token or is_about_event


class EventLinkView(ServiceView):
    """A question about a group. If it is about an event, the link is the credential, and others are ignored."""

    permission_classes = (EventLinkPermission,)

    def perform_authentication(self, request: Request) -> None:
        """Identify the caller. A session cookie that may come from another site only matters without the link."""
        try:
            super().perform_authentication(request)
        except PermissionDenied:
            request.user = None  # type: ignore[assignment]
            if not EventLinkPermission().has_permission(request, self):
                raise

    def finalize_response(self, request: Request, response: Any, *args: Any, **kwargs: Any) -> Response:
        """Let pages of any origin read answers about an event, errors too: its own page is at user-service.

        The page must know the link. Browsers send no cookies with such a request.
        """
        answer = super().finalize_response(request, response, *args, **kwargs)
        if request.method == "GET" and "event" in request.query_params:
            answer["Access-Control-Allow-Origin"] = "*"
        return answer


class GroupView(EventLinkView):
    """Take the same question as a query string (GET) and as a body (POST, for more people)."""

    example = {"attendees": ["ann@example.org", "bob@example.org"]}

    def get(self, request: Request) -> Response:
        """Answer a question about up to 50 people."""
        return self.answer(self.validate_query())

    def post(self, request: Request) -> Response:
        """Answer a question about up to 10,000 people.

        The same question as a body. Changes nothing.
        """
        return self.answer(self.validate_body())

    def answer(self, values: dict[str, Any]) -> Response:
        raise NotImplementedError
