"""The same events result in the same busy time on each real CalDAV server."""

from collections.abc import Iterator
from datetime import UTC, datetime, time, timedelta
from typing import Any, NamedTuple
from zoneinfo import ZoneInfo

import pytest
import requests
from cryptography.fernet import Fernet

from common.domain.intervals import merge
from common.domain.timezones import to_epoch_minutes
from tests.support.calendars.caldav_servers import (
    PASSWORD,
    USERNAME,
    CalDAVServer,
    Cyrus,
    DAViCal,
    OldXandikos,
    Radicale,
    SabreDAV,
    SOGo,
    Xandikos,
)
from tests.support.system.servers import TIMEOUT_SECONDS, Redis, Service, eventually
from tests.support.system.worker import Worker
from tests.support.users import factories

pytestmark = pytest.mark.outside

BERLIN, NEW_YORK = ZoneInfo("Europe/Berlin"), ZoneInfo("America/New_York")
# A Monday that no reading can miss, and the same day of the week three years before.
TODAY = datetime.now(BERLIN).date()
MONDAY = TODAY + timedelta(days=10 - TODAY.weekday())
LONG_AGO = MONDAY - timedelta(weeks=156)
ME = f"mailto:{USERNAME}@example.org"


def at(day: int, clock: str, zone: ZoneInfo = BERLIN) -> datetime:
    """Return a time this many days after MONDAY."""
    return datetime.combine(MONDAY + timedelta(days=day), time.fromisoformat(clock), zone)


def write(name: str, instant: datetime) -> str:
    """Return a property with a local time."""
    return f"{name};TZID={instant.tzinfo}:{instant:%Y%m%dT%H%M%S}"


def lasts(start: datetime, minutes: int = 60) -> tuple[str, str]:
    return write("DTSTART", start), write("DTEND", start + timedelta(minutes=minutes))


def three_years_ago(day: int, clock: str, zone: ZoneInfo = BERLIN) -> tuple[str, str]:
    """Return an hour on that day of the week, three years ago."""
    return lasts(datetime.combine(LONG_AGO + timedelta(days=day), time.fromisoformat(clock), zone))


def hour(day: int, clock: str, zone: ZoneInfo = BERLIN, minutes: int = 60) -> tuple[datetime, datetime]:
    return at(day, clock, zone), at(day, clock, zone) + timedelta(minutes=minutes)


def invited(response: str) -> tuple[str, str]:
    return "ORGANIZER:mailto:boss@example.net", f"ATTENDEE;PARTSTAT={response}:{ME}"


class Case(NamedTuple):
    """An event, one of its occurrences that was changed, and when it makes its owner busy in two weeks."""

    lines: tuple[str, ...]
    busy: list[tuple[datetime, datetime]]
    change: tuple[str, ...] = ()


WEEKLY = "RRULE:FREQ=WEEKLY"
CASES = {
    "once": Case(lasts(at(0, "07:00")), [hour(0, "07:00")]),
    "series that began long ago": Case((*three_years_ago(0, "09:00"), WEEKLY), [hour(0, "09:00"), hour(7, "09:00")]),
    "series in another zone": Case(
        (*three_years_ago(1, "09:00", NEW_YORK), WEEKLY), [hour(1, "09:00", NEW_YORK), hour(8, "09:00", NEW_YORK)]
    ),
    "series that has ended": Case((*three_years_ago(1, "10:00"), f"{WEEKLY};COUNT=5"), []),
    "series of dates": Case((*three_years_ago(2, "08:00"), write("RDATE", at(2, "08:00"))), [hour(2, "08:00")]),
    "series without an occurrence": Case(
        (*three_years_ago(2, "10:00"), WEEKLY, write("EXDATE", at(2, "10:00"))), [hour(9, "10:00")]
    ),
    "series with a moved occurrence": Case(
        (*three_years_ago(2, "12:00"), WEEKLY),
        [hour(3, "12:30"), hour(9, "12:00")],
        (write("RECURRENCE-ID", at(2, "12:00")), *lasts(at(3, "12:30"))),
    ),
    "series with a declined occurrence": Case(
        (*three_years_ago(3, "14:00"), WEEKLY, *invited("ACCEPTED")),
        [hour(10, "14:00")],
        (write("RECURRENCE-ID", at(3, "14:00")), *lasts(at(3, "14:00")), *invited("DECLINED")),
    ),
    "all day": Case((f"DTSTART;VALUE=DATE:{MONDAY + timedelta(days=5):%Y%m%d}",), [(at(5, "00:00"), at(6, "00:00"))]),
    "all day, each year": Case(
        (f"DTSTART;VALUE=DATE:1980{MONDAY + timedelta(days=12):%m%d}", "RRULE:FREQ=YEARLY"),
        [(at(12, "00:00"), at(13, "00:00"))],
    ),
    "without an end": Case((write("DTSTART", at(4, "08:00")), "DURATION:PT90M"), [hour(4, "08:00", minutes=90)]),
    "in UTC": Case(
        (f"DTSTART:{at(4, '10:00', ZoneInfo('UTC')):%Y%m%dT%H%M%SZ}", "DURATION:PT1H"),
        [hour(4, "10:00", ZoneInfo("UTC"))],
    ),
    "free": Case((*lasts(at(4, "14:00")), "TRANSP:TRANSPARENT"), []),
    "canceled": Case((*lasts(at(4, "15:00")), "STATUS:CANCELLED"), []),
    "declined": Case((*lasts(at(4, "16:00")), *invited("DECLINED")), []),
    "accepted": Case((*lasts(at(4, "17:00")), *invited("ACCEPTED")), [hour(4, "17:00")]),
    "tentative": Case((*lasts(at(4, "19:00")), *invited("TENTATIVE")), [hour(4, "19:00")]),
}


