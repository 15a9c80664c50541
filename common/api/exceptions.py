"""Expected errors, each with its status, code and text, and the problem document (RFC 9457) that answers it."""

from collections.abc import Iterator, Mapping, Sequence
from http import HTTPStatus
from typing import Any

from django.core.exceptions import BadRequest
from django.utils.functional import Promise
from django.utils.translation import gettext_lazy
from rest_framework.exceptions import APIException

PROBLEM_MEDIA_TYPE = "application/problem+json"
PROBLEM_TYPE_PREFIX = "urn:w2meet:problem:"
MAX_NAMES_SHOWN = 5  # people in a detail


class APIProblem(APIException):
    """An expected error. `extra` become members of the problem document.

    One that nothing catches needs no class of its own: pass its `code` and, unless the class has it, its `status`.
    """

    headers: Mapping[str, str] = {}

    def __init__(
        self, detail: str | None = None, code: str | None = None, status: int | None = None, /, **extra: Any
    ) -> None:
        super().__init__(detail, code)
        self.default_code, self.status_code = code or self.default_code, status or self.status_code
        self.extra = extra


class InvalidRequest(APIProblem):
    """The request was refused before it reached a view."""

    status_code = HTTPStatus.BAD_REQUEST
    default_code = "bad-request"
    default_detail = "This is not a valid HTTP request."


class Conflict(APIProblem):
    """The request conflicts with the stored data."""

    status_code = HTTPStatus.CONFLICT
    default_code = "conflict"


class UnknownAttendees(APIProblem):
    """Some attendees are not users; `unknown_attendees` lists them all."""

    status_code = HTTPStatus.NOT_FOUND
    default_code = "unknown-attendees"

    def __init__(self, emails: list[str]) -> None:
        super().__init__(f"Not users: {format_names(emails)}.", unknown_attendees=emails)


class UnknownEvent(APIProblem):
    """There is no event under this link."""

    status_code = HTTPStatus.NOT_FOUND
    default_code = "unknown-event"
    default_detail = gettext_lazy("There is no such event. It may have been deleted, or the link is not complete.")


class PreconditionFailed(APIProblem):
    """`If-Match` names a version that is no longer the current one (RFC 9110, section 13.1.1)."""

    status_code = HTTPStatus.PRECONDITION_FAILED
    default_code = "precondition-failed"
    default_detail = "It has changed since you read it. Read it again, then repeat your change."


class BodyTooLarge(APIProblem):
    """The body is too large."""

    status_code = HTTPStatus.REQUEST_ENTITY_TOO_LARGE
    default_code = "body-too-large"
    advice = gettext_lazy("This is too large to be sent. Choose a smaller file, or write less.")


class WrappedAPIError(BadRequest):
    """Carries the `fault` of a request to `handler400`. Django's forms and middleware know no APIException."""

    def __init__(self, fault: APIException) -> None:
        super().__init__(str(fault.detail))
        self.fault = fault


class BadGateway(APIProblem):
    """The downstream service sent an invalid response."""

    status_code = HTTPStatus.BAD_GATEWAY
    default_code = "bad-gateway"


class ServiceUnavailable(APIProblem):
    """Redis or the downstream service cannot be reached. Try again.

    Pages show `advice`, if there is any, in place of the detail and of when to try again.
    """

    advice: str | Promise = ""
    status_code = HTTPStatus.SERVICE_UNAVAILABLE
    default_code = "unavailable"
    headers = {"Retry-After": "1"}


class Overloaded(ServiceUnavailable):
    """The server is overloaded."""

    default_code = "overloaded"
    default_detail = "The server is overloaded. Try again shortly."
    advice = gettext_lazy("Too much is going on at the moment. Reload the page in a few seconds.")


class GatewayTimeout(APIProblem):
    """The downstream service did not answer in time."""

    status_code = HTTPStatus.GATEWAY_TIMEOUT
    default_code = "gateway-timeout"


class DownstreamClientError(APIProblem):
    """An error that the downstream service found in the caller's request, such as an unknown attendee."""

    def __init__(self, status: int, problem: Mapping[str, Any], headers: Mapping[str, str]) -> None:
        self.status_code = status
        self.headers = dict(headers)
        self.default_code = str(problem.get("type", "")).removeprefix(PROBLEM_TYPE_PREFIX) or "error"
        own = {"type", "title", "status", "detail", "instance", "request_id"}
        super().__init__(str(problem.get("detail", "")), **{k: v for k, v in problem.items() if k not in own})


def format_names(people: Sequence[str]) -> str:
    """Return the first MAX_NAMED people as text, and how many more there are."""
    more = len(people) - MAX_NAMES_SHOWN
    return ", ".join(people[:MAX_NAMES_SHOWN]) + (f" and {more} more" if more > 0 else "")


def get_retry_after(fault: APIException) -> int | None:
    """Return the seconds of Retry-After, if the error has any."""
    # REST framework's Throttled has them in `wait`.
    text = str(getattr(fault, "wait", None) or getattr(fault, "headers", {}).get("Retry-After", ""))
    return int(text) if text.isascii() and text.isdecimal() else None


def is_problem_document(answer: object) -> bool:
    return isinstance(answer, Mapping) and str(answer.get("type", "")).startswith(PROBLEM_TYPE_PREFIX)


def flatten_errors(detail: Any, field: str = "") -> Iterator[dict[str, str]]:
    """Flatten the nested detail of a ValidationError into {field, message, code}, with fields such as `a.b[2]`."""
    if isinstance(detail, Mapping):
        for name, inner in detail.items():
            if isinstance(name, int):
                place = f"{field}[{name}]"
            elif name == "non_field_errors":
                place = field
            else:
                place = f"{field}.{name}" if field and not name.startswith("[") else f"{field}{name}"
            yield from flatten_errors(inner, place)
    elif isinstance(detail, list):
        for inner in detail:
            yield from flatten_errors(inner, field)
    else:
        yield {"field": field, "message": str(detail), "code": getattr(detail, "code", "invalid")}


def format_error(fault: Mapping[str, str]) -> str:
    """Return an item of `flatten_errors` as text, after its field."""
    return f"{fault['field']}: {fault['message']}" if fault["field"] else fault["message"]
