"""Why a calendar cannot be read, what happens next, and what each answer of a provider means.

The class of an error decides when the sync is retried. Nothing ends a
connection for good but its user, by removing the calendar. The owner sees the reason, so it contains no secrets and no
private addresses.
"""

import math
import re
import time
from collections.abc import Mapping
from email.utils import parsedate_to_datetime
from http import HTTPStatus

from user_service.contrib.calendars.models import Calendar


class SyncError(Exception):
    """The base of the faults below. `retry_after`: how many seconds to wait at least before the next attempt.

    `calendar` has what has to be stored although the read failed, such as new tokens.
    """

    calendar: Calendar | None = None

    def __init__(self, reason: str, *, retry_after: int = 0) -> None:
        super().__init__(reason)
        self.reason = reason
        self.retry_after = retry_after

    @staticmethod
    def unpack(name: str, reason: str, retry_after: int) -> "SyncError":
        """Return the fault that `pack` has turned into plain values."""
        return _KINDS[name](reason, retry_after=retry_after)

    def pack(self) -> tuple[str, str, int]:
        """Return the fault as values that can be sent to another process."""
        return next(name for name, kind in _KINDS.items() if isinstance(self, kind)), self.reason, self.retry_after


class RetryableSyncError(SyncError):
    """Read again later, at growing intervals: a timeout, a calendar that is not found, a response that is too large."""


class TransientSyncError(RetryableSyncError):
    """Read again soon, from a minute on: an outage, or too many requests."""


class OperatorActionRequired(RetryableSyncError):  # noqa: N818
    """The operator has to act. Read again later."""


class UserActionRequired(SyncError):  # noqa: N818
    """The user has to act: a wrong password, a revoked access. Read again once a day, in case the server was wrong."""


class CalendarParseError(SyncError):
    """The content is no calendar, or reading it takes too long."""


# Before its base, each kind.
_KINDS: dict[str, type[SyncError]] = {
    kind.__name__: kind
    for kind in (TransientSyncError, OperatorActionRequired, RetryableSyncError, UserActionRequired, CalendarParseError)
}


MAX_RETRY_AFTER = 24 * 60 * 60
RECONNECT = "Connect it again."

OTHER = ""  # any other code
Meaning = tuple[type[SyncError], str]

_TROUBLE = "{server} has a problem at the moment ({code})."
_REJECTED = "{server} does not accept W2Meet ({code}). The operator has to look at it."
_NOT_ADDED = (
    "{server} does not accept W2Meet for this organization ({code}). Its administrator has to allow W2Meet, or the "
    "operator has to look at it."
)
_ENDED = f"{{server}} no longer gives access: it has been revoked or has expired. {RECONNECT}"
_ASKS = f"{{server}} asks you to log in and agree again. {RECONNECT}"
_NO_ACCESS = f"{{server}} does not let W2Meet read busy times. {RECONNECT}"

