"""Three colleagues with logins book, decline, reschedule, find again and cancel meetings, on their phones."""

import json
import re
from collections.abc import Callable, Iterator
from email.message import EmailMessage
from pathlib import Path
from typing import NamedTuple

import pytest
from cryptography.fernet import Fernet
from icalendar import Calendar
from playwright.sync_api import Browser, Page, expect

from tests.support.browsers.accessibility import assert_accessible
from tests.support.browsers.browser import PHONE, TIMEZONE, OpenPage, weekly_interval
from tests.support.browsers.event_page import schedule_button
from tests.support.mail.mail_server import MailServer
from tests.support.system import commands
from tests.support.system.servers import System, eventually
from tests.support.users.factories import email

ANN, BOB, CYD = (email(name) for name in ("ann", "bob", "cyd"))
EVERYONE = (ANN, BOB, CYD)
SINGLE, SERIES = "Budget review", "Team sync"
TITLES = (SINGLE, SERIES)
FIRST_SCREEN = PHONE | {"viewport": {"width": 390, "height": 664}}
# These dates are in the future, and have no change of clocks between them.
SEARCH_WINDOW = "start=2030-01-07&end=2030-02-02"

LogIn = Callable[[str], Page]


class Delivery(NamedTuple):
    """Identifies an email: who got it, and about which meeting."""

    recipient: str
    title: str


@pytest.fixture
def mail_server() -> Iterator[MailServer]:
    with MailServer() as server:
        yield server


@pytest.fixture
def system(browser: Browser, mail_server: MailServer, tmp_path: Path) -> Iterator[System]:
    """The system with logins and email, and three users who are free on Monday and Tuesday mornings."""
    env = {
        "ACCESS": "token",
        "CALENDAR_KEYS": Fernet.generate_key().decode(),
        "MAIL_FROM": "meet@example.org",
        "MAIL_URL": mail_server.url,
        "WEB_CONCURRENCY": "1",
    }
    with System(DATA_DIR=str(tmp_path), **env) as running:
        # Links in emails lead to localhost.
        running.urls = {name: url.replace("127.0.0.1", "localhost") for name, url in running.urls.items()}
        running.users, running.availability, running.suggestions = running.urls.values()
        availability = {"intervals": [weekly_interval(day, "09:00", "13:00") for day in ("monday", "tuesday")]}
        users = [
            {"email": address, "name": address[:3].title(), "timezone": TIMEZONE, "availability": availability}
            for address in EVERYONE
        ]
        lines = "".join(f"{json.dumps(user)}\n" for user in users)
        imported = commands.run("user_service", "import_users", "-", stdin=lines, REDIS_URL=running.redis_url)
        assert imported.code == 0, imported.err
        yield running


@pytest.fixture
def log_in(system: System, open_page: OpenPage) -> LogIn:
    """Return a function that logs a user in on a new phone, which then shows the start page."""
    tokens: dict[str, str] = {}

    def log_in(address: str) -> Page:
        if address not in tokens:
            tokens[address] = commands.run("user_service", "create_token", address, REDIS_URL=system.redis_url).out
        page = open_page(f"{system.users}/login?next=/start", timezone_id=TIMEZONE, **FIRST_SCREEN)
        page.get_by_label("Token").fill(tokens[address].strip())
        page.get_by_role("button", name="Log in", exact=True).tap()
        page.wait_for_url(f"{system.users}/start")
        return page

    return log_in


def receive(mail_server: MailServer, *recipients: str) -> dict[Delivery, EmailMessage]:
    """Assert that each recipient gets exactly one email about each meeting, and nobody else gets any.

    A duplicate that arrives later fails the next call.
    """
    expected = sorted(Delivery(recipient, title) for recipient in recipients for title in TITLES)
    eventually(lambda: len(mail_server.mails) >= len(expected), f"{len(expected)} emails")
    messages = mail_server.take()
    deliveries = [Delivery(message["To"].addresses[0].addr_spec, get_title(message)) for message in messages]
    assert sorted(deliveries) == expected, [f"{message['To']}: {get_text(message)}" for message in messages]
    return dict(zip(deliveries, messages, strict=True))


