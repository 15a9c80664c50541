"""Requests about events, an event to answer, and browsers."""

import json
import threading
from collections.abc import Callable, Iterator
from datetime import UTC, datetime, timedelta
from typing import Any, NamedTuple
from urllib.parse import quote, urlsplit

import pytest
from cryptography.fernet import Fernet
from django.test import Client
from rest_framework.test import APIClient

from tests.support.mail_server import MailServer

LUNCH = {
    "title": "Team lunch",
    "timezone": "Europe/Berlin",
    "dates": ["2030-01-08", "2030-01-09"],
    "start": "11:00",
    "end": "15:00",
}
TUESDAY_NOON = {"date": "2030-01-08", "start": "12:00", "end": "14:00"}

Call = Callable[..., Any]


class Lunch(NamedTuple):
    """An event, and the organizer's key."""

    path: str
    key: str


@pytest.fixture
def call(client: APIClient) -> Call:
    """Return a function that sends a request, with an event key or without one."""

    def call(method: str, path: str, body: Any = None, key: str | None = None, **headers: str) -> Any:
        credentials = {"Authorization": f"Bearer {key}"} if key else {}
        return client.generic(
            method,
            path,
            "" if body is None else json.dumps(body),
            content_type="application/json" if body is not None else "",
            headers=credentials | headers,
        )

    return call


@pytest.fixture
def make(call: Call) -> Callable[..., Lunch]:
    """Return a function that creates an event like the lunch, with other fields."""

    def make(**more: Any) -> Lunch:
        answer = call("POST", "/events", {name: value for name, value in (LUNCH | more).items() if value is not None})
        assert answer.status_code == 201, answer.content
        return Lunch(answer["Location"], answer.json()["key"])

    return make


@pytest.fixture
def lunch(make: Callable[..., Lunch]) -> Lunch:
    """A lunch on one of two days."""
    return make()


@pytest.fixture
def answer(call: Call) -> Call:
    """Return a function that answers an event and returns the key of the new person."""

    def answer(event: Lunch, name: str, *intervals: dict[str, Any], **more: Any) -> str:
        body = {"intervals": intervals or [TUESDAY_NOON], **more}
        done = call("PUT", f"{event.path}/people/{quote(name)}", body)
        assert done.status_code == 201, done.content
        return str(done.json()["key"])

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
def send(mail_server: MailServer) -> Callable[[], list[tuple[str, str]]]:
    """Return a function that sends what is due, and returns the recipients and methods of the new mails."""
    from user_service.contrib.notifications import store as mail  # noqa: PLC0415
    from user_service.contrib.notifications import tasks  # noqa: PLC0415  needs the settings

    def send() -> list[tuple[str, str]]:
        while mail.get_due_event_ids():
            tasks.send_due(threading.Event())
        return [(str(each["To"]), str(list(each.walk())[3].get_param("method"))) for each in mail_server.take()]

    return send


@pytest.fixture
def take(mail_server: Any, time_machine: Any) -> Any:
    """Return a function that sends what is due after a while, and returns each new mail with its text."""
    from user_service.contrib.notifications import tasks  # noqa: PLC0415  needs the settings

    def take(seconds: float = 11) -> list[tuple[Any, str]]:
        time_machine.move_to(datetime.now(UTC) + timedelta(seconds=seconds))
        for _ in range(3):  # the last round has nothing to send
            tasks.send_due(threading.Event())
        return [(each, each.get_body(("plain",)).get_content()) for each in mail_server.take()]

    return take
