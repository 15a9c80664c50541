"""Invalid input and limits of /suggestions."""

import pytest
from rest_framework.test import APIClient

from tests.support.api.problems import get_field_errors
from tests.support.scheduling.queries import SendQuery
from tests.support.users.factories import StoreUser, email

PATH = "/suggestions"


def test_all_errors_are_returned_at_once(client: APIClient) -> None:
    query = {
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

    response = client.post(PATH, query, format="json")

    assert [field for field, _ in get_field_errors(response)] == sorted(["attendees[0]", *[*query][1:]])


def test_unknown_attendees_are_all_listed(store_user: StoreUser, suggest: SendQuery) -> None:
    ann = store_user("ann", "monday 09-12")

    result = suggest("zoe@example.org", ann, optional_attendees="bob@example.org", status=404)

    assert result["type"] == "urn:w2meet:problem:unknown-attendees"
    assert result["instance"] == "/suggestions"
    assert result["unknown_attendees"] == [email("bob"), email("zoe")]


@pytest.mark.parametrize(
    ("parameter", "choices"),
    [
        ("prefer=worst", "first, last, random, best"),
        ("step=7", "5, 10, 15, 20, 30, 45, 60"),
        ("align=7", "5, 10, 15, 30, 60"),
    ],
)
def test_an_invalid_choice_lists_the_choices(client: APIClient, parameter: str, choices: str) -> None:
    (error,) = client.get(f"/suggestions?attendees=a@b.cd&{parameter}").json()["errors"]

    assert error["message"] == f"One of {choices}."
