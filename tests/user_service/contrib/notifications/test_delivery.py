"""Delivery to SMTP servers that require a login, are slow, or reject a message."""

import smtplib
import threading
import time
from base64 import b64encode
from datetime import UTC, datetime, timedelta
from typing import Any

import pytest

from tests.support.api.threads import run_in_threads
from tests.support.meetings.events import ANN, BEN, FIRST, SEMINAR, hour
from tests.support.system.servers import eventually
from user_service.contrib.notifications import clients, store, tasks
from user_service.store import connection, keys
from user_service.store.connection import run


def encode(text: str) -> str:
    return b64encode(text.encode()).decode()


@pytest.mark.parametrize("has_plain", [True, False])
def test_password_may_have_any_character(mail_server: Any, has_plain: bool) -> None:
    """The interoperability tests use such a password with Exim. Microsoft 365 has only LOGIN."""
    plain = "235 welcome" if has_plain else "504 unknown"
    mail_server.replies = {f"AUTH PLAIN {encode(chr(0) + 'jörg' + chr(0) + 'Grüße')}": plain, "AUTH": "535 wrong"}
    if not has_plain:
        mail_server.replies = {
            f"AUTH LOGIN {encode('jörg')}": "334 now",
            encode("Grüße"): "235 welcome",
        } | mail_server.replies
    with smtplib.SMTP(*mail_server.server_address) as connection:
        clients.log_in(connection, "jörg", "Grüße")
        mail_server.replies = {"AUTH": "535 wrong"}
        with pytest.raises(smtplib.SMTPAuthenticationError):
            clients.log_in(connection, "jörg", "Gruesse")


def test_bundled_certificates_are_used_if_the_system_has_none(monkeypatch: Any) -> None:
    """That is the case for some Python builds on macOS."""
    monkeypatch.delenv("REQUESTS_CA_BUNDLE", raising=False)
    for name in ("SSL_CERT_FILE", "SSL_CERT_DIR"):
        monkeypatch.setenv(name, "/nowhere")

    assert len(clients.create_ssl_context(verify=True).get_ca_certs()) > 100


def test_slow_server_receives_a_message_once(book: Any, mail_server: Any, monkeypatch: Any, time_machine: Any) -> None:
    """Its spam scan may take longer than the sender's initial lease."""
    monkeypatch.setattr(tasks, "LEASE_RENEWAL_SECONDS", 0.05)
    book("one", hour(10), invite=[ANN])
    [event_id] = store.get_due_event_ids()
    time_machine.move_to(datetime.now(UTC))
    mail_server.is_responsive.clear()

    def get_lease_end() -> float:
        return float(run(connection.command("HGET", keys.delivery_log(event_id), "until")) or 0)

    with run_in_threads([lambda: tasks.send_due(threading.Event())], threading.Event()):
        eventually(lambda: mail_server.mails, "the email")
        for _ in range(3):
            time_machine.shift(50)
            eventually(lambda: get_lease_end() > time.time() + 90, "a longer lease")
            tasks.send_due(threading.Event())
        mail_server.is_responsive.set()
    tasks.send_due(threading.Event())

    assert [message["To"] for message in mail_server.take()] == [ANN]
    assert store.count_queued_events() == 0


def test_no_email_is_lost_if_all_are_rejected_for_a_day(
    book: Any, mail_server: Any, send_emails: Any, time_machine: Any
) -> None:
    """Gmail does so above a daily limit. Afterwards each recipient gets one email, within two hours."""
    mail_server.replies["."] = "550 5.4.5 Daily user sending limit exceeded"
    time_machine.move_to(datetime.now(UTC))
    book("one", hour(10), invite=[ANN, BEN])
    for _ in range(48):
        send_emails()
        time_machine.shift(1800)
    assert store.count_queued_events() == 1

    mail_server.replies.clear()
    delivered = []
    for _ in range(5):
        delivered += send_emails()
        time_machine.shift(1800)

    assert sorted(delivered) == [(ANN, "REQUEST"), (BEN, "REQUEST")]
    assert store.count_queued_events() == 0


def test_message_after_a_rejected_data_command_is_delivered(book: Any, mail_server: Any, time_machine: Any) -> None:
    mail_server.replies["data"] = "451 later"
    book("one", hour(10), invite=[ANN, BEN])
    tasks.send_due(threading.Event())
    mail_server.replies.clear()
    time_machine.move_to(datetime.now(UTC) + timedelta(seconds=61))
    tasks.send_due(threading.Event())

    assert [message["To"] for message in mail_server.take()] == [ANN, BEN]


def test_line_that_begins_with_from_is_not_escaped(api_request: Any, book: Any, mail_server: Any) -> None:
    api_request("PATCH", f"/users/{BEN}", {"timezone": "America/New_York"})
    book("seminar", FIRST, **SEMINAR, invite=[BEN])
    tasks.send_due(threading.Event())

    [message] = mail_server.take()

    assert "From Mon 11 Mar, 05:00 to 06:00" in message.get_body(("plain",)).get_content().splitlines()


@pytest.mark.parametrize(
    ("reply", "is_retried"),
    [
        ("550 5.1.1 The email account that you tried to reach does not exist", False),
        ("550 5.1.10 RESOLVER.ADR.RecipientNotFound", False),
        ("550 5.4.1 Recipient address rejected: Access denied. AS(201806281)", False),
        ("550 5.4.1 Relay Access Denied", True),
        ("550 Unrouteable address", False),
        ("450 4.1.1 User unknown", True),
        ("550 5.4.5 Daily user sending limit exceeded", True),
        ("550 5.1.8 Access denied, bad outbound sender", True),
        ("550 5.7.1 Relaying denied", True),
    ],
)
def test_only_a_recipient_without_a_mailbox_is_given_up_at_once(
    book: Any, mail_server: Any, send_emails: Any, reply: str, is_retried: bool
) -> None:
    mail_server.replies[f"rcpt TO:<{ANN}>"] = reply
    book("one", hour(10), invite=[ANN, BEN])

    assert send_emails() == [(BEN, "REQUEST")]
    assert store.count_queued_events() == int(is_retried)


@pytest.mark.parametrize("reply", ["421 too many messages in this connection", "451 4.7.0 Too many messages"])
def test_limit_of_messages_on_a_connection_is_no_outage(
    book: Any, mail_server: Any, send_emails: Any, reply: str
) -> None:
    mail_server.max_messages, mail_server.limit_reply = 2, reply
    guests = [f"guest{number}@example.org" for number in range(5)]
    book("one", hour(10), invite=guests)

    assert sorted(send_emails()) == [(guest, "REQUEST") for guest in guests]
    assert store.count_queued_events() == 0
