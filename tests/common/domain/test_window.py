"""Windows: how their times are parsed, their defaults, and where local days begin."""

import re
from collections import Counter
from datetime import UTC, date, datetime, timedelta
from itertools import pairwise
from time import process_time
from zoneinfo import ZoneInfo

import pytest
from hypothesis import assume, example, given
from hypothesis import strategies as st

from common.domain.intervals import iter_whole_days
from common.domain.timezones import (
    EPOCH,
    MINUTE,
    format_rfc3339,
    from_local,
    get_day_bounds,
    get_timezone,
    next_full_hour,
    to_local,
)
from common.domain.window import Window, WindowError, WindowRequest, parse_date_or_datetime, resolve
from tests.support.scheduling.properties import min_examples
from tests.support.scheduling.reference_model import (
    DAY,
    ZONES,
    dst_transitions,
    local_time,
    minute,
    quarters,
    supported_minutes,
)

NOW = datetime(2026, 11, 23, 8, 20, tzinfo=UTC)
MESSAGES = re.compile(
    r"In a URL, write the \+ of an offset as %2B\."
    r"|There is no such date or time: .{0,40}\."
    r"|Write a date \(2026-11-23\) or an RFC 3339 time with an offset \(2026-11-23T09:00:00\+01:00\)\."
    r"|A window lies between the years 1970 and 2100\.",
    re.DOTALL,
)
SUNDAY_1, SUNDAY_2 = 6 * 24 + 1, 6 * 24 + 2

ZonedMinute = tuple[ZoneInfo, int]

later = st.one_of(st.integers(-70, 70), st.integers(-DAY, DAY))
instants = st.one_of(
    st.builds(lambda change, minutes: (change[0], change[1] + minutes), dst_transitions(), later),
    st.tuples(st.sampled_from(ZONES).map(get_timezone), supported_minutes()),
)


def at(seconds: float) -> datetime:
    return datetime.fromtimestamp(seconds, UTC)


def try_parse(text: str) -> tuple[date | None, str]:
    try:
        return parse_date_or_datetime(text), ""
    except ValueError as exc:
        return None, str(exc)


def brute_force_from_local(target: datetime, tz: ZoneInfo, about: int) -> int:
    """Return the first minute at `target`, or later if DST skips it. Search 28 hours around `about`."""
    candidates = range(about - 28 * 60, about + 28 * 60)
    clock = [local_time(at, tz) for at in candidates]
    showing = [time == target for time in clock]
    after = [time > target for time in clock]
    return candidates[(showing if any(showing) else after).index(True)]


def test_week_in_berlin_is_parsed_and_resolved() -> None:
    berlin = get_timezone("Europe/Berlin")

    window = resolve(
        parse_date_or_datetime("2026-11-23T09:00:00+01:00"), parse_date_or_datetime("2026-11-30"), berlin, NOW
    )

    assert window == Window(minute("2026-11-23T08:00Z"), minute("2026-11-29T23:00Z"), berlin)
    assert format_rfc3339(window.start, berlin) == "2026-11-23T09:00:00+01:00"
    assert format_rfc3339(window.end, berlin) == "2026-11-30T00:00:00+01:00"


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("2026-11-23", date(2026, 11, 23)),
        ("2024-02-29", date(2024, 2, 29)),
        ("1970-01-01", date(1970, 1, 1)),
        ("2101-01-01", date(2101, 1, 1)),
        ("2026-11-23T09:00:00Z", datetime(2026, 11, 23, 9, tzinfo=UTC)),
        ("2026-11-23 09:00:00Z", datetime(2026, 11, 23, 9, tzinfo=UTC)),
        ("2026-11-23t09:00:00z", datetime(2026, 11, 23, 9, tzinfo=UTC)),
        ("2026-11-23T09:00Z", datetime(2026, 11, 23, 9, tzinfo=UTC)),
        ("2026-11-23T09:00:00+01:00", datetime(2026, 11, 23, 8, tzinfo=UTC)),
        ("2026-11-23T09:00+05:45", datetime(2026, 11, 23, 3, 15, tzinfo=UTC)),
        ("2026-11-23T00:00:00-03:30", datetime(2026, 11, 23, 3, 30, tzinfo=UTC)),
        ("2026-11-23T09:00:00-00:00", datetime(2026, 11, 23, 9, tzinfo=UTC)),
        ("2026-11-23T23:59:59.5Z", datetime(2026, 11, 23, 23, 59, 59, 500_000, tzinfo=UTC)),
        ("2026-11-23T09:00:00.123456789Z", datetime(2026, 11, 23, 9, 0, 0, 123_456, tzinfo=UTC)),
    ],
)
def test_dates_and_rfc_3339_times_are_parsed(text: str, expected: date) -> None:
    instant = parse_date_or_datetime(text)

    assert instant == expected
    assert type(instant) is type(expected)


