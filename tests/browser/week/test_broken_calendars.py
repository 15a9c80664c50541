"""Dora's calendar stops syncing. Each warning appears, and goes away once she has followed the page's advice."""

from datetime import datetime, timedelta
from string import punctuation
from urllib.parse import quote

import pytest
import requests
from cryptography.fernet import Fernet
from playwright.sync_api import expect

from tests.support.access.tokens import auth_headers
from tests.support.browsers.browser import TIMEZONE
from tests.support.browsers.browser_drivers import button, field, link, text
from tests.support.browsers.event_page import DAY, at
from tests.support.calendars.caldav_servers import PASSWORD, USERNAME, Radicale
from tests.support.system import commands
from tests.support.system.servers import HOST, System

pytestmark = pytest.mark.extended

DORA = "dora@example.org"
NEW_PASSWORD = "new-secret"
EVERYWHERE = ["Meetings", "My week", "poll", "common", "suggest"]
UP_TO_DATE = "//*[@data-calendar='Calendar']//p[contains(., 'Up to date.')]"
POLL_NOTE = "Someone’s calendar isn’t fully synced, which can block free times or hide appointments."


@pytest.fixture(scope="module", params=["open", "token"])
def system(request, browser, tmp_path_factory):
    settings = {"ACCESS": request.param, "WEB_CONCURRENCY": "1", "CALENDAR_KEYS": Fernet.generate_key().decode()}
    settings["CALENDAR_PRIVATE_NETWORKS"] = f"{HOST}/32"
    with System(DATA_DIR=str(tmp_path_factory.mktemp("data")), **settings) as running:
        yield running


def add_calendar(server, name, start):
    server.add_calendar(name)
    times = {"DTSTART": at(DAY, start), "DTEND": at(DAY, start) + timedelta(hours=1)}
    server.put(name, "1", *(f"{key};TZID={TIMEZONE}:{time:%Y%m%dT%H%M%S}" for key, time in times.items()))


@pytest.fixture
def radicale():
    with Radicale() as server:
        add_calendar(server, "work", "09:00")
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
        self.tab.wait_for(UP_TO_DATE)

    def sync_until(self, words):
        self.open(f"/week/{DORA}/calendars")
        self.tab.click(button("Sync now"))
        self.tab.wait_for(f"//li[not(@data-syncing)][contains(normalize-space(), '{words}')]")

    def list_choices(self):
        labels = "[...document.querySelectorAll('#choices label')]"
        choices = self.tab.evaluate(f"{labels}.map(({{ innerText, control }}) => [innerText, control.checked])")
        return {label.strip().removeprefix(f"{USERNAME}/"): is_ticked for label, is_ticked in choices}

    def toggle_and_save(self, *names):
        for name in names:
            self.tab.click(f"//input[@name='counts'][contains(@value, '/{name}/')]")
        self.tab.click(button("Save"))
        self.tab.wait_for(UP_TO_DATE)

    def count_busy_times(self):
        return {item["name"]: item["busy_count"] for item in self.call("GET", f"/users/{DORA}/calendars")["calendars"]}

    def list_warnings(self, command_note="A calendar of Dora could not be synced lately."):
        found = {}
        for name, path in (("Meetings", "/start"), ("My week", f"/week/{DORA}")):
            self.open(path)
            found[name] = "One of your calendars couldn’t be synced" in self.tab.evaluate("document.body.innerText")
        self.open(f"/event/{self.poll_id}")
        self.tab.wait_for("//*[@id='best']//li")
        found["poll"] = POLL_NOTE in self.tab.evaluate("document.getElementById('best').innerText")
        for service, name in (("availability_service", "common"), ("suggestion_service", "suggest")):
            result = self.run(service, name, DORA, "--start", str(DAY), W2MEET_TOKEN=self.token)
            found[name] = command_note in result.err
        return [name for name, is_shown in found.items() if is_shown]


@pytest.fixture
def dora(system, tab):
    dora = Dora(system, tab)
    yield dora
    dora.run("user_service", "delete_user", DORA, "--yes")


def test_warnings_come_with_a_changed_password_of_a_feed_and_go_with_the_new_link(dora, tab, radicale):
    def build_link(password):
        return f"{radicale.url.replace('//', f'//{USERNAME}:{password}@')}{radicale.home}work/"

    dora.open(f"/week/{DORA}/calendars")
    tab.click("//*[@id='add-feed']/summary")
    dora.submit_calendar("feed", {"url": build_link(PASSWORD)})
    assert dora.list_warnings() == []

    radicale.set_password(f"a {punctuation}")
    dora.sync_until("does not accept this username and password")
    assert dora.list_warnings() == EVERYWHERE

    dora.open("/start")
    tab.click(link("Check your calendars"))
    tab.click(link("enter the new link"))
    tab.wait_for("//h2[.='Replace a calendar']")
    encoded = "".join(quote(character, safe="") if character in "%@#/\\?" else character for character in punctuation)
    dora.submit_calendar("feed", {"url": build_link(f"a {encoded}")})

    assert dora.list_warnings() == []
    assert dora.count_busy_times() == {"Calendar": 1}


