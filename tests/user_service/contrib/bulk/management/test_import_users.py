"""The command import_users."""

import json
import os
import signal
import subprocess
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

import django_redis
import pytest
from rest_framework.test import APIClient

from tests.support.store.redis_data import stored_emails
from tests.support.system.commands import Result, call, command, get_audit_lines, run, run_on_terminal
from tests.support.system.servers import HOST, ROOT, TIMEOUT_SECONDS, eventually, free_port

BOB = {"email": "bob@example.org", "name": "Bob"}
MORNING = {"intervals": [{"day": "monday", "start": "09:00", "end": "12:00"}]}
DIGITS = "0" * 9 + "111" + "0" * 156
HEX = f"{int(DIGITS, 2):042x}"
INTERRUPTED = "Interrupted, and safe to repeat. At least: "

Import = Callable[..., Result]


def join_lines(*lines: object) -> str:
    return "".join(f"{line if isinstance(line, str) else json.dumps(line)}\n" for line in lines)


@pytest.fixture
def import_lines(tmp_path: Path) -> Import:
    """Import lines, texts or objects, from a file."""

    def import_lines(*lines: object, options: tuple[str, ...] = ()) -> Result:
        file = tmp_path / "users"
        file.write_text(join_lines(*lines), encoding="utf-8")
        return call("import_users", str(file), *options)

    return import_lines


def get_line_errors(result: Result) -> list[str]:
    return [line for line in result.err.splitlines() if line.startswith("line ")]


def get_intervals(client: APIClient, email: str) -> Any:
    return client.get(f"/users/{email}/availability").json()["intervals"]


def test_header_cannot_control_the_terminal_or_start_a_line(import_lines: Import) -> None:
    result = import_lines('Name,Email,"A\x1b[2J\nB"', "Bob,bob@example.org,x")

    assert "Columns left out: A [2J B.\n" in result.err


def test_error_of_many_items_is_printed_once(import_lines: Import) -> None:
    result = import_lines(BOB | {"availability": [[True, False] * 12] * 7})

    assert get_line_errors(result) == ["line 1: availability.grid[0][0] and 167 more: An hour must be 0 or 1."]


def test_json_lines_are_imported_from_standard_input(client: APIClient) -> None:
    ann = BOB | {"email": " Bob@Example.org ", "timezone": "Asia/Tokyo", "availability": MORNING}
    cyd = {"email": "cyd@example.org", "name": "Cyd", "week": HEX, "created_at": "2026-01-02T03:04:05.000006Z"}

    result = call("import_users", "-", stdin=join_lines(ann, "", cyd))

    assert result[:2] == (0, "created 2, updated 0, unchanged 0, bad 0\n")
    assert result.err.startswith("New users with hours who are in UTC, because the file gives no time zone: 1.")
    assert client.get("/users/bob@example.org").json()["timezone"] == "Asia/Tokyo"
    assert get_intervals(client, "bob@example.org") == get_intervals(client, "cyd@example.org") == MORNING["intervals"]
    cyd = client.get("/users/cyd@example.org").json()
    assert cyd["created_at"] == cyd["updated_at"] == "2026-01-02T03:04:05.000006Z"


@pytest.mark.quick
def test_csv_is_imported_and_unused_columns_are_named(import_lines: Import, client: APIClient) -> None:
    result = import_lines(
        "name,email,intervals,timezone,week,shoe size",
        '"Baker, ""Bob""",bob@example.org, monday 09:00-10:00; Monday 10:00 - 12:00 ,Asia/Tokyo,,1',
        "Cyd,cyd@example.org,Mon 9-12,UTC,",
        "Dee,dee@example.org,Mon 9am-12pm,UTC,",
        f"Eva,eva@example.org,,,{HEX}",
    )

    assert (result.code, result.out) == (0, "created 4, updated 0, unchanged 0, bad 0\n")
    assert result.err.splitlines() == [
        "Columns used: email: email; name: name; timezone: timezone; availability: intervals.",
        "Columns left out: week, shoe size.",
        'Read from line 2: Baker, "Bob" <bob@example.org>, Asia/Tokyo, Mon 09:00-12:00',
        "Read from line 3: Cyd <cyd@example.org>, UTC, Mon 09:00-12:00",
        "Read from line 4: Dee <dee@example.org>, UTC, Mon 09:00-12:00",
    ]
    bob = client.get("/users/bob@example.org").json()
    assert (bob["name"], bob["timezone"]) == ('Baker, "Bob"', "Asia/Tokyo")
    for name in ("bob", "cyd", "dee"):
        assert get_intervals(client, f"{name}@example.org") == MORNING["intervals"]
    assert get_intervals(client, "eva@example.org") == []


