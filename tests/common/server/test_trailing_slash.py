"""A known path with a trailing slash redirects to the path without it."""

import pytest
from rest_framework.test import APIClient


@pytest.mark.parametrize("method", ["get", "head"])
@pytest.mark.parametrize(
    ("path", "location"),
    [
        ("/health/", "/health"),
        ("/health/live/", "/health/live"),
        ("/echo///", "/echo"),
        ("/echo/?text=a%2Fb/&emails=a%2Bb@c.de", "/echo?text=a%2Fb/&emails=a%2Bb@c.de"),
        ("/echo/?text=a&next=//evil.example/", "/echo?text=a&next=//evil.example/"),
        ("/docs/", "/docs"),
    ],
)
def test_get_and_head_are_redirected_with_the_query(client: APIClient, method: str, path: str, location: str) -> None:
    response = getattr(client, method)(path)

    assert (response.status_code, response["Location"]) == (301, location)


@pytest.mark.parametrize("method", ["post", "put", "patch", "delete", "options"])
def test_other_methods_get_a_308_that_keeps_method_and_body(client: APIClient, method: str) -> None:
    response = getattr(client, method)("/echo/?a=1", {"text": "a"}, format="json")

    assert (response.status_code, response["Location"]) == (308, "/echo?a=1")


@pytest.mark.parametrize("path", ["/", "/echo?text=a/", "/health/live"])
def test_path_without_a_trailing_slash_is_not_redirected(client: APIClient, path: str) -> None:
    assert client.get(path).status_code == 200


@pytest.mark.parametrize("path", ["/nowhere/", "//", "//evil.example/", "//evil.example/echo/", "//echo/", "/\\echo/"])
@pytest.mark.parametrize("method", ["get", "post"])
def test_unknown_path_returns_404_instead_of_a_redirect(client: APIClient, method: str, path: str) -> None:
    response = getattr(client, method)("/", PATH_INFO=path)

    assert response.status_code == 404
    assert "Location" not in response


def test_unknown_host_returns_400_instead_of_a_redirect(client: APIClient) -> None:
    assert client.get("/echo/", HTTP_HOST="evil.example").status_code == 400
