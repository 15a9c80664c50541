"""Lists of people in the layouts of many products and languages. The expected values are model-labelled.

Each list must create the user `email` with one of `names`, and none of the users in `never`. If it `may_be_rejected`,
the command may instead import nobody and ask for the columns.
"""

import json
from pathlib import Path

import pytest

from tests.support.system.commands import call

LISTS = json.loads(Path(__file__).with_name("people_lists.json").read_text(encoding="utf-8"))
# Each has one row with a masked address, or without an address.
WITH_A_BAD_ROW = {"gmeet", "linkedin"}
# Some of their rows have hours that cannot be read, such as "Lu-Vi 9-17".
WITH_BAD_HOURS = {"avail_de", "avail_es", "avail_evening", "avail_forms", "avail_fr"}


@pytest.mark.parametrize("key", LISTS)
def test_list_gives_the_expected_user(client, key):
    expected = LISTS[key]

    result = call("import_users", "-", stdin=expected["text"])
    if key in WITH_BAD_HOURS:
        assert (result.code, ": intervals: " in result.err) == (1, True)
        result = call("import_users", "-", "--availability-column", "none", stdin=expected["text"])

    names = {user["email"]: user["name"] for user in client.get("/users").json()["results"]}
    if expected["may_be_rejected"] and not names:
        assert result.code == 1
        assert "--email-column" in result.err
    else:
        assert names[expected["email"]] in expected["names"]
        assert names.keys().isdisjoint(expected.get("never", []))
        assert result.out.endswith(f"bad {int(key in WITH_A_BAD_ROW)}\n")
