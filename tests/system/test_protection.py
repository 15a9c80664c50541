"""A system that `make run` has started with tokens stays protected."""

from contextlib import closing
from pathlib import Path

import pytest
import requests

from tests.support.servers import Redis, System

REMINDER = "start once with ACCESS=open"


def build_system(folder: Path, **env: str) -> System:
    return System(DATA_DIR=str(folder), WEB_CONCURRENCY="1", ADDITIONS="none", **env)


def list_users_anonymously(folder: Path, **env: str) -> tuple[int, bool]:
    """Start a system. Return the status of the request, and whether the start has explained how to open the system."""
    with build_system(folder, **env) as system:
        return requests.get(f"{system.users}/users", timeout=30).status_code, REMINDER in system.log


def test_data_needs_tokens_until_a_start_with_open_access(tmp_path: Path) -> None:
    assert list_users_anonymously(tmp_path, USER_SERVICE_PUBLIC_URL="https://meet.example.org") == (401, False)
    assert list_users_anonymously(tmp_path) == (401, True)
    assert list_users_anonymously(tmp_path, ACCESS="open") == (200, False)
    assert list_users_anonymously(tmp_path) == (200, False)


@pytest.mark.long
def test_failed_start_and_system_with_another_redis_leave_the_mark_alone(tmp_path: Path) -> None:
    data = tmp_path / "data"
    assert list_users_anonymously(data, ACCESS="token") == (401, False)

    with closing(build_system(data, ACCESS="open", PRODUCTION="true").start()) as failing:
        assert failing.wait() != 0
    with Redis(tmp_path) as other:
        assert list_users_anonymously(data, REDIS_URL=other.url) == (200, False)

    assert list_users_anonymously(data) == (401, True)
