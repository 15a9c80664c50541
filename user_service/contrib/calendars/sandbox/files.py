"""Reads when the owner of a calendar file is busy.

A file is unpacked, and `scan` reduces it to what busy time needs: times and rules, without titles, places and people.
"""

import re
import zlib
from collections import Counter
from collections.abc import Iterable
from datetime import date, timedelta
from io import BytesIO
from urllib.parse import unquote
from zipfile import BadZipFile, ZipFile
from zoneinfo import ZoneInfo

import idna

from common.domain import timezones
from common.domain.intervals import Intervals
from common.domain.timezones import DAY, EPOCH, MINUTE
from user_service.contrib.calendars.sandbox.recurrence import TRAVEL, compute_busy_times
from user_service.ical import components as ical
from user_service.ical import tzid
from user_service.ical.components import CalendarError, Component, Property, parse_lines, serialize, unfold

MAX_BYTES = 10 << 20
MAX_REDUCED_BYTES = 1 << 20
MAX_FILES = 100
MAX_EVENTS = 60_000
PARSE_SECONDS = 20.0  # the CPU time is limited more strictly; on a busy machine it takes longer

_BEGIN = b"BEGIN:VCALENDAR"
_ZIP = b"PK\x03\x04"
_ENDINGS = (".ics", ".ical", ".vcs")
_ENOUGH = 4 * 64  # bytes for the first line, in the widest encoding

_METHOD = "METHOD"
_EXCHANGE = "Microsoft Exchange Server"
_PUBLISHED = timedelta(days=90)
_OBSERVANCE = ("DTSTART", "RRULE", "RDATE", "TZOFFSETFROM", "TZOFFSETTO")
_RECURRENCE = ("RRULE", "RDATE", "EXDATE", "EXRULE", "RECURRENCE-ID")
_EVENT = ("DTSTART", "DTEND", "DURATION", *_RECURRENCE, "SEQUENCE", "UID", TRAVEL)
# The properties that are kept of a component, and the components that are kept inside it.
_KEPT: dict[str, tuple[tuple[str, ...], tuple[str, ...]]] = {
    "VCALENDAR": (
        ("PRODID", ical.DEFAULT_TIMEZONE_PROPERTY, tzid.USED_TIMEZONES_PROPERTY),
        (ical.VTIMEZONE, "VEVENT", "VFREEBUSY"),
    ),
    "VEVENT": ((*_EVENT, "STATUS", "TRANSP"), ()),
    "VFREEBUSY": (("FREEBUSY",), ()),
    ical.VTIMEZONE: (("TZID",), ("STANDARD", "DAYLIGHT")),
    "STANDARD": (_OBSERVANCE, ()),
    "DAYLIGHT": (_OBSERVANCE, ()),
}
_KEPT_PARAMETERS = {"TZID", "RANGE", "FBTYPE"}
_OUTLOOK = "X-MICROSOFT-CDO-BUSYSTATUS"
_READ = {"BEGIN", "END", "ATTENDEE", "X-LIC-LOCATION", _METHOD, _OUTLOOK}.union(*(names for names, _ in _KEPT.values()))
_WANTED = re.compile(rf"^(?:{'|'.join(_READ)})(?:[;:].*|$)".encode(), re.IGNORECASE | re.MULTILINE)
# Google names a calendar by the address of its owner; Outlook has a property for it.
_OWNER = re.compile(
    rb"^(?:X-WR-CALNAME(?:;[^:\n]*)?:|X-OWNER[;:](?:.*:)?mailto:)([^\s:;<>]+@[^\s:;<>]+)\s*$",
    re.IGNORECASE | re.MULTILINE,
)

_FREE = {"TRANSP": [Property({}, "TRANSPARENT")]}
_TENTATIVE = {"STATUS": [Property({}, "TENTATIVE")]}
_BUSY: dict[str, list[Property]] = {}
_BY_OUTLOOK = {"FREE": _FREE, "WORKINGELSEWHERE": _FREE, "TENTATIVE": _TENTATIVE, "BUSY": _BUSY, "OOF": _BUSY}
_UNTIL = re.compile(r"(?:^|;)UNTIL=(\d{8})", re.ASCII | re.IGNORECASE)
_EXISTING_DAY = re.compile(r"\d{4}(?:0[1-9]|1[0-2])(?:0[1-9]|1\d|2[0-8])", re.ASCII)
_DAY = re.compile(r"\d{8}(?:T|$)", re.ASCII)
# An event is surely over in all time zones so long after its last day.
_MARGIN = timedelta(days=3)
# A change may shorten or move an occurrence that would reach until today, if it lasted that long.
_LONGEST_CHANGED = timedelta(days=400)

# Loaded once, in the server that the processes are forked from: that takes longer than reading a small file.
timezones.get_timezone_names()


