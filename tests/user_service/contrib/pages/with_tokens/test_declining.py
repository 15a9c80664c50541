"""The emails of a meeting that was booked after a login, and declining and canceling it."""

import re
import threading
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace
from datetime import UTC, datetime, timedelta
from typing import Any, NamedTuple
from urllib.parse import urlencode, urlsplit

import pytest
from cryptography.fernet import Fernet
from django.test import Client
from django_redis import get_redis_connection
from icalendar import Calendar

from common.api import authentication
from common.web.links import START_PATH
from tests.support.access.tokens import ANN, BOB, APIRequest
from tests.support.mail.mail_server import MailServer
from tests.support.pages.event_pages import extract_link_path
from tests.support.pages.page_bookings import read_dates
from tests.support.pages.parsing import read_form
from tests.support.store.crashes import Primaries
from tests.support.system.commands import call
from user_service.contrib.meetings import store as event_store
from user_service.contrib.meetings.services.reserved_time import get_reserved_events
from user_service.contrib.meetings.store.codec import encode_event
from user_service.contrib.notifications import tasks
from user_service.store import keys
from user_service.store.connection import command, run

NINE = {"start": "2030-01-07T09:00:00Z", "end": "2030-01-07T10:00:00Z", "timezone": "UTC"}
MONDAYS = {"repeat": "weekly", "until": "2030-01-21"}


class Email(NamedTuple):
    """A received email."""

    message: Any
    text: str

    @property
    def summary(self) -> tuple[str, str]:
        return self.message["Subject"], self.text.splitlines()[0]

    @property
    def link(self) -> str:
        return extract_link_path(self.text)

    @property
    def sequence(self) -> int:
        [vevent] = Calendar.from_ical(self.message.get_body(("calendar",)).get_content()).events
        return int(vevent["SEQUENCE"])


@pytest.fixture
def receive_all(settings: Any, time_machine: Any) -> Iterator[Any]:
    """Return a function that sends due notifications, and returns them."""

    def receive_all() -> list[Email]:
        time_machine.move_to(datetime.now(UTC) + timedelta(seconds=11))
        for _ in range(3):
            tasks.send_due(threading.Event())
        messages: list[Any] = server.take()
        return [Email(message, message.get_body(("plain",)).get_content()) for message in messages]

    with MailServer() as server:
        settings.MAIL_URL, settings.MAIL_FROM = urlsplit(server.url), "W2Meet <meetings@example.org>"
        settings.CALENDAR_KEYS = [Fernet.generate_key().decode()]
        yield receive_all


@pytest.fixture
def receive(receive_all: Any) -> Any:
    """Like `receive_all`, but by recipient. Nobody may get two."""

    def receive() -> dict[str, Email]:
        emails = receive_all()
        by_recipient = {email.message["To"]: email for email in emails}
        assert len(by_recipient) == len(emails)
        return by_recipient

    return receive


@pytest.fixture
def organizer(ann: str, bob: str, receive: Any) -> Client:
    return log_in(ann)


def log_in(token: str) -> Client:
    browser = Client(headers={"Sec-Fetch-Site": "same-origin"})
    browser.cookies[authentication.SESSION_COOKIE] = token
    return browser


def booking_url(**fields: str) -> str:
    return f"/event/book?{urlencode({'attendees': BOB} | NINE | fields)}"


def book(browser: Client, **fields: str) -> str:
    url = booking_url(**fields)
    response = browser.post(url, read_form(browser.get(url)) | {"title": "Planning"})
    assert response.status_code == 302, response.text
    return str(response["Location"])


def summarize(emails: dict[str, Email]) -> dict[str, tuple[str, str]]:
    return {recipient: email.summary for recipient, email in emails.items()}


def get_buttons(response: Any) -> list[str]:
    return re.findall(r"<(?:button|a class=\"button)[^>]*>([^<]+)<", response.text)


