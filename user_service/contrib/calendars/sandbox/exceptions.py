"""Why a calendar cannot be read, what happens next, and what each answer of a provider means.

`Passing` reads again soon, `Failing` later, `Refused` asks the user, and `Misconfigured` the operator. Nothing ends a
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


class CalendarFault(Exception):  # noqa: N818  a state of a calendar
    """The base of the faults below. `retry_after`: how many seconds to wait at least before the next attempt.

    `calendar` has what has to be stored although the read failed, such as new tokens.
    """

    calendar: Calendar | None = None

    def __init__(self, reason: str, *, retry_after: int = 0) -> None:
        super().__init__(reason)
        self.reason = reason
        self.retry_after = retry_after

    @staticmethod
    def unpack(name: str, reason: str, retry_after: int) -> "CalendarFault":
        """Return the fault that `pack` has turned into plain values."""
        return _KINDS[name](reason, retry_after=retry_after)

    def pack(self) -> tuple[str, str, int]:
        """Return the fault as values that can be sent to another process."""
        return next(name for name, kind in _KINDS.items() if isinstance(self, kind)), self.reason, self.retry_after


class Failing(CalendarFault):
    """Read again later, at growing intervals: a timeout, a calendar that is not found, a response that is too large."""


class Passing(Failing):
    """Read again soon, from a minute on: an outage, or too many requests."""


class Misconfigured(Failing):
    """The operator has to act. Read again later."""


class Refused(CalendarFault):
    """The user has to act: a wrong password, a revoked access. Read again once a day, in case the server was wrong."""


class UnreadableCalendar(CalendarFault):
    """The content is no calendar, or reading it takes too long."""


# Before its base, each kind.
_KINDS: dict[str, type[CalendarFault]] = {
    kind.__name__: kind for kind in (Passing, Misconfigured, Failing, Refused, UnreadableCalendar)
}


MAX_RETRY_AFTER = 24 * 60 * 60
RECONNECT = "Connect it again."

OTHER = ""  # any other code
Meaning = tuple[type[CalendarFault], str]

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
    **dict.fromkeys(("server_error", "temporarily_unavailable"), (Passing, _TROUBLE)),
    **dict.fromkeys(("unauthorized_client", "invalid_resource"), (Misconfigured, _NOT_ADDED)),
    OTHER: (Misconfigured, _REJECTED),
}
# Errors with which the browser comes back (RFC 6749, section 4.1.2.1). They concern that one request.
AUTHORIZATION = _OAUTH | {
    **dict.fromkeys(("access_denied", "consent_required"), (Refused, "You did not allow W2Meet to read {server}.")),
    "login_required": (Refused, "You are not logged in at {server}."),
    "interaction_required": (Refused, "{server} asks for another step."),
}
# Errors of the token endpoint: RFC 6749, section 5.2, and what Microsoft and Google add to it.
TOKEN = _OAUTH | {
    "invalid_grant": (Refused, _ENDED),
    **dict.fromkeys(("interaction_required", "consent_required", "login_required"), (Refused, _ASKS)),
    "admin_policy_enforced": (Refused, "The administrator of this account does not allow W2Meet to read {server}."),
}
# Codes in errors of the Google Calendar API and Microsoft Graph. They say more than the status.
CODES: dict[str, Meaning] = {
    "rateLimitExceeded": (Passing, "{server} gets too many requests from W2Meet."),
    "userRateLimitExceeded": (Passing, "{server} gets too many requests from W2Meet."),
    "quotaExceeded": (Passing, "{server} gets too many requests from W2Meet."),
    "dailyLimitExceeded": (Passing, "{server} gets too many requests from W2Meet."),
    "internalError": (Passing, "{server} cannot read this calendar at the moment."),
    "accessNotConfigured": (Misconfigured, "The API of {server} is not enabled. The operator has to enable it."),
    "SERVICE_DISABLED": (Misconfigured, "The API of {server} is not enabled. The operator has to enable it."),
    **dict.fromkeys(("insufficientPermissions", "ACCESS_TOKEN_SCOPE_INSUFFICIENT"), (Refused, _NO_ACCESS)),
    "insufficient_claims": (Refused, _ASKS),
    "notFound": (Failing, "{server} does not find this calendar, or does not show it to this account."),
    "ErrorItemNotFound": (Failing, "{server} does not find this calendar, or does not show it to this account."),
    "MailboxNotEnabledForRESTAPI": (Failing, "This account has no calendar at {server}."),
    "groupTooBig": (Refused, "This calendar is a group with too many members. Choose other calendars."),
    "tooManyCalendarsRequested": (Refused, "These are too many calendars for {server}. Choose fewer."),
    OTHER: (Failing, "{server} cannot read this calendar."),
}
# HTTP statuses of the two APIs. All others mean the same as for calendars at a web address.
API: dict[int, Meaning] = {
    HTTPStatus.BAD_REQUEST: (Misconfigured, _REJECTED),
    HTTPStatus.UNAUTHORIZED: (Refused, _NO_ACCESS),
    HTTPStatus.FORBIDDEN: (Failing, "{server} does not let W2Meet read this calendar."),
    HTTPStatus.NOT_FOUND: (Failing, "{server} does not find this calendar."),
    HTTPStatus.GONE: (Failing, "{server} no longer has this calendar."),
    **dict.fromkeys((HTTPStatus.CONFLICT, HTTPStatus.PRECONDITION_FAILED, HTTPStatus.LOCKED), (Passing, _TROUBLE)),
}
# HTTP statuses of feeds and CalDAV servers. Google and Outlook sometimes answer 403 or 404 for some minutes.
STATUSES: dict[int, Meaning] = {
    HTTPStatus.UNAUTHORIZED: (Refused, "{server} does not accept this username and password."),
    HTTPStatus.FORBIDDEN: (Failing, "{server} denies access to this address."),
    HTTPStatus.NOT_FOUND: (Failing, "{server} has nothing at this address."),
    HTTPStatus.GONE: (Refused, "{server} no longer has this calendar."),
    HTTPStatus.TOO_MANY_REQUESTS: (Passing, "{server} answered with status {code}."),
}


def explain_code(meanings: Mapping[str, Meaning], code: object, server: str) -> CalendarFault:
    kind, reason = meanings.get(str(code), meanings[OTHER])
    return kind(reason.format(server=server, code=str(code)[:40]))


def explain_status(
    status: int, headers: Mapping[str, str], server: str, *, codes: tuple[str, ...] | None = None
) -> CalendarFault:
    """Return the fault that an HTTP status means. `codes` are those in an error of an API, from general to detailed."""
    named = [CODES[code] for code in reversed(codes or ()) if code != OTHER and code in CODES]
    api = API if codes is not None else {}
    kind = Failing if status < HTTPStatus.INTERNAL_SERVER_ERROR else Passing
    default: Meaning = kind, "{server} answered with status {code}."
    meant, reason = [*named, api.get(status) or STATUSES.get(status) or default][0]
    return meant(reason.format(server=server, code=status), retry_after=read_retry_after(headers))


def read_retry_after(headers: Mapping[str, str]) -> int:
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
