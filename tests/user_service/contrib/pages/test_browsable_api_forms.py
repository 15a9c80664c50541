"""The forms of the browsable API, and their protection against CSRF."""

from typing import Any

import pytest
from rest_framework.test import APIClient

from common.api.emails import MAX_EMAILS
from tests.support.pages.parsing import BROWSER

ANN = "/users/ann@example.org"
OWN_ORIGIN, FOREIGN_ORIGIN = "http://testserver", "http://evil.example"


def submit(client: APIClient, path: str, headers: dict[str, str], **fields: str) -> Any:
    """Send a form as REST framework's page does."""
    return client.post(path, fields, format="multipart", headers={"Accept": BROWSER, **headers})


def test_form_of_the_browsable_api_creates_a_user(client: APIClient) -> None:
    fields = {"email": "eve@example.org", "name": "Eve", "timezone": ""}

    response = submit(client, "/users", {"Origin": OWN_ORIGIN}, **fields)

    assert (response.status_code, response["Location"]) == (201, "/users/eve@example.org")
    assert client.get("/users/eve@example.org").json()["timezone"] == "UTC"


@pytest.mark.parametrize("site", ["same-origin", "none"])
def test_sec_fetch_site_replaces_a_missing_origin(client: APIClient, site: str) -> None:
    assert submit(client, "/users", {"Sec-Fetch-Site": site}, email="eve@example.org", name="Eve").status_code == 201


@pytest.mark.quick
@pytest.mark.parametrize(
    "headers",
    [
        {},
        {"Origin": FOREIGN_ORIGIN},
        {"Origin": FOREIGN_ORIGIN, "Sec-Fetch-Site": "same-origin"},
        {"Origin": "null"},
        {"Origin": "http://testserver:81"},
        {"Origin": "http://testserver.evil.example"},
        {"Origin": "http://[::1"},
        {"Origin": ""},
        {"Sec-Fetch-Site": "cross-site"},
        {"Sec-Fetch-Site": "same-site"},
    ],
)
@pytest.mark.parametrize("content_type", ["multipart/form-data; boundary=b", "text/plain"])
def test_cross_site_forms_are_rejected(
    client: APIClient, ann: dict[str, Any], headers: dict[str, str], content_type: str
) -> None:
    parts = [f'--b\r\nContent-Disposition: form-data; name="{name}"\r\n\r\n{text}\r\n' for name, text in FORGED.items()]
    body = "".join([*parts, "--b--\r\n"]) if "multipart" in content_type else '{"email": "eve@example.org"}'
    responses = [
        client.generic("POST", path, body, content_type, headers={"Accept": BROWSER, **headers})
        for path in ("/users", ANN)
    ]

    assert [response.status_code for response in responses] == [415, 405]
    assert [user["email"] for user in client.get("/users").json()["results"]] == ["ann@example.org"]
    assert client.get(ANN).json()["name"] == "Ann"


FORGED = {"email": "eve@example.org", "name": "Eve", "_method": "DELETE"}


def test_errors_are_shown_at_their_fields_and_input_is_kept(client: APIClient) -> None:
    response = submit(client, "/users", {"Origin": OWN_ORIGIN}, email="eve", name="Eve <b>", nmae="typo")

    assert response.status_code == 400
    for text in ("Enter a valid email address.", "Unknown field.", 'value="eve"', 'value="Eve &lt;b&gt;"'):
        assert text in response.text
    assert "<b>Eve" not in response.text


def test_form_for_an_existing_user_stays_filled_in(client: APIClient, ann: dict[str, Any]) -> None:
    response = submit(client, "/users", {"Origin": OWN_ORIGIN}, email="ann@example.org", name="Another")

    assert response.status_code == 409
    assert 'value="Another"' in response.text


def test_invalid_raw_data_stays_in_its_form(client: APIClient, ann: dict[str, Any]) -> None:
    response = client.patch(ANN, {"timezone": "Nowhere/Land"}, format="json", headers={"Accept": BROWSER})

    assert response.status_code == 400
    textarea = response.text.partition("<textarea")[2].partition("</textarea>")[0]
    assert "Nowhere/Land" in textarea


def test_invalid_raw_data_is_not_shown_larger_than_sent(client: APIClient) -> None:
    deep = f'{{"email": {"[" * 30}{"1," * 45_000}1{"]" * 30}}}'

    response = client.generic("POST", "/users", deep, "application/json", headers={"Accept": BROWSER})

    assert response.status_code == 400
    assert "1,1,1" in response.text.partition("<textarea")[2]
    assert len(response.content) < 2 * len(deep)


def test_list_that_is_too_long_keeps_all_items(client: APIClient) -> None:
    response = submit(client, "/users/availability/query", {"Origin": OWN_ORIGIN}, emails="a\n" * 30_000)

    assert response.status_code == 400
    area = response.text.partition('name="emails"')[2].partition("</textarea>")[0]
    assert area.split().count("a") >= 29_999
    assert area.count("\n") <= MAX_EMAILS + 1


def test_raw_data_form_contains_the_current_values(client: APIClient, ann: dict[str, Any]) -> None:
    for path, text in ((ANN, "Europe/Berlin"), (f"{ANN}/availability", "intervals")):
        textarea = client.get(path, headers={"Accept": BROWSER}).text.partition("<textarea")[2]
        assert text in textarea.partition("</textarea>")[0]


@pytest.mark.parametrize("content_type", ["application/json", "multipart/form-data", "image/png"])
def test_unreadable_form_returns_a_page(client: APIClient, content_type: str) -> None:
    response = client.generic("POST", "/users", "{", content_type, headers={"Accept": BROWSER, "Origin": OWN_ORIGIN})

    assert response.status_code == (415 if content_type == "image/png" else 400)
    assert response["Content-Type"] == "text/html; charset=utf-8"


def test_empty_parameters_are_removed_from_the_url(client: APIClient) -> None:
    response = client.get("/users?limit=5&cursor=", headers={"Accept": BROWSER})

    assert (response.status_code, response["Location"]) == (302, "/users?limit=5")
    assert client.get("/users?limit=&cursor=").status_code == 400


def test_list_has_an_item_on_each_line(client: APIClient) -> None:
    response = client.get("/users/availability?email=a@b.cd%0D%0Ae@f.gh%0D%0A", headers={"Accept": BROWSER})

    assert (response.status_code, response["Location"]) == (302, "/users/availability?email=a@b.cd&email=e@f.gh")


def test_first_visit_shows_the_form_without_errors(client: APIClient) -> None:
    for query in ("", "?format=api"):
        response = client.get(f"/users/availability{query}", headers={"Accept": BROWSER})
        assert response.status_code == 200
        assert "Fill in the form to send a request." in response.text
        assert 'name="email"' in response.text
    assert client.get("/users/availability").status_code == 400