def is_reserved(path: str, day: int) -> bool:
    """Return whether Bob's time is reserved for this meeting on a day of January 2030."""
    start = int(datetime(2030, 1, day, tzinfo=UTC).timestamp()) // 60
    return path.removeprefix("/event/") in get_reserved_events([BOB], start, start + 24 * 60)


@pytest.mark.quick
def test_invitation_names_the_organizer_and_the_attendees(organizer: Client, receive: Any) -> None:
    path = book(organizer)

    emails = receive()

    invitation = emails[BOB]
    assert invitation.text.splitlines() == [
        "Ann invites you to this meeting.",
        "",
        "Mon 7 Jan, 09:00 to 10:00 (UTC)",
        "Organizer: Ann",
        "Attendees: Ann and Bob",
        "",
        f"View meeting / Decline / Unsubscribe: http://localhost:8001{invitation.link}",
        "",
        "Can’t come? Use this email’s Decline link. A “No” in your calendar doesn’t reach the organizer.",
        "",
        "Don’t forward this email: anyone with the link can answer for you.",
    ]
    assert emails[ANN].summary == ("Planning", "Your meeting is scheduled.")
    assert f"View meeting: http://localhost:8001{path}" in emails[ANN].text.splitlines()
    assert (invitation.message["Reply-To"], emails[ANN].message["Reply-To"]) == (ANN, None)
    assert f'{invitation.link}"' in invitation.message.get_body(("html",)).get_content()
    assert "Decline" not in emails[ANN].message.get_body(("html",)).get_content()
    assert get_buttons(Client().get(emails[ANN].link)) == ["Unsubscribe"]


def test_organizer_is_not_named_without_logins(organizer: Client, receive: Any, settings: Any) -> None:
    book(organizer)
    settings.IS_OPEN = True

    invitation = receive()[BOB]

    assert invitation.message["Reply-To"] is None
    assert invitation.text.splitlines()[:4] == [
        "This meeting is scheduled.",
        "",
        "Mon 7 Jan, 09:00 to 10:00 (UTC)",
        "Attendees: Ann and Bob",
    ]


def test_emails_about_a_moved_date_say_that_it_was_moved(organizer: Client, receive_all: Any) -> None:
    url = f"{book(organizer, **MONDAYS)}/reschedule?date=2030-01-14"
    receive_all()

    organizer.post(url, read_form(organizer.get(f"{url}&manual")) | {"begin": "2030-01-14T11:00"})

    emails = [email for email in receive_all() if email.message["To"] == BOB]
    invitation, update = sorted(emails, key=lambda email: email.summary)
    assert invitation.text.splitlines()[:4] == [
        "This date of the series has a new time. The other dates stay.",
        "",
        "Mon 14 Jan, 11:00 to 12:00 (UTC)",
        "Previously: Mon 14 Jan, 09:00 to 10:00",
    ]
    assert invitation.message["Subject"] == "Moved: Planning"
    assert update.summary == ("Series updated: Planning", "One date has moved. The other dates are unchanged.")
    assert update.text.splitlines()[1:5] == [
        "You get a separate invitation for the new time.",
        "",
        "Mon 14 Jan, 11:00 to 12:00 (UTC)",
        "Previously: Mon 14 Jan, 09:00 to 10:00",
    ]
    assert update.text.count("11:00") == 1
    assert "No meeting" not in update.text


def move(organizer: Client, series: str, begin: str = "2030-01-14T11:00") -> None:
    """Move the date 14 January."""
    assert organizer.post(f"{series}/reschedule?date=2030-01-14", {"begin": begin}).status_code == 302


