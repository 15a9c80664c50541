"""Fakes of large calendar providers, at which tests cannot have accounts."""

import socket
from base64 import b64encode
from urllib.parse import unquote

from tests.support.api.stub_server import Behavior, StubServer, respond_with

USERNAME, PASSWORD = "ann@example.org", "abcd-efgh-ijkl-mnop"
EVENT = """BEGIN:VCALENDAR
VERSION:2.0
PRODID:-//Apple Inc.//iPhone OS 18.0//EN
BEGIN:VEVENT
UID:1
DTSTART:20270302T090000Z
DTEND:20270302T100000Z
SUMMARY:Doctor
END:VEVENT
END:VCALENDAR
""".replace("\n", "\r\n")
ADDRESSES = (
    "<C:calendar-user-address-set><href>mailto:Ann@icloud.example</href><href>/17170/principal/</href>"
    "<href>urn:uuid:17170</href></C:calendar-user-address-set>"
)
NOT_FOUND = respond_with(b"", "404 Not Found", "text/plain")
NAMESPACES = 'xmlns="DAV:" xmlns:C="urn:ietf:params:xml:ns:caldav" xmlns:S="http://calendarserver.org/ns/"'


def multistatus(*responses: str) -> Behavior:
    content = f'<?xml version="1.0"?><multistatus {NAMESPACES}>{"".join(responses)}</multistatus>'.encode()
    return respond_with(content, "207 Multi-Status", "application/xml; charset=utf-8")


def response(href: str, found: str, missing: str = "") -> str:
    """Return a resource with its properties, and the missing ones."""
    return f"<response><href>{href}</href>{propstat(found, '200 OK')}{propstat(missing, '404 Not Found')}</response>"


def propstat(properties: str, status: str) -> str:
    if not properties:
        return ""
    return f"<propstat><prop>{properties}</prop><status>HTTP/1.1 {status}</status></propstat>"


def link(name: str, href: str) -> str:
    return f"<{name}><href>{href}</href></{name}>"


def calendar(extra: str = "", version: str = "1", reports: str = "<C:calendar-query/>") -> str:
    """Return the properties of a calendar."""
    return (
        f"<resourcetype><collection/><C:calendar/></resourcetype><sync-token>{version}</sync-token>{extra}"
        f"<supported-report-set><supported-report><report>{reports}</report></supported-report></supported-report-set>"
    )


class CalDAVProvider(StubServer):
    """Routes by method and path, such as `PROPFIND /`: 404 if `routes` has no entry, and 401 without the password."""

    realm = "CalDAV"

    def __init__(self) -> None:
        super().__init__()
        self.behave = self._behave
        self.routes: dict[str, Behavior] = {}

    @property
    def requested(self) -> list[str]:
        """Methods and paths of all requests."""
        return [received.line.removesuffix(" HTTP/1.1") for received in self.received]

    def _behave(self, connection: socket.socket) -> None:
        password = b64encode(f"{USERNAME}:{PASSWORD}".encode()).decode()
        if self.received[-1].headers.get("Authorization") != f"Basic {password}":
            challenge = f'WWW-Authenticate: Basic realm="{self.realm}"'
            return respond_with(b"", "401 Unauthorized", "text/html", challenge)(connection)
        return self.routes.get(unquote(self.requested[-1]), NOT_FOUND)(connection)


class ICloud(CalDAVProvider):
    """iCloud: its users are on one host and their calendars on another.

    A calendar-query lists the calendar itself as well, without calendar-data.
    """

    realm = "MMCalDav"

    def __init__(self, calendars: CalDAVProvider) -> None:
        super().__init__()
        home, work = "/17170/calendars/", "/17170/calendars/work/"
        self.routes = {
            "PROPFIND /": multistatus(
                response("/", link("current-user-principal", "/17170/principal/"), "<C:calendar-home-set/>")
            ),
            "PROPFIND /17170/principal/": multistatus(
                response("/17170/principal/", link("C:calendar-home-set", calendars.url + home) + ADDRESSES)
            ),
        }
        calendars.routes = {
            f"PROPFIND {home}": multistatus(
                response(home, "<resourcetype><collection/></resourcetype>", "<C:schedule-calendar-transp/>"),
                response(f"{home}inbox/", "<resourcetype><collection/><C:schedule-inbox/></resourcetype>"),
                response(work, calendar("<S:getctag>HwoQEgwAAA</S:getctag>")),
            ),
            f"REPORT {work}": multistatus(
                response(work, "", "<C:calendar-data/>"),
                response(f"{work}1.ics", f"<C:calendar-data><![CDATA[{EVENT}]]></C:calendar-data>"),
            ),
        }


