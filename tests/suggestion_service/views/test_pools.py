"""Meetings with some attendees of each pool, compared with a search of every choice of attendees."""

from itertools import combinations, product
from typing import Any

import pytest
import requests
from hypothesis import given
from hypothesis import strategies as st
from rest_framework.test import APIClient

from availability_service.domain import filter_by_quorum
from common.domain.group import Quorum, Segment
from common.domain.intervals import clip, widen
from common.domain.timezones import get_timezone
from common.domain.window import Window
from suggestion_service.domain.selection import find_candidates
from suggestion_service.models import Criteria
from tests.support.system.commands import call
from tests.support.system.servers import Service
from tests.support.users.factories import StoreUser, email

MONDAY = {"start": "2037-11-23", "end": "2037-11-24", "timezone": "UTC"}


@pytest.fixture
def send_query(client: APIClient, availability: Service, store_user: StoreUser) -> Any:
    """Two engineers, two recruiters and two rooms, and a function that requests one of each pool."""
    for name, hours in {"eve": "09-12", "eli": "10-14", "rob": "08-10", "ray": "11-13", "red": "11-12"}.items():
        store_user(name, f"monday {hours}")
    store_user("blue", "tuesday 09-12")

    def send_query(*pools: dict[str, Any], status: int = 200, **params: Any) -> Any:
        body = {"attendees": [email("eve")], "pools": pools, **MONDAY, **params}
        body = {name: value for name, value in body.items() if value is not None}
        response = client.post("/suggestions", body, format="json")
        assert response.status_code == status, response.content
        return response.json()

    return send_query


def pool(*names: str, **fields: Any) -> dict[str, Any]:
    return {"attendees": sorted(map(email, names)), **fields}


def test_one_of_each_pool_is_enough(send_query: Any) -> None:
    actual = send_query(pool("rob", "ray"), pool("red", "blue"))

    assert [(item["start"][11:16], item["available"]) for item in actual["suggestions"]] == [
        ("11:00", [email(name) for name in ("eve", "ray", "red")])
    ]
    assert actual["pools"] == [pool("rob", "ray", min_attendees=1), pool("red", "blue", min_attendees=1)]


def test_members_of_a_pool_that_lacks_its_quorum_are_blockers(send_query: Any) -> None:
    assert send_query(pool("rob", "ray"), pool("blue"))["because"] == {email("blue"): "week"}
    assert send_query(pool("rob", "red", min_attendees=2))["blockers"] == [email("red")]


def test_blockers_include_a_pool_that_would_still_prevent_the_meeting(send_query: Any) -> None:
    actual = send_query(pool("blue"), attendees=[email("rob"), email("ray")])

    assert (actual["empty_reason"], actual["blockers"]) == ("no_overlap", [email("blue"), email("ray")])


def test_an_attendee_cannot_fill_two_roles(send_query: Any) -> None:
    [error] = send_query(pool("eve", "rob"), status=400)["errors"]

    assert (error["field"], error["message"]) == (
        "pools",
        "A pool member cannot be listed anywhere else: eve@example.org.",
    )


def test_pools_need_enough_attendees(send_query: Any) -> None:
    assert send_query(pool("rob", min_attendees=2), status=400)["errors"][0]["field"] == "pools[0].min_attendees"


def test_same_room_serves_all_dates_of_a_series(send_query: Any, users: Service, store_user: StoreUser) -> None:
    for name in ("big", "old"):
        store_user(name, "monday 09-12")
    for name, day in {"red": "2037-11-30", "big": "2037-12-07", "old": "2037-12-14"}.items():
        requests.put(f"{users.url}/users/{email(name)}/overrides/{day}", json={"intervals": []}, timeout=30)
    series = {"repeat": "weekly", "end": "2037-12-12", "step": 60, "align": 60}

    [actual] = send_query(pool("red", "big", "old"), **series)["suggestions"]
    [both] = send_query(pool("red", "big", "old", min_attendees=2), **series)["suggestions"]

    assert (actual["available"], actual["skipped"], actual["until"]) == ([email("eve"), email("old")], [], "2037-12-07")
    rooms = {*both["available"]} - {email("eve")}
    assert rooms in ({email("big"), email("old")}, {email("red"), email("old")})
    assert len(both["skipped"]) == 1
    assert actual["absences"] == {
        email("big"): ["2037-12-07"],
        email("red"): ["2037-11-23", "2037-11-30", "2037-12-07"],
    }


