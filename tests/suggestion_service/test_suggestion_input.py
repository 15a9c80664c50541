"""Invalid input and limits of /suggestions."""

import pytest
from rest_framework.test import APIClient

from tests.suggestion_service.test_suggestions import Ask
from tests.support.factories import StoreUser, email
from tests.support.problems import get_field_errors

PATH = "/suggestions"


def test_all_errors_are_returned_at_once(client: APIClient) -> None:
    question = {
        "attendees": ["b"],
        "min_attendees": 0,
        "start": "tomorrow",
        "timezone": "Mars/Olympus",
        "duration": 0,
        "prefer": "worst",
        "step": 7,
        "align": 7,
        "limit": 999,
        "seed": "x",
        "lenght": 60,
    }

    answer = client.post(PATH, question, format="json")

    assert [field for field, _ in get_field_errors(answer)] == sorted(["attendees[0]", *[*question][1:]])


def test_unknown_attendees_are_all_listed(store_user: StoreUser, suggest: Ask) -> None:
    ann = store_user("ann", "monday 09-12")

    answer = suggest("zoe@example.org", ann, optional_attendees="bob@example.org", status=404)

    assert answer["type"] == "urn:w2meet:problem:unknown-attendees"
    assert answer["instance"] == "/suggestions"
    assert answer["unknown_attendees"] == [email("bob"), email("zoe")]


@pytest.mark.parametrize(
    ("parameter", "choices"),
    [
        ("prefer=worst", "first, last, random, best"),
        ("step=7", "5, 10, 15, 20, 30, 45, 60"),
        ("align=7", "5, 10, 15, 30, 60"),
    ],
)
def test_an_invalid_choice_lists_the_choices(client: APIClient, parameter: str, choices: str) -> None:
    (fault,) = client.get(f"/suggestions?attendees=a@b.cd&{parameter}").json()["errors"]

    assert fault["message"] == f"One of {choices}."
