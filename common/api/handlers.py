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
from common.api.limits import MAX_ERRORS
from common.api.negotiation import wants_html
from common.api.renderers import JSONRenderer
from common.exceptions import (
    PROBLEM_MEDIA_TYPE,
    PROBLEM_TYPE_PREFIX,
    DownstreamClientError,
    WrappedAPIError,
    flatten_errors,
    format_error,
)

_MAX_ERRORS_IN_DETAIL = 5


def problem_exception_handler(exc: Exception, context: dict[str, Any]) -> Response | None:
    """Render an expected exception of a view. Return None for any other, which leaves it to `handler500`."""
    if isinstance(exc, WrappedAPIError):
        exc = exc.error
    response = exception_handler(exc, context)
    if response is None:
        return None
    request = context["request"]
    api_exception = _add_remedy(exc, context["view"])
    response.data = build_problem_document(request, api_exception)
    for name, value in getattr(api_exception, "headers", {}).items():
        response.headers[name] = value
    if not wants_html(request):
        request.accepted_renderer = JSONRenderer()
        request.accepted_media_type = JSONRenderer.media_type
        response.content_type = PROBLEM_MEDIA_TYPE
    return response


def relaying_exception_handler(exc: Exception, context: dict[str, Any]) -> Response | None:
    """Have user-service verify the token before reporting another client error, so that a 401 takes precedence."""
    has_token = authentication.current_token.get() is not None
    is_token_checked = isinstance(exc, (AuthenticationFailed, NotAuthenticated, DownstreamClientError))
    is_client_error = getattr(exc, "status_code", HTTPStatus.BAD_REQUEST) < HTTPStatus.INTERNAL_SERVER_ERROR
    if has_token and is_client_error and not is_token_checked:
        try:
            authentication.fetch_caller()
        except APIException as auth_error:
            exc = auth_error
    return problem_exception_handler(exc, context)


def _add_remedy(exc: Exception, view: APIView) -> APIException:
    """Replace a generic exception of Django or REST framework by one whose message names the remedy."""
    if isinstance(exc, Http404):  # only content negotiation raises it: our views raise NotFound
        formats = ", ".join(sorted(str(renderer.format) for renderer in view.get_renderers()))
        return NotFound(f"Unknown format. Known formats: {formats}.")
    if type(exc) is NotAuthenticated:
        return NotAuthenticated("Log in at /login, or send the header Authorization: Bearer TOKEN.")
    if isinstance(exc, UnsupportedMediaType):
        media_types = [parser.media_type for parser in view.get_parsers() if not isinstance(parser, MultiPartParser)]
        return UnsupportedMediaType("", f"Send the body with the header Content-Type: {' or '.join(media_types)}.")
    if isinstance(exc, APIException):
        return exc
    return PermissionDenied()  # Django's own, the only other exception that REST framework handles


def build_problem_document(request: HttpRequest, exc: APIException) -> dict[str, Any]:
    """Return the problem document for an exception, and record its code for the access log."""
    if isinstance(exc, ValidationError):
        errors = list(islice(flatten_errors(exc.detail), MAX_ERRORS))
        code = "invalid"
        detail = "; ".join(map(format_error, errors[:_MAX_ERRORS_IN_DETAIL]))
        extra = {"errors": errors}
    else:
        code = str(exc.default_code).replace("_", "-")
        detail = str(exc.detail)
        extra = getattr(exc, "extra", {})
    request_context.problem_code.set(code)
    return {
        "type": PROBLEM_TYPE_PREFIX + code,
        "title": HTTPStatus(exc.status_code).phrase,
        "status": int(exc.status_code),
        "detail": detail,
        "instance": escape_uri_path(request.path),
        "request_id": request_context.request_id.get(),
        **extra,
    }


def problem_response(request: HttpRequest, exc: APIException) -> JsonResponse:
    """Render an exception as JSON outside of REST framework's views."""
    return JsonResponse(
        build_problem_document(request, exc),
        status=exc.status_code,
        content_type=PROBLEM_MEDIA_TYPE,
        headers=getattr(exc, "headers", {}),
    )
