"""The core flows on special dates: ends of months, DST changes, New Year's Eve.

The clock of the whole system is ahead, except that of Redis. Use only future times: Redis deletes keys with a past
expiry immediately.
"""

import html
import json
import re
from collections.abc import Iterator
from datetime import UTC, datetime, timedelta
from itertools import chain
from pathlib import Path
from typing import Any, NamedTuple

import pytest
import requests
from icalendar import Calendar, Event

from common.domain.recurrence import FREQUENCIES
from common.domain.week import DAYS
from suggestion_service.models import PREFERENCES
from tests.support.api.routes import EXAMPLES, get_routes
from tests.support.pages.parsing import BROWSER, FormReader
from tests.support.system import commands
from tests.support.system.servers import ROOT, System, eventually
from tests.support.users import factories

pytestmark = pytest.mark.long

MOMENTS = [
    "2031-01-28T12:00+01:00",  # the next days are a 29th, a 30th and a 31st
    "2031-03-09T01:30-05:00",  # New York skips the next hour
    "2031-03-30T01:30+01:00",  # Berlin skips the next hour
    "2031-10-26T02:30+02:00",  # Berlin repeats this hour
    "2031-11-02T01:30-04:00",  # New York repeats this hour
    "2031-12-31T23:30+01:00",
    "2032-02-29T21:30+01:00",  # a Sunday evening
]
ANN, CYD = map(factories.email, ("ann", "cyd"))  # in Berlin and New York
NAME = EXAMPLES["name"]  # of a calendar
IS_CALENDAR = {"Content-Type": "text/calendar"}
CHOICES = [
    *(("prefer", prefer) for prefer in PREFERENCES),
    *(("repeat", item) for item in FREQUENCIES),
]


class Day(NamedTuple):
    """A system that runs on another day, and the environment of commands that talk to it."""

    now: datetime
    system: System
    env: dict[str, str]

    def run(self, service: str, *lines: tuple[str, ...]) -> str:
        """Run commands one after the other in one process, and return what they print."""
        code = ["from django.core.management import call_command", *(f"call_command(*{line})" for line in lines)]
        done = commands.run(service, "shell", "-v0", "-c", "\n".join(code), **self.env)
        assert done.code == 0, done.err
        return done.out


@pytest.fixture(scope="module", params=MOMENTS)
def day(request: pytest.FixtureRequest, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Day]:
    now = datetime.fromisoformat(request.param)
    hours = (now - datetime.now(UTC)) / timedelta(hours=1)
    ahead = {"PYTHONPATH": str(ROOT / "tests" / "clocks"), "CLOCK_AHEAD_HOURS": f"{hours}"}
    with System(DATA_DIR=str(tmp_path_factory.mktemp("data")), WEB_CONCURRENCY="1", **ahead) as system:
        urls = {"USER_SERVICE_URL": system.users, "AVAILABILITY_SERVICE_URL": system.availability}
        factories.create_user(system.users, "ann", *(f"{day} 09-17" for day in DAYS[:5]), timezone="Europe/Berlin")
        factories.create_user(system.users, "cyd", *(f"{day} 08-12" for day in DAYS[:5]), timezone="America/New_York")
        yield Day(now, system, {"REDIS_URL": system.redis_url} | urls | ahead)


def send(method: str, url: str, visitor: Any = requests, **sent: Any) -> requests.Response:
    """Return the response. Fail unless it is a success or a redirect."""
    response: requests.Response = visitor.request(method, url, allow_redirects=False, timeout=30, **sent)
    assert response.status_code < 400, f"{method} {url}: {response.status_code} {response.text[:2000]}"
    return response


def read_events(response: requests.Response) -> list[Event]:
    return Calendar.from_ical(response.content).events


def create_event(day: Day, organizer: requests.Session, **days: Any) -> str:
    """Fill in the form for a new event, and return the address of its page."""
    form = FormReader(send("GET", f"{day.system.users}/event/new", organizer).text)
    sent = form.fields | {"timezone": "Europe/Berlin"} | days
    return day.system.users + send("POST", f"{day.system.users}/event/new", organizer, data=sent).headers["Location"]