@pytest.mark.quick
def test_update_of_a_series_links_to_the_calendar_entry_of_its_moved_date(organizer: Client, receive_all: Any) -> None:
    series = book(organizer, **MONDAYS)
    receive_all()

    move(organizer, series)

    invitation, update = sorted(
        (email for email in receive_all() if email.message["To"] == BOB), key=lambda email: email.summary
    )
    [url] = re.findall(r"Add the new time: (\S+)", update.text)
    [downloaded] = Calendar.from_ical(Client().get(url).content).events
    [invited] = Calendar.from_ical(invitation.message.get_body(("calendar",)).get_content()).events
    assert (downloaded["UID"], downloaded.start) == (invited["UID"], datetime(2030, 1, 14, 11, tzinfo=UTC))
    assert f'href="{url}"' in update.message.get_body(("html",)).get_content()


@pytest.mark.quick
@pytest.mark.parametrize("is_logged_in", [False, True])
def test_moved_date_is_declined_in_its_row(organizer: Client, bob: str, receive_all: Any, is_logged_in: bool) -> None:
    series = book(organizer, **MONDAYS)
    [link] = [email.link for email in receive_all() if email.message["To"] == BOB]
    move(organizer, series)
    browser, url = (log_in(bob), f"{series}/absences") if is_logged_in else (Client(), link)

    for _ in range(2):
        page = browser.post(url, {"person": "Bob", "miss": "2030-01-14"}, follow=True)
        assert read_dates(page)[1] == "Mon 14 Jan 11:00 Undo Moved from 09:00 You’re not attending"
        assert [is_reserved(series, day) for day in (7, 14)] == [True, False]
    assert (
        read_dates(organizer.get(series))[1]
        == "Mon 14 Jan 11:00 Move Cancel this date Moved from 09:00 Not attending: Bob"
    )
    assert read_dates(Client().get(series))[1] == "Mon 14 Jan 11:00 Moved from 09:00"

    for _ in range(2):
        page = browser.post(url, {"person": "Bob", "come": "2030-01-14"}, follow=True)
        assert read_dates(page)[1] == "Mon 14 Jan 11:00 Decline Moved from 09:00"
        assert is_reserved(series, 14)


def test_nobody_else_declines_a_moved_date(organizer: Client) -> None:
    series = book(organizer, **MONDAYS)
    move(organizer, series)

    assert Client().post(f"{series}/absences", {"person": "Bob", "miss": "2030-01-14"})["Location"].startswith("/login")
    organizer.post(f"{series}/absences", {"person": "Ann", "miss": "2030-01-14"})

    assert read_dates(organizer.get(series))[1] == "Mon 14 Jan 11:00 Move Cancel this date Moved from 09:00"


def test_row_of_a_moved_date_shows_conflicts(organizer: Client, bob: str, api_request: APIRequest) -> None:
    series = book(organizer, **MONDAYS)
    move(organizer, series)

    api_request("PUT", f"/users/{BOB}/overrides/2030-01-14", bob, {"intervals": []})

    assert [read_dates(browser.get(series))[1] for browser in (organizer, log_in(bob), Client())] == [
        "Mon 14 Jan 11:00 Move Cancel this date Moved from 09:00 No longer free: Bob",
        "Mon 14 Jan 11:00 Decline Moved from 09:00 You’re no longer free",
        "Mon 14 Jan 11:00 Moved from 09:00",
    ]


@pytest.mark.quick
def test_decline_of_a_moved_date_stays_once_its_time_is_taken(organizer: Client, bob: str, receive_all: Any) -> None:
    series = book(organizer, **MONDAYS)
    [link] = [email.link for email in receive_all() if email.message["To"] == BOB]
    move(organizer, series)
    Client().post(link, {"person": "Bob", "miss": "2030-01-14"})
    book(log_in(bob), start="2030-01-14T11:00:00Z", end="2030-01-14T12:00:00Z")

    assert Client().post(link, {"person": "Bob", "come": "2030-01-14"}).status_code == 409
    assert not is_reserved(series, 14)


