"""Each operation accepts its documented examples, as "Try it out" in /docs and generated clients send them."""

import json
from collections.abc import Iterator
from typing import Any, NamedTuple
from urllib.parse import urlencode

import pytest
import requests
from cryptography.fernet import Fernet
from django.utils import timezone

from compose.launcher.config import SERVICES
from tests.support.access.tokens import ANN, APIRequest, CreateToken, auth_headers
from tests.support.api.contract import load_document
from tests.support.api.problems import CONTENT_TYPE
from tests.support.system.servers import Service
from user_service.access.models import Scope
from user_service.contrib.events.serializers.examples import EVENT
from user_service.management.commands.seed_demo import seed_demo_users

USER_SERVICE = "user-service"
CALENDAR = "/users/{email}/calendars/{name}"
PARTICIPANT = "/events/{event_id}/people/{name}"


class Operation(NamedTuple):
    """An operation of a published OpenAPI document."""

    service: str
    method: str
    path: str

    @property
    def spec(self) -> dict[str, Any]:
        return load_document(self.service)["paths"][self.path][self.method]

    @property
    def accept(self) -> str:
        """The media types of its responses, including errors."""
        declared = [name for response in self.spec["responses"].values() for name in response.get("content", {})]
        return ", ".join(dict.fromkeys([*declared, CONTENT_TYPE]))

    @property
    def bodies(self) -> list[Any]:
        """Its example bodies, or `[None]` if it takes no body."""
        if "requestBody" not in self.spec:
            return [None]
        examples = self.spec["requestBody"]["content"]["application/json"].get("examples", {})
        return [example["value"] for example in examples.values()]

    def build_url(self, **ids: str) -> str:
        """Return its path and query with the example parameters. `ids` has the values that lack an example."""
        values: dict[str, dict[str, Any]] = {"path": ids, "query": {}, "header": {}}
        for parameter in self.spec.get("parameters", []):
            examples = [example["value"] for example in parameter.get("examples", {}).values()]
            if value := parameter.get("example") or next(iter(examples), None):
                values[parameter["in"]][parameter["name"]] = value
        return f"{self.path.format(**values['path'])}?{urlencode(values['query'], doseq=True)}"


def get_operations(service: str) -> list[Operation]:
    paths = load_document(service)["paths"]
    return [Operation(service, method, path) for path, methods in paths.items() for method in methods]


def get_examples(*services: str) -> Iterator[Any]:
    for service in services:
        for operation in get_operations(service):
            for number, body in enumerate(operation.bodies):
                yield pytest.param(operation, body, id=f"{service}-{operation.spec['operationId']}-{number}")


@pytest.fixture
def token(create_token: CreateToken) -> str:
    """Store the demo users, and return a token of Ann with all scopes."""
    seed_demo_users(timezone.now())
    return create_token(ANN, *Scope, days=365)


@pytest.mark.parametrize("service", SERVICES)
def test_every_request_body_has_an_example(service: str) -> None:
    assert [operation for operation in get_operations(service) if not operation.bodies] == []


@pytest.mark.parametrize(("operation", "body"), list(get_examples(USER_SERVICE)))
def test_user_service_accepts_the_example(
    operation: Operation, body: Any, token: str, api_request: APIRequest, settings: Any
) -> None:
    settings.CALENDAR_KEYS = [Fernet.generate_key().decode()]
    ids = {"name": "Ben"}

    def create(method: str, path: str, example: int = 0) -> Any:
        creation = Operation(USER_SERVICE, method, path)
        response = api_request(method.upper(), creation.build_url(**ids), token, creation.bodies[example])
        assert response.status_code < 300, response.content
        return response.json()

    if operation.path.startswith("/tokens/"):
        ids["token_id"] = create("post", "/tokens")["id"]
    if operation.path.startswith("/events/"):
        ids["event_id"] = create("post", "/events")["id"]
        body = json.loads(json.dumps(body).replace(EVENT["id"], ids["event_id"]))
    if operation.path.endswith("/refresh"):
        create("put", CALENDAR, example=1)  # a feed
    elif operation.path.endswith("/key") or operation.path == "/events/query":
        create("put", PARTICIPANT)
    elif operation.method != "put" and operation._replace(method="put") in get_operations(USER_SERVICE):
        create("put", operation.path)

    response = api_request(operation.method.upper(), operation.build_url(**ids), token, body, Accept=operation.accept)

    assert response.status_code < 300, response.content
    assert str(response.status_code) in operation.spec["responses"]


@pytest.mark.parametrize(("operation", "body"), list(get_examples("availability-service", "suggestion-service")))
def test_query_service_accepts_the_example(
    operation: Operation, body: Any, token: str, system: dict[str, Service]
) -> None:
    url = system[operation.service].url + operation.build_url()
    headers = auth_headers(token) | {"Accept": operation.accept}

    response = requests.request(operation.method, url, json=body, headers=headers, timeout=30)

    assert (response.status_code, response.headers["Content-Type"]) == (200, "application/json"), response.text
