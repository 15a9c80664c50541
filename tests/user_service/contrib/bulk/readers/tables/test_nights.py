"""A shift that crosses midnight ends on the next day, unless it may be a slip."""

import pytest

from tests.support.users.imports import get_week, import_table

NIGHT = "mon 22:00-24:00; tue 00:00-06:00"


@pytest.mark.parametrize(
    ("table", "expected"),
    [
        ("Day,From,To / Mon,10:00 PM,6:00 AM", NIGHT),
        ("Day,From,To / Mon,22:00,6:00 / Tue,off,", NIGHT),
        ("Mon,Tue,Wed / 22:00-06:00,off,9-12", f"{NIGHT}; wed 09:00-12:00"),
        ("Hours / Sun-Mon 22-6", f"mon 00:00-06:00; {NIGHT}; sun 22:00-24:00"),
        ("Hours / Mon-Tue 22-6; Tue 9-23", "mon 22:00-24:00; tue 00:00-06:00; tue 09:00-23:00"),
        ("Hours / Mon 6pm-6am", "mon 18:00-24:00; tue 00:00-06:00"),
    ],
)
def test_night_is_read(client, table, expected):
    import_table(table)

    assert get_week(client) == expected


@pytest.mark.parametrize(
    "hours",
    [
        *("09:00-05:00", "17:00-09:00", "13:00-05:00", "6pm-9am", "9pm-5pm", "22:00-30:00", "25:00-06:00"),
        *("22:00-06:10", "22:00-05:75", "10pm-6am; Wed 7-9", "22-6; Mon 22-7"),
    ],
)
def test_possible_slip_is_no_night(client, hours):
    import_table(f"Intervals / Mon {hours}", code=1)

    assert get_week(client) is None
