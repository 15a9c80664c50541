"""Pushed busy time in export_users and import_users."""

import json
from pathlib import Path
from typing import Any

import django_redis
import pytest
from rest_framework.test import APIClient

from tests.support.scheduling.reference_model import minute
from tests.support.system.commands import Result, call

ANN = "ann@example.org"
NINE, TEN = minute("2030-01-07T09:00Z"), minute("2030-01-07T10:00Z")
MEETING = {"start": "2030-01-07T09:00:00Z", "end": "2030-01-07T10:00:00Z"}
LINE = {"email": ANN, "name": "Ann"}
WORK = {"intervals": [[NINE, TEN]]}
FILE = "BEGIN:VCALENDAR\r\nEND:VCALENDAR\r\n"


def push(client: APIClient, name: str, *intervals: dict[str, str], **more: str) -> None:
    body = {"kind": "busy", "intervals": list(intervals), **more}
    assert client.put(f"/users/{ANN}/calendars/{name}", body, format="json").status_code in {200, 201}


def upload(client: APIClient, name: str) -> None:
    response = client.generic("PUT", f"/users/{ANN}/calendars/{name}", FILE, content_type="text/calendar")
    assert response.status_code == 202


def run_import(folder: Path, *lines: Any, options: tuple[str, ...] = ()) -> Result:
    file = folder / "users"
    file.write_text("".join(f"{json.dumps(line, separators=(',', ':'))}\n" for line in lines))
    return call("import_users", str(file), *options)


def summarize_calendars(client: APIClient) -> list[tuple[Any, ...]]:
    """Name, kind, tentative and number of intervals of Ann's calendars."""
    stored = client.get(f"/users/{ANN}/calendars").json()["calendars"]
    return [tuple(item[name] for name in ("name", "kind", "tentative", "busy_count")) for item in stored]


def get_busy_times(client: APIClient) -> Any:
    return client.get(f"/users/{ANN}/busy", {"start": "2030-01-01T00:00:00Z", "end": "2030-02-01T00:00:00Z"}).json()[
        "busy"
    ]


@pytest.mark.usefixtures("ann")
def test_only_pushed_calendars_are_exported(client: APIClient) -> None:
    push(client, "work", MEETING)
    push(client, "maybe", tentative="free")
    upload(client, "file")

    (line,) = call("export_users").out.splitlines()

    assert json.loads(line)["calendars"] == {"maybe": {"intervals": [], "tentative": "free"}, "work": WORK}
    assert "file" not in line


@pytest.mark.usefixtures("ann")
def test_export_and_import_keep_busy_time(client: APIClient, tmp_path: Path) -> None:
    push(client, "work", MEETING)
    push(client, "maybe", {"start": "2030-01-08T09:00:00Z", "end": "2030-01-08T09:20:00Z"}, tentative="free")
    client.put(f"/users/{ANN}/overrides/2030-01-09", {"intervals": []}, format="json")
    before, free = summarize_calendars(client), get_busy_times(client)
    exported = call("export_users").out
    django_redis.get_redis_connection().flushdb()

    assert run_import(tmp_path, json.loads(exported)).out == "created 1, updated 0, unchanged 0, bad 0\n"

    assert (summarize_calendars(client), get_busy_times(client)) == (before, free)
    assert call("export_users").out == exported
    assert run_import(tmp_path, json.loads(exported)).out == "created 0, updated 0, unchanged 1, bad 0\n"


@pytest.mark.usefixtures("ann")
def test_a_line_replaces_only_the_calendars_it_names(client: APIClient, tmp_path: Path) -> None:
    push(client, "work", MEETING, {"start": "2030-01-09T09:00:00Z", "end": "2030-01-09T10:00:00Z"})
    push(client, "other", MEETING)
    upload(client, "file")

    result = run_import(tmp_path, LINE | {"calendars": {"work": {"intervals": [[TEN, TEN + 5], [NINE, TEN]]}}})

    assert result == (0, "created 0, updated 1, unchanged 0, bad 0\n", "Changes to known users: calendars (1).\n")
    assert summarize_calendars(client) == [
        ("file", "upload", "busy", 0), ("other", "busy", "busy", 1), ("work", "busy", "busy", 1),
    ]  # fmt: skip
    assert get_busy_times(client) == [MEETING | {"end": "2030-01-07T10:05:00Z"}]