@pytest.mark.parametrize("route", ["email", "page", "API"])
def test_declining_a_series_declines_its_moved_date(
    organizer: Client, bob: str, receive_all: Any, api_request: APIRequest, route: str
) -> None:
    series = book(organizer, **MONDAYS)
    [link] = [email.link for email in receive_all() if email.message["To"] == BOB]
    move(organizer, series)
    receive_all()

    if route == "email":
        Client().post(link, {"remove": "Bob"})
    elif route == "page":
        log_in(bob).post(f"{series}/people", {"remove": "Bob", "sure": "remove"})
    else:
        api_request("DELETE", f"{series.replace('/event/', '/events/')}/people/Bob", bob)

    assert [is_reserved(series, day) for day in (7, 14)] == [False, False]
    assert [email.message["Subject"] for email in receive_all() if email.message["To"] == BOB] == [
        "Declined: Planning"
    ] * 2
    page = Client().post(link, {"rejoin": "Bob"})
    assert read_dates(page)[1] == "Mon 14 Jan 11:00 Decline Moved from 09:00"


@pytest.mark.quick
def test_moved_date_is_listed_by_its_new_time(organizer: Client, time_machine: Any) -> None:
    series = book(organizer, **MONDAYS)
    move(organizer, series, "2030-01-28T11:00")

    time_machine.move_to("2030-01-15T12:00Z")

    assert read_dates(Client().get(series)) == [
        "Mon 21 Jan 09:00",
        "Mon 28 Jan 11:00 Moved from Mon 14 Jan, 09:00",
    ]


def test_moved_date_is_listed_after_the_series_has_ended(
    organizer: Client, receive_all: Any, time_machine: Any
) -> None:
    series = book(organizer, **MONDAYS)
    [link] = [email.link for email in receive_all() if email.message["To"] == BOB]
    move(organizer, series, "2030-01-28T11:00")

    time_machine.move_to("2030-01-22T12:00Z")

    assert read_dates(Client().get(link)) == ["Mon 28 Jan 11:00 Decline Moved from Mon 14 Jan, 09:00"]
    page = Client().get(series)
    assert len(read_dates(page)) == 1
    assert "This meeting is over." not in page.text


def test_update_of_a_series_says_that_its_date_has_moved_without_the_recipient(
    organizer: Client, bob: str, receive_all: Any
) -> None:
    series = book(organizer, **MONDAYS)
    receive_all()
    move(organizer, series)

    log_in(bob).post(f"{series}/absences", {"person": "Bob", "miss": "2030-01-14"})

    [update] = [email for email in receive_all() if email.message["To"] == BOB]
    assert update.summary == ("Series updated: Planning", "One date has moved. The other dates are unchanged.")
    assert "The moved date takes place without you." in update.text
    assert "/calendar" not in update.text


def test_each_decline_and_undo_is_reported_once(organizer: Client, receive: Any) -> None:
    path = book(organizer)
    last = receive()[BOB]

    for _ in range(2):
        assert get_buttons(Client().post(last.link, {"remove": "Bob"})) == ["I can come after all", "Unsubscribe"]
        declined = receive()
        assert summarize(declined) == {
            ANN: ("Bob declined: Planning, Mon 7 Jan", "Bob declined this meeting."),
            BOB: ("Declined: Planning", "You declined this meeting."),
        }
        assert declined[BOB].message.get_body(("calendar",)).get_param("method") == "CANCEL"
        assert not is_reserved(path, 7)

        for _ in range(2):
            assert "You are attending again." in Client().post(declined[BOB].link, {"rejoin": "Bob"}).text
        returned = receive()
        assert summarize(returned) == {
            ANN: ("Bob is attending again: Planning, Mon 7 Jan", "Bob is attending again."),
            BOB: ("Planning", "Ann invites you to this meeting."),
        }
        assert is_reserved(path, 7)
        assert last.sequence < declined[BOB].sequence < returned[BOB].sequence
        last = returned[BOB]

    Client().post(last.link, {"remove": "Bob"})
    Client().post(last.link, {"rejoin": "Bob"})
    assert receive() == {}


