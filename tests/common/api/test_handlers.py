"""Error responses."""

import json
from collections.abc import Callable

import pytest
import requests
from rest_framework.exceptions import ErrorDetail, ValidationError
from rest_framework.test import APIClient

from common.api.emails import MAX_EMAILS
from common.api.limits import MAX_ERRORS
from common.exceptions import flatten_errors
from tests.support.api.problems import REQUIRED_MEMBERS
from tests.support.pages.parsing import BROWSER
from tests.support.system.servers import TIMEOUT_SECONDS, Service


def test_unknown_path_returns_404(client: APIClient) -> None:
    response = client.get("/nöwhere", headers={"X-Request-ID": "the-id"})

    assert response.status_code == 404
    assert response["Content-Type"] == "application/problem+json"
    assert response.json() == {
        "type": "urn:w2meet:problem:not-found",
        "title": "Not Found",
        "status": 404,
        "detail": "No such path. See /docs.",
        "instance": "/n%C3%B6where",
        "request_id": "the-id",
    }


@pytest.mark.parametrize("method", ["post", "put", "patch", "delete", "options"])
def test_unknown_path_returns_404_for_every_method(client: APIClient, method: str) -> None:
    response = getattr(client, method)("/nowhere")

    assert (response.status_code, response["Allow"]) == (404, "OPTIONS")


@pytest.mark.parametrize("path", ["/nowhere/", "/%00", "/a%0d%0aX: y", "/health/live/more", "/ünknown", "/%ff"])
def test_unknown_path_with_unusual_characters_returns_404(client: APIClient, path: str) -> None:
    response = client.get(path)

    assert response.status_code == 404
    assert response.json()["title"] == "Not Found"


def test_unsupported_method_returns_405(client: APIClient) -> None:
    response = client.delete("/echo")

    assert response.status_code == 405
    assert response["Allow"] == "GET, POST, HEAD, OPTIONS"
    assert response.json().keys() == REQUIRED_MEMBERS
    assert response.json()["type"] == "urn:w2meet:problem:method-not-allowed"


@pytest.mark.parametrize("content_type", ["text/plain", "application/x-www-form-urlencoded", "nonsense", "a/" * 200])
def test_content_type_other_than_json_returns_415(client: APIClient, content_type: str) -> None:
    response = client.post("/echo", b'{"text": "a"}', content_type=content_type)

    assert response.status_code == 415
    assert response.json().keys() == REQUIRED_MEMBERS
    assert response.json()["type"] == "urn:w2meet:problem:unsupported-media-type"
    assert response.json()["detail"] == "Send the body with the header Content-Type: application/json."


def test_invalid_input_returns_each_error_with_its_field(client: APIClient) -> None:
    response = client.post("/echo", {"number": 0, "emails": ["a@b.cd", "a"], "txet": "a"}, format="json")

    assert response.status_code == 400
    assert response.json().keys() == REQUIRED_MEMBERS | {"errors"}
    assert response.json()["type"] == "urn:w2meet:problem:invalid"
    assert response.json()["errors"] == [
        {"field": "text", "message": "This field is required.", "code": "required"},
        {"field": "number", "message": "Ensure this value is greater than or equal to 1.", "code": "min_value"},
        {"field": "emails[1]", "message": "Enter a valid email address.", "code": "invalid"},
        {"field": "txet", "message": "Unknown field. Allowed: emails, number, text, truth.", "code": "unknown"},
    ]
    assert response.json()["detail"].startswith("text: This field is required.; number: ")


@pytest.mark.parametrize(
    "body", [{"text": "a", "emails": [1] * MAX_EMAILS}, {str(number): 1 for number in range(100_000)}]
)
def test_number_of_returned_errors_is_limited(client: APIClient, body: dict[str, object]) -> None:
    response = client.post("/echo", body, format="json")

    assert response.status_code == 400
    assert len(response.json()["errors"]) == MAX_ERRORS
    assert len(response.content) < 30_000


@pytest.mark.parametrize(
    "body", [{"text": "a", "x" * 2_000_000: 1}, '{"text": "a", "%s": 1, "%s": 2}' % (2 * ("x" * 999_999,))]
)
def test_long_field_name_is_truncated_in_the_error(client: APIClient, body: object) -> None:
    response = client.generic("POST", "/echo", body if isinstance(body, str) else json.dumps(body), "application/json")

    assert response.status_code == 400
    assert "x" * 64 in response.json()["detail"]
    assert len(response.content) < 1_000


