"""Parameters with nested names, as axios and PHP send them."""

import pytest

from tests.support.pages.browsable import HTML, read_messages

POOL_ADVICE = "Write pools, without [], such as pools=bob@example.org,cyd@example.org."


@pytest.mark.parametrize(
    ("query", "advice"),
    [
        ({"pools[0][attendees][0]": "bob@example.org", "attendees": "ann@example.org"}, POOL_ADVICE),
        ({"pools[0][attendees][0]": "bob@example.org"}, POOL_ADVICE),
        ({"attendees[0][email]": "ann@example.org"}, "Write attendees, without []."),
    ],
)
def test_nested_name_gets_only_its_right_spelling(client, query, advice):
    response = client.get("/availability/common", query)
    page = client.get("/availability/common", query, headers=HTML)

    assert [error["message"] for error in response.json()["errors"]] == [advice]
    assert (page.status_code, advice in read_messages(page, "alert")) == (400, True)
