"""A seeded walk through the changes of an API series, with a moving clock and requests that die."""

import random
from datetime import date, datetime, time, timedelta
from functools import partial
from itertools import chain, count, pairwise
from typing import NamedTuple
from zoneinfo import ZoneInfo

import pytest

from common.domain.intervals import FOREVER
from common.domain.timezones import to_epoch_minutes
from tests.support.meetings.events import ALWAYS, ANN, BEN, RED
from tests.support.store.crashes import run_until_write
from tests.support.system.commands import call
from user_service.contrib.meetings import store
from user_service.contrib.meetings.services.reserved_time import get_reserved_starts
from user_service.contrib.meetings.tasks import sync_stalled_reservations

BERLIN, FIRST_MONDAY, WEEKS, HOUR = ZoneInfo("Europe/Berlin"), date(2030, 3, 4), 14, timedelta(hours=1)
USERS = (ANN, BEN, "cyd@example.org", RED)


class Meeting(NamedTuple):
    """A regular meeting, or a replacement."""

    start: datetime
    attendees: tuple[str, ...]
    replacement_id: str = ""


class Plan(NamedTuple):
    """What the client sends. Its `start` is always in the first week."""

    weekday: int = 0
    hour: int = 10
    attendees: tuple[str, ...] = (ANN, BEN)
    last_week: int = WEEKS - 1
    skipped_weeks: frozenset[int] = frozenset()

    def start(self, week):
        return datetime.combine(FIRST_MONDAY + timedelta(weeks=week, days=self.weekday), time(self.hour), BERLIN)

    @property
    def until(self):
        return FIRST_MONDAY + timedelta(weeks=self.last_week, days=6)


def to_fields(start):
    return {"start": start.isoformat(), "end": (start + HOUR).isoformat(), "timezone": "Europe/Berlin"}


def follow(old, new, own):
    """Return the attendees of a replacement after those of its series have changed, or None if that is not clear."""
    old, new, own = set(old), set(new), set(own)
    leaving, joining = old - new, new - old
    if own - old and leaving - own:  # it has a substitute
        return None if leaving & own and joining - own else tuple(sorted(own - leaving))
    return tuple(sorted(own - leaving | joining))