@pytest.fixture
def account(dora, tab, radicale):
    """She has chosen `work` and `team`, but not `sport`. A pushed calendar comes first in her list."""
    add_calendar(radicale, "team", "10:30")
    add_calendar(radicale, "sport", "13:00")
    dora.call("PUT", f"/users/{DORA}/calendars/App", kind="busy", intervals=[])
    dora.open(f"/week/{DORA}/calendars")
    tab.click("//*[@id='add-caldav']/summary")
    dora.submit_calendar("caldav", {"url": radicale.url, "username": USERNAME, "password": PASSWORD})
    tab.click(link("Choose calendars"))
    dora.toggle_and_save("sport")
    assert dora.count_busy_times() == {"App": 0, "Calendar": 2}


@pytest.mark.usefixtures("account")
def test_new_password_mends_an_account_after_a_typo(dora, tab, radicale):
    radicale.set_password(NEW_PASSWORD)
    dora.sync_until("does not accept this username and password")
    assert dora.list_warnings() == EVERYWHERE

    dora.open("/start")
    tab.click(link("Check your calendars"))
    tab.fill(field("New password"), "new-secert")
    tab.press_enter(field("New password"))
    tab.wait_for(text("does not accept this username and password"))
    assert "Your calendars are saved" not in tab.evaluate("document.body.innerText")
    tab.click(link("Choose calendars"))
    assert dora.list_choices() == {"sport": False, "team": True, "work": True}
    assert tab.read(field("New password")) == ""

    tab.fill(field("New password"), NEW_PASSWORD)
    tab.press_enter(field("New password"))
    tab.wait_for(UP_TO_DATE)
    tab.wait_for(text("Your calendars are saved."))
    assert dora.list_warnings() == []
    assert dora.count_busy_times() == {"App": 0, "Calendar": 2}


@pytest.mark.usefixtures("account")
def test_deleted_calendars_are_reported_until_she_chooses_others(dora, tab, radicale):
    radicale.delete_calendar("team")
    dora.sync_until("team is missing.")
    assert dora.list_warnings("A calendar of Dora is only partly synced.") == EVERYWHERE
    dora.open("/start")
    tab.click(link("Check your calendars"))
    tab.click(link("deselect it or choose another"))
    dora.toggle_and_save("team")
    assert dora.list_warnings("A calendar of Dora") == []

    radicale.delete_calendar("work")
    add_calendar(radicale, "new", "15:00")
    dora.sync_until("shows none of the chosen calendars.")
    tab.click(link("deselect it or choose another"))
    assert dora.list_choices() == {"new": False, "sport": False, "work missing": True}
    dora.toggle_and_save("work", "new")

    assert dora.list_warnings("A calendar of Dora") == []
    [busy] = dora.call("GET", f"/users/{DORA}/busy")["busy"]
    assert datetime.fromisoformat(busy["start"]) == at(DAY, "15:00")


@pytest.mark.parametrize("tab", ["chromium"], indirect=True)
@pytest.mark.usefixtures("account")
def test_refusal_of_a_new_password_is_in_view_on_a_phone(tab):
    tab.page.set_viewport_size({"width": 390, "height": 400})
    tab.click("//summary[.='Change password']")
    tab.fill(field("New password"), "typo")

    tab.press_enter(field("New password"))

    expect(tab.page.get_by_text("does not accept this username and password")).to_be_in_viewport(ratio=1)


@pytest.mark.usefixtures("account")
def test_link_brings_the_choices_into_view(dora, tab):
    for number in range(10):
        dora.call("PUT", f"/users/{DORA}/calendars/App{number}", kind="busy", intervals=[])
    tab.reload()

    tab.click(link("Choose calendars"))

    box = tab.evaluate("document.getElementById('choices').getBoundingClientRect().toJSON()")
    assert 0 <= box["top"] < box["bottom"] <= tab.evaluate("innerHeight")


@pytest.mark.usefixtures("account")
def test_sync_now_shows_its_calendar_and_does_not_claim_a_save(dora, tab):
    for number in range(10):
        dora.call("PUT", f"/users/{DORA}/calendars/App{number}", kind="busy", intervals=[])
    tab.reload()
    tab.wait_for(text("Your calendars are saved."))

    tab.click(button("Sync now"))

    tab.wait_for(UP_TO_DATE)
    assert "Your calendars are saved" not in tab.evaluate("document.body.innerText")
    top = tab.evaluate(
        "document.querySelector('[name=read]').closest('li').querySelector('p').getBoundingClientRect().top"
    )
    assert 0 <= top < tab.evaluate("innerHeight")


@pytest.mark.parametrize("tab", ["chromium"], indirect=True)
def test_guest_of_a_poll_on_weekdays_is_told_without_a_name(dora, open_page):
    hours = {"weekdays": [f"{DAY:%A}".lower()], "start": "09:00", "end": "12:00"}
    poll_id = dora.call("POST", "/events", title="Choir", timezone="UTC", **hours)["id"]
    dora.call("PUT", f"/events/{poll_id}/people/Dora", email=DORA)
    dora.call("PUT", f"/users/{DORA}/calendars/work", kind="feed", url=f"{dora.system.users}/no-calendar")

    page = open_page(f"{dora.system.users}/event/{poll_id}")

    expect(page.locator("#best > p")).to_have_text(POLL_NOTE)
