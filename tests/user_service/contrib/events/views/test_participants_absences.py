"""Participants who decline single dates of a series."""

import re
from datetime import date

import pytest
import recurring_ical_events
from django.test import Client
from icalendar import Calendar

from tests.support.meetings.events import ALWAYS, CHOIR, MEETINGS, SERIES, busy_starts
from tests.support.pages.page_bookings import read_dates
from tests.support.pages.parsing import read_form
from user_service.contrib.meetings.models import Participant

SECOND, THIRD = "Tue 19 Mar", "Tue 2 Apr"


@pytest.fixture
def choir(create_event, api_request, create_user, answer):
    """A choir that meets on four Tuesdays, with Ann, a user, and Ben, a guest."""
    event = create_event(**CHOIR)
    create_user("ann@example.org", availability=ALWAYS)
    keys = {"Ben": answer(event, "Ben", {"day": "tuesday", "start": "18:00", "end": "22:00"})}
    saved = api_request("PUT", f"{event.path}/people/Ann", {"email": "ann@example.org"})
    assert api_request("PUT", f"{event.path}/slot", SERIES | {"if_free": False}, event.key).status_code == 200
    return event.path.replace("events", "event"), event.key, keys | {"Ann": saved.json().get("key")}


@pytest.fixture
def visit(choir):
    """Return a function that opens the page in a participant's browser."""

    def visit(key):
        browser = Client(HTTP_HOST="localhost")
        browser.post(f"{choir[0]}/key", {"key": key})
        return browser

    return visit


def press(browser, path, text):
    """Press the button that declines a date, or accepts it again."""
    page = browser.get(path)
    button = re.search(rf'name="(come|miss)" value="([^"]+)" aria-label="\w+: {text}"', page.content.decode())
    assert button, text
    form = {"person": re.search('name="person" value="([^"]+)"', page.content.decode())[1], button[1]: button[2]}
    assert browser.post(f"{path}/absences", read_form(page) | form).status_code == 302


def starts(calendar):
    occurrences = recurring_ical_events.of(Calendar.from_ical(calendar.content)).between(
        date(2030, 1, 1), date(2031, 1, 1)
    )
    return [occurrence.start for occurrence in occurrences]


def test_declining_a_date_frees_the_user_and_is_shown_to_the_organizer(choir, visit, api_request):
    path, key, keys = choir
    ann, organizer = visit(keys["Ann"]), visit(key)

    press(ann, path, SECOND)

    assert busy_starts(api_request) == [MEETINGS[0], *MEETINGS[2:]]
    assert re.fullmatch(f"{SECOND} .* Not attending: Ann", read_dates(organizer.get(path))[1])
    assert starts(ann.get(f"{path}/calendar")) == [MEETINGS[0], *MEETINGS[2:]]
    assert starts(organizer.get(f"{path}/calendar")) == MEETINGS

    press(ann, path, SECOND)
    assert busy_starts(api_request) == MEETINGS
    assert "Not attending: Ann" not in organizer.get(path).content.decode()


def test_guests_can_decline_a_date_and_only_the_organizer_sees_who_did(choir, visit):
    path, key, keys = choir
    ben, ann, organizer = visit(keys["Ben"]), visit(keys["Ann"]), visit(key)

    press(ben, path, SECOND)
    press(ann, path, SECOND)
    press(ben, path, THIRD)

    shown = [row.partition("Cancel this date")[2].strip() for row in read_dates(organizer.get(path))]
    assert list(filter(None, shown)) == ["Not attending: Ann and Ben", "Not attending: Ben"]
    assert "Not attending: Ann" not in ann.get(path).content.decode()


def test_declining_the_first_or_every_date_releases_those_reservations(choir, visit, api_request):
    path, _, keys = choir
    ann = visit(keys["Ann"])

    press(ann, path, "Tue 12 Mar")
    assert busy_starts(api_request) == MEETINGS[1:]
    assert starts(ann.get(f"{path}/calendar")) == MEETINGS[1:]

    for day in (SECOND, THIRD, "Tue 9 Apr"):
        press(ann, path, day)
    assert busy_starts(api_request) == []
    assert ann.get(f"{path}/calendar").status_code == 409
    assert ann.get(path).status_code == 200


@pytest.mark.parametrize(
    ("day", "status"), [("2030-03-13", 302), ("2030-13-13", 400), ("x" * 10_000, 400), ("2030-03-19\n", 400)]
)
def test_declining_a_date_outside_the_series_changes_nothing(choir, visit, api_request, day, status):
    path, _, keys = choir
    ann = visit(keys["Ann"])

    assert ann.post(f"{path}/absences", {"person": "Ann", "miss": day}).status_code == status

    assert busy_starts(api_request) == MEETINGS


def test_others_cannot_decline_for_a_participant(choir, visit, api_request):
    path, _, keys = choir

    visit(keys["Ben"]).post(f"{path}/absences", {"person": "Ann", "miss": "2030-03-19"})

    assert busy_starts(api_request) == MEETINGS


def test_absences_survive_encoding_and_decoding():
    stored = b'{"name":"Ben","key":"1","answered_at":"2029-12-20T09:45:00Z","absences":["2030-03-19"],"new":1}'

    participant = Participant.decode(stored)

    assert participant.absences == (date(2030, 3, 19),)
    assert Participant.decode(participant.encode()) == participant
    assert participant.unknown_fields == {"new": 1}
