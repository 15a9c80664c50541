"""How an operator finds out what has become of an invitation, and sends it again."""

import json
import logging
from datetime import UTC, datetime, timedelta
from typing import Any

import pytest
from django.test import Client
from icalendar import Calendar

from tests.support.meetings.events import ANN, BEN, FIRST, RED, SEMINAR, hour
from tests.support.pages import page_bookings
from tests.support.pages.event_pages import extract_link_path
from tests.support.system import commands
from user_service.contrib.meetings.identifiers import derive_booking_event_id, hash_key
from user_service.contrib.notifications.services import subscriptions
from user_service.contrib.notifications.tokens import Subscription
from user_service.store import keys
from user_service.store.connection import command, run

EVE = "eve@example.org"  # not a user
NOW = "2030-01-01T08:00:00Z"


@pytest.fixture(autouse=True)
def _stopped_clock(time_machine: Any, mail_server: Any) -> None:
    time_machine.move_to(datetime.fromisoformat(NOW), tick=False)


def get_recipients(event: str, *options: str) -> dict[str, dict[str, Any]]:
    shown = commands.call("show_event", event, "--json", *options)
    assert shown.code == 0, shown.err
    return {row["email"]: row for row in json.loads(shown.out)["recipients"]}


def get_statuses(event: str, *options: str) -> dict[str, str]:
    return {email: row["status"] for email, row in get_recipients(event, *options).items()}


def get_vevent(message: Any) -> Any:
    [vevent] = Calendar.from_ical(message.get_body(("calendar",)).get_content()).events
    return vevent


def test_each_recipient_has_a_row(book: Any, mail_server: Any, send_emails: Any) -> None:
    mail_server.replies[f"rcpt TO:<{EVE}>"] = f"550-5.1.1 <{EVE}>:\r\n550 5.1.1 \x1b[2Juser unknown"
    mail_server.replies[f"rcpt TO:<{RED}>"] = "452 4.2.2 Mailbox full"
    book("one", hour(10), ANN, BEN, invite=[ANN, EVE, RED])
    assert get_statuses("one") == {ANN: "waiting", EVE: "waiting", RED: "waiting", BEN: "not invited"}

    send_emails()

    assert commands.call("show_event", "one").out.splitlines()[-5:] == [
        "email\tname\tstatus\tat\tretry_at\treply",
        f"{ANN}\t-\tsent\t{NOW}\t-\t-",
        f"{EVE}\t-\trejected\t{NOW}\t-\t550 5.1.1 <ADDRESS>: 5.1.1  [2Juser unknown",
        f"{RED}\t-\trejected\t{NOW}\t2030-01-01T08:01:00Z\t452 4.2.2 Mailbox full",
        f"{BEN}\t-\tnot invited\t-\t-\t-",
    ]


def test_status_is_that_of_the_latest_update(book: Any, mail_server: Any, send_emails: Any, time_machine: Any) -> None:
    book("one", hour(10), ANN, invite=[ANN])
    send_emails()
    book("one", hour(11), ANN, invite=[ANN])
    assert get_statuses("one") == {ANN: "waiting"}

    mail_server.replies["."] = "451 4.7.1 Try again later"
    send_emails()
    assert get_recipients("one")[ANN]["reply"] == "451 4.7.1 Try again later"

    mail_server.replies.clear()
    time_machine.shift(61)
    send_emails()
    assert get_recipients("one")[ANN].items() >= {"status": "sent", "at": "2030-01-01T08:01:01Z", "reply": None}.items()


def test_entries_of_release_1_7_have_a_status_without_a_time(book: Any, mail_server: Any, send_emails: Any) -> None:
    mail_server.replies[f"rcpt TO:<{EVE}>"] = "550 5.1.1 User unknown"
    book("one", hour(10), ANN, invite=[ANN, EVE])
    send_emails()
    log_key = keys.delivery_log(derive_booking_event_id("one"))
    for field, value in run(command("HGETALL", log_key)).items():
        stored = {key: item for key, item in json.loads(value).items() if key not in ("tried_at", "reply", "booking")}
        run(command("HSET", log_key, field, json.dumps(stored)))

    assert [(row["status"], row["at"]) for row in get_recipients("one").values()] == [
        ("sent", None),
        ("rejected", None),
    ]


def test_attendees_of_a_page_booking_who_declined_or_unsubscribed(book: Any, receive_emails: Any) -> None:
    path = page_bookings.book(Client(), [ANN, BEN, RED])
    links = {message["To"]: extract_link_path(text) for message, text in receive_emails()}
    Client().post(links[BEN], {"remove": get_recipients(path)[BEN]["name"]})
    Client().post(links[RED], {"List-Unsubscribe": "One-Click"})
    receive_emails()

    assert get_statuses(path) == {ANN: "sent", BEN: "declined", RED: "unsubscribed"}
    assert get_recipients(path)[RED]["at"] == "2030-01-01T08:00:11Z"
    assert f"{BEN} has declined" in commands.call("show_event", path, "--resend", BEN).err
    assert f"{RED} has unsubscribed" in commands.call("show_event", path, "--resend", RED).err
    assert receive_emails() == []


@pytest.mark.quick
def test_guest_of_a_poll_waits_for_a_time_and_leaves_no_address(lunch: Any, answer: Any) -> None:
    event_id = lunch.path.removeprefix("/events/")
    answer(lunch, "Cleo")
    subscriptions.subscribe(event_id, Subscription(EVE, hash_key(answer(lunch, "Eve")), 0, "de"))
    assert get_statuses(event_id) == {EVE: "waiting"}

    subscriptions.unsubscribe(event_id, EVE)

    [row] = get_recipients(event_id).values()
    assert (row["email"], row["name"], row["status"], row["at"]) == (None, "Eve", "unsubscribed", NOW)


