"""Emails, fixture types and authenticated requests for the tests with ACCESS=token."""

from collections.abc import Callable
from typing import Any

import requests

from common.api import authentication
from tests.support.system.servers import Service
from user_service.access.models import ALL_SCOPES

ANN, BOB, ROOT = "ann@example.org", "bob@example.org", "root@example.org"
APIRequest = Callable[..., Any]
CreateToken = Callable[..., str]


def auth_headers(token: str | None) -> dict[str, str]:
    """Return the headers for a token."""
    return {authentication.AUTH_HEADER: f"Bearer {token}"} if token else {}


def http_get(service: Service, path: str, token: str | None = None, **query: Any) -> requests.Response:
    """Send a GET request over HTTP."""
    return requests.get(f"{service.url}{path}", params=query, headers=auth_headers(token), timeout=30)


RELAYING_SERVICES = ("availability-service", "suggestion-service")
QUERY_PATHS = {"availability-service": "/availability/common", "suggestion-service": "/suggestions"}


def find_allowed_scopes(api_request: APIRequest, create_token: CreateToken, method: str, path: str) -> set[str]:
    """Return each scope with which Ann's request is not denied. It may still fail, because it has no body."""
    return {scope for scope in ALL_SCOPES if api_request(method, path, create_token(ANN, scope)).status_code != 403}
