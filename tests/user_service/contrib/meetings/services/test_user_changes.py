"""Deleting users and changing emails with ACCESS=open. contrib/with_tokens/lifecycle covers the rest."""

import tracemalloc
from datetime import datetime
from functools import partial
from pathlib import Path
from typing import Any

import django_redis
import pytest

from tests.support.meetings.events import ALWAYS, ANN, BEN, hour
from tests.support.store.crashes import run_until_write, run_with_pause
from tests.support.system.commands import call, run, run_on_terminal
from tests.support.system.servers import Redis
from user_service.contrib.meetings import store
from user_service.contrib.meetings.identifiers import derive_booking_event_id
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


def test_change_email_writes_the_reservations_once(book, busy_hours):
    for number in range(6):
        book(f"talk-{number}", hour(2 * number), ANN, BEN)
    write_count = users.get(ANN).sync_status["change"]

    assert call("change_email", ANN, NEW).code == 0

    assert len(busy_hours(NEW)) == 6
    assert users.get(NEW).sync_status["change"] == write_count + 1
    assert django_redis.get_redis_connection().keys("settling:*") == []


def test_whole_day_follows_a_time_zone_that_changed_just_before_the_email(create_event, join, api_request):
    poll = create_event(timezone="UTC", dates=["2030-01-07"], start="00:00", end="24:00", duration=1440)
    join(poll, "Ann")
    day = {"start": "2030-01-07T00:00:00Z", "end": "2030-01-08T00:00:00Z"}
    assert api_request("PUT", f"{poll.path}/slot", day, poll.key).status_code == 200
    api_request("PATCH", f"/users/{ANN}", {"timezone": "Asia/Tokyo"})

    assert call("change_email", ANN, NEW).code == 0

    busy = api_request("GET", f"/users/{NEW}/busy?start=2030-01-01&end=2030-02-01").json()["busy"]
    assert [datetime.fromisoformat(each["start"]) for each in busy] == [datetime.fromisoformat("2030-01-07T00:00+09")]


def test_long_list_is_not_sent_to_redis_with_every_event(book):
    redis = django_redis.get_redis_connection()
    book("talk", hour(9))
    stored = redis.dump(keys.event(derive_booking_event_id("talk")))
    event_ids = [f"{number:016}" for number in range(300)]
    for event_id in event_ids:
        redis.restore(keys.event(event_id), 0, stored)
    strangers = [f"stranger{number}@example.org" for number in range(1000)]
    received = redis.info("stats")["total_net_input_bytes"]

    assert store.find_containing(event_ids, strangers) == set()

    assert redis.info("stats")["total_net_input_bytes"] - received < 10 * len(" ".join(strangers))
    assert store.find_containing([*event_ids, "gone"], [*strangers, BEN]) == set(event_ids)


@pytest.mark.parametrize("email", ['"a,b"@example.org', r'"a\"b\\"@example.org', "a@müller.example"])
@pytest.mark.parametrize("guests", [[], [f"guest{number}@example.org" for number in range(20)]], ids=["one", "many"])
def test_deletion_finds_an_email_that_has_unusual_characters(book, create_user, email, guests):
    create_user(email, name="Odd", availability=ALWAYS)
    assert book("focus", hour(9), email, title='5" of \\').status_code == 201

    assert store.find_containing([derive_booking_event_id("focus")], [email, *guests])

    assert call("delete_user", email, *guests, "--yes").out.endswith(f"deleted {email}\n")
    assert django_redis.get_redis_connection().keys(keys.EVENT_PATTERN) == []


def delete_by_request(api_request):
    assert api_request("DELETE", f"/users/{ANN}").status_code == 404


def delete_by_command(_api_request):
    assert call("delete_user", ANN, "--yes").code == 1


@pytest.mark.parametrize("repeat", [delete_by_request, delete_by_command])
def test_repeated_deletion_spares_the_next_owner_of_the_email(
    book, create_user, api_request, busy_hours, send_emails, repeat
):
    def finish_and_replace():
        """The first deletion ends while its repeat is under way."""
        assert api_request("DELETE", f"/users/{ANN}").status_code == 204
        create_user(ANN, availability=ALWAYS)
        book("focus", hour(9), ANN, invite=[ANN])
        book("guest", hour(12), BEN, invite=[ANN])
        api_request("PUT", f"/users/{BEN}/sharing", {"rule": "list", "people": [ANN]})
        assert send_emails() == [(ANN, "REQUEST")] * 2

    run_with_pause(partial(repeat, api_request), b"SCAN", finish_and_replace)

    booking = api_request("GET", "/bookings/focus").json()
    assert (booking.get("attendees"), booking.get("invite"), busy_hours(ANN)) == ([ANN], [ANN], ["09-10"])
    assert api_request("GET", f"/users/{BEN}/sharing").json()["people"] == [ANN]
    assert "invite" not in api_request("GET", "/bookings/guest").json()  # an address without an id
    api_request("DELETE", "/bookings/focus")
    assert send_emails() == [(ANN, "CANCEL")]


@pytest.mark.usefixtures("book")
def test_worker_ends_a_retirement_that_a_later_deletion_has_renewed(api_request, time_machine):
    for time, email in (("09:00", ANN), ("09:59", BEN)):
        time_machine.move_to(f"2030-01-07T{time}Z")
        api_request("DELETE", f"/users/{email}")
    time_machine.move_to("2030-01-07T10:01Z")

    assert call("run_worker", "--once").code == 0

    assert {django_redis.get_redis_connection().scard(keys.retired_users(tag)) for tag in keys.TAGS} == {1}
