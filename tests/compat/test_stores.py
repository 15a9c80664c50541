"""Data that a release stored is complete in this version, before `migrate_store` and after it."""

import json
import re
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import orjson
import pytest
import requests

from tests.compat import stores
from tests.support.system.commands import run
from tests.support.system.releases import PREVIOUS_RELEASE
from tests.support.system.servers import Redis, Service, eventually
from tests.support.system.worker import Worker
from user_service.contrib.meetings.models import ApiBooking, PageBooking, Participant, Poll
from user_service.contrib.meetings.store.codec import decode_event, encode_event
from user_service.contrib.notifications import codec
from user_service.contrib.notifications.models import NotificationKey, NotificationKind

# Intended differences: this version normalizes emails, and replaces the invalid time zone.
CORRECTED = {
    "bob@xn--bcher-kva.example": "bob@bücher.example",
    "ann@\uff46\uff55\uff4c\uff4c.example": "ann@full.example",
    "Factory": "UTC",
}
# Also intended: these series begin with their replaced first date, while 2.3 showed the date after it.
FIRST_DATES = {
    "/bookings/latin": "2030-03-04",
    "/bookings/polish": "2030-03-04",
    "/bookings/piano-until-2027-01-04-29": "2026-11-09",
}
# This address now belongs to the user both@bücher.example, so only the list shows both users.
AMBIGUOUS = "both@xn--bcher-kva.example"
# The calendars of these users were recorded with keys that nobody has kept.
LOST_KEYS = {"ben@example.org", "uma@example.org"}
POLL_KEYS = {"start", "end", "dates", "duration"}


def compare(expected: Any, actual: Any, place: str = "response") -> Iterator[str]:
    """Yield each place where something expected is missing or different."""
    if isinstance(expected, dict) and isinstance(actual, dict):
        for name, value in expected.items():
            if name in actual:
                yield from compare(value, actual[name], f"{place}.{name}")
            else:
                yield f"{place} has no {name}"
    elif isinstance(expected, list) and isinstance(actual, list) and len(expected) == len(actual):
        for index, (value, other) in enumerate(zip(expected, actual, strict=True)):
            yield from compare(value, other, f"{place}[{index}]")
    elif expected != actual:
        yield f"{place} is {actual!r:.100} instead of {expected!r:.100}"


def correct(value: Any) -> Any:
    """Apply the intended differences to a response of a release."""
    if isinstance(value, dict):
        return {name: correct(inner) for name, inner in value.items()}
    if isinstance(value, list):
        return [correct(inner) for inner in value]
    return CORRECTED.get(value, value) if isinstance(value, str) else value


def find_differences(expected: dict[str, Any], url: str) -> dict[str, list[str]]:
    """Return the differences from the responses of the release, by path."""
    actual = {path: requests.get(url + path, timeout=30).json() for path in expected}
    for path in actual:
        if path.startswith("/users?"):
            expected[path]["results"].sort(key=lambda user: str(user["email"]))
    compared = {path: list(compare(expected[path], actual[path])) for path in actual if AMBIGUOUS not in path}
    return {path: differences for path, differences in compared.items() if differences}


@pytest.mark.parametrize(
    "name", [pytest.param(name, marks=[] if name == PREVIOUS_RELEASE else pytest.mark.long) for name in stores.NAMES]
)
def test_responses_about_stored_data_match_those_of_the_release(name: str, tmp_path: Path) -> None:
    with Redis(tmp_path) as redis:
        with redis.client() as client:
            responses = correct(stores.load(name, client))
        for path in FIRST_DATES.keys() & responses:
            responses[path] |= {field: FIRST_DATES[path] + responses[path][field][10:] for field in ("start", "end")}
        with Service("user-service", REDIS_URL=redis.url) as service:
            assert find_differences(responses, service.url) == {}
            migrated = run("user_service", "migrate_store", REDIS_URL=redis.url)
            assert migrated.code == 0, migrated.err
            assert find_differences(responses, service.url) == {}
        with redis.client() as client:
            unbucketed = [key for key in client.scan_iter() if b"{" not in key]
            assert [key for key in unbucketed if not key.startswith((b"token:", b"asked:"))] == [b"normal-emails"]


def test_recorded_accounts_can_be_decrypted(tmp_path: Path) -> None:
    [key] = re.findall(r"CALENDAR_KEYS=(\S+)", Path(__file__).with_name("recording.env").read_text())
    with Redis(tmp_path) as redis:
        with redis.client() as client:
            stores.load(PREVIOUS_RELEASE, client)

        result = run("user_service", "reencrypt_calendars", "--json", REDIS_URL=redis.url, CALENDAR_KEYS=key)

    assert json.loads(result.out)["unchanged"] > 0
    assert set(re.findall(r"Cannot decrypt .* of (\S+)\.", result.err)) == LOST_KEYS, "Record with recording.env."


def test_loading_a_store_overwrites_no_users(tmp_path: Path) -> None:
    with Redis(tmp_path) as redis, redis.client() as client:
        client.set("user:{40}:ann@example.org", "mine")

        with pytest.raises(SystemExit, match="Use an empty one"):
            stores.load(PREVIOUS_RELEASE, client)

        assert (client.dbsize(), client.get("user:{40}:ann@example.org")) == (1, b"mine")


