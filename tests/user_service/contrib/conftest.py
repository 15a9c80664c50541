"""Fixtures for events, bookings, browsers and email."""

import json
import threading
from collections.abc import Callable, Iterator
from dataclasses import replace
from datetime import UTC, datetime, timedelta
from typing import Any
from urllib.parse import quote, urlsplit

import pytest
from cryptography.fernet import Fernet
from django.test import Client
from rest_framework.test import APIClient

from tests.support.mail.mail_server import MailServer
from tests.support.meetings.events import ALWAYS, ANN, BEN, LUNCH, MONDAY, RED, TUESDAY_NOON, CreatedEvent, hour
from user_service.contrib.meetings import store
from user_service.store import users

ApiRequest = Callable[..., Any]


@pytest.fixture
def api_request(client: APIClient) -> ApiRequest:
    """Return a function that sends a request, optionally with an event key."""

    def api_request(method: str, path: str, body: Any = None, key: str | None = None, **headers: str) -> Any:
        credentials = {"Authorization": f"Bearer {key}"} if key else {}
        return client.generic(
            method,
            path,
            "" if body is None else json.dumps(body),
            content_type="application/json" if body is not None else "",
            headers=credentials | headers,
        )

    return api_request


@pytest.fixture
def create_event(api_request: ApiRequest) -> Callable[..., CreatedEvent]:
    """Return a function that creates an event. Its arguments override the fields of LUNCH."""

    def create_event(**fields: Any) -> CreatedEvent:
        response = api_request(
            "POST", "/events", {name: value for name, value in (LUNCH | fields).items() if value is not None}
        )
        assert response.status_code == 201, response.content
        return CreatedEvent(response["Location"], response.json()["key"])

    return create_event


@pytest.fixture
def lunch(create_event: Callable[..., CreatedEvent]) -> CreatedEvent:
    """A lunch on one of two days."""
    return create_event()


@pytest.fixture
def answer(api_request: ApiRequest) -> ApiRequest:
    """Return a function that saves a guest's answer and returns the new participant's key."""

    def answer(event: CreatedEvent, name: str, *intervals: dict[str, Any], **fields: Any) -> str:
        body = {"intervals": intervals or [TUESDAY_NOON], **fields}
        response = api_request("PUT", f"{event.path}/people/{quote(name)}", body)
        assert response.status_code == 201, response.content
        return str(response.json()["key"])

    return answer


@pytest.fixture
def organizer() -> Client:
    """The browser in which events are created."""
    return Client(enforce_csrf_checks=True)


@pytest.fixture
def guest() -> Client:
    """Another browser."""
    return Client(enforce_csrf_checks=True)


@pytest.fixture
def mail_server(settings: Any) -> Iterator[MailServer]:
    """A mail server."""
    with MailServer() as mail_server:
        settings.MAIL_URL, settings.MAIL_FROM = urlsplit(mail_server.url), "W2Meet <meetings@example.org>"
        settings.CALENDAR_KEYS = [Fernet.generate_key().decode()]
        yield mail_server


@pytest.fixture
def send_emails(mail_server: MailServer) -> Callable[[], list[tuple[str, str]]]:
    """Return a function that sends due notifications, and returns the recipient and method of each."""
    from user_service.contrib.notifications import store as outbox  # noqa: PLC0415
    from user_service.contrib.notifications import tasks  # noqa: PLC0415  needs the settings

    def send_emails() -> list[tuple[str, str]]:
        while outbox.get_due_event_ids():
            tasks.send_due(threading.Event())
        messages: list[Any] = mail_server.take()
        return [(message["To"], message.get_body(("calendar",)).get_param("method")) for message in messages]

    return send_emails


@pytest.fixture
def receive_emails(mail_server: Any, time_machine: Any) -> Any:
    """Return a function that waits, sends due notifications, and returns each email with its text."""
    from user_service.contrib.notifications import tasks  # noqa: PLC0415  needs the settings

    def receive_emails(seconds: float = 11) -> list[tuple[Any, str]]:
        time_machine.move_to(datetime.now(UTC) + timedelta(seconds=seconds))
        for _ in range(3):  # the last round has nothing to send_emails
            tasks.send_due(threading.Event())
        return [(message, message.get_body(("plain",)).get_content()) for message in mail_server.take()]

    return receive_emails


@pytest.fixture
def book(api_request: Any, create_user: Any) -> Any:
    """Return a function that books a meeting of users who are always free."""
    for email in (ANN, BEN, RED):
        create_user(email, availability=ALWAYS)

    def book(booking_id: str, slot: dict[str, str], *attendees: str, headers: Any = None, **fields: Any) -> Any:
        body = {"title": "Interview", "attendees": attendees or (ANN, BEN), **slot, **fields}
        return api_request("PUT", f"/bookings/{booking_id}", body, **headers or {})

    return book


@pytest.fixture
def busy_hours(api_request: Any) -> Callable[[str], list[str]]:
    """Return a function that lists when a user is busy, such as `09-10`."""

    def busy_hours(email: str) -> list[str]:
        busy = api_request("GET", f"/users/{email}/busy?start=2030-01-01&end=2030-02-01").json()["busy"]
        return [f"{interval['start'][11:13]}-{interval['end'][11:13]}" for interval in busy]

    return busy_hours


@pytest.fixture
def join(api_request: Any, create_user: Any) -> Callable[..., Any]:
    """Return a function that adds a user to an event. If `is_new`, it first creates the user as always available."""

    def join(event: Any, name: str, *, key: str | None = None, is_new: bool = True) -> str:
        email = f"{name.lower()}@example.org"
        if is_new:
            create_user(email, availability=ALWAYS)
        assert api_request("PUT", f"{event.path}/people/{name}", {"email": email}, key).status_code == 201
        return email

    return join


@pytest.fixture
def poll_id(book: Any, create_event: Any, api_request: Any, settings: Any) -> str:
    """The room RED has a weekly booking from 9 to 10 on Mondays, and a poll of Ann's that is scheduled for 12."""
    settings.PUBLIC_URLS = {"user-service": "http://w2.test"}
    assert book("Standup-1", hour(9), BEN, RED, repeat="weekly", until="2030-01-28").status_code == 201
    poll = create_event(**MONDAY)
    assert api_request("PUT", f"{poll.path}/people/Room", {"email": RED}).status_code == 201
    assert api_request("PUT", f"{poll.path}/slot", hour(12), poll.key).status_code == 200
    event_id: str = poll.path.rpartition("/")[2]
    creator_id = users.get(ANN).id
    store.update(event_id, lambda aggregate: aggregate.with_event(replace(aggregate.event, creator_id=creator_id)))
    return event_id
