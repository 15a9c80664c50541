"""Pages load no files from other hosts."""

import re
from urllib.parse import urljoin

import pytest
import requests

from tests.support.system.servers import System

BROWSER = {"Accept": "text/html,application/xhtml+xml,*/*;q=0.8"}
PAGES = [
    ("user-service", "/", 200),
    ("user-service", "/docs", 200),
    ("user-service", "/manual", 200),
    ("user-service", "/manual/nothing", 404),
    ("user-service", "/health", 200),
    ("user-service", "/users", 200),
    ("user-service", "/users/nobody@example.org", 404),
    ("availability-service", "/docs", 200),
    ("availability-service", "/availability/common", 200),
    ("suggestion-service", "/docs", 200),
    ("suggestion-service", "/suggestions?attendees=nobody@example.org", 404),
    ("suggestion-service", "/no/such/page", 404),
]


@pytest.mark.parametrize(("service", "path", "status"), PAGES)
def test_pages_load_only_files_of_their_service(service: str, path: str, status: int, system: System) -> None:
    url = system.urls[service] + path
    page = requests.get(url, headers=BROWSER, timeout=30)

    assert page.status_code == status
    assert page.headers["Content-Type"] == "text/html; charset=utf-8"
    loaded = re.findall(r"<(?:link|script|img)\b[^>]*?(?:href|src)=\"([^\"]+)\"", page.text)
    assert loaded
    for reference in loaded:
        absolute_url = urljoin(url, reference)
        assert absolute_url.startswith((f"{system.urls[service]}/static/", f"{system.urls[service]}/docs?script"))
        assert requests.get(absolute_url, timeout=30).status_code == 200, absolute_url


def test_a_page_shows_the_content_type_of_a_problem(system: System) -> None:
    url = f"{system.users}/users/nobody@example.org"
    page = requests.get(url, headers=BROWSER, timeout=30)

    assert requests.get(url, timeout=30).headers["Content-Type"] == "application/problem+json"
    assert "application/problem+json" in page.text
