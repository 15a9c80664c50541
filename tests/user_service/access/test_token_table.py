"""The table of tokens in the browsable API."""

import re

from tests.support.pages.browsable import HTML, MARKUP, read_caption, read_row_links, read_rows


def test_table_names_each_token_and_leads_to_it(api_request, ann):
    token = api_request("POST", "/tokens", ann, {"name": MARKUP, "scopes": ["self"]}).json()

    page = api_request("GET", "/tokens", ann, **HTML)

    [row] = [row for row in read_rows(page) if row["Name"] == MARKUP]
    assert (row["Scopes"], row["Last used"]) == ("self", "never")
    assert re.fullmatch(rf"\w+ \d+ \w+( \d+)?, {token['expires_at'][11:16]}", row["Expires"])
    assert {MARKUP: f"/tokens/{token['id']}"} in read_row_links(page)
    assert read_caption(page) == "2 rows. Times are in UTC."
