"""A user gets the time zone that the file says, or is not imported."""

import json

import pytest

from tests.support.users.imports import IDA, get_offered_options, get_week, import_lines
from user_service.contrib.bulk.services import BATCH_SIZE

UTC_NOTICE = "New users with hours who are in UTC, because the file gives no time zone: 1."


def get_timezone(client, email=IDA):
    return client.get(f"/users/{email}").json().get("timezone")


@pytest.mark.parametrize("header", ["TZ", "Your time zone", "TIMEZONE", "TimeZoneSidKey", "Zeitzone", "Zona horaria"])
@pytest.mark.parametrize("cell", ["Asia/Tokyo", "Tokyo Standard Time"])
def test_column_of_time_zones_is_found_by_a_listed_header(client, header, cell):
    err = import_lines(f"Name,Email,{header},Weekly availability", f"IDA,{cell},Mon 9-12")

    assert (get_timezone(client), get_week(client)) == ("Asia/Tokyo", "mon 09:00-12:00")
    assert "UTC" not in err


@pytest.mark.parametrize("header", ["Webinar time zone", "Location", "Time zone (event)"])
def test_column_of_time_zones_under_another_header_moves_nobody(client, ann, header):
    err = import_lines(f"Name,Email,Webinar,{header}", "Ann,ann@example.org,Intro,America/New_York")

    assert get_timezone(client, "ann@example.org") == "Europe/Berlin"
    assert get_offered_options(err) == ["--timezone-column", header]


@pytest.mark.parametrize(("header", "cell"), [("Country", "Japan"), ("Region", "Asia/Pacific"), ("State", "CT")])
def test_other_column_is_left_out_and_utc_is_reported(client, header, cell):
    err = import_lines(f"Name,Email,{header},Availability", f"IDA,{cell},Mon 9-12")

    assert get_timezone(client) == "UTC"
    assert f"Columns left out: {header}." in err
    assert UTC_NOTICE in err


@pytest.mark.parametrize(
    ("header", "cells"),
    [
        ("Room,Zone", "1,Tokyo"),
        ("TZ,Time zone", "UTC,Asia/Tokyo"),
        ("Home,Office", "Europe/Berlin,Asia/Tokyo"),
        ("Room,Company time zone", "1,Asia/Tokyo"),
    ],
)
def test_doubt_about_the_column_stops_the_import_until_an_option_settles_it(client, header, cells):
    lines = f"Name,Email,{header},Availability", f"IDA,{cells},Mon 9-12"

    assert "--timezone-column none" in import_lines(*lines, code=1)
    assert get_timezone(client) is None

    assert UTC_NOTICE in import_lines(*lines, options=["--timezone-column", "none"])
    import_lines(*lines, options=["--timezone-column", header.split(",")[1]])
    assert get_timezone(client) == "Asia/Tokyo"


@pytest.mark.parametrize(
    ("cell", "name"),
    [
        ("europe/berlin", "Europe/Berlin"),
        ("utc", "UTC"),
        ("America/New York", "America/New_York"),
        ("Lisbon", "Europe/Lisbon"),
        ("São Paulo", "America/Sao_Paulo"),
    ],
)
def test_time_zone_is_a_name_in_any_case_or_its_city(client, cell, name):
    import_lines("Name,Email,Time zone", f"IDA,{cell}")

    assert get_timezone(client) == name


@pytest.mark.parametrize(
    "cell", ["Mountain Time - Tucson", "PST", "PT", "Eastern", "est", "UTC+1", "San Juan", "Córdoba", "Jersey City"]
)
def test_unclear_time_zone_is_a_bad_row(client, cell):
    assert "line 2: timezone: " in import_lines("Name,Email,Time zone", f"IDA,{cell}", code=1)
    assert get_timezone(client) is None


