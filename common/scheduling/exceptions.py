"""Errors of availability queries."""

from http import HTTPStatus

from rest_framework.exceptions import ErrorDetail

from common.domain.window import WindowError
from common.exceptions import APIProblem

TIMEZONE_REQUIRED_MESSAGE = "The attendees have different time zones. Specify the one in which the meetings recur."


class TooManyNames(APIProblem):
    """The response would list too many attendees."""

    status_code = HTTPStatus.BAD_REQUEST
    default_code = "too-many-names"


def get_window_errors(exc: WindowError) -> dict[str, list[ErrorDetail]]:
    """Return an invalid window as the detail of a ValidationError."""
    return {exc.field: [ErrorDetail(str(exc), code="invalid_window")]}
