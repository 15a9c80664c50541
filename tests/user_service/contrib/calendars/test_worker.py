"""The worker's own tasks: the repair of data from earlier releases, and the expiry of retired users."""

import os
import signal
from collections.abc import Iterator
from datetime import timedelta
from typing import Any

import pytest
from django.utils import timezone
from django_redis import get_redis_connection

from common.exceptions import ServiceUnavailable
from tests.support.system.commands import call
from user_service.contrib.lib import worker
from user_service.models import User
from user_service.store import keys, locks


@pytest.fixture
def steps(monkeypatch: pytest.MonkeyPatch, ann: dict[str, Any]) -> Iterator[list[str]]:
    """Record the worker's signals, and stop it three periodic runs after the last repair."""
    seen: list[str] = []
    monkeypatch.setattr(worker, "PERIODIC_INTERVAL_SECONDS", 0.01)
    monkeypatch.setattr(worker, "SECOND_REPAIR_DELAY_SECONDS", 0.5)
    monkeypatch.setattr(worker, "POLL_INTERVAL_SECONDS", 0.01)
    monkeypatch.setattr(worker, "RETRY_DELAY_SECONDS", 0.01)

    def repair(page: list[User], **_: Any) -> None:
        assert [user.email for user in page] == [ann["email"]]
        seen.append("repair")
        if seen.count("repair") == 1:  # a periodic run in another thread may have come first
            raise ServiceUnavailable

    def on_periodic_tasks(**_: Any) -> None:
        seen.append("periodic")
        if (seen.count("repair") == 3 and seen[-3:] == ["periodic"] * 3) or len(seen) == 1000:
            os.kill(os.getpid(), signal.SIGTERM)

    worker.repair_due.connect(repair, weak=False)
    worker.periodic_tasks_due.connect(on_periodic_tasks, weak=False)
    yield seen
    worker.repair_due.disconnect(repair)
    worker.periodic_tasks_due.disconnect(on_periodic_tasks)


def test_all_users_are_repaired_at_startup_and_once_more(steps: list[str]) -> None:
    """The first repair hits a Redis outage and is retried. Old containers may write until the second."""
    assert call("run_worker").code == 0

    assert steps.count("repair") == 3
    assert steps[-3:] == ["periodic"] * 3


def test_retired_user_is_removed_after_an_hour(client, ann, time_machine):
    def count_after_a_run():
        assert call("run_worker", "--once").code == 0
        return get_redis_connection().scard(keys.retired_users(keys.TAGS[0]))

    assert client.delete(f"/users/{ann['email']}").status_code == 204
    assert count_after_a_run() == 1

    time_machine.move_to(timezone.now() + timedelta(seconds=locks.RETIRED_SECONDS))

    assert count_after_a_run() == 0
