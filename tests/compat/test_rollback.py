"""The previous release opens and rewrites what this one has stored, and this one then finds all of it again."""

import json
import os
import subprocess
import sys
from datetime import UTC, datetime, timedelta

import pytest
import redis
import requests
from cryptography.fernet import Fernet

from compose.launcher.data_dir import REDIS_PASSWORD_FILE
from tests.support.access.tokens import auth_headers
from tests.support.calendars.calendar_api import interval
from tests.support.mail.mail_server import MailServer
from tests.support.meetings.events import ALWAYS
from tests.support.meetings.series import build_begun_series
from tests.support.pages.page_polls import SLOT, read_text
from tests.support.pages.parsing import read_form
from tests.support.system.commands import run
from tests.support.system.releases import PREVIOUS_RELEASE, OldService, OldSystem, run_command, unpack_release
from tests.support.system.servers import HOST, ROOT, TIMEOUT_SECONDS, Redis, Service, System, eventually
from tests.support.system.worker import Worker
from tests.support.users import factories
from user_service.contrib.meetings.identifiers import derive_booking_event_id
from user_service.contrib.notifications.codec import encode_debounce
from user_service.contrib.pages.cookies import KEY_COOKIE
from user_service.store import keys

pytestmark = pytest.mark.long

ADA = factories.email("ada")
POLL = {"title": "Lunch", "timezone": "UTC", "dates": ["2030-01-07"], "start": "09:00", "end": "12:00"}
MORNING = [{"date": "2030-01-07", "start": "09:00", "end": "12:00"}]


class Client:
    """Calls the user-service of one release as an administrator."""

    def __init__(self, url, token):
        self.url, self.token = url, token

    def __call__(self, method, path, token=None, **body):
        headers = auth_headers(token or self.token)
        response = requests.request(method, self.url + path, json=body or None, headers=headers, timeout=30)
        assert response.ok, response.text
        return response.content and response.json()


@pytest.fixture(scope="module")
def release(tmp_path_factory):
    return unpack_release(PREVIOUS_RELEASE, tmp_path_factory.mktemp("release"))


@pytest.fixture(scope="module")
def mail():
    with MailServer() as server:
        yield server


@pytest.fixture(scope="module")
def env(tmp_path_factory, mail):
    with Redis(tmp_path_factory.mktemp("redis")) as server:
        yield {
            "REDIS_URL": server.url,
            "ACCESS": "token",
            "WEB_CONCURRENCY": "1",
            "CALENDAR_KEYS": Fernet.generate_key().decode(),
            "CALENDAR_PRIVATE_NETWORKS": f"{HOST}/32",
            "MAIL_URL": mail.url,
            "MAIL_FROM": "meet@example.org",
        }


@pytest.fixture(scope="module")
def clients(release, env):
    """Clients of this release and of the previous one, on one Redis."""
    scopes = [f"--scope={scope}" for scope in ("self", "users:read", "users:write", "freebusy:read:all")]
    token = run("user_service", "create_token", ADA, "--new-user=Ada", *scopes, **env).out.strip()
    with Service("user-service", **env) as new, OldService(release, "user-service", **env) as old:
        yield Client(new.url, token), Client(old.url, token)


def create_user(client, name):
    email = factories.email(name)
    client("POST", "/users", email=email, name=name.title(), timezone="UTC")
    client("PUT", f"/users/{email}/availability", intervals=[{"day": "monday", "start": "09:00", "end": "17:00"}])
    return email


def empty_outbox(folder, env):
    with redis.Redis.from_url(env["REDIS_URL"]) as connection, Worker(env["REDIS_URL"], folder, **env) as worker:
        eventually(lambda: not connection.exists(*map(keys.outbox, keys.TAGS)), "an empty outbox", pause_seconds=0.2)
        assert "Traceback" not in worker.log


def send_emails(folder, env, mail):
    """Let the worker of a release empty the outbox. Return the recipient and the subject of each email."""
    empty_outbox(folder, env)
    return [(email["To"], email["Subject"].partition(",")[0]) for email in mail.take()]