def test_bad_json_lines_are_reported_and_the_others_are_imported(import_lines: Import, client: APIClient) -> None:
    result = import_lines(
        {"email": "nobody", "name": ""},
        '{"email": "bob',
        BOB,
        ["bob@example.org"],
        BOB | {"nmae": "Bob"},
        BOB | {"week": "f" * 41},
        BOB | {"week": HEX, "availability": MORNING},
        BOB | {"created_at": "2026-01-02"},
        BOB | {"name": "B" * 2**21},
    )

    assert (result.code, result.out) == (1, "created 1, updated 0, unchanged 0, bad 8\n")
    lines = result.err.splitlines()
    assert lines[0] == "line 1: email: Enter a valid email address.; name: This field may not be blank."
    assert lines[1].startswith("line 2: Invalid JSON: ")
    assert [line.partition(":")[0] for line in lines] == [
        "line 1", "line 2", "line 4", "line 5", "line 6", "line 7", "line 8", "line 9", "CommandError",
    ]  # fmt: skip
    assert lines[3].startswith("line 5: nmae: Unknown field.")
    assert lines[4].startswith("line 6: week: A week is 168 binary")
    assert lines[6].startswith("line 8: created_at: Write a time with its offset")
    assert lines[7] == "line 9: A body can have at most 2097152 bytes."
    assert client.get("/users/bob@example.org").status_code == 200


def test_bad_csv_rows_are_reported_and_the_others_are_imported(import_lines: Import) -> None:
    result = import_lines(
        "email,name,intervals",
        "bob@example.org,Bob,monday 9:10-12",
        "bob@example.org,Bob,someday",
        "bob@example.org,Bob,sunday 09:00-05:00",
        ",Bob",
        "cyd@example.org,Cyd,sunday 22:00-24:00",
        'bob@example.org,"Bob,',
    )

    assert (result.code, result.out) == (1, "created 1, updated 0, unchanged 0, bad 5\n")
    lines = get_line_errors(result)
    assert lines[0].startswith("line 2: intervals: Each time in 09:10-12:00 must be a quarter of an hour")
    assert lines[1] == (
        "line 3: intervals: 'someday' is no day. Use a format such as: Mon-Fri 9:00-17:00; Sat 10:00-12:00"
    )
    assert lines[2].startswith("line 4: intervals: 'sunday 09:00-05:00' ends before it starts.")
    assert lines[3] == "line 5: email: This field is required."
    assert lines[4].startswith("line 7: This row has unbalanced quotes")
    assert result.err.endswith("CommandError: Bad lines: 5.\n")


def test_cells_with_line_breaks_count_as_one_row(import_lines: Import, client: APIClient) -> None:
    """A quote in the wrong place must not turn the text of a cell into a user."""
    result = import_lines(
        "email,name",
        "",
        'ann@example.org,"Ann',
        "mallory@example.org,Eve",
        'end"',
        "",
        "nobody,Nobody",
        'bob@example.org," Bob',
        '"',
    )

    assert (result.code, result.out) == (1, "created 2, updated 0, unchanged 0, bad 1\n")
    assert get_line_errors(result)[0] == "line 7: email: Enter a valid email address."
    names = {user["email"]: user["name"] for user in client.get("/users").json()["results"]}
    assert names == {"ann@example.org": "Ann mallory@example.org,Eve end", "bob@example.org": "Bob"}


def test_line_breaks_and_tabs_within_a_name_become_spaces(import_lines: Import, client: APIClient) -> None:
    result = import_lines('{"email": "ann@example.org", "name": "Ann\\r\\n\\tAlbers"}')

    assert (result.code, result.out) == (0, "created 1, updated 0, unchanged 0, bad 0\n")
    assert client.get("/users/ann@example.org").json()["name"] == "Ann Albers"


