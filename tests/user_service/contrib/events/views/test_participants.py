"""Answers of guests and users, and who can change them."""

from concurrent.futures import ThreadPoolExecutor
from datetime import UTC, datetime
from typing import Any

import pytest
import time_machine

from tests.support.api.problems import assert_problem, get_field_errors
from tests.support.meetings.events import TUESDAY_NOON


def test_guest_answers_without_an_account_and_gets_a_key(api_request: Any, lunch: Any) -> None:
    body = {"intervals": [TUESDAY_NOON, {"date": "2030-01-09", "start": "11:00", "end": "12:15", "if_needed": True}]}

    first = api_request("PUT", f"{lunch.path}/people/Ben", body)

    assert first.status_code == 201
    key = first.json()["key"]
    again = api_request("PUT", f"{lunch.path}/people/Ben", {"intervals": []}, key)
    assert (again.status_code, again.json()["intervals"]) == (200, [])
    assert "key" not in again.json()
    (participant,) = api_request("GET", lunch.path).json()["people"]
    assert participant | {"name": "Ben", "required": True, "is_user": False} == participant


def test_answers_of_other_participants_cannot_be_changed(api_request: Any, lunch: Any, answer: Any) -> None:
    fritz, cleo = answer(lunch, "Fritz"), answer(lunch, "Cleo")

    for name in ("Fritz", "fritz", "FRITZ ", "\uff26ritz"):
        for key in (None, cleo):
            rejected = api_request("PUT", f"{lunch.path}/people/{name}", {"intervals": []}, key)
            detail = "Fritz has answered already. If that is you, use your personal link; otherwise add an initial."
            assert_problem(rejected, 403, detail, code="name-taken")
    assert_problem(api_request("DELETE", f"{lunch.path}/people/Fritz", key=cleo), 403)
    assert_problem(api_request("GET", f"{lunch.path}/people/Fritz"), 401)

    assert api_request("GET", f"{lunch.path}/people/Fritz", key=fritz).json()["intervals"] == [
        TUESDAY_NOON | {"if_needed": False}
    ]


def test_organizer_corrects_and_removes_a_guest(api_request: Any, lunch: Any, answer: Any) -> None:
    answer(lunch, "Fritz")

    assert api_request("PUT", f"{lunch.path}/people/Fritz", {"intervals": []}, lunch.key).status_code == 200
    assert api_request("GET", f"{lunch.path}/people/Fritz", key=lunch.key).json()["intervals"] == []
    assert api_request("DELETE", f"{lunch.path}/people/Fritz", key=lunch.key).status_code == 204
    assert_problem(api_request("DELETE", f"{lunch.path}/people/Fritz", key=lunch.key), 404, code="unknown-person")


def test_organizer_can_replace_the_lost_key_of_a_guest(api_request: Any, lunch: Any, answer: Any) -> None:
    lost = answer(lunch, "Fritz")

    new_key = api_request("POST", f"{lunch.path}/people/Fritz/key", key=lunch.key).json()["key"]

    assert api_request("GET", f"{lunch.path}/people/Fritz", key=new_key).status_code == 200
    assert_problem(api_request("GET", f"{lunch.path}/people/Fritz", key=lost), 403)


def test_first_answer_can_be_retried_if_the_client_chose_the_key(api_request: Any, lunch: Any) -> None:
    key = "0123456789abcdefghjkmnpq"

    responses = [api_request("PUT", f"{lunch.path}/people/Ben", {"intervals": []}, key) for _ in range(2)]

    assert [response.status_code for response in responses] == [201, 200]
    assert all("key" not in response.json() for response in responses)


@pytest.mark.parametrize("name", ["Ann-Sophie O'Neil", "李雷", "100%", "a.b?c#d", "x" * 100])
def test_unusual_names_are_accepted(api_request: Any, lunch: Any, answer: Any, name: str) -> None:
    answer(lunch, name)

    assert [participant["name"] for participant in api_request("GET", lunch.path).json()["people"]] == [name]


@pytest.mark.parametrize(
    ("name", "code"),
    [("x" * 101, "max_length"), ("AC/DC", "slash"), ("%C2%A0", "blank"), ("a%00b", "unprintable")],
)
def test_invalid_name_is_rejected(api_request: Any, lunch: Any, name: str, code: str) -> None:
    assert get_field_errors(api_request("PUT", f"{lunch.path}/people/{name}", {"intervals": []}))[0] == ("name", code)


