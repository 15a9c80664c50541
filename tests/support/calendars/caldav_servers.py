"""Real CalDAV servers, each with one user.

Radicale and Xandikos come with the tests, SOGo and DAViCal are installed from Debian, and Cyrus (Fastmail's) and
sabre/dav (Nextcloud's) are unpacked from it.
"""

import imaplib
import os
import shutil
import signal
import sqlite3
import subprocess
import sys
import tempfile
from hashlib import md5
from pathlib import Path

import pytest
import requests
from icalendar import Calendar, Timezone
from requests.adapters import HTTPAdapter
from requests.auth import AuthBase, HTTPBasicAuth, HTTPDigestAuth
from urllib3.util import Retry

from tests.support.api.stub_server import Behavior, StubServer, respond_with
from tests.support.system import debian
from tests.support.system.servers import HOST, Server, free_port

USERNAME = "ann"
PASSWORD = "sécret"


class CalDAVServer(Server):
    """A server with the calendars of one user at `home`. Its data is deleted when it is closed."""

    home = ""
    address = "/"  # what its users enter
    auth: AuthBase = HTTPBasicAuth(USERNAME.encode(), PASSWORD.encode())

    def __init__(self, command: list[str], port: int, env: dict[str, str] | None = None) -> None:
        super().__init__(command, env)
        self.url = f"http://{HOST}:{port}"
        self.session = requests.Session()
        self.session.auth = self.auth
        # SOGo expects a proxy before it: it drops one of some hundred requests.
        self.session.mount("http://", HTTPAdapter(max_retries=Retry(3, allowed_methods=None, backoff_factor=0.1)))

    def ready(self) -> bool:
        try:
            return self.session.request("PROPFIND", self.url + self.home, timeout=30).status_code < 500
        except requests.RequestException:
            return False

    def add_calendar(self, name: str) -> None:
        assert self.session.request("MKCALENDAR", f"{self.url}{self.home}{name}/").status_code == 201

    def delete_calendar(self, name: str) -> None:
        assert self.session.delete(f"{self.url}{self.home}{name}/").ok

    def put(self, calendar: str, uid: str, *lines: str, change: tuple[str, ...] = ()) -> None:
        """Store an event with these lines, and those of a changed occurrence."""
        start = ["BEGIN:VEVENT", f"UID:{calendar}-{uid}", "DTSTAMP:20260101T000000Z", "SUMMARY:Doctor"]
        event = [line for part in (lines, change) if part for line in (*start, *part, "END:VEVENT")]
        for zone in {line.partition("TZID=")[2].partition(":")[0] for line in lines if "TZID=" in line}:
            event[:0] = Timezone.from_tzid(zone).to_ical().decode().splitlines()
        text = "\r\n".join(["BEGIN:VCALENDAR", "VERSION:2.0", "PRODID:-//tests//EN", *event, "END:VCALENDAR", ""])
        headers = {"Content-Type": "text/calendar; charset=utf-8"}
        response = self.session.put(f"{self.url}{self.home}{calendar}/{uid}.ics", text.encode(), headers=headers)
        assert response.ok, response.text

    def delete(self, calendar: str, uid: str) -> None:
        """Delete an event."""
        assert self.session.delete(f"{self.url}{self.home}{calendar}/{uid}.ics").ok

    def forward_from(self, proxy: StubServer) -> Behavior:
        """Return the behavior with which a stub passes its requests on to this server."""

        def forward(connection):
            request = proxy.received[-1]
            method, path, _ = request.line.split()
            headers = {name: request.headers[name] for name in ("Depth", "Content-Type")}
            response = self.session.request(method, self.url + path, data=request.body, headers=headers)
            respond_with(response.content, f"{response.status_code} {response.reason}", "application/xml")(connection)

        return forward

    def close(self) -> None:
        self.session.close()
        super().close()


class Radicale(CalDAVServer):
    """Radicale, in a folder of its own."""

    home = f"/{USERNAME}/"

    def __init__(self) -> None:
        self._folder = tempfile.TemporaryDirectory(prefix="w2meet-test-")
        self._users = Path(self._folder.name, "users")
        self.set_password(PASSWORD)
        port = free_port()
        users_in = ["--auth-type", "htpasswd", "--auth-htpasswd-filename", str(self._users)]
        options = ["--auth-htpasswd-encryption", "plain", "--auth-delay", "0.01", "--no-ssl"]
        server_args = ["--storage-filesystem-folder", f"{self._folder.name}/data", "--hosts", f"{HOST}:{port}"]
        super().__init__([sys.executable, "-m", "radicale", "-C", "", *users_in, *options, *server_args], port)

    def set_password(self, password: str) -> None:
        self._users.write_text(f"{USERNAME}:{password}\n")

    def close(self) -> None:
        super().close()
        self._folder.cleanup()


