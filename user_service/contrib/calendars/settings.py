"""Settings of the calendars app."""

from common.config import env

# The interval between two syncs of a calendar. Jitter is added.
CALENDAR_SECONDS = env.seconds("CALENDAR_SECONDS", 15 * 60.0)
# After this time, another worker may take over a claimed calendar. It must exceed the time to fetch and parse one.
CALENDAR_LEASE_SECONDS = env.seconds("CALENDAR_LEASE_SECONDS", 60.0)
# How many calendars a worker syncs concurrently.
CALENDAR_READERS = env.integer("CALENDAR_READERS", 4)
# Encryption keys for calendar URLs, passwords and tokens. The first key encrypts; all keys decrypt.
CALENDAR_KEYS = env.secret_keys("CALENDAR_KEYS")
# For tests: private networks from which calendars may be fetched.
CALENDAR_PRIVATE_NETWORKS = env.networks("CALENDAR_PRIVATE_NETWORKS")

# W2Meet's OAuth clients for Google Calendar and Microsoft 365.
GOOGLE_CLIENT_ID = env.string("GOOGLE_CLIENT_ID", "")
GOOGLE_CLIENT_SECRET = env.string("GOOGLE_CLIENT_SECRET", "")
MICROSOFT_CLIENT_ID = env.string("MICROSOFT_CLIENT_ID", "")
MICROSOFT_CLIENT_SECRET = env.string("MICROSOFT_CLIENT_SECRET", "")
MICROSOFT_TENANT = env.string("MICROSOFT_TENANT", "common")
MICROSOFT_CLOUD = env.choice("MICROSOFT_CLOUD", "global", choices=("global", "us-government", "us-dod", "china"))
# For tests: base URLs that replace all hosts of Google and Microsoft.
GOOGLE_URL = env.url("GOOGLE_URL")
MICROSOFT_URL = env.url("MICROSOFT_URL")
