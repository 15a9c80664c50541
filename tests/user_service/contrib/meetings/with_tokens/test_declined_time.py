"""Ben declines Ann's booking on Monday at 9:00, or its second date. Then it moves, step by step."""

from dataclasses import replace

import pytest

from tests.support.meetings.meeting_model import Time
from tests.support.meetings.moved_series import DAY, WEEKLY, get_api_path, get_attended
from tests.support.meetings.office import format_schedule, local
from tests.support.pages.page_polls import read_text

pytestmark = pytest.mark.quick

SINGLE = replace(WEEKLY, repeat=None)


class Booking:
    """`scope` says what Ben has declined, and what moves."""

    def __init__(self, office, scope):
        self.office, self.scope = office, scope
        self.model = SINGLE if scope == "meeting" else WEEKLY
        self.period = 0 if scope == "meeting" else 1
        self.path = office.book(self.model, "Ben")
        office.receive()
        fields = {"person": "Ben", "miss": DAY} if "date" in scope else {"remove": "Ben"}
        assert office.use_link("Ben", self.path, **fields).status_code == 200

    def slot(self, offset):
        return self.model.slot(self.period, Time(0, offset, 60))

    def move(self, offset):
        """Move it to this many minutes after 9:00, and return whether Ben attends then."""
        if self.scope == "moved date":
            response = self.office.move_date(self.path, DAY, self.slot(offset))
        else:
            response = self.office.reschedule(self.path, replace(self.model, time=Time(0, offset, 60)))
        assert response.status_code == 302
        return self.slot(offset) in get_attended(self.office, "Ben")

    def block(self, offset):
        for period in self.model.periods if self.scope == "series" else [self.period]:
            self.office.block("Ben", self.model.slot(period, Time(0, offset, 60)))


@pytest.fixture(params=["meeting", "series", "date of a series", "moved date"])
def booking(request, office):
    return Booking(office, request.param)


def test_small_moves_do_not_drag_a_decline(booking):
    assert [booking.move(offset) for offset in (30, 45, 60)] == [False, False, True]


def test_he_is_invited_once_he_is_free(booking):
    booking.block(180)

    assert [booking.move(offset) for offset in (180, 225, 240)] == [False, False, True]


def test_declined_time_is_kept_while_he_is_busy(booking):
    booking.block(180)

    assert [booking.move(offset) for offset in (180, 15, 60)] == [False, False, True]


def test_search_counts_him_as_busy_at_the_declined_time(booking):
    booking.move(30)
    start, end = booking.slot(0)
    query = {"emails": [booking.office.emails["Ben"]], "start": start, "end": end + 120}

    result = booking.office.call(
        "POST", "/users/availability/query", query | {"booking": booking.path.rpartition("/")[2]}
    ).json()

    assert result["busy"] == {booking.office.emails["Ben"]: [[start, end]]}


@pytest.mark.parametrize("scope", ["series", "date of a series"])
def test_skipping_and_restoring_a_date_invites_nobody_who_is_busy(office, scope):
    booking = Booking(office, scope)
    booking.block(180)
    booking.move(180)
    attended = get_attended(office, "Ben")

    for action in ("skip", "hold"):
        assert office.organize(f"{booking.path}/slot", **{action: WEEKLY.date(3)}).status_code == 302

    assert get_attended(office, "Ben") == attended


def test_decline_of_a_series_covers_the_dates_that_were_added_later(office):
    path = office.book(replace(WEEKLY, last=1), "Ben")
    office.receive()
    office.use_link("Ben", path, remove="Ben")
    office.reschedule(path, WEEKLY)

    later = replace(WEEKLY, time=Time(0, 15, 60), skipped=frozenset([0, 1]))
    assert office.reschedule(path, later).status_code == 302

    assert get_attended(office, "Ben") == []


def test_decline_through_the_api_has_its_time_too(office):
    path = office.book(SINGLE, "Ben")
    office.call("DELETE", f"{get_api_path(path)}/people/Ben", token=office.get_token("Ben"))
    again = office.api_request("DELETE", f"{get_api_path(path)}/people/Ben", office.get_token("Ben"))

    for offset in (30, 60):
        moved = replace(SINGLE, time=Time(0, offset, 60))
        office.call("PUT", f"{get_api_path(path)}/slot", format_schedule(moved), office.get_token("Ann"))

    assert (again.status_code, get_attended(office, "Ben")) == (404, moved.meetings)


@pytest.mark.parametrize("is_typed", [False, True])
def test_organizer_reads_that_he_stays_declined(office, is_typed):
    booking = Booking(office, "meeting")
    url, (start, end) = f"{booking.path}/reschedule", map(local, booking.slot(30))

    if is_typed:
        page = office.organize(url, begin=f"{start:%Y-%m-%dT%H:%M}", duration=60)
    else:
        page = office.browsers["Ann"].get(url, {"start": start.isoformat(), "end": end.isoformat()})

    assert "Ben has declined, and won’t get an email. They will still count as declined." in read_text(page)
    assert office.confirm(url, page).status_code == 302


def test_organizer_reads_that_he_still_cannot_come_on_a_moved_date(office):
    booking = Booking(office, "moved date")
    start, _ = map(local, booking.slot(30))

    page = office.organize(f"{booking.path}/reschedule?date={DAY}", begin=f"{start:%Y-%m-%dT%H:%M}", duration=60)

    assert "Ben can’t come, and won’t get an email." in read_text(page)
