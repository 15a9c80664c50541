"""What other additions do in the process of `read_calendars`, which always runs."""

from django.dispatch import Signal

began = Signal()  # sent once, with `stop`, an event that ends the process, and whether it `is_short`
due = Signal()  # sent every two seconds
# Sent with each `page` of all users, at the start and once more later: repair what earlier releases have left behind.
repair = Signal()
