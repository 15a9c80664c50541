"""An email says only what is true when it is written, and a calendar entry only what stays true without an update."""

import json
import re
from dataclasses import replace

import django_redis
import pytest
from django.test import Client

from tests.support.meetings.meeting_model import Time
from tests.support.meetings.moved_series import AFTERNOON, DAY, MOVED, TUESDAY, WEEKLY, get_attended
from tests.support.meetings.office import local
from tests.support.pages.parsing import read_markup
from user_service.contrib.notifications import store as outbox
from user_service.store import keys

REMAINING = "Mon 25 Mar, 09:00 to 10:00, then every week until Mon 1 Apr (Europe/Berlin)"


def receive(office, name="Ben"):
    """Return a person's emails: first the one about the series, if there is one, and then those about moved dates."""
    emails = [email._replace(text=email.text.replace("\r", "")) for email in office.receive() if email.name == name]
    return sorted(emails, key=lambda email: "RRULE" not in email.vevent)


def cancel_series(office, path):
    assert office.organize(f"{path}/change", delete="1", sure="delete").status_code == 302


@pytest.fixture
def running(office):
    """A series whose first date is over, and whose next date was then moved to Tuesday."""
    path = office.book(WEEKLY, "Ben")
    office.receive()
    office.time_machine.move_to(local(WEEKLY.slot(0)[1]))
    office.move_date(path, DAY, MOVED)
    office.receive()
    return path


@pytest.mark.parametrize(
    ("at", "day"), [(TUESDAY, "Tue 19 Mar"), (Time(3, 60, 60), "Thu 21 Mar")], ids=["once", "twice"]
)
def test_each_cancellation_of_a_series_has_the_time_of_its_own_calendar_entry(office, running, at, day):
    office.move_date(running, DAY, WEEKLY.slot(1, at))
    office.receive()

    cancel_series(office, running)

    series, moved = receive(office)
    assert (series.subject, moved.subject) == ("Series ended: Planning", "Series canceled: Planning")
    assert series.text.startswith(f"Ann canceled this series.\n\n{REMAINING}\n\n")
    assert moved.text.startswith(f"Ann canceled this series.\nThat includes this moved date.\n\n{day}, 10:00 to 11:00")


@pytest.mark.parametrize("is_from_release_1_9", [False, True])
def test_cancellation_starts_at_the_next_date_in_the_time_zone_of_its_recipient(office, is_from_release_1_9):
    office.call("PATCH", f"/users/{office.emails['Ben']}", {"timezone": "Europe/London"})
    path = office.book(WEEKLY, "Ben")
    office.receive()
    if is_from_release_1_9:
        redis = django_redis.get_redis_connection()
        [log] = redis.scan_iter(keys.DELIVERY_LOG_PATTERN)
        for field, stored in redis.hgetall(log).items():
            redis.hset(
                log, field, json.dumps({key: value for key, value in json.loads(stored).items() if key != "zone"})
            )
        outbox.enqueue(path.rpartition("/")[2])
        assert office.receive() == []
    office.time_machine.move_to(local(WEEKLY.slot(1)[1]))

    cancel_series(office, path)

    [email] = receive(office)
    assert "\n\nMon 25 Mar, 08:00 to 09:00, then every week until Mon 1 Apr (Europe/London)\n\n" in email.text


def test_decline_of_a_series_omits_the_time_of_its_moved_date(office, running):
    office.use_link("Ben", running, remove="Ben")

    series, _ = receive(office)

    assert f"\n\n{REMAINING}\n\n" in series.text


def test_page_of_a_canceled_series_shows_its_regular_time_and_its_moved_date(office, running):
    cancel_series(office, running)

    page = re.sub("<.*?>", "", read_markup(Client(headers={"Accept-Language": "en-GB"}).get(running)))

    assert "This series was canceled" in page
    assert "Mon 25 Mar, 09:00 to 10:00, every week" in page
    assert "Moved date: Tue 19 Mar, 10:00 to 11:00" in page


@pytest.mark.parametrize("moves_series", [False, True])
def test_date_that_returns_to_its_series_is_shown_at_the_time_at_which_it_takes_place(office, path, moves_series):
    if moves_series:
        office.reschedule(path, replace(WEEKLY, time=TUESDAY))
    else:
        office.move_date(path, DAY, WEEKLY.slot(1))

    _, moved = receive(office)

    time = "Tue 19 Mar, 10:00 to 11:00" if moves_series else "Mon 18 Mar, 09:00 to 10:00"
    assert moved.subject == "Back in the series: Planning"
    assert f"\n\n{time} (Europe/Berlin)\n" in moved.text
    assert not any(word in moved.text.lower() for word in ("previously", "cancel"))


@pytest.mark.parametrize(("period", "moved_day", "start"), [(0, "Mon 11 Mar", "Mon 18"), (1, "Mon 18 Mar", "Mon 11")])
def test_calendar_entry_of_the_series_stays_true_if_its_moved_date_is_canceled(office, period, moved_day, start):
    path = office.book(WEEKLY, "Ben")
    office.receive()
    office.move_date(path, WEEKLY.date(period), WEEKLY.slot(period, TUESDAY))
    update, _ = receive(office)

    office.organize(f"{path}/slot", skip=WEEKLY.date(period))

    assert [email.subject for email in receive(office)] == ["One date canceled: Planning"]
    description = str(update.vevent["DESCRIPTION"])
    assert description.count(moved_day) == description.count(f"No longer at the regular time: {moved_day}") == 1
    assert f"{start} Mar, 09:00 to 10:00, then every week until Mon 1 Apr" in description
    assert not any(text in description for text in ("Tue", "Previously", "has moved"))


def test_no_invitation_denies_a_meeting_on_a_canceled_day_to_which_a_date_has_moved(office, path):
    office.organize(f"{path}/slot", skip=WEEKLY.date(2))
    office.organize(f"{path}/invite", email=office.emails["Cleo"])
    earlier, _ = receive(office, "Cleo")
    assert "No meeting on Mon 25 Mar" in earlier.text

    office.move_date(path, DAY, WEEKLY.slot(2, AFTERNOON))
    assert WEEKLY.slot(2, AFTERNOON) in get_attended(office, "Cleo")  # which does not update her entry of the series
    office.call("PATCH", path.replace("/event/", "/events/"), {"place": "Room 7"}, office.get_token("Ann"))

    later, _ = receive(office, "Cleo")
    assert "Mon 18 Mar has moved to Mon 25 Mar, 13:00" in later.text
    for text in (later.text, later.vevent["DESCRIPTION"], earlier.vevent["DESCRIPTION"]):
        assert "No meeting" not in text
