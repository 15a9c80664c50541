"""Finish a rotation of CALENDAR_KEYS."""

from collections.abc import Iterator
from typing import Any

from django.core.management.base import CommandError

from common.management.base import ServiceCommand
from user_service.contrib.calendars import crypto, store
from user_service.contrib.calendars.models import Calendar
from user_service.models import User
from user_service.store import users

USERS_PER_PAGE = 100


class Command(ServiceCommand):
    """A sync also re-encrypts its calendar, but the next one can be a day away, and some calendars have none."""

    help = (
        "Encrypt the credentials of all calendars with the first key in CALENDAR_KEYS. "
        "Run it when every user-service and worker has that key first. It is safe while others work.\n\n"
        "Then run it with only the new key in CALENDAR_KEYS. If that exits with 0, no calendar needs the other keys. "
        "Links in sent emails, and backups, still do."
    )

    def handle(self, *args: Any, **options: Any) -> None:
        counts = {"reencrypted": 0, "unchanged": 0, "undecryptable": 0}
        with self.warn_if_interrupted("Not finished. Keep all keys, and run this command again."):
            for user, calendar in self.track_pages(_iter_encrypted_calendars(), "Calendars"):
                if not crypto.can_decrypt(calendar, user):
                    self.warn(f"Cannot decrypt the calendar {calendar.name} of {user.email}.")
                    counts["undecryptable"] += 1
                elif store.rewrite_calendar(user.email, calendar.name, crypto.reencrypt):
                    counts["reencrypted"] += 1
                else:
                    counts["unchanged"] += 1
        if counts["reencrypted"]:
            self.log_change(f"reencrypted {counts['reencrypted']}")
        if options["json"]:
            self.write_json(counts)
        else:
            self.write_summary(counts)
        if counts["undecryptable"]:
            raise CommandError(
                "Add the missing key to the end of CALENDAR_KEYS, restart W2Meet with that setting, and run this "
                "command again. If that key is lost, the users have to add these calendars again."
            )


def _iter_encrypted_calendars() -> Iterator[list[tuple[User, Calendar]]]:
    for page in users.iter_pages(USERS_PER_PAGE):
        stored = store.iter_user_calendars([user.email for user in page])
        yield [(user, calendar) for _, user, calendars in stored for calendar in calendars.values() if calendar.secret]
