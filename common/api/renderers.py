"""Renderers for JSON, for preformatted content, and for the browsable API."""

import re
from collections.abc import Mapping
from contextlib import suppress
from http import HTTPStatus
from typing import Any

import orjson
from django.conf import settings
from django.forms import Form
from django.http import QueryDict, RawPostDataException
from django.utils.encoding import escape_uri_path
from rest_framework import renderers
from rest_framework.exceptions import APIException
from rest_framework.request import Request, override_method
from rest_framework.settings import api_settings

from common.api.curl import build_curl_command
from common.api.exceptions import PROBLEM_MEDIA_TYPE, WrappedAPIError, is_problem_document
from common.api.parsers import FormTextField, clean_form_data, get_form_serializer_class, is_form
from common.api.serializers import StrictSerializer

HTML_MEDIA_TYPE = "text/html"
MAX_DISPLAYED_CHARACTERS = 30_000  # of a body in the browsable API
MAX_BREADCRUMB_PATH_LENGTH = 500  # longer than any valid path

RendererContext = Mapping[str, Any]

_NUMBER_LIST = re.compile(r"\[\n([\d,\s]+)\]")  # a JSON string has no line break, so this never matches in one
_encode_other_types = renderers.JSONRenderer.encoder_class().default


class JSONRenderer(renderers.JSONRenderer):
    """Renders JSON with orjson, or with the standard library if the client requests indentation."""

    def render(
        self, data: Any, accepted_media_type: str | None = None, renderer_context: RendererContext | None = None
    ) -> Any:
        media_type, context = accepted_media_type or "", renderer_context or {}
        may_indent = ";" in media_type or "indent" in context  # cheaper than get_indent()
        if data is None or (may_indent and self.get_indent(media_type, context)):
            return super().render(data, accepted_media_type, renderer_context)
        return orjson.dumps(data, default=_encode_other_types)


class PassthroughRenderer(renderers.BaseRenderer):
    """The base for formats that the view has already rendered."""

    def render(self, data: Any, *args: Any, **kwargs: Any) -> Any:
        return data


class PrometheusRenderer(PassthroughRenderer):
    """The Prometheus text format."""

    media_type = "text/plain"
    format = "prometheus"


