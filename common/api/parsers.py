"""Parsers for JSON bodies and for the forms of the browsable API."""

import json
from collections.abc import Mapping
from typing import IO, Any

import orjson
from django.http import QueryDict
from rest_framework import parsers, serializers
from rest_framework.exceptions import ParseError, UnsupportedMediaType
from rest_framework.request import Request

from common.api.authentication import is_same_origin
from common.api.emails import MAX_EMAILS
from common.api.exceptions import BodyTooLarge
from common.api.limits import MAX_BODY_BYTES, MAX_NAME_LENGTH
from common.api.serializers import StrictSerializer

MAX_DEPTH = 32


class JSONParser(parsers.JSONParser):
    """Parses JSON (RFC 8259) in UTF-8, up to 2 MiB and 32 levels deep. Duplicate keys are errors."""

    def parse(self, stream: IO[Any], *args: Any, **kwargs: Any) -> Any:
        body = read_limited(stream, "body", MAX_BODY_BYTES)
        try:
            data = orjson.loads(body)
        except orjson.JSONDecodeError as exc:
            raise ParseError(f"Invalid JSON: {exc}.") from None
        if body.count(b"[") + body.count(b"{") > MAX_DEPTH:  # most bodies have too few brackets to be nested deeply
            _validate_depth(data)
        # orjson keeps the last of two values with the same key. Only the standard parser exposes both.
        _DUPLICATE_KEY_CHECKER.decode(body.decode())
        return data


def read_limited(stream: IO[Any], name: str, limit: int) -> bytes:
    """Read a stream to its end. Raise BodyTooLarge if it exceeds `limit` bytes. `name` is the noun in that error."""
    body: bytes = stream.read(limit + 1)
    if len(body) > limit:
        raise BodyTooLarge(f"A {name} can have at most {limit} bytes.")
    return body


def _validate_depth(data: Any) -> None:
    # orjson accepts deeper nesting than later recursive code can handle, such as a message that quotes the value.
    level = [data]
    for _ in range(MAX_DEPTH + 1):
        children: list[Any] = []
        for value in level:
            if isinstance(value, dict):
                children.extend(value.values())
            elif isinstance(value, list):
                children.extend(value)
        if not children:
            return
        level = children
    raise ParseError(f"JSON may be nested at most {MAX_DEPTH} levels deep.")


def _reject_duplicate_keys(pairs: list[tuple[str, Any]]) -> None:
    seen = set()
    for key, _ in pairs:
        if key in seen:
            raise ParseError(f"The name {json.dumps(key[:MAX_NAME_LENGTH])} occurs twice in one object.")
        seen.add(key)


_DUPLICATE_KEY_CHECKER = json.JSONDecoder(object_pairs_hook=_reject_duplicate_keys, parse_int=str)


class FormParser(parsers.MultiPartParser):
    """Parses the forms of the browsable API.

    Only same-origin requests are accepted, because browsers submit forms to any site without a CORS preflight.
    """

    def parse(
        self, stream: IO[Any], media_type: str | None = None, parser_context: Mapping[str, Any] | None = None
    ) -> "parsers.DataAndFiles[Any, Any]":
        """Return the non-empty fields. Raise UnsupportedMediaType for a cross-origin request."""
        assert parser_context is not None
        if not is_same_origin(parser_context["request"]):
            remedy = "Send JSON, with the header Content-Type: application/json."
            raise UnsupportedMediaType(str(media_type), f"Forms are accepted only from pages of this service. {remedy}")
        form = super().parse(stream, media_type, parser_context)
        serializer_class = get_form_serializer_class(parser_context["view"])
        return parsers.DataAndFiles(clean_form_data(form.data, serializer_class), form.files)


def is_form(request: Request) -> bool:
    """Return whether the body is a form of the browsable API."""
    return request.content_type.startswith(FormParser.media_type)


def get_form_serializer_class(view: Any) -> Any:
    """Return the serializer of a view's HTML form, or None if the view accepts no body."""
    return getattr(view, "form_serializer_class", None) or getattr(view, "serializer_class", None)


class FormTextField(serializers.Field[Any, Any, Any, Any]):
    """A text in an HTML form that stands for a structured value of the JSON API. If required, it may be empty."""

    def to_json(self, text: str) -> Any:
        """Return the value that a JSON body would have instead of the text, or raise ValidationError."""
        raise NotImplementedError

    def get_warnings(self, text: str) -> list[str]:
        """Return a message for each guess that was needed to parse a valid text."""
        raise NotImplementedError


def clean_form_data(form_data: QueryDict, serializer_class: type[StrictSerializer]) -> QueryDict:
    """Drop the empty fields of a submitted form, and split the text of each list field at whitespace."""
    fields = serializer_class().fields
    cleaned = QueryDict(mutable=True)
    for name, texts in form_data.lists():
        if name == "csrfmiddlewaretoken":  # the forms of releases up to 1.7 send it
            continue
        field = fields.get(name)
        if isinstance(field, serializers.ListField):
            values = [item for text in texts for item in text.split()]
        elif isinstance(field, FormTextField) and field.required:
            values = texts
        else:
            values = [text for text in texts if text]
        if len(values) > MAX_EMAILS:
            # No list may be this long. Join the excess, because rendering 100,000 items would take a second.
            values[MAX_EMAILS:] = [" ".join(values[MAX_EMAILS:])]
        if values:
            cleaned.setlist(name, values)
    return cleaned
