"""Send mail about meetings: bookings, and the agreed times of events.

Redis has what each person was last told about a meeting. `send_due` compares that with the meeting as it is now, and
mails the difference. So a repeated request sends nothing, and after an outage of the mail server people hear of the
last state only.

If a process dies after the server has taken a mail and before that is noted, the same mail is sent once more. It has
the same Message-ID, UID and SEQUENCE: many mailboxes drop it, and calendars do not show a second meeting.
"""

import logging
import os
import smtplib
import ssl
import threading
import time
from base64 import b64encode
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from email.utils import parseaddr
from pathlib import Path
from typing import Any
from urllib.parse import unquote

from django.conf import settings
from requests.utils import DEFAULT_CA_BUNDLE_PATH

from common import downstream
from common.api.exceptions import ServiceUnavailable
from user_service.contrib.events import store as events
from user_service.contrib.events.exceptions import LeaseLost
from user_service.contrib.events.notice import Notice
from user_service.contrib.notifications import store as mail
from user_service.contrib.notifications.services.pending import find_changes, identify, write_message

IDLE_SECONDS, LONGEST_PAUSE = 1.0, 300.0
EXTEND_SECONDS = 30
LONGEST_WAIT = 120  # minutes until the next attempt
# People hear of an event once it has not changed for so long: organizers leave out several dates, one by one.
QUIET_SECONDS, LONGEST_QUIET = 10, 60
_FIRST = "@"  # the notice with this name has the time of the first change that people still have to hear of
# The server refuses this mail. After any other error, the next one would fail too.
REFUSED = (smtplib.SMTPRecipientsRefused, smtplib.SMTPDataError, smtplib.SMTPNotSupportedError, ValueError)
SERVER_SECONDS = 60  # for each answer of the mail server until it takes mail
MAIL_SECONDS = 600  # then it may look for spam. Sooner, the mail would go out again (RFC 5321, section 4.5.3.2)

logger = logging.getLogger(__name__)


def send_until(stop: threading.Event) -> None:
    """Send mail until `stop` is set. While the mail server or Redis is down, try less and less often."""
    outage, pause = downstream.get_outage("mail"), IDLE_SECONDS
    while not stop.wait(pause):
        try:
            send_due(stop)
        except (OSError, ServiceUnavailable) as fault:  # smtplib's errors are OSErrors
            outage.begin(explain(fault))
            pause = min(2 * pause, LONGEST_PAUSE)
        else:
            outage.end()
            pause = IDLE_SECONDS


def send_due(stop: threading.Event) -> None:
    """Tell people what has changed. Raise OSError if the mail server is down, and Unavailable."""
    for event_id in mail.get_due_event_ids():
        if stop.is_set() or not (token := mail.claim(event_id)):
            continue
        due: float | None = time.time()
        try:
            due = _tell(event_id, token, stop)
        except LeaseLost:
            pass  # the next round goes on
        except (OSError, ServiceUnavailable):
            mail.release(event_id, token, due)
            raise
        except Exception:
            logger.exception("Sending mail about a meeting failed.")  # try again when the lease ends
            continue
        mail.release(event_id, token, due)


def _tell(event_id: str, token: str, stop: threading.Event) -> float | None:
    """Mail what people do not know yet. Return when to go on, or None if they know everything."""
    told, record, now = mail.fetch_told(event_id), events.get_or_none(event_id), time.time()
    first, quiet_at = told.pop(_FIRST, None), 0
    if record and not record.event.uid:  # a program changes its booking once
        since = first.at if first else record.changed_at
        quiet_at = min(record.changed_at + QUIET_SECONDS, since + LONGEST_QUIET)
    if (is_waiting := quiet_at > now) != bool(first):
        begin = Notice("", 0, 0, "", is_canceled=not is_waiting, at=quiet_at - QUIET_SECONDS, is_sent=not is_waiting)
        mail.note(event_id, token, _FIRST, begin, is_next=is_waiting)
    if is_waiting:
        told, record = {name: question for name, question in told.items() if "@" not in name}, None
    changes = find_changes(told, record)
    due = {name: notice for name, notice in changes.items() if notice.retry_at <= now}
    if not due:
        return min([notice.retry_at for notice in changes.values()] + [quiet_at] * is_waiting, default=None)
    for name in [name for name, notice in due.items() if notice.is_sent]:
        mail.note(event_id, token, name, due.pop(name))
    if due:
        with open_server() as server:
            for name, notice in due.items():
                if not stop.is_set():
                    _send(server, event_id, token, name, notice)
    return now  # there may be more for the same people