@pytest.mark.usefixtures("ann")
def test_unchanged_calendars_are_not_written(client: APIClient, tmp_path: Path) -> None:
    push(client, "work", MEETING)
    redis = django_redis.get_redis_connection()
    before = {key: redis.dump(key) for key in redis.scan_iter()}

    assert (
        run_import(tmp_path, LINE | {"calendars": {"work": WORK}}).out == "created 0, updated 0, unchanged 1, bad 0\n"
    )
    assert {key: redis.dump(key) for key in redis.scan_iter()} == before

    tentative = LINE | {"calendars": {"work": WORK | {"tentative": "free"}}}
    assert run_import(tmp_path, tentative).out == "created 0, updated 1, unchanged 0, bad 0\n"
    assert summarize_calendars(client) == [("work", "busy", "free", 1)]


def test_dry_run_prints_the_same_numbers_and_changes_nothing(client: APIClient, tmp_path: Path) -> None:
    lines = [LINE | {"calendars": {name: calendar}} for name, calendar in [
        ("work", WORK), ("work", WORK), ("home", WORK), ("work", {"intervals": []}), ("home", WORK),
    ]]  # fmt: skip

    dry = run_import(tmp_path, *lines, options=("--dry-run",))

    assert dry.out == "Would be created 1, updated 2, unchanged 2, bad 0\n"
    assert client.get(f"/users/{ANN}").status_code == 404
    assert f"Would be {run_import(tmp_path, *lines).out}" == dry.out


@pytest.mark.usefixtures("ann")
@pytest.mark.parametrize("options", [(), ("--dry-run",)])
def test_a_line_with_too_many_calendars_stores_nothing(
    client: APIClient, tmp_path: Path, options: tuple[str, ...]
) -> None:
    full = {f"c{number}": WORK for number in range(20)}
    run_import(tmp_path, LINE | {"calendars": full})

    result = run_import(
        tmp_path,
        {"email": "bob@example.org", "name": "Bob"},
        {"email": ANN, "name": "Anna", "calendars": {"one more": WORK}},
        options=options,
    )

    assert result.out.endswith("created 1, updated 0, unchanged 0, bad 1\n")
    assert result.err == "line 2: calendars: A user has at most 20 calendars.\nCommandError: Bad lines: 1.\n"
    assert client.get(f"/users/{ANN}").json()["name"] == "Ann"
    assert len(summarize_calendars(client)) == 20
    assert run_import(tmp_path, LINE | {"calendars": full | {"c7": {"intervals": []}}}).code == 0


@pytest.mark.parametrize(
    ("calendars", "message"),
    [
        ([], 'calendars: Expected a dictionary of items but got type "list".'),
        ({f"c{number}": WORK for number in range(21)}, "calendars: At most 20 calendars."),
        ({"": WORK}, "calendars.: A name has up to 64 Latin letters"),
        ({"a\nb": WORK}, "A name has up to 64 Latin letters"),
        ({"work": []}, "calendars.work: Invalid data."),
        ({"work": {}}, "calendars.work.intervals: This field is required."),
        ({"work": WORK | {"url": "https://example.org"}}, "calendars.work.url: Unknown field."),
        ({"work": WORK | {"tentative": "maybe"}}, "calendars.work.tentative: One of busy, free."),
        ({"work": {"intervals": {}}}, "calendars.work.intervals: Expected a list of items"),
        ({"work": {"intervals": [[0, 1]] * 5001}}, "calendars.work.intervals: At most 5000 intervals."),
        ({"work": {"intervals": [[NINE, TEN], [TEN, NINE]]}}, "calendars.work.intervals[1]: Write two minutes"),
        *(
            ({"work": {"intervals": [pair]}}, "calendars.work.intervals[0]: Write two minutes since 1970")
            for pair in ([NINE, NINE], [-1, NINE], [NINE, 10**9], [NINE], [NINE, TEN, TEN], [True, NINE], ["1", "2"], 7)
        ),
    ],
)
def test_invalid_calendars_are_reported_with_their_line(calendars: Any, message: str, tmp_path: Path) -> None:
    result = run_import(tmp_path, LINE | {"calendars": calendars})

    assert (result.code, result.out) == (1, "created 0, updated 0, unchanged 0, bad 1\n")
    assert result.err.startswith("line 1: ")
    assert message in result.err


