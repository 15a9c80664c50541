"""Time zones: their names, and the assumptions that other code makes about them."""

import importlib.resources
import re
import struct
import zoneinfo
from collections import defaultdict
from datetime import UTC, datetime, timedelta
from functools import cache
from itertools import pairwise
from typing import NamedTuple

import pytest

from common.clock import current_minute
from common.domain import timezones
from common.domain.intervals import get_utc_offsets
from common.domain.shared_timezones import find_shared_timezone, get_future_offsets
from common.domain.window import END_OF_LAST_YEAR

DAY_SECONDS = 24 * 3600
RULE = re.compile(r"[^,]+,M(\d+)\.[1-5]\.[0-6][^,]*,M(\d+)\.[1-5]\.[0-6][^,]*")


class Transition(NamedTuple):
    """At the Unix time `at`, the offset from UTC changes from `before` to `after` seconds."""

    at: int
    before: int
    after: int


class Zone(NamedTuple):
    """A file of the time zone database: single changes until `last`, then a rule for all later years."""

    transitions: list[Transition]
    last: int
    rule: str


@cache
def database(name: str) -> Zone:
    """Parse a file of RFC 9636: skip the block for old readers, then read the one with 64-bit times and the rule."""
    data = importlib.resources.files("tzdata").joinpath("zoneinfo", *name.split("/")).read_bytes()
    utcs, walls, leaps, times, types, letters = struct.unpack_from(">6l", data, 20)
    block = 44 + 5 * times + 6 * types + letters + 8 * leaps + walls + utcs
    utcs, walls, leaps, times, types, letters = struct.unpack_from(">6l", data, block + 20)
    at = block + 44
    instants = struct.unpack_from(f">{times}q", data, at)
    kinds = data[at + 8 * times : at + 9 * times]
    offsets = [struct.unpack_from(">l", data, at + 9 * times + 6 * kind)[0] for kind in range(types)]
    rule = data[at + 9 * times + 6 * types + letters + 12 * leaps + walls + utcs :].decode().strip()
    steps = pairwise([offsets[0], *(offsets[kind] for kind in kinds)])
    transitions = [
        Transition(instant, before, after)
        for instant, (before, after) in zip(instants, steps, strict=True)
        if before != after
    ]
    return Zone(transitions, instants[-1] if instants else 0, rule)


def offset(name: str, second: int) -> float:
    shift = datetime.fromtimestamp(second, timezones.get_timezone(name)).utcoffset()
    assert shift is not None
    return shift.total_seconds()


def test_zone_is_found_by_its_iana_name() -> None:
    kathmandu = timezones.get_timezone("Asia/Kathmandu")

    assert kathmandu.key == "Asia/Kathmandu"
    assert kathmandu.utcoffset(datetime(2026, 11, 23, tzinfo=UTC)) == timedelta(hours=5, minutes=45)


def test_default_is_utc() -> None:
    assert timezones.get_timezone(timezones.DEFAULT_TIMEZONE).key == "UTC"


def test_names_are_those_of_the_tzdata_package_except_factory() -> None:
    listed = importlib.resources.files("tzdata").joinpath("zones").read_text().split()

    assert timezones.get_timezone_names() == set(listed) - {"Factory"}
    assert len(listed) > 500


def test_database_of_the_operating_system_is_not_read() -> None:
    assert zoneinfo.TZPATH == ()


@pytest.mark.parametrize(
    "name",
    [
        "",
        " ",
        "../../etc/passwd",
        "../zoneinfo/UTC",
        "/etc/localtime",
        "/usr/share/zoneinfo/UTC",
        "Europe",
        "Europe/",
        "Europe/../Europe/Berlin",
        "Europe//Berlin",
        "Europe\\Berlin",
        "Europe/Berlin\0",
        "Europe/Berlin\n",
        " Europe/Berlin",
        "europe/berlin",
        "posix/Europe/Berlin",
        "tzdata.zi",
        "zone.tab",
        "__init__.py",
        "localtime",
        "posixrules",
        "Factory",
        "CEST",
        "+01:00",
        "UTC+1",
        "\ud800",
    ],
)
def test_unknown_name_is_rejected(name: str) -> None:
    with pytest.raises(ValueError, match="is not an IANA time zone"):
        timezones.get_timezone(name)


