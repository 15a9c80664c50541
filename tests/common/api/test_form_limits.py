"""Forms and query strings that are very large."""

from io import BytesIO
from typing import Any

import pytest
from rest_framework.test import APIClient

from common.api.emails import MAX_EMAILS, parse_email
from common.api.limits import MAX_ECHOED_BYTES
from tests.support.pages.parsing import BROWSER


def submit(client: APIClient, fields: dict[str, Any], body_format: str = "multipart") -> Any:
    return client.post("/echo", fields, body_format, headers={"Accept": BROWSER, "Origin": "http://testserver"})


@pytest.mark.parametrize("item", ['"\n', "a ", "a,"])
def test_items_are_counted_before_any_is_validated(client: APIClient, item: str) -> None:
    calls = parse_email.cache_info()

    page = submit(client, {"text": "a", "emails": item * (MAX_EMAILS + 1)})

    assert f"no more than {MAX_EMAILS} elements" in page.text
    assert parse_email.cache_info() == calls


def test_form_with_the_longest_list_is_accepted(client: APIClient) -> None:
    assert submit(client, {"text": "a", "emails": "a@b.cd,\r\n\r\n" * MAX_EMAILS}).status_code == 200


@pytest.mark.parametrize("body_format", ["multipart", "json"])
def test_large_body_is_not_shown_again(client: APIClient, body_format: str) -> None:
    page = submit(client, {"text": "<" * MAX_ECHOED_BYTES}, body_format)

    assert page.status_code == 400
    assert len(page.content) < MAX_ECHOED_BYTES
    assert f"because it exceeds {MAX_ECHOED_BYTES} bytes" in page.text


@pytest.mark.parametrize(
    ("value", "count", "status", "limit"),
    [("a" * 10_000, 300, 413, "2621440 bytes"), ("a", 1003, 400, "1000 fields"), (BytesIO(), 101, 400, "100 files")],
    ids=["bytes", "fields", "files"],
)
def test_page_names_the_limit_of_a_form(client: APIClient, value: Any, count: int, status: int, limit: str) -> None:
    page = submit(client, {"emails": [value] * count})

    assert (page.status_code, page["Content-Type"]) == (status, "text/html; charset=utf-8")
    assert f"at most {limit}" in page.text


def test_error_names_the_limit_of_a_query_string(client: APIClient) -> None:
    response = client.get("/echo", {"emails": ["a"] * 1001}, headers={"Accept": BROWSER})

    assert response.json()["type"] == "urn:w2meet:problem:bad-request"
    assert "at most 1000 fields" in response.json()["detail"]
