"""Parse calendars with libraries other than the one that writes them."""

from collections.abc import Iterator
from datetime import datetime, timedelta, tzinfo
from io import StringIO
from typing import Any

import vobject
from dateutil.rrule import rrulestr
from dateutil.tz import tzical


def parse_calendar(text: str) -> Any:
    """Return the only VCALENDAR of a file, after checking it against the specification."""
    (calendar,) = vobject.readComponents(text)
    assert calendar.validate(raiseException=True)
    assert max(len(line.encode()) for line in text.split("\r\n")) <= 75
    return calendar


def parse_timezone(text: str, name: str) -> tzinfo:
    """Return the time zone that a VTIMEZONE defines, without using its name."""
    tz = tzical(StringIO(text)).get(name)
    assert isinstance(tz, tzinfo)
    return tz


def expand_quarters(component: Any, start: datetime, end: datetime) -> Iterator[datetime]:
    """Yield each quarter of an hour that a recurring component covers, in its local time."""
    length = component.dtend.value - component.dtstart.value
    rule = rrulestr(component.rrule.value, dtstart=component.dtstart.value.replace(tzinfo=None))
    for begin in rule.between(start, end, inc=True):
        for quarter in range(length // timedelta(minutes=15)):
            yield begin + timedelta(minutes=15 * quarter)
