"""Dora marks her hours on her laptop, changes them on her phone, and then cannot be booked during the meeting."""

from contextlib import ExitStack
from urllib.parse import urlencode

import pytest
import requests

from tests.support import commands, factories, firefox
from tests.support.access import auth_headers
from tests.support.browser import TIMEZONE
from tests.support.browser_drivers import ChromiumVisitor, SeleniumVisitor, button, field, hour, text
from tests.support.event_page import DAY, Event, at
from tests.support.servers import Service

pytestmark = pytest.mark.extended

SAVED = "//*[@data-state][normalize-space()='Saved']"


@pytest.fixture(params=["chromium", "firefox"])
def open_device(request, browser):
    with ExitStack() as stack:

        def open_device():
            if request.param == "firefox":
                return SeleniumVisitor(stack.enter_context(firefox.open_browser(TIMEZONE)))
            return ChromiumVisitor(stack.enter_context(browser.new_page(timezone_id=TIMEZONE, locale="en-US")))

        yield open_device


def test_hours_follow_her_to_her_phone_and_prevent_a_booking(system, open_device):
    dora = factories.create_user(system.users, "dora", f"{DAY:%A} 09-17".lower(), timezone=TIMEZONE)
    token = commands.run("user_service", "create_token", dora, REDIS_URL=system.redis_url).out.strip()
    event, laptop, phone = Event(system), open_device(), open_device()
    slot = {"start": at(DAY, "10:00").isoformat(), "end": at(DAY, "11:00").isoformat()}
    with Service("user-service", REDIS_URL=system.redis_url, ACCESS="token") as users, ExitStack() as cleanup:
        cleanup.callback(requests.delete, f"{system.users}/users/{dora}", timeout=30)
        for device, time in [(laptop, "9 AM"), (phone, "10 AM")]:
            device.open(f"{users.url}/login")
            device.fill(field("Token"), token)
            device.click(button("Log in"))
            device.open(event.link.replace(system.users, users.url))
            device.click(hour(time))
            device.wait_for(SAVED)
        assert event.hours("Dora") == ["09:00-11:00"]
        laptop.fill(field("Your name"), "Eve")
        laptop.click("//h1")
        laptop.wait_for(text("Under another name, marked hours"))

        event.call("PUT", "/slot", **slot)
        phone.open(f"{users.url}/event/book?{urlencode({'attendees': dora, **slot})}")
        phone.click(button("Book"))

        phone.wait_for("//*[@role='alert'][contains(., 'Dora')]")
        meetings = requests.get(f"{users.url}/users/{dora}/meetings", headers=auth_headers(token), timeout=30).json()
        assert [meeting["title"] for meeting in meetings["results"]] == ["Team lunch"]
