"""Move calendars to a user's new email, to which their credentials are bound."""

from collections.abc import Callable
from dataclasses import replace

from common.clock import current_minute
from user_service.contrib.calendars import store
from user_service.contrib.calendars.crypto import DecryptionError, can_decrypt, decrypt, encrypt, map_secrets
from user_service.contrib.calendars.fields import MAX_OWNER_EMAILS
from user_service.contrib.calendars.models import (
    KINDS_WITH_OWNER,
    RESERVATIONS_CALENDAR,
    Calendar,
    is_reservations_calendar,
)
from user_service.exceptions import CannotChangeEmail
from user_service.models import User


def validate_credentials(*, user: User, **kwargs: object) -> None:
    """Raise CannotChangeEmail unless the credentials of all calendars can be encrypted for another email."""
    for calendar in store.get_calendars_with_caches(user.email).values():
        if not can_decrypt(calendar, user):
            raise CannotChangeEmail(
                f"The credentials of the calendar {calendar.name} cannot be decrypted. "
                "Set CALENDAR_KEYS as for user-service, or delete this calendar."
            )


def copy_calendars(*, old_user: User, new_user: User, warn: Callable[[str], None], **kwargs: object) -> None:
    """Replace the calendars under the new email by those under the old one.

    If CALENDAR_KEYS has changed since an interrupted attempt, warn of each calendar that cannot be decrypted. The copy
    of that attempt is kept, because it works again if its key comes back.
    """
    originals = store.get_calendars_with_caches(old_user.email)
    earlier_copies = store.get_calendars_with_caches(new_user.email)
    copies = {name: _rebind_calendar(calendar, old_user, new_user) for name, calendar in originals.items()}
    for name, calendar in originals.items():
        if can_decrypt(calendar, old_user):
            continue
        remedy = f"{new_user.email} must connect it again"
        if name in earlier_copies and earlier_copies[name].generation == calendar.generation:
            copies[name] = earlier_copies[name]
            remedy += ", unless user-service still has its key in CALENDAR_KEYS"
        warn(f"The credentials of the calendar {name} cannot be decrypted. {remedy}.")

    def edit(current: store.CalendarsByName) -> store.CalendarsByName:
        # An event that already refers to the new email updates its reservations only there, so the reservations
        # calendar under the old email may be outdated.
        reservations = current.get(RESERVATIONS_CALENDAR)
        if reservations and is_reservations_calendar(reservations):
            return {**copies, RESERVATIONS_CALENDAR: reservations}
        return copies

    store.replace_calendars(new_user.email, edit)


def _rebind_calendar(calendar: Calendar, old_user: User, new_user: User) -> Calendar:
    """Return the calendar with its secrets encrypted for `new_user`, and the old email added to `owner`.

    It is due at once, because a sync that was queued or running under the old email is dropped.
    """

    def rebind(ciphertext: str) -> str:
        try:
            return encrypt(decrypt(ciphertext, calendar, old_user), calendar, new_user)
        except DecryptionError:
            return ciphertext  # the next sync fails, and asks the user to add the calendar again

    calendar = map_secrets(calendar, rebind)
    if calendar.next_sync is not None:
        calendar = replace(calendar, next_sync=current_minute())
    if calendar.kind in KINDS_WITH_OWNER:  # invitations that were declined under the old email stay declined
        addresses = dict.fromkeys([*calendar.owner.split(","), old_user.email])
        others = [address for address in addresses if address not in ("", new_user.email)]
        calendar = replace(calendar, owner=",".join(others[:MAX_OWNER_EMAILS]))
    return calendar
