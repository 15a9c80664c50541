"""Attendees in cities whose clocks agree share a time zone."""

SERIES = {"repeat": "weekly", "until": "2030-04-01", "if_free": False}
SLOT = {"start": "2030-03-04T10:00:00Z", "end": "2030-03-04T11:00:00Z"}
BRITTA, VERA, VICTOR = "britta@example.org", "vera@example.org", "victor@example.org"


def test_series_gets_the_zone_of_most_attendees_and_keeps_it_when_they_change(book, create_user):
    create_user(BRITTA, timezone="Europe/Berlin")
    for email in (VERA, VICTOR):
        create_user(email, timezone="Europe/Vienna")

    booked = book("seminar", SLOT, BRITTA, VERA, VICTOR, **SERIES)
    reduced = book("seminar", SLOT, BRITTA, **SERIES)

    assert booked.json()["timezone"] == reduced.json()["timezone"] == "Europe/Vienna"
