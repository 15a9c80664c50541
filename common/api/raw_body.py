"""The body of a request, before any parser has read it."""

from django.http import HttpRequest
from rest_framework.parsers import MultiPartParser
from rest_framework.request import Request

from common.api.limits import MAX_ECHOED_BYTES
from common.exceptions import UnreadableBody

METHODS_WITH_BODY = ("POST", "PUT", "PATCH")


def get_body_length(request: HttpRequest) -> int:
    return int(request.META.get("CONTENT_LENGTH") or 0)


def read_raw_text(request: Request) -> str:
    """Return the body as it was typed, or "" if it is a form, unreadable, or too large for a page to show.

    Call this before the body is parsed. It can still be parsed afterwards.
    """
    if isinstance(request.META.get("wsgi.input"), UnreadableBody):
        return ""  # only the first read raises its error, so leave that to the parser
    if request.content_type.startswith(MultiPartParser.media_type) or get_body_length(request) > MAX_ECHOED_BYTES:
        return ""
    return request.body.decode(errors="replace")