def get_title(message: EmailMessage) -> str:
    """Return the title in a subject such as `Bob declined: Roadmap, Tue 29 Dec`."""
    return str(message["Subject"]).rpartition(": ")[2].partition(", ")[0]


def get_text(message: EmailMessage) -> str:
    body = message.get_body(("plain",))
    assert body is not None
    return str(body.get_content())


def get_link(message: EmailMessage) -> str:
    return str(re.findall(r"http\S+/mail\S+", get_text(message))[0])


def get_method_and_start(message: EmailMessage) -> tuple[str, str]:
    """Return what the email tells a calendar: its METHOD, and the start of the first meeting."""
    part = next(part for part in message.walk() if part.get_content_type() == "text/calendar")
    calendar = Calendar.from_ical(part.get_content())
    return str(calendar["METHOD"]), calendar.walk("VEVENT")[0].decoded("DTSTART").isoformat()


def book(page: Page, title: str) -> str:
    """Book the best time for the search in the form of *Find a time*, and return the URL of the meeting."""
    page.locator("main").get_by_role("button", name="Find a time").tap()
    page.get_by_role("link", name="Book").first.tap()
    page.get_by_label("Title").fill(title)
    page.get_by_role("button", name="Book").tap()
    expect(page.get_by_role("heading", name=title)).to_be_visible()
    return page.url


def expect_attendees(page: Page, *rows: str) -> None:
    expect(page.locator("#people li .person")).to_have_text(list(rows))


def book_meetings(ann: Page, find_url: str) -> dict[str, str]:
    """Book both meetings, and return their URLs by title. For the second, the page suggests the people of the first."""
    ann.goto(find_url)
    ann.get_by_role("textbox", name="Who must come?").fill("\n".join(EVERYONE))
    urls = {SINGLE: book(ann, SINGLE)}

    ann.goto(find_url)
    expect(ann.locator("#contacts button")).to_have_text(["Bob", "Cyd"])
    for name in ("Bob", "Cyd"):
        ann.get_by_role("button", name=f"Add {name}").tap()
    expect(ann.locator("#contacts")).to_be_hidden()
    ann.get_by_label("How often?").select_option("weekly")
    urls[SERIES] = book(ann, SERIES)
    return urls


def reschedule_in_three_taps(page: Page, url: str) -> str:
    """Move a meeting to the best free time, and return its first date and time as the page shows them."""
    page.goto(url)
    old_time = page.locator(".agreed .time").inner_text()
    page.get_by_role("link", name="Reschedule").tap()
    page.get_by_role("link", name="Move here").first.tap()
    page.get_by_role("button", name="Reschedule").tap()
    page.wait_for_url(url)
    new_time = page.locator(".agreed .time").inner_text()
    assert new_time != old_time
    return " ".join(new_time.split()).partition(" then")[0]


def cancel_from_start_page(page: Page, title: str) -> None:
    start_url = page.url
    page.get_by_role("link", name=title).tap()
    kind = "series" if title == SERIES else "meeting"
    page.get_by_role("button", name=f"Cancel {kind}").tap()
    expect(page.get_by_role("link", name=f"Keep {kind}")).to_be_visible()
    page.get_by_role("button", name=f"Cancel {kind}").tap()
    expect(page.get_by_role("heading", name=f"This {kind} was canceled")).to_be_visible()
    page.get_by_role("navigation").get_by_role("link", name="Meetings").tap()
    page.wait_for_url(start_url)


