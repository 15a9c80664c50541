"""The worker links the replacements of 2.2, and the previous release keeps the links of this one."""

import json
import re
from datetime import UTC, datetime, timedelta

import pytest
import redis
import requests

from tests.support.meetings.events import ALWAYS, ANN, BEN, FIRST, SEMINAR
from tests.support.meetings.series import at, build_begun_series
from tests.support.pages.parsing import BROWSER, read_form
from tests.support.system import commands
from tests.support.system.releases import PREVIOUS_RELEASE, OldService, unpack_release
from tests.support.system.servers import Redis, Service
from user_service.contrib.meetings.identifiers import derive_booking_event_id
from user_service.store import keys

pytestmark = pytest.mark.long

RELEASE_2_2 = "c269c7cc"


def send(service, method, path, body=None, key=""):
    headers = {"Authorization": f"Bearer {key}"} if key else {}
    response = requests.request(method, f"{service.url}{path}", json=body, headers=headers, timeout=30)
    response.raise_for_status()
    return response.content and response.json()


def book(service, booking_id, slot, **fields):
    return send(service, "PUT", f"/bookings/{booking_id}", {"title": "Class", "attendees": [ANN], **slot, **fields})


def list_ids(service):
    return [item["id"] for item in send(service, "GET", "/bookings?start=2020-01-01")["results"]]


@pytest.fixture
def system(tmp_path):
    code = unpack_release(PREVIOUS_RELEASE, tmp_path / "old")
    with (
        Redis(tmp_path) as server,
        Service("user-service", REDIS_URL=server.url) as new,
        OldService(code, "user-service", REDIS_URL=server.url) as old,
    ):
        for email in (ANN, BEN):
            send(new, "POST", "/users", {"email": email, "name": "Someone", "availability": ALWAYS})
        yield old, new, server.url


def test_worker_links_a_replacement_of_2_2_whose_date_is_still_skipped(system, tmp_path):
    _, new, redis_url = system
    with OldService(unpack_release(RELEASE_2_2, tmp_path / "older"), "user-service", REDIS_URL=redis_url) as older:
        book(older, "seminar", FIRST, **SEMINAR)
        book(older, "moved", at("03-12"), booking="seminar", replaces="2030-03-11")
        book(older, "restored", at("03-19"), booking="seminar", replaces="2030-03-18")
        book(older, "seminar", FIRST, **SEMINAR, skipped=["2030-03-11"])

    assert commands.run("user_service", "run_worker", "--once", REDIS_URL=redis_url).code == 0

    assert send(new, "GET", "/bookings/seminar")["replacements"] == [{"id": "moved", "date": "2030-03-11"}]
    assert send(new, "GET", "/bookings/moved")["replacement_for"] == {"id": "seminar", "date": "2030-03-11"}
    send(new, "DELETE", "/bookings/seminar")
    assert list_ids(new) == ["restored"]


def test_previous_release_lists_an_earlier_part_and_keeps_its_links(system):
    old, new, _ = system
    start = datetime.now(UTC).replace(second=0, microsecond=0) - timedelta(days=10)
    slot = {"start": start.isoformat(), "end": (start + timedelta(hours=1)).isoformat(), "timezone": "UTC"}
    rule = {"repeat": "weekly", "until": str(start.date() + timedelta(weeks=4))}
    book(old, "seminar", slot, **rule)
    [part_id] = book(new, "seminar", slot, **rule, attendees=[BEN])["earlier_parts"]

    for booking_id in list_ids(old):
        path = f"/bookings/{booking_id}"
        send(old, "PUT", path, send(old, "GET", path) | {"place": "Hall"})

    assert send(new, "GET", f"/bookings/{part_id}")["earlier_part_of"] == "seminar"
    assert book(new, "seminar", slot, **rule, attendees=[BEN])["earlier_parts"] == [part_id]
    assert list_ids(new) == [part_id, "seminar"]


def test_ended_series_keeps_its_links_beside_the_previous_release(system):
    old, new, _ = system
    book(new, "seminar", FIRST, **SEMINAR | {"until": "2030-03-04"})
    book(new, "moved", at("03-05"), booking="seminar", replaces="2030-03-04")

    book(old, "moved", at("03-06"))
    assert list_ids(old) == ["moved"]

    send(new, "DELETE", "/bookings/seminar")
    assert list_ids(new) == []


def test_previous_release_keeps_the_check_of_an_unfinished_replacement(system):
    old, new, redis_url = system
    book(new, "moved", at("03-12"))
    key = keys.event(derive_booking_event_id("moved"))
    with redis.Redis.from_url(redis_url) as store:
        store.hset(key, "event", json.dumps(json.loads(store.hget(key, "event")) | {"checked_date": "digest"}))

        book(old, "moved", at("03-12"), place="Hall")

        assert json.loads(store.hget(key, "event")).items() >= {"place": "Hall", "checked_date": "digest"}.items()


