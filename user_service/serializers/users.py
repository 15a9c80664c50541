"""Serializers for users and their sharing settings."""

from datetime import UTC
from typing import Any

from drf_spectacular.utils import extend_schema_serializer
from rest_framework import serializers

from common.api.emails import is_same_email
from common.api.fields import ChoiceField, EmailField, EmailListField, TextField, TimeZoneField
from common.api.schema import with_examples
from common.api.serializers import IgnoredField, ImmutableField, ServiceSerializer, StrictSerializer, make_optional
from common.domain import timezones
from user_service.models import Sharing, SharingRule
from user_service.serializers.availability import WEEK_EXAMPLE, AvailabilityInputSerializer
from user_service.serializers.forms import AVAILABILITY_TEXT

NAME_MAX_LENGTH = 200
MAX_SHARING_LIST_LENGTH = 100

USER_EXAMPLE = {"email": "ann@example.org", "name": "Ann", "timezone": "Europe/Berlin"}
_TIMESTAMP_EXAMPLE = "2026-11-23T09:30:00.125000Z"


@extend_schema_serializer(component_name="NewUser")
@with_examples(
    {
        "Available on Monday mornings": {
            "email": "zoe@example.org",
            "name": "Zoe",
            "timezone": "Europe/Berlin",
            "availability": WEEK_EXAMPLE,
        }
    }
)
class UserCreateSerializer(StrictSerializer):
    """A new user."""

    email = EmailField(help_text="Stored in lower case. Only the command `change_email` changes it.")
    name = TextField(min_length=1, max_length=NAME_MAX_LENGTH)
    timezone = TimeZoneField(default=timezones.DEFAULT_TIMEZONE)
    availability = AvailabilityInputSerializer(
        required=False,
        help_text="A bare array of 7 rows is taken as `grid`. By default, the user is never available.",
        style={"text_format": AVAILABILITY_TEXT},
    )


@extend_schema_serializer(component_name="UserChanges")
@with_examples({"A move": {"timezone": "Asia/Kathmandu"}})
class UserUpdateSerializer(UserCreateSerializer):
    """The fields of a user to change."""

    email = ImmutableField(  # type: ignore[assignment]
        "Only an operator can change an email, with the command change_email.", matches=is_same_email
    )
    availability = None  # type: ignore[assignment]  # this is how REST framework removes a field
    # Clients may send back a deprecated name that is already stored. `update_user` rejects it as a new value.
    timezone = TimeZoneField(allow_legacy_names=True)
    created_at = IgnoredField()
    updated_at = IgnoredField()

    def get_fields(self) -> dict[str, Any]:
        return make_optional(super().get_fields())


# The editable fields of a user by name, for forms, tables and CSV files.
PROFILE_FIELDS = {name: field for name, field in UserUpdateSerializer().get_fields().items() if not field.read_only}


@with_examples({"A user": {**USER_EXAMPLE, "created_at": _TIMESTAMP_EXAMPLE, "updated_at": _TIMESTAMP_EXAMPLE}})
class UserSerializer(ServiceSerializer):
    """A user."""

    email = serializers.CharField()
    name = serializers.CharField()
    timezone = serializers.CharField()
    # Without `default_timezone`, REST framework looks up the current time zone for every value.
    created_at = serializers.DateTimeField(default_timezone=UTC)
    updated_at = serializers.DateTimeField(default_timezone=UTC)


class UserPageSerializer(ServiceSerializer):
    """A page of users, ordered by email."""

    results = UserSerializer(many=True)
    next = serializers.URLField(allow_null=True, help_text="The URL of the next page, if there is one.")


@with_examples({"With two colleagues": {"rule": "list", "people": ["bob@example.org", "cyd@example.org"]}})
class SharingSerializer(StrictSerializer):
    """Who may see a user's availability."""

    rule = ChoiceField(
        choices=[rule.value for rule in SharingRule],
        help_text="`everyone` with a token, the users on the `list`, or `nobody`.",
    )
    people = EmailListField(
        default=list,
        max_length=MAX_SHARING_LIST_LENGTH,
        help_text="The emails for the rule `list`. Other rules keep them, but ignore them.",
    )

    def to_representation(self, instance: Sharing) -> dict[str, Any]:
        return instance.to_json()
