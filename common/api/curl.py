"""The curl command that the browsable API shows for the current request."""

import shlex
from contextlib import suppress
from typing import Any

import orjson
from django.conf import settings
from django.http import QueryDict, RawPostDataException
from django.utils.encoding import escape_uri_path
from rest_framework import serializers
from rest_framework.exceptions import APIException, ValidationError
from rest_framework.request import Request
from rest_framework.settings import api_settings

from common.api.authentication import AUTH_HEADER, AUTH_SCHEME
from common.api.exceptions import WrappedAPIError
from common.api.parsers import FormTextField, get_form_serializer_class, is_form

MAX_INLINE_BODY_BYTES = 10_000
_JSON_MEDIA_TYPE = "application/json"
_METHODS_WITH_BODY = ("POST", "PUT", "PATCH")


def build_curl_command(request: Request, view: Any) -> str:
    """Return a command that repeats the request. A form becomes JSON, because only browsers may send forms.

    TOKEN, PASSWORD and FILE are placeholders.
    """
    words = ["curl"]
    if request.method != "GET":
        words += ["-X", str(request.method)]
    words.append(_build_url(request))
    if not settings.IS_OPEN and view.authentication_classes:
        words += ["-H", f"{AUTH_HEADER}: {AUTH_SCHEME} TOKEN"]
    serializer_class = get_form_serializer_class(view) if is_form(request) else getattr(view, "serializer_class", None)
    if serializer_class and request.method in _METHODS_WITH_BODY:
        words += _build_body_options(request, serializer_class().fields)
    return shlex.join(words)


def _build_url(request: Request) -> str:
    url: str = request.build_absolute_uri(escape_uri_path(request.path))
    # A form posts to the URL of its page, whose query the API would reject.
    if request.method in _METHODS_WITH_BODY:
        return url
    query = request.query_params.copy()
    format_param = str(api_settings.URL_FORMAT_OVERRIDE)
    if query.get(format_param) == "api":
        del query[format_param]
    return f"{url}?{query.urlencode(safe='/@:')}" if query else url


def _build_body_options(request: Request, fields: Any) -> list[str]:
    """Return the options that send the body. If it is too long or cannot be shown as JSON, they refer to a file."""
    length = int(request.META.get("CONTENT_LENGTH") or 0)
    if not length:
        return []
    body = None
    if length <= MAX_INLINE_BODY_BYTES:
        with suppress(APIException, WrappedAPIError, RawPostDataException):
            body = request.data
    if isinstance(body, QueryDict):  # REST framework also substitutes an empty one for a body that it could not parse
        body = _form_to_json(body, fields) if is_form(request) else None
    if not isinstance(body, (dict, list)):
        return [
            "-H",
            f"Content-Type: {_JSON_MEDIA_TYPE if is_form(request) else request.content_type}",
            "--data-binary",
            "@FILE",
        ]
    if isinstance(body, dict):
        body = {name: "PASSWORD" if _is_password(fields.get(name)) else value for name, value in body.items()}
    return ["-H", f"Content-Type: {_JSON_MEDIA_TYPE}", "-d", orjson.dumps(body).decode()]


def _form_to_json(form: QueryDict, fields: Any) -> dict[str, Any]:
    """Give each value of a form the JSON type of its field."""
    body: dict[str, Any] = {}
    for name, texts in form.lists():
        field = fields.get(name)
        body[name] = texts if isinstance(field, serializers.ListField) else texts[-1]
        if isinstance(field, (serializers.IntegerField, serializers.BooleanField)):
            with suppress(orjson.JSONDecodeError):  # an invalid value stays text
                body[name] = orjson.loads(texts[-1])
        elif isinstance(field, FormTextField):
            with suppress(ValidationError):
                body[name] = field.to_json(texts[-1])
    return body


def _is_password(field: Any) -> bool:
    return field is not None and field.style.get("input_type") == "password"
