"""The parser for the forms of the browsable API."""

from collections.abc import Mapping
from contextlib import suppress
from typing import IO, TYPE_CHECKING, Any

from django.conf import settings
from django.core.exceptions import RequestDataTooBig, TooManyFieldsSent, TooManyFilesSent
from django.http import QueryDict, RawPostDataException
from rest_framework import parsers
from rest_framework.exceptions import APIException, UnsupportedMediaType
from rest_framework.request import Request

from common.api.authentication import is_same_origin
from common.api.browsable.forms import parse_form
from common.api.limits import MAX_ECHOED_BYTES
from common.api.raw_body import METHODS_WITH_BODY, get_body_length
from common.exceptions import BodyTooLarge, InvalidRequest, WrappedAPIError

if TYPE_CHECKING:  # REST framework imports the parsers while it defines the base class of views
    from common.api.views import ServiceView

FORM_LIMIT_ERRORS = (RequestDataTooBig, TooManyFieldsSent, TooManyFilesSent)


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


def get_body(request: Request, view: ServiceView) -> dict[str, Any] | list[Any] | None:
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