@pytest.mark.parametrize(
    ("typed", "suggestion"),
    [
        ("Berlin", "Europe/Berlin"),
        ("New York", "America/New_York"),
        ("new_york", "America/New_York"),
        (" NEW  YORK ", "America/New_York"),
        ("Port au Prince", "America/Port-au-Prince"),
        ("São Paulo", "America/Sao_Paulo"),
        ("ROME", "Europe/Rome"),
        ("Knox", "America/Indiana/Knox"),
        ("Louisville", "America/Louisville"),
        ("america/kentucky/louisville", "America/Kentucky/Louisville"),
        ("Europe/Kathmandu", "Asia/Kathmandu"),
        ("Eastern", "US/Eastern"),
        ("europe/berlin", "Europe/Berlin"),
        ("Europe/Berln", "Europe/Berlin"),
        ("Berlni", "Europe/Berlin"),
        ("Europe/Berllin", "Europe/Berlin"),
        ("Asia/Tokio", "Asia/Tokyo"),
        ("Eurpoe/Berlin", "Europe/Berlin"),
        ("America/Buenos_Aries", "America/Argentina/Buenos_Aires"),
        ("AMERICA/NEW_YORK", "America/New_York"),
        ("America/New York", "America/New_York"),
        ("utc", "UTC"),
    ],
)
def test_error_about_a_city_or_a_typo_suggests_the_iana_name(typed: str, suggestion: str) -> None:
    with pytest.raises(ValueError, match=re.escape(f"'{typed}'")) as exc_info:
        timezones.get_timezone(typed)

    assert str(exc_info.value).endswith(f" Did you mean '{suggestion}'?")


@pytest.mark.parametrize(
    "typed", ["America/Boston", "Asia/Mumbai", "America/Atlanta", "Asia/Dalian", "Changchun", "Africa/Berlyn", "Asia/"]
)
def test_another_city_with_a_similar_name_is_not_suggested(typed):
    with pytest.raises(ValueError, match="Write the IANA name of a place"):
        timezones.get_timezone(typed)


ABBREVIATIONS = {
    abbreviation
    for name in timezones.get_timezone_names()
    for year in range(1970, 2031, 5)
    for month in (1, 7)
    if (abbreviation := datetime(year, month, 1, tzinfo=timezones.get_timezone(name)).tzname())
    and abbreviation not in timezones.get_timezone_names()
}


def test_abbreviations_offsets_and_unknown_names_get_no_suggestion() -> None:
    offsets = [f"{clock}{hours:+d}" for clock in ("", "UTC", "GMT", "utc ") for hours in range(-12, 15) if hours]
    long_offsets = [f"{offset}:00" for offset in offsets]

    assert {"CEST", "MSK", "WEST", "BST", "PDT"} <= ABBREVIATIONS
    for name in [*ABBREVIATIONS, *map(str.lower, ABBREVIATIONS - {"UTC"}), *offsets, *long_offsets, "qqqqqqqq"]:
        with pytest.raises(ValueError, match=f"^{re.escape(repr(name))} is not .* IANA name of a place, such as "):
            timezones.get_timezone(name)


def test_long_name_is_truncated_in_the_error() -> None:
    with pytest.raises(ValueError, match="is not an IANA time zone") as exc_info:
        timezones.get_timezone("x" * 1_000_000)

    assert len(str(exc_info.value)) < 200


def test_parsed_database_matches_zoneinfo() -> None:
    assert Transition(323830800, 3600, 7200) in database("Europe/Berlin").transitions
    assert Transition(1325239200, -36000, 50400) in database("Pacific/Apia").transitions
    assert database("Australia/Lord_Howe").rule == "<+1030>-10:30<+11>-11,M10.1.0,M4.1.0"
    for name in timezones.get_timezone_names():
        for transition in database(name).transitions:
            if transition.at >= 0:
                assert (offset(name, transition.at - 1), offset(name, transition.at)) == (
                    transition.before,
                    transition.after,
                )


