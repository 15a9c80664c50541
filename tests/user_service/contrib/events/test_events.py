"""Creating, reading, changing and deleting events."""

import json
from datetime import UTC, datetime
from typing import Any

import django_redis
import pytest
import time_machine

from tests.support.problems import assert_problem, get_field_errors
from tests.user_service.contrib.conftest import LUNCH, TUESDAY_NOON


def test_new_event_shows_its_fields_and_the_organizers_key_once(call: Any) -> None:
    answer = call("POST", "/events", LUNCH)

    assert answer.status_code == 201
    event = answer.json()
    assert answer["Location"] == f"/events/{event['id']}"
    assert event["url"] == f"http://testserver/event/{event['id']}"
    assert len(event["id"]) == 16
    assert event | LUNCH == event
    assert (event["duration"], event["min_attendees"], event["state"], event["slot"]) == (60, None, "open", None)
    assert event["people"] == []
    assert event["expires_at"] == "2030-02-08T14:00:00Z"  # 30 days after 15:00 in Berlin

    stored = call("GET", answer["Location"])
    key = event.pop("key")
    assert stored.json() == event
    assert stored["ETag"] == answer["ETag"]
    assert key not in str(django_redis.get_redis_connection().hgetall(_redis_key()))


def _redis_key() -> bytes:
    (key,) = django_redis.get_redis_connection().keys("event:*")
    return bytes(key)


def test_event_expires_as_a_whole(make: Any, answer: Any) -> None:
    answer(make(), "Ben")

    expires = django_redis.get_redis_connection().execute_command("TTL", _redis_key())
    assert expires == pytest.approx((datetime(2030, 2, 8, 14, tzinfo=UTC) - datetime.now(UTC)).total_seconds(), abs=60)


def test_weekday_event_expires_90_days_after_its_last_answer(make: Any, answer: Any, call: Any) -> None:
    with time_machine.travel(datetime(2029, 12, 1, tzinfo=UTC)):
        event = make(dates=None, weekdays=["tuesday", "MONDAY"])
        assert call("GET", event.path).json()["weekdays"] == ["monday", "tuesday"]
    with time_machine.travel(datetime(2029, 12, 31, tzinfo=UTC), tick=False):
        answer(event, "Ben", {"day": "monday", "start": "12:00", "end": "13:00"})
        assert call("GET", event.path).json()["expires_at"] == "2030-03-31T00:00:00Z"


@pytest.mark.parametrize(
    ("change", "expected"),
    [
        ({"title": ""}, ("title", "blank")),
        ({"title": "x" * 201}, ("title", "max_length")),
        ({"title": "lunch\n2"}, ("title", "unprintable")),
        ({"place": "x" * 201}, ("place", "max_length")),
        ({"timezone": "Berlin"}, ("timezone", "unknown_timezone")),
        ({"dates": None}, ("dates", "required")),
        ({"dates": []}, ("dates", "min_length")),
        ({"dates": ["2030-01-08", "2030-04-10"]}, ("dates", "too_long")),
        (
            {"dates": [f"2030-{month:02}-{day:02}" for month in (1, 2, 3) for day in range(1, 22)]},
            ("dates", "max_length"),
        ),
        ({"dates": ["2020-01-08"]}, ("dates", "past")),
        ({"weekdays": ["monday"]}, ("weekdays", "one_of")),
        ({"start": "11:10"}, ("start", "invalid_time")),
        ({"end": "11:00"}, ("end", "invalid_interval")),
        ({"other_hours": [{"date": "2030-01-10", "start": "09:00", "end": "10:00"}]}, ("other_hours", "unknown")),
        ({"duration": 0}, ("duration", "min_value")),
        ({"min_attendees": 251}, ("min_attendees", "max_value")),
        ({"closes_at": "2030-01-07"}, ("closes_at", "date")),
        ({"organizer": "Ann"}, ("organizer", "unknown")),
    ],
)
def test_bad_event_is_refused_with_the_field_to_correct(call: Any, change: dict[str, Any], expected: Any) -> None:
    body = {name: value for name, value in (LUNCH | change).items() if value is not None}

    assert get_field_errors(call("POST", "/events", body)) == [expected]
    assert not django_redis.get_redis_connection().keys("event:*")


