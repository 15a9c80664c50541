"""W2Meet behind nginx and Apache: with the lines of common/manual/operating/running.md, TLS, and compressed JSON."""

from collections.abc import Callable, Iterator
from datetime import date, timedelta
from urllib.parse import urlsplit
from uuid import uuid4

import pytest

from compose.launcher.config import SERVICES, env_name
from tests.support.api.problems import assert_problem
from tests.support.pages.parsing import BROWSER, FormReader
from tests.support.system.gateway import Gateway
from tests.support.system.proxy import COMMANDS, NAME, Proxy
from tests.support.system.servers import System

pytestmark = pytest.mark.outside

ANN, BOB = "ann@example.org", "bob@example.org"
DAY = date.today() + timedelta(days=7)  # noqa: DTZ011


def week_from(begin: str) -> dict[str, object]:
    """Return the body that makes a user free each day from this time."""
    days = ("monday", "tuesday", "wednesday", "thursday", "friday", "saturday", "sunday")
    return {"intervals": [{"day": day, "start": begin, "end": "17:00"} for day in days]}


@pytest.fixture(scope="module")
def gateway(program: Callable[[str], str], tmp_path_factory: pytest.TempPathFactory) -> Iterator[Gateway]:
    """The gateway in front of the three services, which know their public name."""
    program("haproxy")
    public = {env_name(name, "PUBLIC_URL"): f"https://{NAME}" for name in SERVICES}
    with System(DATA_DIR=str(tmp_path_factory.mktemp("data")), ACCESS="open", ALLOWED_HOSTS=NAME, **public) as system:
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


def test_a_change_is_not_hidden_by_a_cache(proxy: Proxy) -> None:
    """Apache drops only the URL that was changed from its cache."""
    email = f"cached-{uuid4().hex}@example.org"
    proxy.request("POST", "/users", json={"email": email, "name": "Cyd", "timezone": "Europe/Berlin"})
    assert proxy.request("GET", f"/users/{email}/availability").json()["timezone"] == "Europe/Berlin"

    assert proxy.request("PATCH", f"/users/{email}", json={"timezone": "Europe/Paris"}).status_code == 200

    assert proxy.request("GET", f"/users/{email}/availability").json()["timezone"] == "Europe/Paris"


def test_the_largest_requests_reach_the_service(proxy: Proxy) -> None:
    """The calendar is not Ann's, because it would block her until it has been read."""
    email = f"uploader-{uuid4().hex}@example.org"
    proxy.request("POST", "/users", json={"email": email, "name": "Uma"})
    event = "BEGIN:VEVENT\r\nUID:{}\r\nDTSTART:20300107T100000Z\r\nDTEND:20300107T110000Z\r\nEND:VEVENT\r\n"
    events = "".join(event.format(f"{number}-{'x' * 500}") for number in range(5_000))
    calendar = f"BEGIN:VCALENDAR\r\nVERSION:2.0\r\nPRODID:-//test//EN\r\n{events}END:VCALENDAR\r\n"
    stored = proxy.request(
        "PUT", f"/users/{email}/calendars/work", data=calendar, headers={"Content-Type": "text/calendar"}
    )
    assert stored.status_code == 202, stored.text

    assert_problem(proxy.request("GET", f"/suggestions?attendees={'x' * 64_000}"), 400)
    assert proxy.request("GET", f"/users/{ANN}", headers={"Authorization": f"Bearer {'x' * 18_000}"}).status_code == 200
