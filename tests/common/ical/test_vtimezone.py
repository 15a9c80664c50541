"""The VTIMEZONE of calendar files, parsed by a library that does not use the tz database."""

from datetime import datetime
from zoneinfo import ZoneInfo

import pytest
from hypothesis import assume, given
from hypothesis import strategies as st

from common.domain import timezones
from common.domain.timezones import get_timezone
from common.ical import files as ical
from common.ical.vtimezone import build_vtimezones
from tests.support.calendars import ical_parsers
from tests.support.scheduling.reference_model import DAY, dst_transitions, minute


def vtimezone_text(tz: ZoneInfo, start: int, end: int) -> str:
    text: bytes = ical.build_calendar(*build_vtimezones(tz, start, end)).to_ical()
    return text.decode()


def test_transition_is_written_in_the_local_time_before_it():
    text = vtimezone_text(get_timezone("Europe/Berlin"), minute("2026-01-01T00:00Z"), minute("2027-01-01T00:00Z"))

    summer, *_, winter = (text.partition(f"BEGIN:{part}")[2] for part in ("DAYLIGHT", "STANDARD"))
    assert "DTSTART:20250330T020000\r\n" in summer
    assert "DTSTART:20251026T030000\r\n" in winter


@given(dst_transitions(), st.integers(1, 40))
def test_offsets_are_right_around_every_transition(change, days):
    tz, at = change
    assume(tz.key != timezones.DEFAULT_TIMEZONE)  # it needs no VTIMEZONE
    start, end = at - days * DAY, at + days * DAY
    parsed = ical_parsers.parse_timezone(vtimezone_text(tz, start, end), tz.key)

    for instant in (start, at - 120, at - 1, at, at + 1, at + 29, at + 30, at + 59, at + 60, at + 120, end - 1):
        local_time = datetime.fromtimestamp(instant * 60, tz)
        assert local_time.replace(tzinfo=parsed).utcoffset() == local_time.utcoffset(), local_time


@pytest.mark.parametrize("name", ["Etc/UTC", "Asia/Kathmandu", "Etc/GMT+12"])
def test_zone_without_transitions_has_one_standard_observance(name):
    text = vtimezone_text(get_timezone(name), minute("2024-01-01T00:00Z"), minute("2100-01-01T00:00Z"))

    assert text.count("BEGIN:STANDARD") == 1
    assert "BEGIN:DAYLIGHT" not in text


@pytest.mark.parametrize(
    ("name", "summer", "winter"),
    [
        ("Europe/Berlin", "BYDAY=-1SU;BYMONTH=3", "BYDAY=-1SU;BYMONTH=10"),
        ("Europe/Dublin", "BYDAY=-1SU;BYMONTH=3", "BYDAY=-1SU;BYMONTH=10"),
        ("America/New_York", "BYDAY=2SU;BYMONTH=3", "BYDAY=1SU;BYMONTH=11"),
        ("Australia/Sydney", "BYDAY=1SU;BYMONTH=10", "BYDAY=1SU;BYMONTH=4"),
    ],
)
@pytest.mark.parametrize("start", ["2026-01-15T00:00Z", "2026-07-15T00:00Z"])
def test_outlook_finds_one_yearly_rule_for_each_change(name, summer, winter, start):
    text = vtimezone_text(get_timezone(name), minute(start), minute(start) + 7 * DAY)

    for part, rule in (("DAYLIGHT", summer), ("STANDARD", winter)):
        assert text.count(f"BEGIN:{part}") == 1
        lines = text.partition(f"BEGIN:{part}")[2].partition(f"END:{part}")[0]
        match = next(line for line in lines.splitlines() if line.startswith("RRULE:"))
        assert sorted(match.removeprefix("RRULE:").split(";")) == sorted(f"FREQ=YEARLY;{rule}".split(";"))


@pytest.mark.parametrize(
    "name",
    [
        "Asia/Jerusalem",
        "Asia/Gaza",
        "America/Santiago",
        "Africa/Cairo",
        "Africa/Casablanca",
        "America/Nuuk",
        "Europe/Berlin",
    ],
)
@pytest.mark.parametrize("start", ["2026-01-27T00:00Z", "2026-06-15T00:00Z", "2026-09-15T00:00Z"])
def test_vtimezone_of_a_series_has_a_yearly_rule_that_is_right_for_its_time(name, start):
    text = vtimezone_text(get_timezone(name), minute(start), minute(start) + 120 * DAY)

    assert "RDATE" not in text
    for part in ("DAYLIGHT", "STANDARD"):
        assert text.count(f"BEGIN:{part}") == 1
        assert "RRULE:FREQ=YEARLY" in text.partition(f"BEGIN:{part}")[2].partition(f"END:{part}")[0]


def test_dates_without_a_rule_have_a_line_each():
    text = vtimezone_text(get_timezone("Asia/Gaza"), minute("2026-01-15T00:00Z"), minute("2036-01-15T00:00Z"))

    match = [line for line in text.splitlines() if line.startswith("RDATE")]
    assert len(match) > 20
    assert not any("," in line for line in match)


@pytest.mark.long
def test_every_zone_has_a_standard_observance():
    for name in sorted(timezones.get_timezone_names() - {timezones.DEFAULT_TIMEZONE}):
        assert "BEGIN:STANDARD" in vtimezone_text(
            get_timezone(name), minute("2026-07-15T00:00Z"), minute("2026-07-22T00:00Z")
        ), name
