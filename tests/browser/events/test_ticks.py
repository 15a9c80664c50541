"""Dora leaves the page of a poll open. A tick, at which it asks for news, changes nothing unless there is some."""

import re
from contextlib import ExitStack
from datetime import timedelta
from uuid import uuid4

import pytest
import requests

from tests.support.access.tokens import auth_headers
from tests.support.browsers.browser import SWITCH_TAB, TIMEZONE
from tests.support.browsers.browser_drivers import button, field, link, text
from tests.support.browsers.event_page import DAY, Event, at
from tests.support.system import commands
from tests.support.system.servers import ROOT, Service, eventually, free_port
from tests.support.users import factories

pytestmark = pytest.mark.extended

WEEKDAY = f"{DAY:%A}".lower()
SLOT = {"start": at(DAY, "09:00").isoformat(), "end": at(DAY, "10:00").isoformat()}
HEATMAP, SCHEDULE = "//*[@id='heatmap']//table[@role='grid']", "//*[@id='best']//button"
WATCH = """void (
  window.changed = [],
  new MutationObserver((records) => window.changed.push(...records.map(({ target }) => target.nodeName)))
    .observe(document.querySelector("main"), { childList: true, characterData: true, subtree: true })
)"""
START_TICK = f"""(
  window.hasReloaded = false,
  document.addEventListener("sectionsreplaced", () => {{ window.hasReloaded = true; }}),
  performance.clearResourceTimings(),
  {SWITCH_TAB}
)"""
HEADER_TEXT = "[...document.querySelectorAll('h1, .place, .facts')].map(({ innerText }) => innerText).join()"
HAS_ASKED = "performance.getEntriesByType('resource').some(({ name }) => name.includes('/events/'))"


class Site(ExitStack):
    """The three services with ACCESS=token. The clock of user-service can be advanced."""

    def __init__(self, redis_url):
        super().__init__()
        self._ports = {name: free_port() for name in ("user", "availability", "suggestion")}
        self._env = {"REDIS_URL": redis_url, "ACCESS": "token", "WEB_CONCURRENCY": "1"}
        for name, port in self._ports.items():
            for suffix in ("URL", "PUBLIC_URL"):
                self._env[f"{name.upper()}_SERVICE_{suffix}"] = f"http://127.0.0.1:{port}"
        self.url = self._env["USER_SERVICE_URL"]
        self._users, self._minutes = self.enter_context(ExitStack()), 0

    def start(self):
        self.advance_a_minute()
        for name in ("availability", "suggestion"):
            self.enter_context(Service(f"{name}-service", self._ports[name], **self._env))

    def advance_a_minute(self):
        self._minutes += 1
        clock = {"PYTHONPATH": str(ROOT / "tests" / "clocks"), "CLOCK_AHEAD_HOURS": str(self._minutes / 60)}
        self._users.close()
        self._users.enter_context(Service("user-service", self._ports["user"], **self._env, **clock))


@pytest.fixture(scope="module")
def site(system):
    with Site(system.redis_url) as site:
        site.start()
        yield site


@pytest.fixture
def dora(system):
    email = factories.create_user(system.users, "dora", f"{WEEKDAY} 09-17", timezone=TIMEZONE)
    yield email
    requests.delete(f"{system.users}/users/{email}", timeout=30)


def call(method, url, secret=None, **body):
    response = requests.request(method, url, json=body, headers=secret and auth_headers(secret), timeout=30)
    assert response.ok, response.text
    return response.json()


@pytest.fixture
def mark_hour(system, site, dora, tab):
    """Return a function that creates a poll in which she marks 9:00. It returns one for the organizer's `PUT`."""
    token = commands.run("user_service", "create_token", dora, REDIS_URL=system.redis_url).out.strip()
    tab.open(f"{site.url}/login")
    tab.fill(field("Token"), token)
    tab.click(button("Log in"))

    def mark_hour(role, days):
        poll = {"title": "Lunch", "timezone": TIMEZONE, "start": "09:00", "end": "12:00"}
        poll[days] = [WEEKDAY if days == "weekdays" else str(DAY)]
        url, secret = (site.url, token) if role == "organizer" else (system.users, None)
        event = call("POST", f"{url}/events", secret, **poll)
        tab.open(f"{site.url}/event/{event['id']}")
        tab.click("//*[@data-painter]//td[contains(@aria-label, '9 AM')]")
        tab.wait_for("//*[@data-state][normalize-space()='Saved']")
        return lambda path, **body: call("PUT", f"{system.users}/events/{event['id']}{path}", event["key"], **body)

    return mark_hour


