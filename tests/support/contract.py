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

_ERROR = "application/problem+json"


class CheckedClient(APIClient):
    """Raise ValidationError for JSON that does not match its schema."""

    def request(self, **environ: Any) -> Any:
        """Send a request, and check the response."""
        response = super().request(**environ)
        media_type, method = response.get("Content-Type"), environ["REQUEST_METHOD"].lower()
        if media_type not in ("application/json", _ERROR) or method in ("head", "options"):
            return response
        path = (
            "/" + re.sub(r"<(\w+:)?(\w+)>", r"{\2}", response.resolver_match.route) if response.resolver_match else ""
        )
        service = settings.SERVICE_NAME
        if media_type == _ERROR:
            _validator(service, "components/schemas/Problem").validate(orjson.loads(response.content))
        elif path in _document(service)["paths"]:
            call = f"paths/{quote(path.replace('/', '~1'))}/{method}/responses/{response.status_code}"
            _validator(service, f"{call}/content/application~1json/schema").validate(orjson.loads(response.content))
        return response


@functools.cache
def _validator(service: str, place: str) -> jsonschema_rs.Draft202012Validator:
    return jsonschema_rs.Draft202012Validator(_document(service) | {"$ref": f"#/{place}"}, validate_formats=True)


@functools.cache
def _document(service: str) -> dict[str, Any]:
    """Return the document. An object may have no member that it does not describe."""
    folder = service.replace("-", "_")
    document = yaml.load(Path(__file__).parent.parent.joinpath(folder, "openapi.yml").read_text(), yaml.CSafeLoader)
    for schema in document["components"]["schemas"].values():
        if "properties" in schema:
            schema["additionalProperties"] = False
    return document
