"""Errors of a calendar sync. `clients.error_mapping` maps the responses of servers to them.

The class of an error decides when the sync is retried. No error disconnects a calendar: only its user can remove it.

Error messages are stored and shown to the calendar's owner, so they must not contain secrets or private addresses. The
pages translate them by matching their English wording, so rewording one loses its translations.

An error on which a decision depends has a name below. Raise it by that name, and test for it with `has_reason`.
"""

from user_service.contrib.calendars.models import Calendar

# The class name, the message and `retry_after`.
SerializedError = tuple[str, str, int]


class SyncError(Exception):
    """Base class of sync errors.

    Attributes:
        reason: The message for the calendar's owner.
        retry_after: The minimum number of seconds until the next attempt.
        calendar: Changes that must be stored although the sync failed, such as refreshed tokens.
    """

    calendar: Calendar | None = None

    def __init__(self, reason: str, *, retry_after: int = 0) -> None:
        super().__init__(reason)
        self.reason = reason
        self.retry_after = retry_after

    def serialize(self) -> SerializedError:
        """Return the error as JSON values, which the sandbox can send to its parent."""
        class_name = next(name for name, error_class in _ERROR_CLASSES.items() if isinstance(self, error_class))
        return class_name, self.reason, self.retry_after

    @staticmethod
    def deserialize(class_name: str, reason: str, retry_after: int) -> SyncError:
        return _ERROR_CLASSES[class_name](reason, retry_after=retry_after)


class RetryableSyncError(SyncError):
    """Retried with exponential backoff: a timeout, a calendar that is not found, a response that is too large."""


class TransientSyncError(RetryableSyncError):
    """An outage or a rate limit. The backoff starts at one minute."""


class OperatorActionRequired(RetryableSyncError):  # noqa: N818
    """W2Meet is misconfigured at the provider."""


class UserActionRequired(SyncError):  # noqa: N818
    """A wrong password or revoked access. Still retried once a day, in case the server was wrong."""


class CalendarParseError(SyncError):
    """The content is not a calendar, or parsing it exceeds a limit."""


# Subclasses come before their base, because `serialize` takes the first match.
_ERROR_CLASSES: dict[str, type[SyncError]] = {
    error_class.__name__: error_class
    for error_class in (
        TransientSyncError,
        OperatorActionRequired,
        RetryableSyncError,
        UserActionRequired,
        CalendarParseError,
    )
}

# The remedy for a file or feed that is too large. Adding an account helps because only the sync window is fetched.
SIZE_REMEDY = "Add it by CalDAV or as a Google or Microsoft account, or export a shorter period."

# The named errors. A calendar stores only the message, so after a rewording it is recognized from its next sync on.
ACCESS_DENIED = "{server} denies access to this address."
CALENDAR_GONE = "{server} no longer has this calendar."
CALENDAR_NOT_FOUND = "{server} does not find this calendar."
CALENDAR_NOT_SHOWN = "{server} does not find this calendar, or does not show it to this account."
NO_GOOGLE_HOLIDAYS = "Google reports no busy times for holidays. Deselect this calendar, and add the holidays by link."
NOT_LISTED = "{server} does not list this calendar."
OUT_OF_MEMORY = "It takes too much memory to read."
PASSWORD_REJECTED = "{server} does not accept this username and password."  # noqa: S105
PASSWORD_REQUIRED = "{server} asks for a password."  # noqa: S105
READING_FORBIDDEN = "{server} does not let W2Meet read this calendar."
RECONNECT = "Connect it again."  # ends each error that a new consent mends
SELECTION_GONE = "{server} shows none of the chosen calendars."
TIMED_OUT = "{server} does not answer in time."
UNREACHABLE = "{server} cannot be reached, or its answer is invalid."
URL_NOT_FOUND = "{server} has nothing at this address."


def has_reason(message: str, *reasons: str) -> bool:
    """Return whether a message reports one of these named errors, about any server."""
    return any(reason.removeprefix("{server}") in message for reason in reasons)