@pytest.mark.parametrize("options", [[], ["--dry-run"]])
def test_new_user_with_hours_and_an_empty_time_zone_is_a_bad_row(client, ann, options):
    rows = "IDA,,Mon 9-12", "Ann,ann@example.org,,Tue 9-12", "Bob,bob@example.org,,"

    err = import_lines("Name,Email,Time zone,Hours", *rows, options=options, code=1)

    assert "line 2: timezone: A new user with hours needs a time zone. Fill in the cell, or pass --timezone." in err
    assert "Bad lines: 1." in err
    assert (get_timezone(client), get_timezone(client, "ann@example.org")) == (None, "Europe/Berlin")


@pytest.mark.parametrize(
    "lines",
    [
        ("Name,Email,Time zone,Hours", "IDA,,Mon 9-12", "Ann,ann@example.org,,Mon 9-12", "Bob,bob@example.org,UTC,"),
        (
            json.dumps({"email": IDA, "name": "Ida", "week": "f" * 42}),
            json.dumps({"email": "ann@example.org", "name": "Ann"}),
            json.dumps({"email": "bob@example.org", "name": "Bob", "timezone": "UTC"}),
        ),
    ],
)
def test_option_gives_a_time_zone_only_to_new_users_without_one(client, ann, lines):
    assert "in UTC" not in import_lines(*lines, options=["--timezone", "asia/tokyo"])

    zones = [get_timezone(client, f"{name}@example.org") for name in ("ida", "ann", "bob")]
    assert zones == ["Asia/Tokyo", "Europe/Berlin", "UTC"]


def test_user_in_utc_who_never_had_hours_counts_as_new(client):
    import_lines("Name,Email,Hours", "IDA,", "Bob,bob@example.org,Mon 9-12")
    lines = "Name,Email,Time zone,Hours", "IDA,,Tue 9-12", "Bob,bob@example.org,,Tue 9-12"

    assert "line 2: timezone: A new user with hours needs a time zone." in import_lines(*lines, code=1)
    import_lines(*lines, options=["--timezone", "Asia/Tokyo"])

    assert (get_timezone(client), get_timezone(client, "bob@example.org")) == ("Asia/Tokyo", "UTC")


def test_option_that_comes_too_late_says_who_keeps_utc(client, ann):
    lines = "Name,Email,Hours", "IDA,Mon 9-12", "Ann,ann@example.org,Mon 9-12"
    import_lines(*lines, options=["--timezone", "UTC"])

    err = import_lines(*lines, options=["--timezone", "Asia/Tokyo"])

    assert "keep UTC, because --timezone is only for new users: 1. To change that, " in err
    assert get_timezone(client) == "UTC"
    assert "keep UTC" not in import_lines(*lines, options=["--timezone", "UTC"])


def test_invalid_option_imports_nobody(client):
    assert "--timezone: 'Mars' is not" in import_lines("Name,Email", "IDA", options=["--timezone", "Mars"], code=1)
    assert get_timezone(client) is None


def test_utc_is_reported_only_if_a_new_user_gets_hours(ann):
    assert UTC_NOTICE not in import_lines("Name,Email,Hours", "IDA,", "Ann,ann@example.org,Tue 9-12")


@pytest.mark.parametrize("options", [[], ["--timezone", "Europe/London"]])
@pytest.mark.parametrize("cities", [["London", "London"], ["London", "Leeds", "York"], []])
def test_column_with_a_city_in_another_time_zone_stops_an_import_of_hours(client, cities, options):
    others = [f"Bo Berg,bo{number}@example.org,{city},Mon 9-12" for number, city in enumerate(cities)]
    lines = "Name,Email,Based in,Availability", *others, "IDA,Sydney,Mon 9-12"

    offered = get_offered_options(import_lines(*lines, options=options, code=1))
    assert get_timezone(client) is None

    import_lines(*lines, options=[*offered, "--replace", "Leeds", "London", "--replace", "York", "London"])
    assert get_timezone(client) == "Australia/Sydney"


@pytest.mark.parametrize(
    ("header", "cells", "options"),
    [("Based in", "London", ["--timezone", "Europe/London"]), ("Born in,Time zone", "Sydney,Europe/London", [])],
)
def test_column_of_cities_that_would_change_nothing_is_left_out(client, header, cells, options):
    err = import_lines(f"Name,Email,{header},Availability", f"IDA,{cells},Mon 9-12", options=options)

    assert get_timezone(client) == "Europe/London"
    assert "--timezone" not in err


