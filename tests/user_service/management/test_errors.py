"""How commands print validation errors."""

import json

from tests.support.system.commands import call


def test_error_of_many_items_is_printed_once() -> None:
    result = call("create_user", "bob@example.org", "Bob", "--availability", json.dumps([[True, False] * 12] * 7))

    assert result.code == 1
    assert result.err.strip().endswith("availability.grid[0][0] and 167 more: An hour must be 0 or 1.")
