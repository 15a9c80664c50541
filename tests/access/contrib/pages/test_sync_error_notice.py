"""Who sees the notice that one of Ann's calendars has failed to sync."""

import pytest

from tests.support.access import ANN, BOB
from tests.support.calendar_api import WORK, sync_due
from tests.support.page_polls import open_browser

NOTICE = f'<a href="/week/{ANN}/calendars">Check your calendars</a>'


@pytest.fixture(autouse=True)
def _failed_calendar(client, ann):
    client.generic("PUT", WORK, "BEGIN:VCALENDAR", "text/calendar", headers={"Authorization": f"Bearer {ann}"})
    sync_due()


def list_pages_with_notice(browser):
    return [path for path in ("/start", f"/week/{ANN}", f"/week/{BOB}") if NOTICE in browser.get(path).text]


def test_owner_sees_the_notice_on_meetings_and_her_week(ann):
    assert list_pages_with_notice(open_browser(token=ann)) == ["/start", f"/week/{ANN}"]


def test_administrator_sees_the_notice_only_on_her_week(bob, root):
    assert list_pages_with_notice(open_browser(token=root)) == [f"/week/{ANN}"]


def test_visitors_who_may_not_open_her_calendars_see_no_notice(bob, create_token):
    for token in (None, bob, create_token(ANN, "freebusy:read")):
        browser = open_browser(token=token)
        browser.cookies["w2meet_email"] = ANN  # from a time when ACCESS was open

        assert browser.get(f"/week/{ANN}/calendars").status_code != 200
        assert list_pages_with_notice(browser) == []