def test_colleagues_book_decline_reschedule_find_and_cancel(
    system: System, mail_server: MailServer, log_in: LogIn, open_page: OpenPage
) -> None:
    """A single meeting and a series take each step together, because each step waits for the emails' debounce."""
    ann = log_in(ANN)

    urls = book_meetings(ann, f"{system.suggestions}/find?{SEARCH_WINDOW}")
    expect_attendees(ann, "Ann (you) Organizer", "Bob Invited", "Cyd Invited")
    expect(ann.locator("#links summary:visible")).to_have_count(0)
    expect(ann.get_by_role("button", name="Tell everyone")).to_have_count(0)

    invitations = receive(mail_server, *EVERYONE)
    for title in TITLES:
        invitation = invitations[Delivery(BOB, title)]
        assert get_method_and_start(invitation)[0] == "REQUEST"
        assert ANN in invitation["Reply-To"]

    # Bob declines the single meeting and the last date of the series, through his emails and without a login.
    bob = open_page(get_link(invitations[Delivery(BOB, SINGLE)]), timezone_id=TIMEZONE, **FIRST_SCREEN)
    bob.get_by_role("button", name="Decline").tap()
    expect(bob.get_by_role("button", name="I can come after all")).to_be_visible()
    bob.goto(get_link(invitations[Delivery(BOB, SERIES)]))
    bob.locator("li", has_text=re.compile("2[89] Jan")).get_by_role("button").tap()

    declines = receive(mail_server, ANN, BOB)
    assert get_method_and_start(declines[Delivery(BOB, SINGLE)])[0] == "CANCEL"
    assert all("Bob" in get_text(declines[Delivery(ANN, title)]) for title in TITLES)
    ann.goto(urls[SINGLE])
    expect_attendees(ann, "Ann (you) Organizer", "Cyd Invited", "Bob Declined")
    ann.goto(urls[SERIES])
    expect(ann.locator("#people li").nth(1)).to_contain_text(re.compile("Bob Not attending .* 2[89] Jan"))

    # Ann moves each meeting to a free time in three taps. That invites Bob again.
    new_times = {}
    for title, url in urls.items():
        new_times[title] = reschedule_in_three_taps(ann, url)
        expect(ann.locator("#people li bdi")).to_have_text(["Ann", "Bob", "Cyd"])

    updates = receive(mail_server, *EVERYONE)
    for title in TITLES:
        [(method, start)] = {get_method_and_start(updates[Delivery(address, title)]) for address in EVERYONE}
        assert method == "REQUEST"
        assert start != get_method_and_start(invitations[Delivery(ANN, title)])[1]

    # Everyone finds both meetings on a device that has never opened them, and Ann cancels them there.
    devices = {address: log_in(address) for address in EVERYONE}
    for device in devices.values():
        for title in TITLES:
            expect(device.locator("#upcoming").get_by_role("link", name=title)).to_contain_text(new_times[title])
    for title in TITLES:
        cancel_from_start_page(devices[ANN], title)

    cancellations = receive(mail_server, *EVERYONE)
    assert {get_method_and_start(message)[0] for message in cancellations.values()} == {"CANCEL"}
    devices[CYD].reload()
    expect(devices[CYD].locator("#upcoming")).to_have_count(0)
    assert "This series was canceled" in devices[CYD].request.get(urls[SERIES]).text()
    assert mail_server.take() == []


