"""A real mail server, Exim, and real calendars that open invitations: evolution-data-server and khal."""

import json
import os
import pwd
import re
import shutil
import smtplib
import subprocess
import tempfile
from collections.abc import Sequence
from email import message_from_bytes, policy
from email.message import EmailMessage
from pathlib import Path
from urllib.parse import quote

from tests.support.system.certificates import create_server_context
from tests.support.system.servers import HOST, Server, free_port

SECONDS = 60
ATTEMPTS, TIMEOUT = 3, 124  # evolution-data-server hangs now and then when it starts
USERNAME, PASSWORD = "w2meet", "p@ss:wörd/1"
# It accepts email from authenticated clients over TLS, and delivers it to one directory. It relays nothing.
_EXIM = """
primary_hostname = mail.example.org
local_interfaces = 127.0.0.1
spool_directory = FOLDER/spool
log_file_path = FOLDER/%slog
pid_file_path = FOLDER/pid
exim_user = USER
exim_group = USER
tls_advertise_hosts = *
tls_on_connect_ports = TLS_PORT
tls_certificate = FOLDER/authority.pem
tls_privatekey = FOLDER/key.pem
acl_smtp_rcpt = check
keep_environment =
begin acl
check:
  accept authenticated = *
  deny
begin routers
here:
  driver = accept
  transport = here
begin transports
here:
  driver = appendfile
  maildir_format
  directory = FOLDER/mail
  user = USER
begin authenticators
plain:
  driver = plaintext
  public_name = PLAIN
  server_prompts = :
  server_advertise_condition = ${if def:tls_in_cipher}
  server_condition = ${if and {{eq{$auth2}{NAME}}{eq{$auth3}{PASSWORD}}}}
"""
_KHAL = """
[calendars]
[[mine]]
path = FOLDER/calendar
[default]
default_calendar = mine
[sqlite]
path = FOLDER/khal.db
[locale]
local_timezone = Europe/Berlin
default_timezone = Europe/Berlin
timeformat = %H:%M
dateformat = %Y-%m-%d
longdateformat = %Y-%m-%d
datetimeformat = %Y-%m-%d %H:%M
longdatetimeformat = %Y-%m-%d %H:%M
"""


class Exim(Server):
    """A mail server that stores all messages in the directory `mail`."""

    def __init__(self, program: str) -> None:
        # Not in a folder of pytest, which only root can read: Exim is another user then.
        self._temporary = tempfile.TemporaryDirectory(prefix="w2meet-test-")
        self.folder, self.port, self.tls_port = Path(self._temporary.name), free_port(), free_port()
        _, self.authority = create_server_context(self.folder)
        user = "Debian-exim" if os.getuid() == 0 else pwd.getpwuid(os.getuid()).pw_name
        values = {"FOLDER": str(self.folder), "USER": user, "NAME": USERNAME, "PASSWORD": PASSWORD}
        values["TLS_PORT"] = str(self.tls_port)
        configuration = self.folder / "exim.conf"
        configuration.write_text(re.sub("|".join(values), lambda found: values[found[0]], _EXIM))
        for path in (self.folder, self.authority, self.folder / "key.pem"):
            shutil.chown(path, user)
        ports = f"{self.port} : {self.tls_port}"
        super().__init__([program, "-C", str(configuration), "-bdf", "-q5s", "-oX", ports])

    def close(self) -> None:
        """Stop it, and delete its folder."""
        super().close()
        self._temporary.cleanup()

    def ready(self) -> bool:
        """Return whether it sends its SMTP greeting."""
        try:
            with smtplib.SMTP(HOST, self.port, local_hostname="localhost", timeout=SECONDS) as client:
                return client.noop()[0] == 250
        except OSError:
            return False

    @property
    def settings(self) -> dict[str, str]:
        """The settings with which W2Meet sends its emails here."""
        return {
            "MAIL_URL": f"smtp://{USERNAME}:{quote(PASSWORD, safe='')}@{HOST}:{self.port}",
            # Not the recipients' domain: a Message-ID has this one after hexadecimal digits, which may be "dee".
            "MAIL_FROM": "W2Meet <meetings@example.com>",
            "REQUESTS_CA_BUNDLE": str(self.authority),
        }

    @property
    def mails(self) -> list[EmailMessage]:
        """All emails so far, in order."""
        files = sorted(Path(self.folder, "mail", "new").glob("*"), key=lambda file: file.stat().st_mtime_ns)
        return [message_from_bytes(file.read_bytes(), policy=policy.default) for file in files]  # type: ignore[misc]


def read_invitation(mail: EmailMessage) -> str:
    """Return the calendar file that a mail program opens."""
    part = mail.get_body(("calendar",))
    assert part, mail
    lines = str(part.get_content()).splitlines()
    assert f"METHOD:{part.get_param('method')}" in lines
    return "".join(f"{line}\r\n" for line in lines)


def open_with_evolution(folder: Path, mailboxes: Sequence[Sequence[str]]) -> list[list[str]]:
    """Return the entries of each person whose calendar gets these files, one after the other."""
    folder.mkdir()
    script = str(Path(__file__).with_name("evolution.py"))
    for _ in range(ATTEMPTS):
        process = subprocess.run(
            ["timeout", str(SECONDS), "dbus-run-session", "--", "/usr/bin/python3", script],
            input=json.dumps(mailboxes),
            env={"HOME": str(folder), "PATH": os.environ["PATH"]},
            stdout=subprocess.PIPE,
            stderr=subprocess.DEVNULL,  # it logs warnings about its environment
            text=True,
            check=False,
        )
        if process.returncode != TIMEOUT:
            break
    entries: list[list[str]] = json.loads(process.stdout)
    return entries


def open_with_khal(folder: Path, files: Sequence[str]) -> list[str]:
    """Return what khal lists after each file, from January 2030 on."""
    Path(folder, "calendar").mkdir(parents=True)
    configuration, file, shown = folder / "khal.conf", folder / "invite.ics", []
    configuration.write_text(_KHAL.replace("FOLDER", str(folder)))
    # Unlike W2Meet, khal needs the time zone rules of the system.
    khal = ["env", "-u", "PYTHONTZPATH", "khal", "--config", str(configuration)]
    for text in files:
        file.write_text(text, newline="")
        subprocess.run([*khal, "import", "--batch", str(file)], timeout=SECONDS, check=True, stdin=subprocess.DEVNULL)
        listing = [*khal, "list", "--format", "{start} {cancelled}{title}", "2030-01-01", "60d"]
        shown.append(subprocess.run(listing, timeout=SECONDS, check=True, capture_output=True, text=True).stdout)
    return shown
