"""Exception handlers that render errors as problem documents (RFC 9457)."""

from http import HTTPStatus
from itertools import islice
from typing import Any

from django.http import Http404, HttpRequest, JsonResponse
from django.utils.encoding import escape_uri_path
from rest_framework.exceptions import (
    APIException,
    AuthenticationFailed,
    NotAuthenticated,
    NotFound,
    PermissionDenied,
    UnsupportedMediaType,
    ValidationError,
)
from rest_framework.parsers import MultiPartParser
from rest_framework.response import Response
from rest_framework.views import APIView, exception_handler

from common import request_context
from common.api import authentication
from common.api.exceptions import (
    PROBLEM_MEDIA_TYPE,
    PROBLEM_TYPE_PREFIX,
    DownstreamClientError,
    WrappedAPIError,
    flatten_errors,
    format_error,
)
from common.api.limits import MAX_ERRORS
from common.api.negotiation import wants_html
from common.api.renderers import JSONRenderer


def problem_exception_handler(error: Exception, context: dict[str, Any]) -> Response | None:
    """Answer an expected error of a view. Return None for a bug, which `handler500` answers."""
    if isinstance(error, WrappedAPIError):
        error = error.fault
    response = exception_handler(error, context)
    if response is None:
        return None
    request = context["request"]
    fault = _name_remedy(error, context["view"])
    response.data = build_problem_document(request, fault)
    for name, value in getattr(fault, "headers", {}).items():
        response.headers[name] = value
    if not wants_html(request):
        request.accepted_renderer, request.accepted_media_type = JSONRenderer(), JSONRenderer.media_type
        response.content_type = PROBLEM_MEDIA_TYPE
    return response


def relaying_exception_handler(error: Exception, context: dict[str, Any]) -> Response | None:
    """Verify the token before reporting any other error, so that a 401 always wins."""
    is_checked = (
        isinstance(error, (AuthenticationFailed, NotAuthenticated, DownstreamClientError))
        or authentication.current_token.get() is None
    )
    status = getattr(error, "status_code", HTTPStatus.BAD_REQUEST)
    if not is_checked and status < HTTPStatus.INTERNAL_SERVER_ERROR:
        try:
            authentication.fetch_caller()
        except APIException as refusal:
            error = refusal
    return problem_exception_handler(error, context)


def _name_remedy(error: Exception, view: APIView) -> APIException:
    """Return the error, or a better text for one of Django or REST framework that names no remedy."""
    if isinstance(error, Http404):  # only content negotiation raises it: our views raise NotFound
        formats = ", ".join(sorted(str(renderer.format) for renderer in view.get_renderers()))
        return NotFound(f"Unknown format. Known formats: {formats}.")
    if type(error) is NotAuthenticated:
        return NotAuthenticated("Log in at /login, or send the header Authorization: Bearer TOKEN.")
    if isinstance(error, UnsupportedMediaType):
        types = [parser.media_type for parser in view.get_parsers() if not isinstance(parser, MultiPartParser)]
        return UnsupportedMediaType("", f"Send the body with the header Content-Type: {' or '.join(types)}.")
    return error if isinstance(error, APIException) else PermissionDenied()


def build_problem_document(request: HttpRequest, error: APIException) -> dict[str, Any]:
    """Return the problem document of an error, for the current request."""
    if isinstance(error, ValidationError):
        errors = list(islice(flatten_errors(error.detail), MAX_ERRORS))
        code, detail, extra = "invalid", "; ".join(map(format_error, errors[:5])), {"errors": errors}
    else:
        code, detail = str(error.default_code).replace("_", "-"), str(error.detail)
        extra = getattr(error, "extra", {})
    request_context.problem_code.set(code)
    return {
        "type": PROBLEM_TYPE_PREFIX + code,
        "title": HTTPStatus(error.status_code).phrase,
        "status": int(error.status_code),
        "detail": detail,
        "instance": escape_uri_path(request.path),
        "request_id": request_context.request_id.get(),
        **extra,
    }


def problem_response(request: HttpRequest, fault: APIException) -> JsonResponse:
    """Answer an error outside of REST framework's views, as JSON."""
    document, headers = build_problem_document(request, fault), getattr(fault, "headers", {})
    return JsonResponse(document, status=fault.status_code, content_type=PROBLEM_MEDIA_TYPE, headers=headers)
