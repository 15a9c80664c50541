"""The tables that lead from a list to its items in the browsable API."""

import pytest

from tests.support.pages.browsable import HTML, read_row_links, read_rows

CALENDARS = "/users/ann@example.org/calendars"


@pytest.mark.usefixtures("ann")
def test_each_calendar_has_a_row_that_leads_to_it(client):
    client.put(f"{CALENDARS}/work", {"kind": "busy", "intervals": []}, format="json")

    page = client.get(CALENDARS, headers=HTML)

    assert read_row_links(page) == [{"work": f"{CALENDARS}/work"}]


def test_each_participant_has_a_row_that_leads_to_their_answer(client, api_request, lunch):
    name = "<b>Tom & Jerry?"
    api_request("PUT", f"{lunch.path}/people/%3Cb%3ETom%20%26%20Jerry%3F", {"intervals": []})

    page = client.get(lunch.path, headers=HTML)

    assert read_rows(page) == [{"Participant": name}]
    assert api_request("GET", read_row_links(page)[0][name], key=lunch.key).json()["name"] == name
