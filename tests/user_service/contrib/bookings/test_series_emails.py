"""What the invitees of a series read when it hands dates to other bookings."""

import pytest
import recurring_ical_events
from icalendar import Calendar

from tests.support.meetings.events import ANN, BEN, FIRST, RED
from tests.support.meetings.series import DATES, at, regular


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


def replay(emails):
    """Return the starts that a calendar shows after these emails, which are about one entry."""
    calendars = [Calendar.from_ical(next(message.iter_attachments()).get_content()) for message, _ in emails]
    assert len({calendar.events[0]["UID"] for calendar in calendars}) == 1
    latest = max(calendars, key=lambda calendar: calendar.events[0]["SEQUENCE"])
    vevents = [] if latest["METHOD"] == "CANCEL" else recurring_ical_events.of(latest).at(2030)
    return sorted(f"{vevent.start:%m-%dT%H:%M}" for vevent in vevents)


@pytest.fixture
def invitation(change, travel, receive_emails):
    """Ben's invitation to a series that skips its second date. It is the Wednesday after the third."""
    change(invite=[BEN], skipped=["2030-03-11"])
    emails = receive_emails()
    travel("03-20T12:00")
    return emails


def test_updates_after_a_split_leave_the_past_in_calendars(invitation, change, travel, receive_emails):
    change(FIRST, BEN, RED, invite=[BEN], skipped=["2030-03-11", "2030-04-01"])
    emails = invitation + receive_emails()
    assert replay(emails) == regular(without=["03-11", "04-01"])

    travel("04-03T12:00")
    change(FIRST, BEN, invite=[BEN], skipped=["2030-03-11", "2030-04-01"], place="Room 2")
    emails += receive_emails()
    assert (len(emails), replay(emails)) == (3, regular(without=["03-11", "04-01"]))


def test_update_gives_past_meetings_no_new_time(invitation, change, receive_emails):
    change(at("03-04", "15:00"), invite=[BEN], skipped=["2030-03-11"])

    assert replay(invitation + receive_emails()) == [f"{day}T15:00" for day in DATES[3:]]


def test_update_omits_a_first_meeting_that_was_corrected(invitation, change, receive_emails):
    change(at("03-18", "10:00"), invite=[BEN], skipped=["2030-03-04", "2030-03-11"], place="Room 2")

    assert replay(invitation + receive_emails()) == regular()[2:]


@pytest.mark.parametrize("is_for_everyone", [True, False])
def test_cancellation_leaves_the_past_in_calendars(invitation, api_request, change, receive_emails, is_for_everyone):
    if is_for_everyone:
        api_request("DELETE", "/bookings/seminar")
    else:
        change(FIRST, ANN, RED, invite=[], skipped=["2030-03-11"])

    [email] = receive_emails()
    message, text = email
    reason = "This series was canceled." if is_for_everyone else "You are no longer invited to this meeting."
    assert reason in text
    assert message["Subject"].startswith("Series ended: " if is_for_everyone else "No longer invited: ")
    assert replay([*invitation, email]) == ["03-04T10:00", "03-18T10:00"]
    [vevent] = Calendar.from_ical(next(message.iter_attachments()).get_content()).events
    assert vevent["DESCRIPTION"] == f"{reason}\nThis entry keeps the meetings that had already begun."


def test_cancellation_before_the_first_meeting_removes_the_entry(change, api_request, receive_emails):
    change(invite=[BEN])
    emails = receive_emails()

    api_request("DELETE", "/bookings/seminar")

    [email] = receive_emails()
    assert email[0]["Subject"].startswith("Series canceled: ")
    assert replay([*emails, email]) == []


def test_next_term_at_the_same_hour_leaves_the_last_one_in_calendars(invitation, change, travel, receive_emails):
    travel("04-17T12:00")

    change(at("05-06", "10:00"), until="2030-05-13", invite=[BEN])

    [email] = receive_emails()
    assert "new time" not in email[1]
    assert replay([*invitation, email]) == [*regular(without=["03-11"]), "05-06T10:00", "05-13T10:00"]


@pytest.mark.parametrize("is_for_everyone", [True, False])
@pytest.mark.parametrize("day", DATES[:2])
def test_late_cancellation_removes_the_meeting_that_has_begun_since(
    change, api_request, travel, receive_emails, is_for_everyone, day
):
    change(invite=[BEN])
    emails = receive_emails()
    travel(f"{day}T08:00")
    assert (api_request("DELETE", "/bookings/seminar") if is_for_everyone else change(invite=[])).status_code < 300

    travel(f"{day}T11:00")

    assert replay(emails + receive_emails()) == regular()[: DATES.index(day)]
