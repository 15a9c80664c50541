"""W2Meet behind nginx and Apache: with the lines of compose/README.md, TLS, and compressed JSON."""

import re
from collections.abc import Callable, Iterator
from datetime import date, timedelta
from pathlib import Path
from urllib.parse import urlsplit

import pytest
import requests

from compose.launcher.config import SERVICES, env_name
from tests.support.certificates import create_server_context
from tests.support.gateway import Gateway
from tests.support.pages import BROWSER, FormReader
from tests.support.problems import assert_problem
from tests.support.servers import HOST, ROOT, Server, System, free_port

pytestmark = pytest.mark.outside

NAME = "meet.example.org"
ANN, BOB = "ann@example.org", "bob@example.org"
DAY = date.today() + timedelta(days=7)  # noqa: DTZ011
MANUAL = (ROOT / "compose" / "README.md").read_text()
COMMANDS = {"nginx": ["-c"], "apache2": ["-D", "FOREGROUND", "-f"]}
AROUND = {
    "nginx": """
        daemon off;
        user root;
        pid FOLDER/pid;
        error_log stderr;
        events {}
        http {
            access_log off;
            client_body_temp_path FOLDER/body;
            proxy_temp_path FOLDER/proxy;
            fastcgi_temp_path FOLDER/fastcgi;
            uwsgi_temp_path FOLDER/uwsgi;
            scgi_temp_path FOLDER/scgi;
            gzip on;
            gzip_types application/json;
            SERVER
        }
    """,
    "apache2": """
        LoadModule mpm_event_module /usr/lib/apache2/modules/mod_mpm_event.so
        LoadModule authz_core_module /usr/lib/apache2/modules/mod_authz_core.so
        LoadModule filter_module /usr/lib/apache2/modules/mod_filter.so
        LoadModule deflate_module /usr/lib/apache2/modules/mod_deflate.so
        LoadModule proxy_module /usr/lib/apache2/modules/mod_proxy.so
        LoadModule proxy_http_module /usr/lib/apache2/modules/mod_proxy_http.so
        LoadModule ssl_module /usr/lib/apache2/modules/mod_ssl.so
        ServerName meet.example.org
        User www-data
        Group www-data
        PidFile FOLDER/pid
        DefaultRuntimeDir FOLDER
        ErrorLog /dev/stderr
        Listen 127.0.0.1:PORT
        AddOutputFilterByType DEFLATE application/json
        SERVER
    """,
}


def week_from(begin: str) -> dict[str, object]:
    """Return the body that makes a user free each day from this time."""
    days = ("monday", "tuesday", "wednesday", "thursday", "friday", "saturday", "sunday")
    return {"intervals": [{"day": day, "start": begin, "end": "17:00"} for day in days]}


class Proxy(Server):
    """A proxy on a free port. Its clients send the `Host` that they would send to port 443."""

    def __init__(self, program: str, folder: Path, behind: str) -> None:
        port = str(free_port())
        _, certificate = create_server_context(folder)
        name = Path(program).name
        (server,) = re.findall(rf"```{name.removesuffix('2')}\n(.*?)```", MANUAL, re.DOTALL)
        replaced = {"listen 443": f"listen {HOST}:443", "443": port, f"http://{HOST}:8001": behind}
        replaced |= {"/etc/ssl/meet.pem": str(certificate), "/etc/ssl/meet.key": str(folder / "key.pem")}
        for old, new in replaced.items():
            server = server.replace(old, new)
        around = AROUND[name].replace("FOLDER", str(folder)).replace("PORT", port)
        (folder / "configuration").write_text(around.replace("SERVER", server))
        super().__init__([program, *COMMANDS[name], str(folder / "configuration")])
        self.url = f"https://{HOST}:{port}"
        self.certificate = str(certificate)
        self.browser = requests.Session()
        self.browser.headers["Host"] = NAME

    def request(self, method: str, path: str, **extra: object) -> requests.Response:
        """Send a request, and follow no redirect: no server runs at the manual's example address."""
        options = {"verify": self.certificate, "allow_redirects": False, "timeout": 60}
        return self.browser.request(method, self.url + path, **options, **extra)

    def ready(self) -> bool:
        """Return whether it forwards requests."""
        try:
            return self.request("GET", "/health").ok
        except requests.ConnectionError:
            return False


