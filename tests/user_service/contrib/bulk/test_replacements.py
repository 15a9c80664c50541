"""A JSON object that replaces the hours of an earlier one gets a warning."""

import json

import pytest

from tests.support.commands import call

IDA = "ida@example.org"


def import_lines(*lines):
    """Return the messages about lines, which a dry run must print too."""
    messages = []
    for options in (["--dry-run"], []):
        result = call("import_users", "-", *options, stdin="\n".join(lines))
        assert result.code == 0, result.err
        messages.append([line for line in result.err.splitlines() if line.startswith("line ")])
    assert messages[0] == messages[1]
    return messages[0]


def build_json(**fields):
    return json.dumps({"email": IDA, "name": "Ida Holm", **fields})


def test_weeks_whose_bitmasks_have_the_same_hash_are_told_apart():
    """Python's hash of an integer repeats every 61 bits."""
    assert len(import_lines(*(build_json(week=f"{1 << shift:0672b}") for shift in (0, 61)))) == 1


MONDAY = {"intervals": [{"day": "monday", "start": "09:00", "end": "12:00"}]}


@pytest.mark.parametrize(
    ("field", "first", "second", "label"),
    [
        ("availability", MONDAY, {"intervals": []}, "the week"),
        ("overrides", {"2030-12-24": "007000"}, {"2030-12-31": "007000"}, "the overrides"),
        ("calendars", {"a": {"intervals": [[32000000, 32000060]]}}, {"a": {"intervals": []}}, "the calendar 'a'"),
    ],
)
def test_later_json_object_replaces_hours_with_a_warning(field, first, second, label):
    unrelated = build_json(calendars={"other": {"intervals": []}})

    [warning] = import_lines(*[build_json(**{field: first})] * 2, unrelated, build_json(**{field: second}))

    assert warning.startswith(f"line 4: warning: This replaces {label} that line 2 gives for {IDA}.")
    assert "one object" in warning


def test_order_of_equal_overrides_does_not_matter():
    days = ["2030-12-24", "2030-12-31"]

    assert import_lines(*(build_json(overrides=dict.fromkeys(order, "007000")) for order in (days, days[::-1]))) == []
