"""POST /availability/segments: common time in a compact format."""

from typing import Any

import pytest
from rest_framework.test import APIClient

from tests.support.api.problems import get_field_errors
from tests.support.pages.parsing import BROWSER
from tests.support.scheduling.queries import WEEK
from tests.support.scheduling.reference_model import minute
from tests.support.system.servers import Service
from tests.support.users.factories import StoreUser

PATH = "/availability/segments"
SEVEN = minute("2026-11-23T07:00Z")


@pytest.fixture
def group(store_user: StoreUser) -> list[str]:
    """Store Ann, who is free from 9 to 12 UTC, and Bob, who is free from 7 to 10 UTC."""
    return [store_user("ann", "monday 09-12"), store_user("bob", "monday 08-11", timezone="Europe/Berlin")]


def segments(result: Any) -> list[tuple[int, int, set[str]]]:
    """Return for each segment its start and end in minutes since SEVEN, and who is available."""
    attendees = result["people"]
    return [
        (start - SEVEN, end - SEVEN, {attendees[-1 - bit] for bit in range(len(attendees)) if int(who, 16) >> bit & 1})
        for start, end, who in result["segments"]
    ]


def test_times_are_minutes_and_attendees_are_bits(group: list[str], client: APIClient) -> None:
    ann, bob = group

    result = client.post(PATH, {"attendees": group, "min_attendees": 1, **WEEK}, format="json").json()

    assert result.keys() == {"people", "segments", "window", "empty_reason", "calendars", "names"}
    assert result["empty_reason"] is None
    assert segments(result) == [(0, 120, {bob}), (120, 180, {ann, bob}), (180, 300, {ann})]


def test_blockers_are_bits_too(group: list[str], store_user: StoreUser, client: APIClient) -> None:
    idle = store_user("idle")

    result = client.post(PATH, {"attendees": [*group, idle], **WEEK}, format="json").json()

    assert result["segments"] == []
    assert result["empty_reason"]["code"] == "no_availability"
    assert int(result["empty_reason"]["blockers"], 16) == 1 << 2 - result["people"].index(idle)


def test_page_with_a_response_still_has_the_request_form(group: list[str], client: APIClient) -> None:
    page = client.post(PATH, {"attendees": group, **WEEK}, format="json", headers={"Accept": BROWSER})

    assert page.status_code == 200
    form = page.text.partition("<form")[2]
    assert all(f'name="{name}"' in form for name in ("attendees", "run_over"))
    assert 'name="segments"' not in form


def test_names_is_an_unknown_field(users: Service, client: APIClient) -> None:
    response = client.post(PATH, {"attendees": ["a@b.cd"], "names": False}, format="json")

    assert get_field_errors(response) == [("names", "unknown")]


def test_get_is_not_allowed(client: APIClient) -> None:
    response = client.get(f"{PATH}?attendees=a@b.cd")

    assert (response.status_code, response["Allow"]) == (405, "POST, OPTIONS")


@pytest.mark.parametrize(("end", "is_found"), [("08:59", False), ("09:00", False), ("09:01", True)])
def test_common_time_may_run_over_only_if_it_starts_before_the_end(
    end: str, is_found: bool, group: list[str], client: APIClient
) -> None:
    body = {"attendees": group, "start": "2026-11-23T07:00Z", "end": f"2026-11-23T{end}Z", "run_over": 90}

    result = client.post(PATH, body, format="json").json()

    assert segments(result) == ([(120, 180, set(group))] if is_found else [])
    assert (result["empty_reason"] is None) == is_found
