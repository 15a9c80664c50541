"""Which emails it takes to replace a date of a series, and to save the form of a booking."""

import re

from tests.support.meetings.events import ALWAYS, ANN, FIRST, SEMINAR, hour

EVE = "eve@example.org"  # not a user


def test_replaced_date_is_one_update_and_one_invitation(book, send_emails):
    book("seminar", FIRST, **SEMINAR, invite=[EVE])
    send_emails()
    tuesday = FIRST | {"start": "2030-03-12T10:00", "end": "2030-03-12T11:00"}

    for expected in ([(EVE, "REQUEST")] * 2, []):
        book("moved", tuesday, booking="seminar", replaces="2030-03-11", invite=[EVE])
        assert send_emails() == expected


def test_unchanged_form_sends_no_email(book, client, create_user, send_emails):
    create_user("cy@example.org", availability=ALWAYS, timezone="Europe/Berlin")
    book("one", hour(9), ANN, "cy@example.org", invite=[ANN, EVE])
    send_emails()
    page = client.get("/bookings/one", headers={"Accept": "text/html"}).text
    form = dict(re.findall(r'name="(start|end|timezone)" value="(.*?)"', page))

    assert book("one", form, ANN, "cy@example.org", invite=[ANN, EVE]).json()["timezone"] == "Europe/Berlin"
    assert send_emails() == []


def test_new_metadata_sends_no_email(book, send_emails):
    book("one", hour(9), invite=[EVE])
    send_emails()

    assert book("one", hour(9), invite=[EVE], metadata={"room": "2"}).status_code == 200
    assert send_emails() == []
