"""Services of this release together with those of the previous one, as during an upgrade or a rollback."""

from collections.abc import Iterator
from contextlib import ExitStack
from pathlib import Path
from urllib.parse import urlencode

import pytest
import requests

from common import __version__
from tests.support.pages.parsing import read_form
from tests.support.system.releases import PREVIOUS_RELEASE, OldService, list_earlier_releases, unpack_release
from tests.support.system.servers import Redis, Service
from tests.support.users.factories import ALWAYS, create_user

pytestmark = pytest.mark.long

NAMES = ("user-service", "availability-service", "suggestion-service")
# Which services are new. Each one only calls the one before it, and meets an earlier and a later release of it.
MIXTURES = [(True, True, False), (False, True, True), (True, False, True)]
BUSY = {"kind": "busy", "intervals": [{"start": "2030-01-07T09:00:00Z", "end": "2030-01-07T10:00:00Z"}]}


@pytest.fixture(scope="module")
def release(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """The files of the previous release."""
    return unpack_release(PREVIOUS_RELEASE, tmp_path_factory.mktemp("release"))


@pytest.fixture(scope="module")
def shared_redis(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Redis]:
    with Redis(tmp_path_factory.mktemp("redis")) as redis:
        yield redis


@pytest.fixture(autouse=True)
def delete_data(shared_redis: Redis) -> None:
    with shared_redis.client() as client:
        for key in client.scan_iter("*{*"):
            client.delete(key)


@pytest.fixture(scope="module")
def user_services(release: Path, shared_redis: Redis) -> Iterator[tuple[str, str]]:
    """The URLs of a new and an old user-service on one Redis."""
    env = {"REDIS_URL": shared_redis.url, "WEB_CONCURRENCY": "1"}
    with Service("user-service", **env) as new, OldService(release, "user-service", **env) as old:
        yield new.url, old.url


@pytest.fixture(
    scope="module", params=MIXTURES, ids=lambda mixture: "-".join("new" if new else "old" for new in mixture)
)
def mixed_system(request: pytest.FixtureRequest, release: Path, user_services: tuple[str, str]) -> Iterator[list[str]]:
    """The URLs of the three services, each of this release or of the previous one."""
    new_users, old_users = user_services
    urls = [new_users if request.param[0] else old_users]
    with ExitStack() as running:
        for downstream, name, is_new in zip(NAMES[:-1], NAMES[1:], request.param[1:], strict=True):
            env = {f"{downstream.replace('-', '_').upper()}_URL": urls[-1], "WEB_CONCURRENCY": "1"}
            service = Service(name, **env) if is_new else OldService(release, name, **env)
            urls.append(running.enter_context(service).url)
        yield urls


def test_old_services_run_the_release_before_this_one(user_services: tuple[str, str]) -> None:
    version, commit = list_earlier_releases()[0]

    versions = [requests.get(f"{url}/health", timeout=30).json()["version"] for url in user_services]

    assert (versions, commit) == ([__version__, version], PREVIOUS_RELEASE)


def test_services_of_mixed_releases_work_together(mixed_system: list[str]) -> None:
    users, availability, suggestions = mixed_system
    group = [create_user(users, name, "monday 09-12", "tuesday 09:30-11") for name in ("ann", "bob")]
    assert requests.put(f"{users}/users/{group[0]}/calendars/work", json=BUSY, timeout=30).status_code == 201
    query = {"attendees": group, "start": "2030-01-07", "end": "2030-01-09"}

    common = requests.get(f"{availability}/availability/common", query, timeout=30).json()
    hours = requests.get(f"{availability}/availability/heatmap", query, timeout=30).json()["days"][0]["hours"]
    body = requests.get(f"{suggestions}/suggestions", query | {"limit": 9, "duration": 90}, timeout=30).json()

    assert [interval["start"][:16] for interval in common["common"]] == ["2030-01-07T10:00", "2030-01-08T09:30"]
    assert [hour["available_count"] for hour in hours[8:13]] == [0, 1, 2, 2, 0]
    assert [meeting["start"][:16] for meeting in body["suggestions"]] == ["2030-01-07T10:00", "2030-01-08T09:30"]
    assert body["calendars"]["stale"] == []


LUNCH = {
    "title": "Lunch",
    "timezone": "Europe/Berlin",
    "dates": ["2030-01-07", "2030-01-08"],
    "start": "10:00",
    "end": "14:00",
}


def test_events_work_with_mixed_releases(mixed_system: list[str]) -> None:
    """Ann answers as a user, and is busy on Monday until 11:00. Ben prefers times after 13:00."""
    users, availability, suggestions = mixed_system
    ann = create_user(users, "ann", "monday 09-12", timezone="Europe/Berlin")
    assert requests.put(f"{users}/users/{ann}/calendars/work", json=BUSY, timeout=30).status_code == 201
    event = requests.post(f"{users}/events", json=LUNCH, timeout=30).json()["id"]
    hours = {"date": "2030-01-07", "end": "14:00"}
    intervals = [hours | {"start": "11:30", "if_needed": True}, hours | {"start": "13:00"}]
    for name, body in (("Nick", {"email": ann}), ("Ben", {"intervals": intervals})):
        response = requests.put(f"{users}/events/{event}/people/{name}", json=body, timeout=30)
        assert response.status_code == 201, response.text
    query = {"event": event, "min_attendees": 1}

    common = requests.get(f"{availability}/availability/common", query, timeout=30).json()
    heat = requests.get(f"{availability}/availability/heatmap", query, timeout=30).json()["days"][0]["hours"]
    best = {**query, "prefer": "best", "limit": 9, "duration": 30}
    suggested = requests.get(f"{suggestions}/suggestions", best, timeout=30).json()

    assert [(item["start"][11:16], item["end"][11:16], item["available"]) for item in common["common"]] == [
        ("11:00", "11:30", ["Nick"]),
        ("11:30", "12:00", ["Ben", "Nick"]),
        ("12:00", "14:00", ["Ben"]),
    ]
    assert [hour["available_count"] for hour in heat] == [0, 1, 1, 1]
    assert suggested["suggestions"][0]["start"][11:16] == "11:30"
    assert suggested["suggestions"][0]["available"] == ["Ben", "Nick"]


def test_series_work_with_mixed_releases(mixed_system: list[str]) -> None:
    """Ann has to come to the event, where Ben and Cleo are free when she is not."""
    lunch = {"title": "Lunch", "timezone": "Europe/Berlin", "weekdays": ["tuesday"], "start": "10:00", "end": "14:00"}
    window = {"start": "2030-01-07", "end": "2030-02-04", "repeat": "weekly", "limit": 9}
    users, _, suggestions = mixed_system
    group = [create_user(users, "ann", "tuesday 09-11"), create_user(users, "ben", "tuesday 10-12", "friday 10-12")]
    event = requests.post(f"{users}/events", json=lunch, timeout=30).json()
    address = f"{users}/events/{event['id']}"
    for name, begin, end in (("Ann", "10:00", "11:00"), ("Ben", "11:00", "14:00"), ("Cleo", "11:00", "14:00")):
        hours = {"intervals": [{"day": "tuesday", "start": begin, "end": end}]}
        assert requests.put(f"{address}/people/{name}", json=hours, timeout=30).status_code == 201
    change = {"required_people": ["Ann"], "min_attendees": 1}
    key = {"Authorization": f"Bearer {event['key']}"}
    assert requests.patch(address, json=change, headers=key, timeout=30).status_code == 200

    params = [{"attendees": group, "min_attendees": 2, "timezone": "UTC"}, {"event": event["id"]}]
    results = [requests.get(f"{suggestions}/suggestions", query | window, timeout=30).json() for query in params]

    assert [
        [(series["start"], series["meetings_count"], series["absences_count"]) for series in response["suggestions"]]
        for response in results
    ] == [[("2030-01-08T10:00:00+00:00", 4, 0)], [("2030-01-08T10:00:00+01:00", 4, 8)]]


def test_user_services_of_mixed_releases_share_events(user_services: tuple[str, str]) -> None:
    """An upgrade replaces one worker after the other: each reads and changes what the other has stored."""
    new, old = user_services
    emails = {url: create_user(url, name, "monday 00-24") for url, name in ((new, "ann"), (old, "bob"))}
    created = requests.post(f"{new}/events", json=LUNCH, timeout=30).json()
    path, key = f"/events/{created['id']}", {"Authorization": f"Bearer {created['key']}"}
    for url, email in emails.items():
        response = requests.put(f"{url}{path}/people/{email[:3]}", json={"email": email}, timeout=30)
        assert response.status_code == 201, response.text

    renewed = requests.post(f"{old}{path}/people/ann/key", headers=key, timeout=30)
    assert renewed.status_code == 200, renewed.text
    for url in (new, old):
        body = requests.get(f"{url}{path}/people/ann", headers=key, timeout=30).json()
        assert body["email"] == emails[new]
        assert [email["name"] for email in requests.get(url + path, timeout=30).json()["people"]] == ["ann", "bob"]

    for url, end in ((old, "15:00"), (new, "16:00"), (old, "17:00")):
        changed = requests.patch(url + path, json={"end": end}, headers=key, timeout=30)
        assert (changed.status_code, changed.json()["end"]) == (200, end)
    shown = requests.get(new + path, timeout=30).json()["people"]
    group = requests.post(f"{new}/events/query", json={"event": created["id"]}, timeout=30).json()

    assert [(item["name"], item["unconfirmed"]) for item in shown] == [("ann", True), ("bob", True)]
    monday = group["hours"][0]
    assert {name: [busy for busy in interval if busy[0] < monday[1]] for name, interval in group["busy"].items()} == {
        "ann": [[monday[0] + 240, monday[1]]],  # both answered until 14:00
        "bob": [[monday[0] + 240, monday[1]]],
    }


def test_reservations_follow_the_schedule_with_mixed_releases(user_services: tuple[str, str]) -> None:
    """One release schedules the event, and the other cancels it, removes a participant, or deletes the event."""
    slot = {"start": "2030-01-07T12:00:00+01:00", "end": "2030-01-07T13:00:00+01:00"}
    new, old = user_services
    emails = [create_user(new, name, "monday 00-24") for name in ("ann", "bob")]

    def list_busy() -> list[int]:
        paths = [f"/users/{email}/busy?start=2030-01-07&end=2030-01-08" for email in emails]
        return [len(requests.get(new + path, timeout=30).json()["busy"]) for path in paths]

    for first, second in ((new, old), (old, new)):
        created = requests.post(f"{first}/events", json=LUNCH, timeout=30).json()
        path, key = f"/events/{created['id']}", {"Authorization": f"Bearer {created['key']}"}
        for email in emails:
            requests.put(f"{second}{path}/people/{email[:3]}", json={"email": email}, timeout=30)
        for change, expected in (("/slot", [0, 0]), ("/people/bob", [1, 0]), ("", [0, 0])):
            assert requests.put(f"{first}{path}/slot", json=slot, headers=key, timeout=30).status_code == 200
            assert list_busy() == [1, 1]
            assert requests.delete(f"{second}{path}{change}", headers=key, timeout=30).ok
            assert list_busy() == expected
            requests.delete(f"{second}{path}/slot", headers=key, timeout=30)
            requests.put(f"{second}{path}/people/bob", json={"email": emails[1]}, timeout=30)


@pytest.mark.parametrize("booked_by", ["new", "old"])
def test_one_release_edits_and_cancels_a_series_whose_date_the_other_has_moved(
    user_services: tuple[str, str], booked_by: str
) -> None:
    first, second = user_services if booked_by == "new" else reversed(user_services)
    ann, ben = (create_user(first, name, *ALWAYS) for name in ("ann", "ben"))
    time = {"start": "2030-01-07T09:00:00Z", "end": "2030-01-07T10:00:00Z", "timezone": "UTC"}
    query = urlencode(time | {"attendees": [ann, ben], "repeat": "weekly", "until": "2030-01-21"}, doseq=True)
    with requests.Session() as browser:
        browser.cookies.set("w2meet_email", ann)

        def submit(url: str, **typed: str) -> str:
            response = browser.post(url, read_form(browser.get(url)) | typed)
            assert response.status_code == 200, response.text
            return response.url

        def list_busy(url: str) -> list[str]:
            busy = browser.get(f"{url}/users/{ben}/busy?start=2030-01-01&end=2030-02-01").json()["busy"]
            return [interval["start"][8:13] for interval in busy]

        page = submit(f"{first}/event/book?{query}", title="Sync").removeprefix(first).partition("?")[0]
        submit(f"{first}{page}/reschedule?date=2030-01-14&manual", begin="2030-01-15T11:00")
        submit(f"{second}{page}/change", title="Weekly")

        assert list_busy(first) == list_busy(second) == ["07T09", "15T11", "21T09"]
        assert len(browser.get(first + page.replace("event", "events")).json()["moved"]) == 1

        form = read_form(browser.get(second + page)) | {"delete": "1", "sure": "delete"}
        assert browser.post(f"{second}{page}/change", form, allow_redirects=False).is_redirect
        assert list_busy(first) == []
