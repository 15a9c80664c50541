"""Random sequences of changes to a page booking, an API booking and a poll, through the real routes, Redis and sender.

After each step, these invariants hold:

1. The dates on which a person is expected are those on which they are busy, those in their calendar after replaying
   their emails, and those that their feed, the meeting's file and `list_meetings` show. The poll's page names the dates
   that they are left out of, and its queries do not list them as available then.
2. Nobody is expected at two meetings at once, unless a caller forced it.
3. A change that takes no busy person's time is not rejected, and a rejected change changes nothing.
4. A decline holds while the meeting overlaps the declined time. After that, a poll leaves the person out. A skipped
   week does not return unasked.
5. A change sends each person one email for each of their calendar entries that it changes, and no other. Someone who
   is left out of all dates gets one email. Someone who has unsubscribed gets none.
6. All of this holds after `change_email`. After `delete_user`, no export, page or Redis key names the user.
7. Whatever is done to a series is done to its moved dates. Each of them is a calendar entry of its own.
8. No key takes marks from their owner, and neither does a correction of a week, even with ACCESS=open.
9. The poll's page says that its time was canceled, or which time it had before.

In the poll, Cleo has marked all hours but one, which overrules her calendars but not her meetings. Ben uses his week,
until he corrects it to the same marks.
The guest Dan has marked all hours. Reopening takes a declined time out of these marks.
Either the poll needs both users, or a quorum of one. A user is left out of the dates of which it reserves nothing.

The reference model decides who is expected when, and so checks 3, 4 and 7.
"""

import re
from collections import Counter
from dataclasses import replace
from itertools import combinations

import django_redis
import pytest
from django.test import Client, override_settings
from hypothesis import settings
from hypothesis import strategies as st
from hypothesis.stateful import RuleBasedStateMachine, initialize, precondition, rule, run_state_machine_as_test

from common.domain.timezones import from_epoch_minutes
from tests.support.meetings.meeting_model import (
    FIRST_TIME,
    TIMEZONE,
    Destination,
    Meeting,
    Time,
    destinations,
    first_destinations,
    minutes,
    obstacles,
    periods,
    repeats,
    times,
)
from tests.support.meetings.office import GUEST, USERS, local
from tests.support.pages.page_polls import open_browser, read_text, save
from tests.support.store.redis_data import find_keys_containing
from tests.support.system import commands

attendees = st.sampled_from(["Ben", "Ben", "Cleo", GUEST])
buffers = st.sampled_from([0, 0, 15])
kinds = st.sampled_from(["page", "page", "api", "poll"])
kinds_with_pages = st.sampled_from(["page", "page", "poll"])

UNMARKED = "monday.10"
MARKED = sorted({f"{day}.{hour:02}" for day in ("monday", "tuesday") for hour in range(8, 15)} - {UNMARKED})


def to_quarter(minute):
    """Return the quarter of the week, as marks have it."""
    return f"{local(minute):%A.%H}".lower(), minute % 60 // 15


def to_quarters(slots):
    return {to_quarter(minute) for slot in slots for minute in range(*slot, 15)}


