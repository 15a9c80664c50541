"""The log: in JSON, with LOG_FORMAT=json as in containers, and never with personal data."""

import json
import os
import signal
import uuid
from collections.abc import Iterator
from datetime import datetime, timedelta
from typing import Any

import django_redis
import pytest
import requests
from django.conf import settings

from tests.support.system.servers import Service, eventually
from user_service.store import keys

pytestmark = pytest.mark.long

MEMBERS = {
    "time", "level", "service", "request_id", "logger", "method", "route", "status", "milliseconds",
    "downstream_milliseconds",
}  # fmt: skip
SECRET = "secret.person"
EMAIL = f"{SECRET}@example.org"
BROWSER = {"Accept": "text/html,*/*;q=0.8"}


@pytest.fixture(scope="module")
def service() -> Iterator[Service]:
    with Service("user-service", LOG_FORMAT="json") as running:
        yield running


def lines(service: Service) -> list[dict[str, Any]]:
    """Return all log entries. Each line must be a JSON object."""
    return [json.loads(line) for line in service.log.splitlines()]


def find_entry(service: Service, request_id: str) -> dict[str, Any]:
    """Return the only log entry of a request."""
    eventually(lambda: request_id in service.log, "the request in the log")
    (line,) = (line for line in lines(service) if line["request_id"] == request_id)
    return line


def test_request_is_logged_as_one_object(service: Service) -> None:
    response = requests.get(f"{service.url}/users/nobody@example.org", timeout=30)

    line = find_entry(service, response.headers["X-Request-ID"])
    assert line.keys() == MEMBERS
    values = [line[name] for name in ("level", "service", "logger", "method", "route", "status")]
    assert values == ["INFO", "user-service", "access", "GET", "/users/<path:email>", 404]
    assert 0 < line["downstream_milliseconds"] <= line["milliseconds"]
    assert datetime.fromisoformat(line["time"]).utcoffset() == timedelta(0)


def test_requests_that_need_no_redis_have_no_downstream_time(service: Service) -> None:
    session = requests.Session()
    session.get(f"{service.url}/users", timeout=30)
    response = session.get(f"{service.url}/", timeout=30)
    session.close()

    assert find_entry(service, response.headers["X-Request-ID"])["downstream_milliseconds"] == 0


def test_messages_of_gunicorn_are_json_too(service: Service) -> None:
    os.kill(service.workers[0], signal.SIGKILL)

    eventually(lambda: any(line["logger"] == "gunicorn.error" for line in lines(service)), "a message of gunicorn")
    assert all(line["service"] == "user-service" for line in lines(service))


def test_emails_are_never_logged(server: Service) -> None:
    def send(method: str, path: str, body: Any = None, **headers: str) -> int:
        return requests.request(method, server.url + path, json=body, headers=headers, timeout=30).status_code

    user, body = f"/users/{EMAIL}", {"email": EMAIL, "name": SECRET}
    responses = [
        send("GET", user),
        send("POST", "/users", body),
        send("POST", "/users", body),
        send("GET", user),
        send("GET", user, None, **BROWSER),
        send("PATCH", user, {"name": SECRET}, **{"If-Match": f'"{SECRET}"'}),
        send("PATCH", user, {"name": 5, SECRET: SECRET}),
        send("PUT", f"{user}/availability", {"intervals": []}),
        send("GET", f"/users/availability?email={EMAIL}&email={SECRET}"),
        send("GET", f"/users/availability?email={EMAIL}" + "&" * settings.DATA_UPLOAD_MAX_NUMBER_FIELDS),
        send("POST", "/users/availability/query", {"emails": [EMAIL]}),
        send("GET", f"/users?cursor={EMAIL}"),
        send("GET", f"/{EMAIL}"),
        send("TRACE", user),
        send("GET", user, None, Host=f"{SECRET}.example"),
        send("GET", f"{user}?{SECRET}=1", None, **{"Content-Type": "application/json; charset=zlib"}),
        send("DELETE", user),
    ]

    assert responses == [404, 201, 409, 200, 200, 412, 400, 200, 400, 400, 200, 400, 404, 405, 400, 400, 204]
    assert SECRET not in server.log


def test_500_is_logged_with_its_id_and_traceback_but_not_the_path(server: Service) -> None:
    django_redis.get_redis_connection().set(keys.user(EMAIL), b"not a record")
    sent = str(uuid.uuid4())

    response = requests.get(f"{server.url}/users/{EMAIL}", headers={"X-Request-ID": sent}, timeout=30)

    assert (response.status_code, response.json()["request_id"]) == (500, sent)
    assert f"ERROR [{sent}]" in server.log
    assert "ValueError: a record that begins with b'n'" in server.log
    assert SECRET not in server.log
