"""A shift that crosses midnight ends on the next day, unless it may be a slip."""

import pytest

from tests.support.users.imports import ALWAYS_WORKS, get_week, import_table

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
        ("Mon / 20:00-08:30", "mon 20:00-24:00; tue 00:00-08:30"),
        ("Day,From,To / Mon,5:00 PM,5:30 AM", "mon 17:00-24:00; tue 00:00-05:30"),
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
        *("12:30-01:00", "9pm-10am", "16:45-05:15", "20:00-08:45"),
    ],
)
def test_possible_slip_is_no_night(client, hours):
    import_table(f"Intervals / Mon {hours}", code=1)

    assert get_week(client) is None


@pytest.mark.parametrize("cell", ["20:00-09:00", "9pm-10am", "16:00-08:00", '"9-12, 19:00-08:00"'])
def test_longer_night_is_offered_no_replacement_because_that_cannot_name_the_next_day(client, cell):
    message = import_table(f"Mon,Tue / {cell},off", code=1)

    assert "--replace" not in message
    assert ALWAYS_WORKS in message
    assert get_week(client) is None


@pytest.mark.parametrize("table", ["Mon / 09:00-05:00", "Mon / 12:30-01:00", "Availability / Mon 20:00-09:00"])
def test_slip_or_whole_week_is_offered_a_replacement(table):
    assert "--replace" in import_table(table, code=1)