def test_nothing_is_imported_after_unmatched_quotes(import_lines: Import, client: APIClient) -> None:
    result = import_lines("email,name", "bob@example.org,Bob", 'ann@example.org,"Ann" A', 'mallory@example.org,Eve"')

    assert (result.code, result.out) == (1, "created 1, updated 0, unchanged 0, bad 1\n")
    assert get_line_errors(result)[0].startswith("line 3: This row has unbalanced quotes")
    assert client.get("/users/mallory@example.org").status_code == 404


@pytest.mark.parametrize("lines", [(), ("", ""), ("email,name",), ("email,name", ","), ("[]",)])
def test_empty_file_is_a_success(import_lines: Import, lines: tuple[str, ...]) -> None:
    result = import_lines(*lines)

    assert (result.code, result.out) == (0, "created 0, updated 0, unchanged 0, bad 0\n")


def test_file_errors_exit_with_1(tmp_path: Path) -> None:
    missing = tmp_path / "missing"

    assert call("import_users", str(missing)) == (
        1, "", f"CommandError: Cannot read {missing}: No such file or directory.\n",
    )  # fmt: skip


def test_a_truncated_file_in_utf_16_is_an_error(tmp_path: Path) -> None:
    file = tmp_path / "users.txt"
    file.write_bytes("email,name\nbob@example.org,Bob\n".encode("utf-16")[:-1])

    result = call("import_users", str(file))

    assert result.code == 1
    assert result.err.startswith("CommandError: The file is not Unicode. ")


def test_json_output_has_bad_lines_and_a_summary(import_lines: Import) -> None:
    result = import_lines("email,name,shoe size", "bob@example.org,Bob,1", ",Cyd", options=("--json",))

    bad, summary = map(json.loads, result.out.splitlines())
    assert bad == {"line": 3, "errors": [{"field": "email", "message": "This field is required.", "code": "required"}]}
    assert summary == {
        "created": 1,
        "updated": 0,
        "unchanged": 0,
        "bad": 1,
        "dry_run": False,
        "left_out": ["shoe size"],
    }
    assert result.code == 1


def test_a_second_run_changes_only_values_in_the_file(
    import_lines: Import, client: APIClient, ann: dict[str, Any]
) -> None:
    same = {"email": "ann@example.org", "name": "Ann", "timezone": "Europe/Berlin"}
    assert import_lines(same, same).out == "created 0, updated 0, unchanged 2, bad 0\n"
    assert client.get("/users/ann@example.org").json() == ann

    assert import_lines({"email": "ann@example.org", "name": "Anna"}).out == (
        "created 0, updated 1, unchanged 0, bad 0\n"
    )

    changed = client.get("/users/ann@example.org").json()
    assert changed["updated_at"] > ann["updated_at"]
    assert changed == ann | {"name": "Anna", "updated_at": changed["updated_at"]}
    assert get_intervals(client, "ann@example.org") == MORNING["intervals"]


def test_siblings_with_the_email_of_their_parents_are_an_error(import_lines: Import, client: APIClient) -> None:
    lines = ("Name,Email", "Mia Albers,eva@example.org", "Noah Albers,eva@example.org")

    result = import_lines(*lines)

    assert (result.code, result.out) == (1, "created 1, updated 0, unchanged 0, bad 1\n")
    assert get_line_errors(result)[0].startswith("line 3: line 2 has the same email")
    assert client.get("/users/eva@example.org").json()["name"] == "Mia Albers"
    assert import_lines(*lines[:2], lines[1])[:2] == (0, "created 0, updated 0, unchanged 1, bad 0\n")


def test_contacts_without_an_email_are_counted(import_lines: Import) -> None:
    card = "BEGIN:VCARD\nFN:{}\nTEL:0123\n{}END:VCARD"
    lines = [card.format("Ann", ""), card.format("Bob", "EMAIL:bob@example.org\n"), card.format("Cyd", "")]

    result = import_lines(*lines)

    assert result == (
        0,
        "created 1, updated 0, unchanged 0, bad 0\n",
        "Read from line 5: Bob <bob@example.org>, UTC, no hours\nContacts left out because they have no email: 2.\n",
    )
    assert json.loads(import_lines(*lines, options=("--json",)).out)["without_email"] == 2


