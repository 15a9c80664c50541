"""Signals for optional apps."""

from django.dispatch import Signal

# A user has been deleted. Arguments: `user`, and `calendars`, the stored records of their calendars.
user_deleted = Signal()

# A caller who was verified by an OpenID provider has created their own user. Arguments: `caller`, `user`.
user_signed_up = Signal()
