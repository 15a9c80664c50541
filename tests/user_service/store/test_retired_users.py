"""The entries with which a deletion rejects slow requests, and the memory that they take."""

import re
from datetime import UTC, datetime, timedelta

import pytest
from django_redis import get_redis_connection

from tests.support.system.commands import call
from user_service.store import keys, locks, users

START = datetime(2030, 1, 7, 9, tzinfo=UTC)


def create_users(count):
    return [users.create(email=f"user{number}@example.org", name="User").email for number in range(count)]


def count_entries():
    """Return the size of the sets, which is the same in each bucket."""
    [size] = {get_redis_connection().scard(keys.retired_users(tag)) for tag in keys.TAGS}
    return size


@pytest.fixture
def leave_memory():
    """Return a function that limits Redis to this many more bytes."""
    redis = get_redis_connection()
    yield lambda size: redis.config_set("maxmemory", redis.info("memory")["used_memory"] + size)
    redis.config_set("maxmemory", 0)


def test_entry_ends_after_its_hour_although_deletions_follow(client, time_machine):
    counts = []
    for number, email in enumerate(create_users(4)):
        time_machine.move_to(START + timedelta(minutes=40 * number))
        assert client.delete(f"/users/{email}").status_code == 204
        counts.append(count_entries())

    assert counts == [1, 2, 2, 2]


@pytest.mark.long
def test_list_that_does_not_fit_changes_nothing_and_the_named_number_fits(client, leave_memory):
    emails = create_users(600)
    leave_memory(1_500_000)

    refused = call("delete_user", *emails, "--yes")

    assert refused.code == 1
    assert (users.count(), count_entries()) == (600, 0)
    fitting = int(re.search(r"at most (\d+) ", refused.err)[1])
    assert fitting > 150
    get_redis_connection().set("other", "x" * 20_000)  # the free memory varies between two runs
    assert call("delete_user", *emails[:fitting], "--yes").code == 0
    assert client.post("/users", {"email": "new@example.org", "name": "New"}, format="json").status_code == 201


def test_full_redis_allows_one_user_and_the_repeat_of_an_interrupted_list(leave_memory):
    *interrupted, single, other = create_users(5)
    locks.retire([(email, users.get(email).id) for email in interrupted])
    leave_memory(-500_000)

    assert "at most 1 " in call("delete_user", single, other, "--yes").err
    assert call("delete_user", *interrupted, "--yes").code == 0
    assert call("delete_user", single, "nobody@example.org", "--yes").out == f"deleted {single}\n"


def test_advice_leaves_room_for_the_statistics_of_redis(leave_memory):
    """Redis allocates about 300 kB when it first sees the commands of a deletion."""
    emails = create_users(100)
    leave_memory(350_000)

    assert "at most 1 " in call("delete_user", *emails, "--yes").err


@pytest.mark.long
@pytest.mark.parametrize("free_bytes", [650_000, 900_000])
def test_advised_number_still_fits_after_other_commands(leave_memory, free_bytes):
    """Redis allocates 25 kB of statistics for each command that it runs for the first time."""
    emails = create_users(100)
    get_redis_connection().config_resetstat()
    leave_memory(free_bytes)
    fitting = int(re.search(r"at most (\d+) ", call("delete_user", *emails, "--yes").err)[1])
    assert call("list_users").code == call("show_user", emails[0]).code == 0

    assert call("delete_user", *emails[:fitting], "--yes").code == 0
