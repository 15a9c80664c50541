"""A date that was moved out of a series is a copy, which change_email and delete_user must find too."""

from datetime import date
from typing import Any

import pytest

from tests.access.contrib.lifecycle.team import BOB_NAME, ROBERT, Team
from tests.support.access import BOB
from tests.support.commands import call
from tests.support.crashes import Primaries
from user_service.access.services.tokens import verify_token
from user_service.contrib.events.identifiers import derive_event_id, generate_key
from user_service.contrib.events.permissions import Credentials
from user_service.contrib.events.services.occurrences import move_date

START = (date(2030, 1, 15) - date(1970, 1, 1)).days * 24 * 60
DECLINED_BY_BOB, ATTENDED_BY_BOB = date(2030, 1, 14), date(2030, 1, 21)


def move(team: Team, day: date) -> str:
    """Move a date of Ann's series, and return the path of the new meeting."""
    key = generate_key()
    move_date(team.by_ann.rpartition("/")[2], day, (START, START + 60), key, Credentials(caller=verify_token(team.ann)))
    return f"/events/{derive_event_id(key)}"


@pytest.mark.parametrize(("day", "has_left"), [(DECLINED_BY_BOB, False), (ATTENDED_BY_BOB, True)])
def test_deletion_leaves_nothing_in_a_moved_date(team: Team, primaries: Primaries, day: date, has_left: bool) -> None:
    if has_left:
        team.send("DELETE", f"{team.by_ann}/people/{BOB_NAME}", token=team.bob)
    moved = move(team, day)

    assert call("delete_user", BOB, "--yes").code == 0

    assert team.get(moved)["title"] == "Ann and Room"
    assert primaries.find(BOB) == primaries.find(BOB_NAME) == []


def test_moved_date_follows_a_new_email(team: Team) -> None:
    moved = move(team, ATTENDED_BY_BOB)
    busy = team.busy(BOB)

    assert call("change_email", BOB, ROBERT).code == 0

    assert BOB_NAME in team.names(moved)
    assert team.busy(ROBERT) == busy


def test_declining_a_series_under_a_new_email_declines_its_moved_date(team: Team, create_token: Any) -> None:
    moved = move(team, ATTENDED_BY_BOB)
    assert call("change_email", BOB, ROBERT).code == 0

    team.send("DELETE", f"{team.by_ann}/people/{BOB_NAME}", token=create_token(ROBERT))

    assert BOB_NAME not in team.names(moved)
