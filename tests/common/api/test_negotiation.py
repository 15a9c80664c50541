"""The format of a response."""

import pytest
from rest_framework.test import APIClient

BROWSER = "text/html,application/xhtml+xml,application/xml;q=0.9,*/*;q=0.8"
JSON, PAGE = "application/json", "text/html; charset=utf-8"


@pytest.mark.parametrize(
    ("query", "accept", "content_type"),
    [
        ("", None, JSON),
        ("", "", JSON),
        ("", "*/*", JSON),
        ("", JSON, JSON),
        ("", "application/*", JSON),
        ("", "application/problem+json, application/json", JSON),
        ("", "application/problem+json", JSON),
        ("", "application/problem+json; q=0.9, text/html", PAGE),
        ("", BROWSER, PAGE),
        ("", "text/html", PAGE),
        ("?format=api", None, PAGE),
        ("?format=json", BROWSER, JSON),
        ("?format=json", JSON, JSON),
        ("?format=api", JSON, PAGE),
        ("?format=json", "application/xml", JSON),
        ("?format=json", "nonsense", JSON),
    ],
)
def test_format_overrides_accept(client: APIClient, query: str, accept: str | None, content_type: str) -> None:
    response = client.get(f"/{query}", headers={} if accept is None else {"Accept": accept})

    assert response.status_code == 200
    assert response["Content-Type"] == content_type
    assert "Accept" in response["Vary"]


@pytest.mark.parametrize("path", ["/", "/echo", "/health", "/health/live", "/nowhere"])
@pytest.mark.parametrize("name", ["xml", "JSON", "json ", ""])
def test_unknown_format_returns_404_and_lists_the_known_ones(client: APIClient, path: str, name: str) -> None:
    response = client.get(path, {"format": name})

    assert response.status_code == 404
    assert response["Content-Type"] == "application/problem+json"
    assert response.json()["detail"] == "Unknown format. Known formats: api, json."


@pytest.mark.parametrize("path", ["/", "/echo?text=a", "/health", "/nowhere"])
@pytest.mark.parametrize(
    "accept", ["application/xml", "image/png, application/problem+json", "nonsense", ",", "a" * 10_000]
)
def test_unacceptable_accept_header_returns_406(client: APIClient, path: str, accept: str) -> None:
    response = client.get(path, headers={"Accept": accept})

    assert response.status_code == 406
    assert response["Content-Type"] == "application/problem+json"
    assert response.json()["type"] == "urn:w2meet:problem:not-acceptable"