@pytest.fixture
def five_and_rooms(store_user: StoreUser, users: Service, availability: Service) -> dict[str, Any]:
    """Return a query for twelve Mondays. A room is always free at 19:00, but at 18:00 it is taken once."""
    rooms = [store_user("hall", "monday 18-20"), store_user("shed")]
    late = {"intervals": [{"start": "19:00", "end": "20:00"}]}
    requests.put(f"{users.url}/users/{rooms[0]}/overrides/2030-01-14", json=late, timeout=30).raise_for_status()
    people = [store_user(f"p{number}", "monday 18-20") for number in range(5)]
    window = {"start": "2030-01-07", "end": "2030-04-01"}
    return {"attendees": people, "pools": [{"attendees": rooms}], "repeat": "weekly", "align": 60, **window}


@pytest.mark.parametrize("hours", [(), ("monday 03-04",)], ids=["never free", "only free alone"])
def test_someone_who_can_never_come_does_not_change_the_best_series(client, five_and_rooms, store_user, hours):
    five_and_rooms["pools"][0]["attendees"].append(store_user("booth", "monday 03-04"))
    six = five_and_rooms | {"attendees": [*five_and_rooms["attendees"], store_user("fay", *hours)]}

    for query in (five_and_rooms, six):
        [best] = client.post("/suggestions", query, format="json").json()["suggestions"]
        assert (best["start"], best["meetings_count"]) == ("2030-01-07T19:00:00+00:00", 12)


def test_command_names_who_is_free_in_the_pools(five_and_rooms):
    options = ["--pool", email("hall"), email("shed"), "--start", "2030-01-07"]

    output = call("suggest", *five_and_rooms["attendees"], *options)

    assert [line.split("\t")[-1] for line in output.out.splitlines()] == ["from the pools", email("hall")]


def test_command_does_not_report_unused_pool_members_as_absent(five_and_rooms):
    options = ["--repeat", "weekly", "--start", "2030-01-07", "--end", "2030-04-01"]

    output = call("suggest", *five_and_rooms["attendees"], "--pool", email("hall"), email("shed"), *options)

    assert output.out.splitlines()[1:] == ["  Everyone can come each time.", f"  From the pools: {email('hall')}"]


def test_command_does_not_say_everyone_if_an_optional_attendee_is_absent(five_and_rooms):
    options = ["--repeat", "weekly", "--start", "2030-01-07", "--end", "2030-04-01"]

    output = call("suggest", *five_and_rooms["attendees"], "--optional-attendees", email("shed"), *options)

    assert output.out.splitlines()[1:] == [
        "  Everyone who must come is free each time.",
        f"  {email('shed')} can never come.",
    ]


def test_pools_alone_are_a_group(send_query: Any) -> None:
    """Two of three attendees, and a room."""
    actual = send_query(pool("eve", "eli", "rob", min_attendees=2), pool("red"), attendees=None)

    assert [item["start"][11:16] for item in actual["suggestions"]] == ["11:00"]


@st.composite
def situations(draw: st.DrawFn) -> tuple[list[int], list[Quorum]]:
    """Draw who of six attendees is free in each of up to 12 minutes, and up to three pools of them."""
    free = draw(st.lists(st.integers(0, 63), min_size=1, max_size=12))
    pool_numbers = [1, *draw(st.lists(st.integers(0, 3), min_size=5, max_size=5))]  # 0: in no pool
    members = [
        sum(1 << at for at, pool_number in enumerate(pool_numbers) if pool_number == number) for number in (1, 2, 3)
    ]
    return free, [Quorum(group, draw(st.integers(1, group.bit_count()))) for group in members if group]


def is_possible(free: list[int], quorums: list[Quorum]) -> bool:
    """Try every choice of attendees: each must be free in every minute."""
    choices = [
        [
            set(chosen)
            for chosen in combinations([at for at in range(6) if quorum.members >> at & 1], quorum.min_present)
        ]
        for quorum in quorums
    ]
    return any(
        all(present >> at & 1 for present in free for at in set().union(*chosen)) for chosen in product(*choices)
    )


@given(situations(), st.integers(1, 4))
def test_meetings_match_a_search_of_every_choice_of_attendees(
    situation: tuple[list[int], list[Quorum]], duration: int
) -> None:
    free, quorums = situation
    common, _ = filter_by_quorum([Segment(at, at + 1, present) for at, present in enumerate(free)], quorums)

    actual = find_candidates(common, Criteria(duration, step=1), Window(0, 12, get_timezone("UTC")), quorums)

    starts = range(len(free) - duration + 1)
    assert [item.start for item in actual] == [at for at in starts if is_possible(free[at : at + duration], quorums)]


@given(st.lists(st.tuples(st.integers(0, 50), st.integers(1, 20)), max_size=4), st.integers(0, 9), st.integers(0, 70))
def test_buffer_separates_a_meeting_from_all_other_meetings(
    others: list[tuple[int, int]], buffer: int, start: int
) -> None:
    end = start + 5
    busy = [(since, since + length) for since, length in others]

    is_free = not clip(widen(busy, buffer), start, end)

    assert is_free == all(end + buffer <= since or until + buffer <= start for since, until in busy)
