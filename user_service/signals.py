"""Signals for optional apps.

Deleting a user and changing an email take several writes. An interrupted attempt is completed by repeating it, so the
receivers of these signals must be idempotent.

A reference to a user has an index if it can be looked up from that user, as their scheduled meetings can. Finding the
other references, such as entries in the sharing lists of other users, takes a scan.
"""

from collections.abc import Iterable, Iterator, Sequence
from typing import Protocol

from django.dispatch import Signal


class ProgressTracker(Protocol):
    """Yields the items of a scan, and shows its progress."""

    def __call__[Item](
        self, pages: Iterable[Sequence[Item]], label: str, total: int | None = None
    ) -> Iterator[Item]: ...


# A caller who was verified by an OpenID provider has created their own user. Arguments: `caller`, `user`.
user_signed_up = Signal()

# The record of a user is about to be deleted, after the scan. Receivers delete what the user owns. Argument: `user`.
user_deleting = Signal()

# A user has been deleted. Arguments: `user`, and `calendars`, the stored records of their calendars.
user_deleted = Signal()

# Users are about to be deleted. Receivers scan for all references to them. Arguments:
# - `users`: the users by email. The value is None if the email has no user.
# - `track`: a ProgressTracker.
# - `report`: call it with a user's email and the URL of each event that they organize and that continues without them.
deletion_scan_requested = Signal()

# An email is about to change, and the user has not been copied. Receivers may raise to prevent it. Argument: `user`.
email_change_requested = Signal()

# A user exists under both emails. Receivers move the data that has an index. Arguments: `old_user`, `new_user`,
# and `warn`, which shows the operator a message about data that could not be moved intact.
email_changing = Signal()

# Like `email_changing`, for the references that need a scan. Instead of `warn`, it has `track`, a ProgressTracker.
email_change_scan_requested = Signal()

# `seed_demo` needs a calendar for a demo user. Arguments: `email`, the calendar's `name`, and `busy`, its intervals in
# minutes since the Unix epoch. A receiver returns whether it has changed anything.
demo_calendar_requested = Signal()