@pytest.mark.parametrize("city", ["Berlin", "Sydney"])
def test_column_of_cities_stops_an_import_only_for_a_new_user(client, ann, city):
    lines = "Name,Email,Office,Availability", f"Ann,ANN@example.org,{city},Mon 9-12"

    import_lines(*lines)
    import_lines(*lines, "IDA,London,Mon 9-12", options=["--timezone", "Europe/London"])

    assert (get_timezone(client, "ann@example.org"), get_timezone(client)) == ("Europe/Berlin", "Europe/London")
    assert "--timezone-column Office" in import_lines(*lines, "Bo Berg,bo@example.org,Berlin,Mon 9-12", code=1)


def test_cities_with_the_local_time_of_the_option_stop_nothing(client):
    lines = "Name,Email,City,Availability", "IDA,Vienna,Mon 9-12", "Bo Berg,bo@example.org,Zurich,Mon 9-12"

    import_lines(*lines, options=["--timezone", "Europe/Berlin"])

    assert (get_timezone(client), get_week(client)) == ("Europe/Berlin", "mon 09:00-12:00")


def test_column_time_zone_is_offered_before_a_column_of_cities(client):
    lines = "Name,Email,Office,Time zone,Availability", "IDA,London,Asia/Tokyo,Mon 9-12", "Bo,bo@example.org,Paris,,"

    import_lines(*lines, options=get_offered_options(import_lines(*lines, code=1)))

    assert get_timezone(client) == "Asia/Tokyo"


def test_column_of_cities_stops_an_import_whose_new_user_follows_100_known_ones(client):
    known = [f"Bo Berg,bo{number}@example.org,Berlin,Mon 9-12" for number in range(100)]
    header, options = "Name,Email,Office,Availability", ["--timezone", "Europe/London"]
    import_lines(header, *known, options=["--timezone-column", "Office"])

    assert "--timezone-column Office" in import_lines(header, *known, "IDA,Sydney,Mon 9-12", options=options, code=1)


def test_preview_shows_the_time_zone_that_each_user_will_have(client, ann):
    import_lines("Name,Email", "IDA")
    lines = "Name,Email,Availability", "IDA,Mon 9-12", "Ann,ann@example.org,Mon 9-12"

    err = import_lines(*lines, options=["--timezone", "Europe/London"])

    assert "<ida@example.org>, Europe/London, Mon" in err
    assert "<ann@example.org>, Europe/Berlin, Mon" in err


@pytest.mark.parametrize("options", [[], ["--dry-run"]])
@pytest.mark.parametrize(
    "lines",
    [
        ("Name,Email,Availability", "Anna,ann@example.org,Tue 9-12", "IDA,Mon 9-12"),
        ('{"email": "ann@example.org", "name": "Anna"}', json.dumps({"email": IDA, "name": "Ida", "week": "f" * 42})),
    ],
)
def test_new_user_with_hours_needs_a_time_zone_if_most_users_are_not_in_utc(client, ann, lines, options):
    err = import_lines(*lines, options=options, code=1)

    assert "such as --timezone Europe/Berlin" in err
    assert client.get("/users").json()["results"] == [ann]

    import_lines(*lines, options=["--timezone", "UTC"])
    assert get_timezone(client) == "UTC"


def test_missing_time_zone_in_the_last_row_stops_the_import_before_any_change(client, ann):
    others = [f"Bo Berg,bo{number}@example.org," for number in range(BATCH_SIZE + 1)]

    import_lines("Name,Email,Availability", *others, "IDA,Mon 9-12", code=1)

    assert client.get("/users").json()["results"] == [ann]


def test_users_who_got_utc_without_hours_do_not_outvote_the_others(client, ann):
    import_lines("Name,Email", "IDA", "Bo Berg,bo@example.org")

    assert "--timezone Europe/Berlin" in import_lines("Name,Email,Availability", "IDA,Mon 9-12", code=1)
    assert get_week(client) == ""