def parse_calendars(
    calendars: list[list[bytes]], emails: list[str], home: str, start: int, end: int, tentative_is_busy: bool
) -> tuple[list[tuple[str, Intervals, int, int]], list[bytes]]:
    """Read when calendars, each of which consists of files, make their owner busy between two minutes since 1970.

    `emails` are those of the owner, normalized, and `home` is the IANA name of their time zone.
    For each, return why it cannot be read or nothing, its busy time, the number of events that could not be read, or
    not wholly, and the minute until which it is known. The files are what `scan` has kept of it, compressed.
    """
    found, kept = [], []
    for files in calendars:
        try:
            answer, text = _read_one(files, emails, timezones.get_timezone(home), start, end, tentative_is_busy)
        except CalendarError as fault:
            answer, text = (str(fault), (), 0, end), b""
        found.append(answer)
        kept.append(text)
    return found, kept


def _read_one(
    files: list[bytes], emails: list[str], home: ZoneInfo, start: int, end: int, tentative_is_busy: bool
) -> tuple[tuple[str, Intervals, int, int], bytes]:
    calendars, faults = [], []
    contents = [content for file in files for content in extract_files(file)]
    for content in contents:
        try:
            calendars += extract_calendars(content, emails, start)
        except CalendarError as fault:
            faults.append(fault)
            # Counts as an unread event, also when the kept part is read again.
            calendars.append(Component("VCALENDAR", components=[Component("VEVENT")]))
    if faults and len(faults) == len(contents):
        raise faults[0]
    busy, unread = compute_busy_times(calendars, home, start, end, tentative_is_busy=tentative_is_busy)
    kept = zlib.compress(serialize(*calendars))
    if len(kept) > MAX_REDUCED_BYTES:
        raise CalendarError("It has too many times and rules to be stored.")
    return ("", busy, unread, min(find_last_published(calendars, start) or end, end)), kept


def looks_like_calendar(content: bytes) -> bool:
    """Return whether the file begins like a calendar or a ZIP file. Takes no time, however long the file is."""
    return content.startswith(_ZIP) or ical.to_utf8(content[:_ENOUGH]).lstrip()[: len(_BEGIN)].upper() == _BEGIN


def extract_files(content: bytes) -> list[bytes]:
    """Return the calendars of a ZIP file, such as Google's export, or the file itself. Raise CalendarError."""
    if len(content) > MAX_BYTES:
        raise CalendarError(f"It is larger than {MAX_BYTES >> 20} MiB.")
    if not content.startswith(_ZIP):
        return [content]
    try:
        with ZipFile(BytesIO(content)) as archive:
            names = ((each, each.filename.rpartition("/")[2].lower()) for each in archive.infolist())
            # macOS adds a second file with attributes for each: __MACOSX/._work.ics
            found = [each for each, name in names if name.endswith(_ENDINGS) and not name.startswith("._")]
            if len(found) > MAX_FILES:
                raise CalendarError(f"The ZIP file contains more than {MAX_FILES} calendars.")
            if any(each.flag_bits & 1 for each in found):
                raise CalendarError("The ZIP file is protected by a password. Upload it without one.")
            files: list[bytes] = []
            left = MAX_BYTES
            for each in found:
                with archive.open(each) as file:
                    files.append(file.read(left + 1))
                left -= len(files[-1])
                if left < 0:
                    raise CalendarError(f"The calendars in the ZIP file are larger than {MAX_BYTES >> 20} MiB.")
    except (BadZipFile, EOFError, NotImplementedError, OSError, zlib.error):
        raise CalendarError("The ZIP file is damaged.") from None
    if not files:
        raise CalendarError("The ZIP file contains no .ics file.")
    return files


def extract_calendars(content: bytes, addresses: Iterable[str], start: int) -> list[Component]:
    """Return the calendars of a file with what busy time from the minute `start` on needs. Raise CalendarError.

    `addresses` are the emails of the owner. TRANSP marks the events for which they are not busy, STATUS the tentative
    ones. Time zones get their IANA names, UIDs become numbers. Events that are over are dropped, as are free ones that
    change no others. `write` makes a file of the result that can be scanned again.
    """
    text = unfold(content)
    owner = {address for each in addresses for address in _spell(each)}
    owner |= {found.decode(errors="replace").lower() for found in _OWNER.findall(text)}
    sieve = _Sieve(owner, (EPOCH + start * MINUTE).date())
    # Most lines are not needed, and parsing one takes far longer than skipping it.
    lines = (found[0].decode(errors="replace") for found in _WANTED.finditer(text))
    outermost = parse_lines(lines, sieve.is_wanted).components
    calendars = [found for found in outermost if found.name == "VCALENDAR"]
    if not calendars:
        raise CalendarError("It has no line BEGIN:VCALENDAR.")
    if stray := [found for found in outermost if found.name in ("VEVENT", "VFREEBUSY")]:
        calendars.append(Component("VCALENDAR", components=stray))
    for calendar in calendars:
        if calendar.text(_METHOD).upper() == "CANCEL":  # whatever STATUS says (RFC 5546, section 3.2.5)
            for inner in calendar.components:
                inner.properties |= _FREE
        uids = Counter(inner.text("UID") for inner in calendar.components if inner.name == "VEVENT")
        calendar.components = [
            inner for inner in calendar.components if "TRANSP" not in inner.properties or uids[inner.text("UID")] > 1
        ]
        tzid.normalize_timezones(calendar)
        _reduce(calendar)
    return calendars