@pytest.mark.long
@pytest.mark.usefixtures("ann")
def test_the_largest_possible_user_is_exported_and_imported(client: APIClient, tmp_path: Path) -> None:
    meetings = [[NINE + 10 * number, NINE + 10 * number + 5] for number in range(5000)]
    days = {f"{year}-{month:02}-{day:02}": "5" * 24 for year in (2030, 2031, 2032) for month in range(1, 13)
            for day in range(1, 28)}  # fmt: skip
    everything = {"calendars": {f"calendar {number}": {"intervals": meetings} for number in range(20)}}
    assert run_import(tmp_path, LINE | everything | {"overrides": days, "week": "01" * 336}).code == 0

    exported = call("export_users").out

    assert len(exported) < 2**21
    assert json.loads(exported)["calendars"] == everything["calendars"]
    assert run_import(tmp_path, json.loads(exported)).out == "created 0, updated 0, unchanged 1, bad 0\n"


@pytest.mark.usefixtures("ann")
def test_pushed_dates_stay_dates_in_an_export_and_follow_the_time_zone_of_an_import(client, tmp_path):
    push(client, "away", {"start": "2030-01-14", "end": "2030-01-15"}, MEETING | {"end": "2030-01-08"}, MEETING)
    line = json.loads(call("export_users").out)
    intervals = line["calendars"]["away"]["intervals"]
    assert sorted(intervals, key=str) == [["2030-01-14", "2030-01-15"], [NINE, "2030-01-08"], [NINE, TEN]]
    assert "unchanged 1" in run_import(tmp_path, line).out
    client.delete(f"/users/{ANN}")

    assert run_import(tmp_path, line | {"timezone": "Asia/Tokyo"}).code == 0

    assert get_busy_times(client) == [
        {"start": "2030-01-07T09:00:00Z", "end": "2030-01-07T15:00:00Z"},
        {"start": "2030-01-13T15:00:00Z", "end": "2030-01-14T15:00:00Z"},
    ]


@pytest.mark.parametrize(
    "pair", [["2030-01-15", "2030-01-14"], ["2030-02-30", TEN], ["2030-01-07T09:00:00Z", TEN], [None, "2030-01-14"]]
)
def test_invalid_dates_are_rejected(client, tmp_path, pair):
    result = run_import(tmp_path, LINE | {"calendars": {"away": {"intervals": [pair]}}})

    assert (result.code, "Either can also be a date." in result.err) == (1, True)


@pytest.mark.usefixtures("ann")
def test_appointments_that_touch_stay_apart_in_an_export_and_an_import(client, tmp_path):
    push(client, "work", MEETING, {"start": MEETING["end"], "end": "2030-01-07T10:30:00Z"})
    calendars = {"work": {"intervals": [[NINE, TEN], [TEN, TEN + 30]]}}
    assert json.loads(call("export_users").out)["calendars"] == calendars
    client.delete(f"/users/{ANN}/calendars/work")

    assert run_import(tmp_path, LINE | {"calendars": calendars}).code == 0

    assert json.loads(call("export_users").out)["calendars"] == calendars
