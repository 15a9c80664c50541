"""Programs that were written for a release keep working."""

from collections.abc import Iterator
from types import ModuleType

import pytest

from tests.compat import program_of_afa9168, program_of_e898f72
from tests.compat.calls import execute, send
from tests.support.servers import System

pytestmark = pytest.mark.long

PROGRAMS = [program_of_afa9168, program_of_e898f72]


@pytest.fixture(scope="module")
def system(tmp_path_factory: pytest.TempPathFactory) -> Iterator[System]:
    """The whole system, with everything that the programs store."""
    with System(DATA_DIR=str(tmp_path_factory.mktemp("data"))) as running:
        yield running


@pytest.fixture(scope="module", params=PROGRAMS, ids=lambda program: program.__name__.rpartition("_")[2])
def program(request: pytest.FixtureRequest) -> ModuleType:
    """The program of a release."""
    return request.param


@pytest.fixture(scope="module")
def broken_requests(system: System, program: ModuleType) -> list[str]:
    """Send the requests of the program. Return what differs from the responses of the release."""
    return [f"{call.request}: {difference}" for call in program.CALLS for difference in send(call, system.urls)]


def test_responses_match_those_of_the_release(broken_requests: list[str]) -> None:
    assert broken_requests == []


@pytest.mark.usefixtures("broken_requests")
def test_output_of_commands_matches_that_of_the_release(system: System, program: ModuleType) -> None:
    env = {
        "REDIS_URL": system.redis_url,
        "USER_SERVICE_URL": system.users,
        "AVAILABILITY_SERVICE_URL": system.availability,
    }

    broken = [
        f"{command.arguments}: {difference}" for command in program.COMMANDS for difference in execute(command, **env)
    ]

    assert broken == []