def test_invitation_is_traced_and_resent_under_a_changed_email(book: Any, send_emails: Any) -> None:
    book("one", hour(10), ANN, invite=[ANN])
    send_emails()
    commands.call("change_email", ANN, "new@example.org")
    assert get_statuses("one") == {"new@example.org": "sent"}

    commands.call("show_event", "one", "--resend", "new@example.org")

    assert send_emails() == [("new@example.org", "REQUEST")]


def test_resend_sends_the_current_invitation_as_a_new_message(
    api_request: Any, book: Any, receive_emails: Any, caplog: Any
) -> None:
    for skipped in ([], ["2030-03-18"]):
        book("one", FIRST, ANN, **SEMINAR, skipped=skipped, invite=[ANN, EVE])
        _, (last, _) = receive_emails()

    for _ in range(2):
        commands.get_audit_lines(caplog)
        assert get_statuses("one", "--resend", "Eve@Example.org") == {ANN: "sent", EVE: "waiting"}
        assert datetime.fromisoformat(get_recipients("one")[EVE]["at"]) > datetime.now(UTC) - timedelta(seconds=10)
        assert commands.get_audit_lines(caplog) == ["command show_event queued an invitation again object booking:one"]

        [(message, _)] = receive_emails()
        assert (message["To"], message["Subject"]) == (EVE, "Interview")
        assert message["Message-ID"] != last["Message-ID"]
        vevent, last_vevent = get_vevent(message), get_vevent(last)
        assert (vevent["UID"], vevent["STATUS"], "EXDATE" in vevent) == (last_vevent["UID"], "CONFIRMED", True)
        assert vevent["SEQUENCE"] > last_vevent["SEQUENCE"]
        last = message

    api_request("DELETE", "/bookings/one")
    _, (cancellation, _) = receive_emails()
    assert get_vevent(cancellation)["SEQUENCE"] > get_vevent(last)["SEQUENCE"]


def test_resend_tries_an_address_again_that_was_given_up(book: Any, mail_server: Any, send_emails: Any) -> None:
    mail_server.replies["rcpt"] = "550 5.1.1 User unknown"
    book("one", hour(10), ANN, invite=[ANN])
    send_emails()
    mail_server.replies.clear()

    for _ in range(2):
        commands.call("show_event", "one", "--resend", ANN)

    assert send_emails() == [(ANN, "REQUEST")]
    assert get_statuses("one") == {ANN: "sent"}


def test_rejected_resend_does_not_prevent_the_cancellation(
    api_request: Any, book: Any, mail_server: Any, send_emails: Any
) -> None:
    book("one", hour(10), ANN, invite=[ANN])
    send_emails()
    commands.call("show_event", "one", "--resend", ANN)
    mail_server.replies["rcpt"] = "452 full"
    send_emails()
    mail_server.replies.clear()

    api_request("DELETE", "/bookings/one")

    assert send_emails() == [(ANN, "CANCEL")]


@pytest.mark.parametrize("address", [BEN, EVE, "", "{not} an address"])
def test_resend_needs_a_recipient(book: Any, send_emails: Any, address: str) -> None:
    book("one", hour(10), ANN, BEN, invite=[ANN])
    send_emails()

    result = commands.call("show_event", "one", "--resend", address)

    assert (result.code, send_emails()) == (1, [])
    assert "is not invited. Add the address to `invite`" in result.err


def test_resend_needs_an_upcoming_meeting(book: Any, lunch: Any, send_emails: Any, time_machine: Any) -> None:
    book("one", hour(10), ANN, invite=[ANN])
    send_emails()
    book("one", hour(10), ANN, invite=[ANN, EVE])
    time_machine.move_to(datetime(2030, 1, 7, 12, tzinfo=UTC))

    assert get_statuses("one") == {ANN: "sent", EVE: "expired"}
    assert "The meeting has ended" in commands.call("show_event", "one", "--resend", ANN).err
    assert "No time is scheduled" in commands.call("show_event", lunch.path, "--resend", ANN).err


def test_worker_logs_each_email_with_the_audit_name_and_no_address(
    api_request: Any, book: Any, mail_server: Any, receive_emails: Any, caplog: Any
) -> None:
    caplog.set_level(logging.INFO)
    mail_server.replies[f"rcpt TO:<{EVE}>"] = f"550 5.1.1 <{EVE}> is unknown"
    book("one", hour(10), ANN, invite=[ANN, EVE])
    [(invitation, _)] = receive_emails()
    api_request("DELETE", "/bookings/one")
    [(cancellation, _)] = receive_emails()

    assert [(record.levelname, record.message) for record in caplog.records if record.name.endswith(".tasks")] == [
        ("INFO", f"The mail server accepted an email about booking:one: {invitation['Message-ID']}"),
        ("WARNING", "The mail server rejected an email about booking:one: 550"),
        ("INFO", f"The mail server accepted an email about booking:one: {cancellation['Message-ID']}"),
    ]


def test_worker_does_not_log_the_id_of_an_event(book: Any, receive_emails: Any, caplog: Any) -> None:
    caplog.set_level(logging.INFO)
    event_id = page_bookings.book(Client(), [ANN]).removeprefix("/event/")
    receive_emails()

    [line] = [record.message for record in caplog.records if record.name.endswith(".tasks")]
    assert json.loads(commands.call("show_event", event_id, "--json").out)["audit_name"] in line
    assert event_id not in line
