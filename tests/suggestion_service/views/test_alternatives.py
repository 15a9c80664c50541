"""Alternatives for a group that has no common time."""

from typing import Any

import pytest
from hypothesis import assume, given

from common.domain.group import Segment
from suggestion_service.domain.selection import best_partial_matches
from suggestion_service.models import Criteria
from tests.support.scheduling.queries import FUTURE_WEEK, SendQuery, summarize_alternatives
from tests.support.scheduling.selection import Situation, list_candidates, situations
from tests.support.system.commands import call
from tests.support.users.factories import StoreUser, email


@pytest.fixture
def three_attendees(store_user: StoreUser) -> list[str]:
    """Ann and Bob share an hour on Monday, Ann and Fay one on Tuesday."""
    return [
        store_user("ann", "monday 09-12", "tuesday 14-16"),
        store_user("bob", "monday 10-12"),
        store_user("fay", "tuesday 14-16", "friday 09-12"),
    ]


def test_an_empty_result_has_alternatives(three_attendees: list[str], suggest: SendQuery) -> None:
    result = suggest(*three_attendees, **FUTURE_WEEK)

    assert (result["suggestions"], result["empty_reason"]) == ([], "no_overlap")
    assert summarize_alternatives(result) == [
        ("monday 10:00-11:00", [email("fay")]),
        ("tuesday 14:00-15:00", [email("bob")]),
    ]
    assert result["alternatives"][0] == {
        "start": "2037-11-23T10:00:00+00:00",
        "end": "2037-11-23T11:00:00+00:00",
        "day": "monday",
        "available_count": 2,
        "available": [email("ann"), email("bob")],
        "missing": [email("fay")],
    }


def test_a_shorter_meeting_is_an_alternative(
    three_attendees: list[str], suggest: SendQuery, store_user: StoreUser
) -> None:
    ann, bob, _ = three_attendees
    dan = store_user("dan", "monday 11:30-15")

    assert summarize_alternatives(suggest(ann, bob, duration=180, **FUTURE_WEEK)) == [("monday 10:00-12:00", [])]
    assert summarize_alternatives(suggest(ann, bob, dan, **FUTURE_WEEK)) == [
        ("monday 10:00-11:00", [dan]),
        ("monday 11:30-12:00", []),
    ]


def test_no_second_request_is_sent_after_the_deadline(
    three_attendees: list[str], suggest: SendQuery, settings: Any
) -> None:
    settings.AVAILABILITY_SERVICE_SECONDS = 1e-6

    assert suggest(*three_attendees, **FUTURE_WEEK)["alternatives"] == []


def test_a_result_with_suggestions_has_no_alternatives(three_attendees: list[str], suggest: SendQuery) -> None:
    assert "alternatives" not in suggest(*three_attendees[:2], **FUTURE_WEEK)


def test_two_attendees_without_common_time_have_no_alternative(three_attendees: list[str], suggest: SendQuery) -> None:
    assert suggest(*three_attendees[1:], **FUTURE_WEEK)["alternatives"] == []


def test_an_alternative_without_names_has_counts(three_attendees: list[str], suggest: SendQuery) -> None:
    first, _ = suggest(*three_attendees, names="false", **FUTURE_WEEK)["alternatives"]

    assert first.keys() == {"start", "end", "day", "available_count"}


def test_the_command_prints_alternatives(three_attendees: list[str]) -> None:
    output = call("suggest", *three_attendees, "--start", "2037-11-23", "--end", "2037-11-30")

    assert output.err.splitlines()[-2:] == [
        "Without fay@example.org: Monday, 2037-11-23T10:00+00:00",
        "Without bob@example.org: Tuesday, 2037-11-24T14:00+00:00",
    ]


@given(situations())
def test_an_alternative_is_the_first_suggestion_without_those_who_are_missing(situation: Situation) -> None:
    segments, required, quorum = situation
    meetings = list_candidates(segments, required=required, quorum=quorum, duration=20, step=10)
    assume(meetings)

    chosen = best_partial_matches(meetings, Criteria(), required, limit=3)

    assert max((item.present & required).bit_count() for item in meetings) == (chosen[0].present & required).bit_count()
    for meeting in chosen:
        others = meeting.present & required
        enough = [segment for segment in segments if segment.present & others == others]
        assert list_candidates(enough, required=others, quorum=others.bit_count(), duration=20, step=10)[0] == meeting


def test_only_a_superset_of_the_missing_attendees_is_skipped() -> None:
    missing = (0b00011, 0b00110, 0b01011)
    meetings = [Segment(60 * hour, 60 * hour + 60, 0b11111 & ~absent) for hour, absent in enumerate(missing)]

    assert best_partial_matches(meetings, Criteria(), 0b11111, limit=3) == meetings[:2]


def test_an_alternative_has_at_least_half_of_the_attendees(store_user: StoreUser, suggest: SendQuery) -> None:
    trio = [store_user(name, "monday 09-10") for name in ("ann", "bob", "cyd")]
    pair = [store_user(name, "tuesday 09-10") for name in ("dee", "eve")]

    assert summarize_alternatives(suggest(*trio, *pair, **FUTURE_WEEK)) == [("monday 09:00-10:00", pair)]
    assert summarize_alternatives(suggest(*trio[:2], *pair, **FUTURE_WEEK)) == [
        ("monday 09:00-10:00", pair),
        ("tuesday 09:00-10:00", trio[:2]),
    ]


def test_one_shorter_meeting_is_the_last_of_three_alternatives(store_user: StoreUser, suggest: SendQuery) -> None:
    together = ("thursday 09-09:30", "friday 09-09:30")
    ann = store_user("ann", "monday 09-10", "tuesday 09-10", *together)
    bob = store_user("bob", "monday 09-10", "wednesday 09-10", *together)
    cyd = store_user("cyd", "tuesday 09-10", "wednesday 09-10", *together)

    assert summarize_alternatives(suggest(ann, bob, cyd, limit=5, **FUTURE_WEEK)) == [
        ("monday 09:00-10:00", [cyd]),
        ("tuesday 09:00-10:00", [bob]),
        ("thursday 09:00-09:30", []),
    ]


def test_an_alternative_may_end_after_the_default_window(three_attendees: list[str], suggest: SendQuery) -> None:
    result = suggest(*three_attendees, duration=120, start="2030-01-07T10:15Z")

    assert ("monday 10:00-12:00", [email("fay")]) in summarize_alternatives(result)