@pytest.fixture(scope="module")
def gateway(program: Callable[[str], str], tmp_path_factory: pytest.TempPathFactory) -> Iterator[Gateway]:
    """The gateway in front of the three services, which know their public name."""
    program("haproxy")
    public = {env_name(name, "PUBLIC_URL"): f"https://{NAME}" for name in SERVICES}
    with System(DATA_DIR=str(tmp_path_factory.mktemp("data")), ALLOWED_HOSTS=NAME, **public) as system:
        others = {env_name(name, "")[:-1]: system.urls[name].removeprefix("http://") for name in SERVICES}
        with Gateway(system.users, **others, FORWARDED_PROTO="https", TRUSTED_PROXIES="127.0.0.0/8") as gateway:
            yield gateway


@pytest.fixture(scope="module", params=COMMANDS)
def proxy(
    request: pytest.FixtureRequest,
    program: Callable[[str], str],
    gateway: Gateway,
    tmp_path_factory: pytest.TempPathFactory,
) -> Iterator[Proxy]:
    with Proxy(program(request.param), tmp_path_factory.mktemp("proxy"), gateway.url) as running:
        for email in (ANN, BOB):
            running.request("POST", "/users", json={"email": email, "name": email[:3], "timezone": "Europe/Berlin"})
            assert running.request("PUT", f"/users/{email}/availability", json=week_from("08:00")).status_code == 200
        yield running


def test_a_group_finds_a_time(proxy: Proxy) -> None:
    query = {"start": str(DAY), "attendees": f"{ANN},{BOB}"}

    assert len(proxy.request("GET", "/suggestions", params=query).json()["suggestions"]) == 1
    page = proxy.request("GET", "/find", params=query, headers={"Accept": BROWSER})
    assert (page.status_code, page.headers["Content-Type"]) == (200, "text/html; charset=utf-8")


def test_a_form_is_accepted_and_leads_to_a_page_of_the_same_site(proxy: Proxy) -> None:
    headers = {"Accept": BROWSER, "Origin": f"https://{NAME}", "Referer": f"https://{NAME}/event/new"}
    form = FormReader(proxy.request("GET", "/event/new", headers=headers).text).fields
    cookies = {"Cookie": "; ".join(f"{cookie.name}={cookie.value}" for cookie in proxy.browser.cookies)}

    form |= {"title": ["Lunch"], "kind": ["dates"], "dates": [str(DAY)], "timezone": ["Europe/Berlin"]}
    created = proxy.request("POST", "/event/new", data=form, headers=headers | cookies)

    assert created.status_code == 302, created.text
    page = proxy.request("GET", urlsplit(created.headers["Location"]).path, headers=headers)
    assert f"https://{NAME}/event/" in page.text


def test_a_change_needs_the_current_version_and_no_older_one(proxy: Proxy) -> None:
    """The proxies change an `ETag` when they compress."""
    read = proxy.request("GET", f"/users/{ANN}/availability")
    tag = read.headers["ETag"]
    assert read.headers["Content-Encoding"] == "gzip"
    assert tag.startswith("W/") or tag.endswith('-gzip"')
    assert proxy.request("GET", f"/users/{ANN}/availability", headers={"If-None-Match": tag}).status_code == 304

    first, second = (
        proxy.request("PUT", f"/users/{ANN}/availability", json=week_from(begin), headers={"If-Match": tag})
        for begin in ("09:00", "10:00")
    )

    assert first.status_code == 200
    assert_problem(second, 412, code="precondition-failed")


def test_the_largest_requests_reach_the_service(proxy: Proxy) -> None:
    event = "BEGIN:VEVENT\r\nUID:{}\r\nDTSTART:20300107T100000Z\r\nDTEND:20300107T110000Z\r\nEND:VEVENT\r\n"
    events = "".join(event.format(f"{number}-{'x' * 500}") for number in range(5_000))
    calendar = f"BEGIN:VCALENDAR\r\nVERSION:2.0\r\nPRODID:-//test//EN\r\n{events}END:VCALENDAR\r\n"
    stored = proxy.request(
        "PUT", f"/users/{ANN}/calendars/work", data=calendar, headers={"Content-Type": "text/calendar"}
    )
    assert stored.status_code == 202, stored.text

    assert_problem(proxy.request("GET", f"/suggestions?attendees={'x' * 64_000}"), 400)
    assert proxy.request("GET", f"/users/{ANN}", headers={"Authorization": f"Bearer {'x' * 18_000}"}).status_code == 200
