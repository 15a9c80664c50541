"""The body of a request, before any parser has read it."""

from django.http import HttpRequest
from rest_framework.exceptions import APIException
from rest_framework.request import Request

from common.api.limits import MAX_ECHOED_BYTES
from common.exceptions import WrappedAPIError

METHODS_WITH_BODY = ("POST", "PUT", "PATCH")
_MULTIPART = "multipart/form-data"  # importing MultiPartParser needs the settings, which wsgi.py has yet to select


class UnreadableBody:
    """Replaces a request body that could not be read. Reading it raises WrappedAPIError."""

    def __init__(self, error: APIException) -> None:
        self._error = error

    def read(self, size: int = -1) -> bytes:
        raise WrappedAPIError(self._error)

    readline = read


def get_body_length(request: HttpRequest) -> int:
    return int(request.META.get("CONTENT_LENGTH") or 0)


def read_raw_text(request: Request) -> str:
    """Return the body as it was typed, or "" if it is a form, unreadable, or too large for a page to show.

    Call this before the body is parsed. It can still be parsed afterwards.
    """
    if isinstance(request.META.get("wsgi.input"), UnreadableBody):
        return ""  # only the first read raises its error, so leave that to the parser
    if request.content_type.startswith(_MULTIPART) or get_body_length(request) > MAX_ECHOED_BYTES:
        return ""
    return request.body.decode(errors="replace")