class MeetingMachine(RuleBasedStateMachine):
    """`meetings` has the model of each kind of meeting that is scheduled."""

    def __init__(self, open_office):
        super().__init__()
        self.office = open_office()
        self.users = set(USERS)
        self.meetings, self.paths = {}, {"poll": self.office.create_poll()}
        self.office.mark_hours("Cleo", self.paths["poll"], MARKED)
        self.titles = {"page": "Planning", "api": "Interview", "poll": "Choir"}
        self.blocked = {name: {} for name in USERS}  # the minutes of each override, by date
        self.sick = {name: set() for name in USERS}
        self.forced = set()  # the minutes at which a caller has booked someone anyway
        self.unreserved = {name: set() for name in USERS}  # minutes of the poll that it has not taken
        self.unmarked = {"Cleo": {(UNMARKED, quarter) for quarter in range(4)}, GUEST: set()}
        self.declined_quarters = {}  # of the poll, when each person last left it
        self.former_slot = self.former_repeat = None  # of the poll
        self.told = {}  # for each person who is left out of all dates, the start of the meeting that they were told
        self.has_quorum = False
        self.renames = 0

    @initialize(
        page_repeat=repeats,
        api_repeat=repeats,
        poll_repeat=repeats,
        buffer=buffers,
        period=periods,
        kind=kinds_with_pages,
        at=times,
        moved_offset=st.sampled_from([0, 1]),
        first_destination=first_destinations,
        has_quorum=st.booleans(),
        destination=destinations,
    )
    def schedule_all(
        self,
        *,
        page_repeat,
        api_repeat,
        poll_repeat,
        buffer,
        period,
        kind,
        at,
        moved_offset,
        first_destination,
        destination,
        has_quorum,
    ):
        self.set_quorum(has_quorum)
        poll = self.build("poll", poll_repeat, Time(1, 180, 60), {"Ben", "Cleo", GUEST})
        assert self.office.put_slot(self.paths["poll"], poll).status_code == 200
        self.expect("poll", poll)
        self.book_with_api(api_repeat, Time(0, 180, 60), buffer)
        self.call_in_sick("Ben", "api", (period + 1) % 4)
        self.book_in_browser(page_repeat, Time(0, 0, 60), buffer)
        # Most faults need a declined, skipped or moved date, and then a change. Random steps rarely get there.
        self.skip_or_restore(kind, (period + 2) % 4, insists=False)
        moved_period = (period + moved_offset) % 4
        self.move_date(moved_period, first_destination, insists=True)
        self.decline_or_accept_date(kind, "Ben", period)
        self.decline_or_undo(kind, "Cleo")
        self.move_date(moved_period, destination, insists=True)
        self.move(kind, at, insists=False)

    def has_marked_hours(self, kind, name):
        return kind == "poll" and name in self.unmarked

    def has_unmarked_time(self, name, time):
        return not self.unmarked[name].isdisjoint(map(to_quarter, time))

    def is_unmarked(self, kind, name, slot):
        return self.has_marked_hours(kind, name) and to_quarters([slot]) <= self.unmarked[name]

    def get_left_out(self, name):
        """Return the upcoming meetings of the poll that someone has not declined, and that take place without them."""
        if (model := self.meetings.get("poll")) and name in model.unasked:
            return [model.slot(period) for period in model.upcoming]
        if name not in self.users or "poll" not in self.meetings:
            return []
        reserved = set().union(*self.get_reserved("poll", name))
        return [slot for slot in self.meetings["poll"].slots(name) if not minutes(slot) & reserved]

    def get_poll_conflicts(self, old, new, named=()):
        """A meeting that gains time, or for which a user is named, is checked in all the time that they do not have."""
        conflicts = {}
        for name in new.invited:
            had = set().union(*map(minutes, old.slots(name)))
            reserved = set().union(*self.get_reserved("poll", name)) if name in self.users else had
            for period in new.attended(name):
                time = minutes(new.slot(period))
                if (time - had or name in named) and old.is_busy(name, time - reserved, set()):
                    conflicts.setdefault(name, set()).add(period)
        return conflicts

    def get_reserved(self, kind, name):
        """Return the minutes that each meeting takes from a user."""
        slots = [slot for slot in self.meetings[kind].slots(name) if not self.is_unmarked(kind, name, slot)]
        return [minutes(slot) - (self.unreserved[name] if kind == "poll" else set()) for slot in slots]

    def get_other_meetings(self, kind, name):
        return set().union(
            *(time for other in self.meetings.keys() - {kind} for time in self.get_reserved(other, name))
        )

    def build(self, kind, repeat, at, invited, buffer=0):
        def is_busy(name, time, buffer_time):
            others = self.get_other_meetings(kind, name) if name in self.users else set()
            if self.has_marked_hours(kind, name):
                return self.has_unmarked_time(name, time) or bool(others & time)
            appointments = self.sick[name] | others
            return bool(appointments & (time | buffer_time) or set().union(*self.blocked[name].values()) & time)

        organizer = "Ann" if kind == "page" else ""
        return Meeting(
            is_busy=is_busy,
            kind=kind,
            repeat=repeat,
            time=at,
            buffer=buffer,
            organizer=organizer,
            invited=frozenset(invited),
            now=self.office.now,
        )

    def get_upcoming(self, kind):
        model = self.meetings.get(kind)
        return model if model and model.upcoming else None

    def get_moved_periods(self):
        model = self.get_upcoming("page")
        return [period for period in model.upcoming if period in model.moved] if model else []

    # What the organizer does

    @rule(has_quorum=st.booleans())
    def set_quorum(self, has_quorum):
        self.has_quorum = has_quorum
        path, body = self.paths["poll"].replace("event", "events"), {"min_attendees": 1 if has_quorum else None}
        self.office.call("PATCH", path, body, self.office.poll_key)

    @precondition(lambda self: "page" not in self.meetings)
    @rule(repeat=repeats, at=times, buffer=buffers)
    def book_in_browser(self, repeat, at, buffer):
        requested = self.build("page", repeat, at, self.users, buffer)
        if requested.upcoming:
            expected = self.decide_on_page(replace(requested, invited=frozenset()), requested)
            self.paths["page"] = self.office.book(requested, *self.users - {"Ann"}, title=self.titles["page"])
            assert bool(self.paths["page"]) == bool(expected)
            self.expect("page", expected)

    @precondition(lambda self: "api" not in self.meetings)
    @rule(repeat=repeats, at=times, buffer=buffers)
    def book_with_api(self, repeat, at, buffer):
        requested = self.build("api", repeat, at, {"Ann", "Ben"}, buffer)
        if requested.upcoming:
            self.put_booking(replace(requested, invited=frozenset()), requested)

    @rule(kind=kinds, at=times, insists=st.booleans())
    def move(self, kind, at, insists):
        if old := self.get_upcoming(kind):
            self.change_schedule(old, old.move(at), insists=insists)

    @rule(kind=kinds, last=periods)
    def change_the_last_date(self, kind, last):
        old = self.get_upcoming(kind)
        new = old and old.reschedule(last=last)
        if old and old.repeat and new.upcoming and new.regular:
            self.change_schedule(old, new, insists=False)

    @rule(kind=kinds, period=periods, insists=st.booleans())
    def skip_or_restore(self, kind, period, insists):
        old = self.get_upcoming(kind)
        new = old and old.reschedule(skipped=old.skipped ^ {period})
        if not (old and old.repeat and period <= old.last and new.upcoming and old.slot(period)[0] > old.now):
            return
        if kind == "api":
            self.put_booking(old, new, if_free=not insists)
            return
        url = f"{self.paths[kind]}/slot"
        response = self.office.organize(url, **{"skip" if period in new.skipped else "hold": old.date(period)})
        if not new.is_possible:
            assert response.status_code == (409 if new.regular else 400)
            self.expect(kind, None)
            return
        if kind == "poll":
            self.answer_question(old, new, response, insists=insists, is_restoring=True)
            return
        conflicts = old.conflicts(new)
        assert response.status_code == (200 if conflicts else 302)
        if conflicts and insists:
            assert self.office.confirm(url, response).status_code == 302
            absent = conflicts.keys() - {"Ann"}
            new = new.decline_date(period, absent)
            self.force(new, {name: conflicts[name] for name in conflicts.keys() - absent})
        self.expect(kind, new if insists or not conflicts else None)

    @rule(period=periods, destination=destinations, insists=st.booleans())
    def move_date(self, period, destination, insists):
        """With `insists`, Ann presses *Move without*. Those who had declined and are busy stay declined anyway."""
        old = self.get_upcoming("page")
        if not (old and old.repeat):
            return
        slot = old.locate(period, destination)
        new, expected = old.move_date(period, slot), None
        is_movable = period in old.upcoming and old.regular != [period]
        is_past = period not in new.upcoming
        if is_movable and not is_past and new.is_possible:
            absent = [name for name in old.conflicts(new).keys() - {"Ann"} if insists or (name, period) in old.declined]
            expected = old.reject_if_busy(new.decline_date(period, absent))
        response = self.office.move_date(self.paths["page"], old.date(period), slot, without_blockers=insists)
        error_status = 400 if is_movable and is_past else 409
        assert response.status_code == (302 if expected else error_status)
        self.expect("page", expected)

    @precondition(lambda self: self.get_moved_periods())
    @rule(
        data=st.data(),
        name=st.sampled_from(["Ben", "Cleo"]),
        destination=destinations,
        obstacle=obstacles,
        insists=st.booleans(),
    )
    def move_date_again(self, *, data, name, destination, obstacle, insists):
        period = data.draw(st.sampled_from(self.get_moved_periods()))
        if "declined" in obstacle:
            self.decline_or_accept_date("page", name, period)
        if "left" in obstacle:
            self.decline_or_undo("page", name)
        if "unsubscribed" in obstacle:
            self.unsubscribe("page", name)
        if "busy" in obstacle:
            self.block(name, self.meetings["page"].locate(period, destination))
        self.move_date(period, destination, insists)

    @precondition(lambda self: self.get_moved_periods())
    @rule(data=st.data())
    def cancel_moved_date(self, data):
        self.skip_or_restore("page", data.draw(st.sampled_from(self.get_moved_periods())), insists=False)

    @rule(kind=kinds)
    def rename(self, kind):
        if not (model := self.get_upcoming(kind)):
            return
        self.renames += 1
        title = f"{self.titles[kind].split()[0]} {self.renames}"
        if kind == "api":
            assert self.office.put_booking(model, title=title).status_code == 200
        else:
            token = self.office.poll_key if kind == "poll" else self.office.get_token("Ann")
            self.office.call("PATCH", self.paths[kind].replace("event", "events"), {"title": title}, token)
        self.expect(kind, model, title=title)

    @rule(kind=st.sampled_from(["page", "api"]), name=st.sampled_from(["Ben", "Cleo"]))
    def add_or_remove(self, kind, name):
        old = self.get_upcoming(kind)
        if not old or name not in self.users:
            return
        is_removed = name in old.invited - old.left
        new = old.remove(name) if is_removed else old.add(name)
        if kind == "api":
            self.put_booking(old, new)
            return
        if is_removed:
            response = self.office.organize(f"{self.paths[kind]}/people", remove=name, sure="remove")
        else:
            response = self.office.organize(f"{self.paths[kind]}/invite", email=self.office.emails[name])
        expected = old.decline_if_busy(new)
        assert response.status_code == (302 if expected else 409)
        self.expect(kind, expected, reports=bool(expected) and expected != new)

    @rule(kind=st.sampled_from(["page", "api"]))
    def cancel(self, kind):
        if not (old := self.get_upcoming(kind)):
            return
        if kind == "api":
            self.office.call("DELETE", "/bookings/interview")
        else:
            assert self.office.organize(f"{self.paths[kind]}/change", delete="1", sure="delete").status_code == 302
        self.expect(kind, old.cancel())
        del self.meetings[kind]

    @rule(repeat=repeats, at=times, insists=st.booleans(), corrects_week=st.booleans())
    def reopen_and_schedule_the_poll(self, repeat, at, insists, *, corrects_week=False):
        old = self.meetings["poll"]
        new = self.build("poll", repeat, at, old.invited)
        if not (old.upcoming and new.upcoming):
            return
        self.office.call("DELETE", f"{self.paths['poll'].replace('event', 'events')}/slot", token=self.office.poll_key)
        self.expect("poll", old.cancel())
        for name in old.left & self.unmarked.keys():
            self.unmarked[name] |= self.declined_quarters[name]
        weeks = old.left - self.unmarked.keys()
        if corrects_week and "Ben" not in weeks | self.unmarked.keys():
            self.correct_week()
        new = replace(new, unsubscribed=old.unsubscribed, left=weeks, unasked=weeks)
        if not self.put_slot(self.meetings["poll"], new, insists=insists):
            self.put_slot(self.meetings["poll"], new, insists=True)

    def correct_week(self):
        """Ben unmarks one cell while nobody logs in."""
        path = f"{self.paths['poll'].replace('event', 'events')}/people/Ben/key"
        with override_settings(IS_OPEN=True):
            browser = open_browser(self.office.call("POST", path, token=self.office.poll_key).json()["key"])
            save(browser, self.paths["poll"], free=MARKED)
        self.unmarked["Ben"] = {(UNMARKED, quarter) for quarter in range(4)}

    def change_schedule(self, old, new, *, insists):
        if old.kind == "api":
            self.put_booking(old, new, if_free=not insists)
        elif old.kind == "poll":
            self.reschedule_poll(old, new, insists=insists)
        elif new.slot(new.last, new.time)[1] <= new.now:  # only a moved date is upcoming
            assert self.office.reschedule(self.paths["page"], new).status_code == 400
            self.expect("page", None)
        else:
            expected = self.decide_on_page(old, new, without_blockers=insists)
            response = self.office.reschedule(self.paths["page"], new, without_blockers=insists)
            assert response.status_code == (302 if expected else 409)
            self.expect("page", expected)

    def decide_on_page(self, old, new, *, without_blockers=False):
        """Skip the dates on which Ann is busy, and decline those on which others are."""
        if not new.is_possible:
            return None
        skipping = new.reschedule(skipped=new.skipped | old.conflicts(new).get("Ann", set()))
        new = skipping if skipping.upcoming and skipping.regular else new
        if without_blockers:
            for name in sorted(new.invited - {"Ann"}):
                if old.decline_if_busy(replace(new, invited=frozenset([name]))) is None:
                    new = new.decline(name)
        return old.decline_if_busy(new)

    def put_booking(self, old, new, *, if_free=True):
        conflicts = old.conflicts(new)
        response = self.office.put_booking(new, title=self.titles["api"], if_free=if_free)
        if conflicts and if_free:
            assert response.json()["people"] == [self.office.emails[name] for name in sorted(conflicts)]
            self.expect("api", None)
        else:
            assert response.status_code < 300, response.content
            self.force(new, conflicts)
            self.expect("api", new)

    def reschedule_poll(self, old, new, *, insists):
        """Type a time on the page. Only the API can change the length of a poll's meeting, or its past."""
        _, first_end = new.slot(new.periods[0])
        if new.time.length != 60 or (new.time != old.time and first_end <= self.office.now):
            self.put_slot(old, new, insists=insists)
            return
        url, begin = f"{self.paths['poll']}/slot", f"{local(new.slot(new.periods[0])[0]):%Y-%m-%dT%H:%M}"
        series = {"repeat": new.repeat, "until": new.date(new.last)} if new.repeat else {}
        response = self.office.organize(url, begin=begin, timezone=TIMEZONE, **series)
        if response.status_code == 200:  # "Change the time?"
            response = self.office.confirm(url, response)
        self.answer_question(old, new, response, insists=insists)

    def put_slot(self, old, new, *, insists):
        response = self.office.put_slot(self.paths["poll"], new, **({"if_free": False} if insists else {}))
        is_rejected = not insists and self.is_blocked(old, new, self.users)
        assert response.status_code == (409 if is_rejected else 200), response.text
        self.expect_poll(old, None if is_rejected else new, is_forced=insists)
        return not is_rejected

    def answer_question(self, old, new, response, *, insists, is_restoring=False):
        """The page asks if the poll cannot meet. With `insists`, Ann confirms."""
        asks = self.is_blocked(old, new, new.invited)
        assert response.status_code == (200 if asks else 302), response.text
        if asks and insists:
            assert self.office.confirm(f"{self.paths['poll']}/slot", response).status_code == 302
        self.expect_poll(old, None if asks and not insists else new, is_forced=asks, is_restoring=is_restoring)

    def is_blocked(self, old, new, names):
        """Return whether the poll needs one of these people on a date on which they are not free."""
        conflicts = self.get_poll_conflicts(old, new)
        for period in set().union(*(conflicts.get(name, ()) for name in names)):
            coming = [
                name for name in new.invited if new.is_expected(name, period) and period not in conflicts.get(name, ())
            ]
            if not (self.has_quorum and coming):
                return True
        return False

    def expect_poll(self, old, new, *, is_forced, is_restoring=False, named=()):
        """Unless Ann has forced it, the poll takes only time that it had, or has found free."""
        before = self.get_all_entries("poll")
        conflicts = self.get_poll_conflicts(old, new, named) if new else {}
        for name in self.users - {"Ann"} if new else ():
            had = set().union(*map(minutes, old.slots(name)))
            if is_forced and not is_restoring:
                self.unreserved[name] = set()
                self.forced |= set().union(*map(minutes, new.slots(name))) & self.get_other_meetings("poll", name)
                continue
            reserved = set().union(*self.get_reserved("poll", name))
            busy = set().union(*(minutes(new.slot(period)) for period in conflicts.get(name, ()))) - reserved
            checked = set().union(*(time for time in map(minutes, new.slots(name)) if time - had or name in named))
            self.unreserved[name] = had - reserved if is_forced else (had - reserved - checked) | busy
            self.forced |= busy if is_forced else set()
        self.expect("poll", new, before=before)

    @rule(name=st.sampled_from(["Ben", "Cleo"]))
    def name_in_if_free(self, name):
        old = self.get_upcoming("poll")
        if old and name in self.users - old.left:
            response = self.office.put_slot(self.paths["poll"], old, if_free=[name])
            is_rejected = name in self.get_poll_conflicts(old, old, [name])
            assert response.status_code == (409 if is_rejected else 200), response.text
            self.expect_poll(old, None if is_rejected else old, is_forced=False, named=[name])

    @rule(name=st.sampled_from(["Ben", "Cleo"]), is_open=st.booleans())
    def ask_for_a_new_link(self, name, *, is_open=False):
        if name in self.users - self.meetings["poll"].left:
            path = f"{self.paths['poll'].replace('event', 'events')}/people/{name}/key"
            with override_settings(IS_OPEN=is_open):
                response = self.office.api_request("POST", path, self.office.poll_key)
            assert response.status_code == (403 if self.has_marked_hours("poll", name) and not is_open else 200)
            self.check([])

    def force(self, model, conflicts):
        for period in set().union(*conflicts.values()):
            self.forced |= minutes(model.slot(period))

    # What attendees do, with the link in their first email

    def get_link_holder(self, kind, name):
        """Return the model of a meeting to which this person is invited, and has a link."""
        model = self.get_upcoming(kind)
        return model if model and name in model.invited and (name, self.paths[kind]) in self.office.links else None

    def as_undo(self, model, name):
        """Someone who undoes a decline has no need of their marks: only their other meetings are conflicts."""
        if not self.has_marked_hours(model.kind, name):
            return model
        return replace(model, is_busy=lambda name, time, _buffer: bool(self.get_other_meetings("poll", name) & time))

    @rule(kind=kinds_with_pages, name=attendees)
    def decline_or_undo(self, kind, name):
        old = self.get_link_holder(kind, name)
        if old and name in old.unasked:
            self.say_i_can_come(name)
        elif old:
            has_left = name in old.left
            new = replace(old, left=old.left - {name}) if has_left else old.decline(name)
            expected = self.as_undo(old, name).decline_if_busy(new)
            response = self.office.use_link(name, self.paths[kind], **{"rejoin" if has_left else "remove": name})
            assert response.status_code == (200 if expected else 409)
            before = self.get_all_entries(kind)
            if expected and has_left and kind == "poll" and name in self.users:
                self.unreserved[name] = set()
                self.mark(name, [slot for slot in expected.slots(name) if self.is_unmarked(kind, name, slot)])
            self.expect(kind, expected, reports=True, before=before)

    @rule(name=attendees)
    def say_i_can_come(self, name):
        model, left_out = self.get_link_holder("poll", name), self.get_left_out(name)
        if not (model and left_out):
            return
        free = [slot for slot in left_out if not minutes(slot) & self.get_other_meetings("poll", name)]
        before = self.get_all_entries("poll")
        assert self.office.use_link(name, self.paths["poll"], attend=name).status_code == (200 if free else 409)
        if free and name in self.users:
            self.unreserved[name].update(*map(minutes, left_out))
            self.unreserved[name].difference_update(*map(minutes, free))
        if free:
            self.mark(name, left_out)
            model = replace(model, left=model.left - {name}, unasked=model.unasked - {name})
        self.expect("poll", model, before=before)

    def mark(self, name, slots):
        if self.has_marked_hours("poll", name):
            self.unmarked[name] -= to_quarters(slots)

    @rule(kind=kinds_with_pages, name=attendees, period=periods)
    def decline_or_accept_date(self, kind, name, period):
        old = self.get_link_holder(kind, name)
        if old and old.repeat and name not in old.left and period in old.upcoming:
            new = replace(old, declined=old.declined ^ {(name, period)})
            expected = self.as_undo(old, name).reject_if_busy(new)
            action = "come" if (name, period) in old.declined else "miss"
            response = self.office.use_link(name, self.paths[kind], person=name, **{action: old.date(period)})
            assert response.status_code == (200 if expected else 409)
            self.expect(kind, expected, reports=True)

    @rule(kind=kinds_with_pages, name=attendees)
    def unsubscribe(self, kind, name):
        if old := self.get_link_holder(kind, name):
            assert self.office.use_link(name, self.paths[kind]).status_code == 200
            self.expect(kind, replace(old, unsubscribed=old.unsubscribed | {name}))

    @rule(name=st.sampled_from(USERS), kind=kinds, period=periods, at=times)
    def block_hours(self, name, kind, period, at):
        if model := self.meetings.get(kind):
            self.block(name, model.slot(period, at))

    def block(self, name, slot):
        if name in self.users:
            self.office.block(name, slot)
            self.blocked[name][local(slot[0]).date()] = minutes(slot)

    @rule(name=st.sampled_from(USERS), kind=kinds, period=periods)
    def call_in_sick(self, name, kind, period):
        if name in self.users and (model := self.meetings.get(kind)):
            self.sick[name] |= minutes(self.office.call_in_sick(name, local(model.slot(period)[0]).date()))
            self.check([])

    # What time and operators do

    @precondition(lambda self: local(self.office.now).month == 3)
    @rule()
    def let_two_weeks_pass(self):
        self.wait_until(self.office.now + 14 * 24 * 60)

    def wait_until(self, minute):
        self.office.time_machine.move_to(from_epoch_minutes(minute))
        self.meetings = {kind: replace(model, now=self.office.now) for kind, model in self.meetings.items()}
        if "poll" in self.meetings:
            self.tell_left_out(self.office.emails)  # an entry that is now over has told them
        self.check([])

    @rule(name=st.sampled_from(USERS))
    def change_email(self, name):
        if name in self.users:
            old_email = self.office.emails[name]
            self.office.emails[name] = old_email.replace("@", ".new@")
            assert commands.call("change_email", old_email, self.office.emails[name]).code == 0
            self.office.log_in(name)
            self.check([])
            assert f'"{old_email}"' not in commands.call("export_users").out

    @precondition(lambda self: "Cleo" in self.users and self.renames)  # late, so that most steps have her
    @rule()
    def delete_user(self):
        """Her marked hours go with her."""
        assert commands.call("delete_user", self.office.emails["Cleo"], "--yes").code == 0
        self.users.remove("Cleo")
        reported = [
            "Ann"
            for kind, model in self.meetings.items()
            if kind != "api" and model.upcoming and "Cleo" in model.invited - model.left
        ]
        self.meetings = {kind: model.remove("Cleo") for kind, model in self.meetings.items()}
        self.check(reported)
        pages = [self.office.browsers["Ann"].get(self.paths[kind]).text for kind in self.meetings if kind != "api"]
        for text in (commands.call("export_users").out, *pages):
            assert "Cleo" not in text
            assert self.office.emails["Cleo"] not in text
        for text in ("Cleo", self.office.emails["Cleo"]):
            assert find_keys_containing(django_redis.get_redis_connection(), text) == []

    # The invariants

    def get_entries(self, kind, name):
        """Return the title and the slots of each entry that belongs in a person's calendar, unless it is over."""
        entries = self.meetings[kind].entries(name) if kind in self.meetings else {}
        left_out = self.get_left_out(name) if kind == "poll" else []
        attended = {key: [slot for slot in slots if slot not in left_out] for key, slots in entries.items()}
        title, now = self.titles[kind], self.office.now
        return {key: (title, slots) for key, slots in attended.items() if slots and slots[-1][1] > now}

    def get_all_entries(self, kind):
        return {name: self.get_entries(kind, name) for name in self.office.emails}

    def get_expected(self, kind, name):
        """Return the title and slot of each upcoming meeting in those entries."""
        entries = self.get_entries(kind, name).values()
        return {(title, slot) for title, slots in entries for slot in slots if slot[1] > self.office.now}

    def expect(self, kind, new, *, title=None, reports=False, before=None):
        """Record a change, or None for a rejected one. With `reports`, the organizer hears of it."""
        if new is None:
            self.check([])
            return
        silent = self.meetings.get(kind, new).unsubscribed | new.unsubscribed  # even their removal sends no email
        before = {name: each for name, each in (before or self.get_all_entries(kind)).items() if name not in silent}
        for name in USERS if kind == "poll" else ():
            self.unreserved[name] &= set().union(*map(minutes, new.slots(name)))
        if kind == "poll" and kind in self.meetings:
            self.record_history(self.meetings[kind], new)
        self.meetings[kind], self.titles[kind] = new.save(), title or self.titles[kind]
        recipients = Counter()
        for name, old_entries in before.items():
            entries = self.get_entries(kind, name)
            recipients.update(name for key in old_entries | entries if old_entries.get(key) != entries.get(key))
        if kind == "poll":
            recipients |= Counter(self.tell_left_out(before.keys()))
        self.check(recipients | Counter(["Ann"]) if reports else recipients)

    def record_history(self, old, new):
        self.declined_quarters |= dict.fromkeys(new.left - old.left, to_quarters(new.meetings))
        if old.meetings and dict(old.meetings).keys().isdisjoint(dict(new.meetings)):
            self.former_slot, self.former_repeat = old.slot(old.upcoming[0]), old.repeat

    def tell_left_out(self, names):
        """Return who learns now that the poll takes place without them. A cancellation says that too."""
        model, told = self.meetings["poll"], self.told
        left_out = [name for name in names if self.get_left_out(name) and not self.get_entries("poll", name)]
        self.told = dict.fromkeys(left_out, model.slot(0)[0])
        return [name for name in left_out if told.get(name) != self.told[name]]

    def check_poll(self):
        """Queries, the page and the download agree with the reservations."""
        office, path = self.office, self.paths["poll"]
        model = self.get_upcoming("poll")
        names = (self.users & model.invited) - model.left if model else ()
        busy = office.query_poll(path, model.slot(model.upcoming[0])[0], model.meetings[-1][1]) if names else {}
        for name in self.users & model.left if model else ():
            assert name not in busy
            assert office.read_left_out(name, path) == [local(start).date() for start, _ in self.get_left_out(name)]
        for name in names:
            left_out = self.get_left_out(name)
            assert office.read_left_out(name, path) == [local(start).date() for start, _ in left_out]
            assert office.read_file(path, name) == self.get_expected("poll", name)
            for slot in model.slots(name):
                is_available = not minutes(slot) & set().union(*map(minutes, busy[name]))
                is_free = not model.is_busy(name, minutes(slot), set())
                assert is_available == (is_free and slot not in left_out)

    def check_former_time(self):
        model, slot = self.meetings["poll"], self.former_slot
        page = read_text(Client().get(self.paths["poll"], headers={"Accept-Language": "en-GB"}))
        is_kept = slot and slot[0] in dict(model.meetings) and self.former_repeat in (None, model.repeat)
        is_shown = slot and not is_kept and slot[1] > self.office.now
        expected = [(f"{local(slot[0]):%a %-d %b}", f"{local(slot[0]):%H:%M}")] if is_shown else []
        assert re.findall(r"Previously: (\w+ \d+ \w+).*?(\d\d:\d\d)", page) == expected
        assert bool(re.search(r"Previously: [^(]*, every ", page)) == bool(is_shown and self.former_repeat)
        assert ("The scheduled time was canceled." in page) == (not model.meetings)

    def check(self, recipients):
        office = self.office
        assert Counter(email.name for email in office.receive()) == Counter(recipients)
        if self.get_upcoming("page"):
            assert office.read_file(self.paths["page"]) == self.get_expected("page", "Ann")
        self.check_poll()
        if "poll" in self.meetings:
            self.check_former_time()
        for name in [*self.users, GUEST]:
            silent_kinds = [kind for kind, model in self.meetings.items() if name in model.unsubscribed]
            expected = {kind: self.get_expected(kind, name) for kind in self.titles}
            for kind in silent_kinds:
                office.forget(name, self.titles[kind].split()[0])
            assert office.read_calendar(name) == set().union(*(expected[k] for k in expected if k not in silent_kinds))
            if name == GUEST:
                continue

            times_taken = [time for kind in self.meetings for time in self.get_reserved(kind, name)]
            sick = {minute for minute in self.sick[name] if minute >= office.now}
            assert set().union(*map(minutes, office.read_busy(name))) == sick.union(*times_taken)
            assert office.read_feed(name) == expected["page"] | expected["api"]
            listed = set()
            for kind in self.meetings:
                reserved = set().union(*self.get_reserved(kind, name))
                for title, slots in self.get_entries(kind, name).values():
                    listed.update([(title, slot) for slot in slots if minutes(slot) & reserved][:1])
            assert office.list_meetings(name) == listed
            assert all(one & other <= self.forced for one, other in combinations(times_taken, 2))


