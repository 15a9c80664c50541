"""Store a few people to try the services with."""

from datetime import UTC, date, datetime, time
from typing import Any

from django.utils import timezone

from common.api.serializers import validate
from common.domain.timezones import DAY, EPOCH, MINUTE
from common.domain.week import day_to_hex
from common.management.base import ServiceCommand
from user_service.contrib.bulk.services import Line, LineSerializer, edit, upsert_lines
from user_service.models import decode_user
from user_service.store import users
from user_service.timeparse import parse_ranges

BUSY_DAYS = 21
_AWAY = day_to_hex(0)
_OPENS, _CLOSES = time(6, tzinfo=UTC), time(20, tzinfo=UTC)


def _person(name: str, timezone: str, free: str) -> dict[str, Any]:
    email = f"{name.split(maxsplit=1)[0].lower()}@example.org"
    return {"email": email, "name": name, "timezone": timezone, "availability": {"intervals": parse_ranges(free)}}


# Five can meet on some days. Three never can, each for another reason: Fay because of her week, Gil because of
# overrides, Hana because of a calendar.
PEOPLE = (
    _person("Ann Albers", "Europe/Berlin", "Mon-Fri 9:00-12:00, 14:00-17:00"),
    _person("Bob Baker", "Europe/London", "Mon-Thu 9:00-11:00, 13:00-17:00"),
    _person("Cyd Cole", "America/New_York", "Tue-Thu 8:00-12:00; Mon, Fri 13:00-17:00"),
    _person("Dee Das", "Asia/Kolkata", "Mon-Fri 18:00-21:00; Sat 10:00-12:00"),
    _person("Eva Esteves", "America/Sao_Paulo", "Tue, Thu, Fri 9:00-12:00; Mon, Wed 14:00-18:00"),
    _person("Fay Fujii", "Asia/Tokyo", "Sat-Sun 10:00-20:00"),
)
GIL = _person("Gil Gomez", "Europe/Madrid", "Mon-Fri 9:00-17:00")
HANA = _person("Hana Haddad", "Africa/Cairo", "Sun-Thu 9:00-18:00")


def list_people(today: date) -> list[dict[str, Any]]:
    """Return the people as data for LineSerializer. Gil is away and Hana is busy from yesterday, for three weeks."""
    dates = [today + number * DAY for number in range(-1, BUSY_DAYS)]
    away = {"overrides": {day.isoformat(): _AWAY for day in dates}}
    conference = [[(datetime.combine(day, side) - EPOCH) // MINUTE for side in (_OPENS, _CLOSES)] for day in dates]
    busy = {"calendars": {"conference": {"intervals": conference}}}
    return [*PEOPLE, GIL | away, HANA | busy]


class Command(ServiceCommand):
    """Import the people above."""

    help = (
        "Store eight people of example.org to try the services with.\n\n"
        "Running it again resets them. A user with one of these emails, but another name, is yours, and is kept."
    )

    def answer(self, values: dict[str, Any]) -> dict[str, Any]:
        """Return the outcome for each email: created, updated, unchanged or kept."""
        now = timezone.now()
        people = [validate(LineSerializer, person) for person in list_people(now.date())]
        outcomes: dict[str, str] = {person["email"]: "kept" for person in people}
        records = zip(outcomes, users.get_records(list(outcomes)), strict=True)
        names = {email: decode_user(email, record).name for email, record in records if record}
        lines = {
            person["email"]: Line(number, edit(person, now), person.get("calendars", {}))
            for number, person in enumerate(people, 1)
            if names.get(person["email"], person["name"]) == person["name"]
        }
        done, faults, _ = upsert_lines(lines)
        for fault in faults.values():
            raise fault
        return {"outcomes": outcomes | done}

    def show(self, answer: dict[str, Any]) -> None:
        self.write_table(("email", "outcome"), list(answer["outcomes"].items()))
