"""Event emails, from the subscription form to the unsubscribe link."""

import re
from pathlib import Path

import pytest
import requests
from cryptography.fernet import Fernet
from playwright.sync_api import Browser, Locator, expect

from tests.support.browsers.accessibility import assert_accessible
from tests.support.browsers.browser import PHONE, SWITCH_TAB
from tests.support.browsers.event_page import Event
from tests.support.mail.mail_server import MailServer
from tests.support.meetings.events import ALWAYS
from tests.support.system.servers import System, eventually

pytestmark = pytest.mark.extended


def test_participants_subscribe_to_emails_and_unsubscribe(browser: Browser, tmp_path: Path) -> None:
    keys = Fernet.generate_key().decode()
    with (
        MailServer() as server,
        System(DATA_DIR=str(tmp_path), MAIL_URL=server.url, MAIL_FROM="meet@example.org", CALENDAR_KEYS=keys) as system,
    ):

        def read_link() -> str:
            eventually(lambda: server.mails, "a mail")
            [mail] = server.take()
            [link] = re.findall(r"http\S+/mail\S+", mail.get_body(("plain",)).get_content())
            return str(link)

        event = Event(system)
        page = browser.new_page(**PHONE, locale="en-GB")
        page.goto(event.organizer_link)
        page.get_by_text("Email me about this poll").click()
        assert_accessible(page)
        page.get_by_label("Your email").fill("ann@example.org")
        page.get_by_role("button", name="Email me").click()
        expect(page.get_by_role("heading", name="Check your inbox")).to_be_visible()
        assert_accessible(page)
        read_link()  # she deletes this email by mistake, and asks again
        page.get_by_role("link", name="Continue").click()
        page.get_by_text("Email me about this poll").click()
        page.get_by_label("Your email").fill("ann@example")
        page.get_by_role("button", name="Email me").click()
        expect(page.get_by_role("alert")).to_have_text("Enter a valid email address.")
        expect(page.get_by_role("textbox")).to_have_value("ann@example")
        page.get_by_role("textbox").fill("ann@example.org")
        page.get_by_role("button", name="Email me").click()
        expect(page.get_by_role("heading", name="Check your inbox")).to_be_visible()

        page.goto(read_link())
        assert_accessible(page)
        page.get_by_role("button", name="Yes, email me").click()
        expect(page.get_by_role("heading", name="We’ll keep you posted")).to_be_visible()

        event.schedule("10:00", "11:00")
        page.goto(read_link())
        assert_accessible(page)
        page.get_by_role("button", name="Unsubscribe").click()
        expect(page.get_by_role("heading", name="You are unsubscribed")).to_be_visible()
        page.get_by_role("link", name="Continue").click()
        expect(page.get_by_role("heading", name="Team lunch")).to_be_visible()
        page.close()


def test_open_page_of_the_organizer_learns_of_a_rejected_invitation(browser: Browser, tmp_path: Path) -> None:
    keys = Fernet.generate_key().decode()
    with (
        MailServer() as server,
        System(DATA_DIR=str(tmp_path), MAIL_URL=server.url, MAIL_FROM="meet@example.org", CALENDAR_KEYS=keys) as system,
    ):
        server.replies["RCPT"] = "550 5.1.1 no such user"
        ben = {"email": "ben@example.org", "name": "Ben", "availability": ALWAYS}
        assert requests.post(f"{system.users}/users", json=ben, timeout=30).ok
        event = Event(system)
        event.call("PUT", "/people/Ben", email=ben["email"])
        page = browser.new_page(**PHONE, locale="en-GB")
        page.goto(event.organizer_link)
        expect(page.get_by_role("link", name="Edit poll")).to_be_visible()
        label, tell = page.get_by_text("Email not delivered"), page.get_by_role("button", name="Tell everyone")

        def is_shown(locator: Locator) -> bool:
            page.evaluate(SWITCH_TAB)
            return locator.is_visible()

        event.schedule("10:00", "11:00")
        eventually(lambda: is_shown(page.locator(".agreed")), "the scheduled time")
        eventually(lambda: is_shown(label), "the rejection", seconds=60)

        expect(tell).to_be_visible()
        assert_accessible(page)
        page.close()
