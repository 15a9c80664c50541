"""The requests to availability-service, and the handling of its responses."""

from collections.abc import Iterator
from typing import Any

import pytest
import requests

from tests.support.api.problems import assert_problem
from tests.support.api.stub_server import StubServer, close_connection, in_sequence, respond_with, respond_with_problem
from tests.support.scheduling.queries import DAY
from tests.support.scheduling.reference_model import minute
from tests.support.system.servers import Service
from tests.support.users.factories import email, emails

ANN, BOB, FAY = email("ann"), email("bob"), email("fay")
NINE, ELEVEN = minute("2026-11-23T09:00Z"), minute("2026-11-23T11:00Z")
WINDOW = [minute("2026-11-23T00:00Z"), minute("2026-11-24T00:00Z"), "UTC"]
VALID_BODY = {"people": [ANN, BOB], "window": WINDOW, "segments": [[NINE, ELEVEN, "3"]], "empty_reason": None}
EMPTY = VALID_BODY | {"segments": [], "empty_reason": {"code": "no_overlap", "blockers": "2"}}


@pytest.fixture(scope="module")
def service(stub_server: StubServer) -> Iterator[Service]:
    """Start suggestion-service with the stub server as availability-service."""
    with Service("suggestion-service", AVAILABILITY_SERVICE_URL=stub_server.url) as service:
        yield service


def send_query(service: Service, *attendees: str) -> requests.Response:
    query = {"attendees": attendees or (ANN, BOB), **DAY}
    return requests.get(f"{service.url}/suggestions", query, timeout=30)


def test_common_time_takes_one_request(service: Service, stub_server: StubServer) -> None:
    stub_server.behave = respond_with(VALID_BODY)
    stub_server.received.clear()

    query = {"attendees": [ANN, BOB], **DAY, "timezone": "UTC"}
    response = requests.get(f"{service.url}/suggestions", query, timeout=30)

    assert response.status_code == 200
    assert response.json()["suggestions"][0]["start"] == "2026-11-23T09:00:00+00:00"
    (received,) = stub_server.received
    assert received.line == "POST /availability/segments HTTP/1.1"
    assert received.json == {
        "attendees": [ANN, BOB],
        "optional_attendees": [],
        "min_attendees": 2,
        "start": "2026-11-23T00:00:00+00:00",
        "end": "2026-11-24T00:00:00+00:00",
        "timezone": "UTC",
        "run_over": 0,
        "meeting": {"duration": 60},
    }


@pytest.mark.parametrize(
    "document",
    [
        {},
        VALID_BODY | {"people": None},
        VALID_BODY | {"segments": "none"},
        VALID_BODY | {"segments": [[NINE, ELEVEN]]},
        VALID_BODY | {"segments": [[NINE, ELEVEN, 3]]},
        VALID_BODY | {"segments": [[NINE, ELEVEN, "x"]]},
        VALID_BODY | {"calendars": [NINE, [], [], []]},
        VALID_BODY | {"calendars": [NINE, [ANN], [], [], {ANN: [NINE]}]},
        EMPTY | {"empty_reason": "no_overlap"},
        EMPTY | {"empty_reason": {"code": "no_overlap", "blockers": ["2"]}},
        {"people": [ANN, BOB], "window": WINDOW, "segments": []},
        {"people": [ANN, BOB], "segments": [[NINE, ELEVEN, "3"]], "empty_reason": None},
    ],
)
def test_an_unexpected_document_returns_502(
    service: Service, stub_server: StubServer, document: dict[str, Any]
) -> None:
    stub_server.behave = respond_with(document)

    assert_problem(send_query(service), 502, "availability-service answered ")


def test_a_rejected_query_is_sent_once(service: Service, stub_server: StubServer) -> None:
    stub_server.behave = respond_with_problem("400 Bad Request", "invalid")
    stub_server.received.clear()

    assert send_query(service).status_code == 400
    assert len(stub_server.received) == 1


