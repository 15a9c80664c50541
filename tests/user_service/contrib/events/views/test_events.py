"""Creating, reading, changing and deleting events."""

import json
from datetime import UTC, datetime
from typing import Any

import django_redis
import pytest
import time_machine

from tests.support.api.problems import assert_problem, get_field_errors
from tests.support.meetings.events import LUNCH, TUESDAY_NOON


def test_new_event_shows_its_fields_and_the_organizers_key_once(api_request: Any) -> None:
    response = api_request("POST", "/events", LUNCH)

    assert response.status_code == 201
    event = response.json()
    assert response["Location"] == f"/events/{event['id']}"
    assert event["url"] == f"http://testserver/event/{event['id']}"
    assert len(event["id"]) == 16
    assert event | LUNCH == event
    assert (event["duration"], event["min_attendees"], event["state"], event["slot"]) == (60, None, "open", None)
    assert event["people"] == []
    assert event["expires_at"] == "2030-02-08T14:00:00Z"  # 30 days after 15:00 in Berlin

    stored = api_request("GET", response["Location"])
    key = event.pop("key")
    assert stored.json() == event
    assert stored["ETag"] == response["ETag"]
    assert key not in str(django_redis.get_redis_connection().hgetall(_redis_key()))


def _redis_key() -> bytes:
    (key,) = django_redis.get_redis_connection().keys("event:*")
    return bytes(key)


def test_event_expires_as_a_whole(create_event: Any, answer: Any) -> None:
    answer(create_event(), "Ben")

    expires = django_redis.get_redis_connection().execute_command("TTL", _redis_key())
    assert expires == pytest.approx((datetime(2030, 2, 8, 14, tzinfo=UTC) - datetime.now(UTC)).total_seconds(), abs=60)


def test_weekday_event_expires_90_days_after_its_last_answer(create_event: Any, answer: Any, api_request: Any) -> None:
    with time_machine.travel(datetime(2029, 12, 1, tzinfo=UTC)):
        event = create_event(dates=None, weekdays=["tuesday", "MONDAY"])
        assert api_request("GET", event.path).json()["weekdays"] == ["monday", "tuesday"]
    with time_machine.travel(datetime(2029, 12, 31, tzinfo=UTC), tick=False):
        answer(event, "Ben", {"day": "monday", "start": "12:00", "end": "13:00"})
        assert api_request("GET", event.path).json()["expires_at"] == "2030-03-31T00:00:00Z"


