"""Notes about calendars that may be out of date, on the page Find a time."""

from typing import Any

import pytest
from django.test import Client

from suggestion_service import clients
from tests.support.api.stub_server import StubServer, respond_with
from tests.support.pages.find_page import WEEK, page_text
from tests.support.scheduling.reference_model import minute
from tests.support.users.factories import email

ANN, BOB = email("ann"), email("bob")
NINE, ELEVEN = minute("2030-01-07T09:00Z"), minute("2030-01-07T11:00Z")
MONDAY, TUESDAY = minute("2030-01-07T14:00Z"), minute("2030-01-08T00:00Z")
VALID_BODY = {
    "people": [ANN, BOB],
    "names": {BOB: "Bob"},
    "window": [minute("2030-01-07T00:00+01:00"), minute("2030-01-14T00:00+01:00"), "Europe/Berlin"],
    "segments": [[NINE, ELEVEN, "3"]],
    "empty_reason": None,
}


def find(**fields: Any) -> Any:
    """Send the form, and return the page that it leads to."""
    response = Client().get("/find", fields | WEEK, follow=True)
    assert response.status_code == 200, response.content
    return response


@pytest.mark.parametrize(
    "result",
    [
        VALID_BODY,
        VALID_BODY
        | {"segments": [], "empty_reason": {"code": "no_overlap", "blockers": "1", "because": {BOB: "week"}}},
    ],
)
def test_the_page_lists_calendars_that_may_be_out_of_date(
    result: dict[str, Any], monkeypatch: pytest.MonkeyPatch
) -> None:
    readings = {ANN: [MONDAY, TUESDAY], BOB: [None, None]}
    with StubServer() as stub_server:
        monkeypatch.setattr(clients.availability_client, "base_url", stub_server.url)
        stub_server.behave = respond_with(result | {"calendars": [MONDAY, [ANN], [BOB], [ANN], readings]})
        outdated = page_text(find(attendees=[ANN, BOB]))
        stub_server.behave = respond_with(result | {"calendars": [MONDAY, [], [], [], {}]})
        up_to_date = page_text(find(attendees=[ANN, BOB]))

    assert (
        f"A calendar of {ANN} could not be synced lately. Its last sync was on Mon 7 Jan 2030, 15:00. "
        "A calendar of Bob has not been synced yet. "
        f"A calendar of {ANN} is known until Tue 8 Jan 2030, 01:00 only."
    ) in outdated
    assert "may be out of date" not in up_to_date
