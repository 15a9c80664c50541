"""Parsers for JSON bodies and for the forms of the browsable API."""

import json
from collections.abc import Mapping
from typing import IO, Any

import orjson
from django.http import QueryDict
from rest_framework import parsers, serializers
from rest_framework.exceptions import ParseError, UnsupportedMediaType

from common.api.authentication import is_same_origin
from common.api.emails import MAX_EMAILS
from common.api.exceptions import BodyTooLarge
from common.api.limits import MAX_BODY_BYTES, MAX_NAME_LENGTH
from common.api.serializers import StrictSerializer

MAX_DEPTH = 32


class JSONParser(parsers.JSONParser):
    """JSON (RFC 8259) in UTF-8, at most 2 MiB and 32 levels deep. Duplicate keys are errors."""

    def parse(self, stream: IO[Any], *args: Any, **kwargs: Any) -> Any:
        body = read_limited(stream, "body", MAX_BODY_BYTES)
        try:
            value = orjson.loads(body)
        except orjson.JSONDecodeError as fault:
            raise ParseError(f"Invalid JSON: {fault}.") from None
        # Code that recurses later, such as a message that quotes the value, can bear less than the parser.
        level = [value]
        for _ in range(MAX_DEPTH + 1):
            nested = (each for each in level if isinstance(each, (list, dict)))
            level = [inner for each in nested for inner in (each.values() if isinstance(each, dict) else each)]
            if not level:
                break
        else:
            raise ParseError(f"JSON may be nested at most {MAX_DEPTH} levels deep.")
        # orjson keeps the last of two values with the same key. Only the standard parser shows both.
        json.loads(body, object_pairs_hook=_reject_duplicate_keys, parse_int=str)
        return value


def read_limited(stream: IO[Any], name: str, limit: int) -> bytes:
    """Return the whole body. Raise BodyTooLarge, with `name` for what it is, if it has more bytes than the limit."""
    body: bytes = stream.read(limit + 1)
    if len(body) > limit:
        raise BodyTooLarge(f"A {name} can have at most {limit} bytes.")
    return body


def _reject_duplicate_keys(pairs: list[tuple[str, Any]]) -> None:
    names = set()
    for name, _ in pairs:
        if name in names:
            raise ParseError(f"The name {json.dumps(name[:MAX_NAME_LENGTH])} occurs twice in one object.")
        names.add(name)


class FormParser(parsers.MultiPartParser):
    """Parse forms of our own pages for the view's serializer."""

    def parse(
        self, stream: IO[Any], media_type: str | None = None, parser_context: Mapping[str, Any] | None = None
    ) -> "parsers.DataAndFiles[Any, Any]":
        """Return the fields that are not empty. Raise UnsupportedMediaType for a form of another site."""
        assert parser_context is not None
        if not is_same_origin(parser_context["request"]):
            remedy = "Send JSON, with the header Content-Type: application/json."
            raise UnsupportedMediaType(str(media_type), f"Forms are accepted only from pages of this service. {remedy}")
        form = super().parse(stream, media_type, parser_context)
        return parsers.DataAndFiles(clean_form_data(form.data, parser_context["view"].serializer_class), form.files)


def clean_form_data(sent: QueryDict, serializer: type[StrictSerializer]) -> QueryDict:
    """Return the fields that are not empty. A list is one text, with its items separated by spaces."""
    fields = serializer().fields
    filled = QueryDict(mutable=True)
    for name, texts in sent.lists():
        is_list = isinstance(fields.get(name), serializers.ListField)
        values = [value for text in texts for value in (text.split() if is_list else [text]) if value]
        if len(values) > MAX_EMAILS:  # too long for any list; drawing 100,000 items again would take a second
            values[MAX_EMAILS:] = [" ".join(values[MAX_EMAILS:])]
        if values and name != "csrfmiddlewaretoken":  # in every form of REST framework's template
            filled.setlist(name, values)
    return filled
