"""Each optional app works with only the apps that it requires, in a copy of the project that lacks the others."""

import json
import os
import shutil
import signal
import subprocess
from contextlib import contextmanager
from datetime import UTC, datetime, timedelta

import pytest
import redis
import requests

from common.config.optional_apps import OPTIONAL_APPS
from tests.support.system.commands import command, run
from tests.support.system.servers import HOST, ROOT, Service, eventually, free_port
from tests.support.system.worker import Worker

pytestmark = pytest.mark.long

ANN = "ann@example.org"
MEETING = {"start": "2030-01-07T10:00:00Z", "end": "2030-01-07T11:00:00Z"}
BOOKING = {"title": "Interview", "attendees": [ANN], **MEETING}
EVENT = {"title": "Lunch", "timezone": "UTC", "dates": ["2030-01-08"], "start": "11:00", "end": "15:00"}


def copy_project(target, apps):
    """Copy user-service, and delete the folders of all other optional apps."""
    for package in ("common", "compose", "user_service"):
        shutil.copytree(ROOT / package, target / package, ignore=shutil.ignore_patterns("__pycache__"))
    for name in OPTIONAL_APPS.keys() - apps.split(","):
        for folder in OPTIONAL_APPS[name].folders:
            shutil.rmtree(target / folder, ignore_errors=True)


@pytest.fixture
def serve(tmp_path):
    """Return a context manager that runs user-service with these apps and one user, and yields its URL."""

    @contextmanager
    def serve(apps, **env):
        copy_project(tmp_path, apps)
        with redis.Redis.from_url(os.environ["REDIS_URL"]) as connection:
            connection.flushdb()
        service = Service("user-service", ADDITIONS=apps, WEB_CONCURRENCY="1", **env)
        service.code = tmp_path
        with service:
            week = {"grid": [[1] * 24] * 7}
            send("POST", f"{service.url}/users", {"email": ANN, "name": "Ann", "availability": week}, status=201)
            yield service.url

    return serve


def send(method, url, body=None, *, status=200):
    response = requests.request(method, url, json=body, timeout=30)
    assert response.status_code == status, response.text
    return response


def run_command(code, *arguments, stdin=""):
    result = subprocess.run(
        command("user_service", *arguments),
        cwd=code,
        env=os.environ | {"DJANGO_SETTINGS_MODULE": "user_service.settings"},
        input=stdin,
        capture_output=True,
        text=True,
        check=False,
    )
    assert result.returncode == 0, result.stderr
    return result.stdout


def test_openid_alone(serve, tmp_path):
    account = f"{'a' * 8}-{'b' * 24}"
    with serve("openid") as url:
        assert json.loads(run_command(tmp_path, "allow_account", ANN, account, "--json")) == {"allowed": account}
        send("GET", f"{url}/users/{ANN}/calendars", status=404)


def test_calendars_alone(serve, tmp_path):
    with serve("calendars") as url:
        send("PUT", f"{url}/users/{ANN}/calendars/work", {"kind": "busy", "intervals": [MEETING]}, status=201)
        run_command(tmp_path, "run_worker", "--once")
        send("POST", f"{url}/events", EVENT, status=404)


def test_bulk_with_calendars(serve, tmp_path):
    with serve("calendars,bulk") as url:
        run_command(tmp_path, "import_users", "-", stdin="email,name\nbob@example.org,Bob\n")
        assert send("GET", f"{url}/users/bob@example.org").json()["name"] == "Bob"


def test_events_with_calendars(serve):
    with serve("calendars,events") as url:
        event_id = send("POST", f"{url}/events", EVENT, status=201).json()["id"]
        assert send("GET", f"{url}/events/{event_id}").json()["title"] == "Lunch"
        send("PUT", f"{url}/bookings/1", BOOKING, status=404)


def test_bookings_without_notifications(serve, tmp_path):
    with serve("calendars,events,bookings") as url:
        send("PUT", f"{url}/bookings/1", BOOKING, status=201)
        rejected = send("PUT", f"{url}/bookings/2", BOOKING | {"invite": ["guest@example.org"]}, status=400)
        assert [error["code"] for error in rejected.json()["errors"]] == ["no_mail"]
        assert "recipients" not in json.loads(run_command(tmp_path, "show_event", "1", "--json"))


def test_delete_event_without_bookings_does_not_erase_the_past_of_a_series(serve):
    yesterday = datetime.now(UTC).date() - timedelta(days=1)
    first = {"start": f"{yesterday}T10:00:00Z", "end": f"{yesterday}T11:00:00Z", "timezone": "UTC"}
    series = BOOKING | first | {"repeat": "weekly", "until": str(yesterday + timedelta(weeks=3))}
    with serve("calendars,events,bookings") as url:
        etag = send("PUT", f"{url}/bookings/1", series, status=201).headers["ETag"]

        result = run("user_service", "delete_event", "1", "--yes", ADDITIONS="calendars,events")

        assert (result.code, send("GET", f"{url}/bookings/1").headers["ETag"]) == (1, etag)
        assert "Add bookings to ADDITIONS for this command." in result.err


def test_notifications_without_bookings(serve):
    with serve("calendars,events,notifications", MAIL_URL="smtp://127.0.0.1:1", MAIL_FROM="meet@example.org") as url:
        assert "w2meet_mail_waiting 0" in send("GET", f"{url}/metrics").text


def test_pages_without_bulk(serve):
    with serve("openid,calendars,events,bookings,notifications,pages") as url:
        assert "Ann" in send("GET", f"{url}/week/{ANN}").text


@pytest.mark.parametrize("service", ["user_service", "availability_service", "suggestion_service"])
def test_missing_requirement_stops_every_service(service):
    result = run(service, "check_health", ADDITIONS="bulk")

    assert result.code != 0
    assert "bulk requires calendars" in result.err
    assert "Traceback" not in result.err


@pytest.mark.parametrize("stop_signal", [signal.SIGTERM, signal.SIGINT])
def test_worker_without_calendars_idles_until_it_is_stopped(tmp_path, stop_signal):
    copy_project(tmp_path, "openid")

    with Worker(f"redis://{HOST}:{free_port()}", tmp_path, ADDITIONS="openid") as worker:
        eventually(lambda: "nothing to do" in worker.log or not worker.running, "the worker's message")

        assert worker.running, worker.log
        assert worker.stop(stop_signal) == 0


@pytest.mark.parametrize("option", ["--check", "--once"])
def test_worker_options_fail_without_calendars(option):
    result = run("user_service", "run_worker", option, ADDITIONS="openid")

    assert (result.code, result.out) == (1, "")
    assert "Add it to ADDITIONS." in result.err