@pytest.mark.parametrize(
    ("change", "expected"),
    [
        ({"title": ""}, ("title", "blank")),
        ({"title": "x" * 201}, ("title", "max_length")),
        ({"title": "lunch\n2"}, ("title", "unprintable")),
        ({"place": "x" * 2001}, ("place", "max_length")),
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
def test_invalid_event_is_rejected_with_the_field_to_correct(
    api_request: Any, change: dict[str, Any], expected: Any
) -> None:
    body = {name: value for name, value in (LUNCH | change).items() if value is not None}

    assert get_field_errors(api_request("POST", "/events", body)) == [expected]
    assert not django_redis.get_redis_connection().keys("event:*")


def test_messages_about_limits_name_the_limit(api_request: Any) -> None:
    dates = [f"2030-{month:02}-{day:02}" for month in (1, 2, 3) for day in range(1, 22)]
    body = LUNCH | {"title": "x" * 201, "dates": dates, "min_attendees": 1000}

    messages = {error["field"]: error["message"] for error in api_request("POST", "/events", body).json()["errors"]}

    for field, limit in [("title", "200"), ("dates", "60"), ("min_attendees", "250")]:
        assert limit in messages[field]


def test_unknown_event_is_a_404(api_request: Any) -> None:
    assert_problem(api_request("GET", "/events/0000000000000000"), 404, code="unknown-event")
    assert_problem(
        api_request("PUT", "/events/0000000000000000/people/Ben", {"intervals": []}), 404, code="unknown-event"
    )


def test_changing_dates_keeps_answers(api_request: Any, lunch: Any, answer: Any) -> None:
    key = answer(lunch, "Ben")

    changed = api_request("PATCH", lunch.path, {"dates": ["2030-01-09", "2030-01-10"], "end": "00:00"}, lunch.key)

    assert changed.status_code == 200
    assert changed.json()["dates"] == ["2030-01-09", "2030-01-10"]
    assert changed.json()["end"] == "24:00"
    assert [participant["name"] for participant in changed.json()["people"]] == ["Ben"]
    assert api_request("PATCH", lunch.path, {"dates": LUNCH["dates"]}, lunch.key).status_code == 200
    assert api_request("GET", f"{lunch.path}/people/Ben", key=key).json()["intervals"] == [
        TUESDAY_NOON | {"if_needed": False}
    ]


def test_changes_need_the_organizers_key(api_request: Any, lunch: Any, answer: Any) -> None:
    guest = answer(lunch, "Ben")
    slot = {"start": "2030-01-08T12:00:00+01:00", "end": "2030-01-08T13:00:00+01:00"}
    for method, path, body in [
        ("PATCH", lunch.path, {"title": "Mine"}),
        ("DELETE", lunch.path, None),
        ("PUT", f"{lunch.path}/slot", slot),
        ("DELETE", f"{lunch.path}/slot", None),
        ("POST", f"{lunch.path}/people/Ben/key", None),
    ]:
        rejected = api_request(method, path, body)
        assert_problem(rejected, 401, "Only the organizer can do this.")
        assert rejected["WWW-Authenticate"].startswith("Bearer")
        assert_problem(api_request(method, path, body, guest), 403, "Only the organizer can do this.")

    assert api_request("GET", lunch.path).json()["title"] == "Team lunch"


def test_deleted_event_leaves_nothing_behind(api_request: Any, lunch: Any, answer: Any) -> None:
    answer(lunch, "Ben")

    assert api_request("DELETE", lunch.path, key=lunch.key).status_code == 204

    assert not django_redis.get_redis_connection().keys("event:*")
    assert_problem(api_request("GET", lunch.path), 404, code="unknown-event")


def test_events_support_conditional_requests(api_request: Any, lunch: Any, answer: Any) -> None:
    tag = api_request("GET", lunch.path)["ETag"]
    assert api_request("GET", lunch.path, **{"If-None-Match": tag}).status_code == 304

    answer(lunch, "Ben")

    assert api_request("GET", lunch.path, **{"If-None-Match": tag}).status_code == 200
    stale = api_request("PATCH", lunch.path, {"title": "Dinner"}, lunch.key, **{"If-Match": tag})
    assert_problem(stale, 412, code="precondition-failed")
    current = api_request("GET", lunch.path)["ETag"]
    assert api_request("PATCH", lunch.path, {"title": "Dinner"}, lunch.key, **{"If-Match": current}).status_code == 200


def test_required_names_must_be_participants(api_request: Any, lunch: Any, answer: Any) -> None:
    answer(lunch, "Ben")
    answer(lunch, "Cleo")

    people = api_request("PATCH", lunch.path, {"required_people": ["ben"]}, lunch.key).json()["people"]

    assert [(participant["name"], participant["required"]) for participant in people] == [
        ("Ben", True),
        ("Cleo", False),
    ]
    rejected = api_request("PATCH", lunch.path, {"required_people": ["Dan"]}, lunch.key)
    assert get_field_errors(rejected) == [("required_people", "unknown")]
    assert rejected.json()["detail"] == "required_people: There is no answer by Dan. Names: Ben, Cleo."


def test_fields_of_a_later_release_survive_each_change_and_are_shown_to_nobody(
    api_request: Any, lunch: Any, answer: Any, ann: Any
) -> None:
    ben = answer(lunch, "Ben")
    redis, later = django_redis.get_redis_connection(), {"later": {"secret": [1, None]}}
    for field in ("event", "person:ben"):
        redis.hset(_redis_key(), field, json.dumps(json.loads(redis.hget(_redis_key(), field)) | later))
    participant, slot = f"{lunch.path}/people/Ben", {"start": "2030-01-08T11:30:00Z", "end": "2030-01-08T12:30:00Z"}
    changes = [
        ("PUT", participant, {"intervals": []}, ben),
        ("PUT", participant, {"email": ann["email"]}, lunch.key),
        ("POST", f"{participant}/key", None, lunch.key),
        ("PATCH", lunch.path, {"start": "10:00", "required_people": ["Ben"]}, lunch.key),
        ("PUT", participant, {"name": "Benny"}, lunch.key),
        ("PUT", f"{lunch.path}/slot", slot | {"if_free": False}, lunch.key),
        ("DELETE", f"{lunch.path}/slot", None, lunch.key),
    ]

    for method, path, body, key in changes:
        changed = api_request(method, path, body, key)
        assert (changed.status_code, b"later" in changed.content) == (200, False), changed.content
        stored = [json.loads(value) for value in redis.hvals(_redis_key()) if value.startswith(b"{")]
        assert [fields | later == fields for fields in stored] == [True, True]

    for path in (lunch.path, f"{lunch.path}?format=ics", f"{lunch.path}/people/Benny", lunch.path.replace("s/", "/")):
        assert b"secret" not in api_request("GET", path, key=lunch.key).content