def test_every_preference_and_repetition_finds_a_meeting(day: Day) -> None:
    for name, value in CHOICES:
        query = f"attendees={ANN}&attendees={CYD}&timezone=Europe/Berlin&{name}={value}"
        (meeting,) = send("GET", f"{day.system.suggestions}/suggestions?{query}").json()["suggestions"]
        assert datetime.fromisoformat(meeting["start"]) >= day.now
        assert read_events(send("GET", f"{day.system.suggestions}/suggestions?{query}&format=ics"))
        assert 'class="meetings"' in send("GET", f"{day.system.suggestions}/find?{query}&duration=60").text


@pytest.mark.parametrize("repeat", ["", *FREQUENCIES])
def test_group_answers_to_an_event_and_schedules_it(day: Day, repeat: str) -> None:
    """A series needs an event on weekdays. The other one is on the first two dates that the page offers."""
    organizer, guest = requests.Session(), requests.Session()
    guest.cookies["w2meet_zone"] = "America/New_York"
    offered = re.findall(r'name="dates" value="([^"]+)"', send("GET", f"{day.system.users}/event/new").text)
    days = {"kind": "weekdays", "weekdays": DAYS} if repeat else {"dates": offered[:2]}
    event = create_event(day, organizer, **days)

    page = send("GET", event, guest).text
    free = re.findall(r'name="free" value="([^"]+)"', page)
    send("POST", event, guest, data=FormReader(page).fields | {"name": "Cyd", "free": free})
    page = send("GET", event, organizer).text
    send("POST", event, organizer, data=FormReader(page).fields | {"name": "Ann", "week": ANN})
    page = send("GET", event, organizer).text
    sources = dict(re.findall(r'id="(\w+)"[^>]* data-source="([^"]+)"', page))
    heatmap, best = (send("GET", html.unescape(sources[name])).json() for name in ("heatmap", "best"))
    assert any(hour["available_count"] == 2 for item in heatmap["days"] for hour in item["hours"])
    if repeat:
        query = f"event={event.rpartition('/')[2]}&repeat={repeat}"
        best = send("GET", f"{day.system.suggestions}/suggestions?{query}").json()

    meeting = best["suggestions"][0]
    assert meeting["available"] == ["Ann", "Cyd"]
    assert datetime.fromisoformat(meeting["start"]) >= day.now
    schedule = {"begin": meeting["start"][:16], "timezone": "Europe/Berlin"}
    schedule |= {"repeat": repeat, "until": f"{day.now + timedelta(days=70):%Y-%m-%d}"} if repeat else {}
    send("POST", f"{event}/slot", organizer, data=FormReader(page).fields | schedule)
    assert "Scheduled: " in send("GET", event, guest).text
    assert read_events(send("GET", f"{event}/calendar", guest))
    page = send("GET", f"{event}/change", organizer).text
    send("POST", f"{event}/change", organizer, data=FormReader(page).fields | {"title": "Lunch"})


def test_calendar_files_are_read_and_written(day: Day) -> None:
    user = f"{day.system.users}/users/{ANN}"
    first, last = (f"{day.now + timedelta(days=number):%Y-%m-%d}" for number in (8, 11))
    holiday = {"from": first, "to": last, "intervals": []}
    send("POST", f"{user}/overrides", json=holiday)
    week = send("GET", f"{user}/availability?format=ics")
    before = send("GET", f"{user}/overrides").json()
    send("PUT", f"{user}/availability", data=week.content, headers=IS_CALENDAR)
    assert send("GET", f"{user}/overrides").json() == before

    shift = f"UID:shift\nDTSTART:{day.now:%Y%m%dT%H%M%S}\nDURATION:PT1H\nRRULE:FREQ=DAILY;COUNT=5"
    file = f"BEGIN:VCALENDAR\nBEGIN:VEVENT\n{shift}\nEND:VEVENT\nEND:VCALENDAR\n"
    send("PUT", f"{user}/calendars/{NAME}", data=file, headers=IS_CALENDAR)
    eventually(lambda: send("GET", f"{user}/calendars/{NAME}").json()["state"] == "ok", "the busy time of the file")
    assert len(send("GET", f"{user}/busy").json()["busy"]) >= 5


