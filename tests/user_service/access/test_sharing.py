"""Sharing rules: who sees when a user is available."""

from typing import Any

import pytest

from tests.support.access.tokens import ANN, BOB, ROOT, APIRequest, CreateToken, http_get
from tests.support.api.problems import assert_problem, get_field_errors
from tests.support.system.servers import Service
from user_service.access.models import Scope
from user_service.models import Sharing
from user_service.store import users as user_store

UNKNOWN = "nob@example.org"  # not stored
LOOK_UP = f"/users/availability?email={BOB}"


def share(api_request: APIRequest, token: str, email: str, rule: str, *people: str) -> Any:
    """Set the sharing rule of a user."""
    response = api_request("PUT", f"/users/{email}/sharing", token, {"rule": rule, "people": people})
    assert response.status_code == 200, response.content
    return response


def can_see_bob(api_request: APIRequest, token: str) -> bool:
    """Return whether Bob is visible with this token, and check that all endpoints are consistent."""
    week = api_request("GET", f"/users/{BOB}/availability", token).status_code
    unknown: list[str] = api_request("GET", LOOK_UP, token).json()["unknown"]
    assert api_request("POST", "/users/availability/query", token, {"emails": [BOB]}).json()["unknown"] == unknown
    assert (week, unknown) in [(200, []), (404, [BOB])]
    return unknown == []


def test_next_owner_of_an_email_inherits_no_sharing(
    ann: str, bob: str, root: str, create_token: CreateToken, api_request: APIRequest
) -> None:
    later = "later@example.org"
    share(api_request, bob, BOB, "list", ANN, later)
    assert can_see_bob(api_request, ann)

    assert api_request("DELETE", f"/users/{ANN}", ann).status_code == 204
    for email in (ANN, later):
        assert api_request("POST", "/users", root, {"email": email, "name": "New"}).status_code == 201

    assert not can_see_bob(api_request, create_token(ANN))
    assert can_see_bob(api_request, create_token(later)), "nobody had this email when Bob shared with it"
    assert api_request("GET", f"/users/{BOB}/sharing", bob).json()["people"] == [later]
    share(api_request, bob, BOB, "list", ANN, later)
    assert can_see_bob(api_request, create_token(ANN))


def test_entry_that_a_deletion_has_missed_does_not_admit_the_next_owner(
    ann: str, bob: str, api_request: APIRequest
) -> None:
    user_store.update(BOB, lambda user: {"sharing": Sharing("list", (ANN,), {ANN: "id of a deleted user"})})

    assert not can_see_bob(api_request, ann)


def test_by_default_everyone_with_a_token_sees_a_user(ann: str, bob: str, api_request: APIRequest) -> None:
    assert api_request("GET", f"/users/{BOB}/sharing", bob).json() == {"rule": "everyone", "people": []}
    assert can_see_bob(api_request, ann)


@pytest.mark.parametrize(
    ("rule", "people", "is_visible"),
    [
        ("everyone", [], True),
        ("nobody", [], False),
        ("nobody", [ANN], False),
        ("list", [], False),
        ("list", ["cyd@example.org"], False),
        ("list", ["cyd@example.org", " ANN@Example.org"], True),
    ],
)
def test_only_callers_admitted_by_the_rule_see_a_user(
    rule: str, people: list[str], is_visible: bool, ann: str, bob: str, api_request: APIRequest
) -> None:
    response = share(api_request, bob, BOB, rule, *people)

    assert response.json() == {"rule": rule, "people": sorted(email.strip().lower() for email in people)}
    assert api_request("GET", f"/users/{BOB}/sharing", bob).json() == response.json()
    assert can_see_bob(api_request, ann) == is_visible
    assert can_see_bob(api_request, bob)


def test_program_sees_everyone_except_those_who_share_with_nobody(
    bob: str, create_token: CreateToken, ann: str, api_request: APIRequest
) -> None:
    program = create_token(ANN, Scope.FREEBUSY_ALL)
    for rule, people, is_visible in (
        ("list", ["cyd@example.org"], True),
        ("nobody", [], False),
        ("everyone", [], True),
    ):
        share(api_request, bob, BOB, rule, *people)

        assert can_see_bob(api_request, program) == is_visible


def test_callers_who_may_list_users_get_a_403_with_the_hidden_ones(
    ann: str, bob: str, create_token: CreateToken, api_request: APIRequest
) -> None:
    reader = create_token(ANN, Scope.SELF, "freebusy:read", Scope.READ_USERS)
    share(api_request, bob, BOB, "nobody")

    for response in (
        api_request("GET", f"/users/{BOB}/availability", reader),
        api_request("GET", f"{LOOK_UP}&email={ANN}&email={UNKNOWN}", reader),
        api_request("POST", "/users/availability/query", reader, {"emails": [ANN, BOB, UNKNOWN]}),
    ):
        assert assert_problem(response, 403, code="hidden-attendees")["hidden_attendees"] == [BOB]


