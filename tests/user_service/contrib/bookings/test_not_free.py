"""A rejected booking says why each attendee is not free."""

import pytest

from tests.support.meetings.events import ANN, BEN, MONDAY, RED, hour

NEW = "new@example.org"


@pytest.mark.parametrize("series", [{}, {"repeat": "weekly", "until": "2030-01-21"}], ids=["single", "series"])
def test_reasons_are_those_of_common_time(api_request, book, create_user, series):
    day = "2030-01-14" if series else "2030-01-07"
    create_user(NEW)
    api_request("PUT", f"/users/{ANN}/overrides/{day}", {"intervals": []})
    api_request("PUT", f"/users/{BEN}/availability", {"intervals": []})
    api_request("PUT", f"/users/{RED}/overrides/2030-01-08", {"intervals": []})
    book("other", hour(9), RED)

    rejected = book("one", hour(9), ANN, BEN, RED, NEW, **series)

    assert rejected.json()["because"] == {ANN: "date", BEN: "week", RED: "calendar", NEW: "unset"}


def test_link_of_a_poll_learns_no_reason(api_request, book, create_event):
    poll = create_event(**MONDAY)
    api_request("PUT", f"{poll.path}/people/Ann", {"email": ANN})
    api_request("PUT", f"/users/{ANN}/overrides/2030-01-07", {"intervals": []})

    rejected = api_request("PUT", f"{poll.path}/slot", {**hour(9), "if_free": ["Ann"]}, poll.key)

    assert rejected.status_code == 409
    assert "because" not in rejected.json()


def test_reason_is_that_of_the_time_that_the_booking_gains(api_request, book):
    book("one", hour(9), ANN)
    book("other", hour(10), ANN)
    api_request("PUT", f"/users/{ANN}/overrides/2030-01-07", {"intervals": [{"start": "10:00", "end": "12:00"}]})

    longer = book("one", {**hour(9), "end": hour(10)["end"]}, ANN)
    with_buffer = book("one", hour(9), ANN, buffer=15)

    assert longer.json()["because"] == with_buffer.json()["because"] == {ANN: "calendar"}
