"""The busy times that result from a calendar file."""

import zlib
from datetime import timedelta

import pytest

from common.domain.timezones import MINUTE
from tests.support.calendars.calendar_files import (
    CUSTOM_ZONE,
    NINE,
    NINE_IS_BUSY,
    calendar,
    event,
    minute,
    minutes,
    read_busy,
)
from tests.support.calendars.calendar_reader import sync_file
from user_service.contrib.calendars.sandbox.exceptions import CalendarParseError

DAILY = f"{NINE}RRULE:FREQ=DAILY;COUNT=3\n"
ALL_THREE = [f"2026-11-{day} 08:00/09:00" for day in (23, 24, 25)]


def freebusy(*lines: str) -> bytes:
    return calendar("BEGIN:VFREEBUSY\n" + "".join(f"{line}\n" for line in lines) + "END:VFREEBUSY\n")


def changed(*lines: str, master: str = DAILY) -> bytes:
    """Return three mornings, of which the second is overridden."""
    return calendar(event(master), event("RECURRENCE-ID;TZID=Europe/Berlin:20261124T090000", *lines))


AFTERNOON = "DTSTART;TZID=Europe/Berlin:20261124T150000\nDTEND;TZID=Europe/Berlin:20261124T160000\n"
# name: the calendar, when it makes Ann busy (UTC), and the number of unread events
CASES: dict[str, tuple[bytes, list[str], int]] = {
    "one event": (calendar(event(NINE)), [NINE_IS_BUSY], 0),
    "no events": (calendar(), [], 0),
    "in UTC": (calendar(event("DTSTART:20261123T080000Z", "DTEND:20261123T090000Z")), [NINE_IS_BUSY], 0),
    "a UTC time with a TZID": (
        calendar(event("DTSTART;TZID=Europe/Berlin:20261123T080000Z", "DURATION:PT1H")),
        [NINE_IS_BUSY],
        0,
    ),
    "floating": (calendar(event("DTSTART:20261123T090000", "DTEND:20261123T100000")), [NINE_IS_BUSY], 0),
    "a floating time, in the zone of the calendar": (
        calendar("X-WR-TIMEZONE:Asia/Kolkata\n", event("DTSTART:20261123T090000", "DURATION:PT1H")),
        ["2026-11-23 03:30/04:30"],
        0,
    ),
    "seconds": (
        calendar(event("DTSTART:20261123T080059Z", "DTEND:20261123T085901Z")),
        ["2026-11-23 08:00/09:00"],
        0,
    ),
    "a leap second": (
        calendar(event("DTSTART:20261123T080000Z", "DTEND:20261123T085960Z")),
        ["2026-11-23 08:00/09:00"],
        0,
    ),
    "a duration": (calendar(event("DTSTART:20261123T080000Z", "DURATION:PT1H")), [NINE_IS_BUSY], 0),
    "a duration of a day with a DST transition": (
        calendar(event("DTSTART;TZID=Europe/Berlin:20270327T120000", "DURATION:P1D")),
        ["2027-03-27 11:00/2027-03-28 10:00"],
        0,
    ),
    "neither end nor duration": (calendar(event("DTSTART:20261123T080000Z")), [], 0),
    "no length": (calendar(event("DTSTART:20261123T080000Z", "DTEND:20261123T080000Z")), [], 0),
    "an end in the year 9999": (
        calendar(event("DTSTART;TZID=Europe/Berlin:20261123T090000", "DTEND:99991231T235959Z")),
        ["2026-11-23 08:00/2027-12-06 00:00"],
        0,
    ),
    "free-busy until the year 9999": (
        freebusy("FREEBUSY:20261123T080000Z/99991231T235959Z"),
        ["2026-11-23 08:00/2027-12-06 00:00"],
        0,
    ),
    "a rule until the year 9999": (
        calendar(event(NINE, "RRULE:FREQ=MONTHLY;BYMONTH=11;UNTIL=99991231T235959Z")),
        [NINE_IS_BUSY, "2027-11-23 08:00/09:00"],
        0,
    ),
    "no start": (calendar(event("DTEND:20261123T070000Z"), event(NINE, uid="2")), [NINE_IS_BUSY], 1),
    "a start that does not exist": (calendar(event("DTSTART:20261131T070000Z", "DURATION:PT1H")), [], 1),
    "all day": (
        calendar(event("DTSTART;VALUE=DATE:20261123", "DTEND;VALUE=DATE:20261125")),
        ["2026-11-22 23:00/2026-11-24 23:00"],
        0,
    ),
    "all day without an end": (
        calendar(event("DTSTART;VALUE=DATE:20270328")),
        ["2027-03-27 23:00/2027-03-28 22:00"],
        0,
    ),
    "all day, ending on the day on which it starts": (
        calendar(event("DTSTART;VALUE=DATE:20261123", "DTEND;VALUE=DATE:20261123")),
        ["2026-11-22 23:00/2026-11-23 23:00"],
        0,
    ),
    "all day, each week until a day": (
        calendar(event("DTSTART;VALUE=DATE:20261123", "RRULE:FREQ=WEEKLY;UNTIL=20261130")),
        ["2026-11-22 23:00/2026-11-23 23:00", "2026-11-29 23:00/2026-11-30 23:00"],
        0,
    ),
    "all day, with UNTIL and EXDATE at midnight in UTC": (
        calendar(
            event("DTSTART;VALUE=DATE:20261123", "RRULE:FREQ=DAILY;UNTIL=20261125T000000Z", "EXDATE:20261124T000000Z")
        ),
        ["2026-11-22 23:00/2026-11-23 23:00", "2026-11-24 23:00/2026-11-25 23:00"],
        0,
    ),
    "transparent": (calendar(event(NINE, "TRANSP:TRANSPARENT")), [], 0),
    "transparent on a phone": (calendar(event(NINE, "TRANSP:1")), [], 0),
    "opaque on a phone": (calendar(event(NINE, "TRANSP:0")), [NINE_IS_BUSY], 0),
    "opaque": (calendar(event(NINE, "TRANSP:opaque")), [NINE_IS_BUSY], 0),
    "canceled": (calendar(event(NINE, "STATUS:CANCELLED")), [], 0),
    "text of several lines, as phones write it": (
        calendar(event(NINE, "DESCRIPTION;ENCODING=QUOTED-PRINTABLE:Plan=0D=0A=", "STATUS:CANCELLED=0D=0A=", "END:21")),
        [NINE_IS_BUSY],
        0,
    ),
    "lines of text without their leading blank": (
        calendar(event(NINE, "DESCRIPTION:Plan", "Status: cancelled", "End: 21:00", "END:21:00", "Begin: 9")),
        [NINE_IS_BUSY],
        0,
    ),
    "canceled, below such a line": (calendar(event(NINE, "Status: confirmed", "STATUS:CANCELLED")), [], 0),
    "an offset without a sign": (
        calendar(
            "BEGIN:VTIMEZONE\nTZID:Mine\nBEGIN:STANDARD\nDTSTART:19700101T000000\nTZOFFSETFROM:0200\n"
            "TZOFFSETTO:0200\nEND:STANDARD\nEND:VTIMEZONE\n",
            event("DTSTART;TZID=Mine:20261123T100000", "DURATION:PT1H"),
        ),
        [NINE_IS_BUSY],
        0,
    ),
    "tentative": (calendar(event(NINE, "STATUS:TENTATIVE")), [NINE_IS_BUSY], 0),
    "Outlook: a free invitation": (
        calendar(event(NINE, "X-MICROSOFT-CDO-BUSYSTATUS:TENTATIVE", "TRANSP:TRANSPARENT")),
        [],
        0,
    ),
    "a cancellation without a status": (
        calendar(event(NINE, "STATUS:CONFIRMED")).replace(b"PRODID", b"METHOD:CANCEL\r\nPRODID"),
        [],
        0,
    ),
    "Outlook: free": (calendar(event(NINE, "X-MICROSOFT-CDO-BUSYSTATUS:FREE")), [], 0),
    "Outlook: working elsewhere": (calendar(event(NINE, "X-MICROSOFT-CDO-BUSYSTATUS:WORKINGELSEWHERE")), [], 0),
    "Outlook: out of office": (
        calendar(event(NINE, "X-MICROSOFT-CDO-BUSYSTATUS:OOF", "TRANSP:TRANSPARENT")),
        [NINE_IS_BUSY],
        0,
    ),
    "Outlook: busy, but canceled": (
        calendar(event(NINE, "X-MICROSOFT-CDO-BUSYSTATUS:BUSY", "STATUS:CANCELLED")),
        [],
        0,
    ),
    "declined": (calendar(event(NINE, "ATTENDEE;PARTSTAT=DECLINED;CN=Ann:MAILTO:Ann@Example.ORG")), [], 0),
    "declined by somebody else": (
        calendar(event(NINE, "ATTENDEE;PARTSTAT=DECLINED:mailto:bob@example.org")),
        [NINE_IS_BUSY],
        0,
    ),
    "accepted": (calendar(event(NINE, "ATTENDEE;PARTSTAT=ACCEPTED:mailto:ann@example.org")), [NINE_IS_BUSY], 0),
    "recurring": (calendar(event(DAILY)), ALL_THREE, 0),
    "a rule until a day": (calendar(event(f"{NINE}RRULE:FREQ=DAILY;UNTIL=20261125")), ALL_THREE, 0),
    "a rule until a UTC time": (calendar(event(f"{NINE}RRULE:FREQ=DAILY;UNTIL=20261125T080000Z")), ALL_THREE, 0),
    "a rule until a floating time": (calendar(event(f"{NINE}RRULE:FREQ=DAILY;UNTIL=20261125T090000")), ALL_THREE, 0),
    "a rule that ends with a semicolon": (calendar(event(f"{NINE}RRULE:FREQ=DAILY;COUNT=3;")), ALL_THREE, 0),
    "a rule in lower case": (calendar(event(f"{NINE}RRULE:freq=daily;count=3")), ALL_THREE, 0),
    "an exception": (
        calendar(event(DAILY, "EXDATE;TZID=Europe/Berlin:20261124T090000")),
        [ALL_THREE[0], ALL_THREE[2]],
        0,
    ),
    "exceptions in UTC, two in a line": (
        calendar(event(DAILY, "EXDATE:20261123T080000Z,20261124T080000Z")),
        [ALL_THREE[2]],
        0,
    ),
    "an exception on a day": (calendar(event(DAILY, "EXDATE;VALUE=DATE:20261124")), [ALL_THREE[0], ALL_THREE[2]], 0),
    "an exception at ten of an event at nine and ten": (
        calendar(
            event(f"{NINE}RRULE:FREQ=DAILY;BYHOUR=9,10;COUNT=4", "EXDATE;TZID=Europe/Berlin:20261124T100000"),
        ),
        ["2026-11-23 08:00/10:00", "2026-11-24 08:00/09:00"],
        0,
    ),
    "an empty EXDATE": (calendar(event(DAILY, "EXDATE:")), ALL_THREE, 0),
    "additional times": (
        calendar(event(NINE, "RDATE;TZID=Europe/Berlin:20261124T090000,20261125T090000")),
        ALL_THREE,
        0,
    ),
    "an additional time of an event that began long ago": (
        calendar(event("DTSTART:20200106T080000Z", "DTEND:20200106T090000Z", "RDATE:20261123T080000Z")),
        [NINE_IS_BUSY],
        0,
    ),
    "additional periods": (
        calendar(
            event(
                NINE,
                "RDATE;VALUE=PERIOD:20261124T080000Z/20261124T083000Z,20261125T080000Z/PT2H",
            )
        ),
        [NINE_IS_BUSY, "2026-11-24 08:00/08:30", "2026-11-25 08:00/10:00"],
        0,
    ),
    "a moved occurrence": (changed(AFTERNOON), [ALL_THREE[0], "2026-11-24 14:00/15:00", ALL_THREE[2]], 0),
    "an occurrence moved to another zone": (
        changed("DTSTART;TZID=America/New_York:20261124T090000", "DURATION:PT1H"),
        [ALL_THREE[0], "2026-11-24 14:00/15:00", ALL_THREE[2]],
        0,
    ),
    "an occurrence that becomes a whole day": (
        changed("DTSTART;VALUE=DATE:20261124"),
        [ALL_THREE[0], "2026-11-23 23:00/2026-11-24 23:00", ALL_THREE[2]],
        0,
    ),
    "a day that becomes a time": (
        calendar(
            event("DTSTART;VALUE=DATE:20261123", "RRULE:FREQ=DAILY;COUNT=2"),
            event("RECURRENCE-ID;VALUE=DATE:20261124", AFTERNOON),
        ),
        ["2026-11-22 23:00/2026-11-23 23:00", "2026-11-24 14:00/15:00"],
        0,
    ),
    "a moved occurrence, named by its UTC time": (
        calendar(event(DAILY), event("RECURRENCE-ID:20261124T080000Z", AFTERNOON)),
        [ALL_THREE[0], "2026-11-24 14:00/15:00", ALL_THREE[2]],
        0,
    ),
    "an occurrence moved into the window": (
        calendar(
            event("DTSTART:20261001T080000Z", "DURATION:PT1H", "RRULE:FREQ=DAILY;COUNT=3"),
            event("RECURRENCE-ID:20261002T080000Z", "DTSTART:20261123T080000Z", "DURATION:PT1H"),
        ),
        [NINE_IS_BUSY],
        0,
    ),
    "a moved occurrence, named by its day": (
        calendar(event(DAILY), event("RECURRENCE-ID;VALUE=DATE:20261124", AFTERNOON)),
        [ALL_THREE[0], "2026-11-24 14:00/15:00", ALL_THREE[2]],
        0,
    ),
    "a canceled occurrence": (changed(AFTERNOON, "STATUS:CANCELLED"), [ALL_THREE[0], ALL_THREE[2]], 0),
    "a declined occurrence": (
        changed(AFTERNOON, "ATTENDEE;PARTSTAT=DECLINED:mailto:ann@example.org"),
        [ALL_THREE[0], ALL_THREE[2]],
        0,
    ),
    "all occurrences canceled from one on": (
        changed(AFTERNOON, "STATUS:CANCELLED").replace(b"RECURRENCE-ID;", b"RECURRENCE-ID;RANGE=THISANDFUTURE;"),
        [ALL_THREE[0]],
        0,
    ),
    "a declined series with one accepted occurrence": (
        changed(AFTERNOON, master=f"{DAILY}ATTENDEE;PARTSTAT=DECLINED:mailto:ann@example.org"),
        ["2026-11-24 14:00/15:00"],
        0,
    ),
    "a changed occurrence without a readable start": (changed("DTSTART:nonsense"), ALL_THREE, 1),
    "a changed occurrence without its series": (
        calendar(event("RECURRENCE-ID;TZID=Europe/Berlin:20261123T090000", NINE)),
        [NINE_IS_BUSY],
        0,
    ),
    "an event in two versions": (
        calendar(event(NINE, "SEQUENCE:1"), event("DTSTART:20261123T080000Z", "DURATION:PT3H", "SEQUENCE:0")),
        [NINE_IS_BUSY],
        0,
    ),
    "all occurrences moved from one on": (
        calendar(
            event(DAILY),
            event(
                "RECURRENCE-ID;RANGE=THISANDFUTURE;TZID=Europe/Berlin:20261124T090000",
                "DTSTART;TZID=Europe/Berlin:20261124T110000",
                "DTEND;TZID=Europe/Berlin:20261124T130000",
            ),
        ),
        [ALL_THREE[0], "2026-11-24 10:00/12:00", "2026-11-25 10:00/12:00"],
        0,
    ),
    "weekly over a DST transition": (
        calendar(
            event(
                "DTSTART;TZID=Europe/Berlin:20270322T090000",
                "DTEND;TZID=Europe/Berlin:20270322T100000",
                "RRULE:FREQ=WEEKLY;COUNT=2",
            )
        ),
        ["2027-03-22 08:00/09:00", "2027-03-29 07:00/08:00"],
        0,
    ),
    "nightly over a DST transition (RFC 5545, section 3.8.5.3)": (
        calendar(
            event(
                "DTSTART;TZID=Europe/Berlin:20270326T220000",
                "DTEND;TZID=Europe/Berlin:20270327T060000",
                "RRULE:FREQ=DAILY;COUNT=2",
            )
        ),
        ["2027-03-26 21:00/2027-03-27 05:00", "2027-03-27 21:00/2027-03-28 05:00"],
        0,
    ),
    "a start that a DST transition skips": (
        calendar(event("DTSTART;TZID=Europe/Berlin:20270328T023000", "DTEND;TZID=Europe/Berlin:20270328T033000")),
        ["2027-03-28 01:30/02:30"],
        0,
    ),
    "a start that a DST transition skips in a series": (
        calendar(
            event(
                "DTSTART;TZID=Europe/Berlin:20270327T023000",
                "DTEND;TZID=Europe/Berlin:20270327T033000",
                "RRULE:FREQ=DAILY;COUNT=3",
            )
        ),
        ["2027-03-27 01:30/02:30", "2027-03-28 01:30/02:30", "2027-03-29 00:30/01:30"],
        0,
    ),
    "an hour that a DST transition repeats": (
        calendar(event("DTSTART;TZID=Europe/Berlin:20271031T023000", "DTEND;TZID=Europe/Berlin:20271031T031500")),
        ["2027-10-31 00:30/02:15"],
        0,
    ),
    "a flight to the east": (
        calendar(
            event("DTSTART;TZID=Europe/Berlin:20261123T090000", "DTEND;TZID=Asia/Tokyo:20261124T060000"),
        ),
        ["2026-11-23 08:00/21:00"],
        0,
    ),
    "a Windows time zone": (
        calendar(event("DTSTART;TZID=India Standard Time:20261123T133000", "DURATION:PT1H")),
        [NINE_IS_BUSY],
        0,
    ),
    "an Evolution time zone": (
        calendar(
            event("DTSTART;TZID=/freeassociation.sourceforge.net/Europe/Berlin:20261123T090000", "DURATION:PT1H"),
        ),
        [NINE_IS_BUSY],
        0,
    ),
    "a zone defined in the calendar": (
        calendar(CUSTOM_ZONE, event("DTSTART;TZID=Customized Time Zone:20261123T120000", "DURATION:PT1H")),
        [NINE_IS_BUSY],
        0,
    ),
    "a zone defined in the calendar, over its DST transition": (
        calendar(
            event(
                "DTSTART;TZID=Customized Time Zone:20270327T023000",
                "DTEND;TZID=Customized Time Zone:20270327T033000",
                "RRULE:FREQ=DAILY;COUNT=3",
            ),
            CUSTOM_ZONE,
        ),
        ["2027-03-26 22:30/23:30", "2027-03-27 22:30/23:30", "2027-03-28 21:30/22:30"],
        0,
    ),
    "a defined zone with X-LIC-LOCATION": (
        calendar(
            CUSTOM_ZONE.replace("Zone\n", "Zone\nX-LIC-LOCATION:Asia/Tokyo\n"),
            event("DTSTART;TZID=Customized Time Zone:20261123T170000", "DURATION:PT1H"),
        ),
        [NINE_IS_BUSY],
        0,
    ),
    "an IANA zone that the calendar defines differently": (
        calendar(CUSTOM_ZONE.replace("Customized Time Zone", "Europe/Berlin"), event(NINE)),
        [NINE_IS_BUSY],
        0,
    ),
    "several calendars with the same UID": (
        calendar(event(NINE)) + calendar(event("DTSTART:20261123T120000Z", "DURATION:PT1H")),
        [NINE_IS_BUSY, "2026-11-23 12:00/13:00"],
        0,
    ),
    "several calendars that define a zone of the same name": (
        calendar(CUSTOM_ZONE, event("DTSTART;TZID=Customized Time Zone:20261123T120000", "DURATION:PT1H"))
        + calendar(
            CUSTOM_ZONE.replace("+0400", "+0900").replace("+0500", "+1000"),
            event("DTSTART;TZID=Customized Time Zone:20261123T190000", "DURATION:PT1H"),
        ),
        [NINE_IS_BUSY, "2026-11-23 10:00/11:00"],
        0,
    ),
    "a byte-order mark": (b"\xef\xbb\xbf" + calendar(event(NINE)), [NINE_IS_BUSY], 0),
    "blanks above the first line": (b"\n  " + calendar(event(NINE)), [NINE_IS_BUSY], 0),
    "lines that end with CR": (calendar(event(NINE)).replace(b"\r\n", b"\r"), [NINE_IS_BUSY], 0),
    "folded lines": (calendar(event(NINE)).replace(b"0900", b"09\r\n 00"), [NINE_IS_BUSY], 0),
    "an alarm and a task": (
        calendar(
            event(NINE, "BEGIN:VALARM\nTRIGGER:-PT15M\nDURATION:PT5H\nREPEAT:2\nEND:VALARM"),
            "BEGIN:VTODO\nDTSTART:20261124T080000Z\nDUE:20261124T090000Z\nEND:VTODO\n",
        ),
        [NINE_IS_BUSY],
        0,
    ),
    "events without a UID": (
        calendar(
            event(NINE).replace("UID:1\n", ""),
            event("DTSTART:20261123T120000Z", "DURATION:PT1H").replace("UID:1\n", ""),
        ),
        [NINE_IS_BUSY, "2026-11-23 12:00/13:00"],
        0,
    ),
    "adjacent events": (
        calendar(event(NINE), event("DTSTART:20261123T090000Z", "DURATION:PT1H", uid="2")),
        ["2026-11-23 08:00/10:00"],
        0,
    ),
    "an event longer than the window": (
        calendar(event("DTSTART:20261030T000000Z", "DTEND:20261101T010000Z")),
        ["2026-11-01 00:00/01:00"],
        0,
    ),
    "an event that is over": (calendar(event("DTSTART:20251123T080000Z", "DURATION:PT1H")), [], 0),
    "a series that began long ago": (
        calendar(event("DTSTART:20251124T080000Z", "DURATION:PT1H", "RRULE:FREQ=DAILY;UNTIL=20261102")),
        ["2026-11-01 08:00/09:00", "2026-11-02 08:00/09:00"],
        0,
    ),
    "an event that began long ago and still lasts": (
        calendar(event("DTSTART:20251124T080000Z", "DURATION:P343D")),
        ["2026-11-01 00:00/2026-11-02 08:00"],
        0,
    ),
    "free-busy": (
        freebusy("FREEBUSY:20261123T080000Z/20261123T083000Z,20261123T100000Z/PT1H"),
        ["2026-11-23 08:00/08:30", "2026-11-23 10:00/11:00"],
        0,
    ),
    "free-busy of each type": (
        freebusy(
            "FREEBUSY;FBTYPE=FREE:20261123T080000Z/PT1H",
            "FREEBUSY;FBTYPE=BUSY:20261123T100000Z/PT1H",
            "FREEBUSY;FBTYPE=BUSY-UNAVAILABLE:20261123T120000Z/PT1H",
            "FREEBUSY;FBTYPE=BUSY-TENTATIVE:20261123T140000Z/PT1H",
            "FREEBUSY;FBTYPE=X-ODD:20261123T160000Z/PT1H",
        ),
        [f"2026-11-23 {hour}:00/{hour + 1}:00" for hour in (10, 12, 14, 16)],
        0,
    ),
}


