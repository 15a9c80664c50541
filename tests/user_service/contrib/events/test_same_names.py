"""Names that nobody can tell apart, and names that clients resolve in paths."""

import json
from typing import Any
from urllib.parse import quote

import django_redis
import pytest
from django.test import Client

from tests.support.pages import read_form
from tests.support.problems import assert_problem, get_field_errors
from tests.user_service.contrib.conftest import Lunch

# A soft hyphen, a joiner, a mark for the direction, a variation selector, a filler, a tag, and blanks at the end.
SAME = ["A\u00adnn", "An\u200dn", "Ann\u200e", "Ann\ufe0f", "\u115fAnn", "Ann\U000e0041", "Ann\u2800", " ANN\u3164"]

OLD = "An\u200bn"  # as an earlier release may have stored it


def names(call: Any, event: Lunch) -> list[str]:
    return [person["name"] for person in call("GET", event.path).json()["people"]]


def store_old(event: Lunch, name: str, key: str) -> None:
    """Store a copy of Ann's answer under another name, as earlier releases did."""
    connection = django_redis.get_redis_connection()
    (event_key,) = connection.keys(f"event:*{event.path.rpartition('/')[2]}")
    answer = json.loads(connection.hget(event_key, "person:ann"))
    connection.hset(event_key, f"person:{key}", json.dumps(answer | {"name": name}))


@pytest.mark.parametrize("name", SAME)
def test_invisible_characters_do_not_make_a_second_person(call: Any, lunch: Lunch, answer: Any, name: str) -> None:
    key = answer(lunch, "Ann")

    assert_problem(call("PUT", f"{lunch.path}/people/{quote(name)}", {"intervals": []}), 403, code="name-taken")
    assert call("PUT", f"{lunch.path}/people/{quote(name)}", {"intervals": []}, key).status_code == 200
    assert len(names(call, lunch)) == 1


@pytest.mark.parametrize("name", ["Anna", "Änn", "A nn", "\u674e\u96f7"])
def test_names_that_look_different_are_different(call: Any, lunch: Lunch, answer: Any, name: str) -> None:
    for each in ("Ann", name):
        answer(lunch, each)

    assert set(names(call, lunch)) == {"Ann", name}


def test_stored_answers_are_found_under_their_old_spelling_first(call: Any, lunch: Lunch, answer: Any) -> None:
    answer(lunch, "Ann")
    store_old(lunch, OLD, OLD.lower())

    second = f"{lunch.path}/people/{quote(OLD)}"
    assert call("PUT", second, {"intervals": []}, lunch.key).status_code == 200
    assert call("GET", f"{lunch.path}/people/Ann", key=lunch.key).json()["intervals"]
    changed = call("PATCH", lunch.path, {"required_people": [OLD]}, lunch.key).json()
    assert [(each["name"], each["required"]) for each in changed["people"]] == [("Ann", False), (OLD, True)]

    assert call("DELETE", second, key=lunch.key).status_code == 204
    assert names(call, lunch) == ["Ann"]


def test_old_answer_with_invisible_characters_is_the_same_person(call: Any, lunch: Lunch, answer: Any) -> None:
    key = answer(lunch, "Ann")
    store_old(lunch, OLD, OLD.lower())
    assert call("DELETE", f"{lunch.path}/people/Ann", key=lunch.key).status_code == 204

    assert_problem(call("PUT", f"{lunch.path}/people/Ann", {"intervals": []}), 403, code="name-taken")
    assert call("PUT", f"{lunch.path}/people/Ann", {"intervals": []}, key).status_code == 200
    assert names(call, lunch) == ["Ann"]


@pytest.mark.parametrize("name", [".", "..", "\u2024\u2024", ".\u200b.", " .. "])
def test_dots_are_no_new_name(call: Any, lunch: Lunch, name: str) -> None:
    assert get_field_errors(call("PUT", f"{lunch.path}/people/{quote(name)}", {"intervals": []})) == [("name", "dots")]
    assert names(call, lunch) == []


@pytest.mark.parametrize("name", [".", ".."])
def test_dots_are_no_names_of_calendars(call: Any, ann: Any, name: str) -> None:
    body = {"kind": "busy", "intervals": []}

    assert call("PUT", f"/users/{ann['email']}/calendars/{name}", body).status_code == 400


def test_page_removes_people_whose_names_are_dots(call: Any, lunch: Lunch, answer: Any) -> None:
    answer(lunch, "Ann")
    store_old(lunch, "..", "..")
    path = lunch.path.replace("events", "event")
    organizer = Client(enforce_csrf_checks=True)
    organizer.post(f"{path}/key", read_form(organizer.get(path)) | {"key": lunch.key})

    refused = organizer.post(path, read_form(organizer.get(f"{path}?person=..")) | {"name": ".."})
    removed = organizer.post(f"{path}/people", read_form(organizer.get(path)) | {"remove": "..", "sure": "remove"})

    assert refused.status_code == 400
    assert "Write a name that is not only dots." in refused.content.decode()
    assert removed.status_code == 302
    assert names(call, lunch) == ["Ann"]
