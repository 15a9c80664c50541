"""Data that release 1.8 has left: its own moved dates, and those of 1.9 after a rollback.

Release 1.8 runs here only to write that data.
"""

import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import NamedTuple
from urllib.parse import urlencode

import pytest
import requests

from tests.support.pages.parsing import read_form
from tests.support.system.commands import run
from tests.support.system.releases import OldService, unpack_release
from tests.support.system.servers import Redis, Service
from tests.support.users import factories

pytestmark = pytest.mark.long

RELEASE_1_8 = "69f32944"
ANN, BEN = factories.email("ann"), factories.email("ben")
SERIES = {
    "attendees": [ANN, BEN],
    "timezone": "UTC",
    "start": "2030-01-07T09:00:00Z",
    "end": "2030-01-07T10:00:00Z",
    "repeat": "weekly",
    "until": "2030-01-21",
}
WITH_MOVED, WITHOUT_MOVED = ["07 09:00", "15 11:00", "21 09:00"], ["07 09:00", "21 09:00"]


class Releases(NamedTuple):
    """Both releases on one Redis, and the browser of the organizer Ann."""

    new: str
    old: str
    old_source: Path
    redis_url: str
    browser: requests.Session

    def submit(self, url, **typed):
        response = self.browser.post(url, read_form(self.browser.get(url)) | typed)
        assert response.status_code == 200, response.text
        return response

    def book_and_move(self, base_url):
        """Book the series, and move its second date. Return the paths of the series and of where that leads."""
        series = self.submit(f"{base_url}/event/book?{urlencode(SERIES, doseq=True)}", title="Sync").url
        moved = self.submit(f"{series}/reschedule?date=2030-01-14&manual", begin="2030-01-15T11:00").url
        return series.removeprefix(base_url), moved.removeprefix(base_url)

    def act_as_ben(self, path, **fields):
        with requests.Session() as ben:
            ben.cookies.set("w2meet_email", BEN)
            page = ben.get(self.new + path.rpartition("/")[0])
            assert ben.post(self.new + path, read_form(page) | fields).ok

    def get_busy_times(self, email):
        busy = self.browser.get(f"{self.new}/users/{email}/busy?start=2030-01-01&end=2030-02-01").json()
        return [interval["start"][8:16].replace("T", " ") for interval in busy["busy"]]

    def repair(self, *, is_old=False):
        if is_old:
            command = ["env", f"REDIS_URL={self.redis_url}", sys.executable, "user_service/manage.py", "run_worker"]
            subprocess.run([*command, "--once"], cwd=self.old_source, check=True, capture_output=True)
        else:
            assert run("user_service", "run_worker", "--once", REDIS_URL=self.redis_url).code == 0


@pytest.fixture(scope="module")
def servers(tmp_path_factory: pytest.TempPathFactory) -> Iterator[tuple[Redis, str, str, Path]]:
    folder = tmp_path_factory.mktemp("moved")
    source = unpack_release(RELEASE_1_8, folder / "source")
    with (
        Redis(folder) as redis,
        Service("user-service", REDIS_URL=redis.url) as new,
        OldService(source, "user-service", REDIS_URL=redis.url) as old,
    ):
        yield redis, new.url, old.url, source


@pytest.fixture
def releases(servers) -> Iterator[Releases]:
    redis, new, old, source = servers
    with redis.client() as client:
        for key in client.scan_iter("*{*"):
            client.delete(key)
    for name in ("ann", "ben"):
        factories.create_user(new, name, *factories.ALWAYS)
    with requests.Session() as browser:
        browser.headers.update({"Accept-Language": "en-GB"})
        browser.cookies.set("w2meet_email", ANN)
        yield Releases(new, old, source, redis.url, browser)


def test_moved_date_of_1_8_stays_a_meeting_of_its_own(releases: Releases) -> None:
    series, moved = releases.book_and_move(releases.old)
    browser, url = releases.browser, releases.new + series

    assert (moved in browser.get(url).text, series in browser.get(releases.new + moved).text) == (True, True)
    questions = [
        browser.post(f"{url}/change", read_form(browser.get(url)) | {"delete": "1"}),
        browser.post(f"{url}/people", read_form(browser.get(url)) | {"remove": "Ben"}),
        browser.get(f"{url}/change"),
    ]
    assert ["This does not change Tue 15 Jan, 11:00." in page.text for page in questions] == [True] * 3
    assert browser.post(f"{url}/slot", read_form(browser.get(url)) | {"hold": "2030-01-14"}).status_code == 409

    releases.act_as_ben(f"{series}/people", remove="Ben", sure="remove")
    assert (releases.get_busy_times(ANN), releases.get_busy_times(BEN)) == (WITH_MOVED, [])


def test_change_of_a_series_during_a_rollback_ends_its_moves(releases: Releases) -> None:
    series, _ = releases.book_and_move(releases.new)

    releases.submit(f"{releases.old}{series}/change", title="Weekly")
    releases.repair()

    assert "moved" not in releases.browser.get(releases.new + series.replace("event", "events")).json()
    assert releases.get_busy_times(BEN) == WITHOUT_MOVED


@pytest.mark.parametrize(
    ("booked", "ann_attends", "ben_attends"), [([], True, True), ([BEN], True, False), ([ANN], False, False)], ids=str
)
def test_upgrading_again_checks_who_is_still_free(releases: Releases, booked, ann_attends, ben_attends) -> None:
    series, _ = releases.book_and_move(releases.new)
    for day in ("2030-01-07", "2030-01-21"):  # a busy attendee must not cancel even their only date
        releases.act_as_ben(f"{series}/absences", person="Ben", miss=day)
    releases.repair(is_old=True)
    assert (releases.get_busy_times(ANN), releases.get_busy_times(BEN)) == (WITHOUT_MOVED, [])
    if booked:
        other = {"title": "Call", "attendees": booked, "start": "2030-01-15T11:30:00Z", "end": "2030-01-15T12:30:00Z"}
        assert releases.browser.put(f"{releases.old}/bookings/call", json=other).status_code == 201

    releases.repair()

    assert ["15 11:00" in releases.get_busy_times(email) for email in (ANN, BEN)] == [ann_attends, ben_attends]
    listed = releases.browser.get(f"{releases.new}/users/{BEN}/meetings?start=2030-01-15&end=2030-01-16").json()
    assert ("Sync" in [meeting["title"] for meeting in listed["results"]]) == ben_attends