def test_the_reason_for_no_common_time_takes_one_request(service: Service, stub_server: StubServer) -> None:
    stub_server.behave = respond_with(EMPTY)
    stub_server.received.clear()

    query = f"attendees={ANN}&attendees={BOB}&duration=90"
    result = requests.get(f"{service.url}/suggestions?{query}", timeout=30).json()

    assert (result["suggestions"], result["empty_reason"], result["blockers"]) == ([], "no_overlap", [ANN])
    (received,) = stub_server.received
    assert received.json["run_over"] == 90


def test_alternatives_take_one_more_request(service: Service, stub_server: StubServer) -> None:
    three = {"people": [ANN, BOB, FAY]}
    nearly = VALID_BODY | {"segments": [[NINE, ELEVEN, "6"]]}
    stub_server.behave = in_sequence(respond_with(EMPTY | three), respond_with(nearly | three))
    stub_server.received.clear()

    result = send_query(service, ANN, BOB, FAY).json()

    assert [(item["start"][11:16], item["missing"]) for item in result["alternatives"]] == [("09:00", [FAY])]
    assert [received.json["min_attendees"] for received in stub_server.received] == [3, 2]


def test_alternatives_are_omitted_if_they_cannot_be_found(service: Service, stub_server: StubServer) -> None:
    for error in (close_connection, respond_with({}), respond_with_problem("503 Unavailable", "unavailable")):
        stub_server.behave = in_sequence(respond_with(EMPTY | {"people": [ANN, BOB, FAY]}), error, error)

        response = send_query(service, ANN, BOB, FAY)

        assert (response.status_code, response.json()["alternatives"]) == (200, [])


@pytest.mark.long
def test_a_hanging_availability_service_is_reported_after_its_timeout(stub_server: StubServer) -> None:
    limits = {"AVAILABILITY_SERVICE_SECONDS": "1", "HEALTH_SECONDS": "1"}
    with Service("suggestion-service", AVAILABILITY_SERVICE_URL=stub_server.url, **limits) as service:
        stub_server.behave = in_sequence(respond_with(EMPTY | {"people": [ANN, BOB, FAY]}), stub_server.hang)
        without_alternatives = send_query(service, ANN, BOB, FAY)
        stub_server.behave = stub_server.hang
        late = send_query(service)
        health = requests.get(f"{service.url}/health", timeout=30).json()["dependencies"]["availability-service"]

    assert (without_alternatives.status_code, without_alternatives.json()["alternatives"]) == (200, [])
    assert_problem(late, 504, "availability-service did not answer within 1 s.")
    assert health["error"] == "availability-service did not answer within 1 s."


def test_alternatives_are_omitted_if_the_group_has_changed(service: Service, stub_server: StubServer) -> None:
    changed = VALID_BODY | {"people": [ANN, BOB, email("dee"), FAY], "segments": [[NINE, ELEVEN, "5"]]}
    stub_server.behave = in_sequence(respond_with(EMPTY | {"people": [ANN, BOB, FAY]}), respond_with(changed))

    assert send_query(service, ANN, BOB, FAY).json()["alternatives"] == []


@pytest.mark.parametrize(("count", "quorum", "days"), [(5, 3, 60), (2000, 1000, 50)])
def test_search_for_alternatives_halves_the_quorum_and_is_shorter_for_large_groups(
    service: Service, stub_server: StubServer, count: int, quorum: int, days: int
) -> None:
    window = [minute("2030-01-01T00:00Z"), minute("2030-03-02T00:00Z"), "UTC"]
    stub_server.behave = respond_with(EMPTY | {"people": emails(count), "window": window})

    query = {"attendees": emails(count), "start": "2030-01-01", "end": "2030-03-02"}
    requests.post(f"{service.url}/suggestions", json=query, timeout=30)

    relaxed = stub_server.received[-1].json
    assert relaxed["min_attendees"] == quorum
    assert minute(relaxed["end"]) - minute(relaxed["start"]) == days * 24 * 60
