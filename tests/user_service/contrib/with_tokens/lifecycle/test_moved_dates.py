"""A series with a moved date, after change_email and delete_user."""

from datetime import date

import pytest

from tests.support.access.tokens import BOB
from tests.support.store.crashes import Primaries
from tests.support.system.commands import call
from tests.user_service.contrib.with_tokens.lifecycle.team import BOB_NAME, ROBERT, Team
from user_service.access.services.tokens import verify_token
from user_service.contrib.meetings.permissions import Credentials
from user_service.contrib.meetings.services.moved_dates import move_date

START = (date(2030, 1, 15) - date(1970, 1, 1)).days * 24 * 60
DECLINED_BY_BOB, ATTENDED_BY_BOB = date(2030, 1, 14), date(2030, 1, 21)


def move(team: Team, day: date) -> None:
    """Move a date of Ann's series."""
    move_date(team.by_ann.rpartition("/")[2], day, (START, START + 60), Credentials(caller=verify_token(team.ann)))


@pytest.mark.parametrize(("day", "has_left"), [(DECLINED_BY_BOB, False), (ATTENDED_BY_BOB, True)])
def test_deletion_leaves_nothing_in_a_moved_date(team: Team, primaries: Primaries, day: date, has_left: bool) -> None:
    if has_left:
        team.send("DELETE", f"{team.by_ann}/people/{BOB_NAME}", token=team.bob)
    move(team, day)

    assert call("delete_user", BOB, "--yes").code == 0

    assert len(team.get(team.by_ann)["moved"]) == 1
    assert primaries.find(BOB) == primaries.find(BOB_NAME) == []


def test_moved_date_follows_a_new_email(team: Team) -> None:
    move(team, ATTENDED_BY_BOB)
    busy = team.busy(BOB)

    assert call("change_email", BOB, ROBERT).code == 0

    assert team.busy(ROBERT) == busy
