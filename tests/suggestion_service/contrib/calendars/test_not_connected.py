"""Attendees without a calendar in the result."""

from tests.support.scheduling.queries import FUTURE_WEEK, put_resource


def test_attendee_without_a_calendar_is_not_connected(suggest, store_user, users):
    ann, bob = store_user("ann", "monday 09-12"), store_user("bob", "monday 09-12")
    put_resource(users, ann, "calendars/work", {"kind": "busy", "intervals": []})

    assert suggest(ann, bob, **FUTURE_WEEK)["calendars"]["not_connected"] == [bob]
