"""Confirmations and emails say what will happen, in the language of their reader."""

import json
import re
from urllib.parse import urlencode

import pytest
import requests
from cryptography.fernet import Fernet
from playwright.sync_api import expect

from tests.support.browsers.browser import TIMEZONE, weekly_interval
from tests.support.browsers.event_page import Event
from tests.support.mail.mail_server import MailServer
from tests.support.system import commands
from tests.support.system.servers import System, eventually

pytestmark = pytest.mark.extended

NAMES = ("ann", "bob", "cyd")
ANN, BOB, CYD = (f"{name}@example.org" for name in NAMES)


@pytest.fixture(scope="module")
def mail_server():
    with MailServer() as server:
        yield server


@pytest.fixture(scope="module")
def office(browser, mail_server, tmp_path_factory):
    """A system with logins and email, and three users who are free on Mondays."""
    env = {
        "ACCESS": "token",
        "CALENDAR_KEYS": Fernet.generate_key().decode(),
        "DATA_DIR": str(tmp_path_factory.mktemp("data")),
        "MAIL_FROM": "meet@example.org",
        "MAIL_URL": mail_server.url,
        "WEB_CONCURRENCY": "1",
    }
    with System(**env) as running:
        week = {"intervals": [weekly_interval("monday", "09:00", "17:00")]}
        users = [
            {"email": f"{name}@example.org", "name": name.title(), "timezone": TIMEZONE, "availability": week}
            for name in NAMES
        ]
        lines = "\n".join(map(json.dumps, users))
        assert commands.run("user_service", "import_users", "-", stdin=lines, REDIS_URL=running.redis_url).code == 0
        yield running


@pytest.fixture
def log_in(office, browser):
    contexts = []

    def log_in(address, locale):
        token = commands.run("user_service", "create_token", address, REDIS_URL=office.redis_url).out.strip()
        contexts.append(browser.new_context(locale=locale, timezone_id=TIMEZONE))
        page = contexts[-1].new_page()
        page.goto(f"{office.users}/login?next=/start")
        page.locator("[name=token]").fill(token)
        page.locator("[name=token]").press("Enter")
        page.wait_for_url(f"{office.users}/start")
        return page

    yield log_in
    for context in contexts:
        context.close()


def book(office, page, day):
    """Book a meeting of all three, and return its URL."""
    slot = {"start": f"{day}T10:00:00", "end": f"{day}T11:00:00", "timezone": TIMEZONE}
    page.goto(f"{office.users}/event/book?{urlencode({'attendees': [ANN, BOB, CYD], **slot}, doseq=True)}")
    page.locator("[name=title]").fill("Budget")
    page.locator("[name=title]").press("Enter")
    page.wait_for_url(lambda url: "/book" not in url)
    return page.url.partition("?")[0]


def receive_all(mail_server):
    eventually(lambda: len(mail_server.mails) == len(NAMES), "an email for everyone")
    return {mail["To"].addresses[0].addr_spec: mail for mail in mail_server.take()}


def test_email_has_the_language_of_its_readers_last_login(office, mail_server, log_in):
    log_in(BOB, "en-GB")
    log_in(CYD, "es-ES")
    log_in(CYD, "fr-FR")

    book(office, log_in(ANN, "de-DE"), "2030-01-07")

    languages = {
        address: re.search(r'<html lang="([\w-]+)"', mail.get_body(("html",)).get_content())[1]
        for address, mail in receive_all(mail_server).items()
    }
    assert languages == {ANN: "de", BOB: "en-GB", CYD: "fr"}


def test_reschedule_names_an_attendee_who_has_unsubscribed(office, mail_server, log_in):
    page = log_in(ANN, "en-GB")
    url = book(office, page, "2030-01-14")
    unsubscribe_url = receive_all(mail_server)[BOB]["List-Unsubscribe"].strip("<> ")
    requests.post(unsubscribe_url, data={"List-Unsubscribe": "One-Click"}, timeout=30).raise_for_status()

    page.goto(f"{url}/reschedule?start=2030-01-14T13:00:00Z&end=2030-01-14T14:00:00Z")

    expect(page.locator("main")).to_contain_text("Bob has unsubscribed, and won’t get an email.")
    expect(page.locator("main")).to_contain_text("The others get the new time by email.")


def test_each_confirmation_of_a_series_lists_its_skipped_weeks(system, open_page):
    poll = Event(system, dates=None, weekdays=["tuesday", "wednesday"])
    poll.answer("Dora", "09:00", "17:00", "tuesday")
    series = {"repeat": "weekly", "until": "2030-01-31", "skipped": ["2030-01-15"]}
    poll.call("PUT", "/slot", start="2030-01-08T09:00:00Z", end="2030-01-08T10:00:00Z", **series)
    page = open_page(poll.organizer_link, timezone_id=TIMEZONE)
    page.get_by_role("link", name="Choose another time").click()
    page.get_by_label("Until").fill("2030-01-31")
    page.get_by_text("Schedule another time").click()
    page.locator("#id_begin").fill("2030-01-09T10:00")

    for button, heading in (("Schedule this time", "Reschedule this meeting?"), ("Change it", "Not everyone can come")):
        page.get_by_role("button", name=button).click()
        expect(page.get_by_role("heading", name=heading)).to_be_visible()
        expect(page.get_by_text("No meeting on Wed 16 Jan")).to_be_visible()


def test_poll_with_marked_dates_cannot_switch_to_weekdays(system, open_page):
    poll = Event(system)
    poll.answer("Dora", "09:00", "12:00")
    page = open_page(poll.organizer_link, timezone_id=TIMEZONE)
    page.get_by_role("link", name="Edit poll").click()
    page.get_by_role("radio", name="Days of the week").check()
    page.locator(".of-weekdays input").first.check()

    page.get_by_role("button", name="Save").click()

    expect(page.get_by_text("To ask about days of the week, create a new poll.")).to_be_visible()
    assert poll.call("GET")["dates"]
