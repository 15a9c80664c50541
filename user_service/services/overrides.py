"""Read and change overrides, which replace the weekly availability on single dates."""

from collections.abc import Callable, Collection
from datetime import date, timedelta
from typing import Any

from common.domain import week
from user_service.exceptions import TooManyOverrides, UnknownOverride
from user_service.models import MAX_OVERRIDES, Override, Overrides, User, UserOverrides
from user_service.services.users import Precondition
from user_service.store import users

# Receives the stored overrides, and returns those to store.
OverridesEdit = Callable[[Overrides], Overrides]


def get_override(user: User, day: date) -> Override:
    """Return the override of one date. Raise UnknownOverride if there is none."""
    if day not in user.overrides:
        raise UnknownOverride(day)
    return Override(day, user.overrides[day])


def select_overrides(user: User, first: date, last: date) -> UserOverrides:
    """Return the overrides of a user from `first` through `last`."""
    overrides = [Override(day, free) for day, free in sorted(user.overrides.items()) if first <= day <= last]
    return UserOverrides(user.email, user.timezone, overrides)


def list_dates(first: date, last: date, weekdays: Collection[str]) -> list[date]:
    """Return the dates from `first` through `last` that are on these weekdays."""
    dates = (first + timedelta(days=offset) for offset in range((last - first).days + 1))
    return [day for day in dates if week.DAYS[day.weekday()] in weekdays]


def build_range_replacement(first: date, last: date, free: int, weekdays: Collection[str] = week.DAYS) -> OverridesEdit:
    """Return an edit that sets the bitmask `free` on these weekdays from `first` through `last`."""
    new_overrides = dict.fromkeys(list_dates(first, last, weekdays), free)
    return lambda overrides: {**overrides, **new_overrides}


def build_range_removal(first: date, last: date, weekdays: Collection[str] = week.DAYS) -> OverridesEdit:
    """Return an edit that removes the overrides on these weekdays from `first` through `last`."""

    def is_removed(day: date) -> bool:
        return first <= day <= last and week.DAYS[day.weekday()] in weekdays

    return lambda overrides: {day: free for day, free in overrides.items() if not is_removed(day)}


def update_overrides(email: str, edit: OverridesEdit, precondition: Precondition | None = None) -> User:
    """Apply an edit to the overrides of a user, and return the updated user.

    Raises:
        UnknownUser: There is no user with this email.
        TooManyOverrides: The user would have more than MAX_OVERRIDES.
    """

    def get_changes(user: User) -> dict[str, Any]:
        if precondition:
            precondition(user)
        overrides = edit(user.overrides)
        validate_override_count(overrides)
        return {"overrides": overrides}

    return users.update(email, get_changes)


def set_override(email: str, day: date, free: int, precondition: Precondition) -> tuple[User, bool]:
    """Set the override of one date. Return the updated user, and whether the override was created."""
    created = False

    def edit(overrides: Overrides) -> Overrides:
        nonlocal created
        created = day not in overrides
        return {**overrides, day: free}

    user = update_overrides(email, edit, precondition)
    return user, created


def delete_override(email: str, day: date, precondition: Precondition) -> None:
    """Delete the override of one date. Raise UnknownOverride if there is none."""

    def edit(overrides: Overrides) -> Overrides:
        if day not in overrides:
            raise UnknownOverride(day)
        return {other_day: free for other_day, free in overrides.items() if other_day != day}

    update_overrides(email, edit, precondition)


def validate_override_count(overrides: Overrides) -> None:
    if len(overrides) > MAX_OVERRIDES:
        raise TooManyOverrides
