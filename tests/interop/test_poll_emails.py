"""What a poll's guest receives through a real mail server, after subscribing under the organizer's login."""

import re

import pytest
import requests

from tests.support.access.tokens import ANN, auth_headers
from tests.support.mail.mail_programs import Exim
from tests.support.pages.parsing import read_form
from tests.support.system.commands import run
from tests.support.system.servers import HOST, System, eventually

pytestmark = pytest.mark.outside

BEN = "ben@example.org"
SLOT = {"start": "2030-01-07T09:00:00Z", "end": "2030-01-07T10:00:00Z"}


class SharedLaptop:
    """Ann is logged in, and organizes a poll. She has subscribed to it, and then Ben, with his key."""

    def __init__(self, system, exim, session):
        self.exim, self.session, self.read_counts = exim, session, {ANN: 0, BEN: 0}
        token = run("user_service", "create_token", ANN, "--new-user", "Ann", REDIS_URL=system.redis_url).out.strip()
        session.headers.update(auth_headers(token))
        lunch = {"title": "Lunch", "timezone": "UTC", "dates": ["2030-01-07"], "start": "09:00", "end": "12:00"}
        poll = session.post(f"{system.users}/events", json=lunch).json()
        self.api, self.link = f"{system.users}/events/{poll['id']}", poll["url"]
        self.keys = {name: self.answer(name) for name in ("Ben", "Cleo")}
        self.subscribe(ANN)
        self.submit("/key", key=self.keys["Ben"])
        self.subscribe(BEN)

    def answer(self, name):
        return requests.put(f"{self.api}/people/{name}", json={"intervals": []}, timeout=30).json()["key"]

    def submit(self, path, **fields):
        self.session.post(self.link + path, read_form(self.session.get(self.link)) | fields).raise_for_status()

    def subscribe(self, address):
        self.submit("/mail", email=address)
        requests.post(re.search(r"http\S+", self.read_next_email(address))[0], timeout=30).raise_for_status()

    def read_next_email(self, address):
        def list_unread():
            return [mail for mail in self.exim.mails if mail["To"] == address][self.read_counts[address] :]

        eventually(list_unread, f"an email to {address}", 90)
        text = list_unread()[0].get_body(("plain",)).get_content()
        self.read_counts[address] += 1
        return text


@pytest.fixture
def laptop(tmp_path, program):
    with (
        Exim(program("exim")) as exim,
        System(DATA_DIR=str(tmp_path), ACCESS="token", WEB_CONCURRENCY="1", **exim.settings) as system,
        requests.Session() as session,
    ):
        laptop = SharedLaptop(system, exim, session)
        session.put(f"{laptop.api}/slot", json=SLOT).raise_for_status()
        yield laptop


def test_guest_can_decline_hears_of_no_other_decline_and_is_uninvited(laptop):
    assert "Your meeting is scheduled." in laptop.read_next_email(ANN)
    assert "View meeting / Decline" in laptop.read_next_email(BEN)

    requests.delete(f"{laptop.api}/people/Cleo", headers=auth_headers(laptop.keys["Cleo"]), timeout=30)
    assert "Cleo" in laptop.read_next_email(ANN)
    laptop.session.delete(f"{laptop.api}/people/Ben")

    assert laptop.read_next_email(BEN).startswith("You are no longer invited to this meeting.")


@pytest.mark.parametrize(("path", "goes_on"), [("/slot", True), ("", False)], ids=["reopened", "deleted"])
def test_cancellation_links_to_a_poll_that_goes_on(laptop, path, goes_on):
    laptop.read_next_email(BEN)

    laptop.session.delete(laptop.api + path).raise_for_status()

    lines = laptop.read_next_email(BEN).splitlines()
    assert lines[0] == "This meeting was canceled."
    assert ("No new time has been chosen yet." in lines) == goes_on
    assert (f"View poll: {laptop.link.replace(HOST, 'localhost')}" in lines) == goes_on
