"""The manual: the READMEs as pages of the services."""

import re

import pytest
import requests

from tests.support.documentation import crawl_manual
from tests.support.servers import System


def test_every_link_leads_to_a_page_and_its_heading(system: System) -> None:
    assert len(crawl_manual(*system.urls.values())) >= 12


def test_a_page_is_the_readme_without_its_comments(system: System) -> None:
    page = requests.get(f"{system.users}/manual/user_service/access", timeout=30).text

    assert "<h1>Access</h1>" in page
    assert "<td><code>" in page
    assert "<!--" not in page


def test_index_groups_the_pages(system: System) -> None:
    page = requests.get(f"{system.users}/manual", timeout=30).text

    groups = {
        heading: re.findall(r">([^<>]+)</a>", links)
        for heading, links in re.findall(r"<h2>([^<]+)</h2>\s*<ul>(.*?)</ul>", page, re.DOTALL)
    }
    assert "<h1>Manual</h1>" in page
    assert list(groups) == ["Core", "Optional apps", "Operating", "Contributing"]
    assert groups["Core"][:2] == ["Users", "Access"]
    assert {"Bookings", "Pages"} < set(groups["Optional apps"])
    assert {"Upgrading", "Storage and backups", "Administering users"} < set(groups["Operating"])
    assert groups["Contributing"][1:] == ["Upgrading Django, REST framework or gunicorn"]


@pytest.mark.parametrize("path", ["/manual", "/manual/common/api"])
def test_manual_and_browsable_api_link_to_each_other(system: System, path: str) -> None:
    for url in (system.users, system.availability, system.suggestions):
        [link] = re.findall(r'<a href="([^"]+)">Browsable API</a>', requests.get(url + path, timeout=30).text)

        assert '/manual">Manual</a>' in requests.get(url + link, timeout=30).text


@pytest.mark.parametrize(
    ("service", "prefix"),
    [("user-service", ""), ("availability-service", "/availability"), ("suggestion-service", "/suggestions")],
)
def test_pages_link_to_paths_that_no_other_service_has(system: System, service: str, prefix: str) -> None:
    def fetch(path: str) -> requests.Response:
        return requests.get(f"{system.urls[service]}{prefix}{path}", timeout=30)

    pages = "".join(fetch(path).text for path in ("/health?format=api", "/manual", "/manual/common", "/docs"))
    links = set(re.findall(r'href="(/\w+)?/(docs|schema|manual|health)\b', pages))

    assert links == {(prefix, name) for name in ("docs", "schema", "manual", "health")}
    assert f'url: "{prefix}/schema"' in fetch("/docs?script=").text
    assert fetch("/schema?format=json").json()["externalDocs"]["url"] == f"{prefix}/manual"
    assert fetch("/health").json()["service"] == service
    assert fetch("/metrics").status_code == (404 if prefix else 200)