@pytest.mark.parametrize(
    ("body", "expected"),
    [
        ({}, ("", "one_of")),
        ({"intervals": [{"day": "monday", "start": "12:00", "end": "13:00"}]}, ("intervals[0].day", "unknown")),
        ({"intervals": [{"start": "12:00", "end": "13:00"}]}, ("intervals[0].date", "one_of")),
        ({"intervals": [TUESDAY_NOON | {"end": "12:00"}]}, ("intervals[0].end", "invalid_interval")),
        ({"intervals": [TUESDAY_NOON | {"date": "2029-01-08"}]}, ("intervals[0].date", "outside")),
        ({"intervals": [TUESDAY_NOON] * 1001}, ("intervals", "max_length")),
        ({"email": "ann@example.org", "timezone": "UTC"}, ("timezone", "unknown")),
    ],
)
def test_invalid_answer_is_rejected_with_the_field_to_correct(
    api_request: Any, lunch: Any, body: Any, expected: Any
) -> None:
    assert get_field_errors(api_request("PUT", f"{lunch.path}/people/Ben", body)) == [expected]
    assert api_request("GET", lunch.path).json()["people"] == []


@pytest.mark.parametrize(
    ("day", "status"), [("2030-01-06", 400), ("2030-01-07", 201), ("2030-01-11", 201), ("2030-01-12", 400)]
)
def test_answer_may_have_dates_from_one_day_before_to_two_days_after_the_event(
    api_request: Any, lunch: Any, day: str, status: int
) -> None:
    """The event is on 8 and 9 January. Its hours can fall on these dates in another time zone."""
    intervals = [TUESDAY_NOON | {"date": day, "if_needed": False}]

    response = api_request("PUT", f"{lunch.path}/people/Ben", {"intervals": intervals})

    assert response.status_code == status
    assert response.json().get("intervals") == (intervals if status == 201 else None)


@pytest.mark.long
def test_concurrent_answers_do_not_exceed_250_participants(api_request: Any, lunch: Any, answer: Any) -> None:
    for number in range(245):
        answer(lunch, f"p{number}")

    with ThreadPoolExecutor(4) as pool:
        paths = [f"{lunch.path}/people/late{number}" for number in range(10)]
        late = list(pool.map(lambda path: api_request("PUT", path, {"intervals": []}), paths))

    assert sorted(response.status_code for response in late) == [201] * 5 + [409] * 5
    rejected = next(response for response in late if response.status_code == 409)
    assert_problem(rejected, 409, "A poll or meeting has at most 250 people.", code="too-many-people")
    assert len(api_request("GET", lunch.path).json()["people"]) == 250


def test_user_answers_with_their_availability(api_request: Any, lunch: Any, ann: Any) -> None:
    saved = api_request("PUT", f"{lunch.path}/people/Ann", {"email": ann["email"]})

    assert saved.status_code == 201
    assert saved.json()["email"] == ann["email"]
    assert "intervals" not in saved.json()
    assert api_request("GET", lunch.path).json()["people"][0]["is_user"]
    assert_problem(
        api_request("PUT", f"{lunch.path}/people/Bob", {"email": "bob@example.org"}), 404, code="unknown-user"
    )


def test_closed_event_accepts_answers_from_the_organizer_only(api_request: Any, create_event: Any) -> None:
    event = create_event(closes_at="2030-01-07T18:00:00+01:00")
    body = {"intervals": [TUESDAY_NOON]}

    with time_machine.travel(datetime(2030, 1, 7, 17, tzinfo=UTC)):
        assert api_request("GET", event.path).json()["state"] == "closed"
        assert_problem(api_request("PUT", f"{event.path}/people/Ben", body), 409, code="event-closed")
        assert api_request("PUT", f"{event.path}/people/Ben", body, event.key).status_code == 201


@pytest.mark.parametrize(("now", "state"), [("2030-01-07T16:59:59Z", "open"), ("2030-01-07T17:00:00Z", "closed")])
def test_event_closes_exactly_at_its_deadline(api_request: Any, create_event: Any, now: str, state: str) -> None:
    event = create_event(closes_at="2030-01-07T18:00:00+01:00")

    with time_machine.travel(datetime.fromisoformat(now), tick=False):
        assert api_request("GET", event.path).json()["state"] == state


def test_event_is_closed_while_it_is_scheduled(api_request: Any, lunch: Any) -> None:
    slot = {"start": "2030-01-08T11:30:00Z", "end": "2030-01-08T12:30:00Z"}

    scheduled = api_request("PUT", f"{lunch.path}/slot", slot, lunch.key).json()

    assert scheduled["state"] == "agreed"
    assert scheduled["slot"] == {"start": "2030-01-08T12:30:00+01:00", "end": "2030-01-08T13:30:00+01:00"}
    assert_problem(api_request("PUT", f"{lunch.path}/people/Ben", {"intervals": []}), 409, code="event-closed")
    assert api_request("DELETE", f"{lunch.path}/slot", key=lunch.key).json()["state"] == "open"
    assert api_request("PUT", f"{lunch.path}/people/Ben", {"intervals": []}).status_code == 201
