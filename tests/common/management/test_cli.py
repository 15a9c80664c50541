"""Django's own commands, in each service."""

import pytest

from tests.support.system.commands import run

pytestmark = [
    pytest.mark.long,
    pytest.mark.parametrize("service", ["user_service", "availability_service", "suggestion_service"]),
]


def test_command_test_points_to_make(service: str) -> None:
    result = run(service, "test", "tests.common.domain", "--keepdb")

    assert (result.code, result.out) == (1, "")
    assert "Run `make test`" in result.err


@pytest.mark.parametrize("name", ["dumpdata", "migrate"])
def test_command_for_sql_databases_fails_and_names_the_alternatives(service: str, name: str) -> None:
    result = run(service, name)

    assert (result.code, result.out) == (1, "")
    assert "export_users" in result.err
    assert "w2meet backup" in result.err
