"""*Calendars*: the sources of a user's busy time."""
