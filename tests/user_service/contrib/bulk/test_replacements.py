"""A JSON object that replaces the hours of an earlier one shows in the summary."""

import json

import pytest

from tests.support.users.imports import IDA, import_lines


def build_json(**fields):
    return json.dumps({"email": IDA, "name": "Ida Holm", **fields})


MONDAY = {"intervals": [{"day": "monday", "start": "09:00", "end": "12:00"}]}


@pytest.mark.parametrize("options", [[], ["--dry-run"]])
@pytest.mark.parametrize(
    ("field", "first", "second", "report"),
    [
        ("availability", MONDAY, {"intervals": []}, f"the week of {IDA}: Mon 09:00-12:00 → never available"),
        ("overrides", {"2030-12-24": "007000"}, {"2030-12-31": "007000"}, "removed: 1."),
        ("calendars", {"a": {"intervals": [[32000000, 32000060]]}}, {"a": {"intervals": []}}, "calendars (1)"),
    ],
)
def test_summary_reports_hours_that_a_later_json_object_replaces(field, first, second, report, options):
    lines = [build_json(**{field: first}), build_json(**{field: second})]

    assert report in import_lines(*lines, options=options)