def test_no_zone_changes_its_offset_twice_within_a_day_since_1970() -> None:
    """get_utc_offsets() checks each day once, so it would miss a change that is undone before the next check."""
    too_close = [
        (name, first, second)
        for name in timezones.get_timezone_names()
        for first, second in pairwise(database(name).transitions)
        if second.at >= 0 and second.at - first.at < DAY_SECONDS
    ]

    assert too_close == []


def test_rules_have_two_changes_a_year_that_are_months_apart() -> None:
    rules = sorted({database(name).rule for name in timezones.get_timezone_names() if "," in database(name).rule})

    assert len(rules) > 20
    for rule in rules:
        match = RULE.fullmatch(rule)
        assert match, rule
        one, other = map(int, match.groups())
        assert (one - other) % 12 not in (0, 1, 11), rule


def test_no_rule_changes_the_offset_within_a_day_of_the_last_change() -> None:
    too_early = [
        name
        for name in timezones.get_timezone_names()
        if "," in database(name).rule
        for last in [max(database(name).last, 0)]
        if len({offset(name, second) for second in range(last, last + DAY_SECONDS, 60)}) > 1
    ]

    assert too_early == []


@pytest.mark.parametrize(
    ("names", "shared"),
    [
        (["Asia/Calcutta"], "Asia/Calcutta"),
        (["US/Eastern", "America/New_York", "US/Eastern"], "US/Eastern"),
        (["US/Eastern", "America/New_York"], "America/New_York"),
        (["Europe/Jersey", "Europe/London"], "Europe/London"),
        (["Europe/Stockholm", "Europe/Berlin", "Europe/Copenhagen", "Europe/Stockholm"], "Europe/Stockholm"),
        (["GMT", "Etc/UTC", "UTC"], "UTC"),
        (["Europe/Vienna", "Europe/Berlin", "Europe/Vienna"], "Europe/Vienna"),  # their rules differed in the past
        (["Australia/Sydney", "Australia/Melbourne"], "Australia/Melbourne"),
        (["Europe/London", "Europe/Lisbon", "Europe/Dublin"], "Europe/Dublin"),  # their files spell one rule three ways
        (["America/New_York", "America/Havana"], None),  # their clocks change at different hours
        (["Africa/Casablanca", "Africa/Lagos"], None),
        (["CET", "Europe/Berlin"], "Europe/Berlin"),
        (["Africa/Accra", "UTC"], "UTC"),
        (["Europe/Berlin", "No/Such_Zone"], None),
        (["Europe/London", "UTC"], None),
        (["Etc/GMT+1", "Etc/GMT-1"], None),
        (["Asia/Calcutta", "Asia/Kolkata", "UTC"], None),
        (["Europe/Berlin", "Europe/Berlin", "Europe/Vienna", "Europe/Vienna", "Asia/Tokyo"], None),
    ],
)
def test_names_share_a_time_zone_if_their_clocks_agree_from_now_on(names, shared):
    now = timezones.to_epoch_minutes(datetime(2025, 1, 1, tzinfo=UTC))

    assert find_shared_timezone(names, now) == find_shared_timezone(reversed(names), now) == shared


def test_zones_agree_only_after_their_last_difference():
    """Mexico City had DST until October 2022."""
    names = ["America/Mexico_City", "America/Costa_Rica"]
    before, after = (timezones.to_epoch_minutes(datetime(2022, month, 1, tzinfo=UTC)) for month in (2, 12))

    assert (find_shared_timezone(names, before), find_shared_timezone(names, after)) == (None, "America/Costa_Rica")


@pytest.mark.long
@pytest.mark.extended
def test_zones_that_agree_do_so_until_the_last_year_of_any_window():
    now = current_minute()
    futures = defaultdict(set)
    for name in timezones.find_distinct_timezones(timezones.get_timezone_names()):
        futures[get_future_offsets(name, now)].add(get_utc_offsets(timezones.get_timezone(name), now, END_OF_LAST_YEAR))

    assert {len(offsets) for offsets in futures.values()} == {1}