@pytest.mark.quick
@pytest.mark.parametrize("name", CASES)
def test_calendar_makes_these_minutes_busy(name):
    content, intervals, unread = CASES[name]

    assert read_busy(content) == (intervals, unread)


def test_invitation_that_the_owner_has_accepted_is_not_tentative():
    """Outlook writes TENTATIVE into every invitation."""
    accepted = "ATTENDEE;PARTSTAT=ACCEPTED:mailto:ann@example.org"
    content = calendar(event(NINE, "X-MICROSOFT-CDO-BUSYSTATUS:TENTATIVE", accepted))

    assert read_busy(content, tentative_is_busy=False) == ([NINE_IS_BUSY], 0)


@pytest.mark.parametrize(
    "content",
    [
        calendar(event(NINE, "STATUS:TENTATIVE")),
        calendar(event(NINE, "X-MICROSOFT-CDO-BUSYSTATUS:TENTATIVE")),
        calendar(event(NINE, "ATTENDEE;PARTSTAT=TENTATIVE:mailto:ann@example.org")),
        calendar(event(f"{NINE}RRULE:FREQ=DAILY;COUNT=1", "STATUS:TENTATIVE")),
        freebusy("FREEBUSY;FBTYPE=BUSY-TENTATIVE:20261123T080000Z/PT1H"),
    ],
)
def test_tentative_event_is_busy_unless_the_policy_is_free(content):
    assert read_busy(content) == ([NINE_IS_BUSY], 0)
    assert read_busy(content, tentative_is_busy=False) == ([], 0)


