"""The list of everyone's bookings, and `conflicts=true` in lists."""

import random
from dataclasses import replace
from typing import Any

import pytest
from rest_framework.test import APIClient

from tests.support.meetings.events import ANN, BEN, MONDAY, RED, hour
from tests.support.store.round_trips import count_round_trips
from tests.support.system.commands import call
from user_service.contrib.meetings import store
from user_service.contrib.meetings.identifiers import derive_booking_event_id
from user_service.contrib.meetings.services.availability import get_conflicts
from user_service.store import keys
from user_service.store.connection import command, run

WEEKLY = {"repeat": "weekly", "until": "2030-01-21"}
DAY_OFF = {"intervals": []}
LOST = {**hour(9), "email": None, "because": "deleted_attendee"}


@pytest.fixture
def get_list(api_request: Any) -> Any:
    def get_list(path: str) -> Any:
        response = api_request("GET", path)
        assert response.status_code == 200, response.content
        return response.json()["results"]

    return get_list


@pytest.fixture
def reasons(get_list: Any) -> Any:
    """Return a function that lists the email and the reason of each conflict, by the id of the booking."""

    def reasons(query: str = "") -> dict[str, list[tuple[str | None, str]]]:
        items = get_list(f"/bookings?conflicts=true&limit=1000&{query}")
        return {item["id"]: [(each["email"], each["because"]) for each in item["conflicts"]] for item in items}

    return reasons


def test_list_without_attendees_has_each_booking_of_everyone_once(api_request: Any, book: Any) -> None:
    book("late", hour(12), ANN, RED)
    book("early", hour(9), BEN)
    book("middle", hour(10), ANN, BEN)
    book("tomorrow", {"start": "2030-01-08T09:00Z", "end": "2030-01-08T10:00Z"})

    first = api_request("GET", "/bookings?start=2030-01-07&end=2030-01-08&limit=2").json()
    second = api_request("GET", first["next"]).json()

    assert [item["id"] for item in first["results"] + second["results"]] == ["early", "middle", "late"]
    assert second["next"] is None
    assert second["results"][0]["meetings"] == [hour(12)]
    assert "conflicts" not in second["results"][0]


def test_meetings_and_conflicts_are_in_the_time_zone_of_the_query(api_request: Any, book: Any, get_list: Any) -> None:
    book("one", hour(9))
    api_request("PUT", f"/users/{BEN}/overrides/2030-01-07", DAY_OFF)

    [item] = get_list(f"/bookings?attendees={ANN}&timezone=Europe/Berlin&conflicts=true")

    local = {"start": "2030-01-07T10:00:00+01:00", "end": "2030-01-07T11:00:00+01:00"}
    assert item["meetings"] == [local]
    assert item["conflicts"] == [{**local, "email": BEN, "because": "date"}]
    assert api_request("PUT", "/bookings/one", item).json() == api_request("GET", "/bookings/one").json()


def test_each_attendee_has_their_own_reason(api_request: Any, book: Any, reasons: Any) -> None:
    book("all", hour(9), ANN, BEN, RED)
    book("fine", hour(14), ANN)
    book("forced", hour(9), ANN, if_free=False)
    api_request(
        "PUT", f"/users/{BEN}/availability", {"intervals": [{"day": "friday", "start": "09:00", "end": "17:00"}]}
    )
    repair = {"start": "2030-01-07T09:30Z", "end": "2030-01-07T12:00Z"}
    api_request("PUT", f"/users/{RED}/calendars/repairs", {"kind": "busy", "intervals": [repair]})

    assert reasons() == {
        "all": [(ANN, "meeting"), (BEN, "week"), (RED, "calendar")],
        "forced": [(ANN, "meeting")],
        "fine": [],
    }
    assert reasons(f"attendees={RED}") == {"all": reasons()["all"]}


def test_only_upcoming_dates_in_the_window_are_conflicts(
    api_request: Any, book: Any, get_list: Any, time_machine: Any
) -> None:
    book("lesson", hour(9), **WEEKLY)
    api_request("POST", f"/users/{BEN}/overrides", {"from": "2030-01-01", "to": "2030-01-31", **DAY_OFF})
    time_machine.move_to("2030-01-08T00:00Z")

    for path in ("/bookings", f"/users/{BEN}/meetings"):
        [item] = get_list(f"{path}?conflicts=true&start=2030-01-07&end=2030-01-15")
        assert (len(item["meetings"]), [each["start"][:10] for each in item["conflicts"]]) == (2, ["2030-01-14"])


