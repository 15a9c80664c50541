"""What GET returns can be sent back, for every resource that can be read and written."""

from collections.abc import Callable
from dataclasses import dataclass
from datetime import UTC, datetime
from ipaddress import ip_network
from typing import Any
from urllib.parse import urlencode

import pytest
from cryptography.fernet import Fernet
from django.test import Client
from django.urls import URLPattern, URLResolver, get_resolver, resolve

from tests.support.api.contract import check_request_body, omit_read_only_fields
from tests.support.api.stub_server import StubServer, respond_with
from tests.support.calendars import calendar_api
from tests.support.meetings.events import ALWAYS, ANN, BEN, CHOIR, LUNCH, SERIES, TUESDAY_NOON, hour
from tests.support.pages.parsing import read_form
from user_service.contrib.events.services.events import renew_organizer_key

USER = f"/users/{ANN}"
WEEK = f"{USER}/availability"
CALENDAR = f"{USER}/calendars/work"
BOOKING = "/bookings/interview"
# Quarters of an hour, which a grid or a row cannot express.
MORNING = {"start": "08:30", "end": "11:15"}
NOON = {"start": "2030-01-08T12:00:00+01:00", "end": "2030-01-08T13:00:00+01:00"}
FEED = {"kind": "feed", "url": "https://calendar.example.org/work.ics"}
INTERVIEW = {"title": "Interview", "attendees": [ANN, BEN], "buffer": 15}
EMPTY_GRID = [[0] * 24] * 7


@dataclass
class Resource:
    """A stored resource. `select` picks the writable document from the response to a GET of `read_path`."""

    method: str
    path: str
    read_path: str = ""
    select: Callable[[Any], Any] = lambda body: body
    key: str | None = None


class Resources:
    """Each public method stores one resource."""

    def __init__(self, api_request: Any, client: Any) -> None:
        self._request = api_request
        self._client = client

    def _store(self, method: str, path: str, body: Any, key: str | None = None) -> Any:
        response = self._request(method, path, body, key)
        assert response.status_code < 300, response.content
        return response.json()

    def _put(self, path: str, body: Any) -> Resource:
        self._store("PUT", path, body)
        return Resource("PUT", path)

    def _create_event(self, fields: dict[str, Any]) -> Resource:
        event = self._store("POST", "/events", {name: value for name, value in fields.items() if value is not None})
        path = f"/events/{event['id']}"
        self._store("PUT", f"{path}/people/Cyd", {"intervals": []})
        return Resource("PATCH", path, key=event["key"])

    def _answer(self, body: dict[str, Any]) -> Resource:
        path = f"{self.event().path}/people/Ben"
        return Resource("PUT", path, key=self._store("PUT", path, body)["key"])

    def user(self) -> Resource:
        return Resource("PATCH", USER)

    def week(self) -> Resource:
        return self._put(WEEK, {"intervals": [{"day": "monday", **MORNING}]})

    def override(self) -> Resource:
        path = self._put(f"{USER}/overrides/2030-12-24", {"intervals": [MORNING]}).path
        return Resource("PUT", path, f"{USER}/overrides", lambda body: body["overrides"][0])

    def sharing(self) -> Resource:
        return self._put(f"{USER}/sharing", {"rule": "list", "people": [BEN]})

    def pushed_calendar(self) -> Resource:
        return self._put(CALENDAR, {"kind": "busy", "intervals": [hour(9)]})

    def uploaded_calendar(self) -> Resource:
        assert calendar_api.put(self._client, CALENDAR, calendar_api.calendar()).status_code == 202
        return Resource("PUT", CALENDAR)

    def feed(self) -> Resource:
        return self._put(CALENDAR, FEED)

    def caldav_account(self) -> Resource:
        return self._put(CALENDAR, FEED | {"kind": "caldav", "username": "ann", "password": "secret", "owner": BEN})

    def event(self) -> Resource:
        other_hours = [{"date": "2030-01-09", **MORNING}]
        return self._create_event(LUNCH | {"other_hours": other_hours, "closes_at": "2030-01-07T12:00:00Z"})

    def scheduled_event(self) -> Resource:
        event = self.event()
        self._store("PUT", f"{event.path}/slot", NOON, event.key)
        return event

    def recurring_event(self) -> Resource:
        event = self._create_event(CHOIR)
        self._store("PUT", f"{event.path}/slot", SERIES, event.key)
        return event

    def slot(self) -> Resource:
        event = self.scheduled_event()
        return Resource("PUT", f"{event.path}/slot", event.path, lambda body: body["slot"], event.key)

    def recurring_slot(self) -> Resource:
        event = self.recurring_event()
        return Resource("PUT", f"{event.path}/slot", event.path, lambda body: body["slot"] | body["series"], event.key)

    def guest_participant(self) -> Resource:
        return self._answer({"intervals": [TUESDAY_NOON | {"if_needed": True}], "timezone": "Europe/London"})

    def user_participant(self) -> Resource:
        return self._answer({"email": BEN})

    def booking(self) -> Resource:
        return self._put(BOOKING, INTERVIEW | hour(9))

    def booking_as_event(self) -> Resource:
        browser, url = Client(), f"/event/book?{urlencode({'attendees': ANN, **hour(9)})}"
        event_id = browser.post(url, read_form(browser.get(url)))["Location"].removeprefix("/event/")
        return Resource("PATCH", f"/events/{event_id}", key=renew_organizer_key(event_id))

    def recurring_booking(self) -> Resource:
        return self._put(BOOKING, INTERVIEW | SERIES | {"timezone": "Europe/Berlin"})

    def listed_booking(self) -> Resource:
        self.recurring_booking()
        return Resource("PUT", BOOKING, f"/bookings?attendees={ANN}", lambda body: body["results"][0])