@pytest.mark.parametrize(
    "text",
    [
        "",
        " ",
        "now",
        "1795424400",
        "2026-11",
        "2026-11-23T",
        "2026-11-23T09Z",
        "2026-11-23T09:00:00",
        "2026-11-23T09:00:00.Z",
        "2026-11-23T09:00:00,5Z",
        "2026-11-23T09:00:00+01",
        "2026-11-23T09:00:00+0100",
        "2026-11-23T09:00:00\N{MINUS SIGN}01:00",
        "2026-11-23T09:00:00 Z",
        "20261123",
        "20261123T090000Z",
        "2026-W48-1",
        "2026W481",
        "2026-327",
        "2026-11-23\n",
        " 2026-11-23",
        "2026-11-23T09:00:00Z\n",
        "+2026-11-23",
        "26-11-23",
        "12026-11-23",
        "23.11.2026",
        "\N{FULLWIDTH DIGIT TWO}026-11-23",
        "\N{ARABIC-INDIC DIGIT TWO}026-11-23",
        "2026-11-23T\N{DEVANAGARI DIGIT ZERO}9:00:00Z",
        "9" * 1_000_000,
        "\0",
    ],
)
def test_error_about_other_text_shows_an_example_of_each(text: str) -> None:
    with pytest.raises(ValueError, match=r"^Write a date \(2026-11-23\) or an RFC 3339 time"):
        parse_date_or_datetime(text)


@pytest.mark.parametrize(
    "text",
    [
        "2026-02-30",
        "2026-02-29",
        "2026-13-01",
        "2026-00-01",
        "2026-11-00",
        "0000-01-01",
        "2026-02-30T09:00:00Z",
        "2026-11-23T25:00:00Z",
        "2026-11-23T24:00:00Z",
        "2026-11-23T24:00Z",
        "2026-11-23T23:60:00Z",
        "2016-12-31T23:59:60Z",
        "2026-11-23T09:00:00+24:00",
        "2026-11-23T09:00:00+01:60",
        "2026-11-23T09:00:00-01:99",
    ],
)
def test_day_or_a_time_that_does_not_exist_is_rejected(text: str) -> None:
    with pytest.raises(ValueError, match=MESSAGES) as exc_info:
        parse_date_or_datetime(text)

    assert MESSAGES.fullmatch(str(exc_info.value))


@pytest.mark.parametrize(
    "text",
    [
        "1969-12-31",
        "1969-12-31T23:59:59Z",
        "2102-01-01",
        "0001-01-01",
        "9999-12-31",
        "9999-12-31T23:59:59-23:59",
    ],
)
def test_year_out_of_bounds_is_rejected(text: str) -> None:
    with pytest.raises(ValueError, match="between the years 1970 and 2100"):
        parse_date_or_datetime(text)


@pytest.mark.parametrize("text", ["2026-11-23T09:00:00 01:00", "2026-11-23T09:00 05:45", "2026-11-23T09:00:00.5 01:00"])
def test_error_about_an_unencoded_plus_explains_the_encoding(text: str) -> None:
    with pytest.raises(ValueError, match="%2B"):
        parse_date_or_datetime(text)


def test_huge_text_is_rejected_quickly() -> None:
    started_at = process_time()

    with pytest.raises(ValueError, match="Write a date"):
        parse_date_or_datetime("T " * 200_000)

    assert process_time() - started_at < 10  # a pattern that backtracks takes minutes


@min_examples(50)
@given(
    st.one_of(
        st.text(max_size=30),
        st.from_regex(r"[12][0-9]{3}-[01][0-9]-[0-3][0-9](T[012][0-9]:[0-9]0([zZ]|[+ ]0[0-9]:00)?)?", fullmatch=True),
        st.from_regex(r"(197|202|210)[0-9]-[01]1-[0-3]1T[012]0:[0-6]0:[0-6]0[+-][012]0:[0-6]0", fullmatch=True),
    )
)
def test_any_text_is_parsed_or_rejected_with_a_known_message(text: str) -> None:
    instant, exc = try_parse(text)

    if instant is None:
        assert MESSAGES.fullmatch(exc)
    else:
        assert 1970 <= instant.year <= 2101
        assert not isinstance(instant, datetime) or instant.utcoffset() is not None
        assert instant.isoformat()[:10] == text[:10]


