"""Health is checked at the address to which queries go."""

import pytest

from tests.support.system.commands import run
from tests.support.system.servers import Service


@pytest.mark.parametrize(("path", "exit_code"), [("", 0), ("/availability", 1), ("/availability/", 1)])
def test_health_fails_if_queries_cannot_reach_availability_service(
    availability: Service, path: str, exit_code: int
) -> None:
    result = run("suggestion_service", "check_health", AVAILABILITY_SERVICE_URL=availability.url + path)

    assert result.code == exit_code
    assert ("AVAILABILITY_SERVICE_URL" in result.err) == bool(exit_code)