class Xandikos(CalDAVServer):
    """Xandikos, in a folder of its own."""

    home = f"/{USERNAME}/calendars/"
    start_with: tuple[str, ...] = (sys.executable, "-m", "xandikos", "serve")

    def __init__(self) -> None:
        self._folder = tempfile.TemporaryDirectory(prefix="w2meet-test-")
        port = free_port()
        server_args = ["--defaults", "--current-user-principal", f"/{USERNAME}/", "-l", HOST, "-p", str(port)]
        env = {"XDG_DATA_HOME": f"{self._folder.name}/state"}
        super().__init__([*self.start_with, "-d", f"{self._folder.name}/data", *server_args], port, env)

    def close(self) -> None:
        super().close()
        self._folder.cleanup()


class OldXandikos(Xandikos):
    """The release in Debian 12, which finds a series by its first occurrence only."""

    start_with = ("/usr/bin/xandikos",)

    def __init__(self) -> None:
        if not Path(*self.start_with).exists():
            pytest.skip("Debian's Xandikos is not installed")
        super().__init__()


def run_as(user: str, folder: str) -> list[str]:
    """Return a command prefix that switches to this user, who gets the folder. It is empty without root."""
    if os.getuid():
        return []
    shutil.chown(folder, user)
    return ["setpriv", "--reuid", user, "--regid", user, "--clear-groups", "env", f"HOME={folder}"]


class Postgres(Server):
    """An empty PostgreSQL in a folder of its own, in which every local user is an administrator."""

    def __init__(self) -> None:
        programs = max(Path("/usr/lib/postgresql").glob("*/bin"), default=None)
        if programs is None:
            pytest.skip("PostgreSQL is not installed")
        self._folder = tempfile.TemporaryDirectory(prefix="w2meet-test-")
        self.port, data = free_port(), f"{self._folder.name}/data"
        start = run_as("postgres", self._folder.name)
        options = ["--username=postgres", "--auth=trust", "--no-sync", "--encoding=UTF8", "--locale=C"]
        create = [*start, str(programs / "initdb"), *options, data]
        subprocess.run(create, cwd=self._folder.name, check=True, capture_output=True)
        server_args = ["-D", data, "-h", HOST, "-p", str(self.port), "-k", "", "-F"]
        super().__init__([*start, str(programs / "postgres"), *server_args])
        self.login = {"PGHOST": HOST, "PGPORT": str(self.port), "PGUSER": "postgres"}

    def ready(self) -> bool:
        return (
            subprocess.run(["pg_isready"], env=os.environ | self.login, capture_output=True, check=False).returncode
            == 0
        )

    def run(self, *command: str, text: str = "") -> None:
        """Run a program that connects to it."""
        result = subprocess.run(
            command, env=os.environ | self.login, input=text, capture_output=True, text=True, check=False
        )
        assert result.returncode == 0, result.stderr

    def close(self) -> None:
        super().close()
        self._folder.cleanup()


class WithPostgres(CalDAVServer):
    """A server with its data in a PostgreSQL of its own."""

    program = ""

    def __init__(self) -> None:
        if not Path(self.program).exists():
            pytest.skip(f"{type(self).__name__} is not installed")
        self.postgres = Postgres().__enter__()
        try:
            super().__init__(*self.prepare())
        except BaseException:
            self.postgres.close()
            raise

    def prepare(self) -> tuple[list[str], int, dict[str, str]]:
        """Create the data, and return the command, the port, and the environment."""
        raise NotImplementedError

    def close(self) -> None:
        super().close()
        self.postgres.close()


