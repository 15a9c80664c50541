"""The SMTP client. Django's email backend is not used, because it has no opportunistic STARTTLS."""

import os
import re
import smtplib
import ssl
from base64 import b64encode
from collections.abc import Iterator
from contextlib import contextmanager
from email.message import EmailMessage
from email.utils import parseaddr
from pathlib import Path
from urllib.parse import unquote

from django.conf import settings
from requests.utils import DEFAULT_CA_BUNDLE_PATH

from common.exceptions import ServiceUnavailable

CONNECT_TIMEOUT_SECONDS = 60  # applies to each reply up to and including the login
# The server may scan a message for spam. A shorter timeout would cause duplicates (RFC 5321, section 4.5.3.2).
SEND_TIMEOUT_SECONDS = 600

# These errors concern a single message. After any other error, the next message would fail too.
MESSAGE_ERRORS = (smtplib.SMTPRecipientsRefused, smtplib.SMTPDataError, smtplib.SMTPNotSupportedError, ValueError)

# Replies that say that a mailbox does not exist or is disabled: the status codes of RFC 3463, or the words of servers
# that send none. Other 5xx replies may report a daily limit, or a mistake in our settings. Microsoft 365 uses 5.4.1 for
# an unknown mailbox, but also to deny relaying.
_NO_MAILBOX = re.compile(
    rb"5\.1\.(?:[1-36]|10)\b|5\.2\.1\b.*(?:disabled|inactive)|5\.4\.1\b.*recipient address rejected|"
    rb"(?![245]\.\d).*(?:no such user|unknown user|user unknown|unrouteable address)",
    re.IGNORECASE,
)

_ADDRESS = re.compile(r"[^\s<>@]+@[^\s<>]+")
_MAX_REPLY_LENGTH = 500

_PERMANENT_FAILURE = 500
_AUTH_SUCCEEDED = 235
_AUTH_MECHANISM_UNSUPPORTED = 504


@contextmanager
def connect() -> Iterator[smtplib.SMTP]:
    """Open a session with the server in MAIL_URL.

    Credentials are only sent to a server with a valid certificate. A relay that needs no login is often on the local
    network, so its certificate is not verified.

    Raises:
        OSError: The connection or the login failed. This includes all errors of smtplib.
    """
    url = settings.MAIL_URL
    assert url, "email is only sent if MAIL_URL is set"
    assert url.hostname, "the setting is validated at startup"
    context = create_ssl_context(verify=bool(url.username))
    # Without a local host name, smtplib looks it up in DNS, which can take half a minute.
    _, _, local_hostname = _get_sender().rpartition("@")
    smtp: smtplib.SMTP
    if url.scheme == "smtps":
        port = url.port or 465
        smtp = smtplib.SMTP_SSL(url.hostname, port, local_hostname, timeout=CONNECT_TIMEOUT_SECONDS, context=context)
    else:
        port = url.port or (587 if url.username else 25)
        smtp = smtplib.SMTP(url.hostname, port, local_hostname, timeout=CONNECT_TIMEOUT_SECONDS)
    with smtp:
        smtp.ehlo_or_helo_if_needed()
        if url.scheme == "smtp" and (url.username or smtp.has_extn("starttls")):
            smtp.starttls(context=context)
        if url.username:
            log_in(smtp, unquote(url.username), unquote(url.password or ""))
        assert smtp.sock, "the session is open"
        smtp.sock.settimeout(SEND_TIMEOUT_SECONDS)
        yield smtp


def send_message(smtp: smtplib.SMTP, message: EmailMessage, recipient: str) -> None:
    # SMTP.send_message() would put ">" before lines that begin with "From ".
    smtp.sendmail(_get_sender(), recipient, message.as_bytes())


def is_unknown_mailbox(exc: Exception) -> bool:
    """Return whether the server has rejected the recipient permanently, so that a retry is useless."""
    if not isinstance(exc, smtplib.SMTPRecipientsRefused):
        return False
    code, reply = next(iter(exc.recipients.values()))
    return code >= _PERMANENT_FAILURE and _NO_MAILBOX.match(reply) is not None


def create_ssl_context(*, verify: bool) -> ssl.SSLContext:
    """Return a context that trusts the same CAs as our HTTP clients or, without `verify`, any certificate."""
    if not verify:  # loading the CA certificates takes longer than sending a message
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        context.check_hostname = False
        context.verify_mode = ssl.CERT_NONE
        return context
    bundle = os.environ.get("REQUESTS_CA_BUNDLE")
    if not bundle:
        context = ssl.create_default_context()
        context.load_verify_locations(DEFAULT_CA_BUNDLE_PATH)  # some Python builds for macOS have no system CAs
        return context
    if Path(bundle).is_dir():
        return ssl.create_default_context(capath=bundle)
    return ssl.create_default_context(cafile=bundle)


def log_in(smtp: smtplib.SMTP, username: str, password: str) -> None:
    """Like `SMTP.login`, but also for credentials that are not ASCII.

    Raises:
        SMTPAuthenticationError: The server rejected the credentials.
    """
    if username.isascii() and password.isascii():
        smtp.login(username, password)
        return
    smtp.ehlo_or_helo_if_needed()  # required again after STARTTLS
    code, reply = smtp.docmd("AUTH", "PLAIN " + _base64(f"\0{username}\0{password}"))
    if code == _AUTH_MECHANISM_UNSUPPORTED:  # Microsoft 365 has no PLAIN
        smtp.docmd("AUTH", "LOGIN " + _base64(username))
        code, reply = smtp.docmd(_base64(password))
    if code != _AUTH_SUCCEEDED:
        raise smtplib.SMTPAuthenticationError(code, reply)


def format_error(exc: Exception) -> str:
    """Describe a failure for the log. Of an SMTP reply only the code is used, because the text may name the address."""
    if isinstance(exc, smtplib.SMTPRecipientsRefused):
        code, _ = next(iter(exc.recipients.values()))
        return str(code)
    if isinstance(exc, smtplib.SMTPResponseException):
        return f"{type(exc).__name__} {exc.smtp_code}"
    if isinstance(exc, (OSError, ServiceUnavailable)):
        return str(exc)
    return type(exc).__name__


def format_reply(exc: Exception) -> str:
    """Return the reply with which the server rejected a message, on one line.

    Addresses are masked, so that a stored reply needs no update when its recipient is deleted or changes their email.
    """
    if isinstance(exc, smtplib.SMTPRecipientsRefused):
        code, reply = next(iter(exc.recipients.values()))
        text = reply.decode(errors="replace")
    elif isinstance(exc, smtplib.SMTPResponseException):
        code = exc.smtp_code
        text = exc.smtp_error.decode(errors="replace") if isinstance(exc.smtp_error, bytes) else exc.smtp_error
    else:
        return format_error(exc)
    return _ADDRESS.sub("ADDRESS", " ".join([str(code), *text.split()])[:_MAX_REPLY_LENGTH])


def _get_sender() -> str:
    _, address = parseaddr(settings.MAIL_FROM)
    return address


def _base64(text: str) -> str:
    return b64encode(text.encode()).decode()
