"""Who sees the notice that one of Ann's calendars has failed to sync."""

from ipaddress import ip_network

import pytest
from cryptography.fernet import Fernet

from tests.support.access.tokens import ANN, BOB
from tests.support.calendars.calendar_api import WORK, calendar, sync_due
from tests.support.calendars.unread_time import NOT_FOUND, feed_server, later
from tests.support.pages.page_polls import open_browser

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


def is_told_that_she_is_not_offered(token):
    browser = open_browser(token=token)
    pages = ("/start", f"/week/{ANN}", f"/week/{ANN}/calendars")
    [is_told] = {"aren’t offered for meetings" in browser.get(path).text for path in pages}
    return is_told


def test_her_pages_say_that_she_is_not_offered_until_the_calendar_is_read(client, ann):
    assert is_told_that_she_is_not_offered(ann)

    client.generic("PUT", WORK, calendar(), "text/calendar", headers={"Authorization": f"Bearer {ann}"})
    sync_due()

    assert not is_told_that_she_is_not_offered(ann)


@pytest.mark.parametrize(("transparent", "blocks"), [("free", True), ("busy", False)])
@pytest.mark.parametrize("has_worker", [True, False])
def test_her_pages_say_so_once_a_feed_has_expired(client, settings, ann, transparent, blocks, has_worker):
    settings.CALENDAR_KEYS = [Fernet.generate_key().decode()]
    settings.CALENDAR_PRIVATE_NETWORKS = [ip_network("127.0.0.0/8")]
    with feed_server() as feed:
        body = {"kind": "feed", "url": feed.url, "transparent": transparent}
        client.put(WORK, body, format="json", headers={"Authorization": f"Bearer {ann}"})
        sync_due()
        if has_worker:
            feed.behave = NOT_FOUND
            with later(hours=1):
                sync_due()
                assert not is_told_that_she_is_not_offered(ann)
                page = open_browser(token=ann).get(f"/week/{ANN}/calendars").text
                assert ("you will no longer be offered" in page) == blocks

    with later(hours=25):
        assert is_told_that_she_is_not_offered(ann) == blocks
