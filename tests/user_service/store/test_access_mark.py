"""The mark of data that was last served with tokens."""

import django_redis
import pytest

from common.exceptions import AccessNotSet
from user_service.store import access_mark
from user_service.store.access_mark import AccessMark
from user_service.store.keys import TOKENS_MARK


@pytest.fixture
def start(settings, monkeypatch):
    """Return a function that does what a service with this ACCESS does at its start."""
    monkeypatch.setattr(access_mark, "CHECK_INTERVAL_SECONDS", 0)

    def start(access):
        settings.IS_OPEN, settings.IS_OPEN_BY_DEFAULT = access != "token", not access
        mark = AccessMark()
        mark.check()
        return mark

    return start


@pytest.fixture
def connection():
    return django_redis.get_redis_connection()


def test_new_data_stays_unmarked_without_access(start, connection):
    start("")

    assert connection.keys() == []


def test_data_needs_tokens_until_a_start_with_open_access(start):
    start("token")
    for _ in range(2):
        with pytest.raises(AccessNotSet, match="last served with tokens"):
            start("")

    start("open")

    start("")


def test_running_service_without_access_notices_a_new_mark(start, connection):
    mark = start("")
    connection.sadd(TOKENS_MARK, 1)

    with pytest.raises(AccessNotSet):
        mark.check()


def test_running_service_with_tokens_marks_replaced_data(start, connection):
    mark = start("token")
    connection.flushdb()

    mark.check()

    assert connection.exists(TOKENS_MARK)


def test_running_open_service_leaves_a_later_mark_alone(start, connection):
    mark = start("open")
    connection.sadd(TOKENS_MARK, 1)

    mark.check()

    assert connection.exists(TOKENS_MARK)


@pytest.mark.parametrize("access", ["token", "open"])
def test_correct_mark_is_not_written(start, redis_commands, access):
    start(access)
    redis_commands()

    start(access)

    assert redis_commands() == [("tcp", f"EXISTS {TOKENS_MARK}")]


@pytest.mark.parametrize("access", ["token", "open"])
def test_rejected_write_is_repeated_after_a_pause(start, connection, redis_commands, monkeypatch, access):
    start("open" if access == "token" else "token")
    monkeypatch.setattr(access_mark, "CHECK_INTERVAL_SECONDS", 3600)
    connection.config_set("min-replicas-to-write", 1)
    try:
        patient = start(access)
        monkeypatch.setattr(access_mark, "CHECK_INTERVAL_SECONDS", 0)
        impatient = start(access)
    finally:
        connection.config_set("min-replicas-to-write", 0)
    redis_commands()

    patient.check()
    assert redis_commands() == []
    impatient.check()
    assert bool(connection.exists(TOKENS_MARK)) == (access == "token")