@pytest.mark.quick
def test_only_the_attendee_can_undo_a_decline(organizer: Client, bob: str, receive: Any) -> None:
    path = book(organizer)
    Client().post(receive()[BOB].link, {"remove": "Bob"})

    for browser in (Client(), organizer):
        browser.post(f"{path}/people", {"rejoin": "Bob"})
        assert not is_reserved(path, 7)
    assert log_in(bob).post(f"{path}/people", {"rejoin": "Bob"})["Location"] == path
    assert is_reserved(path, 7)


@pytest.mark.parametrize("page", ["email", "meeting"])
def test_decline_cannot_be_undone_once_the_time_is_taken(organizer: Client, bob: str, receive: Any, page: str) -> None:
    path = book(organizer)
    link = receive()[BOB].link
    Client().post(link, {"remove": "Bob"})
    book(log_in(bob))

    browser, url = (Client(), link) if page == "email" else (log_in(bob), f"{path}/people")
    response = browser.post(url, {"rejoin": "Bob"})

    assert (response.status_code, is_reserved(path, 7)) == (409, False)
    assert "You aren’t free at that time." in response.text


def test_one_date_of_a_series_is_declined_and_accepted_again(organizer: Client, receive: Any) -> None:
    path = book(organizer, **MONDAYS)
    link = receive()[BOB].link
    assert get_buttons(Client().get(link)) == ["Decline", "Decline", "Decline", "Decline series", "Unsubscribe"]

    for _ in range(2):
        page = Client().post(link, {"person": "Bob", "miss": "2030-01-14"})
        assert get_buttons(page)[:3] == ["Decline", "Undo", "Decline"]
        assert [is_reserved(path, day) for day in (7, 14, 21)] == [True, False, True]
        assert summarize(receive()) == {
            ANN: ("Bob can’t come: Planning, Mon 14 Jan", "Bob can’t come on Mon 14 Jan."),
            BOB: ("1 date declined: Planning", "You declined Mon 14 Jan."),
        }

        Client().post(link, {"person": "Bob", "come": "2030-01-14"})
        assert is_reserved(path, 14)
        assert summarize(receive()) == {
            ANN: ("Bob is attending again: Planning, Mon 14 Jan", "Bob is attending again on Mon 14 Jan."),
            BOB: ("Series updated: Planning", "Added to your calendar: Mon 14 Jan"),
        }


@pytest.mark.quick
def test_dates_that_were_taken_meanwhile_stay_declined(organizer: Client, bob: str, receive: Any) -> None:
    path = book(organizer, **MONDAYS)
    link = receive()[BOB].link
    Client().post(link, {"remove": "Bob"})
    book(log_in(bob))

    assert read_dates(log_in(bob).post(link, {"rejoin": "Bob"}))[:2] == [
        "Mon 7 Jan 09:00 Not attending: you’re busy then Check my availability",
        "Mon 14 Jan 09:00 Decline",
    ]
    assert Client().post(link, {"person": "Bob", "come": "2030-01-07"}).status_code == 409
    assert [is_reserved(path, day) for day in (7, 14, 21)] == [False, True, True]


@pytest.mark.quick
def test_personal_link_shows_conflicts_only_to_its_logged_in_owner(
    organizer: Client, bob: str, receive: Any, api_request: APIRequest
) -> None:
    book(organizer, **MONDAYS)
    link = receive()[BOB].link
    Client().post(link, {"person": "Bob", "miss": "2030-01-07"})
    for day in ("2030-01-07", "2030-01-14"):
        api_request("PUT", f"/users/{BOB}/overrides/{day}", bob, {"intervals": []})

    for browser in (Client(), organizer):
        assert read_dates(browser.get(link))[:2] == [
            "Mon 7 Jan 09:00 Undo You’re not attending",
            "Mon 14 Jan 09:00 Decline",
        ]
    assert read_dates(log_in(bob).get(link))[:2] == [
        "Mon 7 Jan 09:00 Not attending: you’re busy then Check my availability",
        "Mon 14 Jan 09:00 Decline You’re no longer free",
    ]


