"""The previous release keeps a poll's former time, and a user whom a reopening has left out."""

import pytest
import requests

from tests.support.pages.page_polls import SLOT, read_text
from tests.support.pages.parsing import read_form
from tests.support.system.commands import run
from tests.support.system.releases import PREVIOUS_RELEASE, OldService, unpack_release
from tests.support.system.servers import Redis, Service

POLL = {"title": "Lunch", "timezone": "UTC", "dates": ["2030-01-07"], "start": "09:00", "end": "12:00"}
LATER = {"start": "2030-01-07T11:00:00Z", "end": "2030-01-07T12:00:00Z"}


def call(method, url, key="", **body):
    headers = {"Authorization": f"Bearer {key}"} if key else {}
    response = requests.request(method, url, json=body or None, headers=headers, timeout=30)
    assert response.ok, response.text
    return response.content and response.json()


@pytest.mark.long
@pytest.mark.extended
def test_both_releases_change_a_poll_that_a_user_has_declined(tmp_path):
    source = unpack_release(PREVIOUS_RELEASE, tmp_path / "source")
    with Redis(tmp_path) as redis, requests.Session() as dora:
        people = "email,name,timezone,intervals\ndora@example.org,Dora,UTC,Mon 9:00-17:00\n"
        run("user_service", "import_users", "-", stdin=people, REDIS_URL=redis.url)
        with (
            OldService(source, "user-service", REDIS_URL=redis.url) as old,
            Service("user-service", REDIS_URL=redis.url) as new,
        ):
            poll = call("POST", f"{new.url}/events", **POLL)
            api, page, key = f"/events/{poll['id']}", f"/event/{poll['id']}", poll["key"]

            def submit(service, path, **fields):
                form = read_form(dora.get(service.url + page, timeout=30))
                response = dora.post(service.url + path, form | fields, timeout=30)
                assert response.history, response.text

            def read_page(service):
                return read_text(dora.get(service.url + page, timeout=30))

            submit(new, page, name="Dora", week="dora@example.org")
            call("PUT", f"{new.url}{api}/slot", key, **SLOT)
            submit(new, f"{page}/people", remove="Dora", sure="remove")
            call("DELETE", f"{new.url}{api}/slot", key)

            assert "The scheduled time was canceled." in read_page(old)
            assert call("PATCH", old.url + api, key, title="Brunch")["people"] == []
            assert "The scheduled time was canceled." in read_page(new)

            call("PUT", f"{new.url}{api}/slot", key, **LATER)
            call("PATCH", old.url + api, key, title="Lunch")
            assert "I can come" in read_page(old)
            assert "I can come" in read_page(new)
            assert "Previously: Mon 7 Jan" in read_page(new)

            submit(old, f"{page}/people", rejoin="Dora")
            assert [person["name"] for person in call("GET", new.url + api)["people"]] == ["Dora"]
