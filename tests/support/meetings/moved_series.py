"""The series of the fixture `path`: Ann books Mondays with Ben, and moves the second one to Tuesday."""

from tests.support.meetings.meeting_model import Meeting, Time

WEEKLY = Meeting(is_busy=None, kind="page", repeat="weekly", invited=frozenset(["Ann", "Ben"]))
TUESDAY, WEDNESDAY, AFTERNOON = Time(1, 60, 60), Time(2, 60, 60), Time(0, 240, 60)
DAY, MOVED = WEEKLY.date(1), WEEKLY.slot(1, TUESDAY)
REGULAR = [WEEKLY.slot(period) for period in (0, 2, 3)]
ALL = sorted([*REGULAR, MOVED])


def get_attended(office, name):
    """Return the meetings in a user's feed, after checking that their emails and their busy time agree."""
    office.receive()
    assert office.read_calendar(name) == office.read_feed(name)
    slots = sorted(slot for _, slot in office.read_feed(name))
    assert office.read_busy(name) == slots
    return slots


def get_api_path(path):
    return path.replace("/event/", "/events/")
