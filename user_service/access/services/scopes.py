"""Describe scopes, and check that a caller has them."""

from collections.abc import Collection

from django.conf import settings
from django.utils.translation import gettext_noop
from rest_framework.exceptions import PermissionDenied

from common.api import authentication
from common.monitoring.audit import add_request_object
from user_service.access.models import Caller, Scope
from user_service.audit import look_up_user
from user_service.exceptions import SignUpDisabled

SCOPE_DESCRIPTIONS: dict[str, str] = {
    Scope.SELF.value: gettext_noop("Your own record, week, overrides, calendars, sharing and tokens."),
    Scope.FREEBUSY.value: gettext_noop("The names and the availability of people who share with you."),
    Scope.FREEBUSY_ALL.value: gettext_noop("The same for programs: all users except those who share with `nobody`."),
    Scope.READ_USERS.value: gettext_noop("The list of all users."),
    Scope.WRITE_USERS.value: gettext_noop("The records of all users."),
    Scope.BOOKINGS.value: gettext_noop("Booking and listing meetings for users whose availability it may see."),
    Scope.READ_BOOKINGS.value: gettext_noop("Only listing and reading those meetings."),
}

# Using one of these on another user is recorded in the audit log.
_ADMIN_SCOPES = (Scope.READ_USERS, Scope.WRITE_USERS, Scope.BOOKINGS, Scope.READ_BOOKINGS)


def require_any_scope(caller: Caller, scopes: Collection[str], owner: str | None = None) -> None:
    """Raise PermissionDenied unless the caller has one of `scopes`. An empty collection admits every caller.

    `owner` is the email of the user that the request is about. The scope `self` counts only if that is the caller, or
    if there is no owner.

    If the caller uses one of `_ADMIN_SCOPES` on other users, this also marks the request for the audit log.
    """
    if not scopes:
        return
    reject_outsider(caller)
    accepts_self = Scope.SELF in scopes
    # Without an owner, an endpoint that accepts `self` is about the caller's own data, such as their tokens.
    is_about_caller = accepts_self if owner is None else owner == caller.email
    is_program = caller.email is None
    if accepts_self and is_about_caller and not is_program and caller.has_scope(Scope.SELF):
        return

    granted = [scope for scope in scopes if scope != Scope.SELF and caller.has_scope(scope)]
    if not granted:
        names = [f"{scope} (for your own record)" if scope == Scope.SELF else scope for scope in scopes]
        raise PermissionDenied(f"This needs a token with the scope {' or '.join(names)}.")

    if not is_about_caller and any(scope in _ADMIN_SCOPES for scope in granted):
        authentication.acts_on_other_user.set(True)
        if owner is not None and not settings.IS_OPEN:  # with ACCESS=open, requests have no audit log
            add_request_object(look_up_user(owner))  # before the view runs, because it may delete the user


def reject_outsider(caller: Caller) -> None:
    if caller.is_outsider:
        raise SignUpDisabled(caller.email)


def validate_grant(caller: Caller, scopes: Collection[str]) -> None:
    """Raise PermissionDenied unless the caller has all the scopes that they want to give a new token."""
    missing = [scope for scope in scopes if not caller.has_scope(scope)]
    if missing:
        raise PermissionDenied(f"You cannot grant scopes you do not have: {', '.join(missing)}.")
