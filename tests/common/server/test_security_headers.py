"""The security headers of pages."""

import re

import pytest
from django.http import HttpResponse
from rest_framework.test import APIClient

from common.web.security import set_security_headers
from tests.support.pages.parsing import BROWSER

SECURITY_HEADERS = {"Content-Security-Policy", "X-Content-Type-Options", "X-Frame-Options", "Referrer-Policy"}


@pytest.mark.parametrize("path", ["/", "/docs", "/health", "/nothing"])
def test_page_loads_only_from_its_own_host_and_runs_nothing_else(path: str) -> None:
    page = APIClient().get(path, headers={"Accept": BROWSER})

    policy = dict(part.strip().split(" ", 1) for part in page["Content-Security-Policy"].split(";"))
    assert policy["default-src"] == policy["frame-ancestors"] == "'none'"
    assert policy["connect-src"] == policy["form-action"] == "'self'"
    for element in ("script", "style"):
        assert re.fullmatch(r"'self'( 'sha256-[\w+/]{43}=')*", policy[f"{element}-src"])
    assert policy["img-src"] == "'self' data:"
    assert page["X-Content-Type-Options"] == "nosniff"
    assert page["X-Frame-Options"] == "DENY"
    assert page["Referrer-Policy"] == "same-origin"


@pytest.mark.parametrize("path", ["/", "/health", "/nothing"])
def test_json_has_no_security_headers(path: str) -> None:
    assert not SECURITY_HEADERS & set(APIClient().get(path).headers)


def test_page_may_allow_further_sources() -> None:
    page = HttpResponse()

    set_security_headers(
        page, images="https://map.example.org", connections="https://a.example.org https://b.example.org"
    )

    policy = page["Content-Security-Policy"]
    assert "img-src 'self' data: https://map.example.org;" in policy
    assert "connect-src 'self' https://a.example.org https://b.example.org;" in policy
