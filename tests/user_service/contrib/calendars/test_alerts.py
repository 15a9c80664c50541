"""A user gets one email when a calendar that can block her fails for a cause that only she can mend."""

import json
import threading
from datetime import timedelta
from urllib.parse import urlsplit

import django_redis
import pytest
from cryptography.fernet import Fernet

from tests.support.api.stub_server import respond_with
from tests.support.calendars.calendar_api import NINE, WORK, connect, get_work_calendar, put, sync_again, sync_due
from tests.support.calendars.oauth_calendars import Google
from tests.support.calendars.unread_time import ANN, HEALTHY_FEED, NOT_FOUND, feed_server, later
from tests.support.mail.mail_server import MailServer
from tests.support.system.servers import eventually
from user_service.contrib.calendars import alerts
from user_service.contrib.calendars.models import Calendar
from user_service.contrib.notifications import tasks
from user_service.store import keys, users

pytestmark = pytest.mark.usefixtures("ann", "oauth_settings", "calendar_keys")

REJECTED = respond_with(b"", "401 Unauthorized")
OUTAGE = respond_with(b"", "503 Service Unavailable")


@pytest.fixture
def smtp(settings):
    with MailServer() as server:
        settings.MAIL_URL, settings.MAIL_FROM = urlsplit(server.url), "meetings@example.org"
        yield server


@pytest.fixture
def send(smtp):
    def send():
        tasks.send_calendar_alerts(threading.Event())
        return smtp.take()

    return send


def build_url(feed):
    return f"{feed.url}/secret.ics".replace("//", "//ann:secret@")


@pytest.fixture
def feed(client):
    with feed_server() as server:
        put(client, WORK, {"kind": "feed", "url": build_url(server)})
        sync_due()
        yield server


@pytest.fixture
def google(settings):
    with Google() as server:
        settings.GOOGLE_URL = server.url
        yield server


def respond(client, feed, response):
    feed.behave = response
    sync_again(client)


def test_send_loop_emails_her_the_reason_and_her_page(client, feed, smtp):
    respond(client, feed, REJECTED)
    stop = threading.Event()
    sender = threading.Thread(target=tasks.run_sender, args=[stop])
    sender.start()
    try:
        eventually(lambda: smtp.mails, "the email")
    finally:
        stop.set()
        sender.join()

    [mail] = smtp.take()
    text = mail.get_body(["plain"]).get_content()
    assert (mail["To"], mail["Subject"]) == (ANN, "W2Meet can’t read your calendar “work”")
    assert get_work_calendar(client)["reason"] in text
    assert f"/week/{ANN}/calendars" in text
    assert "secret" not in text


def test_she_gets_no_second_email_until_the_calendar_has_worked_again(client, feed, send):
    respond(client, feed, REJECTED)
    assert len(send()) == 1

    with later(days=2):
        for response in (REJECTED, OUTAGE, REJECTED):
            respond(client, feed, response)
        put(client, WORK, {"kind": "feed", "url": build_url(feed)})
        sync_due()
        assert send() == []

        for response in (HEALTHY_FEED, REJECTED):
            respond(client, feed, response)
        assert len(send()) == 1


@pytest.mark.parametrize("status", ["401 Unauthorized", "403 Forbidden", "404 Not Found", "410 Gone"])
def test_link_that_is_denied_or_gone_is_reported_after_an_hour(client, feed, send, status):
    put(client, WORK, {"kind": "feed", "url": feed.url})  # without a password
    respond(client, feed, respond_with(b"", status))
    counts = []

    with later(seconds=0) as clock:
        for minutes in (20, 35, 15):
            clock.shift(timedelta(minutes=minutes))
            sync_due()
            counts.append(len(send()))

    assert counts == [0, 0, 1]


def test_link_that_is_back_within_the_hour_is_not_reported(client, feed, send):
    respond(client, feed, NOT_FOUND)
    feed.behave = HEALTHY_FEED

    with later(hours=2):
        assert send() == []
        sync_due()
        assert send() == []