def test_hidden_attendees_are_relayed_by_all_services(
    ann: str, bob: str, create_token: CreateToken, api_request: APIRequest, system: dict[str, Service]
) -> None:
    reader = create_token(ANN, "freebusy:read", Scope.READ_USERS)
    share(api_request, bob, BOB, "nobody")

    for service, path in (("availability-service", "/availability/common"), ("suggestion-service", "/suggestions")):
        rejected = http_get(system[service], path, reader, attendees=[ANN, BOB])
        assert assert_problem(rejected, 403, code="hidden-attendees")["hidden_attendees"] == [BOB]
        unknown = http_get(system[service], path, ann, attendees=[ANN, BOB, UNKNOWN])
        assert assert_problem(unknown, 404, code="unknown-attendees")["unknown_attendees"] == [BOB, UNKNOWN]


@pytest.mark.parametrize("headers", [{}, {"If-None-Match": "*"}, {"If-Match": "*"}, {"Accept": "text/calendar"}])
def test_hidden_and_unknown_users_get_the_same_responses(
    headers: dict[str, str], ann: str, bob: str, api_request: APIRequest
) -> None:
    share(api_request, bob, BOB, "nobody")

    for method in ("GET", "HEAD"):
        hidden, unknown = (
            api_request(method, f"/users/{email}/availability", ann, **headers) for email in (BOB, UNKNOWN)
        )
        assert hidden.status_code == 404
        assert hidden.content.replace(BOB.encode(), UNKNOWN.encode()) == _with_request_id(unknown, hidden)
        assert hidden.headers.keys() == unknown.headers.keys()
    for path in ("/users/availability?email={}", "/users/availability?email={}&email=ann@example.org"):
        hidden, unknown = (api_request("GET", path.format(email), ann) for email in (BOB, UNKNOWN))
        assert hidden.content.replace(BOB.encode(), UNKNOWN.encode()) == unknown.content


def _with_request_id(unknown: Any, hidden: Any) -> bytes:
    """Return the content of one response, with the request id of the other."""
    content: bytes = unknown.content
    return content.replace(unknown["X-Request-ID"].encode(), hidden["X-Request-ID"].encode())


@pytest.mark.parametrize(
    ("body", "error"),
    [
        ({}, ("rule", "required")),
        ({"rule": "friends"}, ("rule", "invalid_choice")),
        ({"rule": "list", "people": "ann@example.org"}, ("people", "not_a_list")),
        ({"rule": "list", "people": ["ann"]}, ("people[0]", "invalid")),
        ({"rule": "list", "people": [f"p{number}@example.org" for number in range(101)]}, ("people", "max_length")),
    ],
)
def test_invalid_input_changes_nothing(
    body: dict[str, Any], error: tuple[str, str], bob: str, api_request: APIRequest
) -> None:
    share(api_request, bob, BOB, "nobody")

    assert get_field_errors(api_request("PUT", f"/users/{BOB}/sharing", bob, body)) == [error]
    assert api_request("GET", f"/users/{BOB}/sharing", bob).json()["rule"] == "nobody"


def test_stale_etag_does_not_replace_the_rule(bob: str, api_request: APIRequest) -> None:
    etag = api_request("GET", f"/users/{BOB}/sharing", bob)["ETag"]
    share(api_request, bob, BOB, "nobody")

    stale = api_request("PUT", f"/users/{BOB}/sharing", bob, {"rule": "everyone"}, **{"If-Match": etag})

    assert_problem(stale, 412)
    assert api_request("GET", f"/users/{BOB}/sharing", bob).json()["rule"] == "nobody"
    assert (
        api_request(
            "GET", f"/users/{BOB}/sharing", bob, **{"If-None-Match": stale.headers.get("ETag", etag)}
        ).status_code
        == 200
    )


def test_default_rule_is_a_setting(ann: str, bob: str, api_request: APIRequest, settings: Any) -> None:
    settings.SHARING = "nobody"

    assert api_request("GET", f"/users/{BOB}/availability", ann).status_code == 404
    assert api_request("GET", f"/users/{ANN}/availability", ann).status_code == 200
    assert api_request("GET", f"/users/{BOB}/sharing", bob).json() == {"rule": "nobody", "people": []}


def test_rooms_can_be_shared_while_other_users_are_visible_only_to_programs(
    ann: str, bob: str, root: str, create_token: CreateToken, api_request: APIRequest, settings: Any
) -> None:
    settings.SHARING = "list"
    share(api_request, root, ROOT, "everyone")
    program = create_token(ANN, "freebusy:read:all")

    def find_hidden(token: str) -> list[str]:
        hidden: list[str] = api_request("GET", f"/users/availability?email={BOB}&email={ROOT}", token).json()["unknown"]
        return hidden

    assert find_hidden(create_token(ANN, "freebusy:read")) == [BOB]
    assert find_hidden(program) == []


def test_admitted_caller_cannot_detect_a_change_of_the_rule(ann: str, bob: str, api_request: APIRequest) -> None:
    path = f"/users/{BOB}/availability"
    share(api_request, bob, BOB, "list", ANN)

    def read() -> list[Any]:
        responses = [
            api_request("GET", path, ann, Accept=accepted) for accepted in ("text/calendar", "application/json")
        ]
        return [(response.content, response["ETag"]) for response in responses]

    before = read()
    share(api_request, bob, BOB, "list", ANN, "cyd@example.org")
    share(api_request, bob, BOB, "everyone")

    assert read() == before
    assert api_request("PATCH", f"/users/{BOB}", bob, {"name": "Robert"}).status_code == 200
    assert read()[0] != before[0]