def test_default_window_begins_at_the_next_hour_and_lasts_seven_days() -> None:
    window = resolve(None, None, get_timezone("UTC"), NOW)

    assert window == Window(minute("2026-11-23T09:00Z"), minute("2026-11-30T09:00Z"), get_timezone("UTC"))


def test_next_hour_may_begin_now() -> None:
    hour = datetime(2026, 11, 23, 9, tzinfo=UTC)

    assert next_full_hour(hour, get_timezone("UTC")) == minute("2026-11-23T09:00Z")
    assert next_full_hour(hour + timedelta(microseconds=1), get_timezone("UTC")) == minute("2026-11-23T10:00Z")


def test_end_defaults_to_seven_days_after_the_start() -> None:
    window = resolve(date(2026, 3, 27), None, get_timezone("Europe/Berlin"), NOW)

    assert format_rfc3339(window.start, window.tz) == "2026-03-27T00:00:00+01:00"
    assert format_rfc3339(window.end, window.tz) == "2026-04-03T00:00:00+02:00"


@pytest.mark.parametrize(
    ("name", "now", "exceptions"),
    [
        ("Europe/Berlin", "2026-11-23T08:20:00Z", {}),
        ("Asia/Kathmandu", "2026-11-23T08:20:00Z", {}),
        ("Europe/Berlin", "2026-03-26T08:20:00Z", {SUNDAY_2: 0}),
        ("Europe/Berlin", "2026-10-22T08:20:00Z", {SUNDAY_2: 120}),
        ("Australia/Lord_Howe", "2026-10-01T08:20:00Z", {SUNDAY_2: 30}),
        ("Australia/Lord_Howe", "2026-04-02T08:20:00Z", {SUNDAY_1: 90}),
        ("Pacific/Apia", "2011-12-28T08:20:00Z", dict.fromkeys(range(4 * 24, 5 * 24), 0)),
    ],
)
def test_default_window_has_each_hour_once_except_at_transitions(
    name: str, now: str, exceptions: dict[int, int]
) -> None:
    window = resolve(None, None, get_timezone(name), datetime.fromisoformat(now))

    minutes = Counter(quarter // 4 for quarter in quarters(get_timezone(name), window.start, window.end))

    assert {slot: minutes[slot] for slot in range(168) if minutes[slot] != 60} == exceptions


@min_examples(50)
@given(instants, st.integers(0, 59))
def test_default_window_lasts_seven_calendar_days(instant: ZonedMinute, second: int) -> None:
    tz, now = instant

    window = resolve(None, None, tz, at(now * 60 + second))

    assert window.start == next_full_hour(at(now * 60 + second), tz)
    in_seven_days = local_time(window.start, tz) + timedelta(days=7)
    assert window.end == brute_force_from_local(in_seven_days, tz, window.start + 7 * DAY)


@pytest.mark.parametrize(
    ("name", "now", "hour"),
    [
        ("Asia/Kathmandu", "2026-11-23T08:00:00Z", "2026-11-23T14:00:00+05:45"),
        ("Asia/Kathmandu", "2026-11-23T08:15:00Z", "2026-11-23T14:00:00+05:45"),
        ("Asia/Kathmandu", "2026-11-23T08:15:01Z", "2026-11-23T15:00:00+05:45"),
        ("Australia/Lord_Howe", "2026-10-04T01:45:00+10:30", "2026-10-04T03:00:00+11:00"),
        ("Australia/Lord_Howe", "2026-10-04T02:30:00+11:00", "2026-10-04T03:00:00+11:00"),
        ("Australia/Lord_Howe", "2026-04-05T01:15:00+11:00", "2026-04-05T02:00:00+10:30"),
        ("Australia/Lord_Howe", "2026-04-05T01:45:00+10:30", "2026-04-05T02:00:00+10:30"),
        ("Europe/Berlin", "2026-03-29T01:59:59+01:00", "2026-03-29T03:00:00+02:00"),
        ("Europe/Berlin", "2026-10-25T02:10:00+02:00", "2026-10-25T02:00:00+01:00"),
        ("America/Caracas", "2016-05-01T02:10:00-04:30", "2016-05-01T03:00:00-04:00"),
    ],
)
def test_next_hour_is_a_full_hour_of_local_time(name: str, now: str, hour: str) -> None:
    assert format_rfc3339(next_full_hour(datetime.fromisoformat(now), get_timezone(name)), get_timezone(name)) == hour


@min_examples(50)
@given(instants, st.sampled_from([0, 0.000_001, 30, 59.5]))
def test_next_hour_matches_a_check_of_every_minute(instant: ZonedMinute, seconds: float) -> None:
    tz, now = instant
    expected = now + bool(seconds)
    while local_time(expected, tz).minute:
        expected += 1

    assert next_full_hour(at(now * 60) + timedelta(seconds=seconds), tz) == expected


@pytest.mark.parametrize(
    ("name", "target", "expected"),
    [
        ("Europe/Berlin", "2026-11-23T09:00", "2026-11-23T09:00:00+01:00"),
        ("Europe/Berlin", "2026-03-29T02:30", "2026-03-29T03:00:00+02:00"),
        ("Europe/Berlin", "2026-10-25T02:30", "2026-10-25T02:30:00+02:00"),
        ("Australia/Lord_Howe", "2026-10-04T02:15", "2026-10-04T02:30:00+11:00"),
        ("Australia/Lord_Howe", "2026-04-05T01:45", "2026-04-05T01:45:00+11:00"),
        ("America/Havana", "2026-03-08T00:00", "2026-03-08T01:00:00-04:00"),
        ("America/Havana", "2025-11-02T00:00", "2025-11-02T00:00:00-04:00"),
        ("Africa/Cairo", "2026-04-24T00:00", "2026-04-24T01:00:00+03:00"),
        ("Africa/Cairo", "2026-10-29T23:00", "2026-10-29T23:00:00+03:00"),
        ("Pacific/Apia", "2011-12-30T00:00", "2011-12-31T00:00:00+14:00"),
        ("Pacific/Apia", "2011-12-30T15:00", "2011-12-31T00:00:00+14:00"),
        ("Africa/Monrovia", "1971-06-01T00:00", "1971-06-01T00:45:00+00:00"),
        ("Africa/Monrovia", "1972-01-07T00:00", "1972-01-07T00:45:00+00:00"),
    ],
)
def test_from_local_with_skipped_and_repeated_local_times(name: str, target: str, expected: str) -> None:
    assert (
        format_rfc3339(from_local(datetime.fromisoformat(target), get_timezone(name)), get_timezone(name)) == expected
    )


@min_examples(50)
@given(instants, st.integers(-70, 70))
@example((get_timezone("Pacific/Apia"), minute("2011-12-30T09:00Z")), 60)
@example((get_timezone("Africa/Monrovia"), minute("1972-01-07T00:30Z")), 20)
def test_from_local_matches_a_check_of_every_minute(instant: ZonedMinute, moved: int) -> None:
    tz, about = instant
    target = local_time(about, tz).replace(second=0) + timedelta(minutes=moved)

    assert from_local(target, tz) == brute_force_from_local(target, tz, about)


@pytest.mark.parametrize(
    ("name", "start", "end", "hours"),
    [
        ("Europe/Berlin", "2026-11-23", "2026-11-24", 24),
        ("Europe/Berlin", "2026-03-29", "2026-03-30", 23),
        ("Europe/Berlin", "2026-10-25", "2026-10-26", 25),
        ("Australia/Lord_Howe", "2026-10-04", "2026-10-05", 23.5),
        ("America/Havana", "2026-03-08", "2026-03-09", 23),
        ("America/Havana", "2025-11-02", "2025-11-03", 25),
        ("Africa/Cairo", "2026-04-24", "2026-04-25", 23),
        ("Pacific/Apia", "2011-12-29", "2011-12-31", 24),
    ],
)
def test_transitions_shorten_or_lengthen_a_day(name: str, start: str, end: str, hours: float) -> None:
    window = resolve(parse_date_or_datetime(start), parse_date_or_datetime(end), get_timezone(name), NOW)

    assert (window.end - window.start) / 60 == hours


def test_day_that_apia_skipped_is_an_empty_window() -> None:
    with pytest.raises(WindowError, match="later than start") as exc_info:
        resolve(date(2011, 12, 30), date(2011, 12, 31), get_timezone("Pacific/Apia"), NOW)

    assert exc_info.value.field == "end"


def test_window_is_narrowed_to_full_minutes() -> None:
    start, end = parse_date_or_datetime("2026-11-23T09:00:00.5Z"), parse_date_or_datetime("2026-11-23T09:05:59.9Z")

    window = resolve(start, end, get_timezone("UTC"), NOW)

    assert (window.start, window.end) == (minute("2026-11-23T09:01Z"), minute("2026-11-23T09:05Z"))


@pytest.mark.parametrize(
    ("start", "end"),
    [
        ("2026-11-23", "2026-11-23"),
        ("2026-11-23", "2026-11-22"),
        ("2026-11-23T09:00Z", "2026-11-23T09:00Z"),
        ("2026-11-23T09:00Z", "2026-11-23T10:00+01:00"),
    ],
)
def test_empty_window_is_rejected(start: str, end: str) -> None:
    with pytest.raises(WindowError, match=r"^The end must be later than start\.") as exc_info:
        resolve(parse_date_or_datetime(start), parse_date_or_datetime(end), get_timezone("UTC"), NOW)

    assert exc_info.value.field == "end"


@pytest.mark.parametrize(
    ("start", "end"),
    [
        ("2026-11-23T09:00:10Z", "2026-11-23T09:01:50Z"),
        ("2026-11-23T09:00:10Z", "2026-11-23T09:00:11Z"),
        ("2026-11-23", "2026-11-23T00:00:30Z"),
        (None, "2026-11-23T09:00:30Z"),
    ],
)
def test_window_without_a_full_minute_has_its_own_error(start: str | None, end: str) -> None:
    with pytest.raises(WindowError, match=r"^There must be at least one full minute ") as exc_info:
        resolve(parse_date_or_datetime(start) if start else None, parse_date_or_datetime(end), get_timezone("UTC"), NOW)

    assert exc_info.value.field == "end"


def test_error_about_an_end_in_the_past_mentions_the_default_start() -> None:
    with pytest.raises(WindowError, match=re.escape("the next full hour (2026-11-23T10:00:00+01:00)")) as exc_info:
        resolve(None, date(2026, 11, 1), get_timezone("Europe/Berlin"), NOW)

    assert exc_info.value.field == "end"


@pytest.mark.parametrize(
    ("name", "start", "last", "too_late"),
    [
        ("UTC", "2026-11-01T00:00Z", "2027-02-01T00:00Z", "2027-02-01T00:01Z"),
        ("UTC", "2026-11-01T09:30Z", "2027-02-01T09:30Z", "2027-02-01T09:31Z"),
        ("Europe/Berlin", "2026-06-01", "2026-09-01", "2026-09-01T00:01+02:00"),
        ("Europe/Berlin", "2026-09-01", "2026-12-02", "2026-12-02T00:01+01:00"),
        ("Pacific/Chatham", "2026-02-01", "2026-05-04", "2026-05-04T00:01+12:45"),
    ],
)
def test_window_of_more_than_92_calendar_days_is_rejected(name: str, start: str, last: str, too_late: str) -> None:
    resolve(parse_date_or_datetime(start), parse_date_or_datetime(last), get_timezone(name), NOW)

    with pytest.raises(WindowError, match="at most 92 days") as exc_info:
        resolve(parse_date_or_datetime(start), parse_date_or_datetime(too_late), get_timezone(name), NOW)

    assert exc_info.value.field == "end"


def test_92_calendar_days_may_include_a_transition() -> None:
    window = resolve(date(2026, 3, 1), date(2026, 6, 1), get_timezone("Europe/Berlin"), NOW)

    assert window.end - window.start == 92 * DAY - 60


@pytest.mark.parametrize("name", ["UTC", "Pacific/Kiritimati", "Pacific/Marquesas"])
def test_first_and_last_allowed_day_are_valid_in_every_time_zone(name: str) -> None:
    first = resolve(date(1970, 1, 1), date(1970, 1, 2), get_timezone(name), NOW)
    last = resolve(date(2100, 12, 31), date(2101, 1, 1), get_timezone(name), NOW)

    assert first.end - first.start == last.end - last.start == DAY


@pytest.mark.parametrize(
    ("name", "start", "end", "field"),
    [
        ("America/New_York", "1970-01-01T00:00Z", "1970-01-02T00:00Z", "start"),
        ("UTC", "1970-01-01T00:00+00:01", "1970-01-02T00:00Z", "start"),
        ("UTC", "2100-12-31", "2101-01-01T00:01Z", "end"),
        ("Asia/Kolkata", "2100-12-31", "2101-01-01T00:00Z", "end"),
        ("UTC", "2101-01-01", "2101-01-02", "start"),
    ],
)
def test_window_outside_of_the_allowed_years_is_rejected(name: str, start: str, end: str, field: str) -> None:
    with pytest.raises(WindowError, match="between the years 1970 and 2100") as exc_info:
        resolve(parse_date_or_datetime(start), parse_date_or_datetime(end), get_timezone(name), NOW)

    assert exc_info.value.field == field


@min_examples(50)
@given(instants)
@example((get_timezone("Africa/Monrovia"), minute("1971-06-01T00:00Z")))
def test_formatted_minute_is_parsed_as_the_same_minute(instant: ZonedMinute) -> None:
    tz, about = instant
    text = format_rfc3339(about, tz)

    assert re.fullmatch(r"\d{4}-\d\d-\d\dT\d\d:\d\d:00[+-]\d\d:\d\d", text)
    assert datetime.fromisoformat(text) == at(about * 60)
    assert parse_date_or_datetime(text) == at(about * 60)


@min_examples(50)
@given(instants)
def test_minute_is_formatted_in_local_time(instant: ZonedMinute) -> None:
    tz, about = instant
    time = local_time(about, tz)
    # The offset of Monrovia until 1972 cannot be written in whole minutes.
    assume(time.second == 0)

    assert to_local(about, tz) == time
    assert format_rfc3339(about, tz)[:19] == time.isoformat()


def test_time_is_formatted_in_utc_if_its_offset_has_seconds() -> None:
    monrovia = get_timezone("Africa/Monrovia")

    assert format_rfc3339(minute("1971-06-01T00:00Z"), monrovia) == "1971-06-01T00:00:00+00:00"
    assert to_local(minute("1971-06-01T00:00Z"), monrovia) == datetime.fromisoformat("1971-05-31T23:15:30")


@pytest.mark.parametrize(
    "name", ["Europe/Berlin", "Africa/Cairo", "America/Havana", "Australia/Lord_Howe", "Pacific/Apia", "UTC"]
)
def test_days_follow_each_other_also_without_a_midnight(name: str) -> None:
    """In Cairo and Havana, clocks go forward at midnight; in Havana, they go back to it. Apia skipped a date."""
    for year in (2011, 2030):
        start, end = ((datetime(item, 1, 1, 12, tzinfo=UTC) - EPOCH) // MINUTE for item in (year, year + 1))
        days = dict(iter_whole_days(get_timezone(name), start, end))

        assert len(days) >= 363
        assert all(before[1] == after[0] for before, after in pairwise(days.values()))
        assert all(span == get_day_bounds(day, get_timezone(name)) for day, span in days.items())


@pytest.mark.parametrize("name", ["Etc/GMT+12", "America/Los_Angeles", "UTC", "Asia/Tokyo", "Pacific/Kiritimati"])
@pytest.mark.parametrize(
    ("start", "end"),
    [
        (date(2030, 1, 7), date(2030, 1, 8)),
        (datetime(2030, 1, 7, tzinfo=UTC), date(2030, 1, 9)),
        (date(2030, 1, 7), datetime(2030, 1, 9, tzinfo=UTC)),
        (date(2030, 1, 7), None),
        (None, None),
    ],
)
def test_bounds_of_a_request_cover_its_first_morning_and_last_evening_in_every_time_zone(
    name: str, start: date | None, end: date | None
) -> None:
    request = WindowRequest(start, end, NOW)
    window = request.resolve(get_timezone(name))

    earliest, latest = request.get_bounds()

    assert earliest <= window.start
    assert window.end <= latest


def test_bounds_of_a_request_with_two_times_are_exact() -> None:
    request = WindowRequest(datetime(2030, 1, 7, tzinfo=UTC), datetime(2030, 1, 8, tzinfo=UTC), NOW)
    window = request.resolve(get_timezone("UTC"))

    assert request.get_bounds() == (window.start, window.end)