def test_messages_about_limits_name_the_limit(call: Any) -> None:
    dates = [f"2030-{month:02}-{day:02}" for month in (1, 2, 3) for day in range(1, 22)]
    body = LUNCH | {"title": "x" * 201, "dates": dates, "min_attendees": 1000}

    messages = {error["field"]: error["message"] for error in call("POST", "/events", body).json()["errors"]}

    for field, limit in [("title", "200"), ("dates", "60"), ("min_attendees", "250")]:
        assert limit in messages[field]


def test_unknown_event_is_a_404(call: Any) -> None:
    assert_problem(call("GET", "/events/0000000000000000"), 404, code="unknown-event")
    assert_problem(call("PUT", "/events/0000000000000000/people/Ben", {"intervals": []}), 404, code="unknown-event")


def test_organizer_changes_dates_and_answers_stay(call: Any, lunch: Any, answer: Any) -> None:
    key = answer(lunch, "Ben")

    changed = call("PATCH", lunch.path, {"dates": ["2030-01-09", "2030-01-10"], "end": "00:00"}, lunch.key)

    assert changed.status_code == 200
    assert changed.json()["dates"] == ["2030-01-09", "2030-01-10"]
    assert changed.json()["end"] == "24:00"
    assert [person["name"] for person in changed.json()["people"]] == ["Ben"]
    assert call("PATCH", lunch.path, {"dates": LUNCH["dates"]}, lunch.key).status_code == 200
    assert call("GET", f"{lunch.path}/people/Ben", key=key).json()["intervals"] == [TUESDAY_NOON | {"if_needed": False}]


def test_changes_need_the_organizers_key(call: Any, lunch: Any, answer: Any) -> None:
    guest = answer(lunch, "Ben")
    slot = {"start": "2030-01-08T12:00:00+01:00", "end": "2030-01-08T13:00:00+01:00"}
    for method, path, body in [
        ("PATCH", lunch.path, {"title": "Mine"}),
        ("DELETE", lunch.path, None),
        ("PUT", f"{lunch.path}/slot", slot),
        ("DELETE", f"{lunch.path}/slot", None),
        ("POST", f"{lunch.path}/people/Ben/key", None),
    ]:
        refused = call(method, path, body)
        assert_problem(refused, 401, "Only the organizer can do this.")
        assert refused["WWW-Authenticate"].startswith("Bearer")
        assert_problem(call(method, path, body, guest), 403, "Only the organizer can do this.")

    assert call("GET", lunch.path).json()["title"] == "Team lunch"


def test_deleted_event_leaves_nothing_behind(call: Any, lunch: Any, answer: Any) -> None:
    answer(lunch, "Ben")

    assert call("DELETE", lunch.path, key=lunch.key).status_code == 204

    assert not django_redis.get_redis_connection().keys("event:*")
    assert_problem(call("GET", lunch.path), 404, code="unknown-event")


def test_events_support_conditional_requests(call: Any, lunch: Any, answer: Any) -> None:
    tag = call("GET", lunch.path)["ETag"]
    assert call("GET", lunch.path, **{"If-None-Match": tag}).status_code == 304

    answer(lunch, "Ben")

    assert call("GET", lunch.path, **{"If-None-Match": tag}).status_code == 200
    stale = call("PATCH", lunch.path, {"title": "Dinner"}, lunch.key, **{"If-Match": tag})
    assert_problem(stale, 412, code="precondition-failed")
    current = call("GET", lunch.path)["ETag"]
    assert call("PATCH", lunch.path, {"title": "Dinner"}, lunch.key, **{"If-Match": current}).status_code == 200


def test_closed_event_accepts_answers_from_the_organizer_only(call: Any, make: Any) -> None:
    event = make(closes_at="2030-01-07T18:00:00+01:00")
    body = {"intervals": [TUESDAY_NOON]}

    with time_machine.travel(datetime(2030, 1, 7, 17, tzinfo=UTC)):
        assert call("GET", event.path).json()["state"] == "closed"
        assert_problem(call("PUT", f"{event.path}/people/Ben", body), 409, code="event-closed")
        assert call("PUT", f"{event.path}/people/Ben", body, event.key).status_code == 201


