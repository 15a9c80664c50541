"""Nothing is suggested in time that W2Meet has not read, and the result says why."""

import json
import os
from datetime import UTC, datetime, timedelta
from zoneinfo import ZoneInfo

import pytest
import redis
import requests
from django.test import Client
from hypothesis import HealthCheck, given, settings
from hypothesis import strategies as st

from common.clock import current_minute
from tests.support.calendars.calendar_api import calendar
from tests.support.pages.find_page import page_text
from tests.support.scheduling.properties import min_examples
from tests.support.system.commands import call, run
from tests.support.users.factories import ALWAYS, create_user, email
from user_service.store import keys

NAMES = ("plain", "read", "unread", "expired")
PLAIN, READ, UNREAD, EXPIRED = map(email, NAMES)


@pytest.fixture(scope="module", autouse=True)
def read_until(users, availability):
    """Store users who are always available. Return until when the calendar of READ has been read."""

    def upload(user):
        file = {"data": calendar(), "headers": {"Content-Type": "text/calendar"}}
        assert requests.put(f"{users.url}/users/{user}/calendars/file", **file, timeout=30).ok

    with redis.Redis.from_url(os.environ["REDIS_URL"]) as connection:
        connection.flushdb()
    for name in NAMES:
        create_user(users.url, name, *ALWAYS)
    upload(READ)
    upload(EXPIRED)
    assert run("user_service", "run_worker", "--once").code == 0
    upload(UNREAD)
    # The services have the real clock, so a day cannot pass.
    with redis.Redis.from_url(os.environ["REDIS_URL"]) as connection:
        [key] = connection.keys(f"*{keys.user(EXPIRED)}")
        record = json.loads(connection.get(key))
        record["calendars"]["coverage"][1] = current_minute()
        connection.set(key, json.dumps(record))
    covers = requests.get(f"{users.url}/users/{READ}/calendars/file", timeout=30).json()["covers"]
    return datetime.fromisoformat(covers["end"])


def test_commands_and_the_page_say_why_her_calendar_blocks(read_until):
    start = str(read_until.date())
    explanations = {
        UNREAD: ("their calendar has not been read", "A calendar of Unread has not been read, so none of their time"),
        EXPIRED: ("their calendar is out of date", "A calendar of Expired is out of date, so none of their time"),
        READ: ("their calendar has not been read that far", "A calendar of Read has only been read until"),
    }
    for user, (reason, note) in explanations.items():
        result = call("suggest", user, PLAIN, "--start", start)
        page = Client().get("/find", {"attendees": [user, PLAIN], "start": start, "timezone": "UTC"}, follow=True)

        assert f"Blocked by: {user} ({reason})" in result.err
        assert [note in line for line in result.err.splitlines() if "A calendar of" in line] == [True]
        assert reason in page_text(page)
        assert note in page_text(page)
        assert '<details class="notice unsure" open>' in page.text


def test_quorum_meets_without_her_and_the_command_says_why():
    result = call("suggest", UNREAD, PLAIN, "--min-attendees", "1")

    assert UNREAD in result.out
    assert result.err == "A calendar of Unread has not been read, so none of their time is free.\n"


@settings(min_examples(60), suppress_health_check=[HealthCheck.function_scoped_fixture])
@given(
    others=st.sets(st.sampled_from([READ, UNREAD, EXPIRED])),
    has_quorum=st.booleans(),
    first_day=st.integers(-2, 1) | st.integers(730, 734),
    days=st.integers(3, 15),
    timezone=st.sampled_from(["UTC", "Asia/Kathmandu", "Pacific/Kiritimati", "America/St_Johns"]),
    duration=st.sampled_from([15, 60, 200]),
    options=st.sampled_from(
        [{}, {"prefer": "random"}, {"prefer": "last"}, {"prefer": "best", "stretches": "true"}, {"buffer": 30}]
    ),
)
def test_no_suggestion_is_past_or_in_unread_time(
    suggest, read_until, *, others, has_quorum, first_day, days, timezone, duration, options
):
    now = datetime.now(UTC).replace(second=0, microsecond=0)
    start = now.astimezone(ZoneInfo(timezone)).date() + timedelta(days=first_day)
    window = {"start": start, "end": start + timedelta(days=days + 1), "timezone": timezone}
    quorum = {"min_attendees": 1} if has_quorum else {}

    result = suggest(PLAIN, *sorted(others), duration=duration, limit=50, **window, **quorum, **options)

    for meeting in [*result["suggestions"], *result.get("alternatives", ())]:
        assert datetime.fromisoformat(meeting["start"]) >= now
        unread = {UNREAD, EXPIRED} | ({READ} if datetime.fromisoformat(meeting["end"]) > read_until else set())
        assert others & unread <= set(meeting["missing"])
    if has_quorum or not others or (others == {READ} and first_day < 730):
        assert result["suggestions"]
