"""Signals for optional apps."""

from django.dispatch import Signal

# A user has been deleted. Arguments: `user`, and `calendars`, the stored records of their calendars.
user_deleted = Signal()

# A caller who was verified by an OpenID provider has created their own user. Arguments: `caller`, `user`.
user_signed_up = Signal()

# `seed_demo` needs a calendar for a demo user. Arguments: `email`, the calendar's `name`, and `busy`, its intervals in
# minutes since the Unix epoch. A receiver returns whether it has changed anything.
demo_calendar_requested = Signal()