class Walk:
    """The model has at most one meeting for each week."""

    def __init__(self, seed, api_request, book, time_machine):
        self.rng, self.api_request, self.book, self.time_machine = random.Random(seed), api_request, book, time_machine
        self.ids = (f"moved-{number}" for number in count())
        self.plan, self.meetings, self.now = Plan(), {}, Plan().start(-1)
        self.wait(timedelta())
        self.put(self.plan)
        self.wait(timedelta(days=13, minutes=7))

    def wait(self, duration):
        self.now += duration
        self.time_machine.move_to(self.now, tick=False)  # or a slow request's lease would outlast the next wait

    def send(self, request):
        """Return the result of a request. Half of them first die at some write, or are sent twice."""
        if self.rng.random() < 0.5:
            run_until_write(request, self.rng.randint(1, 14))
            self.wait(timedelta(seconds=6))
            while store.get_stalled_event_ids():
                sync_stalled_reservations()
        return request()

    def pick_attendees(self):
        return tuple(sorted(self.rng.sample(USERS, self.rng.randint(2, 3))))

    def pick_week(self, is_wanted):
        weeks = [
            week for week, meeting in self.meetings.items() if 0 < week < self.plan.last_week and is_wanted(meeting)
        ]
        return self.rng.choice(weeks) if weeks else None

    def put(self, plan):
        skipped = [str(plan.start(week).date()) for week in sorted(plan.skipped_weeks)]
        rule = {"repeat": "weekly", "until": str(plan.until), "skipped": skipped}
        followed = {
            week: follow(self.plan.attendees, plan.attendees, each.attendees)
            for week, each in self.meetings.items()
            if each.replacement_id and each.start > self.now
        }
        if () in followed.values():  # that cancels a replacement, and a repeat then restores its date
            return
        status = self.send(partial(self.book, "seminar", to_fields(plan.start(0)), *plan.attendees, **rule)).status_code
        upcoming = [week for week, each in self.meetings.items() if not each.replacement_id and each.start > self.now]
        moves_into_past = any(plan.start(week) <= self.now for week in set(upcoming) - plan.skipped_weeks)
        changes_only_past = not upcoming and plan.start(plan.last_week) <= self.now
        if moves_into_past or changes_only_past or None in followed.values():
            assert status == 400
            return
        assert status in (200, 201)
        for week in range(WEEKS):
            old = self.meetings.get(week)
            if old and old.replacement_id:
                is_beyond = week > plan.last_week and old.start.date() > plan.until
                if is_beyond and plan.last_week < self.plan.last_week and old.start > self.now:
                    del self.meetings[week]
                elif week in followed:
                    self.meetings[week] = old._replace(attendees=followed[week])
            elif not (old and old.start <= self.now):
                self.meetings.pop(week, None)
                if week <= plan.last_week and week not in plan.skipped_weeks and plan.start(week) > self.now:
                    self.meetings[week] = Meeting(plan.start(week), plan.attendees)
        self.plan = plan

    def pass_time(self):
        if self.now < self.plan.start(self.plan.last_week - 2):
            self.wait(timedelta(hours=self.rng.randint(1, 150)))

    def change_attendees(self):
        self.put(self.plan._replace(attendees=self.pick_attendees()))

    def change_time(self):
        self.put(self.plan._replace(weekday=self.rng.randrange(5), hour=self.rng.choice([8, 10, 15])))

    def change_end(self):
        next_week = (self.now.date() - FIRST_MONDAY).days // 7 + 1
        last_week = self.rng.randint(min(next_week + 1, WEEKS - 1), WEEKS - 1)
        if last_week not in self.plan.skipped_weeks and not self.meetings.get(last_week, Meeting(0, ())).replacement_id:
            self.put(self.plan._replace(last_week=last_week))

    def take_break(self):
        """End the series, fail to change it once it is over, and resume it."""
        week = (self.now.date() - FIRST_MONDAY).days // 7 + 1
        if week + 6 < WEEKS and week in self.meetings and not self.meetings[week].replacement_id:
            self.put(self.plan._replace(last_week=week))
            self.wait(self.plan.start(week + 2) - self.now + HOUR)
            self.put(self.plan._replace(hour=12))
            self.check()
            self.put(self.plan._replace(last_week=WEEKS - 1))

    def toggle_skipped_week(self):
        weeks = [week for week in range(1, self.plan.last_week) if self.plan.start(week) > self.now + timedelta(days=7)]
        if weeks:
            self.put(self.plan._replace(skipped_weeks=self.plan.skipped_weeks ^ {self.rng.choice(weeks)}))

    def replace_date(self):
        recent = self.now - timedelta(days=20)
        if week := self.pick_week(lambda meeting: not meeting.replacement_id and meeting.start > recent):
            old, booking_id = self.meetings[week], next(self.ids)
            start = old.start.replace(hour=18) + timedelta(days=self.rng.choice([0, 1, 9]))
            new = Meeting(start, self.pick_attendees(), booking_id)
            if all(start != other.start for other in self.meetings.values()):
                holder = next(item["id"] for item, begins, _ in self.list_meetings() if begins == old.start)
                link = {"booking": holder, "replaces": str(old.start.date())}
                response = self.send(partial(self.book, booking_id, to_fields(start), *new.attendees, **link))
                assert response.status_code in (200, 201)
                self.meetings[week] = new

    def cancel_replacement(self):
        if week := self.pick_week(lambda meeting: meeting.replacement_id):
            self.cancel(self.meetings.pop(week).replacement_id)
            self.plan = self.plan._replace(skipped_weeks=self.plan.skipped_weeks | {week})

    def cancel_and_book_again(self):
        self.cancel("seminar")
        made_up = {week for week, each in self.meetings.items() if self.plan.start(week - 1) < self.now < each.start}
        made_up &= {week for week, each in self.meetings.items() if each.replacement_id}
        self.meetings = {week: each for week, each in self.meetings.items() if each.start <= self.now}
        self.check()
        self.put(self.plan._replace(skipped_weeks=self.plan.skipped_weeks | made_up))

    def cancel(self, booking_id):
        if self.rng.random() < 0.5:
            assert self.send(partial(call, "delete_event", booking_id, "--yes")).code in (0, 1)
        else:
            assert self.send(partial(self.api_request, "DELETE", f"/bookings/{booking_id}")).status_code in (204, 404)

    def list_meetings(self):
        items = self.api_request("GET", "/bookings?start=2030-01-01&limit=200").json()["results"]
        return [
            (item, datetime.fromisoformat(meeting["start"]), tuple(item["attendees"]))
            for item in items
            for meeting in item["meetings"]
        ]

    def check(self):
        listed = self.list_meetings()
        assert sorted(each[1:] for each in listed) == sorted(each[:2] for each in self.meetings.values())
        assert all(start <= self.now for item, start, _ in listed if "earlier_part_of" in item)
        for email in USERS:
            starts = sorted(each.start for each in self.meetings.values() if email in each.attendees)
            assert all(earlier + HOUR <= later for earlier, later in pairwise(starts))
            reserved = get_reserved_starts([email], 0, FOREVER).values()
            assert sorted(chain.from_iterable(reserved)) == list(map(to_epoch_minutes, starts))


@pytest.mark.parametrize("seed", [0, *(pytest.param(seed, marks=pytest.mark.long) for seed in range(1, 5))])
def test_held_meetings_stay_and_upcoming_ones_are_as_asked(api_request, book, create_user, time_machine, seed):
    create_user(USERS[2], availability=ALWAYS)
    walk = Walk(seed, api_request, book, time_machine)
    steps = [
        *[walk.pass_time, walk.replace_date] * 3,
        *[walk.change_attendees] * 2,
        walk.take_break,
        walk.change_time,
        walk.change_end,
        walk.toggle_skipped_week,
        walk.cancel_replacement,
        walk.cancel_and_book_again,
    ]

    for _ in range(50 if seed else 15):
        walk.rng.choice(steps)()
        walk.check()
