"""Attendees without a calendar in the result."""

from common.domain.sync_status import GroupSyncStatus
from tests.support.queries import WEEK, put_resource


def test_attendee_without_a_calendar_is_not_connected(suggest, store_user, users):
    ann, bob = store_user("ann", "monday 09-12"), store_user("bob", "monday 09-12")
    put_resource(users, ann, "calendars/work", {"kind": "busy", "intervals": []})

    assert suggest(ann, bob, **WEEK)["calendars"]["not_connected"] == [bob]


def test_release_1_9_does_not_tell_who_is_not_connected():
    sent_by_1_9 = {"calendars": [1, [], [], [], {}], "partial": []}

    assert GroupSyncStatus.decode(sent_by_1_9).not_connected is None
