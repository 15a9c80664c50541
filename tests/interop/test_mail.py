"""Invitations go through a real mail server, and are opened by real calendars."""

import random
import signal
import time
from collections import defaultdict
from collections.abc import Callable, Iterator
from functools import partial
from pathlib import Path
from threading import Event as Flag
from typing import Any

import pytest
import requests
from icalendar import Calendar

from tests.support.api.threads import run_in_threads
from tests.support.calendars.series_readers import READERS
from tests.support.mail.mail_programs import (
    Exim,
    open_with_evolution,
    open_with_khal,
    read_invitation,
)
from tests.support.system.commands import command
from tests.support.system.servers import Redis, Server, Service, eventually
from tests.support.users.factories import ALWAYS, create_user, email

pytestmark = pytest.mark.outside

CLIENTS, BOOKINGS, ROUNDS = 10, 12, 4
EMAILS = [email(name) for name in ("ann", "ben", "cyd", "dee", "eva")]  # only Ann is a user
SENT_SECONDS = 600  # the lease of a killed process, and the pause after several failed attempts


class Worker(Server):
    """The worker, which sends emails."""

    def ready(self) -> bool:
        return True


class Office(Service):
    """A user-service with bookings, and a mail server."""

    def __init__(self, redis: Redis, exim: Exim) -> None:
        self.exim = exim
        self.settings = {"REDIS_URL": redis.url, **exim.settings}
        super().__init__("user-service", **self.settings)

    def book(self, name: str, hour: int, *invite: str, **extra: Any) -> None:
        times = {"start": f"2030-01-07T{hour:02}:00:00Z", "end": f"2030-01-07T{hour + 1:02}:00:00Z"}
        body = {"title": name, "attendees": [EMAILS[0]], "invite": invite, "if_free": False, **times, **extra}
        requests.put(f"{self.url}/bookings/{name}", json=body, timeout=60).raise_for_status()

    def wait_for_email(self) -> None:
        """Wait until the metric reports no pending notifications."""
        eventually(
            lambda: "\nw2meet_mail_waiting 0.0\n" in requests.get(f"{self.url}/metrics", timeout=60).text,
            "the last mail",
            SENT_SECONDS,
            0.5,
        )


@pytest.fixture
def office(tmp_path: Path, program: Callable[[str], str]) -> Iterator[Office]:
    with (
        Redis(tmp_path) as redis,
        Exim(program("exim")) as exim,
        Office(redis, exim) as office,
    ):
        create_user(office.url, "ann", *ALWAYS, timezone="Europe/Berlin")
        yield office


def test_calendars_add_move_and_cancel_a_meeting(office: Office, tmp_path: Path, program: Callable[[str], str]) -> None:
    with Worker(command("user_service", "run_worker"), office.settings):
        for hour in (9, 11):
            office.book("Interview", hour, EMAILS[0])
            office.wait_for_email()
        requests.delete(f"{office.url}/bookings/Interview", timeout=60).raise_for_status()
        eventually(lambda: len(office.exim.mails) == 3, "three mails")
    files = [read_invitation(mail) for mail in office.exim.mails]

    if program("khal"):
        shown = open_with_khal(tmp_path / "khal", files)
        assert [text.splitlines()[1:] for text in shown] == [
            ["2030-01-07 10:00 Interview"],
            ["2030-01-07 12:00 Interview"],
            ["2030-01-07 12:00 CANCELLED Interview"],
        ]
    program("/usr/libexec/evolution-calendar-factory")
    one, two, three = open_with_evolution(tmp_path / "evolution", [files[:1], files[:2], files])
    assert ("DTSTART:20300107T090000Z" in one[0], "DTSTART:20300107T110000Z" in two[0]) == (True, True)
    assert (len(one), len(two), len(three)) == (1, 1, 0)