@pytest.mark.parametrize("options", [(), ("--dry-run",)])
def test_changed_fields_of_existing_users_are_listed(
    import_lines: Import, ann: dict[str, Any], options: tuple[str, ...]
) -> None:
    assert import_lines(ann, BOB, options=options).err == ""

    busy = {"work": {"intervals": [[31_600_000, 31_600_060]]}}
    lines = ann | {"name": "Anna", "timezone": "Europe/London"}, ann | {"name": "Ann", "calendars": busy}
    shown = "Changes to known users: calendars (1), name (2), timezone (2).\n"
    assert import_lines(*lines, options=options).err.startswith(shown)


def test_new_users_without_a_name_get_the_local_part_of_their_email(
    import_lines: Import, client: APIClient, ann: dict[str, Any]
) -> None:
    result = import_lines("Email address,Nickname", "ann@example.org,", "bob.baker@example.org,")

    assert (result.code, result.out) == (0, "created 1, updated 0, unchanged 1, bad 0\n")
    assert "Read from line 3: (no name) <bob.baker@example.org>, UTC, no hours\n" in result.err
    assert client.get("/users/bob.baker@example.org").json()["name"] == "bob.baker"
    assert client.get("/users/ann@example.org").json() == ann


def test_dry_run_prints_the_same_counts_and_changes_nothing(
    import_lines: Import, client: APIClient, ann: dict[str, Any]
) -> None:
    lines = (BOB, BOB, BOB | {"name": "Rob"}, ann | {"name": "Anna"}, {"email": "nobody"})

    dry = import_lines(*lines, options=("--dry-run",))

    assert (dry.code, dry.out) == (1, "Would be created 1, updated 2, unchanged 1, bad 1\n")
    assert client.get("/users").json()["results"] == [ann]
    assert f"Would be {import_lines(*lines).out}" == dry.out
    assert client.get("/users/bob@example.org").json()["name"] == "Rob"


@pytest.mark.long
def test_unreachable_redis_is_an_error() -> None:
    url = f"redis://{HOST}:{free_port()}/0"

    result = run("user_service", "import_users", "-", stdin=join_lines(BOB), REDIS_URL=url)

    assert (result.code, result.out) == (1, f"{INTERRUPTED}created 0, updated 0, unchanged 0, bad 0\n")
    assert "CommandError: Redis cannot be reached.\n" in result.err


def test_import_that_redis_ends_within_a_batch_says_so_and_can_be_repeated(import_lines, client, ann, caplog):
    """A full Redis accepts the change of Ann, which needs no memory, and then rejects Bob."""
    lines = "Name,Email", "A,ann@example.org", "Bob,bob@example.org"
    redis = django_redis.get_redis_connection()
    redis.config_set("maxmemory", 1)
    try:
        result, as_json = import_lines(*lines), import_lines(*lines, options=("--json",))
    finally:
        redis.config_set("maxmemory", 0)

    assert [user["name"] for user in client.get("/users").json()["results"]] == ["A"]
    assert (result.code, result.out) == (1, f"{INTERRUPTED}created 0, updated 0, unchanged 0, bad 0\n")
    assert json.loads(as_json.out)["interrupted"] is True
    assert get_audit_lines(caplog)[-1] == "command import_users created 0, updated 0, interrupted"
    assert import_lines(*lines).out == "created 1, updated 0, unchanged 1, bad 0\n"


@contextmanager
def running_import(users: int) -> Iterator[subprocess.Popen[str]]:
    """Run the command while it waits for more input after these users."""
    with subprocess.Popen(
        command("user_service", "import_users", "-"),
        cwd=ROOT,
        env=os.environ | {"REDIS_SECONDS": str(TIMEOUT_SECONDS)},
        stdin=subprocess.PIPE,
        stdout=subprocess.PIPE,
        stderr=subprocess.PIPE,
        text=True,
    ) as process:
        assert process.stdin
        process.stdin.write(join_lines(*({"email": f"user{n}@example.org", "name": "User"} for n in range(users))))
        process.stdin.flush()
        yield process


