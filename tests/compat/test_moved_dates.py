"""Release 1.8 made a meeting of each moved date, and linked it with its series. They are ordinary meetings now.

In its recorded store, Ann's series is on four Mondays at 08:00 UTC. The second has moved to Wednesday, 14 January.
The third has moved to Tuesday, 20 January, which Ben has declined. Cleo has declined the fourth.
"""

import json
import re
from collections.abc import Iterator
from typing import Any, NamedTuple

import pytest
import requests
from cryptography.fernet import Fernet

from tests.compat import stores
from tests.support.access.tokens import auth_headers
from tests.support.mail.mail_server import MailServer
from tests.support.pages.parsing import read_form
from tests.support.system.commands import run
from tests.support.system.servers import Redis, Service, eventually
from tests.support.system.worker import Worker
from user_service.contrib.notifications.tasks import DEBOUNCE_SECONDS
from user_service.store import keys

RELEASE_1_8 = "69f32944"
ANN, BEN, CLEO = (f"{name}@example.org" for name in ("ann", "ben", "cleo"))
SERIES, WEDNESDAY, TUESDAY = "mry5dps0krca7080", "sw37pejavybgr37q", "5e6qc5b6grw27x39"
SERIES_UID = "a2723abe-ce69-525d-930e-c6e78b0c18c7"
UIDS = {WEDNESDAY: "5bc97bc7-b0a3-54ec-9330-b93118734278", TUESDAY: "7d359d3a-2199-577f-9bac-76f3ee563129"}
LINKS = {"2060-01-12": [WEDNESDAY, 47354880], "2060-01-19": [TUESDAY, 47363520]}
OUTBOXES = {SERIES: "unmailed:{59}", WEDNESDAY: "unmailed:{35}", TUESDAY: "unmailed:{15}"}
RESERVED = {ANN: [5, 14, 20, 26], BEN: [5, 14, 26], CLEO: [5, 14, 20]}


class Site(NamedTuple):
    """The user service, running on the recorded store."""

    url: str
    redis: Redis
    mail: MailServer
    env: dict[str, str]
    tokens: dict[str, str]

    def get(self, path: str, email: str = ANN) -> requests.Response:
        response = requests.get(self.url + path, headers=auth_headers(self.tokens[email]), timeout=30)
        assert response.ok, response.text
        return response

    def submit(self, email: str, event_id: str, action: str, **fields: str) -> requests.Response:
        with requests.Session() as browser:
            browser.headers.update(auth_headers(self.tokens[email]))
            page = f"{self.url}/event/{event_id}"
            form_url = f"{page}/{action}" if action.startswith("reschedule") else page
            return browser.post(f"{page}/{action}", read_form(browser.get(form_url)) | fields)

    def read_stored(self, event_id: str) -> dict[str, Any]:
        with self.redis.client() as client:
            return json.loads(client.hget(keys.event(event_id), "event"))

    def list_reserved_days(self) -> dict[str, list[int]]:
        """Return the days of January on which each user is busy from 08:00 UTC, but for the "Review" on the 8th."""
        days = {}
        for email in RESERVED:
            busy = self.get(f"/users/{email}/busy?start=2060-01-01&end=2060-02-01", email).json()
            starts = [each["start"] for each in busy["busy"]]
            days[email] = [int(start[8:10]) for start in starts if "T08:00" in start and "-08T" not in start]
        return days

    def receive(self) -> list[tuple[str, str]]:
        """Have the worker compare the three events with their logs. Return each email's recipient and UID."""
        with self.redis.client() as client:
            for event_id, outbox in OUTBOXES.items():
                client.zadd(outbox, {event_id: 0})
                client.hincrby(keys.event(event_id), "changed_at", -DEBOUNCE_SECONDS)
            with Worker(self.redis.url, **self.env):
                eventually(lambda: not client.exists(*OUTBOXES.values()), "empty outboxes", seconds=60)
        emails = []
        for email in self.mail.take():
            files = [part.get_content() for part in email.walk() if part.get_content_type() == "text/calendar"]
            emails.append((email["To"].addresses[0].addr_spec, read_uid(files[0]) if files else ""))
        return sorted(emails)


def read_uid(calendar: str) -> str:
    [uid] = re.findall(r"^UID:(\S+)", calendar, re.MULTILINE)
    return uid