def find_last_published(calendars: list[Component], start: int) -> int | None:
    """Return the minute at which a calendar that Exchange publishes ends. None for all others, which have no end.

    Its owner chose a range, three months unless they changed it. A later event shows that they did.
    """
    if not any(calendar.text("PRODID").startswith(_EXCHANGE) for calendar in calendars):
        return None
    events = [inner for calendar in calendars for inner in calendar.components if inner.name == "VEVENT"]
    days = [match[0] for event in events if (match := _EXISTING_DAY.match(event.text("DTSTART")))]
    last = date.fromisoformat(max(days, default=f"{EPOCH:%Y%m%d}")) - EPOCH.date()
    return max((last + DAY) // MINUTE, start + _PUBLISHED // MINUTE)


def _spell(email: str) -> set[str]:
    """Return an address as calendars write it: the domain may be in Unicode or not."""
    local, _, domain = email.lower().rpartition("@")
    return {f"{local}@{domain}", f"{local}@{domain if domain.isascii() else idna.encode(domain).decode()}"}


class _Sieve:
    """Reduces each event as soon as it has been parsed, so that long calendars take little memory."""

    def __init__(self, owner: set[str], today: date) -> None:
        self._owner = owner
        self._over = f"{today - _MARGIN:%Y%m%d}"
        self._unchanged = f"{today - _LONGEST_CHANGED:%Y%m%d}"
        self._uids: dict[str, int] = {}
        self._count = 0

    def is_wanted(self, component: Component) -> bool:
        """Reduce an event, and return whether it may matter. Raise CalendarError beyond MAX_EVENTS."""
        if component.name != "VEVENT":
            return component.name in _KEPT
        if self._is_over(component):
            return False
        self._count += 1
        if self._count > MAX_EVENTS:
            raise CalendarError(f"It has more than {MAX_EVENTS:,} events that are not over.")
        component.properties |= {"STATUS": [], "TRANSP": []} | _weigh(component, self._owner)
        # A UID may contain a name, and most contain an address. An event without one gets its own.
        uid = component.text("UID") or f"\n{self._count}"
        component.properties["UID"] = [Property({}, str(self._uids.setdefault(uid, len(self._uids))))]
        _reduce(component)
        return True

    def _is_over(self, event: Component) -> bool:
        """Return whether all of an event is surely over: it has a readable end, and so does its series."""
        properties = event.properties
        if "RDATE" in properties or "DURATION" in properties:
            return False
        days = [event.text("DTSTART"), event.text("DTEND") or event.text("DTSTART")]
        untils = [_UNTIL.search(rule.value) for rule in properties.get("RRULE", [])]
        days += [until[1] if until else "" for until in untils]
        if "RECURRENCE-ID" in properties:
            [replaced, *_] = properties["RECURRENCE-ID"]
            if "RANGE" in replaced.params or not replaced.value[:8] < self._unchanged:
                return False
        return all(_DAY.match(day) and day[:8] < self._over for day in days)


def _weigh(event: Component, owner: set[str]) -> dict[str, list[Property]]:
    """Return the TRANSP and STATUS that an event has for its owner."""
    answers = {
        params.get("PARTSTAT", "").upper()
        for params, address, _ in event.properties.get("ATTENDEE", [])
        # iCloud writes a path instead of the address, and that as a parameter (RFC 7986, section 6.2).
        if not owner.isdisjoint((_read_address(address), _read_address(params.get("EMAIL", ""))))
    }
    status = event.text("STATUS").upper()
    # One of several addresses of the owner may have accepted.
    has_declined = "DECLINED" in answers and not answers & {"ACCEPTED", "TENTATIVE"}
    if status in ("CANCELLED", "CANCELED") or has_declined:
        return _FREE
    # Phones write a number (vCalendar 1.0).
    transparent = _FREE if event.text("TRANSP").upper() in ("TRANSPARENT", "1") else None
    said = transparent or (_TENTATIVE if status == "TENTATIVE" else _BUSY)
    # Outlook has a more precise property of its own (MS-OXCICAL), but every invitation begins as tentative.
    by_outlook = event.text(_OUTLOOK).upper()
    if by_outlook != "TENTATIVE" or not (transparent or "ACCEPTED" in answers):
        said = _BY_OUTLOOK.get(by_outlook, said)
    return said or (_TENTATIVE if "TENTATIVE" in answers else _BUSY)


def _read_address(text: str) -> str:
    return unquote(text).strip().lower().removeprefix("mailto:")


def _reduce(component: Component) -> None:
    """Remove the properties and components that are not kept."""
    names, inside = _KEPT[component.name]
    kept = ((name, component.properties.get(name)) for name in names)
    component.properties = {name: [_reduce_property(each) for each in found] for name, found in kept if found}
    component.components = [inner for inner in component.components if inner.name in inside]
    for inner in component.components:
        if inner.name != "VEVENT":
            _reduce(inner)


def _reduce_property(found: Property) -> Property:
    params, value, fault = found
    if not fault and params.keys() <= _KEPT_PARAMETERS:
        return found
    return Property({key: params[key] for key in params.keys() & _KEPT_PARAMETERS}, value, "" if value else fault)
