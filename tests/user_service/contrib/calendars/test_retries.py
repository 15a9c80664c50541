"""A calendar that blocks its user is retried soon."""

from datetime import UTC, datetime, timedelta

import pytest
import time_machine

from tests.support.api.stub_server import respond_with
from tests.support.calendars.calendar_api import WORK, connect, get_work_calendar, put, sync_due
from tests.support.calendars.oauth_calendars import Google
from tests.support.calendars.unread_time import HEALTHY_FEED, feed_server, is_blocked

pytestmark = pytest.mark.usefixtures("ann", "oauth_settings", "calendar_keys")

WEEKEND = timedelta(days=3)
LOGIN_PAGE = respond_with(b"<html>Log in</html>", "200 OK", "text/html")
REJECTED = respond_with(b"", "401 Unauthorized")


@pytest.fixture(autouse=True)
def clock():
    with time_machine.travel(datetime.now(UTC).replace(second=0, microsecond=0), tick=False) as stopped:
        yield stopped


@pytest.fixture
def feed(client, ann, calendar_keys):
    """A feed with a password, which has not been synced yet."""
    with feed_server() as server:
        put(client, WORK, {"kind": "feed", "url": server.url.replace("//", "//ann:secret@")})
        yield server


def assert_delays(client, clock, *expected):
    """Sync once for each expected delay in minutes, and let it pass. The jitter adds up to a tenth, rounded up."""
    for minutes in expected:
        sync_due()
        delay = datetime.fromisoformat(get_work_calendar(client)["next_read"]) - datetime.now(UTC)
        assert minutes <= delay / timedelta(minutes=1) < minutes * 1.1 + 1
        clock.shift(delay)


@pytest.mark.parametrize("has_expired", [True, False], ids=["expired", "never read"])
def test_delay_starts_at_a_minute_while_it_blocks(client, clock, feed, has_expired):
    if has_expired:
        sync_due()
        clock.shift(WEEKEND)
    feed.behave = LOGIN_PAGE

    assert_delays(client, clock, 1, 2, 4, 8)

    feed.behave = HEALTHY_FEED
    assert_delays(client, clock, 15)
    assert not is_blocked(client)


def test_delay_starts_at_the_sync_interval_while_the_last_times_count(client, clock, feed):
    assert_delays(client, clock, 15)
    feed.behave = LOGIN_PAGE

    assert_delays(client, clock, 15, 30)


@pytest.mark.parametrize("earlier_delays", [(), (1, 2)], ids=["at once", "after other errors"])
def test_rejected_password_is_tried_once_more_after_an_hour(client, clock, feed, earlier_delays):
    sync_due()
    clock.shift(WEEKEND)
    feed.behave = LOGIN_PAGE
    assert_delays(client, clock, *earlier_delays)
    feed.behave = REJECTED

    assert_delays(client, clock, 60, 24 * 60)


def test_account_is_retried_soon_while_one_of_its_calendars_blocks(client, clock, settings):
    with Google() as google:
        settings.GOOGLE_URL = google.url
        google.busy["team"] = []
        connect(client, google, calendars=["primary", "team"])
        clock.shift(WEEKEND)
        google.errors["team"] = "backendError"

        assert_delays(client, clock, 1, 2, 4, 8, 15, 15)
        assert is_blocked(client)
