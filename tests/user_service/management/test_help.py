"""The help of manage.py."""

import os
import re
import subprocess
import sys

import pytest
from django.core.management import get_commands

from common.management.cli import ServiceUtility
from tests.support.system.commands import command, run
from tests.support.system.servers import ROOT, TIMEOUT_SECONDS


@pytest.mark.long
def test_help_lists_the_commands_that_work_here() -> None:
    output = run("user_service", "help")

    assert (output.code, output.err) == (0, "")
    assert re.search(r"\n  list_users +List users\.\n", output.out)
    assert re.search(r"\n  check_health +Check the health", output.out)
    assert "spectacular" in output.out
    assert not any(command in output.out for command in ("migrate ", "flush", "dumpdata", "runserver"))


def test_each_command_has_its_own_description():
    _, listing, _ = ServiceUtility(["manage.py"]).main_help_text().split("\n\n")

    descriptions = dict(line.split(maxsplit=1) for line in listing.splitlines())
    assert descriptions["list_users"] == "List users."
    assert descriptions.keys() <= get_commands().keys()  # no name runs into its description
    assert len(set(descriptions.values())) == len(descriptions)


@pytest.mark.long
@pytest.mark.parametrize(
    "arguments",
    [
        pytest.param(command("user_service", "help"), id="commands"),
        pytest.param(command("user_service", "list_users", "--help"), id="options"),
        pytest.param([sys.executable, "-m", "compose.launcher.cli", "--help"], id="launcher"),
    ],
)
def test_help_into_a_closed_pipe_ends_silently(arguments):
    reader, writer = os.pipe()
    os.close(reader)
    env = os.environ | {"PYTHONUNBUFFERED": ""}

    with os.fdopen(writer, "wb") as pipe:
        result = subprocess.run(
            arguments, cwd=ROOT, env=env, stdout=pipe, stderr=subprocess.PIPE, check=False, timeout=TIMEOUT_SECONDS
        )

    assert (result.returncode, result.stderr) == (1, b"")
