"""The audit lines of commands."""

import json

import pytest

from tests.support.system.commands import call, get_audit_lines, run
from user_service.store import users

BOB = "bob@example.org"


def test_changes_of_tokens_name_the_user_and_the_token(caplog: pytest.LogCaptureFixture) -> None:
    token_id = json.loads(call("create_token", BOB, "--new-user", "Bob", "--json").out)["id"]
    call("revoke_token", BOB, token_id)

    user = f"user:{users.get(BOB).id}"
    assert get_audit_lines(caplog) == [
        f"command create_token created object {user}",
        f"command create_token created object {user} token:{token_id}",
        f"command revoke_token revoked object {user} token:{token_id}",
    ]


@pytest.mark.usefixtures("ann")
def test_reading_and_failing_write_no_line(caplog: pytest.LogCaptureFixture) -> None:
    assert call("show_user", "ann@example.org").code == 0
    assert call("create_token", BOB).code == 1
    assert call("revoke_token", "ann@example.org", "0123").code == 1

    assert get_audit_lines(caplog) == []


def test_migration_is_logged(caplog: pytest.LogCaptureFixture) -> None:
    call("migrate_store")
    call("migrate_store", "--reopen")

    assert get_audit_lines(caplog) == ["command migrate_store moved 0", "command migrate_store reopened"]


@pytest.mark.long
@pytest.mark.usefixtures("ann")
def test_line_goes_to_standard_error_in_the_log_format() -> None:
    created = run("user_service", "create_token", "ann@example.org", LOG_FORMAT="json", LOG_LEVEL="INFO")

    line = json.loads(created.err)
    assert (line["logger"], line["action"], line["outcome"]) == ("audit", "command create_token", "created")
    assert line["object"].startswith(f"user:{users.get('ann@example.org').id} token:")
    assert len(created.out.splitlines()) == 1
    assert created.out.strip() not in created.err