class SOGo(WithPostgres):
    """SOGo. It only runs as its own user."""

    program = "/usr/sbin/sogod"
    home = f"/SOGo/dav/{USERNAME}/Calendar/"
    address = "/SOGo/dav/"

    def prepare(self) -> tuple[list[str], int, dict[str, str]]:
        if os.getuid():
            pytest.skip("SOGo runs as a user of its own, which takes root")
        sql = f"""CREATE TABLE people (c_uid text, c_name text, c_password text, c_cn text, mail text);
            INSERT INTO people VALUES ('{USERNAME}', '{USERNAME}', '{PASSWORD}', 'Ann', '{USERNAME}@example.org')"""
        self.postgres.run("psql", "--quiet", text=sql)
        self._folder = tempfile.TemporaryDirectory(prefix="w2meet-test-")
        port, database = free_port(), f"postgresql://postgres@{HOST}:{self.postgres.port}/postgres"
        source = f'type = sql; id = people; viewURL = "{database}/people"; userPasswordAlgorithm = plain'
        settings = {
            "WOPort": f"{HOST}:{port}",
            "WONoDetach": "YES",
            "WOWorkersCount": "3",
            "WOLogFile": "-",
            "WOPidFile": f"{self._folder.name}/pid",
            "SOGoMemcachedHost": f"{self._folder.name}/none",
            "SOGoProfileURL": f"{database}/profiles",
            "OCSFolderInfoURL": f"{database}/folders",
            "OCSSessionsFolderURL": f"{database}/sessions",
            "SOGoUserSources": f"({{ {source}; canAuthenticate = YES; }})",
        }
        options = [part for name, value in settings.items() for part in (f"-{name}", value)]
        return [*run_as("sogo", self._folder.name), self.program, *options], port, {}

    def stop(self, number: signal.Signals = signal.SIGKILL) -> int:
        """Stop it immediately. A graceful shutdown takes half a minute."""
        return super().stop(number)

    def close(self) -> None:
        super().close()
        self._folder.cleanup()


class DAViCal(WithPostgres):
    """DAViCal, in the web server of PHP."""

    program = "/usr/share/davical/dba/create-database.sh"
    home = f"/caldav.php/{USERNAME}/"

    def prepare(self) -> tuple[list[str], int, dict[str, str]]:
        self.postgres.run("sh", self.program, "davical", "admin")
        sql = f"""INSERT INTO usr (username, fullname, email, password, active)
            VALUES ('{USERNAME}', 'Ann', '{USERNAME}@example.org', '**{PASSWORD}', true);
            INSERT INTO principal (type_id, user_no, displayname, default_privileges)
            SELECT 1, user_no, fullname, 0::BIT(24) FROM usr WHERE username = '{USERNAME}'"""
        self.postgres.run("psql", "--quiet", "davical", text=sql)
        port, pages = free_port(), "/usr/share/davical/htdocs"
        # Its configuration names the database and the user. The rest comes from the environment.
        return ["php", "-S", f"{HOST}:{port}", "-t", pages], port, self.postgres.login


