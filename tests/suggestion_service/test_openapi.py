"""The OpenAPI document of suggestion-service."""

from tests.support.api import openapi


def test_the_openapi_document_matches_the_stored_one() -> None:
    openapi.check_golden("suggestion_service")


def test_examples_match_their_schemas() -> None:
    openapi.check_examples()