def test_language_of_a_user_survives(clients, env):
    new, old = clients
    ann = create_user(new, "ann")
    token = run("user_service", "create_token", ann, **env).out.strip()
    with requests.Session() as browser:
        browser.headers["Accept-Language"] = "de"
        form = read_form(browser.get(f"{new.url}/login")) | {"token": token}
        assert browser.post(f"{new.url}/login", form, allow_redirects=False).is_redirect

        old("PATCH", f"/users/{ann}", name="Anna")

        assert browser.get(f"{old.url}/me").ok
    assert new("GET", f"/users/{ann}")["name"] == "Anna"
    with redis.Redis.from_url(env["REDIS_URL"]) as connection:
        assert json.loads(connection.get(keys.user(ann)))["language"] == "de"


def test_participant_who_has_declined_is_required_again_when_he_returns(clients):
    new, old = clients
    event_id = new("POST", "/events", **POLL, min_attendees=1)["id"]
    path, page = f"/events/{event_id}", f"/event/{event_id}"
    key = new("PUT", f"{path}/people/Ben", intervals=MORNING)["key"]
    new("PUT", f"{path}/people/Cleo", intervals=MORNING)
    new("PATCH", path, required_people=["Ben"])
    new("PUT", f"{path}/slot", **SLOT)
    new("DELETE", f"{path}/people/Ben", key)

    assert [person["name"] for person in old("PATCH", path, title="Brunch")["people"]] == ["Cleo"]
    assert "Brunch" in read_text(requests.get(old.url + page, cookies={KEY_COOKIE: key}, timeout=30))

    with requests.Session() as browser:
        browser.cookies.set(KEY_COOKIE, key)
        form = read_form(browser.get(new.url + page)) | {"rejoin": "Ben"}
        assert browser.post(f"{new.url}{page}/people", form, allow_redirects=False).is_redirect
    assert {person["name"]: person["required"] for person in new("GET", path)["people"]} == {"Ben": True, "Cleo": False}


def test_repetition_of_a_former_time_survives(clients):
    new, old = clients
    poll = {"title": "Choir", "timezone": "UTC", "weekdays": ["monday"], "start": "09:00", "end": "12:00"}
    event_id = new("POST", "/events", **poll)["id"]
    path, page = f"/events/{event_id}", f"{new.url}/event/{event_id}"
    new("PUT", f"{path}/slot", **SLOT, repeat="weekly", until="2030-01-21")
    new("DELETE", f"{path}/slot")

    old("PATCH", path, title="Band")
    assert "every week" in read_text(requests.get(page, timeout=30))

    old("PUT", f"{path}/slot", start="2030-01-07T10:00:00Z", end="2030-01-07T11:00:00Z")
    old("DELETE", f"{path}/slot")
    assert "every week" not in read_text(requests.get(page, timeout=30))


@pytest.mark.parametrize("is_one_date", [False, True])
def test_declined_time_survives(clients, env, is_one_date):
    new, old = clients
    ben = create_user(new, f"decliner{is_one_date:d}")
    name, series = new("GET", f"/users/{ben}")["name"], {"repeat": "weekly", "until": "2030-01-21"}
    new("PUT", f"/users/{ADA}/availability", intervals=[{"day": "monday", "start": "09:00", "end": "17:00"}])
    hour = 12 + 2 * is_one_date  # Ada has both bookings

    def at(minutes):
        start = datetime(2030, 1, 7, hour, tzinfo=UTC) + timedelta(minutes=minutes)
        return {"start": start.isoformat(), "end": (start + timedelta(hours=1)).isoformat(), **series}

    with requests.Session() as browser:
        browser.headers.update(auth_headers(new.token))
        form = browser.get(f"{new.url}/event/book", params={"attendees": ben, "timezone": "UTC", **at(0)})
        page = browser.post(form.url, read_form(form)).url
        browser.headers.update(auth_headers(run("user_service", "create_token", ben, **env).out.strip()))
        decline = {"person": name, "miss": "2030-01-07"} if is_one_date else {"remove": name, "sure": "remove"}
        url = f"{page}/{'absences' if is_one_date else 'people'}"
        assert browser.post(url, read_form(browser.get(page)) | decline).history
    path = f"/events/{page.rpartition('/')[2]}"
    new("PUT", f"{path}/slot", **at(30))

    def is_busy():
        return bool(new("GET", f"/users/{ben}/busy?start=2030-01-07&end=2030-01-08")["busy"])

    old("PATCH", path, title="Review")
    assert not is_busy()
    new("PUT", f"{path}/slot", **at(60))
    assert is_busy()
    new("DELETE", path)


