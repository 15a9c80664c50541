"""Serializer fields of events."""

import re
from typing import Any

from django.utils.translation import gettext_lazy
from drf_spectacular.utils import extend_schema_field
from rest_framework import serializers

from common.api.fields import EVENT_REFERENCE_PATTERN, ListField, ParsedField, TextField
from common.domain import week
from user_service.contrib.meetings.identifiers import NAME_MAX_LENGTH, normalize_name
from user_service.contrib.meetings.models import MAX_PARTICIPANTS
from user_service.fields import StartTimeField

MAX_REVISIONS_PER_REQUEST = 1000


class NameField(TextField):
    """The name of a participant. It has no slash, because it is part of a URL path."""

    default_error_messages = {"slash": gettext_lazy("Write the name without a slash.")}

    def __init__(self, **kwargs: Any) -> None:
        super().__init__(min_length=1, max_length=NAME_MAX_LENGTH, **kwargs)

    def to_internal_value(self, data: Any) -> str:
        name = super().to_internal_value(data)
        if "/" in name:
            self.fail("slash")
        return name


class NewNameField(NameField):
    """The name of a participant who may be created by this request."""

    default_error_messages = {"dots": gettext_lazy("Write a name that is not only dots.")}

    def to_internal_value(self, data: Any) -> str:
        name = super().to_internal_value(data)
        if normalize_name(name) in (".", ".."):  # clients resolve these path segments, which leads to the event itself
            self.fail("dots")
        return name


class DayStartField(StartTimeField):
    """The time at which a day of an event starts. The value is a quarter from 0 to 95."""

    default_error_messages = {"midnight": gettext_lazy("Write 00:00 and the next day: 24:00 can only be an end.")}

    def to_internal_value(self, data: Any) -> int:  # type: ignore[override]
        quarter = super().to_internal_value(data)
        if quarter == week.QUARTERS_PER_DAY:
            self.fail("midnight")
        return quarter


@extend_schema_field(
    {
        "oneOf": [
            {"type": "boolean"},
            {"type": "array", "items": {"type": "string"}, "maxItems": MAX_PARTICIPANTS},
        ]
    }
)
class ParticipantSelectionField(ListField):
    """A list of participant names, or a boolean."""

    child = NameField()

    def to_internal_value(self, data: Any) -> Any:
        return data if isinstance(data, bool) else super().to_internal_value(data)


class MinuteIntervalsField(serializers.ListField):
    """Pairs of a start and an end, in minutes since the epoch."""

    child = serializers.ListField(child=serializers.IntegerField())


def _parse_revisions(data: Any) -> dict[str, int]:
    revisions = {event_id.lower(): revision for event_id, revision in data.items()}
    if len(revisions) > MAX_REVISIONS_PER_REQUEST:
        raise ValueError
    for event_id, revision in revisions.items():
        if not re.fullmatch(EVENT_REFERENCE_PATTERN, event_id) or type(revision) is not int:
            raise ValueError
    return revisions


@extend_schema_field({"type": "object", "additionalProperties": {"type": "integer"}})
class RevisionsField(ParsedField):
    """A revision for each of many event ids."""

    def __init__(self, **kwargs: Any) -> None:
        message = (
            f"Send an object with up to {MAX_REVISIONS_PER_REQUEST} event ids, each with its revision as an integer."
        )
        super().__init__(_parse_revisions, message, **kwargs)
