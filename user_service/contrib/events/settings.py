"""Settings of events."""

from common.config import env

# Who may create events if ACCESS=token.
EVENTS = env.choice("EVENTS", "users", choices=("users", "everyone", "nobody"))
# How long an API booking is kept after its last meeting or change. The app `meetings` stores bookings too.
BOOKING_DAYS = env.integer("BOOKING_DAYS", 400, min_value=30, max_value=36_500)
# The proxies whose X-Forwarded-For header is trusted. gunicorn reads the same variable.
FORWARDED_ALLOW_IPS = env.string_list("FORWARDED_ALLOW_IPS", "127.0.0.1,::1")
