"""Parsers for JSON bodies and for the forms of the browsable API."""

import json
from collections.abc import Mapping
from contextlib import suppress
from typing import IO, TYPE_CHECKING, Any

import orjson
from django.conf import settings
from django.core.exceptions import RequestDataTooBig, TooManyFieldsSent, TooManyFilesSent
from django.http import QueryDict, RawPostDataException
from rest_framework import parsers
from rest_framework.exceptions import APIException, ParseError, UnsupportedMediaType
from rest_framework.request import Request

from common.api.authentication import is_same_origin
from common.api.exceptions import BodyTooLarge, InvalidRequest, WrappedAPIError
from common.api.forms import parse_form
from common.api.limits import MAX_BODY_BYTES, MAX_ECHOED_BYTES, MAX_NAME_LENGTH
from common.api.raw_body import METHODS_WITH_BODY, get_body_length

if TYPE_CHECKING:  # REST framework imports the parsers while it defines the base class of views
    from common.api.views import ServiceView

MAX_DEPTH = 32
FORM_LIMIT_ERRORS = (RequestDataTooBig, TooManyFieldsSent, TooManyFilesSent)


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
    ) -> Any:
        """Return the JSON body that the form stands for. Raise UnsupportedMediaType for a cross-origin request."""
        assert parser_context is not None
        if not is_same_origin(parser_context["request"]):
            remedy = "Send JSON, with the header Content-Type: application/json."
            raise UnsupportedMediaType(str(media_type), f"Forms are accepted only from pages of this service. {remedy}")
        try:
            form = super().parse(stream, media_type, parser_context)
        except FORM_LIMIT_ERRORS as exc:
            raise build_form_limit_error(exc) from None
        is_patch = parser_context["request"].method == "PATCH"
        return parse_form(form.data, parser_context["view"].serializer_class, keep_empty=is_patch)


def build_form_limit_error(exc: Exception) -> APIException:
    """Return an error that names the limit behind one of Django's FORM_LIMIT_ERRORS."""
    if isinstance(exc, RequestDataTooBig):
        return BodyTooLarge(f"A form can have at most {settings.DATA_UPLOAD_MAX_MEMORY_SIZE} bytes of text.")
    if isinstance(exc, TooManyFilesSent):
        return InvalidRequest(f"A form can have at most {settings.DATA_UPLOAD_MAX_NUMBER_FILES} files.")
    return InvalidRequest(f"A form or a query string can have at most {settings.DATA_UPLOAD_MAX_NUMBER_FIELDS} fields.")


def get_body(request: Request, view: "ServiceView") -> dict[str, Any] | list[Any] | None:
    """Return the JSON body or form of a request for a page to show, or None if there is none or it is too large."""
    if request.method not in METHODS_WITH_BODY or view.serializer_class is None:
        return None
    if get_body_length(request) > MAX_ECHOED_BYTES:
        return None
    # RawPostDataException means that the view has already consumed the body, and failed.
    with suppress(APIException, WrappedAPIError, RawPostDataException):
        # REST framework substitutes an empty QueryDict for a body that it could not parse.
        if isinstance(request.data, (dict, list)) and not isinstance(request.data, QueryDict):
            return request.data
    return None