def test_previous_release_reads_and_changes_bookings_without_the_keys_of_a_poll(clients, env):
    new, old = clients
    gus = create_user(new, "gus")
    new("PUT", f"/users/{ADA}/availability", intervals=[{"day": "monday", "start": "09:00", "end": "17:00"}])
    visit = {"title": "Visit", "attendees": [gus], **SLOT, "repeat": "weekly", "until": "2030-01-21"}
    booked = new("PUT", "/bookings/visit", **visit)
    with requests.Session() as browser, redis.Redis.from_url(env["REDIS_URL"]) as connection:
        browser.headers.update(auth_headers(new.token))
        time = {"start": "2030-02-04T09:00Z", "end": "2030-02-04T10:00Z", "timezone": "UTC"}
        form = browser.get(f"{new.url}/event/book", params={"attendees": gus, **time})
        page_id = browser.post(form.url, read_form(form)).url.rpartition("/")[2]
        for event_id in (page_id, derive_booking_event_id("visit")):
            assert json.loads(connection.hget(keys.event(event_id), "event")).keys().isdisjoint({"dates", "start"})
        path = f"/events/{page_id}"

        assert old("GET", "/bookings/visit").items() <= booked.items()
        hours = [[client("GET", path)[name] for name in ("dates", "start", "end", "duration")] for client in clients]
        assert hours == [[["2030-02-04"], "09:00", "10:00", 60]] * 2
        assert "09:00" in read_text(browser.get(f"{old.url}/event/{page_id}"))

        old("PATCH", path, title="Review")
        old("PUT", "/bookings/visit", **visit, place="Hall")
        assert (new("GET", path)["title"], new("GET", "/bookings/visit")["place"]) == ("Review", "Hall")

        etag = browser.get(f"{old.url}/bookings/visit").headers["ETag"]
        for client in (new, old):  # each stores its own form again
            assert browser.put(f"{client.url}/bookings/visit", json=visit | {"place": "Hall"}).headers["ETag"] == etag
    new("DELETE", path)
    new("DELETE", "/bookings/visit")


def test_pushed_appointments_survive(clients, release, env):
    new, old = clients
    eve = create_user(new, "eve")
    times, dates = [interval(0, 1), interval(1, 2)], [{"start": "2030-01-07", "end": "2030-01-08"}]
    new("PUT", f"/users/{eve}/calendars/times", kind="busy", intervals=times)
    new("PUT", f"/users/{eve}/calendars/dates", kind="busy", intervals=dates)

    def export():
        users = map(json.loads, run("user_service", "export_users", **env).out.splitlines())
        return next(user["calendars"] for user in users if user["email"] == eve)

    exported = export()
    assert len(exported["times"]["intervals"]) == 2

    assert old("GET", f"/users/{eve}/busy")["busy"] == [interval(0, 2)]
    old("PATCH", f"/users/{eve}", timezone="Asia/Tokyo")
    run_command(release, "run_worker", "--once", **env)

    assert export() == exported
    busy = f"/users/{eve}/busy?start=2030-01-01&end=2030-02-01"
    assert old("GET", busy)["busy"] == new("GET", busy)["busy"]
    assert [datetime.fromisoformat(each["start"]) for each in new("GET", busy)["busy"]] == [
        datetime.fromisoformat("2030-01-07T00:00+09:00")
    ]