_OAUTH: dict[str, Meaning] = {
    **dict.fromkeys(("server_error", "temporarily_unavailable"), (TransientSyncError, _TROUBLE)),
    **dict.fromkeys(("unauthorized_client", "invalid_resource"), (OperatorActionRequired, _NOT_ADDED)),
    OTHER: (OperatorActionRequired, _REJECTED),
}
# Errors with which the browser comes back (RFC 6749, section 4.1.2.1). They concern that one request.
AUTHORIZATION_ERRORS = _OAUTH | {
    **dict.fromkeys(
        ("access_denied", "consent_required"), (UserActionRequired, "You did not allow W2Meet to read {server}.")
    ),
    "login_required": (UserActionRequired, "You are not logged in at {server}."),
    "interaction_required": (UserActionRequired, "{server} asks for another step."),
}
# Errors of the token endpoint: RFC 6749, section 5.2, and what Microsoft and Google add to it.
TOKEN = _OAUTH | {
    "invalid_grant": (UserActionRequired, _ENDED),
    **dict.fromkeys(("interaction_required", "consent_required", "login_required"), (UserActionRequired, _ASKS)),
    "admin_policy_enforced": (
        UserActionRequired,
        "The administrator of this account does not allow W2Meet to read {server}.",
    ),
}
# Codes in errors of the Google Calendar API and Microsoft Graph. They say more than the status.
CODES: dict[str, Meaning] = {
    "rateLimitExceeded": (TransientSyncError, "{server} gets too many requests from W2Meet."),
    "userRateLimitExceeded": (TransientSyncError, "{server} gets too many requests from W2Meet."),
    "quotaExceeded": (TransientSyncError, "{server} gets too many requests from W2Meet."),
    "dailyLimitExceeded": (TransientSyncError, "{server} gets too many requests from W2Meet."),
    "internalError": (TransientSyncError, "{server} cannot read this calendar at the moment."),
    "accessNotConfigured": (
        OperatorActionRequired,
        "The API of {server} is not enabled. The operator has to enable it.",
    ),
    "SERVICE_DISABLED": (OperatorActionRequired, "The API of {server} is not enabled. The operator has to enable it."),
    **dict.fromkeys(("insufficientPermissions", "ACCESS_TOKEN_SCOPE_INSUFFICIENT"), (UserActionRequired, _NO_ACCESS)),
    "insufficient_claims": (UserActionRequired, _ASKS),
    "notFound": (RetryableSyncError, "{server} does not find this calendar, or does not show it to this account."),
    "ErrorItemNotFound": (
        RetryableSyncError,
        "{server} does not find this calendar, or does not show it to this account.",
    ),
    "MailboxNotEnabledForRESTAPI": (RetryableSyncError, "This account has no calendar at {server}."),
    "groupTooBig": (UserActionRequired, "This calendar is a group with too many members. Choose other calendars."),
    "tooManyCalendarsRequested": (UserActionRequired, "These are too many calendars for {server}. Choose fewer."),
    OTHER: (RetryableSyncError, "{server} cannot read this calendar."),
}
# HTTP statuses of the two APIs. All others mean the same as for calendars at a web address.
API: dict[int, Meaning] = {
    HTTPStatus.BAD_REQUEST: (OperatorActionRequired, _REJECTED),
    HTTPStatus.UNAUTHORIZED: (UserActionRequired, _NO_ACCESS),
    HTTPStatus.FORBIDDEN: (RetryableSyncError, "{server} does not let W2Meet read this calendar."),
    HTTPStatus.NOT_FOUND: (RetryableSyncError, "{server} does not find this calendar."),
    HTTPStatus.GONE: (RetryableSyncError, "{server} no longer has this calendar."),
    **dict.fromkeys(
        (HTTPStatus.CONFLICT, HTTPStatus.PRECONDITION_FAILED, HTTPStatus.LOCKED), (TransientSyncError, _TROUBLE)
    ),
}
# HTTP statuses of feeds and CalDAV servers. Google and Outlook sometimes answer 403 or 404 for some minutes.
STATUSES: dict[int, Meaning] = {
    HTTPStatus.UNAUTHORIZED: (UserActionRequired, "{server} does not accept this username and password."),
    HTTPStatus.FORBIDDEN: (RetryableSyncError, "{server} denies access to this address."),
    HTTPStatus.NOT_FOUND: (RetryableSyncError, "{server} has nothing at this address."),
    HTTPStatus.GONE: (UserActionRequired, "{server} no longer has this calendar."),
    HTTPStatus.TOO_MANY_REQUESTS: (TransientSyncError, "{server} answered with status {code}."),
}


def error_for_code(meanings: Mapping[str, Meaning], code: object, server: str) -> SyncError:
    kind, reason = meanings.get(str(code), meanings[OTHER])
    return kind(reason.format(server=server, code=str(code)[:40]))


def error_for_status(
    status: int, headers: Mapping[str, str], server: str, *, codes: tuple[str, ...] | None = None
) -> SyncError:
    """Return the fault that an HTTP status means. `codes` are those in an error of an API, from general to detailed."""
    named = [CODES[code] for code in reversed(codes or ()) if code != OTHER and code in CODES]
    api = API if codes is not None else {}
    kind = RetryableSyncError if status < HTTPStatus.INTERNAL_SERVER_ERROR else TransientSyncError
    default: Meaning = kind, "{server} answered with status {code}."
    meant, reason = [*named, api.get(status) or STATUSES.get(status) or default][0]
    return meant(reason.format(server=server, code=status), retry_after=parse_retry_after(headers))


def parse_retry_after(headers: Mapping[str, str]) -> int:
    """Return how many seconds to wait by a Retry-After header, rounded up. Return 0 without a valid one.

    It may have a date, and at Microsoft fractions of a second.
    """
    value = headers.get("Retry-After", "").strip()
    try:
        is_number = re.fullmatch(r"\d+(\.\d+)?", value, re.ASCII)
        seconds = float(value) if is_number else parsedate_to_datetime(value).timestamp() - time.time()
    except (OverflowError, ValueError):
        return 0
    return math.ceil(min(max(seconds, 0), MAX_RETRY_AFTER))