@pytest.mark.hypothesis
def test_meetings_keep_their_invariants(open_office):
    is_quick = settings().max_examples < 10  # a step takes a tenth of a second
    budget = settings(max_examples=2 if is_quick else 40, stateful_step_count=10 if is_quick else 30)
    run_state_machine_as_test(lambda: MeetingMachine(open_office), settings=budget)


@pytest.mark.long
@pytest.mark.parametrize("repeat", ["weekly", "fortnightly", "monthly"])
def test_invariants_hold_for_each_change_of_a_moved_date(open_office, repeat):
    """The random walks of the quick profile are too short to reach all of these."""
    machine, tuesday, noon = MeetingMachine(open_office), Time(1, 60, 30), Time(0, 180, 90)

    def move_date(period, place, other=0, at=tuesday, *, insists=False, is_rejected=False):
        old = machine.meetings["page"]
        machine.move_date(period, Destination(place, other, at), insists)
        assert (machine.meetings["page"] == old) == is_rejected

    machine.book_in_browser(repeat, FIRST_TIME, 15)
    move_date(0, "other period", 3)  # across the DST change
    move_date(1, "own day", at=noon)
    move_date(1, "onto other", 0, is_rejected=True)
    machine.decline_or_accept_date("page", "Ben", 0)
    move_date(0, "shifted")
    move_date(0, "after other", 2)
    machine.block_hours("Ben", "page", 1, tuesday)
    move_date(1, "own day", is_rejected=True)
    move_date(1, "own day", insists=True)
    machine.decline_or_undo("page", "Cleo")
    move_date(0, "week after", at=Time(0, 300, 60))
    machine.move("page", Time(0, 15, 60), insists=False)
    machine.decline_or_undo("page", "Cleo")
    machine.rename("page")
    machine.add_or_remove("page", "Cleo")
    machine.add_or_remove("page", "Cleo")
    machine.decline_or_undo("page", "Cleo")
    machine.move("page", Time(1, 180, 60), insists=False)
    machine.unsubscribe("page", "Ben")
    move_date(1, "back")
    move_date(3, "own day")
    machine.change_the_last_date("page", 2)
    machine.skip_or_restore("page", 0, insists=False)
    machine.skip_or_restore("page", 0, insists=False)
    move_date(2, "week after")
    machine.wait_until(machine.meetings["page"].slot(2)[0] - 24 * 60)  # only the moved date is upcoming
    move_date(2, "back", is_rejected=True)
    machine.move("page", FIRST_TIME, insists=False)
    machine.rename("page")
    assert machine.get_moved_periods() == [2]
    machine.cancel("page")


