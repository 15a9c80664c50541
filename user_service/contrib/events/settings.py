"""Settings of events."""

from common import env

# The callers who may create events, with ACCESS=token.
EVENTS = env.choice("EVENTS", "users", choices=("users", "everyone", "nobody"))
# Proxies whose X-Forwarded-For counts, as for gunicorn.
FORWARDED_ALLOW_IPS = env.string_list("FORWARDED_ALLOW_IPS", "127.0.0.1,::1")