def test_long_parameter_name_is_truncated_in_the_error(client: APIClient) -> None:
    for query in ("x" * 60_000, "&".join([f"{'x' * 30_000}=1"] * 2)):
        response = client.get(f"/echo?{query}")

        assert response.status_code == 400
        assert response.json()["errors"][-1]["field"] == "x" * 64
        assert len(response.content) < 1_000


@pytest.mark.parametrize(
    ("detail", "expected"),
    [
        (["a"], [("", "a")]),
        ({"non_field_errors": ["a"]}, [("", "a")]),
        ({"b": ["a", "c"]}, [("b", "a"), ("b", "c")]),
        ({"b": {"non_field_errors": ["a"], "c": ["d"]}}, [("b", "a"), ("b.c", "d")]),
        ({"b": {2: ["a"], 3: {"c": ["d"]}}}, [("b[2]", "a"), ("b[3].c", "d")]),
        ({"b": {"[2][5]": ["a"]}}, [("b[2][5]", "a")]),
    ],
)
def test_nested_field_is_named_by_its_path(detail: object, expected: list[tuple[str, str]]) -> None:
    actual = [(error["field"], error["message"]) for error in flatten_errors(ValidationError(detail).detail)]  # type: ignore[arg-type]

    assert actual == expected


def test_error_keeps_its_code() -> None:
    (error,) = flatten_errors({"a": [ErrorDetail("b", code="c")]})

    assert error == {"field": "a", "message": "b", "code": "c"}


def test_expected_error_has_retry_after_and_its_extra_members(client: APIClient) -> None:
    response = client.get("/down")

    assert response.status_code == 503
    assert response["Retry-After"] == "1"
    assert response.json()["detail"] == "Redis cannot be reached."
    assert response.json()["service"] == "redis"


@pytest.mark.parametrize("path", ["/bug", "/broken"])
def test_unexpected_exception_returns_500_with_details_only_in_the_log(
    client: APIClient, log: Callable[[], str], path: str
) -> None:
    response = client.get(path, headers={"X-Request-ID": "the-id"})

    assert response.status_code == 500
    assert response["Content-Type"] == "application/problem+json"
    assert response["X-Request-ID"] == "the-id"
    assert response.json() == {
        "type": "urn:w2meet:problem:error",
        "title": "Internal Server Error",
        "status": 500,
        "detail": "This is a bug in the server. Its log has the details under this request_id.",
        "instance": path,
        "request_id": "the-id",
    }
    assert "ERROR [the-id] common.api.exception_handler: Unhandled exception" in log()
    assert "the secret of the bug" in log()


@pytest.mark.parametrize("path", ["/bug", "/broken"])
def test_browser_gets_a_page_for_an_unexpected_exception(client: APIClient, log: Callable[[], str], path: str) -> None:
    response = client.get(path, headers={"X-Request-ID": "the-id", "Accept": BROWSER})

    assert response.status_code == 500
    assert response["Content-Type"] == "text/html; charset=utf-8"
    assert "Something went wrong on our side." in response.text
    assert "the-id" in response.text
    assert "the secret of the bug" not in response.text
    assert "the secret of the bug" in log()


@pytest.mark.parametrize("host", ["elsewhere.example", "bad host", "localhost:port", "a_b"])
def test_unknown_host_returns_400(client: APIClient, host: str) -> None:
    response = client.get("/health/live", HTTP_HOST=host)

    assert response.status_code == 400
    assert response["Content-Type"] == "application/problem+json"
    assert response.json().keys() == REQUIRED_MEMBERS
    assert "ALLOWED_HOSTS" in response.json()["detail"]
    assert response["X-Request-ID"] == response.json()["request_id"]


def test_browser_gets_an_error_page_with_the_same_status(client: APIClient) -> None:
    for path, status, text in (
        ("/nowhere", 404, "There is nothing at this address. Check that the link is complete."),
        ("/echo?unknown=1", 400, "urn:w2meet:problem:"),
        ("/down", 503, "urn:w2meet:problem:"),
    ):
        response = client.get(path, headers={"Accept": "text/html,application/xhtml+xml,*/*;q=0.8"})
        assert response.status_code == status
        assert response["Content-Type"] == "text/html; charset=utf-8"
        assert text in response.text


@pytest.mark.long
def test_debug_shows_the_error_page_of_django() -> None:
    with Service("availability-service", DEBUG="true", DJANGO_SETTINGS_MODULE="tests.common.settings") as service:
        response = requests.get(f"{service.url}/broken", headers={"Accept": BROWSER}, timeout=TIMEOUT_SECONDS)
        log = service.log

    assert response.status_code == 500
    assert "the secret of the bug" in response.text
    assert "Content-Security-Policy" not in response.headers  # it would block the styles and scripts of the page
    assert log.count("ZeroDivisionError: the secret of the bug") == 1