@pytest.mark.long
@pytest.mark.parametrize("has_quorum", [False, True])
def test_invariants_hold_for_each_way_in_which_a_poll_takes_time(open_office, has_quorum):
    """The random walks of the quick profile rarely bring a poll and a booking to the same time."""
    machine = MeetingMachine(open_office)
    machine.set_quorum(has_quorum)
    poll = machine.build("poll", "weekly", Time(1, 0, 60), {"Ben", "Cleo", GUEST})
    machine.office.put_slot(machine.paths["poll"], poll)
    machine.expect("poll", poll)
    machine.book_in_browser("fortnightly", Time(0, 180, 60), 0)

    for insists in (False, True):
        for at in (Time(0, 0, 60), Time(0, 0, 90), Time(0, 60, 60), Time(0, 180, 60), Time(0, 180, 90), Time(1, 0, 60)):
            machine.move("poll", at, insists)
    machine.move("poll", Time(0, 180, 60), insists=True)
    for name in ("Ben", "Cleo"):
        machine.decline_or_undo("poll", name)
        machine.decline_or_undo("poll", name)
        machine.decline_or_accept_date("poll", name, 0)
    machine.reopen_and_schedule_the_poll("weekly", Time(0, 180, 60), insists=False)
    for insists in (False, False, True):
        machine.skip_or_restore("poll", 2, insists)
    machine.cancel("page")
    machine.book_in_browser("weekly", Time(0, 180, 30), 0)


