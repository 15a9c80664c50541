"""Browsers get a page for every resource, and pages load no files from other hosts."""

import html
import json
import re
import shlex
from base64 import b64encode
from collections.abc import Callable, Iterator
from hashlib import sha256
from typing import Any
from urllib.parse import urljoin

import pytest
import requests
from django.test import Client
from rest_framework.test import APIClient

from tests.support.pages.parsing import BROWSER, find_loaded_urls, read_form
from tests.support.system.servers import Service

ANN = "/users/ann@example.org"
_URL_IN_CSS = re.compile(r"url\(\s*['\"]?([^'\")]+)|@import\s+['\"]([^'\"]+)")


def browse(client: APIClient, path: str) -> Any:
    return client.get(path, HTTP_ACCEPT=BROWSER)


@pytest.mark.parametrize(
    "path",
    ["/", "/health", "/health/live", "/users", ANN, f"{ANN}/availability", "/users/availability?email=ann@example.org"],
)
def test_browser_gets_a_page_for_every_resource(client: APIClient, ann: dict[str, Any], path: str) -> None:
    page = browse(client, path)

    assert page.status_code == 200
    assert page["Content-Type"] == "text/html; charset=utf-8"
    assert f"<b>GET</b> {path}" in page.content.decode()


@pytest.mark.parametrize(
    "headers",
    [
        {"Sec-Fetch-Mode": "navigate", "Sec-Fetch-Site": "none"},
        {"Sec-Fetch-Mode": "navigate", "Sec-Fetch-Site": "cross-site"},
        {"User-Agent": "Mozilla/5.0 (X11; Linux x86_64)"},
    ],
)
def test_root_redirects_browsers_to_the_start_page(client: APIClient, headers: dict[str, str]) -> None:
    page = client.get("/", headers={"Accept": BROWSER, **headers})

    assert (page.status_code, page["Location"]) == (302, "/start")
    assert client.get("/?format=json", headers=headers).json()["service"] == "user-service"


def test_links_within_the_api_stay_there(client: APIClient) -> None:
    for headers in (
        {"Sec-Fetch-Mode": "navigate", "Sec-Fetch-Site": "same-origin"},
        {"Sec-Fetch-Mode": "cors", "Sec-Fetch-Site": "cross-site"},
        {"User-Agent": "Mozilla/5.0 (X11; Linux x86_64)", "Referer": "http://testserver/users"},
    ):
        assert client.get("/", headers={"Accept": BROWSER, **headers}).status_code == 200


@pytest.mark.parametrize(
    ("path", "status", "text"),
    [
        ("/nothing", 404, "Go to the start page"),
        ("/users/nobody@example.org", 404, "There is no user with the email"),
        ("/users?limit=0", 400, "limit"),
        (f"/users{'/a@b.org' * 5000}", 404, "There is no user with the email"),
    ],
)
def test_browser_gets_a_page_for_errors(client: APIClient, path: str, status: int, text: str) -> None:
    page = browse(client, path)

    assert page.status_code == status
    assert page["Content-Type"] == "text/html; charset=utf-8"
    assert text in page.content.decode()


@pytest.mark.parametrize(
    "path", ["/evnt/abc?as=Cleo", "/events/abc", f"/events/{'a' * 16}", f"/events/{'a' * 16}?format=api"]
)
def test_mistyped_link_leads_to_the_start_page(client: APIClient, path: str) -> None:
    assert "Go to the start page" in browse(client, path).text


def test_error_after_a_form_does_not_lead_to_the_start_page(client: APIClient, ann: dict[str, Any]) -> None:
    form = {"email": ann["email"], "name": "Ann"}

    page = client.post("/users", form, format="multipart", headers={"Accept": BROWSER, "Origin": "http://testserver"})

    assert page.status_code == 409
    assert "Go to the start page" not in page.text


def get_curl_words(page: Any) -> list[str]:
    [command] = re.findall("<pre>(curl .*?)</pre>", page.text)
    return shlex.split(html.unescape(command))


def test_curl_command_has_the_body(client: APIClient) -> None:
    body = {"email": "eve@example.org", "name": "Eve O'Neil <b>"}

    *words, data = get_curl_words(client.post("/users", body, format="json", HTTP_ACCEPT=BROWSER))

    assert words == ["curl", "-X", "POST", "http://testserver/users", "-H", "Content-Type: application/json", "-d"]
    assert json.loads(data) == body