@pytest.mark.long
def test_interrupt_waits_for_the_current_batch_and_prints_the_summary() -> None:
    redis = django_redis.get_redis_connection()
    redis.client_pause(TIMEOUT_SECONDS * 1000, all=False)
    with running_import(1001) as process:
        eventually(lambda: redis.info("clients")["blocked_clients"] == 1, "a batch that is being stored")
        process.send_signal(signal.SIGINT)
        redis.client_unpause()
        out, err = process.communicate(timeout=TIMEOUT_SECONDS)

    assert process.returncode == 130
    assert err.endswith("audit: command import_users created 1000, updated 0\nInterrupted.\n")
    assert out == "created 1000, updated 0, unchanged 0, bad 0\n"
    assert len(stored_emails(redis)) == 1000


@pytest.mark.long
def test_a_terminal_gets_a_progress_bar(tmp_path: Path) -> None:
    file = tmp_path / "users.jsonl"
    file.write_text(join_lines(BOB))

    shown = run_on_terminal("user_service", "import_users", str(file))

    assert shown.code == 0
    assert "100%" in shown.out
    assert "created 1, updated 0" in shown.out


@pytest.mark.parametrize("options", [(), ("--json",), ("--dry-run",)])
def test_columns_used_are_printed_and_can_be_overridden(import_lines: Import, options: tuple[str, ...]) -> None:
    lines = ("Who,Name,Email,Alias", "Bob,Robert,bob@example.org,b@example.org")

    detected = import_lines(*lines, options=options)
    chosen = import_lines(*lines, options=(*options, "--email-column=Alias", "--name-column=1"))

    assert detected.err.startswith("Columns used: email: Email; name: Name.\n")
    assert chosen.err.startswith("Columns used: email: Alias; name: Who.\n")


def test_number_of_removed_overrides_is_reported(import_lines: Import) -> None:
    away = "0" * 24
    import_lines(BOB | {"overrides": dict.fromkeys(["2030-01-07", "2030-01-08", "2030-12-25"], away)})
    holiday = BOB | {"overrides": {"2030-12-25": away}}

    assert "Overrides that would be removed: 2." in import_lines(holiday, options=("--dry-run",)).err
    assert json.loads(import_lines(holiday, options=("--dry-run", "--json")).out)["removed_overrides"] == 2
    assert "Overrides removed: 2." in import_lines(holiday).err
    assert import_lines(holiday).err == ""


def test_import_writes_an_audit_line_unless_it_changes_nothing(import_lines: Import, caplog) -> None:
    import_lines(BOB, options=("--dry-run",))
    import_lines(BOB)
    import_lines(BOB)

    [line] = [record.getMessage() for record in caplog.records if record.name == "audit"]
    assert "import_users" in line
    assert "created 1, updated 0" in line


def test_week_with_two_readings_is_a_bad_row(import_lines):
    result = import_lines("Name,Email,Intervals", "Bob,bob@example.org,Mon 5:30-11:30")

    assert (result.code, result.out) == (1, "created 0, updated 0, unchanged 0, bad 1\n")
    assert "Write 17:30-23:30 or 05:30-11:30" in result.err


@pytest.mark.parametrize("cell", ["flexible", "Mon mornings"])
def test_availability_without_times_is_a_warning_and_keeps_the_stored_week(import_lines, client, ann, cell):
    rows = ["Bob,bob@example.org,Tue 9-12", f"Cyd,cyd@example.org,{cell}", f"Ann,ann@example.org,{cell}"]

    result = import_lines("Name,Email,Availability", *rows, options=("--timezone", "UTC"))

    assert (result.code, result.out) == (0, "created 2, updated 0, unchanged 1, bad 0\n")
    assert get_line_errors(result)[0].startswith("line 3: warning: The availability is not imported.")
    assert get_intervals(client, "ann@example.org") == MORNING["intervals"]


