"""The OpenAPI document of user-service."""

from tests.support import openapi


def test_document_equals_the_golden_file() -> None:
    openapi.check_golden("user_service")


def test_every_example_matches_its_schema() -> None:
    openapi.check_examples()
