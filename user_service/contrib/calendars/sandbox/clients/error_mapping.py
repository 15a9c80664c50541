"""Maps HTTP statuses, OAuth errors and the API errors of Google and Microsoft to sync errors.

The messages are stored, and the pages translate them by their English wording: see `sandbox.exceptions`.
"""

import math
import re
import time
from collections.abc import Mapping
from email.utils import parsedate_to_datetime
from http import HTTPStatus
from typing import NamedTuple

from common.monitoring.causes import find_certificate_problem
from user_service.contrib.calendars.sandbox.exceptions import (
    ACCESS_DENIED,
    CALENDAR_GONE,
    CALENDAR_NOT_FOUND,
    CALENDAR_NOT_SHOWN,
    PASSWORD_REJECTED,
    READING_FORBIDDEN,
    RECONNECT,
    URL_NOT_FOUND,
    OperatorActionRequired,
    RetryableSyncError,
    SyncError,
    TransientSyncError,
    UserActionRequired,
)

MAX_RETRY_AFTER = 24 * 60 * 60
# The key of the fallback in a table of error codes.
DEFAULT_CODE = ""
_MAX_CODE_LENGTH = 40  # a provider's error code is truncated in messages


class ErrorTemplate(NamedTuple):
    """An error class, and a message with the placeholders `server` and `code`."""

    error_class: type[SyncError]
    message: str

    def build(self, server: str, code: object, retry_after: int = 0) -> SyncError:
        return self.error_class(self.message.format(server=server, code=code), retry_after=retry_after)


_UNEXPECTED_STATUS = "{server} answered with status {code}."

_OUTAGE = ErrorTemplate(TransientSyncError, "{server} has a problem at the moment ({code}).")
_RATE_LIMITED = ErrorTemplate(TransientSyncError, "{server} gets too many requests from W2Meet.")
_CLIENT_REJECTED = ErrorTemplate(
    OperatorActionRequired, "{server} does not accept W2Meet ({code}). The operator has to look at it."
)
_CLIENT_NOT_APPROVED = ErrorTemplate(
    OperatorActionRequired,
    "{server} does not accept W2Meet for this organization ({code}). Its administrator has to allow W2Meet, or the "
    "operator has to look at it.",
)
_API_DISABLED = ErrorTemplate(
    OperatorActionRequired, "The API of {server} is not enabled. The operator has to enable it."
)
_CONSENT_DENIED = ErrorTemplate(UserActionRequired, "You did not allow W2Meet to read {server}.")
_CONSENT_REQUIRED = ErrorTemplate(UserActionRequired, f"{{server}} asks you to log in and agree again. {RECONNECT}")
_SCOPE_MISSING = ErrorTemplate(UserActionRequired, f"{{server}} does not let W2Meet read busy times. {RECONNECT}")
_CALENDAR_NOT_SHOWN = ErrorTemplate(RetryableSyncError, CALENDAR_NOT_SHOWN)