@pytest.mark.parametrize("mend", ["sync", "remove"])
def test_calendar_that_is_mended_before_the_email_is_not_reported(client, feed, send, mend):
    respond(client, feed, REJECTED)
    if mend == "sync":
        respond(client, feed, HEALTHY_FEED)
    else:
        client.delete(WORK)

    assert send() == []


@pytest.mark.parametrize("cause", ["outage", "lost key", "holidays"])
def test_other_failures_are_not_reported(client, feed, send, settings, cause):
    feed.behave = OUTAGE if cause == "outage" else REJECTED
    if cause == "lost key":
        settings.CALENDAR_KEYS = [Fernet.generate_key().decode()]
    if cause == "holidays":
        put(client, WORK, {"kind": "feed", "url": build_url(feed), "transparent": "busy"})
    sync_again(client)

    with later(days=2):
        assert (sync_again(client)["state"] != "ok", send()) == (True, [])


def test_revoked_consent_is_reported(client, google, send):
    connect(client, google)
    google.revoke_all_grants()
    sync_again(client)

    assert len(send()) == 1


def test_chosen_calendar_that_is_gone_is_reported_after_an_hour(client, google, send):
    google.busy["team"] = [(NINE, NINE + timedelta(hours=1))]
    connect(client, google, calendars=["primary", "team"])
    google.errors["team"] = "notFound"
    assert (sync_again(client)["state"], send()) == ("ok", [])

    with later(hours=1):
        sync_due()
        assert len(send()) == 1


@pytest.mark.parametrize("response", [REJECTED, NOT_FOUND], ids=["401", "404"])
def test_calendar_that_failed_before_the_upgrade_is_not_reported(client, feed, send, response):
    respond(client, feed, response)
    redis = django_redis.get_redis_connection()
    record = json.loads(redis.hget(keys.calendars(ANN), "work"))
    del record["alert"]
    redis.hset(keys.calendars(ANN), "work", json.dumps(record))

    for days in (1, 2):
        with later(days=days):
            sync_again(client)
            assert send() == []


@pytest.mark.parametrize(
    "reason",
    [
        "example.org asks for a password.",
        "example.org denies access to this address.",
        "example.org does not accept this username and password.",
        "example.org does not list this calendar.",
        "example.org has nothing at this address.",
        "example.org no longer has this calendar.",
        "example.org shows none of the chosen calendars.",
        "Google Calendar does not find this calendar, or does not show it to this account.",
        "Microsoft 365 does not find this calendar.",
        "Microsoft 365 does not let W2Meet read this calendar.",
        "Microsoft 365 no longer gives access: it has been revoked or has expired. Connect it again.",
    ],
)
def test_error_that_an_earlier_release_has_stored_still_needs_the_owner(reason):
    assert alerts.needs_owner(Calendar(name="work", kind="feed", state="failing", reason=reason))


@pytest.mark.parametrize(("reply", "retries"), [("451 4.3.0 Try later", 1), ("550 5.1.1 No such user", 0)])
def test_rejected_email_is_sent_again_unless_the_mailbox_is_unknown(client, feed, smtp, send, reply, retries):
    respond(client, feed, REJECTED)
    smtp.replies["RCPT"] = reply
    assert send() == []
    smtp.replies.clear()
    assert send() == []

    with later(hours=2):
        assert [len(send()), len(send())] == [retries, 0]


def test_email_waits_for_the_end_of_an_outage_of_the_mail_server(client, feed, smtp, send):
    respond(client, feed, REJECTED)
    smtp.replies["EHLO"] = ""
    with pytest.raises(OSError, match="closed"):
        send()
    smtp.replies.clear()

    assert len(send()) == 1


def test_email_is_in_the_language_of_her_last_login(client, feed, send):
    users.update(ANN, lambda user: {"language": "de"})
    respond(client, feed, REJECTED)

    [email] = send()

    assert email["Subject"] == "W2Meet kann deinen Kalender „work“ nicht lesen"
    assert get_work_calendar(client)["reason"] not in email.get_body(("plain",)).get_content()