RESOURCE_NAMES = [name for name in vars(Resources) if not name.startswith("_")]


@pytest.fixture
def resources(api_request: Any, client: Any, create_user: Any, settings: Any, time_machine: Any) -> Resources:
    time_machine.move_to(datetime(2030, 1, 1, tzinfo=UTC), tick=False)
    settings.CALENDAR_KEYS = [Fernet.generate_key().decode()]
    settings.CALENDAR_PRIVATE_NETWORKS = [ip_network("127.0.0.0/8")]
    for email in (ANN, BEN):
        create_user(email, timezone="Europe/Berlin", availability=ALWAYS)
    return Resources(api_request, client)


@pytest.fixture
def read(api_request: Any) -> Callable[[Resource], Any]:
    def read(resource: Resource) -> Any:
        response = api_request("GET", resource.read_path or resource.path, key=resource.key)
        assert response.status_code == 200, response.content
        return resource.select(response.json())

    return read


@pytest.fixture
def write(api_request: Any) -> Callable[..., Any]:
    return lambda resource, body, **headers: api_request(resource.method, resource.path, body, resource.key, **headers)


def get_errors(response: Any) -> list[tuple[str, str]]:
    assert response.status_code == 400, response.content
    return [(error["field"], error["code"]) for error in response.json()["errors"]]


@pytest.mark.parametrize("name", RESOURCE_NAMES)
def test_response_can_be_sent_back_and_changes_nothing(resources: Resources, read: Any, write: Any, name: str) -> None:
    resource = getattr(resources, name)()
    document = read(resource)

    response = write(resource, document)

    assert response.status_code == 200, response.content
    assert read(resource) == document
    check_request_body(response, document)

    response = write(resource, omit_read_only_fields(response, document))

    assert response.status_code == 200, response.content
    assert read(resource) == document


def test_every_endpoint_that_updates_is_covered(resources: Resources) -> None:
    def get_views(patterns: list[URLPattern | URLResolver]) -> set[Any]:
        views = set()
        for pattern in patterns:
            if isinstance(pattern, URLResolver):
                views |= get_views(pattern.url_patterns)
            elif view := getattr(pattern.callback, "cls", None):
                views.add(view)
        return views

    updating = {view for view in get_views(get_resolver().url_patterns) if {"put", "patch"} & set(dir(view))}
    names = ("booking", "user", "week", "override", "sharing", "feed", "event", "slot", "guest_participant")
    paths = [getattr(resources, name)().path for name in names]

    assert {resolve(path).func.cls for path in paths} == updating


@pytest.mark.parametrize(
    ("name", "changes"),
    [
        ("user", {"name": "Anna"}),
        ("week", {"intervals": [{"day": "monday", "start": "08:45", "end": "11:00"}]}),
        ("override", {"intervals": [{"start": "08:45", "end": "11:00"}]}),
        ("pushed_calendar", {"tentative": "free"}),
        ("feed", {"tentative": "free", "owner": BEN}),
        ("caldav_account", {"owner": ""}),
        ("scheduled_event", {"title": "Dinner"}),
        ("guest_participant", {"intervals": []}),
        ("listed_booking", {"title": "Second interview"}),
    ],
)
def test_edited_response_is_stored(resources: Resources, read: Any, write: Any, name: str, changes: Any) -> None:
    resource = getattr(resources, name)()
    edited = read(resource) | changes

    assert write(resource, edited).status_code in (200, 202)
    assert read(resource) == edited


