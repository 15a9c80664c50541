"""A seeded walk through the changes of a series from the pages, with a moving clock and requests that die."""

import random
from dataclasses import replace
from datetime import date, datetime, time, timedelta
from functools import partial
from itertools import chain
from typing import NamedTuple

import pytest

from common.domain.intervals import FOREVER
from tests.support.meetings.meeting_model import FIRST_MONDAY
from tests.support.meetings.moved_series import WEEKLY
from tests.support.meetings.office import USERS, local
from tests.support.meetings.series_pages import SeriesPage
from tests.support.store.crashes import run_until_write
from tests.support.system.commands import call
from user_service.contrib.meetings import store
from user_service.contrib.meetings.services.reserved_time import get_reserved_starts
from user_service.contrib.meetings.tasks import sync_stalled_reservations

WEEKS = 14
UNTIL = FIRST_MONDAY + timedelta(weeks=WEEKS, days=-1)


class Meeting(NamedTuple):
    """Its `start` is a local time."""

    start: datetime
    attendees: frozenset[str]
    is_moved: bool = False


def format_time(start):
    return f"{start:%m-%dT%H:%M}"


class Walk:
    """The model has at most one meeting for each week, and never changes one that has begun."""

    def __init__(self, seed, office):
        self.rng, self.office = random.Random(seed), office
        self.page = SeriesPage(office, office.book(replace(WEEKLY, last=WEEKS - 1), "Ben"))
        self.weekday, self.hour, self.attendees = 0, 9, frozenset(["Ann", "Ben"])
        self.meetings = {week: Meeting(self.start(week), self.attendees) for week in range(WEEKS)}
        self.now = self.start(0) - timedelta(days=3, minutes=37)
        self.wait(timedelta())

    def start(self, week):
        return datetime.combine(FIRST_MONDAY + timedelta(weeks=week, days=self.weekday), time(self.hour))

    def wait(self, duration):
        self.now += duration
        self.page.travel(f"{self.now:%m-%dT%H:%M:%S}")

    def send(self, request):
        """Half of the requests first die at some write, or are sent twice."""
        if self.rng.random() < 0.5:
            run_until_write(request, self.rng.randint(1, 14))
            self.wait(timedelta(seconds=10))
            while store.get_stalled_event_ids():
                sync_stalled_reservations()
        return request()

    def submit(self, request):
        response = self.send(request)
        assert response.status_code == 302, response.text

    def get_upcoming(self, *, with_moved=True):
        upcoming = {week: each for week, each in sorted(self.meetings.items()) if each.start > self.now}
        return {week: each for week, each in upcoming.items() if with_moved or not each.is_moved}

    def pick_week(self):
        """Leave the last two alone, so that the series goes on."""
        return self.rng.choice([week for week in self.get_upcoming() if week < WEEKS - 2] or [None])

    def set_attendees(self, attendees):
        self.attendees = attendees
        self.meetings |= {week: each._replace(attendees=attendees) for week, each in self.get_upcoming().items()}

    def pass_time(self):
        if self.now < self.start(WEEKS - 4):
            self.wait(timedelta(hours=self.rng.randint(1, 150)))

    def change_time(self):
        regular, old = self.get_upcoming(with_moved=False), (self.weekday, self.hour)
        self.weekday, self.hour = self.rng.randrange(5), self.rng.choice([8, 10, 15])
        if self.start(min(regular)) <= self.now:
            self.weekday, self.hour = old
            return
        self.submit(partial(self.page.reschedule, format_time(self.start(min(regular))), until=UNTIL))
        self.meetings |= {week: each._replace(start=self.start(week)) for week, each in regular.items()}

    def invite_or_remove(self):
        name = self.rng.choice(USERS[1:])
        self.submit(partial(self.page.remove if name in self.attendees else self.page.invite, name))
        self.set_attendees(self.attendees ^ {name})

    def decline_and_undo(self):
        if "Ben" in self.attendees:
            self.submit(partial(self.page.remove, "Ben", by="Ben"))
            self.set_attendees(self.attendees - {"Ben"})
            self.pass_time()
            self.submit(partial(self.page.undo_decline, "Ben"))
            self.set_attendees(self.attendees | {"Ben"})

    def move_date(self):
        start = datetime.combine(self.now.date() + timedelta(days=self.rng.randint(1, 20)), time(18))
        if (week := self.pick_week()) is not None and all(start != each.start for each in self.meetings.values()):
            self.submit(partial(self.page.move, f"{self.start(week):%m-%d}", format_time(start)))
            self.meetings[week] = Meeting(start, self.attendees, is_moved=True)

    def cancel_date(self):
        if (week := self.pick_week()) is not None:
            self.submit(partial(self.office.organize, f"{self.page.path}/slot", skip=self.start(week).date()))
            del self.meetings[week]

    def restore_date(self):
        if days := self.page.canceled_dates():
            day = date.fromisoformat(f"2030-{self.rng.choice(days)}")
            week = (day - FIRST_MONDAY).days // 7
            assert week not in self.meetings
            if self.start(week) > self.now:
                self.submit(partial(self.office.organize, f"{self.page.path}/slot", hold=day))
                self.meetings[week] = Meeting(self.start(week), self.attendees)

    def cancel(self):
        self.send(self.rng.choice([self.page.cancel, partial(call, "delete_event", self.page.path, "--yes")]))
        self.meetings = {week: each for week, each in self.meetings.items() if each.start <= self.now}

    def check(self):
        for name in USERS:
            expected = sorted(format_time(each.start) for each in self.meetings.values() if name in each.attendees)
            reserved = chain.from_iterable(get_reserved_starts([self.office.emails[name]], 0, FOREVER).values())
            assert self.page.agenda(name) == expected == sorted(format_time(local(start)) for start in reserved)


@pytest.mark.parametrize("seed", range(3))
def test_begun_meetings_stay_and_upcoming_ones_are_as_asked(office, seed):
    walk = Walk(seed, office)
    steps = [
        *[walk.pass_time] * 3,
        *[walk.change_time, walk.invite_or_remove, walk.move_date] * 2,
        walk.decline_and_undo,
        walk.cancel_date,
        walk.restore_date,
    ]

    for step in [*walk.rng.choices(steps, k=45), walk.cancel]:
        step()
        walk.check()
