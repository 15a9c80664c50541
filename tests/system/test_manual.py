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


@pytest.mark.parametrize("path", ["/manual", "/manual/common/api"])
def test_manual_and_browsable_api_link_to_each_other(system: System, path: str) -> None:
    for url in (system.users, system.availability, system.suggestions):
        [link] = re.findall(r'<a href="([^"]+)">Browsable API</a>', requests.get(url + path, timeout=30).text)

        assert '<a href="/manual">Manual</a>' in requests.get(url + link, timeout=30).text
