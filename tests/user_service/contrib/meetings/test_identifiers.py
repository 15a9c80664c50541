"""Names that look identical, and names that clients resolve in paths."""

import json
from typing import Any
from urllib.parse import quote

import django_redis
import pytest
from django.test import Client

from tests.support.api.problems import assert_problem, get_field_errors
from tests.support.meetings.events import CreatedEvent
from tests.support.pages.parsing import read_form

# A soft hyphen, a joiner, a mark for the direction, a variation selector, a filler, a tag, and blanks at the end.
SAME = ["A\u00adnn", "An\u200dn", "Ann\u200e", "Ann\ufe0f", "\u115fAnn", "Ann\U000e0041", "Ann\u2800", " ANN\u3164"]

OLD = "An\u200bn"  # as an earlier release may have stored it


def names(api_request: Any, event: CreatedEvent) -> list[str]:
    return [participant["name"] for participant in api_request("GET", event.path).json()["people"]]


def store_legacy_participant(event: CreatedEvent, name: str, key: str) -> None:
    """Store a copy of Ann's answer under another name, as earlier releases did."""
    connection = django_redis.get_redis_connection()
    (event_key,) = connection.keys(f"event:*{event.path.rpartition('/')[2]}")
    response = json.loads(connection.hget(event_key, "person:ann"))
    connection.hset(event_key, f"person:{key}", json.dumps(response | {"name": name}))


@pytest.mark.parametrize("name", SAME)
def test_invisible_characters_do_not_create_a_second_participant(
    api_request: Any, lunch: CreatedEvent, answer: Any, name: str
) -> None:
    key = answer(lunch, "Ann")

    assert_problem(api_request("PUT", f"{lunch.path}/people/{quote(name)}", {"intervals": []}), 403, code="name-taken")
    assert api_request("PUT", f"{lunch.path}/people/{quote(name)}", {"intervals": []}, key).status_code == 200
    assert len(names(api_request, lunch)) == 1


@pytest.mark.parametrize("name", ["Anna", "Änn", "A nn", "\u674e\u96f7"])
def test_names_that_look_different_are_different(api_request: Any, lunch: CreatedEvent, answer: Any, name: str) -> None:
    for spelling in ("Ann", name):
        answer(lunch, spelling)

    assert set(names(api_request, lunch)) == {"Ann", name}


def test_participants_are_looked_up_by_their_legacy_name_first(
    api_request: Any, lunch: CreatedEvent, answer: Any
) -> None:
    answer(lunch, "Ann")
    store_legacy_participant(lunch, OLD, OLD.lower())

    second = f"{lunch.path}/people/{quote(OLD)}"
    assert api_request("PUT", second, {"intervals": []}, lunch.key).status_code == 200
    assert api_request("GET", f"{lunch.path}/people/Ann", key=lunch.key).json()["intervals"]
    changed = api_request("PATCH", lunch.path, {"required_people": [OLD]}, lunch.key).json()
    assert [(participant["name"], participant["required"]) for participant in changed["people"]] == [
        ("Ann", False),
        (OLD, True),
    ]

    assert api_request("DELETE", second, key=lunch.key).status_code == 204
    assert names(api_request, lunch) == ["Ann"]


def test_legacy_name_with_invisible_characters_is_the_same_participant(
    api_request: Any, lunch: CreatedEvent, answer: Any
) -> None:
    key = answer(lunch, "Ann")
    store_legacy_participant(lunch, OLD, OLD.lower())
    assert api_request("DELETE", f"{lunch.path}/people/Ann", key=lunch.key).status_code == 204

    assert_problem(api_request("PUT", f"{lunch.path}/people/Ann", {"intervals": []}), 403, code="name-taken")
    assert api_request("PUT", f"{lunch.path}/people/Ann", {"intervals": []}, key).status_code == 200
    assert names(api_request, lunch) == ["Ann"]


@pytest.mark.parametrize("name", [".", "..", "\u2024\u2024", ".\u200b.", " .. "])
def test_dots_are_rejected_as_a_new_name(api_request: Any, lunch: CreatedEvent, name: str) -> None:
    assert get_field_errors(api_request("PUT", f"{lunch.path}/people/{quote(name)}", {"intervals": []})) == [
        ("name", "dots")
    ]
    assert names(api_request, lunch) == []


@pytest.mark.parametrize("name", [".", ".."])
def test_dots_are_rejected_as_a_calendar_name(api_request: Any, ann: Any, name: str) -> None:
    body = {"kind": "busy", "intervals": []}

    assert api_request("PUT", f"/users/{ann['email']}/calendars/{name}", body).status_code == 400


def test_page_removes_participants_whose_names_are_dots(api_request: Any, lunch: CreatedEvent, answer: Any) -> None:
    answer(lunch, "Ann")
    store_legacy_participant(lunch, "..", "..")
    path = lunch.path.replace("events", "event")
    organizer = Client(enforce_csrf_checks=True)
    organizer.post(f"{path}/key", read_form(organizer.get(path)) | {"key": lunch.key})

    rejected = organizer.post(path, read_form(organizer.get(f"{path}?person=..")) | {"name": ".."})
    removed = organizer.post(f"{path}/people", read_form(organizer.get(path)) | {"remove": "..", "sure": "remove"})

    assert rejected.status_code == 400
    assert "Write a name that is not only dots." in rejected.content.decode()
    assert removed.status_code == 302
    assert names(api_request, lunch) == ["Ann"]
