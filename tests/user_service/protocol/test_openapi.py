"""The OpenAPI document of user-service."""

from rest_framework.test import APIClient

from common.config.optional_apps import is_enabled
from tests.support.api import openapi


def test_document_equals_the_golden_file() -> None:
    openapi.check_golden("user_service")


def test_every_example_matches_its_schema() -> None:
    openapi.check_examples()


def test_field_that_rejects_null_has_a_type(client: APIClient) -> None:
    schemas = client.get("/schema?format=json").json()["components"]["schemas"].values()
    fields = [field for schema in schemas for field in schema.get("properties", {}).values()]

    untyped = [field for field in fields if not field.keys() & {"type", "$ref", "allOf", "oneOf"}]
    assert all(field["description"].startswith("Ignored") for field in untyped)


def test_patch_that_can_clear_fields_has_a_nullable_id(client: APIClient) -> None:
    """A generated client that sends null for each missing nullable field then gets an error, and clears nothing."""
    document = client.get("/schema?format=json").json()
    bodies = [path["patch"]["requestBody"] for path in document["paths"].values() if "patch" in path]

    assert bodies
    for body in bodies:
        schema_name = body["content"]["application/json"]["schema"]["$ref"].rpartition("/")[2]
        fields = document["components"]["schemas"][schema_name]["properties"]
        nullable = {name for name, field in fields.items() if "null" in field.get("type", ())}
        assert not nullable or "id" in nullable, schema_name


def test_compact_endpoints_are_tagged_as_internal(client: APIClient) -> None:
    document = client.get("/schema?format=json").json()

    internal = {path for path, item in document["paths"].items() if item.get("post", {}).get("tags") == ["internal"]}
    assert internal == {"/users/availability/query", *(["/events/query"] if is_enabled("events") else [])}
    assert document["tags"][-1]["name"] == "internal"
    assert "among themselves" in document["tags"][-1]["description"]


def test_document_is_the_same_whoever_requests_it_first(client: APIClient) -> None:
    document = client.get("/schema?format=json&lang=de&version=7", HTTP_ACCEPT_LANGUAGE="fr").content

    assert client.get("/schema?format=json").content == document
    assert client.get("/schema").content.startswith(b"openapi: 3.1")