@pytest.mark.quick
def test_removed_attendee_is_told_so_and_cannot_return(organizer: Client, receive: Any) -> None:
    path = book(organizer)
    link = receive()[BOB].link
    organizer.post(f"{path}/people", {"remove": "Bob", "sure": "remove"})

    assert summarize(receive()) == {BOB: ("No longer invited: Planning", "You are no longer invited to this meeting.")}
    assert Client().post(link, {"rejoin": "Bob"}).status_code == 404


def test_links_of_a_canceled_meeting_say_so(organizer: Client, receive: Any) -> None:
    path = book(organizer)
    receive()
    confirmation = organizer.post(f"{path}/change", {"delete": "1"})
    assert get_buttons(confirmation) == ["Keep meeting", "Cancel meeting"]
    organizer.post(f"{path}/change", read_form(confirmation))

    emails = receive()

    assert summarize(emails) == {
        ANN: ("Canceled: Planning", "This meeting was canceled."),
        BOB: ("Canceled: Planning", "Ann canceled this meeting."),
    }
    assert emails[BOB].message["Reply-To"] == ANN
    for link in (path, emails[BOB].link):
        page = Client().get(link)
        assert page.status_code == 404
        assert "This meeting was canceled" in page.text
    assert Client().get(path.replace("event", "events")).json()["type"].endswith("unknown-event")


@pytest.mark.parametrize("is_canceled_first", [False, True])
def test_delete_event_erases_the_title(organizer: Client, receive: Any, is_canceled_first: bool) -> None:
    path = book(organizer)
    receive()
    if is_canceled_first:
        organizer.post(f"{path}/change", {"delete": "1", "sure": "delete"})
        assert "Planning" in Client().get(path).text

    assert call("delete_event", path, "--yes").code == 0

    page = Client().get(path)
    assert ("This meeting was canceled" in page.text, "Planning" in page.text) == (True, False)
    assert receive()[BOB].summary[0] == "Canceled: Planning"
    assert Primaries([get_redis_connection()]).find("Planning") == []
    assert call("delete_event", path, "--yes").code == 1


@pytest.mark.quick
def test_meeting_that_is_booked_again_from_the_same_form_supersedes_its_cancellation(
    organizer: Client, receive: Any
) -> None:
    form = read_form(organizer.get(booking_url()))
    emails = []
    for _ in range(2):
        path = organizer.post(booking_url(), form)["Location"]
        emails.append(receive()[BOB])
        organizer.post(f"{path}/change", {"delete": "1", "sure": "delete"})
        emails.append(receive()[BOB])

    sequences = [email.sequence for email in emails]
    assert sequences == sorted(set(sequences))
    assert len({email.message["Message-ID"] for email in emails}) == 4


def test_change_after_a_restore_has_a_new_message_id_and_a_higher_sequence(organizer: Client, receive: Any) -> None:
    path = book(organizer, **MONDAYS)
    receive()
    event_id = path.removeprefix("/event/")
    backup = {key: run(command("DUMP", key)) for key in (keys.event(event_id), keys.delivery_log(event_id))}
    organizer.post(f"{path}/slot", {"skip": "2030-01-14"})
    lost = receive()[BOB]
    for key, value in backup.items():
        run(command("RESTORE", key, 0, value, "REPLACE"))

    organizer.post(f"{path}/slot", {"skip": "2030-01-21"})

    update = receive()[BOB]
    assert update.sequence > lost.sequence
    assert update.message["Message-ID"] != lost.message["Message-ID"]


