"""Fixtures for ACCESS=token: users with tokens, an administrator, and the three services as real processes.

The `conftest.py` of each package with tokens imports them. They replace those of the same name in outer packages:

- `ann`, `bob` and the administrator `root` are stored users too, but the value of each fixture is that user's token.
- `api_request` takes the token before the body: `api_request("PUT", path, ann, body)`.
- `users` starts a real user-service with tokens, and `system` starts all three. Do not use an app's own fixture
  `server`, which starts one without tokens.
"""

import os
from collections.abc import Callable, Iterator
from typing import Any
from urllib.parse import urlsplit

import orjson
import pytest
from rest_framework.test import APIClient

from common.api import authentication
from tests.support.access.services import token_services
from tests.support.access.tokens import ANN, BOB, ROOT, APIRequest, CreateToken
from tests.support.api.contract import CheckedClient
from tests.support.config.service_settings import use_service_settings
from tests.support.store.scenarios import Scenarios
from tests.support.system.servers import Service
from user_service.access.models import DEFAULT_SCOPES, Scope
from user_service.access.services.tokens import issue_token
from user_service.serializers.users import UserCreateSerializer
from user_service.store import users

ONE_WORKER = {"WEB_CONCURRENCY": "1"}  # for the services without a store, because each worker fills its own caches


@pytest.fixture(scope="package", autouse=True)
def service_settings() -> Iterator[None]:
    """Run this package with the settings of user-service, with ACCESS=token."""
    with use_service_settings("user_service.settings", ACCESS="token"):
        yield


@pytest.fixture(scope="package", name="_client")
def token_client(service_settings: None) -> APIClient:
    """A client keeps the middleware of its first request, so that of the outer package would write no audit log."""
    return CheckedClient(raise_request_exception=False)


@pytest.fixture
def create_user() -> Callable[..., None]:
    """Return a function that stores a user who is available on Mondays from 9 to 12 in UTC."""

    def create(email: str, **extra: Any) -> None:
        monday = {"intervals": [{"day": "monday", "start": "09:00", "end": "12:00"}]}
        serializer = UserCreateSerializer(data={"email": email, "name": "Test User", "availability": monday} | extra)
        serializer.is_valid(raise_exception=True)
        body = serializer.validated_data
        week = body.pop("availability")["free"]
        users.create(**body, week=week)

    return create


@pytest.fixture
def create_token() -> CreateToken:
    """Return a function that creates a token for a stored user."""

    def create(email: str, *scopes: str, days: int = 1) -> str:
        return issue_token(email, name="A test", scopes=scopes or DEFAULT_SCOPES, days=days).secret

    return create


@pytest.fixture
def ann(create_user: Callable[..., None], create_token: CreateToken) -> str:
    """Store Ann, and return a token of hers."""
    create_user(ANN, name="Ann")
    return create_token(ANN)


@pytest.fixture
def bob(create_user: Callable[..., None], create_token: CreateToken) -> str:
    """Store Bob, and return a token of his."""
    create_user(BOB, name="Bob")
    return create_token(BOB)


@pytest.fixture
def root(create_user: Callable[..., None], create_token: CreateToken) -> str:
    """Store an administrator, and return a token of theirs."""
    create_user(ROOT, name="Root")
    return create_token(ROOT, *DEFAULT_SCOPES, Scope.READ_USERS, Scope.WRITE_USERS)


@pytest.fixture
def api_request(client: APIClient) -> APIRequest:
    """Return a function that sends a request to user-service in this process, with a token or without."""

    def send(method: str, path: str, token: str | None = None, body: Any = None, **headers: str) -> Any:
        credentials = {authentication.AUTH_HEADER: f"Bearer {token}"} if token else {}
        return client.generic(
            method,
            path,
            "" if body is None else _encode(body),
            content_type="application/json" if body is not None else "",
            headers=credentials | headers,
        )

    return send


def _encode(body: Any) -> str:
    return body if isinstance(body, str) else orjson.dumps(body).decode()


@pytest.fixture(scope="module")
def saved_scenarios() -> dict[Any, Any]:
    return {}


@pytest.fixture
def scenarios(saved_scenarios: dict[Any, Any], settings: Any, time_machine: Any) -> Scenarios:
    """The scenarios that earlier tests of this module have built."""
    return Scenarios(saved_scenarios, settings, time_machine)


@pytest.fixture(scope="package", name="users")
def user_service_with_tokens(service_settings: None) -> Service:
    return token_services.get_or_start("user-service", urlsplit(os.environ["USER_SERVICE_URL"]).port)


@pytest.fixture(scope="package")
def availability(users: Service) -> Service:
    """availability-service, which calls `users`."""
    port = urlsplit(os.environ["AVAILABILITY_SERVICE_URL"]).port
    return token_services.get_or_start("availability-service", port, USER_SERVICE_PUBLIC_URL=users.url, **ONE_WORKER)


@pytest.fixture(scope="package")
def suggestions(users: Service, availability: Service) -> Service:
    """suggestion-service, which calls `availability`."""
    return token_services.get_or_start("suggestion-service", USER_SERVICE_PUBLIC_URL=users.url, **ONE_WORKER)


@pytest.fixture(scope="package")
def system(users: Service, availability: Service, suggestions: Service) -> dict[str, Service]:
    """All three services by name."""
    return {service.name: service for service in (users, availability, suggestions)}
