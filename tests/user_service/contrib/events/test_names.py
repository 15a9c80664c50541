"""People who correct their name, and people of the same name. No answer is lost, and none becomes that of another."""

from typing import Any

import pytest

from common.domain.week import DAYS
from tests.support.problems import assert_problem
from tests.user_service.contrib.conftest import TUESDAY_NOON
from user_service.contrib.events import bridges
from user_service.contrib.events.exceptions import NameTaken
from user_service.contrib.events.permissions import Credentials

MARKS = {"hours": {"2030-01-08": 0xF << 48}, "if_needed": {}, "timezone": "Europe/Berlin"}


@pytest.fixture
def people(call: Any) -> Any:
    """Return a function that lists the names of an event's people, with a star for those who must come."""

    def people(event: Any) -> list[str]:
        found = call("GET", event.path).json()["people"]
        return [person["name"] + "*" * person["required"] for person in found]

    return people


def save(event: Any, key: str, name: str, before: str | None, fields: Any = MARKS) -> str:
    """Save an answer as the page does, and return its name."""
    return bridges.save_form(event.path[8:], name, fields, Credentials(key), before=before).answer.name


def test_corrected_name_is_the_same_person(call: Any, lunch: Any, answer: Any, people: Any) -> None:
    key = answer(lunch, "An")
    path = f"{lunch.path}/people"

    for _ in range(2):
        renamed = call("PUT", f"{path}/An", {"name": "Ann"}, key)
        assert (renamed.status_code, renamed.json()["name"]) == (200, "Ann")
        assert renamed.json()["intervals"] == [TUESDAY_NOON | {"if_needed": False}]
    again = call("PUT", f"{path}/Ann", {"name": "Anna", "intervals": []}, key)

    assert again.json()["intervals"] == []
    assert people(lunch) == ["Anna*"]
    assert_problem(call("PUT", f"{path}/Ben", {"name": "Benny"}), 404, code="unknown-person")


def test_form_can_be_sent_again_from_another_tab(lunch: Any, answer: Any, people: Any) -> None:
    key = answer(lunch, "An")

    for name, before in (("Ann", "An"), ("Ann", "An"), ("Anna", "An"), ("Annie", "")):
        assert save(lunch, key, name, before) == name
        assert people(lunch) == [f"{name}*"]


@pytest.mark.long
def test_name_can_be_corrected_in_a_full_event(call: Any, lunch: Any, answer: Any, people: Any) -> None:
    key = answer(lunch, "An")
    for number in range(249):
        answer(lunch, f"p{number}")

    assert save(lunch, key, "Ann", "An") == "Ann"
    assert len(people(lunch)) == 250
    assert_problem(call("PUT", f"{lunch.path}/people/Late", {"intervals": []}), 409, code="too-many-people")


def test_nobody_takes_over_the_answer_of_a_namesake(lunch: Any, answer: Any, people: Any) -> None:
    anna, ben = answer(lunch, "Anna"), answer(lunch, "Ben")

    for key, name, before in ((lunch.key, "Anna", ""), (ben, "Anna", "Ben"), (lunch.key, "anna", "Ben")):
        with pytest.raises(NameTaken):
            save(lunch, key, name, before)

    assert people(lunch) == ["Anna*", "Ben*"]
    assert save(lunch, anna, "Anna", "Anna") == "Anna"


def test_organizer_answers_for_others_and_corrects_them(lunch: Any, answer: Any, people: Any) -> None:
    answer(lunch, "Ben")
    for _ in range(2):
        assert save(lunch, lunch.key, "Cleo", None) == "Cleo"
        assert save(lunch, lunch.key, "Benny", "Ben") == "Benny"
    # The organizer's own answer is none of these.
    assert save(lunch, lunch.key, "Max", "") == "Max"

    assert people(lunch) == ["Benny*", "Cleo*", "Max*"]


def test_whether_people_must_come_belongs_to_their_answer(call: Any, lunch: Any, answer: Any, people: Any) -> None:
    key = answer(lunch, "An")
    for name in ("Ben", "Cleo"):
        answer(lunch, name)
    call("PATCH", lunch.path, {"required_people": ["An", "Ben"]}, lunch.key)

    save(lunch, key, "Ann", "An")
    answer(lunch, "An")
    assert people(lunch) == ["An", "Ann*", "Ben*", "Cleo"]

    call("DELETE", f"{lunch.path}/people/Ben", key=lunch.key)
    answer(lunch, "Ben")
    assert people(lunch) == ["An", "Ann*", "Ben", "Cleo"]


def test_stored_week_answers_until_hours_are_marked(call: Any, lunch: Any, create_user: Any) -> None:
    week = {"intervals": [{"day": day, "start": "09:00", "end": "17:00"} for day in DAYS]}
    email = create_user("ann@example.org", availability=week)["email"]
    key = call("PUT", f"{lunch.path}/people/Ann", {"email": email}).json()["key"]

    for name in ("Ann", "Anna"):
        save(lunch, key, name, "Ann", {})
        assert call("GET", f"{lunch.path}/people/{name}", key=key).json()["email"] == email
    save(lunch, key, "Anna", "Anna")

    assert call("GET", f"{lunch.path}/people/Anna", key=key).json()["intervals"]


def test_answer_that_came_too_late_names_the_agreed_time(call: Any, lunch: Any, answer: Any) -> None:
    key = answer(lunch, "Ann")
    slot = {"start": "2030-01-08T12:00:00+01:00", "end": "2030-01-08T13:00:00+01:00"}
    call("PUT", f"{lunch.path}/slot", slot, lunch.key)

    refused = call("PUT", f"{lunch.path}/people/Ann", {"intervals": []}, key)

    assert_problem(refused, 409, "A time was agreed meanwhile. Your answer was not saved.", code="event-closed")
    assert refused.json()["slot"] == slot
