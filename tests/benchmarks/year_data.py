"""Store an office whose users each have 8 bookings a day: `python -m tests.benchmarks.year_data PAST_DAYS`.

Each booking has two of the users. Like `office_data`, this runs in a separate process.
"""

import sys

import django

from common.clock import current_minute
from common.domain.timezones import DAY_MINUTES
from tests.benchmarks.office_data import email, store_bookings

USER_COUNT, BOOKINGS_PER_DAY, UPCOMING_DAYS = 40, 8, 30
OPENING_HOUR, MINUTES = 8, 45


def main() -> None:
    """Store the users and the bookings."""
    today = current_minute() // DAY_MINUTES
    days = range(today - int(sys.argv[1]), today + UPCOMING_DAYS)
    starts = [day * DAY_MINUTES + (OPENING_HOUR + hour) * 60 for day in days for hour in range(BOOKINGS_PER_DAY)]
    pairs = [[email("staff", number), email("staff", number + 1)] for number in range(0, USER_COUNT, 2)]
    store_bookings([((start, start + MINUTES), pair) for start in starts for pair in pairs])


if __name__ == "__main__":
    django.setup()
    main()
