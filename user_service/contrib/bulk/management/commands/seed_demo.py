"""Create demo users."""

from datetime import UTC, date, datetime, time
from typing import Any

from django.utils import timezone

from common.domain.timezones import DAY, EPOCH, MINUTE
from common.domain.week import day_to_hex
from common.management.base import ServiceCommand
from user_service.contrib.bulk import services
from user_service.contrib.bulk.models import ImportRow
from user_service.contrib.bulk.serializers import UserImportSerializer
from user_service.contrib.calendars.exceptions import TooManyCalendars
from user_service.models import decode_user
from user_service.store import users
from user_service.timeparse import parse_ranges

BUSY_DAYS = 21
CONFERENCE_HOURS = (time(6, tzinfo=UTC), time(20, tzinfo=UTC))


def _build_user(name: str, timezone: str, hours: str) -> dict[str, Any]:
    email = f"{name.split(maxsplit=1)[0].lower()}@example.org"
    return {"email": email, "name": name, "timezone": timezone, "availability": {"intervals": parse_ranges(hours)}}


# Five users have common time. Three never do, each for a different reason: Fay because of her weekly availability, Gil
# because of overrides, and Hana because of a calendar.
USERS = (
    _build_user("Ann Albers", "Europe/Berlin", "Mon-Fri 9:00-12:00, 14:00-17:00"),
    _build_user("Bob Baker", "Europe/London", "Mon-Thu 9:00-11:00, 13:00-17:00"),
    _build_user("Cyd Cole", "America/New_York", "Tue-Thu 8:00-12:00; Mon, Fri 13:00-17:00"),
    _build_user("Dee Das", "Asia/Kolkata", "Mon-Fri 18:00-21:00; Sat 10:00-12:00"),
    _build_user("Eva Esteves", "America/Sao_Paulo", "Tue, Thu, Fri 9:00-12:00; Mon, Wed 14:00-18:00"),
    _build_user("Fay Fujii", "Asia/Tokyo", "Sat-Sun 10:00-20:00"),
)
GIL = _build_user("Gil Gomez", "Europe/Madrid", "Mon-Fri 9:00-17:00")
HANA = _build_user("Hana Haddad", "Africa/Cairo", "Sun-Thu 9:00-18:00")


def build_demo_users(today: date) -> list[dict[str, Any]]:
    """Return data for UserImportSerializer. Gil is away and Hana is busy for three weeks, starting yesterday."""
    dates = [today + offset * DAY for offset in range(-1, BUSY_DAYS)]
    overrides = {day.isoformat(): day_to_hex(0) for day in dates}
    conference = [[(datetime.combine(day, hour) - EPOCH) // MINUTE for hour in CONFERENCE_HOURS] for day in dates]
    return [*USERS, GIL | {"overrides": overrides}, HANA | {"calendars": {"conference": {"intervals": conference}}}]


class Command(ServiceCommand):
    """Create or reset the demo users."""

    help = (
        "Create eight demo users at example.org.\n\n"
        "Running it again resets them. A user with one of these emails but a different name is left unchanged."
    )

    def handle(self, *args: Any, **options: Any) -> None:
        now = timezone.now()
        serializer = UserImportSerializer(data=build_demo_users(now.date()), many=True)
        serializer.is_valid(raise_exception=True)
        rows = [ImportRow(line, values) for line, values in enumerate(serializer.validated_data, 1)]
        emails = [row.email for row in rows]
        demo_rows = [
            row
            for row, record in zip(rows, users.get_records(emails), strict=True)
            if record is None or decode_user(row.email, record).name == row.values["name"]
        ]
        result = services.import_batch(demo_rows, now=now)
        if result.too_many_calendars:
            raise TooManyCalendars
        outcomes = {email: result.outcomes.get(email, "kept") for email in emails}
        if options["json"]:
            self.write_json({"outcomes": outcomes})
        else:
            self.write_table(("email", "outcome"), list(outcomes.items()))