@pytest.mark.parametrize(("options", "verb"), [((), "Renamed"), (("--dry-run",), "Would rename")])
def test_first_renames_are_listed(import_lines, options, verb):
    import_lines("Name,Email", *(f"Old {number},user{number}@example.org" for number in range(22)))
    lines = ["Name,Email", *(f"New {number},user{number}@example.org" for number in range(22))]

    summary = json.loads(import_lines(*lines, options=("--json", "--dry-run")).out)
    result = import_lines(*lines, options=options)

    listed = [f"{verb} user{number}@example.org: Old {number} → New {number}" for number in range(20)]
    assert result.err.splitlines()[-21:] == ["Changes to known users: name (22).", *listed]
    assert len(summary["renames"]) == 20
    assert summary["renames"][0] == {"email": "user0@example.org", "old": "Old 0", "new": "New 0"}


def test_name_column_can_be_repeated_for_the_parts_of_a_name(import_lines, client):
    lines = ("Příjmení;Jméno;E-mail", "Baker;Bob;bob@example.org")

    rejected = import_lines(*lines)
    assert (rejected.code, rejected.out) == (1, "")
    assert "--name-column 'Jméno'" in rejected.err

    assert import_lines(*lines, options=("--name-column", "Jméno", "--name-column", "1")).code == 0
    assert client.get("/users/bob@example.org").json()["name"] == "Bob Baker"


def test_each_section_of_a_report_is_read_with_its_own_header(import_lines, client):
    result = import_lines(
        *("Panelists", "Name,Email", "Ann Albers,ann@example.org", ""),
        *("Attendees", "Joined,Email,First name,Last name", "9:00,bob@example.org,Bob,Baker", ""),
        *("Late", "9:30,cyd@example.org,Cyd,Cole", ""),
        *("By phone", "First name,Joined", "Caller,9:00"),
    )

    assert (result.code, result.out) == (0, "created 3, updated 0, unchanged 0, bad 0\n")
    assert [user["name"] for user in client.get("/users").json()["results"]] == ["Ann Albers", "Bob Baker", "Cyd Cole"]
    assert get_line_errors(result) == [
        "line 9: warning: 'Late' is skipped as a heading.",
        "line 13: warning: This section has no emails, and is skipped.",
    ]


def test_later_section_in_doubt_is_an_error(import_lines):
    result = import_lines(
        *("Name,Email", "Ann Albers,ann@example.org"), *("Name,Parent email", "Bob Baker,pia@example.org")
    )

    assert (result.code, result.out) == (1, "created 1, updated 0, unchanged 0, bad 1\n")
    assert get_line_errors(result)[0].startswith("line 3: This section is skipped. No column for the name")
    assert "--email-column" not in result.err  # the first section would reject it
    assert "a file of its own" in result.err


def test_columns_and_first_users_are_shown_again_when_a_section_has_other_columns(import_lines):
    result = import_lines(
        *("Name,Email", *(f"Host {number},host{number}@example.org" for number in range(4))),
        *("Email,Name", "hal@example.org,Hal"),
        *("First name,Last name,Email,Joined", "Bob,Baker,bob@example.org,9:00"),
    )

    assert [line.partition(" <")[0] for line in result.err.splitlines()] == [
        "Columns used: email: Email; name: Name.",
        "Columns used from line 8: email: Email; name: First name, Last name.",
        "Columns left out: Joined.",
        *(f"Read from line {number + 2}: Host {number}" for number in range(3)),
        "Read from line 9: Bob Baker",
    ]


@pytest.mark.parametrize("cell", ["Mon: 9-17; Tue: ; Wed: 10-14", "- Mon 9-17\n- Tue -\n- Wed 10-14"])
def test_blank_day_is_imported_as_a_day_off(import_lines, client, cell):
    result = import_lines("Name,Email,Availability", f'Bob,bob@example.org,"{cell}"')

    assert "warning" not in result.err
    assert [interval["day"] for interval in get_intervals(client, "bob@example.org")] == ["monday", "wednesday"]


def test_remark_about_days_off_does_not_erase_a_week(import_lines, client):
    import_lines("Name,Email,Availability", "Bob,bob@example.org,Mon 9-17")

    result = import_lines("Name,Email,Availability", "Bob,bob@example.org,Fridays off", "Cyd,cyd@example.org,Mon 9-17")

    assert "line 2: warning: The availability is not imported." in result.err
    assert len(get_intervals(client, "bob@example.org")) == 1