def test_curl_command_sends_a_form_as_json(client: APIClient) -> None:
    form = {"emails": "ann@example.org\nbob@example.org", "start": "60", "end": ""}
    headers = {"Accept": BROWSER, "Origin": "http://testserver"}

    words = get_curl_words(client.post("/users/availability/query", form, format="multipart", headers=headers))

    assert json.loads(words[-1]) == {"emails": ["ann@example.org", "bob@example.org"], "start": 60}


@pytest.mark.parametrize(
    ("content_type", "body"),
    [("application/json", "{"), ("application/json", json.dumps({"a": "b" * 20_000})), ("text/calendar", "BEGIN:")],
    ids=["malformed", "long", "calendar"],
)
def test_curl_command_refers_to_a_file_for_other_bodies(client: APIClient, content_type: str, body: str) -> None:
    page = client.generic("PUT", f"{ANN}/availability", body, content_type, HTTP_ACCEPT=BROWSER)

    assert get_curl_words(page)[-4:] == ["-H", f"Content-Type: {content_type}", "--data-binary", "@FILE"]


def test_curl_command_hides_a_password(client: APIClient) -> None:
    page = client.put(f"{ANN}/calendars/work", {"password": "secret"}, format="json", HTTP_ACCEPT=BROWSER)

    assert json.loads(get_curl_words(page)[-1]) == {"password": "PASSWORD"}


def test_curl_command_asks_for_json(client: APIClient) -> None:
    assert get_curl_words(browse(client, "/users?format=api&limit=5")) == ["curl", "http://testserver/users?limit=5"]


def test_page_shows_the_curl_command(client: APIClient, ann: dict[str, Any]) -> None:
    page = browse(client, f"{ANN}/availability").content.decode()

    assert f"curl http://testserver{ANN}/availability" in page
    assert "/common/api-forms.js" in page
    assert "<style" not in page
    assert " style=" not in page


def test_breadcrumbs_lead_to_existing_pages(client: APIClient, ann: dict[str, Any]) -> None:
    breadcrumbs = (
        browse(client, f"{ANN}/availability").content.decode().partition("breadcrumb")[2].partition("</ul>")[0]
    )

    links = re.findall(r'href="([^"]+)"', breadcrumbs)
    assert len(links) == 4
    assert [client.get(link, headers={"Accept": BROWSER}, follow=True).status_code for link in links] == [200] * 4


def test_options_describes_a_resource(client: APIClient, ann: dict[str, Any]) -> None:
    described = client.options(ANN).json()

    assert described["name"] == "User"
    assert described["parses"] == ["application/json", "multipart/form-data"]
    assert client.options("/users", headers={"Accept": BROWSER}).status_code == 200


def test_long_response_is_shortened_on_the_page(client: APIClient, create_user: Callable[..., Any]) -> None:
    for number in range(100):
        create_user(f"user{number}@example.org", name="N" * 200)

    page = browse(client, "/users")

    assert "Truncated. API clients get the full response." in page.content.decode()
    assert len(page.content) < 100_000


@pytest.mark.parametrize(
    ("path", "method"), [("/users", "post"), (ANN, "patch"), (ANN, "delete"), (f"{ANN}/availability", "put")]
)
def test_page_has_a_form_for_each_change(client: APIClient, ann: dict[str, Any], path: str, method: str) -> None:
    page = browse(client, path).content.decode()

    assert re.search(f'method="{method}"', page, re.IGNORECASE)


def test_root_links_to_all_resources(client: APIClient) -> None:
    root = client.get("/").json()

    assert root.pop("service") == "user-service"
    assert root.keys() == {"docs", "schema", "health", "users", "events", "bookings"}
    for address in root.values():
        assert client.options(address).status_code == 200


def test_endpoint_without_get_points_to_its_form(client: APIClient) -> None:
    page = browse(client, "/events").text

    assert "Fill in the form below" in page
    assert 'name="title"' in page
    assert "response-info" not in page
    assert client.get("/events").status_code == 405


def test_names_are_escaped_in_the_browsable_api(client: APIClient, create_user: Callable[..., Any]) -> None:
    create_user("ann@example.org", name="</script><script>alert(1)</script><img src=x onerror=alert(1)>")

    for path in ("/users", ANN):
        page = browse(client, path).content.decode()
        assert "<script>alert" not in page
        assert "<img src=x" not in page