def test_calendars_know_each_date_of_a_series(office: Office, tmp_path: Path) -> None:
    """DST begins in March. Everyone meets at ten, local time. Email is sent through the other port."""
    office.settings["MAIL_URL"] = f"smtps{office.settings['MAIL_URL'][4:]}".replace(
        str(office.exim.port), str(office.exim.tls_port)
    )
    weekly = {"timezone": "Europe/Berlin", "repeat": "weekly", "until": "2030-04-08", "skipped": ["2030-01-14"]}
    with Worker(command("user_service", "run_worker"), office.settings):
        office.book("Seminar", 9, EMAILS[1], **weekly)
        eventually(lambda: office.exim.mails, "a mail")
    [mail] = office.exim.mails
    text = mail.get_body(("plain",)).get_content()

    for read in READERS:
        utc_starts = [time.strftime("%m-%d %H", time.gmtime(start)) for start in read(read_invitation(mail))]
        assert (len(utc_starts), utc_starts[:2], utc_starts[-1]) == (13, ["01-07 09", "01-21 09"], "04-08 08")
    assert "Mon 7 Jan, 10:00 to 11:00, then every week until Mon 8 Apr (Europe/Berlin)" in text
    assert "No meeting on Mon 14 Jan" in text


def test_password_is_not_sent_to_a_server_with_a_foreign_certificate(office: Office) -> None:
    del office.settings["REQUESTS_CA_BUNDLE"]
    with Worker(command("user_service", "run_worker"), office.settings) as reader:
        office.book("Interview", 9, EMAILS[0])
        eventually(lambda: "mail failed: [SSL: CERTIFICATE_VERIFY_FAILED]" in reader.log, "the reason")
    assert office.exim.mails == []


def find_sequence(invitation: str) -> int:
    [event] = Calendar.from_ical(invitation).walk("VEVENT")
    return int(event["SEQUENCE"])


def test_everyone_has_the_right_entries_although_senders_die_and_the_mail_server_is_down(
    office: Office, tmp_path: Path, program: Callable[[str], str]
) -> None:
    program("/usr/libexec/evolution-calendar-factory")
    over, titles = Flag(), [f"Meeting{number}" for number in range(BOOKINGS)]

    def use(number: int) -> None:
        rng = random.Random(number)
        while not over.is_set():
            title = rng.choice(titles)
            if rng.random() < 0.2:
                requests.delete(f"{office.url}/bookings/{title}", timeout=60)
            else:
                office.book(title, rng.randrange(3), *rng.sample(EMAILS, 3), place=rng.choice(["A", "B"]))
            time.sleep(rng.random())

    readers = [Worker(command("user_service", "run_worker"), office.settings) for _ in range(2)]
    rng, kills = random.Random(1), 0
    with readers[0], readers[1]:
        with run_in_threads([partial(use, number) for number in range(CLIENTS)], over):
            for _ in range(ROUNDS):
                for reader in readers:
                    time.sleep(2 + 3 * rng.random())
                    reader.stop(signal.SIGKILL)
                    reader.start()
                    kills += 1
                office.exim.stop(signal.SIGKILL)
                time.sleep(3)
                office.exim.start().wait_until_ready()
                kills += len(readers)  # each may have been sending an email
        office.wait_for_email()
        eventually(lambda: not [*Path(office.exim.folder, "spool/input").glob("*-H")], "delivery", SENT_SECONDS)
        log = "".join(reader.log for reader in readers) + office.log
    mails = office.exim.mails
    # Exim itself may deliver an email twice after it died. Then both have the same Received header.
    copies = len({mail["Received"] for mail in mails}) - len({mail["Message-ID"] for mail in mails})
    received = defaultdict(list)
    for mail in mails:
        assert {email for email in EMAILS if email in mail.as_string() + read_invitation(mail)} == {mail["To"]}
        received[str(mail["To"])].append(read_invitation(mail))
    # Exim may deliver what waited in any order. Mail programs skip an outdated invitation (RFC 5546, section 2.1.5).
    files = [sorted(received[email], key=find_sequence) for email in EMAILS]
    calendars = open_with_evolution(tmp_path / "evolution", files)

    expected = defaultdict(set)
    for title in titles:
        body = requests.get(f"{office.url}/bookings/{title}", timeout=60).json()
        for address in body.get("invite", []):
            expected[address].add((title, body["start"], body["place"]))
    for address, entries in zip(EMAILS, calendars, strict=True):
        events = [Calendar.from_ical(entry) for entry in entries]
        shown = [(str(e["SUMMARY"]), f"{e['DTSTART'].dt:%Y-%m-%dT%H:%M:%SZ}", str(e["LOCATION"])) for e in events]
        assert sorted(shown) == sorted(expected[address])
    assert copies <= kills, "a mail may only come twice if its sender or the server died"
    assert not [email for email in EMAILS if email in log]