def test_recording_writes_nothing_if_the_data_changes_meanwhile(tmp_path: Path) -> None:
    with Redis(tmp_path) as redis, redis.client() as client, Service("user-service", REDIS_URL=redis.url) as service:
        stores.load(PREVIOUS_RELEASE, client)

        def delete_user_during_the_dump(seconds: int) -> int:
            requests.delete(f"{service.url}/users/cyd@example.org", timeout=30)
            return seconds

        client.set_response_callback("TTL", delete_user_during_the_dump)

        with pytest.raises(SystemExit, match="Record it again"):
            stores.record(str(tmp_path / "store"), client, service.url)

    assert not list(tmp_path.glob("store.*"))


def test_recording_omits_the_heartbeat_of_a_running_worker(tmp_path: Path) -> None:
    with Redis(tmp_path) as redis, redis.client() as client:
        stores.load(PREVIOUS_RELEASE, client)
        with Worker(redis.url):
            eventually(lambda: client.exists("heartbeat"), "a heartbeat")
            recorded_keys = {line.split()[1] for line in stores.dump(client)}

    assert "'normal-emails'" in recorded_keys
    assert "'heartbeat'" not in recorded_keys


def test_every_stored_event_and_participant_re_encodes_unchanged(tmp_path: Path) -> None:
    kinds, is_user_values = set(), set()
    with Redis(tmp_path) as redis, redis.client() as client:
        for name in stores.NAMES:
            client.flushdb()
            stores.load(name, client)
            for key in client.scan_iter("event:*", _type="hash"):
                fields = client.hgetall(key)
                event = decode_event(key.decode().rpartition(":")[2], fields[b"event"])
                original, encoded = orjson.loads(fields[b"event"]), orjson.loads(encode_event(event))
                if "local" not in original:  # 1.11 adds the local times
                    encoded.pop("local", None)
                if event.is_booking:  # until 2.3, it also had the keys of a poll about its own time
                    original = {field: value for field, value in original.items() if field not in POLL_KEYS}
                assert encoded == original, (name, key)
                kinds.add(type(event.origin))
                for stored in (value for field, value in fields.items() if field.startswith(b"person:")):
                    participant = Participant.decode(stored)
                    assert orjson.loads(participant.encode()) == orjson.loads(stored), (name, key)
                    is_user_values.add(participant.is_user)

    assert kinds == {Poll, PageBooking, ApiBooking}
    assert is_user_values == {False, True}


def list_kept_items(record: bytes) -> list[tuple[str, Any]]:
    """Return an email's items in order, except the derived ones: 1.10 adds `zone`, and needs no text `regular`."""
    return [item for item in json.loads(record).items() if item[0] not in ("regular", "zone")]


def test_every_stored_email_re_encodes_unchanged(tmp_path: Path) -> None:
    states = set()
    with Redis(tmp_path) as redis, redis.client() as client:
        for name in stores.NAMES:
            client.flushdb()
            stores.load(name, client)
            for field, stored in (item for log in client.scan_iter("told:*") for item in client.hgetall(log).items()):
                key = NotificationKey.decode(field.decode())
                notification = codec.decode(key, stored)
                assert list_kept_items(codec.encode(notification)) == list_kept_items(stored), (name, key)
                states.add((key.kind, notification.is_final, notification.is_sent))

    # A cancellation and an opt-in email are final: they leave the log once they are sent.
    lasting_kinds = set(NotificationKind) - {NotificationKind.OPT_IN, NotificationKind.MOVED_DATE}
    assert states == {
        *((kind, False, is_sent) for kind in lasting_kinds for is_sent in (False, True)),
        (NotificationKind.MOVED_DATE, False, True),
        (NotificationKind.INVITATION, True, False),
        (NotificationKind.OPT_IN, True, False),
    }


@pytest.mark.long
def test_tokens_of_a_release_are_still_listed(tmp_path: Path) -> None:
    with Redis(tmp_path) as redis:
        with redis.client() as client:
            stores.load("e898f72", client)

        listed = run("user_service", "list_tokens", "dee@example.org", "--json", REDIS_URL=redis.url)

    assert [token["name"] for token in json.loads(listed.out)["results"]] == ["mine"]


@pytest.mark.long
def test_deleting_an_event_of_a_release_frees_its_users(tmp_path: Path) -> None:
    event, key = "w6157b98t80bqwxj", "1qk33b4nv51ngj93y724mf0s"
    with Redis(tmp_path) as redis:
        with redis.client() as client:
            stores.load("0019db7", client)
        with Service("user-service", REDIS_URL=redis.url) as service:
            busy = f"{service.url}/users/ann@example.org/busy?start=2030-01-07&end=2030-01-08"
            assert len(requests.get(busy, timeout=30).json()["busy"]) == 1

            headers = {"Authorization": f"Bearer {key}"}
            assert requests.delete(f"{service.url}/events/{event}", headers=headers, timeout=30).status_code == 204

            assert requests.get(busy, timeout=30).json()["busy"] == []
