"""Serializers for form input that no API endpoint accepts in this shape."""

from typing import Any

from django.utils.translation import gettext_lazy
from rest_framework.serializers import CharField

from common.api.fields import EmailField, EmailListField, TimeZoneField
from common.api.serializers import StrictSerializer
from common.contrib.pages.queries import MAX_QUERY_STRING_LENGTH
from user_service.contrib.bookings.serializers import BookingInputSerializer
from user_service.contrib.meetings.fields import NewNameField
from user_service.contrib.meetings.models import MAX_PARTICIPANTS


class EmailSerializer(StrictSerializer):
    """The email of a user."""

    email = EmailField()


class AnswerFormSerializer(StrictSerializer):
    """The name of a participant, and the time zone in which the grid was shown."""

    name = NewNameField(error_messages={"blank": gettext_lazy("Write your name.")})
    timezone = TimeZoneField(allow_legacy_names=True)  # it comes from the event or from the browser


class PageBookingSerializer(BookingInputSerializer):
    """A booking in which every attendee is invited. `search` is the query string of the search that has found it."""

    optional_attendees = EmailListField(default=[], max_length=MAX_PARTICIPANTS)
    search = CharField(required=False, max_length=MAX_QUERY_STRING_LENGTH)

    too_long_hint = ""
    field_names = (
        *("title", "place", "attendees", "start", "end", "timezone", "repeat", "until", "skipped", "buffer"),
        *("optional_attendees", "search"),
    )

    def get_fields(self) -> dict[str, Any]:
        """Take only `field_names`, so that a new field of API bookings does not reach the pages."""
        return {name: field for name, field in super().get_fields().items() if name in self.field_names}