@pytest.mark.long
def test_invariants_hold_for_each_way_in_which_a_user_is_left_out(open_office):
    machine = MeetingMachine(open_office)
    machine.set_quorum(True)
    machine.book_in_browser("fortnightly", Time(0, 180, 60), 0)
    poll = machine.build("poll", "weekly", Time(0, 180, 60), {"Ben", "Cleo", GUEST})
    machine.office.put_slot(machine.paths["poll"], poll)
    machine.meetings["poll"] = poll.cancel()
    machine.expect_poll(poll.cancel(), poll, is_forced=False)
    assert len(machine.get_left_out("Ben")) == 2

    machine.say_i_can_come("Ben")
    machine.name_in_if_free("Cleo")
    machine.cancel("page")
    assert len(machine.get_left_out("Ben")) == 2
    machine.say_i_can_come("Ben")
    machine.name_in_if_free("Cleo")
    assert machine.get_left_out("Ben") == machine.get_left_out("Cleo") == []

    machine.book_in_browser("weekly", Time(1, 0, 60), 0)
    machine.move("poll", Time(1, 0, 60), insists=False)  # both miss all dates
    machine.rename("poll")
    machine.move("poll", Time(1, 15, 60), insists=False)
    machine.change_email("Ben")
    machine.cancel("page")
    machine.move("poll", Time(1, 15, 90), insists=False)
    assert machine.get_left_out("Ben") == []

    machine.move("poll", Time(0, 60, 60), insists=False)  # Cleo has not marked this hour
    machine.decline_or_undo("poll", "Cleo")
    machine.decline_or_undo("poll", "Cleo")
    assert machine.get_left_out("Cleo") == []


