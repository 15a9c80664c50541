"""Renamed participants and namesakes. No answer is lost, or attributed to someone else."""

from typing import Any

import pytest

from common.domain.week import DAYS
from tests.support.api.problems import assert_problem
from tests.support.meetings.events import TUESDAY_NOON
from user_service.contrib.events.services.answering import add_participant, save_edited_answer
from user_service.contrib.meetings.exceptions import NameTaken
from user_service.contrib.meetings.models import AnswerInput
from user_service.contrib.meetings.permissions import Credentials

ONE_HOUR = AnswerInput(hours={"2030-01-08": 0xF << 48}, timezone="Europe/Berlin")


@pytest.fixture
def people(api_request: Any) -> Any:
    """Return a function that lists the names of an event's participants, with a star for required ones."""

    def people(event: Any) -> list[str]:
        participants = api_request("GET", event.path).json()["people"]
        return [participant["name"] + "*" * participant["required"] for participant in participants]

    return people


def save(
    event: Any, key: str, name: str, previous_name: str | None, answer_input: AnswerInput | None = ONE_HOUR
) -> str:
    """Save an answer as the page does, and return the participant's name. Without `previous_name`, add someone."""
    event_id = event.path.removeprefix("/events/")
    if previous_name is None:
        return add_participant(event_id, name, answer_input, Credentials(key), "form").participant.name
    return save_edited_answer(event_id, name, answer_input, Credentials(key), previous_name).participant.name


def test_renamed_participant_stays_the_same_participant(api_request: Any, lunch: Any, answer: Any, people: Any) -> None:
    key = answer(lunch, "An")
    path = f"{lunch.path}/people"

    for _ in range(2):
        renamed = api_request("PUT", f"{path}/An", {"name": "Ann"}, key)
        assert (renamed.status_code, renamed.json()["name"]) == (200, "Ann")
        assert renamed.json()["intervals"] == [TUESDAY_NOON | {"if_needed": False}]
    again = api_request("PUT", f"{path}/Ann", {"name": "Anna", "intervals": []}, key)

    assert again.json()["intervals"] == []
    assert people(lunch) == ["Anna*"]
    assert_problem(api_request("PUT", f"{path}/Ben", {"name": "Benny"}), 404, code="unknown-person")


def test_form_can_be_sent_again_from_another_tab(lunch: Any, answer: Any, people: Any) -> None:
    key = answer(lunch, "An")

    for name, previous_name in (("Ann", "An"), ("Ann", "An"), ("Anna", "An"), ("Annie", "")):
        assert save(lunch, key, name, previous_name) == name
        assert people(lunch) == [f"{name}*"]


@pytest.mark.long
def test_name_can_be_corrected_in_a_full_event(api_request: Any, lunch: Any, answer: Any, people: Any) -> None:
    key = answer(lunch, "An")
    for number in range(249):
        answer(lunch, f"p{number}")

    assert save(lunch, key, "Ann", "An") == "Ann"
    assert len(people(lunch)) == 250
    assert_problem(api_request("PUT", f"{lunch.path}/people/Late", {"intervals": []}), 409, code="too-many-people")


def test_nobody_can_overwrite_the_answer_of_a_namesake(lunch: Any, answer: Any, people: Any) -> None:
    anna, ben = answer(lunch, "Anna"), answer(lunch, "Ben")

    for key, name, previous_name in ((lunch.key, "Anna", ""), (ben, "Anna", "Ben"), (lunch.key, "anna", "Ben")):
        with pytest.raises(NameTaken):
            save(lunch, key, name, previous_name)

    assert people(lunch) == ["Anna*", "Ben*"]
    assert save(lunch, anna, "Anna", "Anna") == "Anna"


def test_organizer_adds_and_edits_other_participants(lunch: Any, answer: Any, people: Any) -> None:
    answer(lunch, "Ben")
    for _ in range(2):
        assert save(lunch, lunch.key, "Cleo", None) == "Cleo"
        assert save(lunch, lunch.key, "Benny", "Ben") == "Benny"
    # The organizer's own answer is none of these.
    assert save(lunch, lunch.key, "Max", "") == "Max"

    assert people(lunch) == ["Benny*", "Cleo*", "Max*"]


def test_required_status_follows_the_participant(api_request: Any, lunch: Any, answer: Any, people: Any) -> None:
    key = answer(lunch, "An")
    for name in ("Ben", "Cleo"):
        answer(lunch, name)
    api_request("PATCH", lunch.path, {"required_people": ["An", "Ben"]}, lunch.key)

    save(lunch, key, "Ann", "An")
    answer(lunch, "An")
    assert people(lunch) == ["An", "Ann*", "Ben*", "Cleo"]

    api_request("DELETE", f"{lunch.path}/people/Ben", key=lunch.key)
    answer(lunch, "Ben")
    assert people(lunch) == ["An", "Ann*", "Ben", "Cleo"]


def test_user_availability_is_the_answer_until_hours_are_marked(api_request: Any, lunch: Any, create_user: Any) -> None:
    week = {"intervals": [{"day": day, "start": "09:00", "end": "17:00"} for day in DAYS]}
    email = create_user("ann@example.org", availability=week)["email"]
    key = api_request("PUT", f"{lunch.path}/people/Ann", {"email": email}).json()["key"]

    for name in ("Ann", "Anna"):
        save(lunch, key, name, "Ann", None)
        assert api_request("GET", f"{lunch.path}/people/{name}", key=key).json()["email"] == email
    save(lunch, key, "Anna", "Anna")

    assert api_request("GET", f"{lunch.path}/people/Anna", key=key).json()["intervals"]


def test_error_for_a_late_answer_has_the_scheduled_time(api_request: Any, lunch: Any, answer: Any) -> None:
    key = answer(lunch, "Ann")
    slot = {"start": "2030-01-08T12:00:00+01:00", "end": "2030-01-08T13:00:00+01:00"}
    api_request("PUT", f"{lunch.path}/slot", slot, lunch.key)

    rejected = api_request("PUT", f"{lunch.path}/people/Ann", {"intervals": []}, key)

    assert_problem(rejected, 409, "A time was scheduled meanwhile. Your answer was not saved.", code="event-closed")
    assert rejected.json()["slot"] == slot


@pytest.mark.parametrize("name", [".", ".."])
def test_participant_cannot_be_renamed_to_a_dot_segment(
    api_request: Any, lunch: Any, answer: Any, people: Any, name: str
) -> None:
    response = api_request("PUT", f"{lunch.path}/people/Ann", {"name": name}, answer(lunch, "Ann"))

    assert response.status_code == 400
    assert response.json()["errors"][0]["code"] == "dots"
    assert people(lunch) == ["Ann*"]