def _send(server: smtplib.SMTP, event_id: str, token: str, name: str, notice: Notice) -> None:
    """Send a mail. Before, note when it is due again, in case this process dies."""
    pause = min(2**notice.refusals, LONGEST_WAIT)
    again = notice._replace(refusals=notice.refusals + 1, retry_at=int(time.time()) + 60 * pause)
    unsure = again._replace(is_known=bool(notice.start), known=None)
    mail.note(event_id, token, name, unsure, is_next=True)
    try:
        message = write_message(event_id, name, notice)
        with _hold(event_id, token, name, unsure):
            # send_message would put a > before lines that begin with "From ".
            server.sendmail(parseaddr(settings.MAIL_FROM)[1], parseaddr(message["To"])[1], message.as_bytes())
    except REFUSED as fault:
        logger.warning("The mail server refuses mail %s: %s", identify(event_id, name, notice), explain(fault))
        mail.note(event_id, token, name, again)
        server.rset()  # smtplib forgets it after a refused DATA, and the next mail would be a "nested MAIL command"
    except smtplib.SMTPSenderRefused:
        mail.note(event_id, token, name, notice)  # it would refuse any other, too
        raise
    else:
        mail.note(event_id, token, name, notice._replace(is_sent=True, is_known=bool(notice.start)))


@contextmanager
def _hold(event_id: str, token: str, name: str, notice: Notice) -> Iterator[None]:
    """Extend the lease while a slow server takes a mail."""
    is_done = threading.Event()

    def extend() -> None:
        while not is_done.wait(EXTEND_SECONDS):
            with suppress(LeaseLost, ServiceUnavailable):
                mail.note(event_id, token, name, notice)

    thread = threading.Thread(target=extend, daemon=True)
    thread.start()
    try:
        yield
    finally:
        is_done.set()
        thread.join()


@contextmanager
def open_server() -> Iterator[smtplib.SMTP]:
    """Connect to MAIL_URL. Raise OSError.

    A password is only sent under a valid certificate. A relay that needs none may have any: it is often nearby.
    """
    url = settings.MAIL_URL
    assert url, "without it, there is no mail to send"
    context = create_context(is_secret=bool(url.username))
    # Without a name, smtplib asks the DNS for that of this machine, which may take half a minute.
    own_name = parseaddr(settings.MAIL_FROM)[1].rpartition("@")[2]
    options: dict[str, Any] = {"host": url.hostname, "local_hostname": own_name, "timeout": SERVER_SECONDS}
    if url.scheme == "smtps":
        server: smtplib.SMTP = smtplib.SMTP_SSL(port=url.port or 465, context=context, **options)
    else:
        server = smtplib.SMTP(port=url.port or (587 if url.username else 25), **options)
    with server:
        server.ehlo_or_helo_if_needed()
        if url.scheme == "smtp" and (url.username or server.has_extn("starttls")):
            server.starttls(context=context)
        if url.username:
            log_in(server, unquote(url.username), unquote(url.password or ""))
        assert server.sock, "it is connected"
        server.sock.settimeout(MAIL_SECONDS)
        yield server


def create_context(*, is_secret: bool) -> ssl.SSLContext:
    """Return a TLS context that trusts the certificates which calendars trust or, without a secret to send, any."""
    if not is_secret:  # loading certificates takes longer than sending a mail
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
        return context
    bundle = os.environ.get("REQUESTS_CA_BUNDLE")
    folder = bundle if bundle and Path(bundle).is_dir() else None
    context = ssl.create_default_context(cafile=None if folder else bundle, capath=folder)
    if not bundle:  # some Pythons on a Mac find no certificates of the system
        context.load_verify_locations(DEFAULT_CA_BUNDLE_PATH)
    return context


def log_in(server: smtplib.SMTP, name: str, password: str) -> None:
    """Raise SMTPAuthenticationError if the server refuses. `login` of smtplib takes only ASCII."""
    if f"{name}{password}".isascii():
        server.login(name, password)
        return
    server.ehlo_or_helo_if_needed()  # again, after STARTTLS
    everything, user, secret = (b64encode(text.encode()).decode() for text in (f"\0{name}\0{password}", name, password))
    code, answer = server.docmd("AUTH", f"PLAIN {everything}")
    if code == 504:  # unknown mechanism: Microsoft 365 has no PLAIN
        server.docmd("AUTH", f"LOGIN {user}")
        code, answer = server.docmd(secret)
    if code != 235:
        raise smtplib.SMTPAuthenticationError(code, answer)


def explain(fault: Exception) -> str:
    """Return why a mail was not sent. Of an answer of the server, that is the code: its text may have the address."""
    if isinstance(fault, smtplib.SMTPRecipientsRefused):
        return str(next(iter(fault.recipients.values()))[0])
    if isinstance(fault, smtplib.SMTPResponseException):
        return f"{type(fault).__name__} {fault.smtp_code}"
    return str(fault) if isinstance(fault, (OSError, ServiceUnavailable)) else type(fault).__name__
