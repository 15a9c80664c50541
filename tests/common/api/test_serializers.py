"""The base serializers keep REST framework's hooks working, and add `validate_partial`."""

from collections.abc import Mapping
from types import SimpleNamespace
from typing import Any

import gevent
import pytest
from django.http import QueryDict
from django.utils import translation
from drf_spectacular.openapi import AutoSchema
from rest_framework import serializers
from rest_framework.exceptions import ErrorDetail, ValidationError

from common.api.auto_schema import TextFieldExtension
from common.api.fields import IntegerField, ListField, TextField
from common.api.serializers import Errors, ServiceSerializer, StrictSerializer
from common.exceptions import flatten_errors


class PrefixedField(TextField):
    """A text that gets the prefix from the context."""

    def to_internal_value(self, data: Any) -> str:
        gevent.sleep(0)  # let other greenlets run, as a request to Redis does
        return self.context.get("prefix", "") + super().to_internal_value(data)


class TagSerializer(StrictSerializer):
    """A nested serializer."""

    text = PrefixedField()


class RangeSerializer(StrictSerializer):
    """A serializer that uses every hook."""

    name = TextField(required=False, source="title")
    low = IntegerField(default=0, min_value=0)
    high = IntegerField(default=10)
    tags = ListField(child=TagSerializer(), required=False)

    def validate_name(self, value: str) -> str:
        if value == "root":
            raise ValidationError("This name is reserved.", code="reserved")
        return value.upper()

    def validate_partial(self, attrs: Mapping[str, Any], errors: Mapping[str, Any]) -> Errors:
        if {"low", "high"} <= attrs.keys() and attrs["high"] < attrs["low"]:
            return {"high": [ErrorDetail("Too low.", code="order")]}
        return {}

    def validate(self, attrs: dict[str, Any]) -> dict[str, Any]:
        if attrs["low"] == attrs["high"]:
            raise ValidationError("The range is empty.", code="empty")
        return attrs | {"width": attrs["high"] - attrs["low"]}


def get_error_codes(data: Any) -> list[tuple[str, str]]:
    with pytest.raises(ValidationError) as exc_info:
        RangeSerializer.parse(data)
    return [(error["field"], error["code"]) for error in flatten_errors(exc_info.value.detail)]


def test_field_hook_can_reject_a_value() -> None:
    assert get_error_codes({"name": "root"}) == [("name", "reserved")]


def test_result_of_field_hook_is_stored_under_the_source() -> None:
    validated_data = RangeSerializer.parse({"name": "ann"})

    assert validated_data["title"] == "ANN"
    assert "name" not in validated_data


def test_validate_can_add_values() -> None:
    assert RangeSerializer.parse({"low": 4}) == {"low": 4, "high": 10, "width": 6}


def test_validate_can_reject_the_input() -> None:
    assert get_error_codes({"low": 10}) == [("", "empty")]


def test_validate_is_skipped_after_an_error() -> None:
    assert get_error_codes({"low": 10, "typo": 1}) == [("typo", "unknown")]


def test_validate_partial_runs_although_another_field_is_invalid() -> None:
    errors = get_error_codes({"name": 1, "low": 11, "typo": 1})

    assert errors == [("name", "invalid"), ("typo", "unknown"), ("high", "order")]


def test_validate_partial_gets_the_result_of_a_field_hook_after_an_error() -> None:
    class EchoSerializer(RangeSerializer):
        def validate_partial(self, attrs: Mapping[str, Any], errors: Mapping[str, Any]) -> Errors:
            return {"name": [ErrorDetail("Seen.", code=attrs["title"])]}

    with pytest.raises(ValidationError) as exc_info:
        EchoSerializer.parse({"name": "ann", "low": -1})

    assert exc_info.value.get_codes() == {"low": ["min_value"], "name": ["ANN"]}


def test_null_is_an_error_of_the_whole_input() -> None:
    assert get_error_codes(None) == [("", "null")]


def test_concurrent_calls_keep_their_own_context() -> None:
    calls = [gevent.spawn(RangeSerializer.parse, {"tags": [{"text": "x"}]}, prefix=text) for text in "ab"]

    assert [call.get()["tags"] for call in calls] == [[{"text": "ax"}], [{"text": "bx"}]]


def test_concurrent_calls_keep_their_own_valid_values() -> None:
    calls = [gevent.spawn(get_error_codes, {"name": 1, "low": low, "tags": [{"text": "x"}]}) for low in (11, 1)]

    assert [call.get() for call in calls] == [[("name", "invalid"), ("high", "order")], [("name", "invalid")]]


def test_context_ends_with_its_call() -> None:
    with pytest.raises(ValidationError):
        RangeSerializer.parse({"low": -1}, prefix="a")

    assert not RangeSerializer.shared().context


@pytest.mark.parametrize(("options", "limits"), [({}, {}), ({"max_length": 5}, {"maxLength": 5})])
def test_schema_of_text_has_only_the_limits_that_are_set(options: dict[str, int], limits: dict[str, int]) -> None:
    schema = TextFieldExtension(TextField(**options)).map_serializer_field(AutoSchema(), "request")

    assert schema == {"type": "string", "minLength": 1, **limits}


def test_empty_parameter_is_an_error_and_gets_no_default() -> None:
    assert get_error_codes(QueryDict("high=&low=11&name=root")) == [("name", "reserved"), ("high", "invalid")]


def test_errors_of_empty_parameters_are_in_field_order() -> None:
    assert get_error_codes(QueryDict("high=x&low=")) == [("low", "invalid"), ("high", "invalid")]


def test_parameter_without_values_counts_as_absent() -> None:
    query = QueryDict(mutable=True)
    query.setlist("tags", [])

    assert "tags" not in RangeSerializer.parse(query)


def test_messages_follow_the_active_language() -> None:
    messages = []
    for language in ("de", "en"):
        with translation.override(language), pytest.raises(ValidationError) as exc_info:
            RangeSerializer.parse({"low": -1})
        messages += [error["message"] for error in flatten_errors(exc_info.value.detail)]

    assert messages[1] == "Ensure this value is greater than or equal to 0."
    assert messages[0] != messages[1]


def test_none_is_omitted_unless_the_field_is_nullable() -> None:
    class NoteSerializer(ServiceSerializer):
        optional = serializers.CharField(required=False)
        nullable = serializers.CharField(required=False, allow_null=True)
        text = serializers.CharField(source="body")

    note = SimpleNamespace(optional=None, nullable=None, body="a")

    assert NoteSerializer.serialize(note) == {"nullable": None, "text": "a"}
