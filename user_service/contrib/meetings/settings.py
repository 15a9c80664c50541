"""Settings of meetings."""

from common.config import env

# How long a booking is kept after its last meeting or change.
BOOKING_DAYS = env.integer("BOOKING_DAYS", 400, min_value=30, max_value=36_500)
