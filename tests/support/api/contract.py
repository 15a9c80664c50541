"""A client that checks each response against the published OpenAPI document, `tests/SERVICE/openapi.yml`."""

import functools
import re
from pathlib import Path
from typing import Any
from urllib.parse import quote

import jsonschema_rs
import orjson
import yaml
from django.conf import settings
from rest_framework.test import APIClient

from tests.support.api.openapi import RENEW

_ERROR = "application/problem+json"
_INT32 = {"minimum": -(2**31), "maximum": 2**31 - 1}


class CheckedClient(APIClient):
    """Raise ValidationError for JSON that does not match its schema."""

    def request(self, **environ: Any) -> Any:
        """Send a request, and check the response."""
        response = super().request(**environ)
        media_type, method = response.get("Content-Type"), environ["REQUEST_METHOD"].lower()
        if media_type not in ("application/json", _ERROR) or method in ("head", "options"):
            return response
        path = _get_path(response)
        service = settings.SERVICE_NAME
        if media_type == _ERROR:
            _validate(service, "components/schemas/Problem", orjson.loads(response.content))
        elif path in load_document(service)["paths"]:
            call = f"paths/{quote(path.replace('/', '~1'))}/{method}/responses/{response.status_code}"
            _validate(service, f"{call}/content/application~1json/schema", orjson.loads(response.content))
        return response


def check_request_body(response: Any, body: Any) -> None:
    """Raise ValidationError unless the document allows this body for the request that got this response."""
    path, method = _get_path(response), response.request["REQUEST_METHOD"].lower()
    place = f"paths/{quote(path.replace('/', '~1'))}/{method}/requestBody/content/application~1json/schema"
    _validate(settings.SERVICE_NAME, place, body)


def _validate(service: str, place: str, value: Any) -> None:
    try:
        _validator(service, place).validate(value)
    except jsonschema_rs.ValidationError as exc:
        exc.add_note(f"This does not match the committed OpenAPI document of {service}. {RENEW}")
        raise


def omit_read_only_fields(response: Any, body: dict[str, Any]) -> dict[str, Any]:
    """Return the body as OpenAPI recommends sending it, for the request that got this response."""
    document = load_document(settings.SERVICE_NAME)
    operation = document["paths"][_get_path(response)][response.request["REQUEST_METHOD"].lower()]
    reference = operation["requestBody"]["content"]["application/json"]["schema"]["$ref"]
    fields = document["components"]["schemas"][reference.rpartition("/")[2]]["properties"]
    return {name: value for name, value in body.items() if not fields[name].get("readOnly")}


def _get_path(response: Any) -> str:
    """Return the route as the document writes it."""
    match = response.wsgi_request.resolver_match or response.resolver_match  # the second resolves the path again
    return "/" + re.sub(r"<(\w+:)?(\w+)>", r"{\2}", match.route) if match else ""


@functools.cache
def _validator(service: str, place: str) -> jsonschema_rs.Draft202012Validator:
    return jsonschema_rs.Draft202012Validator(load_document(service) | {"$ref": f"#/{place}"}, validate_formats=True)


@functools.cache
def load_document(service: str) -> dict[str, Any]:
    """Return the document, made as strict as generated clients are.

    An object may have no member that it does not describe, and an integer has 32 bits unless it declares more.
    """
    folder = service.replace("-", "_")
    document = yaml.load(Path(__file__).parents[2].joinpath(folder, "openapi.yml").read_text(), yaml.CSafeLoader)
    for schema in document["components"]["schemas"].values():
        if "properties" in schema:
            schema["additionalProperties"] = False
    _limit_integers(document["components"]["schemas"])
    return document


def _limit_integers(node: Any) -> None:
    if isinstance(node, list):
        for child in node:
            _limit_integers(child)
    elif isinstance(node, dict):
        if "integer" in node.get("type", "") and node.get("format") != "int64":
            node.update(_INT32 | node)
        _limit_integers(list(node.values()))
