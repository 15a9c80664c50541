"""Marked hours that 1.26 has saved are their owner's, and a rollback keeps the time that is not reserved for her."""

import json

import pytest
import requests

from tests.support.access.tokens import ANN, auth_headers
from tests.support.pages.page_polls import SLOT, read_text
from tests.support.pages.parsing import read_form
from tests.support.system.commands import run
from tests.support.system.releases import OldService, unpack_release
from tests.support.system.servers import Redis, Service


@pytest.mark.long
def test_hours_that_1_26_has_saved_keep_their_owner_and_their_unreserved_time(tmp_path):
    source = unpack_release("d58cc3e0", tmp_path / "source")
    with (
        Redis(tmp_path) as redis,
        Service("user-service", REDIS_URL=redis.url, ACCESS="token") as new,
        OldService(source, "user-service", REDIS_URL=redis.url, ACCESS="token") as old,
        requests.Session() as browser,
    ):
        people = f"email,name,intervals\n{ANN},Ann,\ndora@example.org,Dora,Mon 9:00-17:00\n"
        run("user_service", "import_users", "-", stdin=people, REDIS_URL=redis.url)
        ann, dora = (
            auth_headers(run("user_service", "create_token", *arguments, REDIS_URL=redis.url).out.strip())
            for arguments in ([ANN, "--scope=users:write"], ["dora@example.org"])
        )
        poll = {"title": "Lunch", "timezone": "UTC", "dates": ["2030-01-07"], "start": "09:00", "end": "12:00"}
        event_id = requests.post(f"{old.url}/events", json=poll | {"min_attendees": 1}, headers=ann, timeout=30).json()[
            "id"
        ]

        def put(service, path, **body):
            requests.put(service.url + path, json=body, headers=ann, timeout=30).raise_for_status()

        def open_page(service):
            return browser.get(f"{service.url}/event/{event_id}", headers=dora, timeout=30)

        form = read_form(open_page(old)) | {"free": "2030-01-07.09"}
        saved = browser.post(f"{old.url}/event/{event_id}", form, headers=dora, timeout=30)
        assert saved.history, read_text(saved)
        put(old, f"/events/{event_id}/people/Ben", intervals=[{"date": "2030-01-07", "start": "09:00", "end": "12:00"}])
        put(old, "/bookings/interview", title="Interview", attendees=["dora@example.org"], **SLOT)
        assert "Dora (you)" in read_text(open_page(new))

        put(new, f"/events/{event_id}/slot", **SLOT)
        put(old, f"/events/{event_id}/people/Dora", name="Dora M.")

        with redis.client() as client:
            [key] = client.scan_iter("event:*:" + event_id)
            assert json.loads(client.hget(key, "person:dora m."))["unreserved"]
        assert "Dora M. (you)" in read_text(open_page(new))
