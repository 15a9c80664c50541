"""Dora's calendar stops syncing. Each warning appears, and goes away once she has followed the page's advice."""

from datetime import timedelta

import pytest
import requests
from cryptography.fernet import Fernet
from playwright.sync_api import expect

from tests.support import commands
from tests.support.access import auth_headers
from tests.support.browser import TIMEZONE
from tests.support.browser_drivers import button, field, link, text
from tests.support.caldav_servers import PASSWORD, USERNAME, Radicale
from tests.support.event_page import DAY, at
from tests.support.servers import HOST, System

pytestmark = pytest.mark.extended

DORA = "dora@example.org"
NEW_PASSWORD = "new-secret"
EVERYWHERE = ["Meetings", "My week", "poll", "common", "suggest"]
POLL_NOTE = "Someone’s calendar isn’t fully synced, so they may be busy at these times."


@pytest.fixture(scope="module", params=["open", "token"])
def system(request, browser, tmp_path_factory):
    settings = {"ACCESS": request.param, "WEB_CONCURRENCY": "1", "CALENDAR_KEYS": Fernet.generate_key().decode()}
    settings["CALENDAR_PRIVATE_NETWORKS"] = f"{HOST}/32"
    with System(DATA_DIR=str(tmp_path_factory.mktemp("data")), **settings) as running:
        yield running


@pytest.fixture
def radicale():
    with Radicale() as server:
        server.add_calendar("work")
        start = at(DAY, "09:00")
        times = {"DTSTART": start, "DTEND": start + timedelta(hours=1)}
        server.put("work", "1", *(f"{name};TZID={TIMEZONE}:{time:%Y%m%dT%H%M%S}" for name, time in times.items()))
        yield server


class Dora:
    """A user who has answered a poll with her week."""

    def __init__(self, system, tab):
        self.system, self.tab = system, tab
        self.token = self.run("user_service", "create_token", DORA, "--new-user", "Dora").out.strip()
        hours = {"start": "09:00", "end": "12:00"}
        self.call("PUT", f"/users/{DORA}/availability", intervals=[{"day": f"{DAY:%A}".lower(), **hours}])
        self.poll_id = self.call("POST", "/events", title="Lunch", timezone="UTC", dates=[str(DAY)], **hours)["id"]
        self.call("PUT", f"/events/{self.poll_id}/people/Dora", email=DORA)
        if system.env["ACCESS"] == "token":
            tab.open(f"{system.users}/login")
            tab.fill(field("Token"), self.token)
            tab.click(button("Log in"))
        tab.open(f"{system.users}/week?email={DORA}")

    def call(self, method, path, **body):
        headers = auth_headers(self.token)
        response = requests.request(method, self.system.users + path, json=body, headers=headers, timeout=30)
        assert response.ok, response.text
        return response.json()

    def run(self, *arguments, **env):
        urls = {"USER_SERVICE_URL": self.system.users, "AVAILABILITY_SERVICE_URL": self.system.availability}
        result = commands.run(*arguments, REDIS_URL=self.system.redis_url, **urls, **env)
        assert result.code == 0, result.err
        return result

    def open(self, path):
        self.tab.open(self.system.users + path)

    def submit_calendar(self, kind, values):
        for name, value in values.items():
            self.tab.fill(f"//*[@id='{kind}_{name}']", value)
        self.tab.click(f"//button[@name='add'][@value='{kind}']")
        self.tab.wait_for(text("Up to date."))

    def list_warnings(self):
        found = {}
        for name, path in (("Meetings", "/start"), ("My week", f"/week/{DORA}")):
            self.open(path)
            found[name] = "One of your calendars couldn’t be synced" in self.tab.evaluate("document.body.innerText")
        self.open(f"/event/{self.poll_id}")
        self.tab.wait_for("//*[@id='best']//li")
        found["poll"] = POLL_NOTE in self.tab.evaluate("document.getElementById('best').innerText")
        for service, name in (("availability_service", "common"), ("suggestion_service", "suggest")):
            result = self.run(service, name, DORA, "--start", str(DAY), W2MEET_TOKEN=self.token)
            found[name] = "A calendar of Dora could not be synced lately." in result.err
        return [name for name, is_shown in found.items() if is_shown]


@pytest.fixture
def dora(system, tab):
    dora = Dora(system, tab)
    yield dora
    dora.run("user_service", "delete_user", DORA, "--yes")


def get_form_values(kind, radicale, password):
    if kind == "caldav":
        return {"url": radicale.url, "username": USERNAME, "password": password}
    return {"url": f"{radicale.url.replace('//', f'//{USERNAME}:{password}@')}{radicale.home}work/"}


@pytest.mark.parametrize(("kind", "advice"), [("feed", "enter the new link"), ("caldav", "enter the account again")])
def test_warnings_come_with_a_changed_password_and_go_with_the_new_one(dora, tab, radicale, kind, advice):
    dora.open(f"/week/{DORA}/calendars")
    tab.click(f"//*[@id='add-{kind}']/summary")
    dora.submit_calendar(kind, get_form_values(kind, radicale, PASSWORD))
    assert dora.list_warnings() == []

    radicale.set_password(NEW_PASSWORD)
    dora.open(f"/week/{DORA}/calendars")
    tab.click(button("Sync now"))
    tab.wait_for(text("does not accept this username and password"))
    assert dora.list_warnings() == EVERYWHERE

    dora.open("/start")
    tab.click(link("Check your calendars"))
    tab.click(link(advice))
    dora.submit_calendar(kind, get_form_values(kind, radicale, NEW_PASSWORD))

    assert dora.list_warnings() == []
    assert [item["busy_count"] for item in dora.call("GET", f"/users/{DORA}/calendars")["calendars"]] == [1]


@pytest.mark.parametrize("tab", ["chromium"], indirect=True)
def test_guest_of_a_poll_on_weekdays_is_told_without_a_name(dora, open_page):
    hours = {"weekdays": [f"{DAY:%A}".lower()], "start": "09:00", "end": "12:00"}
    poll_id = dora.call("POST", "/events", title="Choir", timezone="UTC", **hours)["id"]
    dora.call("PUT", f"/events/{poll_id}/people/Dora", email=DORA)
    dora.call("PUT", f"/users/{DORA}/calendars/work", kind="feed", url=f"{dora.system.users}/no-calendar")

    page = open_page(f"{dora.system.users}/event/{poll_id}")

    expect(page.locator("#best > p")).to_have_text(POLL_NOTE)