def test_invitation_in_a_calendar_that_is_not_synced_yet_does_not_block_an_undo(
    organizer: Client, bob: str, api_request: Any, receive: Any
) -> None:
    path = book(organizer)
    link = receive()[BOB].link
    calendar = {"kind": "busy", "intervals": [{"start": NINE["start"], "end": NINE["end"]}]}
    assert api_request("PUT", f"/users/{BOB}/calendars/own", bob, calendar).status_code == 201
    Client().post(link, {"remove": "Bob"})

    assert Client().post(link, {"rejoin": "Bob"}).status_code == 200
    assert is_reserved(path, 7)


def test_undo_and_another_booking_cannot_both_take_the_time(organizer: Client, bob: str, receive: Any) -> None:
    path = book(organizer)
    link = receive()[BOB].link
    Client().post(link, {"remove": "Bob"})
    browser = log_in(bob)
    form = read_form(browser.get(booking_url()))

    with ThreadPoolExecutor() as pool:
        undo = pool.submit(Client().post, link, {"rejoin": "Bob"})
        booking = pool.submit(browser.post, booking_url(), form)

    assert (undo.result().status_code, booking.result().status_code) in [(200, 409), (409, 302)]
    assert is_reserved(path, 7) == (undo.result().status_code == 200)


@pytest.fixture
def booking_of_namesakes(organizer: Client, api_request: Any, bob: str) -> str:
    """Return the path of a booking as release 1.6 stored it if both attendees are called Ann."""
    assert api_request("PATCH", f"/users/{BOB}", bob, {"name": "Ann"}).status_code == 200
    path = book(organizer)
    aggregate = event_store.get(path.removeprefix("/event/"))
    event = replace(aggregate.event, title=f"Ann and {BOB}")
    namesake = replace(aggregate.participants["ann (2)"], name=BOB)
    run(command("HDEL", keys.event(event.id), "person:ann (2)"))
    run(command("HSET", keys.event(event.id), "event", encode_event(event), f"person:{BOB}", namesake.encode()))
    return path


@pytest.mark.quick
def test_booking_of_release_1_6_shows_no_namesake_by_email(booking_of_namesakes: str, organizer: Client) -> None:
    path, visitor = booking_of_namesakes, Client()
    api_path = path.replace("event", "events")

    event = visitor.get(api_path).json()

    assert (event["title"], [person["name"] for person in event["people"]]) == ("Ann and Ann (2)", ["Ann", "Ann (2)"])
    for browser, url in ((visitor, path), (visitor, f"{api_path}?format=ics"), (organizer, START_PATH)):
        text = browser.get(url).text
        assert "Ann and Ann (2)" in text
        assert BOB not in text


def test_namesake_of_release_1_6_gets_no_cancellation_for_unsubscribing(
    booking_of_namesakes: str, receive: Any
) -> None:
    Client().post(receive()[BOB].link)

    assert receive() == {}
    assert is_reserved(booking_of_namesakes, 7)


def test_unread_calendar_is_no_conflict_and_does_not_prevent_an_undo(organizer, bob, receive, client):
    path = book(organizer, **MONDAYS)
    link = receive()[BOB].link
    Client().post(link, {"person": "Bob", "miss": "2030-01-07"})
    headers = {"Authorization": f"Bearer {bob}"}
    assert client.put(f"/users/{BOB}/calendars/cut", "BEGIN:VCALENDAR", content_type="text/calendar", headers=headers)
    assert organizer.post(booking_url(), read_form(organizer.get(booking_url())) | {"title": "New"}).status_code == 409

    assert read_dates(log_in(bob).get(link))[:2] == [
        "Mon 7 Jan 09:00 Undo You’re not attending",
        "Mon 14 Jan 09:00 Decline",
    ]
    assert Client().post(link, {"person": "Bob", "come": "2030-01-07"}).status_code == 200
    Client().post(link, {"remove": "Bob"})
    assert Client().post(link, {"rejoin": "Bob"}).status_code == 200
    assert [is_reserved(path, day) for day in (7, 14, 21)] == [True, True, True]
