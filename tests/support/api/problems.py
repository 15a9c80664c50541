"""Assertions about error responses."""

from typing import Any

CONTENT_TYPE = "application/problem+json"
REQUIRED_MEMBERS = {"type", "title", "status", "detail", "instance", "request_id"}
OPTIONAL_MEMBERS = {"errors", "unknown_attendees", "hidden_attendees", "slot", "people", "absences", "because"}


def assert_problem(response: Any, status: int, detail: str = "", *, code: str = "") -> dict[str, Any]:
    """Check the status, the code and the start of the detail. Return the members of the problem document."""
    assert response.status_code == status, response.content
    assert response.headers["Content-Type"] == CONTENT_TYPE
    members: dict[str, Any] = response.json()
    assert REQUIRED_MEMBERS <= members.keys() <= REQUIRED_MEMBERS | OPTIONAL_MEMBERS
    assert all(members[name] for name in REQUIRED_MEMBERS)
    assert members["status"] == status
    assert members["type"].startswith(f"urn:w2meet:problem:{code}")
    assert members["detail"].startswith(detail)
    assert members["instance"].startswith("/")
    assert members["request_id"] == response.headers["X-Request-ID"]
    assert ("errors" in members) == (members["type"] == "urn:w2meet:problem:invalid")
    return members


def get_field_errors(response: Any) -> list[tuple[str, str]]:
    """Return the (field, code) of each error of a 400, ordered by field."""
    errors = assert_problem(response, 400, code="invalid")["errors"]
    assert all(error["message"] for error in errors)
    return sorted((error["field"], error["code"]) for error in errors)