def test_sending_the_series_of_the_previous_release_again_changes_no_etag(system):
    old, new, _ = system
    begun, days = build_begun_series()
    single = {name: begun[name].replace(days[0], days[4]) for name in ("start", "end")}
    bodies = {"plain": FIRST | SEMINAR, "replaced": at("03-04", "15:00") | SEMINAR, "split": begun}
    for booking_id, body in bodies.items():
        book(old, booking_id, body, place="Hall")
    replacements = {
        "first": at("03-05") | {"booking": "replaced", "replaces": "2030-03-04"},
        "later": single | {"booking": "split", "replaces": days[4]},
    }
    for booking_id, body in replacements.items():
        book(old, booking_id, body)
    bodies["split"] |= {"attendees": [BEN]}
    book(old, "split", bodies["split"], place="Hall")

    def read_etags():
        return [requests.get(f"{new.url}/bookings/{each}", timeout=30).headers["ETag"] for each in list_ids(new)]

    etags = read_etags()
    for booking_id in list_ids(new):
        for reader in (old, new):
            send(new, "PUT", f"/bookings/{booking_id}", send(reader, "GET", f"/bookings/{booking_id}"))
    for booking_id, body in (bodies | replacements).items():
        book(new, booking_id, body, **{"place": "Hall"} if booking_id in bodies else {})

    assert (len(etags), read_etags()) == (6, etags)
    assert send(new, "GET", "/bookings/replaced")["start"].startswith("2030-03-04")


def test_holiday_before_the_start_of_a_series_of_the_previous_release_is_no_canceled_date(system):
    old, new, _ = system
    book(old, "seminar", FIRST, **SEMINAR, skipped=["2030-02-11", "2030-03-11"])

    page = requests.get(f"{new.url}/bookings/seminar", headers={"Accept": BROWSER}, timeout=30)

    assert re.findall(r"draft=restore&amp;date=([\d-]+)", page.text) == ["2030-03-11"]


def test_previous_release_keeps_a_skipped_start_and_what_a_replacement_has_inherited(system):
    old, new, _ = system
    series = book(new, "seminar", FIRST, **SEMINAR, skipped=["2030-03-04"], place="Hall")
    link = {"booking": "seminar", "replaces": "2030-03-18"}
    book(new, "moved", at("03-19"), **link)

    assert requests.put(f"{old.url}/bookings/seminar", json=series, timeout=30).status_code == 400
    for path in ("/bookings/seminar", "/bookings/moved"):
        send(old, "PUT", path, send(old, "GET", path) | {"title": "Course"})

    assert send(new, "GET", "/bookings/seminar")["start"] == series["start"]
    assert book(new, "moved", at("03-19"), **link)["place"] == "Hall"


def test_previous_release_erases_inherited_texts_that_a_request_omits(system):
    old, new, _ = system
    book(new, "seminar", FIRST, **SEMINAR, place="Hall", description="Bring a pen")
    moved = at("03-19") | {"booking": "seminar", "replaces": "2030-03-18"}

    responses = [book(service, "moved", moved) for service in (new, old, new)]

    texts = [(each.get("place"), each.get("description")) for each in responses]
    assert texts == [("Hall", "Bring a pen"), (None, None), (None, None)]


def test_previous_release_keeps_the_earlier_part_of_a_series_from_the_pages(system):
    old, new, _ = system
    begun, _ = build_begun_series()

    def list_meetings(service, email):
        items = send(service, "GET", f"/users/{email}/meetings?start=2020-01-01")["results"]
        return [(item["title"], len(item["meetings"])) for item in items]

    with requests.Session() as browser:
        form = browser.get(f"{old.url}/event/book", params=begun | {"attendees": ANN, "title": "Choir"})
        event_id = browser.post(form.url, read_form(form)).url.rpartition("/")[2]
        token = {"csrfmiddlewaretoken": read_form(form)["csrfmiddlewaretoken"]}
        assert browser.post(f"{new.url}/event/{event_id}/invite", token | {"email": BEN}).ok
    assert list_meetings(old, ANN) == [("Choir", 2), ("Choir", 4)]
    part_id = json.loads(
        commands.run("user_service", "list_meetings", ANN, "--from=2020-01-01", "--json", REDIS_URL=system[2]).out
    )["results"][0]["id"]

    [key] = read_form(form)["key"]
    for each in (event_id, part_id):
        send(old, "PATCH", f"/events/{each}", {"title": "Band"}, key)
    del begun["timezone"]
    send(new, "PUT", f"/events/{event_id}/slot", begun, key)

    assert [list_meetings(new, email) for email in (ANN, BEN)] == [[("Band", 2), ("Band", 4)], [("Band", 4)]]
    assert requests.get(f"{new.url}/events/{part_id}", timeout=30).status_code == 404
