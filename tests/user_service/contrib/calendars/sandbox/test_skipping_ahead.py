"""Yearly and monthly rules skip the occurrences before the window, and still match dateutil's plain expansion."""

import time
from datetime import datetime, timedelta

import pytest
from dateutil.rrule import rrulestr
from hypothesis import given
from hypothesis import strategies as st

from tests.support.calendars.calendar_files import calendar, event, read_busy
from user_service.contrib.calendars.sandbox.rrules import parse_rrule

# Every combination with a day part has occurrences: dateutil would search an empty rule until the year 9999.
DAY_PARTS = [
    "",
    ";BYMONTHDAY=1,15",
    ";BYMONTHDAY=-1",
    ";BYDAY=TU",
    ";BYDAY=2MO,-1FR",
    ";BYDAY=MO,TU,WE,TH,FR;BYSETPOS=1,-1",
    ";BYDAY=SA,SU;BYSETPOS=3",
    ";BYDAY=FR;BYMONTHDAY=13",
]
YEARLY_PARTS = [";BYYEARDAY=1,100,-1", ";BYWEEKNO=1,53;BYDAY=MO,SU", ";BYWEEKNO=-1;BYDAY=TH"]


@st.composite
def series(draw: st.DrawFn) -> tuple[str, datetime]:
    """Draw a rule and its start, which is often at the end of a month or on 29 February."""
    any_start = st.datetimes(datetime(1990, 1, 1), datetime(2031, 1, 1))  # noqa: DTZ001
    special = st.sampled_from(["2000-02-29 09:30", "2011-01-31 23:45", "2015-12-31 00:00"]).map(datetime.fromisoformat)
    start = draw(any_start | special).replace(microsecond=0)
    frequency = draw(st.sampled_from(["YEARLY", "MONTHLY"]))
    parts = draw(st.sampled_from(DAY_PARTS + (YEARLY_PARTS if frequency == "YEARLY" else [])))
    needs_month = frequency == "YEARLY" and parts.startswith(";BYMONTHDAY")  # dateutil would take every month
    if needs_month or (parts not in YEARLY_PARTS and draw(st.booleans())):
        parts += f";BYMONTH={start.month},{draw(st.integers(1, 12))}"
    parts += draw(st.sampled_from(["", "", ";BYHOUR=0,23", ";COUNT=40", ";WKST=SU"]))
    return f"FREQ={frequency};INTERVAL={draw(st.sampled_from([1, 1, 2, 3, 5, 18]))}{parts}", start


@pytest.mark.long
@given(series(), st.datetimes(datetime(2026, 1, 1), datetime(2032, 1, 1)))  # noqa: DTZ001
def test_occurrences_match_the_plain_expansion(rule_and_start: tuple[str, datetime], earliest: datetime) -> None:
    text, start = rule_and_start
    until = earliest + timedelta(days=800)
    rule, _ = parse_rrule(text, datetime.fromisoformat, is_all_day=False)

    expected = rrulestr(text, dtstart=start).between(earliest, until, inc=True)

    assert list(rule.expand(start, until, earliest)) == expected


@pytest.mark.parametrize("frequency", ["YEARLY;BYYEARDAY=1", "MONTHLY;BYMONTHDAY=1", "WEEKLY;BYDAY=TU", "DAILY"])
def test_first_day_keeps_occurrences_before_the_time_of_the_start(frequency: str) -> None:
    start, earliest, until = map(datetime.fromisoformat, ("2000-02-29 09:30", "2030-01-01 00:00", "2030-01-02 00:00"))
    rule, _ = parse_rrule(f"FREQ={frequency};BYHOUR=0,23;WKST=TU", datetime.fromisoformat, is_all_day=False)

    occurrences = list(map(str, rule.expand(start, until, earliest)))

    assert occurrences == ["2030-01-01 00:30:00", "2030-01-01 23:30:00"]


@pytest.mark.parametrize(("rule", "count"), [("YEARLY", 1), ("MONTHLY", 13)])
def test_series_since_1604_cost_no_more_than_recent_ones(rule: str, count: int) -> None:
    """Apple Contacts uses that year for birthdays without one."""

    def measure(year: int) -> float:
        lines = f"DTSTART;VALUE=DATE:{year}0315", f"RRULE:FREQ={rule}"
        content = calendar(*(event(*lines, uid=str(number)) for number in range(100)))
        started = time.process_time()
        busy, unread = read_busy(content, home="UTC")
        assert (len(busy), unread) == (count, 0)
        assert "2027-03-15 00:00/2027-03-16 00:00" in busy
        return time.process_time() - started

    assert measure(1604) < 5 * measure(2025)