class Cyrus(CalDAVServer):
    """Cyrus IMAP, which Fastmail develops and runs. It refuses to run as root."""

    home = f"/dav/calendars/user/{USERNAME}/"

    def __init__(self) -> None:
        root = debian.unpack(
            "cyrus",
            *("cyrus-caldav", "cyrus-common", "cyrus-imapd", "libclamav12", "libical3", "libmspack0", "libpcre3"),
            *(
                "libsasl2-modules",
                "libsasl2-modules-db",
                "libshp2",
                "libwrap0",
                "libxapian30",
                "libzephyr4",
                "sasl2-bin",
            ),
        )
        self._folder = tempfile.TemporaryDirectory(prefix="w2meet-test-")
        folder, port, self._imap = Path(self._folder.name), free_port(), free_port()
        programs, is_root = root / "usr/lib/cyrus/bin", os.getuid() == 0
        libraries = root / "usr/lib"
        env = {
            "LD_LIBRARY_PATH": debian.find_libraries(root),
            "SASL_PATH": str(next(libraries.glob("*/sasl2"))),
            "CYRUS_USER": "nobody" if is_root else os.environ["USER"],
        }
        settings = {
            "configdirectory": folder / "conf",
            "partition-default": folder / "spool",
            "defaultpartition": "default",
            "admins": "cyrus",
            "httpmodules": "caldav",
            "allowplaintext": "yes",
            "unixhierarchysep": "yes",
            "delete_mode": "immediate",
            "servername": "localhost",
            "zoneinfo_dir": folder / "zones",
            "sasl_pwcheck_method": "auxprop",
            "sasl_auxprop_plugin": "sasldb",
            "sasl_sasldb_path": folder / "sasldb",
        }
        (folder / "imapd.conf").write_text("".join(f"{name}: {value}\n" for name, value in settings.items()))
        services = "\n".join(
            f'{name} cmd="{programs / program} -C {folder}/imapd.conf" listen="{HOST}:{number}"'
            for name, program, number in (("http", "httpd", port), ("imap", "imapd", self._imap))
        )
        recover = f'recover cmd="{programs}/ctl_cyrusdb -C {folder}/imapd.conf -r"'
        (folder / "cyrus.conf").write_text(f"START {{\n{recover}\n}}\nSERVICES {{\n{services}\n}}\nEVENTS {{\n}}\n")
        for name in ("conf/db", "conf/socket", "conf/proc", "conf/log", "conf/msg", "conf/quota", "conf/user", "spool"):
            (folder / name).mkdir(parents=True)
        self._write_zone(folder / "zones", "Europe/Paris")
        for user in (USERNAME, "cyrus"):
            command = [root / "usr/sbin/saslpasswd2", "-p", "-c", "-f", folder / "sasldb", "-u", "localhost", user]
            subprocess.run(command, input=PASSWORD.encode(), env=os.environ | env, check=True)
        if is_root:
            subprocess.run(["chown", "-R", "nobody", folder], check=True)
        start = ["setpriv", "--reuid", "nobody", "--regid", "nogroup", "--clear-groups"] if is_root else []
        server_args = ["-C", f"{folder}/imapd.conf", "-M", f"{folder}/cyrus.conf", "-p", f"{folder}/pid", "-D"]
        super().__init__([*start, str(programs / "master"), *server_args], port, env)

    def _write_zone(self, folder: Path, name: str) -> None:
        """Cyrus does not start without the definition of a time zone."""
        calendar = Calendar()
        calendar.add_component(Timezone.from_tzid(name))
        file = folder / f"{name}.ics"
        file.parent.mkdir(parents=True)
        file.write_bytes(calendar.to_ical())
        (folder / "zones.tab").write_text(f"{name}\n")

    def ready(self) -> bool:
        """Create the user's mailbox, which calendars need, as soon as IMAP responds."""
        try:
            with imaplib.IMAP4(HOST, self._imap, timeout=30) as connection:
                connection.authenticate("PLAIN", lambda _: f"\0cyrus\0{PASSWORD}".encode())
                connection.create(f"user/{USERNAME}")
        except OSError:
            return False
        return super().ready()

    def close(self) -> None:
        super().close()
        self._folder.cleanup()


def find_php() -> tuple[Path, list[str], dict[str, str]]:
    """Return the folder, the command and the environment of a PHP that has the libraries of sabre."""
    php = ("php8.2-cli", "php8.2-common", "php8.2-mbstring", "php8.2-sqlite3", "php8.2-xml")
    root = debian.unpack("sabre", *php, "php-sabre-dav", "php-sabre-vobject")
    modules = ["pdo", "pdo_sqlite", "dom", "xml", "xmlreader", "xmlwriter", "simplexml", "ctype", "mbstring", "iconv"]
    options = {
        "extension_dir": next((root / "usr/lib/php").glob("2*")),
        "include_path": root / "usr/share/php",
        "error_reporting": 0,
    }
    settings = [f"-d{name}={value}" for name, value in options.items()] + [f"-dextension={name}" for name in modules]
    return root, [str(root / "usr/bin/php8.2"), "-n", *settings], {"LD_LIBRARY_PATH": debian.find_libraries(root)}


class SabreDAV(CalDAVServer):
    """sabre/dav, on which Nextcloud and Baikal are built. It requires Digest authentication."""

    home = f"/calendars/{USERNAME}/"
    auth = HTTPDigestAuth(USERNAME, PASSWORD)

    def __init__(self) -> None:
        self._folder = tempfile.TemporaryDirectory(prefix="w2meet-test-")
        root, command, env = find_php()
        port, database = free_port(), Path(self._folder.name, "db.sqlite")
        with sqlite3.connect(database) as connection:
            for name in ("principals", "calendars", "users"):
                schema = root / f"usr/share/doc/php-sabre-dav/examples/sql/sqlite.{name}.sql"
                connection.executescript(schema.read_text())
            digest = md5(f"{USERNAME}:SabreDAV:{PASSWORD}".encode()).hexdigest()
            connection.execute("INSERT INTO users (username, digesta1) VALUES (?, ?)", (USERNAME, digest))
            connection.execute("INSERT INTO principals (uri) VALUES (?)", (f"principals/{USERNAME}",))
        connection.close()
        script = str(Path(__file__).parent / "sabredav.php")
        super().__init__([*command, "-S", f"{HOST}:{port}", script], port, env | {"DATABASE": str(database)})

    def close(self) -> None:
        super().close()
        self._folder.cleanup()