def test_paths_and_parameters_are_escaped(client: APIClient) -> None:
    for path in (
        "/<script>alert(1)</script>",
        "/users/<script>alert(1)</script>",
        "/users?<script>alert(1)</script>=1",
    ):
        assert "<script>alert" not in browse(client, path).content.decode()


def test_all_files_of_the_pages_exist(server: Service) -> None:
    with requests.Session() as session:

        def load(address: str) -> requests.Response:
            response = session.get(urljoin(server.url, address), headers={"Accept": BROWSER}, timeout=30)
            assert response.status_code == 200, address
            return response

        pages = [load(path).text for path in ("/", "/users", "/docs")]
        assets = {address for page in pages for address in find_loaded_urls(page)}
        for address in assets:
            response = load(address)
            if response.headers["Content-Type"].startswith("text/css"):
                for inner in urls_in_css(response.text):
                    load(urljoin(response.url, inner))


def test_static_files_are_cached_until_they_change(server: Service) -> None:
    with requests.Session() as session:
        page = session.get(f"{server.url}/event/new", timeout=30).text
        address = next(url for url in find_loaded_urls(page) if url.endswith("event-days.js"))
        version = address.split("/")[2]

        cached = session.get(server.url + address, timeout=30)
        other = session.get(server.url + address.replace(version, "0" * 12), timeout=30)  # of another release

    assert "immutable" in cached.headers["Cache-Control"]
    assert "immutable" not in other.headers["Cache-Control"]
    assert cached.content == other.content
    assert cached.headers["Content-Encoding"] == "gzip"


def test_event_script_imports_all_modules_so_that_they_load_in_parallel(server: Service) -> None:
    imports = re.compile(r'^import .*"(.+)";', re.MULTILINE)
    with requests.Session() as session:

        def find_imports(address: str) -> set[str]:
            return {urljoin(address, path) for path in imports.findall(session.get(address, timeout=30).text)}

        named = find_imports(f"{server.url}/static/user_service/event.js")
        assert len(named) > 5
        assert set().union(*map(find_imports, named)) <= named


@pytest.mark.parametrize("path", ["/start", "/event/new", "/week"])
def test_content_security_policy_allows_inline_scripts_and_styles(path: str) -> None:
    page = Client().get(path)

    written = re.findall(r"<(script|style)>(.*?)</\1>", page.content.decode(), re.DOTALL)
    assert {element for element, _ in written} == {"script", "style"}
    for element, text in written:
        digest = b64encode(sha256(text.encode()).digest()).decode()
        assert re.search(rf"{element}-src [^;]*'sha256-{re.escape(digest)}'", page["Content-Security-Policy"])


def urls_in_css(text: str) -> Iterator[str]:
    """Yield the URLs that a style sheet loads. Check that none is on another host."""
    for match in _URL_IN_CSS.finditer(text):
        address = match[1] or match[2]
        if not address.startswith("data:"):
            assert not re.match(r"(\w+:)?//", address), address
            yield address


def test_docs_show_the_schema_of_this_service(client: APIClient) -> None:
    page = browse(client, "/docs")
    script = client.get("/docs?script=")

    assert page["Content-Type"].startswith("text/html")
    assert "/docs?script=" in find_loaded_urls(page.content.decode())
    assert 'url: "/schema"' in script.content.decode()


def test_schema_is_openapi_3_1(client: APIClient) -> None:
    schema = client.get("/schema?format=json").json()

    assert schema["openapi"].startswith("3.1.")
    assert client.get("/schema", HTTP_ACCEPT="application/json").json() == schema
    assert client.get("/schema").status_code == 200


def test_form_without_cookies_explains_how_to_allow_them(visitor: Client) -> None:
    rejected = visitor.post("/week", {"email": "eve@example.org"})

    assert rejected.status_code == 403
    assert "Allow cookies for this site" in rejected.content.decode()


def test_form_submitted_by_a_script_returns_204_with_location(visitor: Client) -> None:
    form = read_form(visitor.get("/week")) | {"email": "eve@example.org", "name": "Eve", "timezone": "UTC"}

    sent = visitor.post("/week", form, headers={"Prefer": "return=minimal"})

    assert (sent.status_code, sent["Location"][:5]) == (204, "/week")