def test_past_booking_stays_listed_beside_the_previous_release(clients, release, env):
    new, old = clients
    fay = create_user(new, "fay")
    day = datetime.now(UTC).date() - timedelta(days=60)
    exam = {"title": "Exam", "attendees": [fay], "start": f"{day}T09:00Z", "end": f"{day}T10:00Z", "if_free": False}
    event_key = keys.event(derive_booking_event_id("exam"))

    def list_ids(client):
        window = f"start={day}&end={day + timedelta(days=1)}&timezone=UTC"
        return [booking["id"] for booking in client("GET", f"/bookings?attendees={fay}&{window}")["results"]]

    def get_days_kept():
        with redis.Redis.from_url(env["REDIS_URL"]) as connection:
            return round(connection.ttl(event_key) / timedelta(days=1).total_seconds())

    new("PUT", "/bookings/exam", **exam | SLOT)
    with redis.Redis.from_url(env["REDIS_URL"]) as connection:  # no request can book the past
        start = int(datetime.fromisoformat(exam["start"]).timestamp()) // 60
        stored = json.loads(connection.hget(event_key, "event")) | {"slot": [start, start + 60]}
        connection.hset(event_key, "event", json.dumps(stored))
    run_command(ROOT, "run_worker", "--once", **env)
    assert list_ids(new) == ["exam"]

    old("PUT", "/bookings/resit", title="Resit", attendees=[fay], if_free=False, **SLOT)
    old("PUT", "/bookings/exam", **exam, place="Hall")
    run_command(release, "run_worker", "--once", **env)

    assert list_ids(old) == list_ids(new) == ["exam"]
    assert get_days_kept() > 300
    new("DELETE", "/bookings/resit")


def test_email_of_a_deleted_user_can_be_used_again(clients):
    new, old = clients
    new("DELETE", f"/users/{create_user(new, 'hal')}")

    hal = create_user(old, "hal")
    old("PUT", "/bookings/welcome", title="Welcome", attendees=[hal], **SLOT)

    assert new("GET", "/bookings/welcome")["attendees"] == [hal]
    new("DELETE", "/bookings/welcome")


def test_previous_release_respects_the_mark_of_tokens_and_keeps_it(release, tmp_path):
    def fetch_status(service):
        with service:
            return requests.get(f"{service.url}/users", timeout=30).status_code

    with Redis(tmp_path) as server:
        settings = {"REDIS_URL": server.url, "WEB_CONCURRENCY": "1"}
        assert run("user_service", "create_token", ADA, "--new-user=Ada", **settings, ACCESS="token").code == 0

        assert fetch_status(Service("user-service", **settings, ACCESS="token")) == 401
        assert fetch_status(OldService(release, "user-service", **settings, ACCESS="")) == 503
        assert fetch_status(Service("user-service", **settings, ACCESS="")) == 503


@pytest.mark.extended
def test_user_whom_a_poll_leaves_out_is_told_so_and_keeps_her_time(clients, release, env, mail):
    new, old = clients
    dora = create_user(new, "dora")
    token = run("user_service", "create_token", dora, **env).out.strip()
    event_id = new("POST", "/events", **POLL, min_attendees=1)["id"]
    path = f"/events/{event_id}"
    new("PUT", f"{path}/people/Dora", token, email=dora)
    new("PUT", f"{path}/people/Ben", intervals=MORNING)
    new("PUT", "/bookings/interview", title="Interview", attendees=[dora], **SLOT)
    new("PUT", f"{path}/slot", **SLOT)

    assert send_emails(ROOT, env, mail) == [(dora, "Scheduled without you: Lunch")]

    assert "Dora" in run_command(release, "show_event", event_id, **env)
    assert "Lunch" in read_text(requests.get(f"{old.url}/event/{event_id}", headers=auth_headers(token), timeout=30))
    assert "left out" in run_command(ROOT, "show_event", event_id, **env)

    old("PATCH", path, title="Brunch")
    assert send_emails(release, env, mail) == []
    new("PATCH", path, title="Supper")
    assert send_emails(ROOT, env, mail) == []
    assert "left out" in run_command(ROOT, "show_event", event_id, **env)
    new("DELETE", "/bookings/interview")
    assert new("GET", f"/users/{dora}/busy?start=2030-01-07&end=2030-01-08")["busy"] == []


