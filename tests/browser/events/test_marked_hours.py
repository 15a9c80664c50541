"""Dora is logged in, and marks her hours in a poll."""

from contextlib import ExitStack
from urllib.parse import urlencode, urljoin
from uuid import uuid4

import pytest
import requests

from tests.support.access.tokens import auth_headers
from tests.support.browsers import firefox
from tests.support.browsers.browser import SWITCH_TAB, TIMEZONE
from tests.support.browsers.browser_drivers import ChromiumVisitor, SeleniumVisitor, button, field, hour, text
from tests.support.browsers.event_page import DAY, Event, at
from tests.support.system import commands
from tests.support.system.servers import Service, eventually
from tests.support.users import factories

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


@pytest.fixture
def dora(system):
    email = factories.create_user(system.users, "dora", f"{DAY:%A} 09-17".lower(), timezone=TIMEZONE)
    yield email
    requests.delete(f"{system.users}/users/{email}", timeout=30)


@pytest.fixture
def token(system, dora):
    return commands.run("user_service", "create_token", dora, REDIS_URL=system.redis_url).out.strip()


@pytest.fixture
def users(system):
    with Service("user-service", REDIS_URL=system.redis_url, ACCESS="token") as service:
        yield service


def build_slot(start, end):
    return {"start": at(DAY, start).isoformat(), "end": at(DAY, end).isoformat()}


def mark_hour(device, url, token, time):
    device.open(urljoin(url, "/login"))
    device.fill(field("Token"), token)
    device.click(button("Log in"))
    device.open(url)
    device.click(hour(time))
    device.wait_for(SAVED)


def test_hours_follow_her_to_her_phone_and_prevent_a_booking(system, users, dora, token, open_device):
    event, laptop, phone = Event(system), open_device(), open_device()
    slot = build_slot("10:00", "11:00")
    for device, time in [(laptop, "9 AM"), (phone, "10 AM")]:
        mark_hour(device, event.link.replace(system.users, users.url), token, time)
    assert event.hours("Dora") == ["09:00-11:00"]
    laptop.fill(field("Your name"), "Eve")
    laptop.click("//h1")
    laptop.wait_for(text("Is Dora now called Eve?"))

    event.call("PUT", "/slot", **slot)
    phone.open(f"{users.url}/event/book?{urlencode({'attendees': dora, **slot})}")
    phone.click(button("Book"))

    phone.wait_for("//*[@role='alert'][contains(., 'Dora')]")
    meetings = requests.get(f"{users.url}/users/{dora}/meetings", headers=auth_headers(token), timeout=30).json()
    assert [meeting["title"] for meeting in meetings["results"]] == ["Team lunch"]


def test_open_page_follows_her_reservations(system, users, dora, token, open_device):
    event, laptop = Event(system), open_device()
    booking, slot = f"{system.users}/bookings/{uuid4()}", build_slot("09:00", "10:00")
    mark_hour(laptop, event.link.replace(system.users, users.url), token, "9 AM")
    requests.put(booking, json={"title": "Interview", "attendees": [dora], **slot}, timeout=30).raise_for_status()

    def wait_for_notice(words):
        script = "document.querySelector('#reservations, #left-out')?.textContent ?? 'none'"
        laptop.evaluate(SWITCH_TAB)
        eventually(lambda: words in laptop.evaluate(script), f"the notice: {words}")

    event.call("PUT", "/slot", **slot, if_free=False)
    wait_for_notice("overlaps another")
    requests.delete(booking, timeout=30).raise_for_status()  # the poll keeps its ETag
    wait_for_notice("none")
    event.call("PUT", "/slot", **build_slot("10:00", "11:00"), if_free=False)
    wait_for_notice("without you")
    laptop.click(button("I can come"))
    laptop.wait_for("//a[normalize-space()='Add to my calendar']")
    assert event.hours("Dora") == ["09:00-11:00"]


def test_organizer_renames_her_answer_and_gets_no_grid(system, users, dora, token, open_device):
    event, laptop, organizer = Event(system), open_device(), open_device()
    url = event.link.replace(system.users, users.url)
    mark_hour(laptop, url, token, "9 AM")
    organizer.open(f"{url}#{event.key}")
    organizer.wait_for("//*[@id='edit-poll']")
    organizer.open(f"{url}?person=Dora")
    organizer.wait_for("//p[contains(., 'Only Dora can change these hours')]")

    organizer.fill(field("Name"), "Dora M.")
    organizer.click(button("Rename"))

    organizer.wait_for("//p[contains(., 'Only Dora M. can change these hours')]")
    assert event.hours("Dora M.") == ["09:00-10:00"]
