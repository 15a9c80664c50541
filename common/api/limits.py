"""Limits on the size of requests and of error responses."""

MAX_BODY_BYTES = 2 * 1024 * 1024
MAX_CALENDAR_BYTES = 10 * 1024 * 1024  # for an uploaded file, also inside a form
# A body of 2 MiB can contain a million errors. Listing them all would take gigabytes.
MAX_ERRORS = 200
# Error messages truncate an unknown field name to this length, because it can be as long as the body.
MAX_NAME_LENGTH = 64
# The browsable API does not show larger input again, because escaping can make it many times larger.
MAX_ECHOED_BYTES = 100_000
