"""The curl commands that the browsable API shows. TOKEN, KEY, PASSWORD and FILE are placeholders."""

import shlex
from collections.abc import Mapping
from http import HTTPStatus
from typing import TYPE_CHECKING, Any

import orjson
from django.conf import settings
from django.http import QueryDict
from django.utils.encoding import escape_uri_path
from rest_framework.request import Request
from rest_framework.settings import api_settings

from common.api.authentication import AUTH_HEADER, AUTH_SCHEME
from common.api.browsable.forms import AnyField
from common.api.browsable.parsers import FormParser, get_body
from common.api.etags import get_precondition_headers
from common.api.raw_body import METHODS_WITH_BODY, get_body_length

if TYPE_CHECKING:
    from common.api.views import ServiceView

MAX_INLINE_BODY_BYTES = 10_000
_JSON_MEDIA_TYPE = "application/json"


def build_curl_command(request: Request, view: ServiceView, status: int) -> str:
    """Return a command that repeats the request. A form becomes JSON, because only browsers may send forms."""
    words = _build_start(str(request.method), _build_url(request))
    if status == HTTPStatus.UNAUTHORIZED:
        words += _build_auth_options(view.missing_credential)
    elif not settings.IS_OPEN and request.successful_authenticator:
        words += _build_auth_options("TOKEN")
    if status == HTTPStatus.PRECONDITION_FAILED:
        for name, etag in get_precondition_headers(request).items():
            words += ["-H", f"{name}: {etag}"]
    if view.serializer_class and request.method in METHODS_WITH_BODY:
        words += _build_body_options(request, view)
    return shlex.join(words)


def build_example_command(request: Request, view: ServiceView, method: str, body: Mapping[str, Any] | None) -> str:
    """Return a command for a method that the page cannot send. If its `body` is unknown, it refers to a file."""
    words = _build_start(method, request.build_absolute_uri(escape_uri_path(request.path)))
    words += _build_auth_options(view.missing_credential)
    if view.serializer_class is None or method not in METHODS_WITH_BODY:
        return shlex.join(words)
    if body is None:
        return shlex.join(words + _build_file_options(_JSON_MEDIA_TYPE))
    fields = view.serializer_class.shared().fields
    words += _build_json_options({name: value for name, value in body.items() if not fields[name].read_only})
    return shlex.join(words)


def add_query(url: str, query: QueryDict) -> str:
    """Append a query to a URL, with emails, lists and times left readable."""
    return f"{url}?{query.urlencode(safe='/@:,')}" if query else url


def _build_start(method: str, url: str) -> list[str]:
    return ["curl", url] if method == "GET" else ["curl", "-X", method, url]


def _build_auth_options(placeholder: str) -> list[str]:
    return ["-H", f"{AUTH_HEADER}: {AUTH_SCHEME} {placeholder}"]


def _build_json_options(body: Any) -> list[str]:
    return ["-H", f"Content-Type: {_JSON_MEDIA_TYPE}", "-d", orjson.dumps(body).decode()]


def _build_file_options(media_type: str) -> list[str]:
    return ["-H", f"Content-Type: {media_type}", "--data-binary", "@FILE"]


def _build_url(request: Request) -> str:
    url: str = request.build_absolute_uri(escape_uri_path(request.path))
    query = request.query_params.copy()
    format_param = str(api_settings.URL_FORMAT_OVERRIDE)
    if query.get(format_param) == "api":
        del query[format_param]
    return add_query(url, query)


def _build_body_options(request: Request, view: ServiceView) -> list[str]:
    """Return the options that send the body. If it is too long or cannot be shown as JSON, they refer to a file."""
    length = get_body_length(request)
    if not length:
        return []
    body = get_body(request, view) if length <= MAX_INLINE_BODY_BYTES else None
    if body is None:
        is_form = request.content_type.startswith(FormParser.media_type)
        return _build_file_options(_JSON_MEDIA_TYPE if is_form else request.content_type)
    if view.serializer_class and isinstance(body, dict):
        fields = view.serializer_class.shared().fields
        body = {name: "PASSWORD" if _is_password(fields.get(name)) else value for name, value in body.items()}
    return _build_json_options(body)


def _is_password(field: AnyField | None) -> bool:
    return field is not None and field.style.get("input_type") == "password"
