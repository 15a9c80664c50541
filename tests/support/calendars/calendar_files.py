"""Build iCalendar files, and compute their busy time in this process."""

from datetime import UTC, datetime

from common.domain import timezones
from common.domain.timezones import EPOCH, MINUTE
from user_service.contrib.calendars.appointments import list_times
from user_service.contrib.calendars.sandbox.recurrence import compute_busy_times
from user_service.contrib.calendars.sandbox.reduction import extract_calendars
from user_service.ical.components import serialize

ANN = "ann@example.org"
BERLIN = "Europe/Berlin"
# Berlin's UTC offset changes on 25 October 2026, just before START, and next on 28 March 2027.
START, END = "2026-11-01 00:00", "2027-12-06 00:00"
NINE = "DTSTART;TZID=Europe/Berlin:20261123T090000\nDTEND;TZID=Europe/Berlin:20261123T100000\n"
NINE_IS_BUSY = "2026-11-23 08:00/09:00"
CUSTOM_ZONE = """BEGIN:VTIMEZONE
TZID:Customized Time Zone
BEGIN:STANDARD
DTSTART:16010101T030000
TZOFFSETFROM:+0500
TZOFFSETTO:+0400
RRULE:FREQ=YEARLY;BYDAY=-1SU;BYMONTH=10
END:STANDARD
BEGIN:DAYLIGHT
DTSTART:16010101T020000
TZOFFSETFROM:+0400
TZOFFSETTO:+0500
RRULE:FREQ=YEARLY;BYDAY=-1SU;BYMONTH=3
END:DAYLIGHT
END:VTIMEZONE
"""


def event(*lines: str, uid: str = "1") -> str:
    return f"BEGIN:VEVENT\nUID:{uid}\n" + "".join(f"{line.rstrip()}\n" for line in lines) + "END:VEVENT\n"


def calendar(*components: str) -> bytes:
    text = "BEGIN:VCALENDAR\nVERSION:2.0\nPRODID:test\n" + "".join(components) + "END:VCALENDAR\n"
    return text.replace("\n", "\r\n").encode()


def minute(text: str) -> int:
    return (datetime.fromisoformat(text).replace(tzinfo=UTC) - EPOCH) // MINUTE


def minutes(interval: str) -> tuple[int, int]:
    """Return the minutes of `2026-11-23 08:00/09:00`; the end may have a day of its own. Times are in UTC."""
    start, _, end = interval.partition("/")
    return minute(start), minute(end if len(end) > 5 else f"{start[:10]} {end}")


def format_interval(interval: tuple[int, int]) -> str:
    """Format an interval as `minutes` parses it."""
    start, end = (EPOCH + bound * MINUTE for bound in interval)
    return (
        f"{start:%Y-%m-%d %H:%M}/{end:%H:%M}"
        if start.date() == end.date()
        else f"{start:%Y-%m-%d %H:%M}/{end:%Y-%m-%d %H:%M}"
    )


def read_busy(
    content: bytes,
    *addresses: str,
    home: str = BERLIN,
    tentative_is_busy: bool = True,
    transparent_is_busy: bool = False,
) -> tuple[list[str], int]:
    """Return the busy intervals and the number of unread events. Check that the kept part of the file has the same."""
    window = minute(START), minute(END)
    calendars = extract_calendars(content, addresses or [ANN], window[0], transparent_is_busy=transparent_is_busy)
    zone = timezones.get_timezone(home)
    result = compute_busy_times(calendars, zone, *window, tentative_is_busy=tentative_is_busy)
    reparsed = extract_calendars(serialize(*calendars), [], window[0], transparent_is_busy=transparent_is_busy)
    again = compute_busy_times(reparsed, zone, *window, tentative_is_busy=tentative_is_busy)
    assert (again.busy, again.unread_events) == (result.busy, result.unread_events)
    assert list_times(again.appointments) == list_times(result.appointments)  # UIDs are numbered anew
    busy, _, unread = result
    return [format_interval(interval) for interval in busy], unread
