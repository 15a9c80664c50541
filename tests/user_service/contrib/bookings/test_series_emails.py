"""What the invitees of a series read when it hands dates to other bookings."""

import pytest

from tests.support.meetings.events import ANN, BEN, FIRST, RED
from tests.support.meetings.series import at


def test_split_alone_sends_no_email(change, travel, receive_emails):
    change(invite=[ANN])
    assert len(receive_emails()) == 1
    travel("03-20T12:00")

    change(FIRST, ANN, RED, invite=[ANN])
    assert receive_emails() == []

    change(FIRST, ANN, RED, invite=[ANN], skipped=["2030-04-01"])
    [(_, text)] = receive_emails()
    assert "Removed from your calendar: Mon 1 Apr" in text.splitlines()


@pytest.mark.parametrize("until", ["2030-04-15", "2030-03-04"])
def test_invitees_who_stay_read_that_the_date_is_replaced(change, move, receive_emails, until):
    guest = "guest@example.org"
    change(until=until, invite=[ANN, BEN, guest])
    receive_emails()

    for _ in range(2):
        assert move("03-04", at("03-04"), ANN, RED).json()["invite"] == [ANN, guest]

    texts = {}
    for message, text in receive_emails():
        texts.setdefault(message["To"], []).append(f"{message['Subject']}\n{text}")
    for email in (ANN, guest):
        assert len(texts[email]) == 2
        assert "Replaced by a separate meeting: Mon 4 Mar" in "".join(texts[email])
        assert not any(word in "".join(texts[email]) for word in ("Removed", "canceled"))
    [text] = texts[BEN]
    assert "Removed from your calendar: Mon 4 Mar" in text or "This series was canceled." in text


def test_new_length_of_a_series_sends_an_email(change, receive_emails):
    change(invite=[ANN])
    receive_emails()

    change(FIRST | {"end": "2030-03-04T11:30"}, invite=[ANN])

    [(_, text)] = receive_emails()
    assert "This meeting has a new time." in text