def book(system, email):
    call("PUT", f"{system.users}/bookings/{uuid4()}", title="Interview", attendees=[email], **SLOT)


def tick(tab, *, reloads):
    tab.evaluate(START_TICK)
    eventually(lambda: tab.evaluate("window.hasReloaded" if reloads else HAS_ASKED), "the tick")


def list_changes_in_the_next_minute(site, tab, *, reloads):
    tab.evaluate(WATCH)
    site.advance_a_minute()
    for _ in range(2):
        tick(tab, reloads=reloads)
    return tab.evaluate("window.changed")


@pytest.mark.parametrize("has_notice", [False, True])
@pytest.mark.parametrize("role", ["organizer", "attendee"])
@pytest.mark.parametrize("days", ["dates", "weekdays"])
def test_tick_without_news_changes_nothing(system, site, dora, tab, mark_hour, *, days, role, has_notice):
    put = mark_hour(role, days)
    if has_notice:
        book(system, dora)
    series = {"repeat": "weekly", "until": str(DAY + timedelta(weeks=2))} if days == "weekdays" else {}
    put("/slot", if_free=False, **SLOT, **series)
    tab.reload()
    if role == "organizer":
        tab.click(link("Choose another time"))
        tab.wait_for("//*[@id='best'][not(b)]" if has_notice else SCHEDULE)  # the booking may leave no time
        tab.click("//*[@id='another']/summary")
    else:
        tab.click("//*[@id='overview']/summary")
    tab.wait_for(HEATMAP)

    assert tab.evaluate("Boolean(document.getElementById('reservations'))") == has_notice
    assert list_changes_in_the_next_minute(site, tab, reloads=has_notice) == []


def test_section_in_use_does_not_repeat_old_news_in_the_others(site, tab, mark_hour):
    put = mark_hour("attendee", "weekdays")
    tab.reload()
    tab.click("//*[@id='public-link']//input")
    put("/people/Ben", intervals=[{"day": WEEKDAY, "start": "09:00", "end": "10:00"}])
    tick(tab, reloads=True)
    tab.wait_for(text("Both people who answered can come"))
    tab.wait_for(HEATMAP)

    assert list_changes_in_the_next_minute(site, tab, reloads=True) == []


def test_error_of_a_late_answer_stays_below_the_notice(system, site, dora, tab, mark_hour):
    put = mark_hour("attendee", "dates")
    tab.reload()
    book(system, dora)
    put("/slot", if_free=False, **SLOT)
    tab.click(button("Save"))
    tab.wait_for("//*[@id='outcome']//*[@role='alert']")

    assert list_changes_in_the_next_minute(site, tab, reloads=True) == []


def test_heading_and_facts_follow_the_event(system, tab):
    poll = Event(system)
    tab.open(poll.link)
    next_day = DAY + timedelta(days=1)

    poll.call("PATCH", title="<b>Dinner</b>", place="Room 1", duration=90, closes_at=at(DAY, "08:00").isoformat())
    tick(tab, reloads=True)
    for words in ("<b>Dinner</b>", "Room 1", "1½ hours", f"Answer until {DAY:%a}"):
        assert words in tab.evaluate(HEADER_TEXT)
    assert tab.evaluate("document.title") == "<b>Dinner</b> – W2Meet"

    poll.call("PATCH", place="Room 2", dates=[str(DAY), str(next_day)])
    poll.call("PUT", "/slot", **SLOT)
    tick(tab, reloads=True)
    tab.wait_for(text("Scheduled:"))
    assert re.findall(r"Room \d|Answer until", tab.evaluate(HEADER_TEXT)) == ["Room 2"]


def test_days_of_a_closed_poll_follow_the_event(system, tab):
    poll = Event(system, closes_at="2020-01-01T00:00:00Z")
    tab.open(poll.link)
    next_day = DAY + timedelta(days=1)

    poll.call("PATCH", dates=[str(next_day)])
    tick(tab, reloads=True)

    assert re.findall(f"{DAY:%a}|{next_day:%a}", tab.evaluate(HEADER_TEXT)) == [f"{next_day:%a}"]
