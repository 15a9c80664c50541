"""Read and replace the weekly availability of users."""

from collections.abc import Sequence
from typing import Any

from common.api.validators import validate_new_timezone
from common.domain import group
from common.domain.intervals import Interval, subtract
from user_service.access.models import Caller, Scope
from user_service.exceptions import HiddenUsers, UnknownUser
from user_service.models import Availability, Overrides, User
from user_service.services.overrides import validate_override_count
from user_service.services.sharing import is_visible
from user_service.services.users import Precondition
from user_service.store import users
from user_service.store.availability import get_availabilities


def get_visible_user(caller: Caller, email: str) -> User:
    """Return a user whose availability the caller may see.

    Raises:
        UnknownUser: There is no such user, or the user is hidden from the caller.
        HiddenUsers: The user is hidden, but the caller can list all users, and so knows that they exist.
    """
    user = users.get(email)
    if is_visible(caller, user) or caller.has_scope(Scope.WRITE_USERS):
        return user
    if caller.has_scope(Scope.READ_USERS):
        raise HiddenUsers([email])
    raise UnknownUser(email)


def get_visible_availability(
    caller: Caller, emails: Sequence[str], start: int = 0, end: int = 0
) -> tuple[list[Availability], list[str]]:
    """Return the availability of the users that the caller may see, and the emails of unknown and hidden users.

    Overrides and busy times are limited to the window from `start` to `end`, in minutes since the Unix epoch.

    Raises:
        HiddenUsers: Some users are hidden, but the caller can list all users, and so knows that they exist.
    """
    availabilities, unknown = get_availabilities(emails, start, end, with_past=True)
    if caller.sees_all:
        return availabilities, unknown
    visible = []
    hidden = []
    for availability in availabilities:
        if is_visible(caller, availability):
            visible.append(availability)
        else:
            hidden.append(availability.email)
    if hidden and caller.has_scope(Scope.READ_USERS):
        raise HiddenUsers(hidden)
    # Sorting conceals which of the emails belong to hidden users.
    return visible, sorted(unknown + hidden)


def explain_unavailable(user: Availability, time: Sequence[Interval]) -> str:
    """Return why a user is not free throughout these sorted intervals, as a blocker's reason in common time."""
    start, end = time[0][0], time[-1][1]
    if not subtract(time, user.compute_available(start, end)):
        return group.CALENDAR
    if not subtract(time, user._replace(overrides={}).compute_available(start, end)):
        return group.DATE
    return group.WEEK if user.has_week else group.UNSET


def replace_availability(
    email: str,
    *,
    week: int,
    timezone: str | None,
    overrides: Overrides,
    precondition: Precondition,
    validate_ical_size: bool,
) -> User:
    """Replace a user's weekly availability, and add or replace `overrides`. Without `timezone`, the user keeps theirs.

    Raises:
        UnknownUser: There is no user with this email.
        ValidationError: The new time zone has a deprecated name, such as EST.
        TooManyOverrides: The user would have more than MAX_OVERRIDES.
        TooManyIntervals: `validate_ical_size` is set, and the result could not be exported as an iCalendar file.
    """

    def get_changes(user: User) -> dict[str, Any]:
        precondition(user)
        changes: dict[str, Any] = {
            "week": week,
            "timezone": timezone or user.timezone,
            "overrides": {**user.overrides, **overrides},
        }
        validate_new_timezone(changes, user.timezone)
        validate_override_count(changes["overrides"])
        if validate_ical_size:
            from user_service.ical import writer  # noqa: PLC0415  commands start without the iCalendar library

            writer.validate_size(changes["overrides"])
        return changes

    return users.update(email, get_changes)
