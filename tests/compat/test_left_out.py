"""Earlier releases have invited users to meetings that reserve nothing for them. The upgrade sends no email."""

import json

import pytest
import requests
from cryptography.fernet import Fernet

from tests.support.access.tokens import ANN, auth_headers
from tests.support.mail.mail_server import MailServer
from tests.support.pages.page_polls import SLOT, read_text
from tests.support.pages.parsing import read_form
from tests.support.system.commands import run
from tests.support.system.releases import OldService, unpack_release
from tests.support.system.servers import ROOT, Redis, Service, eventually
from tests.support.system.worker import Worker
from user_service.store import keys

DORA = "dora@example.org"
POLL = {"title": "Lunch", "timezone": "UTC", "weekdays": ["monday"], "start": "09:00", "end": "12:00"}
MORNING = [{"day": "monday", "start": "09:00", "end": "12:00"}]


@pytest.mark.long
@pytest.mark.extended
@pytest.mark.parametrize("commit", ["d58cc3e0", "34696fae"], ids=["1.26", "2.0"])
def test_stored_polls_open_whole_and_send_no_email(tmp_path, commit):
    source = unpack_release(commit, tmp_path / "source")
    with Redis(tmp_path) as redis, MailServer() as mail, requests.Session() as browser:
        env = {"MAIL_URL": mail.url, "MAIL_FROM": "meet@example.org", "CALENDAR_KEYS": Fernet.generate_key().decode()}
        settings = {"REDIS_URL": redis.url, "ACCESS": "token", **env}
        people = f"email,name,intervals\n{ANN},Ann,\n{DORA},Dora,Mon 9:00-17:00\n"
        run("user_service", "import_users", "-", stdin=people, REDIS_URL=redis.url)
        ann, admin, dora = (
            auth_headers(run("user_service", "create_token", *arguments, REDIS_URL=redis.url).out.strip())
            for arguments in ([ANN], [ANN, "--scope=users:write"], [DORA])
        )

        def call(method, url, headers=ann, **body):
            response = requests.request(method, url, json=body or None, headers=headers, timeout=30)
            assert response.ok, response.text
            return response.json()

        def create_poll(url):
            event_id = call("POST", f"{url}/events", **POLL, min_attendees=1)["id"]
            page = f"{url}/event/{event_id}"
            form = read_form(browser.get(page, headers=dora, timeout=30)) | {"free": "monday.09"}
            assert browser.post(page, form, headers=dora, timeout=30).history
            call("PUT", f"{url}/events/{event_id}/people/Ben", intervals=MORNING)
            return event_id

        def receive(event_ids):
            """Have the worker compare the polls with their logs, as a change does. Return all new emails."""
            with redis.client() as client:
                for event_id in event_ids:
                    client.zadd(keys.outbox(keys.bucket_tag(event_id)), {event_id: 0})
                eventually(lambda: not client.keys(keys.outbox("*")), "empty outboxes", seconds=60)
            return [(email["To"], email["Subject"]) for email in mail.take()]

        with OldService(source, "user-service", **settings) as old, Worker(redis.url, source, **env):
            added, unmarked, series = ids = [create_poll(old.url) for _ in range(3)]
            call("PUT", f"{old.url}/events/{added}/people/Dora", intervals=MORNING)
            for event_id, hour in [(added, 10), (unmarked, 11)]:
                slot = {"start": f"2030-01-07T{hour}:00:00Z", "end": f"2030-01-07T{hour + 1}:00:00Z"}
                call("PUT", f"{old.url}/events/{event_id}/slot", **slot)
            interview = {"start": "2030-01-14T09:00:00Z", "end": "2030-01-14T10:00:00Z"}
            call("PUT", f"{old.url}/bookings/interview", admin, title="Interview", attendees=[DORA], **interview)
            call("PUT", f"{old.url}/events/{series}/slot", **SLOT, repeat="weekly", until="2030-01-21")
            receive(ids)
            paths = [f"/events/{event_id}{suffix}" for event_id in ids for suffix in ("", "/people/Dora")]
            stored = [json.dumps(call("GET", old.url + path)).replace(old.url, "") for path in paths]

        with Service("user-service", **settings) as new, Worker(redis.url, ROOT, **env):
            for path, before in zip(paths, stored, strict=True):
                after = json.loads(json.dumps(call("GET", new.url + path)).replace(new.url, ""))
                assert json.loads(before).items() <= after.items()
            pages = {each: read_text(browser.get(f"{new.url}/event/{each}", headers=dora, timeout=30)) for each in ids}
            assert "takes place without you on 7 Jan" in pages[unmarked]
            if commit == "34696fae":
                assert "takes place without you on 7 Jan" in pages[added]
                assert "takes place without you on 14 Jan" in pages[series]
            assert receive([added, unmarked]) == []
            # The next change of the series corrects her calendar, to which 2.0 has added all dates.
            assert receive([series]) == ([(DORA, "Series updated: Lunch")] if commit == "34696fae" else [])