class Ann:
    """Ann, at a W2Meet that reads calendars on this machine."""

    def __init__(self, url: str) -> None:
        self.url = f"{url}/users/{factories.create_user(url, 'ann', timezone='Europe/Berlin')}"

    def connect(self, server: CalDAVServer, **extra: Any) -> None:
        account = {"kind": "caldav", "url": server.url + server.address, "username": USERNAME, "password": PASSWORD}
        added = requests.put(f"{self.url}/calendars/home", json=account | extra, timeout=30)
        assert added.status_code == 202, added.text

    def read(self) -> set[tuple[datetime, datetime]]:
        """Read the account now, again if there was no time for all of it, and return the busy time of two weeks."""
        eventually(self._read_once, "a reading of all calendars", 5 * TIMEOUT_SECONDS)
        window = {"start": f"{MONDAY}", "end": f"{MONDAY + timedelta(days=14)}"}
        body = requests.get(f"{self.url}/busy", params=window, timeout=30).json()
        [calendar] = body["calendars"]
        assert (calendar["state"], calendar["missing"], calendar["unread_events"]) == ("ok", [], 0), calendar
        return {
            (datetime.fromisoformat(interval["start"]), datetime.fromisoformat(interval["end"]))
            for interval in body["busy"]
        }

    def _read_once(self) -> bool:
        """Read the account, and return whether no server or process was too slow for that."""
        requests.post(f"{self.url}/calendars/home/refresh", timeout=30).raise_for_status()
        # Not from the response: the calendar may have been read before that was written.
        now = f"{datetime.now(UTC):%Y-%m-%dT%H:%M:00Z}"
        calendar: dict[str, Any] = {}

        def is_read() -> bool:
            calendar.update(requests.get(f"{self.url}/calendars/home", timeout=30).json())
            return str(calendar["next_read"]) > now

        eventually(is_read, "a reading", pause_seconds=0.2)
        reasons = {calendar["reason"], *(failure["reason"] for failure in calendar["missing"])}
        passing = ("in time", "took longer", "cannot be reached")
        return not any(words in reason for words in passing for reason in reasons)


@pytest.fixture(scope="module")
def service(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Service]:
    with Redis(tmp_path_factory.mktemp("redis")) as redis:
        env = {"REDIS_URL": redis.url, "CALENDAR_KEYS": Fernet.generate_key().decode()}
        env["CALENDAR_LEASE_SECONDS"] = "60"
        reader = Worker(redis.url, CALENDAR_PRIVATE_NETWORKS="127.0.0.1/32", **env)
        with Service("user-service", **env) as running, reader:
            yield running


@pytest.fixture
def ann(service: Service) -> Iterator[Ann]:
    user = Ann(service.url)
    yield user
    requests.delete(user.url, timeout=30).raise_for_status()


@pytest.fixture(params=[Radicale, Xandikos, OldXandikos, SOGo, DAViCal, Cyrus, SabreDAV])
def server(request: pytest.FixtureRequest) -> Iterator[CalDAVServer]:
    with request.param() as started:
        yield started


def to_minutes(intervals):
    return {(to_epoch_minutes(start), to_epoch_minutes(end)) for start, end in intervals}


def test_same_events_make_the_same_busy_time(server: CalDAVServer, ann: Ann) -> None:
    """First many events, then changed ones, then many calendars."""
    server.add_calendar("work")
    for number, case in enumerate(CASES.values()):
        server.put("work", str(number), *case.lines, change=case.change)
    ann.connect(server)
    busy = ann.read()
    assert {name for name, case in CASES.items() if not busy >= {*case.busy}} == set()
    assert busy == {interval for case in CASES.values() for interval in case.busy}

    number = [*CASES].index("series that began long ago")
    server.put("work", str(number), *three_years_ago(0, "20:00"), WEEKLY)
    server.delete("work", str([*CASES].index("once")))
    busy -= {hour(0, "07:00"), hour(0, "09:00"), hour(7, "09:00")}
    busy |= {hour(0, "20:00"), hour(7, "20:00")}
    assert ann.read() == busy

    evenings = {hour(day, "22:00") for day in range(12)}
    for number, (start, _) in enumerate(evenings):
        server.add_calendar(f"more{number}")
        server.put(f"more{number}", "1", *lasts(start))
    assert to_minutes(ann.read()) == {*merge(to_minutes(busy | evenings))}
    for number in range(12):
        server.delete_calendar(f"more{number}")
    assert ann.read() == busy
