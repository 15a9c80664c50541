"""A heat map shows past hours, but does not recommend them."""

import re
from datetime import datetime

import pytest
import time_machine


@pytest.mark.parametrize(
    ("now", "expected"),
    [
        ("2030-01-07T09:22Z", ["Tue 8 Jan 09:00 to 10:00: 1 of 2 free"]),
        ("2030-01-08T09:22Z", []),
        ("2030-01-09T00:00Z", []),
    ],
)
def test_best_hours_are_not_past(client, store_user, now, expected):
    attendees = [store_user("ann", "monday 09-10", "tuesday 09-10"), store_user("bob", "monday 09-10")]

    with time_machine.travel(datetime.fromisoformat(now), tick=False):
        page = client.get("/heatmap", {"attendees": attendees, "start": "2030-01-07", "end": "2030-01-09"}).text

    assert re.findall(r"<li>(.*?)</li>", page.partition("Best hours")[2]) == expected
    assert 'aria-label="Mon 7 Jan 09:00 to 10:00: 2 of 2 free"' in page
