"""How commands print validation errors."""

import json
from pathlib import Path

from tests.support.commands import call

GRID = [[True, False] * 12] * 7
ERROR = "availability.grid[0][0] and 167 more: An hour must be 0 or 1."


def test_error_of_many_items_is_printed_once() -> None:
    result = call("create_user", "bob@example.org", "Bob", "--availability", json.dumps(GRID))

    assert result.code == 1
    assert result.err.strip().endswith(ERROR)


def test_import_prints_the_error_of_many_items_once(tmp_path: Path) -> None:
    file = tmp_path / "users.json"
    file.write_text(json.dumps({"email": "bob@example.org", "name": "Bob", "availability": GRID}))

    assert f"line 1: {ERROR}\n" in call("import_users", str(file)).err
