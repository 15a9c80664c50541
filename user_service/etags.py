"""The ETags of the resources that belong to a user. Clients keep them, so the hashed bytes must not change."""

import hashlib
from dataclasses import replace

from common.domain import week
from user_service.models import User


def user_etag(user: User) -> str:
    """Return the ETag of a user. Syncing their calendars and logging in do not change it."""
    return build_etag(
        replace(
            user,
            packed_busy="",
            sync_status={},
            accounts=(),
            feed_secret="",
            language="",
            new_email="",
            old_email="",
            unknown_fields={},
        ).encode()
    )


def availability_etag(user: User) -> str:
    return build_etag(f"{week.to_hex(user.week)}{user.timezone}".encode())


def ical_etag(user: User) -> str:
    """Return the ETag of the availability as an iCalendar file, which also contains the name and `updated_at`."""
    return build_etag(b"ics" + user_etag(replace(user, sharing=None)).encode())


def sharing_etag(user: User) -> str:
    # This looks like a `repr`, but is spelled out so that renaming a field of `Sharing` does not change the ETags.
    if user.sharing is None:
        return build_etag(b"None")
    rule, emails, user_ids = user.sharing
    return build_etag(f"Sharing(rule={str(rule)!r}, people={emails!r}, ids={user_ids!r})".encode())


def overrides_etag(user: User) -> str:
    return build_etag(repr((sorted(user.overrides.items()), user.timezone)).encode())


def build_etag(content: bytes) -> str:
    return f'"{hashlib.blake2b(content, digest_size=8).hexdigest()}"'
