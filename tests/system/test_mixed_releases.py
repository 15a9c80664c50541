"""Services of this release together with those of the previous one, as during an upgrade."""

from contextlib import ExitStack
from pathlib import Path

import pytest
import requests

from tests.support.commands import run
from tests.support.factories import create_user
from tests.support.releases import RELEASE, WITH_EVENTS, WITH_SERIES, OldService, unpack_release
from tests.support.servers import Redis, Service

pytestmark = pytest.mark.long

NAMES = ("user-service", "availability-service", "suggestion-service")
# Which services are new. Each one only calls the one before it, and meets an earlier and a later release of it.
MIXTURES = [(True, True, False), (False, True, True), (True, False, True)]
BUSY = {"kind": "busy", "intervals": [{"start": "2030-01-07T09:00:00Z", "end": "2030-01-07T10:00:00Z"}]}


def start(running: ExitStack, release: Path, is_new: tuple[bool, bool, bool], folder: Path) -> list[str]:
    """Start the three services, each of this release or of the other one, and return their URLs."""
    env = {"REDIS_URL": running.enter_context(Redis(folder)).url, "WEB_CONCURRENCY": "1"}
    urls = []
    for name, new in zip(NAMES, is_new, strict=True):
        service = running.enter_context(Service(name, **env) if new else OldService(release, name, **env))
        env[f"{name.replace('-', '_').upper()}_URL"] = service.url
        urls.append(service.url)
    return urls


@pytest.fixture(scope="module")
def release(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """The files of an earlier release."""
    return unpack_release(RELEASE, tmp_path_factory.mktemp("release"))


@pytest.fixture(scope="module")
def with_events(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """The files of the first release with events."""
    return unpack_release(WITH_EVENTS, tmp_path_factory.mktemp("with_events"))


@pytest.fixture(scope="module")
def with_series(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """The files of the first release with meetings that repeat."""
    return unpack_release(WITH_SERIES, tmp_path_factory.mktemp("with_series"))


@pytest.mark.parametrize("is_new", MIXTURES, ids=lambda mixture: "-".join("new" if new else "old" for new in mixture))
def test_services_of_mixed_releases_work_together(
    release: Path, is_new: tuple[bool, bool, bool], tmp_path: Path
) -> None:
    with ExitStack() as running:
        users, availability, suggestions = start(running, release, is_new, tmp_path)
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


@pytest.mark.parametrize("is_new", MIXTURES, ids=lambda mixture: "-".join("new" if new else "old" for new in mixture))
def test_events_work_with_mixed_releases(with_events: Path, is_new: tuple[bool, bool, bool], tmp_path: Path) -> None:
    """Ann responds as a user, and is busy on Monday until 11:00. Ben prefers times after 13:00."""
    with ExitStack() as running:
        users, availability, suggestions = start(running, with_events, is_new, tmp_path)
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


@pytest.mark.parametrize("is_new", MIXTURES, ids=lambda mixture: "-".join("new" if new else "old" for new in mixture))
def test_series_work_with_mixed_releases(with_series: Path, is_new: tuple[bool, bool, bool], tmp_path: Path) -> None:
    """Ann has to come to the event, where Ben and Cleo are free when she is not."""
    lunch = {"title": "Lunch", "timezone": "Europe/Berlin", "weekdays": ["tuesday"], "start": "10:00", "end": "14:00"}
    window = {"start": "2030-01-07", "end": "2030-02-04", "repeat": "weekly", "limit": 9}
    with ExitStack() as running:
        users, _, suggestions = start(running, with_series, is_new, tmp_path)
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


def test_user_services_of_mixed_releases_share_events(with_events: Path, tmp_path: Path) -> None:
    """An upgrade replaces one worker after the other: each reads and changes what the other has stored."""
    with ExitStack() as running:
        env = {"REDIS_URL": running.enter_context(Redis(tmp_path)).url, "WEB_CONCURRENCY": "1"}
        new = running.enter_context(Service("user-service", **env)).url
        old = running.enter_context(OldService(with_events, "user-service", **env)).url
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
        "ann": [[monday[0] + 240, monday[1]]],  # responded until 14:00
        "bob": [[monday[0] + 300, monday[1]]],  # recorded by the earlier release, and kept since the change of this one
    }


def test_reservations_follow_the_schedule_with_mixed_releases(with_events: Path, tmp_path: Path) -> None:
    """One release schedules the event, and the other cancels it, removes a participant, or deletes the event."""
    slot = {"start": "2030-01-07T12:00:00+01:00", "end": "2030-01-07T13:00:00+01:00"}
    with ExitStack() as running:
        env = {"REDIS_URL": running.enter_context(Redis(tmp_path)).url, "WEB_CONCURRENCY": "1"}
        new = running.enter_context(Service("user-service", **env)).url
        old = running.enter_context(OldService(with_events, "user-service", **env)).url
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


CHOIR = {"title": "Choir", "timezone": "UTC", "weekdays": ["monday"], "start": "18:00", "end": "22:00"}
SERIES = {"start": "2030-01-07T19:00:00Z", "end": "2030-01-07T20:00:00Z", "repeat": "weekly", "until": "2030-02-04"}


@pytest.mark.parametrize(
    ("method", "change", "stale", "left"),
    [("DELETE", "/slot", 4, 0), ("DELETE", "/people/ann", 4, 0), ("DELETE", "", 4, 0), ("PATCH", "", 5, 1)],
)
def test_occurrences_that_the_earlier_release_drops_leave_no_reservations(
    with_events: Path, tmp_path: Path, method: str, change: str, stale: int, left: int
) -> None:
    with ExitStack() as running:
        env = {"REDIS_URL": running.enter_context(Redis(tmp_path)).url, "WEB_CONCURRENCY": "1"}
        new = running.enter_context(Service("user-service", **env)).url
        old = running.enter_context(OldService(with_events, "user-service", **env)).url
        ann = create_user(new, "ann", "monday 00-24")
        created = requests.post(f"{new}/events", json=CHOIR, timeout=30).json()
        path, key = f"/events/{created['id']}", {"Authorization": f"Bearer {created['key']}"}
        requests.put(f"{new}{path}/people/ann", json={"email": ann}, timeout=30)

        def count_busy() -> int:
            suggested = requests.get(f"{new}/users/{ann}/busy?start=2030-01-01&end=2030-03-01", timeout=30).json()
            return len(suggested["busy"])

        assert requests.put(f"{new}{path}/slot", json=SERIES, headers=key, timeout=30).status_code == 200
        assert count_busy() == 5
        body = {"title": "Singing"} if method == "PATCH" else None
        assert requests.request(method, f"{old}{path}{change}", json=body, headers=key, timeout=30).ok
        assert count_busy() == stale

        assert run("user_service", "read_calendars", "--once", **env).code == 0
        assert count_busy() == left