class BrowsableAPIRenderer(renderers.BrowsableAPIRenderer):
    """The browsable API, with a form for query parameters and a curl command. Forms are prefilled from the request."""

    def render(
        self, data: Any, accepted_media_type: str | None = None, renderer_context: RendererContext | None = None
    ) -> str:
        """Render the page.

        A query with empty parameters is redirected to one without them. If required parameters are missing because
        there is no query yet, or if a link leads to an endpoint that needs POST, show the form instead of an error.
        """
        assert renderer_context is not None
        request, response = renderer_context["request"], renderer_context["response"]
        query_serializer_class = getattr(renderer_context["view"], "query_serializer_class", None)
        if query_serializer_class is not None and request.method == "GET":
            query = clean_form_data(request.query_params, query_serializer_class)
            if query != request.query_params:
                path = escape_uri_path(request.path)
                response["Location"] = f"{path}?{query.urlencode(safe='/@:')}" if query else path
                response.status_code = HTTPStatus.FOUND
                return ""
            has_parameters = bool(query.keys() - {api_settings.URL_FORMAT_OVERRIDE})
            if not has_parameters and response.status_code == HTTPStatus.BAD_REQUEST:
                data = None
                response.status_code = HTTPStatus.OK
        if _is_link_to_form(renderer_context) and response.status_code == HTTPStatus.METHOD_NOT_ALLOWED:
            data = None
            response.status_code = HTTPStatus.OK
        return super().render(data, accepted_media_type, renderer_context)

    def get_context(
        self, data: Any, accepted_media_type: str | None, renderer_context: RendererContext
    ) -> dict[str, Any]:
        view, request = renderer_context["view"], renderer_context["request"]
        context = super().get_context(data, accepted_media_type, renderer_context)
        if is_problem_document(data):
            context["response_headers"]["Content-Type"] = PROBLEM_MEDIA_TYPE
        context["service"] = settings.SERVICE_NAME
        context["curl"] = build_curl_command(request, view)
        context["is_form_only"] = _is_link_to_form(renderer_context) and data is None
        context["warnings"] = [] if is_problem_document(data) else _get_form_warnings(view, request)
        context["query_form"] = ""
        if query_serializer_class := getattr(view, "query_serializer_class", None):
            context["query_form"] = self._render_form(query_serializer_class, request.query_params)
        return context

    def get_breadcrumbs(self, request: Request) -> list[tuple[str, str]]:
        """Skip the breadcrumbs of a very long path, because REST framework resolves each of its prefixes."""
        if len(request.path) > MAX_BREADCRUMB_PATH_LENGTH:
            return []
        return super().get_breadcrumbs(request)

    def get_content(
        self,
        renderer: renderers.BaseRenderer,
        data: Any,
        accepted_media_type: str | None,
        renderer_context: RendererContext,
    ) -> str:
        """Return the response body, with each list of numbers on one line. Truncate it to keep the browser fast."""
        content = super().get_content(renderer, data, accepted_media_type, renderer_context)
        content = _NUMBER_LIST.sub(lambda match: f"[{' '.join(match[1].split())}]", content)
        if len(content) > MAX_DISPLAYED_CHARACTERS:
            return f"{content[:MAX_DISPLAYED_CHARACTERS]} ... Truncated. API clients get the full response."
        return content

    def get_rendered_html_form(self, data: Any, view: Any, method: str, request: Request) -> Any:
        """Return the form for a method. After an error, it shows the submitted values and their errors."""
        rejected_body = _get_rejected_body(view, request, method, data)
        if isinstance(rejected_body, QueryDict):
            return self._render_form(get_form_serializer_class(view), rejected_body)
        if getattr(view, "form_serializer_class", None) and method in ("POST", "PUT"):
            return self._render_custom_form(data, view, method, request)
        query_class = getattr(view, "query_serializer_class", None)
        if query_class and view.serializer_class and issubclass(query_class, view.serializer_class):
            return None  # the query form has the same fields
        form = super().get_rendered_html_form(data, view, method, request)
        if form and method == "PUT" and request.method in ("GET", "PUT") and not is_problem_document(data):
            serializer = view.serializer_class()
            for name, field in serializer.fields.items():
                field.initial = (data or {}).get(name, field.initial)
            return self.render_form_for_serializer(serializer)
        return form

    def get_raw_data_form(self, data: Any, view: Any, method: str, request: Request) -> Form | None:
        """Return the JSON form, prefilled with the rejected body, the current values, or an example."""
        form = super().get_raw_data_form(data, view, method, request)
        if form is None or view.serializer_class is None:
            return form
        body = _get_rejected_body(view, request, method, data)
        if body is None or isinstance(body, QueryDict):
            body = _build_initial_body(view, request, method, data)
        content: bytes = JSONRenderer().render(body)
        if len(content) <= MAX_DISPLAYED_CHARACTERS:  # indentation makes nested lists up to sixty times longer
            content = JSONRenderer().render(body, renderer_context={"indent": 4})
        form.initial["_content"] = content.decode()
        return form

    def _render_custom_form(self, data: Any, view: Any, method: str, request: Request) -> Any:
        """Render the view's `form_serializer_class`. For PUT, prefill it from the resource that the page shows."""
        shows_resource = method == "PUT" and request.method in ("GET", "PUT") and not is_problem_document(data)
        with override_method(view, request, method) as form_request:
            if not self.show_form_for_method(view, method, form_request, None):
                return None
        return self.render_form_for_serializer(view.form_serializer_class(data if shows_resource else None))

    def _render_form(self, serializer_class: type[StrictSerializer], form_data: QueryDict) -> Any:
        serializer = serializer_class(data=form_data)
        if not form_data or serializer.is_valid():
            # Use an unbound serializer: a valid one would show the defaults as if they had been submitted.
            serializer = serializer_class()
            for name, field in serializer.fields.items():
                if name in form_data:
                    field.initial = field.get_value(form_data)
        return self.render_form_for_serializer(serializer)


def _is_link_to_form(renderer_context: RendererContext) -> bool:
    """Return whether this is a GET of an endpoint that has no GET, but accepts a body in a POST."""
    view, request = renderer_context["view"], renderer_context["request"]
    has_form = "POST" in view.allowed_methods and getattr(view, "serializer_class", None) is not None
    return request.method == "GET" and "GET" not in view.allowed_methods and has_form


def _get_form_warnings(view: Any, request: Request) -> list[str]:
    """Return the warnings about the texts in a form that the view has accepted."""
    serializer_class = getattr(view, "form_serializer_class", None)
    if serializer_class is None or request.method not in ("POST", "PUT") or not is_form(request):
        return []
    return [
        warning
        for name, field in serializer_class().fields.items()
        if isinstance(field, FormTextField) and name in request.data
        for warning in field.get_warnings(request.data[name])
    ]


def _get_rejected_body(view: Any, request: Request, method: str, response_data: Any) -> Any:
    """Return the request body if the request used `method`, failed, and could be parsed. Otherwise return None."""
    if method == request.method and is_problem_document(response_data) and getattr(view, "serializer_class", None):
        # RawPostDataException means that the view has already consumed the body, and failed.
        with suppress(APIException, WrappedAPIError, RawPostDataException):
            return request.data
    return None


def _build_initial_body(view: Any, request: Request, method: str, response_data: Any) -> Mapping[str, Any]:
    """Return the required fields and, for an update, the current values. If all are empty, use the view's example."""
    fields = {name: field for name, field in view.serializer_class().fields.items() if not field.read_only}
    body = {name: field.get_initial() for name, field in fields.items() if field.required}
    if method in ("PUT", "PATCH") and request.method in ("GET", method) and isinstance(response_data, Mapping):
        body.update({name: response_data[name] for name in fields if name in response_data})
    for name in view.serializer_class.alternatives[:-1]:  # a request needs only one of them, so keep the last
        body.pop(name, None)
    if any(body.values()):
        return body
    return view.example or body