def test_list_of_a_user_has_only_their_own_conflicts(
    api_request: Any, book: Any, get_list: Any, create_event: Any
) -> None:
    book("one", hour(9))
    poll = create_event(**MONDAY)
    api_request("PUT", f"{poll.path}/people/Ben", {"email": BEN})
    api_request("PUT", f"{poll.path}/slot", hour(12), poll.key)
    api_request("PUT", f"/users/{BEN}/overrides/2030-01-07", DAY_OFF)

    own = get_list(f"/users/{BEN}/meetings?conflicts=true")

    assert [item["conflicts"] for item in own] == [
        [{**item["meetings"][0], "email": BEN, "because": "date"}] for item in own
    ]
    assert len(own) == 2
    assert [item["conflicts"] for item in get_list(f"/users/{ANN}/meetings?conflicts=true")] == [[]]
    assert "conflicts" not in get_list(f"/users/{BEN}/meetings")[0]


@pytest.mark.parametrize("path", ["overrides", "overrides/2030-01-07"])
def test_overrides_link_to_the_conflicts(api_request: Any, create_user: Any, client: APIClient, path: str) -> None:
    create_user("a+b@example.org")
    api_request("PUT", "/users/a+b@example.org/overrides/2030-01-07", DAY_OFF)
    link = "/users/a%2Bb@example.org/meetings?conflicts=true"

    assert f'href="{link}"' in client.get(f"/users/a+b@example.org/{path}", headers={"Accept": "text/html"}).text
    assert client.get(link, headers={"Accept": "text/html"}).status_code == 200


@pytest.mark.parametrize(
    ("timezone", "start", "end"),
    [
        ("Pacific/Kiritimati", "2030-01-07T00:00", "2030-01-07T01:00"),
        ("Pacific/Pago_Pago", "2030-01-07T23:00", "2030-01-08T00:00"),
    ],
)
def test_override_counts_on_the_local_date(
    api_request: Any, book: Any, reasons: Any, timezone: str, start: str, end: str
) -> None:
    api_request("PATCH", f"/users/{BEN}", {"timezone": timezone})
    book("one", {"start": start, "end": end}, timezone=timezone)
    api_request("PUT", f"/users/{BEN}/overrides/2030-01-07", DAY_OFF)

    assert reasons() == {"one": [(BEN, "date")]}


def test_outdated_copy_of_a_shifted_booking_is_no_conflict(api_request: Any, book: Any, reasons: Any) -> None:
    book("one", hour(9))
    api_request("PUT", f"/users/{BEN}/calendars/work", {"kind": "busy", "intervals": [hour(9)]})

    assert book("one", {"start": "2030-01-07T09:30Z", "end": "2030-01-07T10:30Z"}).status_code == 200

    assert reasons() == {"one": []}


def test_booking_that_lost_an_attendee_is_a_conflict_until_a_put_ends_that(
    api_request: Any, book: Any, get_list: Any, reasons: Any
) -> None:
    book("one", hour(9))
    assert api_request("DELETE", f"/users/{BEN}").status_code == 204

    [item] = get_list("/bookings?conflicts=true")

    assert item["conflicts"] == [LOST]
    assert get_list(f"/users/{ANN}/meetings?conflicts=true")[0]["conflicts"][0]["because"] == "deleted_attendee"
    assert call("list_conflicts").out.endswith("\tone\ta deleted attendee\n")
    assert BEN not in str(run(command("HGETALL", keys.event(derive_booking_event_id("one")))))
    assert api_request("PUT", "/bookings/one", item | {"needs_substitute": False}).status_code == 200
    assert reasons() == {"one": []}


def test_booking_has_lost_its_attendee_until_it_gets_more(book: Any, reasons: Any) -> None:
    book("one", hour(9))
    assert call("delete_user", BEN, "--yes").code == 0

    for slot, attendee in ((hour(9), ANN), (hour(10), ANN), (hour(10), RED)):
        assert book("one", slot, attendee, description="Bring a pen.").status_code == 200
        assert reasons() == {"one": [(None, "deleted_attendee")]}
    for attendees in ((ANN, RED), (ANN, RED), (ANN,)):
        book("one", hour(10), *attendees)
        assert reasons() == {"one": []}


