"""Users and meetings that refer to Bob in every possible way."""

import re
from dataclasses import replace
from datetime import date
from typing import Any
from urllib.parse import urlencode

from django.test import Client

from common.api import authentication
from tests.support.access.tokens import ANN, BOB, ROOT, APIRequest, CreateToken
from tests.support.meetings.events import ALWAYS, MONDAY
from tests.support.pages import event_pages
from tests.support.pages.parsing import read_form
from tests.support.scheduling.reference_model import minute
from tests.support.store.crashes import Primaries
from user_service.access.models import ALL_SCOPES, Caller
from user_service.contrib.calendars import store as calendar_store
from user_service.contrib.calendars.crypto import decrypt, encrypt
from user_service.contrib.calendars.models import SyncState
from user_service.contrib.events.services.events import renew_organizer_key
from user_service.contrib.meetings import store as event_store
from user_service.contrib.meetings.identifiers import hash_key
from user_service.contrib.meetings.permissions import Credentials
from user_service.contrib.meetings.services import rsvp
from user_service.contrib.openid.backends import authenticate_claims
from user_service.contrib.openid.models import Claims
from user_service.store import users

ROOM, CYD, ROBERT = "room@example.org", "cyd@example.org", "robert@example.com"
BOB_NAME = "Bob Quill"  # with a space, so that no random id can contain it
ACCOUNT = f"aaaaaaaa-{'0' * 24}"
# The worker never runs in these tests, so nothing connects to this URL.
CALDAV = {"kind": "caldav", "url": "https://calendar.example.org/", "username": "b", "password": "secret"}


def at(hour: int) -> dict[str, str]:
    return {"start": f"2030-01-07T{hour:02}:00:00Z", "end": f"2030-01-07T{hour + 1:02}:00:00Z"}


def browse(token: str) -> Client:
    browser = Client(headers={"Sec-Fetch-Site": "same-origin"})
    browser.cookies[authentication.SESSION_COOKIE] = token
    return browser


def log_in_at_provider(email: str) -> Caller:
    """Return the caller for Bob's OpenID account, for which the provider has verified this email."""
    return authenticate_claims(Claims("the subject", ACCOUNT, email, frozenset(), "-"))


class Team:
    """Each attribute for a meeting is its path in the API."""

    def __init__(self, api_request: APIRequest, create_user: Any, create_token: CreateToken) -> None:
        self.api_request = api_request
        for email, name in {ANN: "Ann", BOB: BOB_NAME, CYD: "Cyd", ROOM: "Room", ROOT: "Root"}.items():
            create_user(email, name=name, availability=ALWAYS)
        self.root = create_token(ROOT, *ALL_SCOPES)
        self.ann, self.bob = create_token(ANN), create_token(BOB)
        self.bob_id = users.get(BOB).id
        log_in_at_provider(BOB)
        self.send("PUT", f"/users/{CYD}/sharing", {"rule": "list", "people": [BOB, ROOT]})
        self.send("PUT", f"/users/{BOB}/calendars/work", CALDAV, self.bob)
        self._add_calendar_names()

        self.api_booking, self.bob_alone = "/bookings/interview", "/bookings/focus"
        self.send("PUT", self.api_booking, {"title": "Interview", "attendees": [ANN, BOB], "invite": [BOB], **at(9)})
        self.send("PUT", self.bob_alone, {"title": "Focus", "attendees": [BOB], "invite": [CYD], **at(10)})
        weekly = {"repeat": "weekly", "until": "2030-01-28", "timezone": "UTC"}
        self.by_ann, _ = self.book(self.ann, [BOB, ROOM], **at(11), **weekly)
        self.by_bob, self.bob_key = self.book(self.bob, [ROOM], **at(12), **weekly)
        self.declined, _ = self.book(self.ann, [BOB], **at(13))

        self.open_poll = self.send("POST", "/events", {"title": "Poll", **MONDAY}, self.ann)["Location"]
        self.send("PUT", f"{self.open_poll}/people/{BOB_NAME}", {"email": BOB}, self.bob)

        browser = browse(self.bob)
        fields = {"title": "Party", "kind": "dates", "dates": [str(event_pages.DAY)], "timezone": "UTC"}
        created = browser.post("/event/new", read_form(browser.get("/event/new")) | fields)
        self.only_organized = created["Location"].replace("event", "events")
        self.poll_key = renew_organizer_key(self.only_organized.rpartition("/")[2])

    def decline_as_bob(self) -> None:
        self.send("DELETE", f"{self.declined}/people/{BOB_NAME}", token=self.bob)
        credentials = Credentials(notification_email=BOB)
        rsvp.set_absence(self.by_ann.rpartition("/")[2], BOB_NAME, date(2030, 1, 14), credentials, is_absent=True)

    def send(self, method: str, path: str, body: Any = None, token: str | None = None) -> Any:
        """Send a request that must succeed, by default as the administrator."""
        response = self.api_request(method, path, token or self.root, body)
        assert response.status_code < 300, response.content
        return response

    def get(self, path: str) -> Any:
        return self.send("GET", path).json()

    def names(self, path: str) -> list[str]:
        return [participant["name"] for participant in self.get(path)["people"]]

    def busy(self, email: str) -> list[tuple[str, str]]:
        busy = self.get(f"/users/{email}/busy?start=2030-01-01&end=2030-02-01")["busy"]
        return [(interval["start"], interval["end"]) for interval in busy]

    def book(self, token: str, attendees: list[str], **fields: str) -> tuple[str, str]:
        """Book a meeting on the pages. Return its path in the API, and the form's key, valid as in release 1.9."""
        browser, url = browse(token), f"/event/book?{urlencode({'attendees': attendees, **fields}, doseq=True)}"
        form = read_form(browser.get(url))
        response = browser.post(url, form)
        assert response.status_code == 302, response.text
        path = response["Location"].partition("?")[0]
        [key] = form["key"]
        event_store.update(path.rpartition("/")[2], lambda booking: booking.with_organizer_key(hash_key(key)))
        return path.replace("event", "events"), key

    def _add_calendar_names(self) -> None:
        """Store what the sync of a CalDAV account leaves behind, if it runs in the week of the meetings."""
        calendar_store.change_calendar(
            BOB,
            "work",
            lambda user, calendar: replace(calendar, as_of=minute("2030-01-07T00:00Z")).with_sync_state(
                SyncState(encrypted_names=encrypt({"/home/": "Home"}, calendar, user))
            ),
        )


def decrypt_calendar(email: str) -> tuple[str, dict[str, str]]:
    """Return the password and the calendar names of the CalDAV account."""
    user, calendar = calendar_store.get_calendar(email, "work", with_cache=True)
    names = decrypt(calendar.sync_state.encrypted_names, calendar, user)
    return decrypt(calendar.secret, calendar, user)["password"], names


def read_comparable_data(primaries: Primaries) -> dict[str, str]:
    """Return all data, without the times, counters and random values that differ between two equal runs."""
    timestamps = r"\d{10}\]|^b'\d{10}'$"  # the end of a `FormerEmail`, and the request for a rewrite
    fields = "updated_at|change|as_of|generation|secret|progress|next_read|next_sync"
    varying = rf"(\"({fields})\":|b'(changed_at|used_at)', )[^,}})]+"
    return {
        key: re.sub(f"{varying}|{timestamps}", "", str(sorted(value.items()) if isinstance(value, dict) else value))
        if not isinstance(value, set)
        else str(sorted(value))
        for key, value in primaries.read_all().items()
    }
