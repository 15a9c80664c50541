"""What the reader repairs after an earlier release."""

import os
import signal
from collections.abc import Iterator
from typing import Any

import pytest

from common.api.exceptions import ServiceUnavailable
from tests.support.commands import call
from user_service.contrib.lib import worker
from user_service.models import User


@pytest.fixture
def steps(monkeypatch: pytest.MonkeyPatch, ann: dict[str, Any]) -> Iterator[list[str]]:
    """Note what the reader lets others do, and end it after three chores that follow the last repair."""
    seen: list[str] = []
    monkeypatch.setattr(worker, "PERIODIC_SECONDS", 0.01)
    monkeypatch.setattr(worker, "REPAIR_SECONDS", 0.5)
    monkeypatch.setattr(worker, "IDLE_SECONDS", 0.01)
    monkeypatch.setattr(worker, "RETRY_SECONDS", 0.01)

    def repair(page: list[User], **_: Any) -> None:
        assert [user.email for user in page] == [ann["email"]]
        seen.append("repair")
        if len(seen) == 1:
            raise ServiceUnavailable

    def chore(**_: Any) -> None:
        seen.append("chore")
        if (seen.count("repair") == 3 and seen[-3:] == ["chore"] * 3) or len(seen) == 1000:
            os.kill(os.getpid(), signal.SIGTERM)

    worker.repair_due.connect(repair, weak=False)
    worker.periodic_tasks_due.connect(chore, weak=False)
    yield seen
    worker.repair_due.disconnect(repair)
    worker.periodic_tasks_due.disconnect(chore)


def test_all_users_are_read_at_the_start_and_once_more(steps: list[str]) -> None:
    """Redis fails the first time, which does not count. Old containers may write until the second."""
    assert call("read_calendars").code == 0

    assert steps.count("repair") == 3
    assert steps[-3:] == ["chore"] * 3
