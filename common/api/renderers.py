"""REST framework's browsable API, with a form for the parameters of a GET, and the curl command of each call.

Only pages of this service may send its forms, because browsers send any form.
"""

import re
import shlex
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
from rest_framework.request import Request
from rest_framework.settings import api_settings
from rest_framework.utils.serializer_helpers import ReturnDict

from common.api.exceptions import PROBLEM_MEDIA_TYPE, WrappedAPIError, is_problem_document
from common.api.parsers import clean_form_data
from common.api.serializers import StrictSerializer

MAX_CONTENT = 30_000  # characters
_NUMBERS = re.compile(r"\[\s*([\d,\s]+?)\s*\]")
MAX_CRUMBED_PATH = 500  # characters: longer than any valid path


HTML_MEDIA_TYPE = "text/html"
RendererContext = Mapping[str, Any]  # what a renderer knows of the request
_default = renderers.JSONRenderer.encoder_class().default


class JSONRenderer(renderers.JSONRenderer):
    """JSON from orjson, or from the standard library if the client asks for indentation."""

    def render(
        self, data: Any, accepted_media_type: str | None = None, renderer_context: RendererContext | None = None
    ) -> Any:
        may_indent = ";" in (accepted_media_type or "") or "indent" in (renderer_context or {})
        if data is None or (may_indent and self.get_indent(accepted_media_type or "", renderer_context or {})):
            return super().render(data, accepted_media_type, renderer_context)
        return orjson.dumps(data, default=_default)


class PassthroughRenderer(renderers.BaseRenderer):
    """The base for formats that the view has written already."""

    def render(self, data: Any, *args: Any, **kwargs: Any) -> Any:
        return data


class PrometheusRenderer(PassthroughRenderer):
    """The text format of Prometheus."""

    media_type = "text/plain"
    format = "prometheus"


class BrowsableAPIRenderer(renderers.BrowsableAPIRenderer):
    """Show the `parameters` and the `serializer_class` of a view as forms, filled with the request."""

    def render(
        self, data: Any, accepted_media_type: str | None = None, renderer_context: RendererContext | None = None
    ) -> str:
        """Render the page. Redirect from a query with empty parameters. Show a form, not an error, without a query."""
        assert renderer_context is not None
        if isinstance(data, ReturnDict):
            data = dict(data)  # otherwise REST framework would draw the output serializer as the form
        request, response = renderer_context["request"], renderer_context["response"]
        parameters = getattr(renderer_context["view"], "query_serializer_class", None)
        if parameters is not None and request.method == "GET":
            query = clean_form_data(request.query_params, parameters)
            if query != request.query_params:
                path = escape_uri_path(request.path)
                response["Location"] = f"{path}?{query.urlencode(safe='/@:')}" if query else path
                response.status_code = HTTPStatus.FOUND
                return ""
            is_first_visit = not query.keys() - {api_settings.URL_FORMAT_OVERRIDE}
            if is_first_visit and response.status_code == HTTPStatus.BAD_REQUEST:
                data, response.status_code = None, HTTPStatus.OK
        return super().render(data, accepted_media_type, renderer_context)

    def get_context(
        self, data: Any, accepted_media_type: str | None, renderer_context: RendererContext
    ) -> dict[str, Any]:
        view, request = renderer_context["view"], renderer_context["request"]
        context = super().get_context(data, accepted_media_type, renderer_context)
        if is_problem_document(data):
            context["response_headers"]["Content-Type"] = PROBLEM_MEDIA_TYPE
        method = [] if request.method == "GET" else ["-X", str(request.method)]
        parameters = getattr(view, "query_serializer_class", None)
        return context | {
            "service": settings.SERVICE_NAME,
            "curl": shlex.join(["curl", *method, request.build_absolute_uri()]),
            "query_form": self._draw_form(parameters, request.query_params) if parameters else "",
        }

    def get_breadcrumbs(self, request: Request) -> list[tuple[str, str]]:
        """Return the pages above this one. REST framework resolves each part of the path: slow for long ones."""
        return [] if len(request.path) > MAX_CRUMBED_PATH else super().get_breadcrumbs(request)

    def get_content(
        self,
        renderer: renderers.BaseRenderer,
        data: Any,
        accepted_media_type: str | None,
        renderer_context: RendererContext,
    ) -> str:
        """Return the answer as text, with each list of numbers on one line, and cut where a browser would be slow."""
        content = super().get_content(renderer, data, accepted_media_type, renderer_context)
        content = _NUMBERS.sub(lambda found: f"[{' '.join(found[1].split())}]", content)
        return content if len(content) <= MAX_CONTENT else f"{content[:MAX_CONTENT]} ... Programs get all of it."

    def get_rendered_html_form(self, data: Any, view: Any, method: str, request: Request) -> Any:
        """Return the form for a method. After an error, it shows the request, and the errors at their fields."""
        refused = _read_refused(view, request, method, data)
        if isinstance(refused, QueryDict):
            return self._draw_form(view.serializer_class, refused)
        parameters = getattr(view, "query_serializer_class", None)
        if parameters and view.serializer_class and issubclass(parameters, view.serializer_class):
            return None  # the form of the parameters has the same fields
        return super().get_rendered_html_form(data, view, method, request)

    def get_raw_data_form(self, data: Any, view: Any, method: str, request: Request) -> Form | None:
        """Return the form for JSON, filled with the refused body, the current values, or an example."""
        form = super().get_raw_data_form(data, view, method, request)
        if form is None or view.serializer_class is None:
            return form
        content = _read_refused(view, request, method, data)
        if content is None or isinstance(content, QueryDict):
            fields = view.serializer_class().fields
            content = {name: field.get_initial() for name, field in fields.items() if field.required}
            if method in ("PUT", "PATCH") and request.method in ("GET", method) and isinstance(data, Mapping):
                content |= {name: data[name] for name in fields if name in data}
            for name in view.serializer_class.alternatives[:-1]:
                content.pop(name, None)
            if not any(content.values()):
                content = view.example or content
        text: bytes = JSONRenderer().render(content)
        if len(text) <= MAX_CONTENT:  # nested lists grow up to sixty times by indentation
            text = JSONRenderer().render(content, renderer_context={"indent": 4})
        form.initial["_content"] = text.decode()
        return form

    def _draw_form(self, serializer_class: type[StrictSerializer], sent: QueryDict) -> Any:
        serializer = serializer_class(data=sent)
        if not sent or serializer.is_valid():
            # REST framework would fill in the defaults as if they had been sent.
            serializer = serializer_class()
            for name, field in serializer.fields.items():
                if name in sent:
                    field.initial = field.get_value(sent)
        return self.render_form_for_serializer(serializer)


def _read_refused(view: Any, request: Request, method: str, data: Any) -> Any:
    """Return the body that this method sent, if the answer is an error and the body was readable. Else None."""
    if method == request.method and is_problem_document(data) and getattr(view, "serializer_class", None):
        # RawPostDataException: the view has read the body already, and failed.
        with suppress(APIException, WrappedAPIError, RawPostDataException):
            return request.data
    return None
