"""The help of manage.py."""

import pytest

from tests.support.commands import run


@pytest.mark.long
def test_help_lists_the_commands_that_work_here() -> None:
    output = run("user_service", "help")

    assert (output.code, output.err) == (0, "")
    assert "\n  list_users       List users.\n" in output.out
    assert "\n  check_health     Check the health" in output.out
    assert "spectacular" in output.out
    assert not any(command in output.out for command in ("migrate ", "flush", "dumpdata", "runserver"))
