"""The help of manage.py."""

import pytest

from tests.support.commands import run


@pytest.mark.long
def test_help_lists_the_commands_that_work_here() -> None:
    shown = run("user_service", "help")

    assert (shown.code, shown.err) == (0, "")
    assert "\n  list_users       List users.\n" in shown.out
    assert "\n  check_health     Check the health" in shown.out
    assert "spectacular" in shown.out
    assert not any(command in shown.out for command in ("migrate ", "flush", "dumpdata", "runserver"))
