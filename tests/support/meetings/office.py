"""Ann, Ben and Cleo with their browsers, mailboxes and calendars, and the guest Dan. Ann organizes."""

import json
import re
import threading
from dataclasses import replace
from datetime import UTC, datetime, timedelta
from typing import NamedTuple
from urllib.parse import quote, urlencode
from zoneinfo import ZoneInfo

import django_redis
import recurring_ical_events
from django.test import Client
from icalendar import Calendar

from common.api import authentication
from common.domain.timezones import from_epoch_minutes, to_epoch_minutes
from common.domain.window import to_minute
from tests.support.access.tokens import ROOT
from tests.support.meetings.events import ALWAYS
from tests.support.meetings.meeting_model import START, TIMEZONE
from tests.support.pages.event_pages import extract_link_path
from tests.support.pages.parsing import read_form
from tests.support.system import commands
from user_service.access.models import ALL_SCOPES
from user_service.contrib.meetings.identifiers import hash_key
from user_service.contrib.notifications import store as outbox
from user_service.contrib.notifications import tasks
from user_service.contrib.notifications.services import subscriptions
from user_service.contrib.notifications.tokens import Subscription
from user_service.store import users

USERS = ("Ann", "Ben", "Cleo")
GUEST = "Dan"
END = datetime(2030, 7, 1, tzinfo=UTC)  # after all meetings
POLL_HOURS = {"start": "08:00", "end": "15:00"}


def local(minute):
    return from_epoch_minutes(minute).astimezone(ZoneInfo(TIMEZONE))


def parse_slot(item):
    return tuple(to_epoch_minutes(datetime.fromisoformat(item[name])) for name in ("start", "end"))


def expand(calendar):
    """Return the title and the slot of each meeting in a calendar, as another library reads them."""
    tz = ZoneInfo(TIMEZONE)  # of whole days
    return {
        (str(vevent["SUMMARY"]), tuple(to_minute(bound, tz, round_up=False) for bound in (vevent.start, vevent.end)))
        for vevent in recurring_ical_events.of(calendar).between(START, END)
        if vevent["STATUS"] != "CANCELLED"
    }


def format_schedule(model):
    """Return the fields with which the API schedules a meeting of the reference model."""
    first = model.periods[0]
    start, end = model.slot(first)
    fields = {"start": local(start).isoformat(), "end": local(end).isoformat()}
    if model.repeat:
        skipped = [str(model.date(period)) for period in sorted(model.skipped)]
        fields |= {"repeat": model.repeat, "until": str(model.date(model.last)), "skipped": skipped}
    return fields


class Email(NamedTuple):
    """A received email. `name` is that of its recipient, and `vevent` its calendar entry, if it has one."""

    name: str
    subject: str
    text: str
    vevent: object = None


