"""Ann's page says whose invitation the mail server has rejected. Ben's address is the one that fails."""

import pytest
from django.test import Client

from tests.support.meetings.meeting_model import Meeting
from tests.support.pages.page_polls import read_text
from user_service.contrib.notifications.models import MAX_DELIVERY_ATTEMPTS, MAX_RETRY_DELAY_MINUTES

LABEL, TELL = "Email not delivered", "Tell everyone"
MEETING = Meeting(is_busy=None, kind="page", repeat=None)
TO_BEN = "RCPT TO:<ben@example.org>"
UNKNOWN, BLOCKED, DEFERRED = "550 5.1.1 no such user", "554 5.7.1 blocked", "451 4.7.1 try again later"


def read_page(office, path, name="Ann"):
    return read_text(office.browsers[name].get(path))


def book(office, reply):
    office.mail_server.replies[TO_BEN] = reply
    path = office.book(MEETING, "Ben", "Cleo")
    office.receive()
    return path


@pytest.mark.quick
@pytest.mark.parametrize("reply", [UNKNOWN, BLOCKED])
def test_only_the_organizer_sees_a_rejected_invitation(office, reply):
    path = book(office, reply)

    page = read_page(office, path)

    assert f"Ben {LABEL}" in page
    assert "Cleo Invited" in page
    assert TELL in page
    for other in (read_page(office, path, "Ben"), read_page(office, path, "Cleo"), read_text(Client().get(path))):
        assert LABEL not in other


def test_poll_names_the_participant_too(office):
    path = office.create_poll()
    office.mail_server.replies[TO_BEN] = UNKNOWN
    office.put_slot(path, MEETING)
    assert TELL not in read_page(office, path)

    office.receive()

    page = read_page(office, path)
    assert (page.count(LABEL), f"Ben by their week {LABEL}" in page, TELL in page) == (1, True, True)


def test_deferred_invitation_counts_once_the_worker_has_given_up(office):
    path = book(office, DEFERRED)
    assert LABEL not in read_page(office, path)

    for _ in range(MAX_DELIVERY_ATTEMPTS):
        office.receive(MAX_RETRY_DELAY_MINUTES * 60)

    assert f"Ben {LABEL}" in read_page(office, path)


def test_delivery_of_a_retry_ends_the_label(office):
    path = book(office, BLOCKED)
    office.mail_server.replies.clear()

    office.receive(MAX_RETRY_DELAY_MINUTES * 60)

    page = read_page(office, path)
    assert ("Ben Invited" in page, LABEL in page, TELL in page) == (True, False, False)


def test_meeting_that_is_over_has_no_label(office):
    path = book(office, UNKNOWN)

    office.time_machine.move_to("2030-03-12T00:00:00Z")

    assert LABEL not in read_page(office, path)
