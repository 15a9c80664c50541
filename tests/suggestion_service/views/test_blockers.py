"""Without the blockers, the requested meeting is possible."""

import pytest

from tests.support.scheduling.queries import FUTURE_DAY, FUTURE_MONDAY, SendQuery, put_resource
from tests.support.system.servers import Service
from tests.support.users.factories import StoreUser


@pytest.fixture
def trio(store_user: StoreUser) -> list[str]:
    """Ann shares 15 minutes with Cyd, and two hours with Bob."""
    return [store_user("ann", "monday 09-12"), store_user("bob", "monday 10-12"), store_user("cyd", "monday 08-09:15")]


@pytest.mark.parametrize(("duration", "blocker"), [(15, "bob@example.org"), (45, "cyd@example.org")])
def test_blockers_depend_on_the_duration(trio: list[str], suggest: SendQuery, duration: int, blocker: str) -> None:
    result = suggest(*trio, duration=duration, **FUTURE_DAY)

    assert (result["empty_reason"], result["blockers"]) == ("no_overlap", [blocker])
    assert result["alternatives"][0]["missing"] == [blocker]
    assert suggest(*set(trio) - {blocker}, duration=duration, **FUTURE_DAY)["suggestions"]


def test_everyone_blocks_a_meeting_that_nobody_has_time_for(trio: list[str], suggest: SendQuery) -> None:
    assert suggest(*trio, duration=180, **FUTURE_DAY)["blockers"] == trio[1:]
    assert suggest(*trio, duration=181, **FUTURE_DAY)["blockers"] == trio
    assert (
        suggest(*trio, duration=1440, start=f"{FUTURE_MONDAY}T08:00Z", end=f"{FUTURE_MONDAY}T12:00Z")["blockers"]
        == trio
    )


def test_blockers_depend_on_the_alignment(trio: list[str], store_user: StoreUser, suggest: SendQuery) -> None:
    ann, bob, _ = trio
    dee = store_user("dee", "monday 09:15-10")

    assert suggest(ann, bob, dee, duration=30, **FUTURE_DAY)["blockers"] == [bob]
    assert suggest(ann, bob, dee, duration=30, align=60, **FUTURE_DAY)["blockers"] == [dee]


def test_meeting_without_the_blockers_may_end_after_the_default_window(trio: list[str], suggest: SendQuery) -> None:
    assert suggest(*trio, duration=120, start="2037-11-16T10:15Z")["blockers"] == trio[2:]


def test_blockers_of_a_series_depend_on_the_duration(trio: list[str], suggest: SendQuery) -> None:
    assert suggest(*trio, duration=45, repeat="weekly", min_attendees=3, start=FUTURE_MONDAY)["blockers"] == trio[2:]


def test_reason_is_about_the_whole_meeting(users: Service, store_user: StoreUser, suggest: SendQuery) -> None:
    ann, bob = store_user("ann", "monday 09-10"), store_user("bob", "monday 09-09:15")
    put_resource(users, bob, f"overrides/{FUTURE_MONDAY}", {"intervals": [{"start": "14:00", "end": "14:30"}]})

    assert suggest(ann, bob, duration=15, **FUTURE_DAY)["because"] == {bob: "date"}
    assert suggest(ann, bob, duration=60, **FUTURE_DAY)["because"] == {bob: "week"}


def test_attendee_without_free_time_does_not_hide_the_other_blockers(
    trio: list[str], store_user: StoreUser, suggest: SendQuery
) -> None:
    ann, bob, cyd = trio
    dee = store_user("dee", "tuesday 09-12")

    result = suggest(*trio, dee, duration=45, **FUTURE_DAY)

    assert (result["empty_reason"], result["blockers"]) == ("no_availability", [cyd, dee])
    assert suggest(ann, bob, dee, duration=45, **FUTURE_DAY)["blockers"] == [dee]


def test_reason_of_an_attendee_without_free_time_is_about_the_whole_window(
    users: Service, store_user: StoreUser, suggest: SendQuery
) -> None:
    ann, bob = store_user("ann", "monday 09-10"), store_user("bob", "monday 14-15")
    put_resource(users, bob, f"overrides/{FUTURE_MONDAY}", {"intervals": []})

    assert suggest(ann, bob, **FUTURE_DAY)["because"] == {bob: "date"}
