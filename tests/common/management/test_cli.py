"""Django's own commands, in each service."""

import pytest

from tests.support.commands import run

pytestmark = [
    pytest.mark.long,
    pytest.mark.parametrize("service", ["user_service", "availability_service", "suggestion_service"]),
]


def test_command_test_points_to_make(service: str) -> None:
    result = run(service, "test", "tests.common.domain", "--keepdb")

    assert (result.code, result.out) == (1, "")
    assert "Run `make test`" in result.err
