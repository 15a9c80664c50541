"""Invalid input and limits of /availability/common."""

import os
import secrets

import pytest
import redis
from rest_framework.test import APIClient

from tests.support.api.problems import get_field_errors
from tests.support.scheduling.queries import SendQuery
from tests.support.system.servers import Service, eventually
from tests.support.users.factories import StoreUser, email, emails

PATH = "/availability/common"


def test_unknown_attendees_are_all_listed(store_user: StoreUser, common: SendQuery) -> None:
    ann = store_user("ann", "monday 09-12")

    result = common("zoe@example.org", ann, "Bob@example.org", optional_attendees="max@example.org", status=404)

    assert result["type"] == "urn:w2meet:problem:unknown-attendees"
    assert result["title"] == "Not Found"
    assert result["unknown_attendees"] == [email("bob"), email("max"), email("zoe")]
    assert result["detail"] == "Unknown attendees: bob@example.org, max@example.org, zoe@example.org."


@pytest.mark.parametrize(
    ("query", "expected"),
    [
        ("", [("attendees", "required")]),
        ("attendees=a@b.cd&optional_attendees=x", [("optional_attendees[0]", "invalid")]),
        ("attendees=a@b.cd&min_attendees=2", [("min_attendees", "max_value")]),
        ("attendees=a@b.cd&attendees=A@b.cd&min_attendees=2", [("min_attendees", "max_value")]),
        ("attendees=a@b.cd&encoding=hex", [("encoding", "invalid_choice")]),
        ("attendees=a@b.cd&duration=60", [("duration", "unknown")]),
    ],
)
def test_an_invalid_parameter_is_named(client: APIClient, query: str, expected: list[tuple[str, str]]) -> None:
    assert get_field_errors(client.get(f"{PATH}?{query}")) == expected


def test_all_errors_are_returned_at_once(client: APIClient) -> None:
    query = {
        "attendees": ["a@b.cd", "b"],
        "optional_attendees": ["c"],
        "min_attendees": 0,
        "start": 1764000000,
        "end": "1969-01-01",
        "timezone": "Mars/Olympus",
        "names": 1,
        "quorum": 2,
    }

    response = client.post(PATH, query, format="json")

    assert get_field_errors(response) == [
        ("attendees[1]", "invalid"),
        ("end", "invalid_time"),
        ("min_attendees", "min_value"),
        ("names", "invalid"),
        ("optional_attendees[0]", "invalid"),
        ("quorum", "unknown"),
        ("start", "invalid"),
        ("timezone", "unknown_timezone"),
    ]


def test_errors_across_parameters_are_returned_with_the_others(client: APIClient) -> None:
    query = {"attendees": "a@b.cd", "min_attendees": "2", "start": "2026-11-23", "end": "2026-11-23", "names": "x"}

    response = client.get(PATH, query)

    assert get_field_errors(response) == [
        ("end", "invalid_window"),
        ("min_attendees", "max_value"),
        ("names", "invalid"),
    ]


def test_a_query_takes_50_attendees_and_mentions_post(common: SendQuery) -> None:
    assert len(common(*emails(50), status=404)["unknown_attendees"]) == 50

    for required, optional in ((51, 0), (50, 1), (1, 50)):
        group = emails(required + optional)
        result = common(*group[:required], optional_attendees=group[required:], status=400)
        (error,) = result["errors"]
        assert (error["field"], error["code"]) == ("attendees", "too_many")
        assert error["message"] == "At most 50 attendees, optional ones included. Send up to 10000 in a POST."


def test_repeated_attendees_count_once(common: SendQuery) -> None:
    result = common(*emails(50), *emails(50), optional_attendees=emails(50), status=404)

    assert len(result["unknown_attendees"]) == 50


def test_10000_attendees_are_fetched_with_one_redis_command(store_user: StoreUser, client: APIClient) -> None:
    with redis.Redis.from_url(os.environ["REDIS_URL"]) as connection:
        store_user("ann")
        connection.config_resetstat()
        query = {"attendees": emails(6_000), "optional_attendees": emails(10_000)}

        response = client.post(PATH, query, format="json")

        commands = connection.info("commandstats")

    assert response.status_code == 404
    assert response.json()["unknown_attendees"] == emails(10_000)
    assert commands["cmdstat_mget"]["calls"] == 1
    assert "cmdstat_get" not in commands


def test_more_than_10000_attendees_are_rejected_before_fetching(users: Service, client: APIClient) -> None:
    accepted_id, rejected_id = secrets.token_hex(8), secrets.token_hex(8)

    rejected = client.post(PATH, {"attendees": emails(10_001)}, format="json", headers={"X-Request-ID": rejected_id})
    at_limit = client.post(PATH, {"attendees": emails(10_000)}, format="json", headers={"X-Request-ID": accepted_id})

    assert (rejected.status_code, at_limit.status_code) == (400, 404)
    assert rejected.json()["errors"][0]["message"] == "At most 10000 attendees, optional ones included."
    eventually(lambda: accepted_id in users.log, "the second request in the log")
    assert rejected_id not in users.log