_OAUTH_ERRORS = {
    "server_error": _OUTAGE,
    "temporarily_unavailable": _OUTAGE,
    "unauthorized_client": _CLIENT_NOT_APPROVED,
    "invalid_resource": _CLIENT_NOT_APPROVED,
    DEFAULT_CODE: _CLIENT_REJECTED,
}
# Errors in the redirect from the authorization endpoint (RFC 6749, section 4.1.2.1). They affect only that request.
AUTHORIZATION_ERRORS = {
    **_OAUTH_ERRORS,
    "access_denied": _CONSENT_DENIED,
    "consent_required": _CONSENT_DENIED,
    "login_required": ErrorTemplate(UserActionRequired, "You are not logged in at {server}."),
    "interaction_required": ErrorTemplate(UserActionRequired, "{server} asks for another step."),
}
# Errors of the token endpoint: RFC 6749, section 5.2, and the extensions of Microsoft and Google.
TOKEN_ERRORS = {
    **_OAUTH_ERRORS,
    "invalid_grant": ErrorTemplate(
        UserActionRequired, f"{{server}} no longer gives access: it has been revoked or has expired. {RECONNECT}"
    ),
    "interaction_required": _CONSENT_REQUIRED,
    "consent_required": _CONSENT_REQUIRED,
    "login_required": _CONSENT_REQUIRED,
    "admin_policy_enforced": ErrorTemplate(
        UserActionRequired, "The administrator of this account does not allow W2Meet to read {server}."
    ),
}
# Error codes of the Google Calendar API and Microsoft Graph. They take precedence over the HTTP status.
API_ERROR_CODES = {
    "rateLimitExceeded": _RATE_LIMITED,
    "userRateLimitExceeded": _RATE_LIMITED,
    "quotaExceeded": _RATE_LIMITED,
    "dailyLimitExceeded": _RATE_LIMITED,
    "internalError": ErrorTemplate(TransientSyncError, "{server} cannot read this calendar at the moment."),
    "accessNotConfigured": _API_DISABLED,
    "SERVICE_DISABLED": _API_DISABLED,
    "insufficientPermissions": _SCOPE_MISSING,
    "ACCESS_TOKEN_SCOPE_INSUFFICIENT": _SCOPE_MISSING,
    "insufficient_claims": _CONSENT_REQUIRED,
    "notFound": _CALENDAR_NOT_SHOWN,
    "ErrorItemNotFound": _CALENDAR_NOT_SHOWN,
    "MailboxNotEnabledForRESTAPI": ErrorTemplate(RetryableSyncError, "This account has no calendar at {server}."),
    "groupTooBig": ErrorTemplate(
        UserActionRequired, "This calendar is a group with too many members. Choose other calendars."
    ),
    "tooManyCalendarsRequested": ErrorTemplate(
        UserActionRequired, "These are too many calendars for {server}. Choose fewer."
    ),
    DEFAULT_CODE: ErrorTemplate(RetryableSyncError, "{server} cannot read this calendar."),
}
# HTTP statuses of these two APIs. Other statuses fall back to HTTP_STATUS_ERRORS.
API_STATUS_ERRORS: dict[int, ErrorTemplate] = {
    HTTPStatus.BAD_REQUEST: _CLIENT_REJECTED,
    HTTPStatus.UNAUTHORIZED: _SCOPE_MISSING,
    HTTPStatus.FORBIDDEN: ErrorTemplate(RetryableSyncError, READING_FORBIDDEN),
    HTTPStatus.NOT_FOUND: ErrorTemplate(RetryableSyncError, CALENDAR_NOT_FOUND),
    HTTPStatus.GONE: ErrorTemplate(RetryableSyncError, CALENDAR_GONE),
    HTTPStatus.CONFLICT: _OUTAGE,
    HTTPStatus.PRECONDITION_FAILED: _OUTAGE,
    HTTPStatus.LOCKED: _OUTAGE,
}
# HTTP statuses of feeds and CalDAV servers. Google and Outlook sometimes return 403 or 404 for a few minutes.
HTTP_STATUS_ERRORS: dict[int, ErrorTemplate] = {
    HTTPStatus.UNAUTHORIZED: ErrorTemplate(UserActionRequired, PASSWORD_REJECTED),
    HTTPStatus.FORBIDDEN: ErrorTemplate(RetryableSyncError, ACCESS_DENIED),
    HTTPStatus.NOT_FOUND: ErrorTemplate(RetryableSyncError, URL_NOT_FOUND),
    HTTPStatus.GONE: ErrorTemplate(UserActionRequired, CALENDAR_GONE),
    HTTPStatus.TOO_MANY_REQUESTS: ErrorTemplate(TransientSyncError, _UNEXPECTED_STATUS),
}


def error_for_code(templates: Mapping[str, ErrorTemplate], code: object, server: str) -> SyncError:
    """Look up a provider's error code in one of the tables above."""
    template = templates.get(str(code), templates[DEFAULT_CODE])
    return template.build(server, str(code)[:_MAX_CODE_LENGTH])


def error_for_status(status: int, headers: Mapping[str, str], server: str) -> SyncError:
    """Return the error for an unsuccessful response of a feed or a CalDAV server."""
    error_class = RetryableSyncError if status < HTTPStatus.INTERNAL_SERVER_ERROR else TransientSyncError
    template = HTTP_STATUS_ERRORS.get(status) or ErrorTemplate(error_class, _UNEXPECTED_STATUS)
    return template.build(server, status, parse_retry_after(headers))


def error_for_api_response(status: int, headers: Mapping[str, str], server: str, codes: tuple[str, ...]) -> SyncError:
    """Return the error for a response of Google or Microsoft. `codes` are ordered from general to specific."""
    templates = (API_ERROR_CODES[code] for code in reversed(codes) if code != DEFAULT_CODE and code in API_ERROR_CODES)
    template = next(templates, None) or API_STATUS_ERRORS.get(status)
    if template is None:
        return error_for_status(status, headers, server)
    return template.build(server, status, parse_retry_after(headers))


def format_certificate_error(exc: Exception, server: str) -> str | None:
    """Return the message for a request that failed because OpenSSL rejected the certificate, or else None."""
    problem = find_certificate_problem(exc)
    return f"{server} has no valid certificate. OpenSSL reports: {problem}." if problem else None


def parse_retry_after(headers: Mapping[str, str]) -> int:
    """Return the Retry-After header in seconds, rounded up, or 0 if it is missing or invalid.

    The value may be a date. Microsoft also sends fractions of a second.
    """
    value = headers.get("Retry-After", "").strip()
    try:
        is_number = re.fullmatch(r"\d+(\.\d+)?", value, re.ASCII)
        seconds = float(value) if is_number else parsedate_to_datetime(value).timestamp() - time.time()
    except OverflowError, ValueError:
        return 0
    return math.ceil(min(max(seconds, 0), MAX_RETRY_AFTER))
