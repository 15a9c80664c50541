"""A school class behind one IP address: 30 browsers open an event, answer, and correct their answers at once."""

import html
import re
import shutil
from collections import Counter
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from itertools import cycle
from pathlib import Path
from urllib.parse import urljoin, urlsplit

import pytest
import requests
from requests.adapters import HTTPAdapter
from urllib3.util import Retry

from tests.support.pages.parsing import BROWSER, find_loaded_urls, read_form
from tests.support.system.gateway import Gateway
from tests.support.system.servers import HOST, System, free_port

pytestmark = pytest.mark.long

PUPILS = 30
CONNECTIONS = 6  # that a browser opens to each host and port
EVENT = {
    "title": "School trip",
    "timezone": "Europe/Berlin",
    "dates": ["2030-01-08", "2030-01-09"],
    "start": "08:00",
    "end": "16:00",
    "min_attendees": 1,
}


@pytest.fixture(scope="module")
def system(tmp_path_factory: pytest.TempPathFactory) -> Iterator[System]:
    folder = tmp_path_factory.mktemp("data")
    with System(ACCESS="token", EVENTS="everyone", DATA_DIR=str(folder), FORWARDED_ALLOW_IPS=HOST) as running:
        yield running


@pytest.fixture(params=["without the gateway", "with the gateway"])
def urls(request: pytest.FixtureRequest, system: System) -> Iterator[dict[str, str]]:
    """The addresses at which browsers find the services."""
    if "without" in request.param:
        yield dict(zip(system.urls.values(), system.urls.values(), strict=True))
        return
    if not shutil.which("haproxy"):
        pytest.skip("haproxy is not installed")
    ports = [free_port(), free_port()]
    env = {
        "AVAILABILITY_SERVICE": urlsplit(system.availability).netloc,
        "SUGGESTION_SERVICE": urlsplit(system.suggestions).netloc,
        "AVAILABILITY_SERVICE_BIND": f"{HOST}:{ports[0]}",
        "SUGGESTION_SERVICE_BIND": f"{HOST}:{ports[1]}",
    }
    default = re.search(r"MAX_CONNECTIONS_PER_ADDRESS (\d+)", Path("compose/haproxy.cfg").read_text())
    assert default
    with Gateway(system.users, **env, MAX_CONNECTIONS_PER_ADDRESS=default[1], CLIENT_TIMEOUT="12s") as gateway:
        yield dict(zip(system.urls.values(), [gateway.url, *(f"http://{HOST}:{port}" for port in ports)], strict=True))


class Pupil:
    """A browser. Its connections stay open."""

    def __init__(self, name: str, urls: dict[str, str]) -> None:
        self.name, self.urls = name, urls
        self.statuses: Counter[int] = Counter()
        self.page, *self.others = (requests.Session() for _ in range(CONNECTIONS))
        self.page.headers["Accept"] = BROWSER
        # As browsers do if the server has closed an idle connection.
        again = HTTPAdapter(
            max_retries=Retry(connect=0, read=1, allowed_methods=None, respect_retry_after_header=False)
        )
        for session in (self.page, *self.others):
            session.mount("http://", again)

    def answer(self, event: str) -> None:
        """Open the event, submit an answer, and correct it."""
        page = self.open(event)
        for hour in ("09", "10"):
            fields = read_form(page) | {"name": self.name, "free": [f"2030-01-08.{hour}"]}
            page = self.open(event, fields)

    def open(self, event: str, fields: dict[str, object] | None = None) -> requests.Response:
        """Load a page with all that it needs."""
        method = "GET" if fields is None else "POST"
        page = self.page.request(method, event, data=fields, headers={"Referer": event}, timeout=60)
        text = html.unescape(page.text)
        addresses = [
            urljoin(event, address)
            for address in [*find_loaded_urls(text), *re.findall(r'data-source="([^"]+)"', text)]
        ]
        for inner, outer in self.urls.items():
            addresses = [address.replace(inner, outer) for address in addresses]
        with ThreadPoolExecutor(len(self.others)) as pool:
            responses = list(
                pool.map(lambda session, part: session.get(part, timeout=60), cycle(self.others), addresses)
            )
        self.statuses.update(response.status_code for response in [*page.history, page, *responses])
        return page


def test_class_behind_one_address_answers_at_once(system: System, urls: dict[str, str]) -> None:
    created = requests.post(f"{system.users}/events", json=EVENT, timeout=30).json()
    event = f"{urls[system.users]}/event/{created['id']}"
    pupils = [Pupil(f"Pupil {number}", urls) for number in range(PUPILS)]

    with ThreadPoolExecutor(PUPILS) as pool:
        list(pool.map(lambda pupil: pupil.answer(event), pupils))

    statuses = sum((pupil.statuses for pupil in pupils), Counter[int]())
    assert statuses.keys() <= {200, 302}, statuses
    assert statuses[302] == 2 * PUPILS
    participants = requests.get(f"{system.users}/events/{created['id']}", timeout=30).json()["people"]
    assert {person["name"] for person in participants} == {pupil.name for pupil in pupils}
