"""A user gets the time zone that the file says, or is not imported."""

import json

import pytest

from tests.support.imports import IDA, get_week, import_lines

UTC_NOTICE = "New users with hours who are in UTC, because the file gives no time zone: 1."


def get_timezone(client, email=IDA):
    return client.get(f"/users/{email}").json().get("timezone")


@pytest.mark.parametrize(
    "header", ["TZ", "Zone", "Location", "Local time zone", "TimeZoneSidKey", "What time zone are you in?", "时区"]
)
@pytest.mark.parametrize("cell", ["Asia/Tokyo", "Tokyo Standard Time"])
def test_column_of_time_zones_is_found_by_what_it_holds(client, header, cell):
    err = import_lines(f"Name,Email,{header},Weekly availability", f"IDA,{cell},Mon 9-12")

    assert (get_timezone(client), get_week(client)) == ("Asia/Tokyo", "mon 09:00-12:00")
    assert "UTC" not in err


@pytest.mark.parametrize(
    ("header", "cell"),
    [("Manager TZ", "Asia/Tokyo"), ("Country", "Japan"), ("Region", "Asia/Pacific"), ("State", "CT")],
)
def test_other_column_is_left_out_and_utc_is_reported(client, header, cell):
    err = import_lines(f"Name,Email,{header},Hours", f"IDA,{cell},Mon 9-12")

    assert get_timezone(client) == "UTC"
    assert f"Columns left out: {header}." in err
    assert UTC_NOTICE in err


@pytest.mark.parametrize(
    ("header", "cells"), [("Home,Office", "Europe/Berlin,Asia/Tokyo"), ("Room,Company time zone", "1,Asia/Tokyo")]
)
def test_doubt_about_the_column_stops_the_import_until_an_option_settles_it(client, header, cells):
    lines = f"Name,Email,{header},Hours", f"IDA,{cells},Mon 9-12"

    assert "--timezone-column none" in import_lines(*lines, code=1)
    assert get_timezone(client) is None

    assert UTC_NOTICE in import_lines(*lines, options=["--timezone-column", "none"])
    import_lines(*lines, options=["--timezone-column", header.split(",")[1]])
    assert get_timezone(client) == "Asia/Tokyo"


@pytest.mark.parametrize(
    ("cell", "name"),
    [("europe/berlin", "Europe/Berlin"), ("utc", "UTC"), ("America/New York", "America/New_York")],
)
def test_case_and_spaces_of_a_name_do_not_matter(client, cell, name):
    import_lines("Name,Email,Time zone", f"IDA,{cell}")

    assert get_timezone(client) == name


@pytest.mark.parametrize("cell", ["Mountain Time - Tucson", "PST", "PT", "Eastern", "est", "UTC+1"])
def test_unclear_time_zone_is_a_bad_row(client, cell):
    assert "line 2: timezone: " in import_lines("Name,Email,Zone", f"IDA,{cell}", code=1)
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


def test_invalid_option_imports_nobody(client):
    assert "--timezone: 'Mars' is not" in import_lines("Name,Email", "IDA", options=["--timezone", "Mars"], code=1)
    assert get_timezone(client) is None


def test_utc_is_reported_only_if_a_new_user_gets_hours(ann):
    assert UTC_NOTICE not in import_lines("Name,Email,Hours", "IDA,", "Ann,ann@example.org,Tue 9-12")
