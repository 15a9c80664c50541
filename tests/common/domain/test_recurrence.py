"""The dates and start times of a series."""

from datetime import date
from zoneinfo import ZoneInfo

import pytest

from common.domain.recurrence import (
    FORTNIGHTLY,
    MONTHLY,
    WEEKLY,
    iter_series_dates,
    iter_series_starts,
    weekday_ordinal,
)
from common.domain.timezones import format_rfc3339
from common.domain.window import parse_date_or_datetime, to_minute

BERLIN = ZoneInfo("Europe/Berlin")


def get_weekly_starts(first: str, last: date) -> list[str]:
    first_start = to_minute(parse_date_or_datetime(first), BERLIN, round_up=False)
    return [format_rfc3339(start, BERLIN) for start in iter_series_starts(first_start, last, WEEKLY, BERLIN)]


@pytest.mark.parametrize(
    ("day", "ordinal"), [(1, 1), (6, 1), (7, 1), (8, 2), (14, 2), (15, 3), (21, 3), (22, 4), (28, 4), (29, 5), (31, 5)]
)
def test_weekday_ordinal_changes_after_every_seventh_day(day: int, ordinal: int) -> None:
    assert weekday_ordinal(date(2030, 1, day)) == ordinal


def test_monthly_series_on_the_7th_repeats_on_the_first_such_weekday() -> None:
    dates = list(iter_series_dates(date(2030, 1, 7), date(2030, 4, 30), MONTHLY))

    assert dates == [date(2030, 1, 7), date(2030, 2, 4), date(2030, 3, 4), date(2030, 4, 1)]


@pytest.mark.parametrize(
    ("frequency", "last_day", "days"),
    [
        (WEEKLY, 7, [7]),
        (WEEKLY, 20, [7, 14]),
        (WEEKLY, 21, [7, 14, 21]),
        (FORTNIGHTLY, 20, [7]),
        (FORTNIGHTLY, 21, [7, 21]),
    ],
)
def test_series_includes_its_last_date(frequency: str, last_day: int, days: list[int]) -> None:
    assert [day.day for day in iter_series_dates(date(2030, 1, 7), date(2030, 1, last_day), frequency)] == days


@pytest.mark.parametrize(
    ("time", "is_skipped"), [("01:59", False), ("02:00", True), ("02:30", True), ("02:59", True), ("03:00", False)]
)
def test_time_that_a_dst_change_skips_is_left_out(time: str, is_skipped: bool) -> None:
    starts = get_weekly_starts(f"2030-03-24T{time}+01:00", date(2030, 4, 7))

    days = ["03-24", "04-07"] if is_skipped else ["03-24", "03-31", "04-07"]
    assert [start[:16] for start in starts] == [f"2030-{day}T{time}" for day in days]


def test_time_that_a_dst_change_repeats_means_its_first_occurrence() -> None:
    starts = get_weekly_starts("2030-10-20T02:30+02:00", date(2030, 10, 27))

    assert starts == ["2030-10-20T02:30:00+02:00", "2030-10-27T02:30:00+02:00"]


def test_series_can_start_at_the_second_occurrence_of_a_repeated_time() -> None:
    starts = get_weekly_starts("2030-10-27T02:30+01:00", date(2030, 11, 3))

    assert starts == ["2030-10-27T02:30:00+01:00", "2030-11-03T02:30:00+01:00"]
