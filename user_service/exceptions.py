"""The expected errors of user-service. Each is rendered as a problem document."""

from collections.abc import Sequence
from datetime import date
from http import HTTPStatus

from django.utils.translation import gettext, gettext_lazy
from rest_framework.exceptions import PermissionDenied

from common.exceptions import APIProblem, Conflict, ServiceUnavailable, format_names
from user_service.models import MAX_OVERRIDES, TOKEN_PREFIX, Token


class UnknownUser(APIProblem):
    """No user has this email."""

    status_code = HTTPStatus.NOT_FOUND
    default_code = "unknown-user"

    def __init__(self, email: str) -> None:
        super().__init__(gettext("There is no user with the email %(email)s.") % {"email": email})


class SignUpDisabled(PermissionDenied):
    """The caller has an account at the OpenID provider, but no user, and may not sign up."""

    def __init__(self, email: str | None) -> None:
        message = gettext("There is no user with the email %(email)s. Ask your administrator to add you.")
        super().__init__(message % {"email": email})


class UnknownOverride(APIProblem):
    """The user has no override for this date."""

    status_code = HTTPStatus.NOT_FOUND
    default_code = "not-found"

    def __init__(self, day: date) -> None:
        super().__init__(f"There is no override for {day}.")


class EmailTaken(Conflict):
    """Another user has this email."""

    default_code = "email-taken"

    def __init__(self, email: str) -> None:
        super().__init__(f"There is already a user with the email {email}.")


class HiddenUsers(APIProblem):
    """Some users do not share their availability with the caller. `hidden_attendees` lists them."""

    status_code = HTTPStatus.FORBIDDEN
    default_code = "hidden-attendees"

    def __init__(self, emails: list[str]) -> None:
        message = f"These people do not share their availability with you: {format_names(emails)}."
        super().__init__(message, hidden_attendees=emails)


class TooManyChanges(ServiceUnavailable):
    """Concurrent requests changed the same user during every attempt to save it."""

    default_detail = "Too many changes of this user at once."


class TooManyOverrides(Conflict):
    """The change would leave the user with more than MAX_OVERRIDES."""

    default_code = "too-many-overrides"
    default_detail = f"A user can have at most {MAX_OVERRIDES} overrides. Delete some first."


class TooManyIntervals(Conflict):
    """A user's overrides are too detailed to be exported as an iCalendar file."""

    default_code = "too-many-intervals"

    def __init__(self, limit: int) -> None:
        super().__init__(
            f"The overrides have more than {limit} intervals, too many for a calendar file. "
            "Get them as JSON, from .../overrides."
        )


class TooMuchBusyTime(APIProblem):
    """The busy times that a query covers would not fit into memory."""

    status_code = HTTPStatus.REQUEST_ENTITY_TOO_LARGE
    default_code = "too-much-busy-time"

    def __init__(self, limit: int) -> None:
        super().__init__(
            f"These attendees have more than {limit:,} busy intervals in this window. Query a shorter window, or "
            "fewer attendees at a time."
        )


class UnknownToken(APIProblem):
    """The user has no token with this id."""

    status_code = HTTPStatus.NOT_FOUND
    default_code = "unknown-token"

    def __init__(self, email: str, token_id: str) -> None:
        if token_id.startswith(TOKEN_PREFIX):
            super().__init__(
                "This is a token, not its id. Nothing has changed. Look up the id with list_tokens or GET /tokens, "
                "where hint is the end of the token."
            )
        else:
            super().__init__(f"There is no token {token_id} of {email}.")


class TokenHasDescendants(Conflict):
    """A revocation does not say what becomes of these tokens."""

    default_code = "token-has-descendants"

    def __init__(self, descendants: Sequence[Token]) -> None:
        names = ", ".join(f"{token.name} ({token.id})" for token in descendants)
        super().__init__(
            f"Nothing was revoked, because this token has created others that are still valid: {names}. "
            "If it has leaked, add descendants=end to the URL, which revokes them too. "
            "If you only replace it, add descendants=keep."
        )


class TooManyTokens(Conflict):
    """The user has reached the maximum number of tokens and sessions."""

    default_code = "too-many-tokens"

    def __init__(self) -> None:
        super().__init__(gettext("You have too many tokens and sessions. Revoke one that is not needed."))


class RedisRejected(ServiceUnavailable):
    """Redis is reachable, but rejects a command. `reason` is the code of a warning in /health."""

    is_outage = False

    def __init__(self, reason: str, detail: str, page_message: str) -> None:
        super().__init__(detail)
        self.reason = reason
        self.page_message = page_message


class UnknownRedisReply(ServiceUnavailable):
    """Redis, or the proxy of a provider, has replied with an error that is not known. Only the log shows it."""


class UnknownRedisDatabase(ServiceUnavailable):
    """The Redis URL names a database that the server lacks."""

    is_outage = False

    def __init__(self) -> None:
        super().__init__("Redis has no database with this number. Correct it at the end of the Redis URL.")


class UserLocked(ServiceUnavailable):
    """A write names a user whose email is being changed, or who is being deleted. See `store/locks.py`."""

    default_code = "user-locked"
    default_detail = gettext_lazy("An administrator is updating an account that this change concerns.")
    headers = {"Retry-After": "5"}
    is_outage = False


class InvalidTransferTarget(Conflict):
    """The data cannot be transferred to this Redis."""

    default_code = "bad-target"


class TooManyDeletions(Conflict):
    """Redis has too little memory for the entries that deleted users leave behind. See `store.locks.retire`."""

    default_code = "too-many-deletions"

    def __init__(self, max_count: int) -> None:
        super().__init__(
            "Redis has too little free memory to delete so many users: each takes some for an hour. "
            f"Delete at most {max_count} now and more in an hour, or raise its maxmemory."
        )


class CannotChangeEmail(Conflict):
    """The email of a user cannot be changed, for the reason in the message."""

    default_code = "cannot-change-email"


class UnfinishedEmailChange(Conflict):
    """`change_email` is running or was interrupted, so the user exists under two emails."""

    default_code = "unfinished-email-change"

    def __init__(self, old_email: str, new_email: str) -> None:
        super().__init__(f"An email is being changed. Finish that first: change_email {old_email} {new_email}")


class EmailChangeSuperseded(Conflict):
    """The same `change_email` was started again while it was still running."""

    default_detail = "Stopped, because a newer change_email has taken over this change."