def test_previous_release_sends_an_email_whose_debounce_this_one_has_started(clients, release, env, mail):
    new, _ = clients
    ivy = create_user(new, "ivy")
    new("PUT", "/bookings/talk", title="Talk", attendees=[ivy], invite=[ivy], **SLOT)
    with redis.Redis.from_url(env["REDIS_URL"]) as connection:
        connection.hset(keys.delivery_log(derive_booking_event_id("talk")), "@", encode_debounce(0))

    assert send_emails(release, env, mail) == [(ivy, "Talk")]


@pytest.mark.parametrize(("sender", "method"), [("new", "REQUEST"), ("old", "CANCEL")])
def test_begun_series_from_the_pages_is_canceled_once_by_either_worker(clients, release, env, mail, *, sender, method):
    new, old = clients
    jon, kim = (factories.email(f"{name}-{sender}") for name in ("jon", "kim"))
    for email in (jon, kim):
        new("POST", "/users", email=email, name=email[:3].title(), availability=ALWAYS)
    token = run("user_service", "create_token", kim, "--scope=self", "--scope=freebusy:read", **env).out.strip()
    with requests.Session() as browser:
        browser.headers.update(auth_headers(token))
        form = browser.get(f"{new.url}/event/book", params=build_begun_series()[0] | {"attendees": jon})
        event_id = browser.post(form.url, read_form(form)).url.rpartition("/")[2]
    send_emails(ROOT, env, mail)
    new("DELETE", f"/events/{event_id}", token)
    first, second = (ROOT, release) if sender == "new" else (release, ROOT)

    empty_outbox(first, env)

    [email] = [email for email in mail.take() if email["To"] == jon]
    assert email.get_body(["calendar"]).get_param("method") == method
    with redis.Redis.from_url(env["REDIS_URL"]) as connection:
        connection.zadd(keys.outbox(keys.bucket_tag(event_id)), {event_id: 0})
    assert send_emails(second, env, mail) == []
    assert "canceled" in read_text(requests.get(f"{old.url}/event/{event_id}", headers=auth_headers(token), timeout=30))
    [part] = old("GET", f"/users/{jon}/meetings?start=2020-01-01")["results"]
    assert len(part["meetings"]) == 2


def test_data_folder_keeps_its_users_and_stays_protected(release, tmp_path):
    settings = {"DATA_DIR": str(tmp_path), "WEB_CONCURRENCY": "1"}

    def fetch_statuses(system):
        """Return the status for a stranger, and for Ada."""
        url = f"{system.users}/users/{ADA}"
        return [requests.get(url, headers=headers, timeout=30).status_code for headers in ({}, auth_headers(token))]

    def create_token(system, *options):
        command = [sys.executable, "-m", "compose.launcher.cli", "user-service", "create_token", ADA, *options]
        env = {name: value for name, value in os.environ.items() if name != "REDIS_URL"} | settings
        return subprocess.check_output(command, cwd=system.code, env=env, text=True, timeout=TIMEOUT_SECONDS).strip()

    with System(**settings, ACCESS="token") as new:
        token = create_token(new, "--new-user=Ada")
    assert (tmp_path / REDIS_PASSWORD_FILE).exists()

    with OldSystem(release, **settings) as old:
        assert fetch_statuses(old) == [401, 200]
        token = create_token(old)

    with System(**settings) as new:
        assert fetch_statuses(new) == [401, 200]