class Nextcloud(CalDAVProvider):
    """Nextcloud: redirects from the well-known address, and spells the `@` of a user as %40."""

    realm = "Nextcloud"

    def __init__(self) -> None:
        super().__init__()
        dav, home = "/remote.php/dav", "/remote.php/dav/calendars/ann@example.org/"
        work = f"{home.replace('@', '%40')}work/"
        self.routes = {
            "PROPFIND /.well-known/caldav": respond_with(
                b"", "301 Moved Permanently", "text/html", f"Location: {dav}/"
            ),
            f"PROPFIND {dav}/": multistatus(
                response(f"{dav}/", link("current-user-principal", f"{dav}/principals/users/ann@example.org/"))
            ),
            f"PROPFIND {dav}/principals/users/ann@example.org/": multistatus(
                response(
                    f"{dav}/principals/users/ann%40example.org",
                    link("C:calendar-home-set", f"{dav}/calendars/ann%40example.org/"),
                )
            ),
            f"PROPFIND {home}": multistatus(response(work, calendar())),
            f"PROPFIND {home}work/": multistatus(response(work, calendar())),
            f"REPORT {home}work/": multistatus(
                response(f"{work}1.ics", f"<C:calendar-data><![CDATA[{EVENT}]]></C:calendar-data>")
            ),
        }

    def begin_maintenance(self) -> None:
        """Respond as during an update."""
        page = respond_with(b"", "503 Service Unavailable", "application/xml", "X-Nextcloud-Maintenance-Mode: 1")
        self.routes = dict.fromkeys(self.routes, page)


class Outlook(StubServer):
    """A published calendar of Microsoft 365, in a tenant that only accepts browsers."""

    def __init__(self) -> None:
        super().__init__()
        self.behave = self._behave
        self.calendar = f"{self.url}/owa/calendar/a1b2@example.org/c3d4/calendar.ics"

    def _behave(self, connection: socket.socket) -> None:
        received = self.received[-1]
        if "/owa/auth/errorfe.aspx" in received.line:
            return respond_with(b"<html>Something went wrong", "500 Internal Server Error", "text/html")(connection)
        if "Mozilla/5.0" not in received.headers["User-Agent"] or "Chrome/" not in received.headers["User-Agent"]:
            page = "Location: /owa/auth/errorfe.aspx?httpCode=500&owaError=OwaBasicUnsupportedException"
            return respond_with(b"<html>Object moved", "302 Found", "text/html", page)(connection)
        if received.line.split()[1] != self.calendar.removeprefix(self.url):
            return NOT_FOUND(connection)
        return respond_with(EVENT.encode(), "200 OK", "text/calendar; charset=utf-8")(connection)


class Google(StubServer):
    """The secret address of a Google calendar: 404 for another secret, and 429 while `is_busy`."""

    def __init__(self) -> None:
        super().__init__()
        self.behave = self._behave
        self.path = "/calendar/ical/ann%40example.org/private-7c1d/basic.ics"
        self.is_busy = False

    def _behave(self, connection: socket.socket) -> None:
        if self.is_busy:
            return respond_with(b"<html>", "429 Too Many Requests", "text/html", "Retry-After: 3600")(connection)
        if self.received[-1].line.split()[1] != self.path:
            return respond_with(b"<html>", "404 Not Found", "text/html; charset=UTF-8")(connection)
        return respond_with(EVENT.encode(), "200 OK", "text/calendar; charset=UTF-8")(connection)
