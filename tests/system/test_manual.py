"""Every service serves the whole manual."""

import re

import pytest
import requests

from tests.support.system.documentation import MANUAL_PAGES, crawl_manual
from tests.support.system.servers import System

PREFIXES = [("user-service", ""), ("availability-service", "/availability"), ("suggestion-service", "/suggestions")]


@pytest.mark.parametrize(("service", "prefix"), PREFIXES)
def test_index_leads_to_every_page_and_no_link_is_dead(system: System, service: str, prefix: str) -> None:
    assert crawl_manual(f"{system.urls[service]}{prefix}/manual") == MANUAL_PAGES


def test_a_page_is_its_file_without_the_comments(system: System) -> None:
    page = requests.get(f"{system.users}/manual/guide/access", timeout=30).text

    assert "<h1>Access</h1>" in page
    assert "<td><code>" in page
    assert "<!--" not in page
    assert '<a href="/manual">All pages of the manual</a>' in page


def test_index_has_the_five_parts(system: System) -> None:
    page = requests.get(f"{system.users}/manual", timeout=30).text

    assert "<h1>Manual</h1>" in page
    assert re.findall("<h2 [^>]*>([^<]+)", page) == ["Guide", "Optional apps", "Operating", "Reference", "Contributing"]


@pytest.mark.parametrize(
    "name", ["..%2FREADME", "guide%2F..%2F..%2F..%2FCHANGELOG", "guide", "guide/users.md", "README", "guide/users%00"]
)
def test_only_the_pages_of_the_manual_are_served(system: System, name: str) -> None:
    response = requests.get(f"{system.users}/manual/{name}", timeout=30)

    assert response.status_code == 404
    assert "The manual has no such page." in response.text


@pytest.mark.parametrize("path", ["/manual", "/manual/guide/api"])
def test_manual_and_browsable_api_link_to_each_other(system: System, path: str) -> None:
    for url in (system.users, system.availability, system.suggestions):
        [link] = re.findall(r'<a href="([^"]+)">Browsable API</a>', requests.get(url + path, timeout=30).text)

        assert '/manual">Manual</a>' in requests.get(url + link, timeout=30).text


@pytest.mark.parametrize(("service", "prefix"), PREFIXES)
def test_pages_link_to_paths_that_no_other_service_has(system: System, service: str, prefix: str) -> None:
    def fetch(path: str) -> requests.Response:
        return requests.get(f"{system.urls[service]}{prefix}{path}", timeout=30)

    pages = "".join(fetch(path).text for path in ("/health?format=api", "/manual", "/manual/guide/api", "/docs"))
    links = set(re.findall(r'href="(/\w+)?/(docs|schema|manual|health)\b', pages))

    assert links == {(prefix, name) for name in ("docs", "schema", "manual", "health")}
    assert f'url: "{prefix}/schema"' in fetch("/docs?script=").text
    assert fetch("/schema?format=json").json()["externalDocs"]["url"] == f"{prefix}/manual"
    assert fetch("/health").json()["service"] == service
    assert fetch("/metrics").status_code == (404 if prefix else 200)