@pytest.mark.parametrize(("now", "state"), [("2030-01-07T16:59:59Z", "open"), ("2030-01-07T17:00:00Z", "closed")])
def test_event_closes_exactly_at_its_deadline(call: Any, make: Any, now: str, state: str) -> None:
    event = make(closes_at="2030-01-07T18:00:00+01:00")

    with time_machine.travel(datetime.fromisoformat(now), tick=False):
        assert call("GET", event.path).json()["state"] == state


def test_event_is_closed_while_it_has_an_agreed_time(call: Any, lunch: Any) -> None:
    slot = {"start": "2030-01-08T11:30:00Z", "end": "2030-01-08T12:30:00Z"}

    agreed = call("PUT", f"{lunch.path}/slot", slot, lunch.key).json()

    assert agreed["state"] == "agreed"
    assert agreed["slot"] == {"start": "2030-01-08T12:30:00+01:00", "end": "2030-01-08T13:30:00+01:00"}
    assert_problem(call("PUT", f"{lunch.path}/people/Ben", {"intervals": []}), 409, code="event-closed")
    assert call("DELETE", f"{lunch.path}/slot", key=lunch.key).json()["state"] == "open"
    assert call("PUT", f"{lunch.path}/people/Ben", {"intervals": []}).status_code == 201


@pytest.mark.parametrize(
    ("slot", "expected"),
    [
        ({"start": "2030-01-08T12:00:00Z", "end": "2030-01-08T12:00:00Z"}, ("end", "invalid_interval")),
        ({"start": "2030-01-08T12:00:00Z", "end": "2030-01-10T12:00:00Z"}, ("end", "invalid_interval")),
        ({"start": "2020-01-08T12:00:00Z", "end": "2020-01-08T13:00:00Z"}, ("end", "past")),
        ({"start": "2030-01-08", "end": "2030-01-08T13:00:00Z"}, ("start", "date")),
    ],
)
def test_bad_slot_is_refused(call: Any, lunch: Any, slot: Any, expected: Any) -> None:
    assert get_field_errors(call("PUT", f"{lunch.path}/slot", slot, lunch.key)) == [expected]


def test_required_people_must_have_answered(call: Any, lunch: Any, answer: Any) -> None:
    answer(lunch, "Ben")
    answer(lunch, "Cleo")

    people = call("PATCH", lunch.path, {"required_people": ["ben"]}, lunch.key).json()["people"]

    assert [(person["name"], person["required"]) for person in people] == [("Ben", True), ("Cleo", False)]
    refused = call("PATCH", lunch.path, {"required_people": ["Dan"]}, lunch.key)
    assert get_field_errors(refused) == [("required_people", "unknown")]
    assert refused.json()["detail"] == "required_people: There is no answer by Dan. Names: Ben, Cleo."


def test_fields_of_a_later_release_survive_each_change_and_are_shown_to_nobody(
    call: Any, lunch: Any, answer: Any, ann: Any
) -> None:
    ben = answer(lunch, "Ben")
    redis, later = django_redis.get_redis_connection(), {"later": {"secret": [1, None]}}
    for field in ("event", "person:ben"):
        redis.hset(_redis_key(), field, json.dumps(json.loads(redis.hget(_redis_key(), field)) | later))
    person, slot = f"{lunch.path}/people/Ben", {"start": "2030-01-08T11:30:00Z", "end": "2030-01-08T12:30:00Z"}
    changes = [
        ("PUT", person, {"intervals": []}, ben),
        ("PUT", person, {"email": ann["email"]}, lunch.key),
        ("POST", f"{person}/key", None, lunch.key),
        ("PATCH", lunch.path, {"start": "10:00", "required_people": ["Ben"]}, lunch.key),
        ("PUT", person, {"name": "Benny"}, lunch.key),
        ("PUT", f"{lunch.path}/slot", slot | {"if_free": []}, lunch.key),
        ("DELETE", f"{lunch.path}/slot", None, lunch.key),
    ]

    for method, path, body, key in changes:
        changed = call(method, path, body, key)
        assert (changed.status_code, b"later" in changed.content) == (200, False), changed.content
        stored = [json.loads(value) for value in redis.hvals(_redis_key()) if value.startswith(b"{")]
        assert [each | later == each for each in stored] == [True, True]

    for path in (lunch.path, f"{lunch.path}?format=ics", f"{lunch.path}/people/Benny", lunch.path.replace("s/", "/")):
        assert b"secret" not in call("GET", path, key=lunch.key).content
