"""Limits on the size of requests and of error responses."""

MAX_BODY_BYTES = 2 * 1024 * 1024
MAX_CALENDAR_BYTES = 10 * 1024 * 1024  # of an uploaded file, also in a form

# A body of 2 MiB can have a million errors: listing them all would take gigabytes.
MAX_ERRORS = 200
# An error quotes this many characters of an unknown name, which may be as long as the body.
MAX_NAME_LENGTH = 64