@pytest.mark.parametrize(
    ("name", "changes", "field", "code", "remedy"),
    [
        ("user", {"email": BEN}, "email", "unknown", "the command change_email"),
        ("user", {"email": [ANN]}, "email", "unknown", "the command change_email"),
        ("week", {"email": BEN}, "email", "unknown", "path selects the user"),
        ("week", {"timezone": "Asia/Tokyo"}, "timezone", "unknown", "PATCH /users/{email}"),
        ("week", {"grid": EMPTY_GRID}, "", "one_of", "leave out the other"),
        ("week", {"intervals": []}, "", "one_of", "leave out the other"),
        ("override", {"date": "2030-12-25"}, "date", "unknown", "path selects the date"),
        ("override", {"row": [1] * 24}, "", "one_of", "leave out the other"),
        ("feed", {"name": "home"}, "name", "unknown", "path selects the calendar"),
        ("feed", {"host": "example.org"}, "host", "unknown", "send its url"),
        ("feed", {"account": BEN}, "account", "unknown", "open connect_url"),
        ("pushed_calendar", {"kind": "feed"}, "url", "required", "required"),
        ("pushed_calendar", {"owner": BEN}, "owner", "unknown", "no such field"),
        ("uploaded_calendar", {"tentative": "free"}, "tentative", "unsupported", "Upload it again"),
        ("event", {"id": "0" * 16}, "id", "unknown", "path selects the event"),
        ("event", {"state": "closed"}, "state", "unknown", "closes_at"),
        ("event", {"slot": NOON}, "slot", "unknown", "/events/{id}/slot"),
        ("scheduled_event", {"slot": None}, "slot", "unknown", "/events/{id}/slot"),
        ("scheduled_event", {"slot": NOON | {"end": "2030-01-08T13:00:00Z"}}, "slot", "unknown", "/events/{id}/slot"),
        ("recurring_event", {"series": None}, "series", "unknown", "/events/{id}/slot"),
        ("event", {"people": [{"name": "Dee", "required": True}]}, "people", "unknown", "/people/{name}"),
        ("event", {"people": [{"name": "Cyd", "required": False}]}, "people", "unknown", "required_people"),
        ("event", {"people": [[]]}, "people", "unknown", "required_people"),
        ("user_participant", {"timezone": "Asia/Tokyo"}, "timezone", "unknown", "cannot be combined with `email`"),
    ],
)
def test_value_that_would_be_lost_is_rejected(
    resources: Resources, read: Any, write: Any, *, name: str, changes: Any, field: str, code: str, remedy: str
) -> None:
    resource = getattr(resources, name)()
    document = read(resource)

    response = write(resource, document | changes)

    assert get_errors(response) == [(field, code)]
    assert remedy in response.json()["detail"]
    assert read(resource) == document


def test_slot_can_be_sent_back_in_another_notation(resources: Resources, read: Any, write: Any) -> None:
    """Typed clients parse times. Go, for example, then writes `Z` instead of `+00:00`."""
    event = resources.scheduled_event()

    response = write(event, {"slot": {"start": "2030-01-08T11:00:00Z", "end": "2030-01-08T12:00:00.000Z"}})

    assert (response.status_code, read(event)["slot"]) == (200, NOON)


def test_fields_that_the_server_sets_are_ignored(resources: Resources, read: Any, write: Any) -> None:
    user = resources.user()
    document = read(user)

    assert (
        write(user, {"email": ANN.upper(), "created_at": None, "updated_at": "2000-01-01T00:00:00Z"}).json() == document
    )


def test_outdated_copy_with_if_match_gets_412(resources: Resources, api_request: Any, write: Any) -> None:
    week = resources.week()
    response = api_request("GET", WEEK)
    api_request("PATCH", USER, {"timezone": "Asia/Tokyo"})

    assert write(week, response.json(), **{"If-Match": response["ETag"]}).status_code == 412


def test_event_can_be_sent_back_after_a_new_answer_and_after_its_dates(
    resources: Resources, api_request: Any, read: Any, write: Any, time_machine: Any
) -> None:
    event = resources.event()
    document = read(event)
    assert api_request("PUT", f"{event.path}/people/Dee", {"intervals": []}).status_code == 201
    assert len(write(event, document).json()["people"]) == 2

    time_machine.move_to(datetime(2030, 1, 12, tzinfo=UTC))
    assert write(event, read(event) | {"title": "Past lunch"}).json()["title"] == "Past lunch"


def test_calendar_can_be_sent_back_with_new_intervals(resources: Resources, read: Any, write: Any) -> None:
    calendar = resources.pushed_calendar()

    assert write(calendar, read(calendar) | {"intervals": [hour(9), hour(11)]}).json()["busy_count"] == 2


def test_calendar_with_only_some_options_needs_its_source(resources: Resources, write: Any) -> None:
    """Otherwise the missing options would be reset."""
    assert get_errors(write(resources.feed(), {"kind": "feed", "tentative": "free"})) == [("url", "required")]


def test_edited_feed_is_still_synced_from_its_url(resources: Resources, read: Any, write: Any) -> None:
    with StubServer() as server:
        server.behave = respond_with(calendar_api.calendar(), content_type="text/calendar")
        feed = Resource("PUT", CALENDAR)
        assert write(feed, {"kind": "feed", "url": server.url}).status_code == 202

        assert write(feed, read(feed) | {"tentative": "free"}).status_code == 202
        calendar_api.sync_due()

    assert (read(feed)["state"], read(feed)["tentative"]) == ("ok", "free")


def test_bare_array_is_a_grid(api_request: Any, create_user: Any) -> None:
    grid = [[int(9 <= hour < 12) for hour in range(24)], *EMPTY_GRID[1:]]
    create_user(ANN, availability=grid)

    assert api_request("GET", WEEK).json()["grid"] == grid
    assert api_request("PUT", WEEK, EMPTY_GRID).json()["intervals"] == []
    short = api_request("POST", "/users", {"email": BEN, "name": "Ben", "availability": grid[:5]})
    assert get_errors(short) == [("availability.grid", "invalid_grid")]