def test_days_and_floating_times_are_in_the_time_zone_of_the_owner():
    content = calendar(event("DTSTART:20261123"), event("DTSTART:20261125T090000", "DURATION:PT1H", uid="2"))

    assert read_busy(content) == (["2026-11-22 23:00/2026-11-23 23:00", "2026-11-25 08:00/09:00"], 0)
    in_nepal = ["2026-11-22 18:15/2026-11-23 18:15", "2026-11-25 03:15/04:15"]
    assert read_busy(content, home="Asia/Kathmandu") == (in_nepal, 0)


def test_reduced_file_has_no_titles_locations_or_attendees():
    content = calendar(
        "X-WR-CALNAME:Secret plans\n",
        event(
            DAILY,
            "SUMMARY:Secret",
            "LOCATION:Secret",
            "DESCRIPTION:Secret\n  and folded Secret",
            "ORGANIZER;CN=Secret:mailto:secret@example.org",
            'ATTENDEE;PARTSTAT=DECLINED;CN="Secret":mailto:secret@example.org',
            "X-ALT-DESC:Secret",
            "BEGIN:VALARM\nDESCRIPTION:Secret\nEND:VALARM",
            uid="secret@example.org",
        ),
    )

    cached = zlib.decompress(sync_file(content).cached_content)

    assert b"RRULE:FREQ=DAILY;COUNT=3" in cached
    assert b"secret" not in cached.lower()
    assert b"example" not in cached


