"""Deleting users and changing emails with ACCESS=open. contrib/with_tokens/lifecycle covers the rest."""

import tracemalloc
from pathlib import Path
from typing import Any

import django_redis
import pytest

from tests.support.meetings.events import ANN, BEN, hour
from tests.support.store.crashes import run_until_write
from tests.support.system.commands import call, run, run_on_terminal
from tests.support.system.servers import Redis
from user_service.contrib.meetings.services.user_changes import replace_name_in_title
from user_service.store import keys, users

NEW = "new@example.org"
COMMANDS = [("delete_user", ANN, "--yes"), ("change_email", ANN, NEW)]


@pytest.mark.parametrize(
    ("title", "replacement", "expected"),
    [
        ("Ann, Ben and Cleo", None, "Ben and Cleo"),
        ("Ben, Ann und Cleo", None, "Ben und Cleo"),
        ("Ben y Ann", None, "Ben"),
        ("Ben et Ann", "Anna", "Ben et Anna"),
        ("Ann", None, ""),
        ("Anna and Ben", None, "Anna and Ben"),
        ("Annual review", None, "Annual review"),
    ],
)
def test_name_is_replaced_only_as_an_item_of_a_title(title: str, replacement: str | None, expected: str) -> None:
    assert replace_name_in_title(title, "Ann", replacement) == expected


def test_organizer_keeps_the_key_with_which_a_deleted_user_was_added(lunch: Any, join: Any, api_request: Any) -> None:
    email = join(lunch, "Cleo", key=lunch.key)

    assert call("delete_user", email, "--yes").code == 0

    assert api_request("PATCH", lunch.path, {"place": "Here"}, lunch.key).status_code == 200


def test_new_email_replaces_a_deleted_attendee_who_had_it(book: Any, api_request: Any) -> None:
    book("interview", hour(9), ANN, BEN)
    users.delete(BEN)  # as earlier releases did

    assert call("change_email", ANN, BEN).code == 0

    assert api_request("GET", "/bookings/interview").json()["attendees"] == [BEN]


def test_command_cleans_up_after_a_deletion_by_an_earlier_release(book: Any, api_request: Any) -> None:
    book("focus", hour(9), ANN)
    users.delete(ANN)

    assert call("delete_user", ANN, "--yes").code == 1

    assert django_redis.get_redis_connection().keys(keys.EVENT_PATTERN) == []


def test_stored_booking_whose_attendees_were_all_deleted_is_hidden(book: Any, api_request: Any) -> None:
    book("focus", hour(9), ANN)
    book("lunch", hour(12), ANN)
    users.delete(ANN)  # as earlier releases did

    assert api_request("GET", "/bookings/focus").status_code == 404
    assert book("focus", hour(9), BEN, headers={"If-None-Match": "*"}).status_code == 201
    assert api_request("DELETE", "/bookings/lunch").status_code == 204


@pytest.mark.long
def test_change_email_needs_the_apps_that_have_data(book: Any) -> None:
    book("interview", hour(9), ANN)

    result = run("user_service", "change_email", ANN, NEW, ADDITIONS="none")

    assert result.code == 1
    assert "Add calendars, events to ADDITIONS" in result.err
    assert users.get_records([NEW]) == [None]


@pytest.mark.extended
def test_interrupted_change_can_be_resumed_after_a_transfer(book: Any, tmp_path: Path) -> None:
    book("interview", hour(9), ANN, BEN)
    assert run_until_write(lambda: call("change_email", ANN, NEW), 9)
    assert any(users.get_records([NEW]))

    with Redis(tmp_path) as target:
        assert run("user_service", "migrate_store", "--to", target.url).code == 0
        result = run("user_service", "change_email", "--resume", REDIS_URL=target.url)

    assert result.out == f"changed {ANN} to {NEW}\n"


@pytest.mark.parametrize("arguments", [[], [ANN], [ANN, NEW, "--resume"]])
def test_change_email_needs_both_emails_or_resume(arguments: list[str]) -> None:
    result = call("change_email", *arguments)

    assert result.code == 2
    assert "OLD and NEW, or --resume" in result.err


@pytest.mark.long
@pytest.mark.parametrize("arguments", COMMANDS)
def test_commands_show_progress_and_write_an_audit_line(book: Any, arguments: tuple[str, ...]) -> None:
    book("interview", hour(9), ANN, BEN)
    user_id = users.get(ANN).id

    result = run_on_terminal("user_service", *arguments)

    assert result.code == 0
    for text in ("Events", "Delivery logs", "Sharing lists", f"command {arguments[0]}", f"user:{user_id}"):
        assert text in result.out


@pytest.mark.extended
def test_memory_of_the_scans_does_not_grow_with_the_data(book: Any, lunch: Any) -> None:
    redis = django_redis.get_redis_connection()
    record, event = users.get_record(BEN), redis.dump(keys.event(lunch.path.rpartition("/")[2]))

    def measure(numbers: range) -> int:
        """Add a user and an event for each number, and return the peak memory of both commands."""
        with redis.pipeline(transaction=False) as pipeline:
            for number in numbers:
                email = f"user{number}@example.org"
                pipeline.set(keys.user(email), record)
                pipeline.zadd(keys.user_index(keys.bucket_tag(email)), {email: 0})
                pipeline.restore(keys.event(f"{number:016}"), 0, event)
            pipeline.execute()
        tracemalloc.start()
        try:
            assert call("change_email", email, NEW).code == call("delete_user", NEW, "--yes").code == 0
            return tracemalloc.get_traced_memory()[1]
        finally:
            tracemalloc.stop()

    measure(range(1))  # imports the commands
    assert measure(range(1, 2500)) * 1.3 > measure(range(2500, 10_000))