@pytest.mark.extended
def test_organizer_moves_one_date_in_three_taps(system: System, mail_server: MailServer, log_in: LogIn) -> None:
    ann = log_in(ANN)
    ann.goto(f"{system.suggestions}/find?{SEARCH_WINDOW}&repeat=weekly")
    ann.get_by_role("textbox", name="Who must come?").fill(f"{BOB}, {CYD}")  # the page adds Ann
    series_url = book(ann, SERIES)
    expect(ann.locator(".notice[role=status]")).to_have_text("Booked. The invitations will be sent by email.")

    ann.get_by_role("link", name="Move: Mon 14 Jan").tap()
    expect(ann.locator(".summary")).to_have_text(f"{SERIES} Currently: Mon 14 Jan, 09:00 to 10:00")
    ann.get_by_role("link", name="Move here: Tue 15 Jan").tap()
    ann.get_by_role("button", name="Move this date").tap()

    expect(ann.locator(".notice[role=status]")).to_contain_text("Moved.")
    expect(ann).to_have_url(f"{series_url}?date=2030-01-14#date-2030-01-14")
    expect_attendees(ann, "Ann (you) Organizer", "Bob Invited", "Cyd Invited")

    def has_invitation() -> bool:
        starts = [get_method_and_start(message) for message in list(mail_server.mails) if BOB in message["To"]]
        return any(method == "REQUEST" and start.startswith("2030-01-15") for method, start in starts)

    eventually(has_invitation, "Bob's invitation to the new time")
    expect(ann.locator("#date-2030-01-14")).to_have_text(
        "Tue 15 Jan 09:00 Move Cancel this date Moved from Mon 14 Jan, 09:00"
    )
    assert_accessible(ann)


@pytest.mark.extended
def test_creator_manages_a_poll_from_a_second_device(system: System, log_in: LogIn) -> None:
    first_device = log_in(ANN)
    first_device.locator("summary", has_text="New poll").tap()
    first_device.locator("[name=dates]").nth(3).check()
    first_device.get_by_label("Title").fill("Lunch")
    first_device.get_by_role("button", name="Create the link").tap()
    expect(first_device.get_by_text("Your poll is ready.")).to_be_visible()
    first_device.locator("[data-painter] td[tabindex]").first.tap()
    expect(first_device.locator("#people li")).to_have_count(1)

    ann = log_in(ANN)
    ann.get_by_role("link", name="Lunch").tap()
    expect_attendees(ann, "Ann (you)")
    ann.get_by_role("link", name="Edit poll").tap()
    ann.get_by_label("Title").fill("Long lunch")
    ann.get_by_role("button", name="Save").tap()
    schedule_button(ann).tap()
    expect(ann.locator(".agreed .time")).to_contain_text("Scheduled:")

    first_device.reload()
    expect(first_device.get_by_role("heading", name="Long lunch")).to_be_visible()
    expect(first_device.locator(".agreed .time")).to_contain_text("Scheduled:")


@pytest.mark.extended
def test_heat_map_adds_the_visitor_like_best_times(system: System, log_in: LogIn) -> None:
    ann = log_in(ANN)

    ann.goto(f"{system.availability}/heatmap?attendees={BOB},{CYD}&min_attendees=1&timezone=UTC&{SEARCH_WINDOW}")

    expect(ann.get_by_role("heading", level=1)).to_have_text("When free: Ann, Bob and Cyd")
    for tab in ("Best times", "Heat map"):
        ann.get_by_role("link", name=tab).first.tap()
        expect(ann.locator("[name=min_attendees]")).to_have_value("2")


@pytest.mark.extended
def test_declined_meeting_is_marked_on_the_start_page(system: System, log_in: LogIn) -> None:
    ann, bob = log_in(ANN), log_in(BOB)
    ann.goto(f"{system.users}/event/book?attendees={BOB}&start=2030-01-07T09:00Z&end=2030-01-07T10:00Z&title=Review")
    ann.get_by_role("button", name="Book", exact=True).tap()
    expect(ann.get_by_text("Booked.")).to_be_visible()
    bob.goto(ann.url)
    bob.get_by_role("button", name="Decline").tap()
    expect(bob.get_by_role("heading", name="Decline this meeting?")).to_be_visible()
    bob.get_by_role("button", name="Decline").tap()
    expect(bob.get_by_role("button", name="I can come after all")).to_be_visible()

    for page in (ann, bob):
        page.goto(f"{system.users}/start")

    expect(bob.get_by_role("link", name="Review")).to_contain_text("Declined")
    expect(ann.get_by_role("link", name="Review")).not_to_contain_text("Declined")