def test_reduced_file_is_expanded_again_when_the_window_moves():
    content = calendar(event(f"{NINE}RRULE:FREQ=YEARLY"), event(NINE, uid="2"))
    synced = sync_file(content, start="2026-11-01 00:00", end="2026-12-01 00:00")

    later = sync_file(stored=synced, start="2027-11-01 00:00", end="2027-12-01 00:00")

    assert later.busy == (minutes("2027-11-23 08:00/09:00"),)
    assert len(later.cached_content) < len(synced.cached_content)


@pytest.mark.parametrize(
    ("content", "reason"),
    [
        (b"", "BEGIN:VCALENDAR"),
        (b"hello", "BEGIN:VCALENDAR"),
        (b"<html>\r\n", "BEGIN:VCALENDAR"),
        (b"BEGIN:VEVENT\r\nEND:VEVENT\r\n", "BEGIN:VCALENDAR"),
        (calendar(event(NINE))[:-28], "has no END"),
        (calendar(event(NINE)).replace(b"END:VEVENT", b"END:VTODO"), "does not match a BEGIN"),
    ],
)
def test_file_that_is_not_a_calendar_is_rejected(content, reason):
    with pytest.raises(CalendarParseError, match=reason):
        sync_file(content)


def test_two_files_may_define_different_zones_with_the_same_name():
    at_noon = event("DTSTART;TZID=Customized Time Zone:20261123T120000", "DURATION:PT1H")
    first = calendar(CUSTOM_ZONE, at_noon)
    second = calendar(CUSTOM_ZONE.replace("+0400", "+0900").replace("+0500", "+1000"), at_noon)

    result = [sync_file(content).busy for content in (first, second, first)]

    earlier = minute("2026-11-23 08:00") - timedelta(hours=5) // MINUTE
    assert [busy[0][0] for busy in result] == [minute("2026-11-23 08:00"), earlier, minute("2026-11-23 08:00")]
