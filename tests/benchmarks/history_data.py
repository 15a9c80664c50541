"""Store bookings of the last 400 days and the next 60: `python -m tests.benchmarks.history_data COUNT...`.

The counts are those of the rooms, the clients, the past bookings and the upcoming ones. Each booking has a room and a
client. Like `office_data`, this runs in a separate process.
"""

import sys

import django

from common.clock import current_minute
from common.domain.timezones import DAY_MINUTES
from tests.benchmarks.office_data import email, store_bookings

PAST_DAYS, UPCOMING_DAYS = 399, 60
MINUTES = 15


def main() -> None:
    """Store the users and the bookings."""
    room_count, client_count, past_count, upcoming_count = map(int, sys.argv[1:])
    now = current_minute()
    starts = [now - MINUTES - PAST_DAYS * DAY_MINUTES * number // past_count for number in reversed(range(past_count))]
    starts += [now + 60 + UPCOMING_DAYS * DAY_MINUTES * number // upcoming_count for number in range(upcoming_count)]
    store_bookings(
        [
            ((start, start + MINUTES), [email("room", number % room_count), email("client", number % client_count)])
            for number, start in enumerate(starts)
        ]
    )


if __name__ == "__main__":
    django.setup()
    main()