class Office:
    """Uses the real routes as these people would, and looks at their meetings in every way that the product offers."""

    def __init__(self, api_request, create_user, create_token, mail_server, time_machine):
        django_redis.get_redis_connection().flushdb()
        mail_server.take()
        time_machine.move_to(START)
        self.api_request, self.create_token = api_request, create_token
        self.mail_server, self.time_machine = mail_server, time_machine
        self.emails = {name: f"{name.lower()}@example.org" for name in (*USERS, GUEST)}
        self.browsers = {}
        self.links = {}  # from each person's first email about an event, by name and path
        self.entries = {name: {} for name in self.emails}  # the SEQUENCE and the meetings of each UID
        self.sick_days = {name: set() for name in USERS}
        create_user(ROOT, name="Root")
        self.root = create_token(ROOT, *ALL_SCOPES, days=200)
        for name in USERS:
            create_user(self.emails[name], name=name, timezone=TIMEZONE, availability=ALWAYS)
            users.transform(self.emails[name], lambda user: replace(user, feed_secret="secret"))
            self.log_in(name)

    @property
    def now(self):
        return to_epoch_minutes(datetime.now(UTC))

    def get_state(self):
        """Return what these people have outside Redis: their addresses, cookies, links and calendars."""
        cookies = {name: browser.cookies for name, browser in self.browsers.items()}
        return self.emails, self.root, cookies, self.links, self.entries, self.sick_days

    def set_state(self, state):
        self.emails, self.root, cookies, self.links, self.entries, self.sick_days = state
        for name, browser in self.browsers.items():
            browser.cookies = cookies[name]

    def log_in(self, name):
        self.browsers[name] = Client(headers={"Sec-Fetch-Site": "same-origin"})
        self.browsers[name].cookies[authentication.SESSION_COOKIE] = self.create_token(self.emails[name], days=200)

    def get_token(self, name):
        return self.browsers[name].cookies[authentication.SESSION_COOKIE].value

    def call(self, method, path, body=None, token=None):
        """Send an API request that must succeed, by default as the administrator."""
        response = self.api_request(method, path, token or self.root, body)
        assert response.status_code < 300, response.content
        return response

    def organize(self, path, **fields):
        """Submit a form in Ann's browser."""
        return self.browsers["Ann"].post(path, fields)

    def use_link(self, name, path, **fields):
        """Submit a form on the page behind the link in an email. Without fields, that unsubscribes."""
        return Client().post(self.links[name, path], fields)

    def confirm(self, path, page):
        """Submit the form of a page that asks Ann for confirmation."""
        return self.organize(path, **read_form(page))

    def build_booking_url(self, model, *names):
        query = format_schedule(model) | {"timezone": TIMEZONE, "buffer": model.buffer}
        return f"/event/book?{urlencode(query | {'attendees': [self.emails[name] for name in names]}, doseq=True)}"

    def book(self, model, *names, title="Planning"):
        """Book a meeting on the pages, and return its path. Return None if it is rejected."""
        url = self.build_booking_url(model, *names)
        response = self.organize(url, **read_form(self.browsers["Ann"].get(url)) | {"title": title})
        assert response.status_code in (302, 409), response.text
        return response["Location"].partition("?")[0] if response.status_code == 302 else None

    def reschedule(self, path, model, *, without_blockers=False):
        """Type a time on the page that moves a booking, and confirm its warnings. Return the last response."""
        start, end = model.slot(model.periods[0], model.time)
        url = f"{path}/reschedule"
        fields = {"begin": f"{local(start):%Y-%m-%dT%H:%M}", "duration": end - start, "until": model.date(model.last)}
        response = self.organize(url, **fields)
        if response.status_code == 200:
            return self.confirm(url, response)
        return self._insist(url, fields, response, without_blockers=without_blockers)

    def move_date(self, path, day, slot, *, without_blockers=False):
        """Type a time on the page that moves one date of a series. Return the last response."""
        url, (start, end) = f"{path}/reschedule?date={day}", slot
        fields = {"begin": f"{local(start):%Y-%m-%dT%H:%M}", "duration": end - start}
        response = self.organize(url, **fields)
        if response.status_code == 200:
            return self.confirm(url, response)
        return self._insist(url, fields, response, without_blockers=without_blockers)

    def _insist(self, url, fields, response, *, without_blockers):
        """Press *Move without* if the page offers it, and if `without_blockers`."""
        button = re.search(r'<button[^>]* name="sure" value="(\w+)"[^>]*>Move without', response.text)
        return self.organize(url, **fields, sure=button[1]) if button and without_blockers else response

    def put_booking(self, model, *, title="Interview", booking_id="interview", **fields):
        emails = [self.emails[name] for name in sorted(model.invited)]
        body = {"title": title, "attendees": emails, "invite": emails, "timezone": TIMEZONE, "buffer": model.buffer}
        return self.api_request("PUT", f"/bookings/{booking_id}", self.root, body | format_schedule(model) | fields)

    def create_poll(self, hours=POLL_HOURS):
        """Create a poll that Ben, Cleo and Dan have answered, and everyone is subscribed. Return its path."""
        days = ["monday", "tuesday"]
        body = {"title": "Choir", "timezone": TIMEZONE, "weekdays": days, **hours}
        created = self.call("POST", "/events", body, self.get_token("Ann")).json()
        self.poll_key = created["key"]
        keys = {"Ann": ""}
        for name in ("Ben", "Cleo", GUEST):
            is_guest = name == GUEST
            body = {"intervals": [{"day": day, **hours} for day in days]} if is_guest else {"email": self.emails[name]}
            keys[name] = hash_key(self.call("PUT", f"/events/{created['id']}/people/{name}", body).json()["key"])
        for name, digest in keys.items():
            subscriptions.subscribe(created["id"], Subscription(self.emails[name], digest, 0, "en-GB"))
        return f"/event/{created['id']}"

    def mark_hours(self, name, path, cells):
        """Save these cells on a poll's page, in a user's browser."""
        browser = self.browsers[name]
        assert browser.post(path, read_form(browser.get(path)) | {"free": cells}).status_code == 302

    def put_slot(self, path, model, **fields):
        return self.api_request(
            "PUT", f"{path.replace('event', 'events')}/slot", self.poll_key, format_schedule(model) | fields
        )

    def block(self, name, slot):
        """Enter an override with which a user is available all day, except during a slot."""
        start, end = map(local, slot)
        intervals = [{"start": "00:00", "end": f"{start:%H:%M}"}, {"start": f"{end:%H:%M}", "end": "24:00"}]
        self.call("PUT", f"/users/{self.emails[name]}/overrides/{start.date()}", {"intervals": intervals})

    def call_in_sick(self, name, day):
        """Add a whole day to a user's synced calendar, and return its slot."""
        start = datetime.combine(day, datetime.min.time(), ZoneInfo(TIMEZONE))
        slot = to_epoch_minutes(start), to_epoch_minutes(start + timedelta(days=1))
        self.sick_days[name].add(slot)
        self.push_calendar(name, "sick", self.sick_days[name])
        return slot

    def push_calendar(self, name, calendar_name, slots):
        intervals = [{"start": local(start).isoformat(), "end": local(end).isoformat()} for start, end in slots]
        self.call(
            "PUT", f"/users/{self.emails[name]}/calendars/{calendar_name}", {"kind": "busy", "intervals": intervals}
        )

    def receive(self, seconds=tasks.DEBOUNCE_SECONDS + 1):
        """Send all pending emails, let each recipient's calendar apply theirs, and return them."""
        self.time_machine.move_to(datetime.now(UTC) + timedelta(seconds=seconds))
        while outbox.get_due_event_ids():
            tasks.send_due(threading.Event())
        names = {email: name for name, email in self.emails.items()}
        received = []
        for message in self.mail_server.take():
            email = Email(names[message["To"]], message["Subject"], message.get_body(("plain",)).get_content())
            if "/mail?stop=" in email.text:
                link = extract_link_path(email.text)
                self.links.setdefault((email.name, link.partition("/mail")[0]), link)
            if part := message.get_body(("calendar",)):
                calendar = Calendar.from_ical(part.get_content())
                [vevent] = calendar.events
                email = email._replace(vevent=vevent)
                entry = (int(vevent["SEQUENCE"]), expand(calendar))
                known = self.entries[email.name].get(vevent["UID"], (-1, set()))
                self.entries[email.name][vevent["UID"]] = entry if entry[0] > known[0] else known
            received.append(email)
        return sorted(received, key=lambda email: email[:3])

    def read_calendar(self, name):
        """Return the upcoming meetings that a person's emails have left in their calendar."""
        return self._filter_upcoming(meeting for _, meetings in self.entries[name].values() for meeting in meetings)

    def forget(self, name, title):
        """Delete the calendar entries whose title starts like this, as someone who has unsubscribed would."""
        for uid, (_, meetings) in list(self.entries[name].items()):
            if any(other.startswith(title) for other, _ in meetings):
                del self.entries[name][uid]

    def read_feed(self, name):
        response = self.api_request("GET", f"/users/{quote(self.emails[name])}/bookings/secret?format=ics")
        return self._filter_upcoming(expand(Calendar.from_ical(response.content)))

    def read_file(self, path, name=None):
        """Return the upcoming meetings in the file behind *Add to my calendar*, for a user or for a stranger."""
        response = (self.browsers[name] if name else Client()).get(f"{path}/calendar")
        if name and response.status_code == 409:  # they attend no date
            return set()
        return self._filter_upcoming(expand(Calendar.from_ical(response.content)))

    def read_left_out(self, name, path):
        """Return the dates on which a poll's page tells a user that it takes place without them."""
        page = self.browsers[name].get(path, headers={"Accept-Language": "en-GB"})
        notice = re.search(r"takes place without you on (.*?)</p>", page.text)
        days = re.findall(r"\d+ [A-Z]\w\w", notice[1]) if notice else []
        return [datetime.strptime(f"{day} {END.year} Z", "%d %b %Y %z").date() for day in days]

    def query_poll(self, path, start, end):
        """Return when each participant is unavailable, by name."""
        window = {"start": local(start).isoformat(), "end": local(end).isoformat(), "repeat": "weekly"}
        return self.call("POST", "/events/query", {"event": path.rpartition("/")[2], **window}).json()["busy"]

    def read_busy(self, name):
        """Return the busy time that queries get for a user, from now on."""
        query = {"emails": [self.emails[name]], "start": self.now, "end": to_epoch_minutes(END)}
        busy = self.call("POST", "/users/availability/query", query).json().get("busy", {})
        return [tuple(interval) for interval in busy.get(self.emails[name], [])]

    def list_meetings(self, name):
        """Return the title and the next slot of each of a user's meetings."""
        result = commands.call("list_meetings", self.emails[name], "--json")
        return {(item["title"], parse_slot(item)) for item in json.loads(result.out)["results"]}

    def _filter_upcoming(self, meetings):
        return {(title, slot) for title, slot in meetings if slot[1] > self.now}