@pytest.mark.long
@pytest.mark.parametrize("repeat", [None, "weekly"])
def test_invariants_hold_for_each_way_in_which_a_decline_of_a_poll_ends(open_office, repeat):
    machine, names = MeetingMachine(open_office), ("Ben", "Cleo", GUEST)
    poll = machine.build("poll", repeat, Time(1, 0, 60), names)
    machine.office.put_slot(machine.paths["poll"], poll)
    machine.expect("poll", poll)
    machine.book_in_browser("fortnightly", Time(0, 180, 60), 0)
    machine.ask_for_a_new_link("Cleo")

    for name in names:
        machine.decline_or_undo("poll", name)
    machine.move("poll", Time(1, 15, 60), insists=False)
    assert machine.meetings["poll"].unasked == set()
    machine.move("poll", Time(1, 60, 60), insists=False)
    assert machine.meetings["poll"].unasked == set(names)
    machine.move("poll", Time(0, 180, 60), insists=False)
    machine.change_email("Ben")
    for name in names:
        machine.say_i_can_come(name)
    machine.move("poll", Time(0, 60, 60), insists=True)
    for name in names:
        machine.say_i_can_come(name)

    for name in names:
        machine.decline_or_undo("poll", name)
    machine.reopen_and_schedule_the_poll(repeat, Time(0, 60, 60), insists=False)
    assert machine.meetings["poll"].unasked == {"Ben"}
    machine.reopen_and_schedule_the_poll(repeat, Time(1, 60, 60), insists=False)
    machine.say_i_can_come("Ben")
    assert machine.meetings["poll"].left == set()


