"""Emails are neither lost nor repeated when workers of the previous release and of this one take turns."""

import json
import os
from dataclasses import replace
from datetime import UTC, datetime, timedelta

import django_redis
import pytest

from tests.support.meetings.meeting_model import Meeting, Time
from tests.support.system.releases import PREVIOUS_RELEASE, unpack_release
from tests.support.system.servers import ROOT, eventually
from tests.support.system.worker import Worker
from user_service.contrib.meetings import store as event_store
from user_service.contrib.notifications import store as outbox
from user_service.contrib.notifications.services import subscriptions
from user_service.contrib.notifications.tokens import Subscription
from user_service.store import keys

pytestmark = [pytest.mark.long, pytest.mark.extended]

WEEKLY = Meeting(is_busy=None, kind="poll", repeat="weekly", time=Time(1, 0, 60))
BOOKING = Meeting(is_busy=None, kind="api", repeat=None, invited=frozenset(["Ben"]))


class Workers:
    """Runs the real workers of two releases, one at a time."""

    def __init__(self, office, settings, first, second):
        self.office, self.first, self.second = office, first, second
        self.redis = django_redis.get_redis_connection()
        self.env = {
            "MAIL_URL": office.mail_server.url,
            "MAIL_FROM": settings.MAIL_FROM,
            "CALENDAR_KEYS": settings.CALENDAR_KEYS[0],
        }

    def take_turns(self):
        """Return the emails that the second worker sends after the mail server has rejected those of the first."""
        self.office.mail_server.replies["rcpt"] = "451 later"
        assert self.run(self.first) == []
        self.office.mail_server.replies.clear()
        emails = self.run(self.second)
        assert self.run(self.first) == []
        return [(email.name, email.subject.partition(",")[0]) for email in emails]  # without the dates

    def run(self, code):
        """Let a worker compare every delivery log with its event, without the delays of retries."""
        for log in self.redis.scan_iter(keys.DELIVERY_LOG_PATTERN):
            for field, stored in self.redis.hgetall(log).items():
                self.redis.hset(log, field, json.dumps(json.loads(stored) | {"retry_at": 0}))
            outbox.enqueue(log.decode().rpartition(":")[2])
        with Worker(os.environ["REDIS_URL"], code, **self.env) as worker:
            eventually(self.is_idle, "the end of the worker's turn")
            assert "Traceback" not in worker.log
        return self.office.receive(0)

    def is_idle(self):
        """Return whether no event is leased, and every queued one only waits for a retry."""
        with self.redis.pipeline() as snapshot:
            logs = list(self.redis.scan_iter(keys.DELIVERY_LOG_PATTERN))
            for tag in keys.TAGS:
                snapshot.zrange(keys.outbox(tag), 0, -1, withscores=True)
            for log in logs:
                snapshot.hvals(log)
            replies = snapshot.execute()
        queues, entries = replies[: len(keys.TAGS)], replies[len(keys.TAGS) :]
        values = [value for log in entries for value in log]
        if not all(value.startswith(b"{") for value in values):  # a lease
            return False
        retry_times = {json.loads(value)["retry_at"] for value in values}
        return all(due in retry_times for queue in queues for _, due in queue)


@pytest.fixture(params=["old", "new"])
def workers(request, office, settings, tmp_path):
    old = unpack_release(PREVIOUS_RELEASE, tmp_path / "release")
    workers = Workers(office, settings, *((old, ROOT) if request.param == "old" else (ROOT, old)))
    # The workers have the real time. To them every change is an hour old, so they do not debounce it.
    office.time_machine.move_to(datetime.fromtimestamp(workers.redis.time()[0], UTC) - timedelta(hours=1))
    return workers


def test_each_email_is_sent_once(office, workers):
    path = office.create_poll()
    event_id = path.rpartition("/")[2]

    subscriptions.subscribe(event_id, Subscription(office.emails["Ann"], "", 3, "en-GB"))
    office.put_slot(path, WEEKLY, if_free=False)  # their weeks answer only for a year
    office.put_booking(BOOKING)
    subscriptions.resend_unsubscribe_link(event_store.get(event_id), office.emails["Dan"])
    assert workers.take_turns() == [
        ("Ann", "Choir"),
        ("Ann", "New answers: Choir"),
        ("Ben", "Choir"),
        ("Ben", "Interview"),
        ("Cleo", "Choir"),
        ("Dan", "Choir"),
        ("Dan", "Your link: Choir"),
    ]

    office.use_link("Ben", path, person="Ben", miss=WEEKLY.date(1))
    office.use_link("Dan", path, remove="Dan")
    office.put_booking(replace(BOOKING, time=Time(0, 60, 60)))
    assert workers.take_turns() == [
        ("Ann", "Ben declined: Choir"),
        ("Ann", "Dan declined: Choir"),
        ("Ben", "1 date declined: Choir"),
        ("Ben", "Changed: Interview"),
        ("Dan", "Declined: Choir"),
    ]

    office.use_link("Ben", path, person="Ben", come=WEEKLY.date(1))
    office.call("DELETE", "/bookings/interview")
    assert workers.take_turns() == [
        ("Ann", "Ben is attending again: Choir"),
        ("Ben", "Canceled: Interview"),
        ("Ben", "Series updated: Choir"),
    ]
    assert office.read_calendar("Ben") == {("Choir", WEEKLY.slot(period)) for period in WEEKLY.periods}
    assert office.read_calendar("Dan") == set()


def test_each_email_about_a_moved_date_is_sent_once(office, workers):
    """Releases may word these differently, so only their number and their effect are compared."""

    def count_emails_to_ben():
        return [name for name, _ in workers.take_turns()].count("Ben")

    path = office.book(WEEKLY, "Ben")
    day, wednesday = WEEKLY.date(1), WEEKLY.slot(1, Time(2, 0, 60))
    office.move_date(path, day, wednesday)
    assert count_emails_to_ben() == 2

    office.move_date(path, day, WEEKLY.slot(1))
    office.move_date(path, WEEKLY.date(2), wednesday)
    assert count_emails_to_ben() == 3
    assert office.read_calendar("Ben") == office.read_feed("Ben")

    office.organize(f"{path}/change", delete="1", sure="delete")
    assert count_emails_to_ben() == 2
    assert office.read_calendar("Ben") == set()