@pytest.fixture(scope="module")
def recorded(tmp_path_factory: pytest.TempPathFactory) -> Iterator[tuple[Site, dict[bytes, bytes]]]:
    """The site, and a dump of each key in its store."""
    with Redis(tmp_path_factory.mktemp("moved")) as redis, redis.client() as client, MailServer() as mail:
        stores.load(RELEASE_1_8, client)
        client.delete(*client.keys("unmailed:*"))  # emails about other events
        env = {"MAIL_URL": mail.url, "MAIL_FROM": "meet@example.org", "CALENDAR_KEYS": Fernet.generate_key().decode()}
        env |= {"REDIS_URL": redis.url, "ACCESS": "token"}
        tokens = {email: run("user_service", "create_token", email, **env).out.strip() for email in RESERVED}
        with Service("user-service", **env) as service:
            yield Site(service.url, redis, mail, env, tokens), {key: client.dump(key) for key in client.scan_iter()}


@pytest.fixture
def site(recorded: tuple[Site, dict[bytes, bytes]]) -> Site:
    site, dumps = recorded
    with site.redis.client() as client:
        client.flushdb()
        for key, dump in dumps.items():
            client.restore(key, 0, dump)
    return site


def test_moved_dates_open_as_ordinary_meetings_and_the_upgrade_emails_nobody(site: Site) -> None:
    assert run("user_service", "run_worker", "--once", **site.env).code == 0  # which repairs the store

    assert site.receive() == []
    assert site.list_reserved_days() == RESERVED
    assert site.read_stored(SERIES)["moved"] == LINKS
    for event_id, names in [(WEDNESDAY, ["Ann", "Ben", "Cleo"]), (TUESDAY, ["Ann", "Cleo"])]:
        event = site.get(f"/events/{event_id}").json()
        assert [person["name"] for person in event["people"]] == names
        assert read_uid(site.get(f"/event/{event_id}/calendar").text) == UIDS[event_id]
        page = site.get(f"/event/{event_id}").text
        assert ("Cancel meeting" in page, SERIES in page) == (True, False)
    listed = site.get(f"/users/{BEN}/meetings?start=2060-01-01&end=2060-02-01", BEN).json()["results"]
    ids = [meeting["url"].rpartition("/")[2] for meeting in listed if meeting["title"] == "Planning"]
    assert ids == [SERIES, WEDNESDAY]


def test_declining_the_series_leaves_its_former_dates_alone(site: Site) -> None:
    assert site.submit(BEN, SERIES, "people", remove="Ben", sure="remove").ok

    assert site.list_reserved_days() == RESERVED | {BEN: [14]}
    assert site.read_stored(SERIES)["moved"] == LINKS
    assert site.receive() == [(ANN, ""), (BEN, SERIES_UID)]


def test_rescheduling_the_series_keeps_the_links_and_the_skipped_weeks(site: Site) -> None:
    assert site.submit(ANN, SERIES, "reschedule?manual", begin="2060-01-07T09:00", until="2060-01-28").history

    assert site.list_reserved_days() == {ANN: [7, 14, 20, 28], BEN: [7, 14, 28], CLEO: [7, 14, 20, 28]}
    stored = site.read_stored(SERIES)
    assert (stored["series"][2], stored["moved"]) == (["2060-01-14", "2060-01-21"], LINKS)
    assert site.receive() == [(email, SERIES_UID) for email in RESERVED]


def test_date_that_is_moved_today_is_stored_beside_the_links(site: Site) -> None:
    assert site.submit(ANN, SERIES, "reschedule?date=2060-01-26&manual", begin="2060-01-28T09:00").history

    assert site.read_stored(SERIES)["moved"] == LINKS | {"2060-01-26": ["none", 47375040]}
    assert site.list_reserved_days()[BEN] == [5, 14, 28]

    assert site.submit(ANN, SERIES, "reschedule?date=2060-01-26&manual", begin="2060-01-26T09:00").history
    assert site.read_stored(SERIES)["moved"] == LINKS


def test_changed_meeting_keeps_its_link_and_uid_and_blocks_the_date_of_its_series(site: Site) -> None:
    assert site.submit(ANN, WEDNESDAY, "reschedule?manual", begin="2060-01-12T09:00").history

    confirmation = site.submit(ANN, SERIES, "slot", hold="2060-01-12")

    assert "Not everyone can come then" in confirmation.text
    assert site.read_stored(WEDNESDAY)["moved_from"] == [SERIES, 47352000, 47352060]
    assert site.read_stored(SERIES)["series"][2] == list(LINKS)
    assert site.receive() == [(email, UIDS[WEDNESDAY]) for email in RESERVED]


def test_restored_date_can_be_moved_like_any_other(site: Site) -> None:
    assert site.submit(ANN, SERIES, "slot", hold="2060-01-12").ok
    assert site.read_stored(SERIES)["moved"] == LINKS

    assert site.submit(ANN, SERIES, "reschedule?date=2060-01-12&manual", begin="2060-01-15T09:00").history

    assert site.read_stored(SERIES)["moved"] == LINKS | {"2060-01-12": ["none", 47356320]}
    assert site.list_reserved_days()[BEN] == [5, 14, 15, 26]
