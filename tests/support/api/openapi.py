"""Checks for the OpenAPI document of every service."""

from collections.abc import Iterator
from pathlib import Path
from typing import Any

import jsonschema_rs
import yaml
from rest_framework.test import APIClient

from common.config.optional_apps import get_enabled_apps

FOLDER = Path(__file__).parents[2]
RENEW = "If the change is intended, run `make schemas` and review the diff."


def check_golden(service: str) -> None:
    """Check that the served document equals the committed one. Without optional apps, it is a part of that."""
    golden = FOLDER / service / "openapi.yml"
    served = APIClient().get("/schema").content.decode()
    if get_enabled_apps():
        assert served == golden.read_text(), f"{golden.relative_to(FOLDER.parent)} is out of date. {RENEW}"
    else:
        assert yaml.safe_load(served)["paths"].keys() <= yaml.safe_load(golden.read_text())["paths"].keys(), RENEW


def check_examples() -> None:
    """Check that each operation has a summary, and that each example matches its schema."""
    document = APIClient().get("/schema", {"format": "json"}).json()
    operations = [operation for methods in document["paths"].values() for operation in methods.values()]
    assert all(operation["summary"] for operation in operations)
    examples = [example for operation in operations for example in _examples(operation)]
    assert examples
    for schema, example in examples:
        jsonschema_rs.validate(schema | {"components": document["components"]}, example)


def _examples(operation: dict[str, Any]) -> Iterator[tuple[dict[str, Any], Any]]:
    for holder in (operation.get("requestBody", {}), *operation["responses"].values()):
        for media in holder.get("content", {}).values():
            for example in media.get("examples", {}).values():
                yield media["schema"], example["value"]