def test_series_and_its_replaced_dates_have_still_lost_their_attendee(book: Any, reasons: Any) -> None:
    book("lesson", hour(9), **WEEKLY)
    assert call("delete_user", BEN, "--yes").code == 0

    assert book("one", hour(9), ANN, RED, booking="lesson", replaces="2030-01-07").status_code == 201

    assert book("two", hour(12), ANN, booking="lesson", replaces="2030-01-14").status_code == 201

    assert reasons() == {"one": [], "two": [(None, "deleted_attendee")], "lesson": [(None, "deleted_attendee")]}


def test_booking_has_still_lost_its_attendee_after_another_one_changes_their_email(book: Any, reasons: Any) -> None:
    book("one", hour(9))
    assert call("delete_user", BEN, "--yes").code == 0

    assert call("change_email", ANN, "ann@example.com").code == 0

    assert reasons() == {"one": [(None, "deleted_attendee")]}


def test_only_upcoming_dates_have_lost_their_attendee(book: Any, get_list: Any, time_machine: Any) -> None:
    book("lesson", hour(9), **WEEKLY)
    assert call("delete_user", BEN, "--yes").code == 0
    time_machine.move_to("2030-01-15T00:00Z")

    [item] = get_list("/bookings?conflicts=true&start=2030-01-07")

    assert [conflict["start"][:10] for conflict in item["conflicts"]] == ["2030-01-21"]


def test_booking_whose_attendee_was_only_deleted_from_the_users_has_lost_them(book: Any, reasons: Any) -> None:
    book("one", hour(9))
    run(command("DEL", keys.user(BEN)))  # as early releases did

    assert reasons() == {"one": [(None, "deleted_attendee")]}
    book("one", hour(9), ANN)
    assert reasons() == {"one": [(None, "deleted_attendee")]}


def test_booking_that_got_a_substitute_in_an_earlier_release_is_no_conflict(
    api_request: Any, book: Any, reasons: Any
) -> None:
    book("one", hour(9))
    api_request("DELETE", f"/users/{BEN}")
    book("one", hour(9), ANN, RED)

    store.update(  # 2.0 kept the count
        derive_booking_event_id("one"),
        lambda stored: stored.with_event(replace(stored.event, deleted_attendee_count=1)),
    )

    assert reasons() == {"one": []}


@pytest.mark.parametrize("seed", range(5))
def test_lists_agree_with_the_check_of_one_meeting(api_request: Any, book: Any, reasons: Any, seed: int) -> None:
    rng = random.Random(seed)

    def pick_slot() -> dict[str, str]:
        day, start = rng.randint(7, 9), rng.randint(6, 20)
        return {
            name: time.replace("01-07", f"01-{day:02}") for name, time in hour(start, start + rng.randint(1, 2)).items()
        }

    def push(name: str, slots: list[dict[str, str]]) -> None:
        for email in (ANN, BEN):
            body = {"kind": "busy", "intervals": rng.sample(slots, 3)}
            assert api_request("PUT", f"/users/{email}/calendars/{name}", body).status_code == 201

    slots = [pick_slot() for _ in range(12)]
    push("earlier", [pick_slot() for _ in range(6)])
    for number, slot in enumerate(slots):
        book(str(number), slot, *rng.sample([ANN, BEN, RED], rng.randint(1, 2)), if_free=False)
    push("copies", slots)
    push("later", [pick_slot() for _ in range(6)])
    api_request("PUT", f"/users/{RED}/overrides/2030-01-08", {"intervals": [{"start": "09:00", "end": "15:00"}]})

    listed = reasons()

    assert len(listed) == len(slots)
    for booking_id, conflicts in listed.items():
        booking = store.get(derive_booking_event_id(booking_id))
        expected = get_conflicts(booking, booking.participants, booking.event.meetings)
        assert {email for email, _ in conflicts} == expected.keys()


@pytest.mark.parametrize("path", ["/bookings", f"/users/{ANN}/meetings", "list_conflicts", f"list_meetings {ANN}"])
def test_requests_to_redis_do_not_grow_with_the_bookings(api_request: Any, book: Any, path: str) -> None:
    api_request("PUT", f"/users/{ANN}/calendars/work", {"kind": "busy", "intervals": [hour(22)]})
    counts = []
    for hours in (range(2), range(2, 20)):
        for start in hours:
            book(str(start), hour(start))
        before = count_round_trips()
        if path.startswith("/"):
            assert api_request("GET", f"{path}?conflicts=true").status_code == 200
        else:
            assert call(*path.split()).code == 0
        counts.append(count_round_trips() - before)

    assert counts[0] == counts[1]