def test_no_page_is_empty(day: Day) -> None:
    """Paths that accept no GET have none. `/connect/google` needs an app at Google."""
    visitor = requests.Session()
    visitor.headers["Accept"] = BROWSER
    event = create_event(day, visitor, kind="weekdays", weekdays=DAYS).rpartition("/")[2]
    group = f"?attendees={ANN}&attendees={CYD}&timezone=Europe/Berlin"
    assert "<h2>Best hours</h2>" in send("GET", f"{day.system.availability}/heatmap{group}", visitor).text
    for name, url in day.system.urls.items():
        for path in {route.path for route in get_routes(name)} - {"/connect/google"}:
            page = visitor.get(url + path.replace(EXAMPLES["event_id"], event), allow_redirects=False, timeout=30)
            assert page.status_code < 500, f"{path}: {page.text}"
            is_drawn = page.headers["Content-Type"].startswith("text/html") and not path.endswith("/docs")
            if page.status_code not in {302, 405}:
                assert re.search(r"<h1[^>]*>(\s|<\w+>)*\w" if is_drawn else r"\w", page.text), path


def test_every_command_works(day: Day, tmp_path: Path) -> None:
    file = tmp_path / "people.json"
    file.write_text(json.dumps({"email": "zoe@example.org", "name": "Zoe"}))
    dates = [f"{day.now + timedelta(days=number):%Y-%m-%d}" for number in (1, 2)]
    hours = ("--start", "09:00", "--end", "17:00", "--timezone", "Europe/Berlin")
    making = [("create_token", ANN, "--json"), ("create_event", "Lunch", "--dates", *dates, *hours, "--json")]
    token, event = re.findall(r'"id": "(\w+)"', day.run("user_service", *making))
    others = [
        ("seed_demo",),
        ("create_user", "yan@example.org", "Yan", "--timezone", "UTC", "--availability", "Mon-Fri 9-17"),
        ("update_user", "yan@example.org", "--timezone", "Asia/Tokyo"),
        ("set_override", "yan@example.org", *dates, "--hours", "off"),
        ("import_users", str(file)),
        ("export_users",),
        ("list_users",),
        ("show_user", ANN),
        ("list_tokens", ANN),
        ("revoke_token", ANN, token),
        ("show_event", event),
        ("list_conflicts",),
        ("list_events",),
        ("list_meetings", ANN),
        ("delete_event", event, "--yes"),
        ("allow_account", ANN, f"{'1' * 8}-{'1' * 24}"),
        ("run_worker", "--once"),
        ("reencrypt_calendars",),
        ("migrate_store",),
        ("check_health",),
        ("change_email", "zoe@example.org", "zoe@example.com"),
        ("delete_user", "zoe@example.com", "--yes"),
    ]
    assert day.run("user_service", *others).endswith("deleted zoe@example.com\n")
    group = (ANN, CYD, "--timezone", "Europe/Berlin")
    assert "\t2" in day.run("availability_service", ("common", *group))
    suggesting = [("suggest", *group, f"--{name}", value) for name, value in CHOICES]
    match = re.findall(r"^\w+day\t|Everyone can come", day.run("suggestion_service", *suggesting), re.MULTILINE)
    assert len(match) == len(CHOICES)
    used = {line[0] for line in [*making, *others, *suggesting]} | {"common"}
    files = (ROOT.glob(f"{folder}/**/management/commands/[a-z]*.py") for folder in ("common", "*_service"))
    assert used == {file.stem for file in chain(*files)}