@pytest.mark.long
def test_user_who_keeps_only_past_dates_is_told_each_new_time(open_office):
    machine = MeetingMachine(open_office)
    machine.set_quorum(True)
    poll = machine.build("poll", "weekly", Time(1, 180, 60), {"Ben", "Cleo", GUEST})
    machine.office.put_slot(machine.paths["poll"], poll)
    machine.expect("poll", poll)
    machine.book_in_browser("weekly", Time(0, 0, 90), 0)
    machine.wait_until(poll.slot(3)[0] - 3 * 24 * 60)

    for at in (Time(0, 15, 90), Time(0, 60, 30), Time(0, 15, 90)):
        machine.move("poll", at, insists=False)
        assert machine.get_left_out("Ben")
    machine.rename("poll")


@pytest.mark.long
@pytest.mark.parametrize("repeat", [None, "weekly"])
def test_invariants_hold_while_small_moves_leave_a_declined_time(open_office, repeat):
    machine = MeetingMachine(open_office)
    machine.book_in_browser(repeat, FIRST_TIME, 0)
    machine.decline_or_undo("page", "Cleo")
    machine.decline_or_accept_date("page", "Ben", 0)
    for name in ("Ben", "Cleo"):
        machine.block_hours(name, "page", 0, Time(0, 180, 60))

    for offset in (15, 180, 15, 60):
        machine.move("page", Time(0, offset, 60), insists=True)

    assert machine.meetings["page"].is_expected("Cleo", 0)


@pytest.mark.long
def test_invariants_hold_for_a_corrected_week_and_a_deleted_owner(open_office):
    machine = MeetingMachine(open_office)
    machine.correct_week()
    poll = machine.build("poll", "weekly", Time(1, 0, 60), {"Ben", "Cleo", GUEST})
    machine.office.put_slot(machine.paths["poll"], poll)
    machine.expect("poll", poll)

    for name in ("Ben", "Cleo"):
        machine.ask_for_a_new_link(name, is_open=True)
    machine.book_with_api(None, Time(1, 0, 60), 0)
    machine.delete_user()
    machine.move("poll", Time(1, 180, 60), insists=False)

    assert list(machine.meetings) == ["poll"]
