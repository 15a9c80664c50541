"""Parses calendar files into busy times.

A file is first reduced to what busy times depend on: times and recurrence rules, without titles, locations or people.
"""

import re
import zlib
from collections import Counter
from collections.abc import Iterable, Iterator
from datetime import date, timedelta
from enum import Enum, auto
from io import BytesIO
from typing import NamedTuple, TypedDict
from urllib.parse import unquote
from zipfile import BadZipFile, ZipFile, ZipInfo

import idna

from common.domain import timezones
from common.domain.intervals import Intervals
from common.domain.timezones import DAY, EPOCH, MINUTE
from user_service.contrib.calendars.sandbox.recurrence import TRAVEL_DURATION, compute_busy_times
from user_service.ical import components as ical
from user_service.ical import tzid
from user_service.ical.components import CalendarError, Component, Property, parse_lines, serialize

MAX_FILE_BYTES = 50 << 20  # of a feed, or of the calendars in a ZIP archive
MAX_FILES = 100
MAX_EVENTS = 60_000
PARSE_SECONDS = 20.0  # wall-clock time. It exceeds the CPU limit, because a loaded machine is slower

# The remedy for a calendar that is too large. Accounts are queried for the sync window only.
SIZE_REMEDY = "Add it by CalDAV or as a Google or Microsoft account, or export a shorter period."

_DECOMPRESSION_CHUNK_BYTES = 1 << 20
_BEGIN_VCALENDAR = b"BEGIN:VCALENDAR"
_ZIP_MAGIC = b"PK\x03\x04"
_ZIP_ENCRYPTED_FLAG = 0x1
_FILE_EXTENSIONS = (".ics", ".ical", ".vcs")
_SNIFF_BYTES = 4 * 64  # enough for the first line in UTF-32

_EXCHANGE_PRODID = "Microsoft Exchange Server"
_EXCHANGE_DEFAULT_RANGE = timedelta(days=90)
_OUTLOOK_BUSY_STATUS = "X-MICROSOFT-CDO-BUSYSTATUS"


class _Allowlist(NamedTuple):
    """The properties and subcomponents that remain in a reduced component."""

    properties: tuple[str, ...]
    components: tuple[str, ...] = ()


_OBSERVANCE_PROPERTIES = ("DTSTART", "RRULE", "RDATE", "TZOFFSETFROM", "TZOFFSETTO")
_RECURRENCE_PROPERTIES = ("RRULE", "RDATE", "EXDATE", "EXRULE", "RECURRENCE-ID")
_ALLOWLISTS = {
    "VCALENDAR": _Allowlist(
        ("PRODID", ical.DEFAULT_TIMEZONE_PROPERTY, tzid.USED_TIMEZONES_PROPERTY),
        (ical.VTIMEZONE, "VEVENT", "VFREEBUSY"),
    ),
    "VEVENT": _Allowlist(
        (
            "DTSTART",
            "DTEND",
            "DURATION",
            *_RECURRENCE_PROPERTIES,
            "SEQUENCE",
            "UID",
            TRAVEL_DURATION,
            "STATUS",
            "TRANSP",
        )
    ),
    "VFREEBUSY": _Allowlist(("FREEBUSY",)),
    ical.VTIMEZONE: _Allowlist(("TZID",), ("STANDARD", "DAYLIGHT")),
    "STANDARD": _Allowlist(_OBSERVANCE_PROPERTIES),
    "DAYLIGHT": _Allowlist(_OBSERVANCE_PROPERTIES),
}
_ALLOWED_PARAMETERS = {"TZID", "RANGE", "FBTYPE", "VALUE"}
# The allowed properties, and those that are needed only during the reduction.
_PARSED_NAMES = {"BEGIN", "END", "ATTENDEE", "X-LIC-LOCATION", "METHOD", _OUTLOOK_BUSY_STATUS}.union(
    *(allowlist.properties for allowlist in _ALLOWLISTS.values())
)
# These patterns begin with a line feed, which is found much faster than ^.
_RELEVANT_LINE = re.compile(rf"\n((?:{'|'.join(_PARSED_NAMES)})(?:[;:].*|$))".encode(), re.IGNORECASE | re.MULTILINE)
# Google names a calendar after its owner's address. Outlook has a property for the owner.
_OWNER_EMAIL = re.compile(
    rb"\n(?:X-WR-CALNAME(?:;[^:\n]*)?:|X-OWNER[;:](?:.*:)?mailto:)([^\s:;<>]+@[^\s:;<>]+)[ \t]*$",
    re.IGNORECASE | re.MULTILINE,
)

_UNTIL_DATE = re.compile(r"(?:^|;)UNTIL=(\d{8})", re.ASCII | re.IGNORECASE)
# Only days 1 to 28, which exist in every month.
_VALID_DATE = re.compile(r"\d{4}(?:0[1-9]|1[0-2])(?:0[1-9]|1\d|2[0-8])", re.ASCII)
_DATE_PREFIX = re.compile(r"\d{8}(?:T|$)", re.ASCII)
_DURATION_UP_TO_A_DAY = re.compile(r"P1D|PT(?:1?\dH)?(?:\d{1,3}M)?(?:\d{1,4}S)?", re.ASCII)
# This long after its last date, an event has ended in every time zone.
_PAST_MARGIN = timedelta(days=3)
# An override of a past occurrence still matters if the original lasted until today. This is the longest one assumed.
_MAX_OVERRIDDEN_DURATION = timedelta(days=400)


class _BusyStatus(Enum):
    FREE = auto()
    TENTATIVE = auto()
    BUSY = auto()


_OUTLOOK_STATUSES = {
    "WORKINGELSEWHERE": _BusyStatus.FREE,
    "TENTATIVE": _BusyStatus.TENTATIVE,
    "BUSY": _BusyStatus.BUSY,
    "OOF": _BusyStatus.BUSY,
}
# How a reduced event records its status. A busy one has neither property.
_TRANSPARENT = [Property({}, "TRANSPARENT")]
_STATUS_PROPERTIES = {
    _BusyStatus.FREE: [Property({}, "CANCELLED")],  # TRANSP alone would count as busy with `transparent_is_busy`
    _BusyStatus.TENTATIVE: [Property({}, "TENTATIVE")],
    _BusyStatus.BUSY: [],
}

# Load the time zone names once, in the fork server: this takes longer than parsing a small file.
timezones.get_timezone_names()


class ParseOptions(NamedTuple):
    """The owner's normalized emails and IANA time zone, and the window in minutes since the epoch."""

    emails: list[str]
    timezone: str
    start: int
    end: int
    tentative_is_busy: bool
    transparent_is_busy: bool = False


class ParseResult(TypedDict):
    """The busy times of one calendar."""

    error: str  # empty on success
    busy: Intervals
    unread_events: int  # events that could not be parsed completely
    covers_until: int


def parse_compressed_file(compressed: bytes, options: ParseOptions) -> tuple[list[ParseResult], list[bytes]]:
    """Sandbox task: like `parse_calendars`, for one file that is compressed with zlib."""
    decompressor, content = zlib.decompressobj(), BytesIO()
    # Decompressing at once would need twice the size of the file.
    while content.tell() <= MAX_FILE_BYTES and (
        chunk := decompressor.decompress(compressed, _DECOMPRESSION_CHUNK_BYTES)
    ):
        content.write(chunk)
        compressed = decompressor.unconsumed_tail
    return parse_calendars([[content.getvalue()]], options)


def parse_calendars(
    files_by_calendar: list[list[bytes]], options: ParseOptions
) -> tuple[list[ParseResult], list[bytes]]:
    """Sandbox task: parse calendars that each consist of one or more files.

    Return a result and a compressed, reduced file for each calendar.
    """
    results, reduced_files = [], []
    for files in files_by_calendar:
        try:
            result, reduced_file = _parse_calendar(files, options)
        except CalendarError as exc:
            result = ParseResult(error=str(exc), busy=(), unread_events=0, covers_until=options.end)
            reduced_file = b""
        results.append(result)
        reduced_files.append(reduced_file)
    return results, reduced_files


def _parse_calendar(files: list[bytes], options: ParseOptions) -> tuple[ParseResult, bytes]:
    user_tz = timezones.get_timezone(options.timezone)
    calendars, errors = [], []
    contents = [content for file in files for content in extract_files(file)]
    for content in contents:
        try:
            calendars += extract_calendars(
                content, options.emails, options.start, transparent_is_busy=options.transparent_is_busy
            )
        except CalendarError as exc:
            errors.append(exc)
            # An empty event counts as unread, also when the reduced file is parsed again.
            calendars.append(Component("VCALENDAR", components=[Component("VEVENT")]))
    if errors and len(errors) == len(contents):
        raise errors[0]

    busy, unread_events = compute_busy_times(
        calendars, user_tz, options.start, options.end, tentative_is_busy=options.tentative_is_busy
    )
    reduced_file = zlib.compress(serialize(*calendars))
    covers_until = min(_compute_published_end(calendars, options.start) or options.end, options.end)
    return ParseResult(error="", busy=busy, unread_events=unread_events, covers_until=covers_until), reduced_file


def looks_like_calendar(content: bytes) -> bool:
    """Return whether a file starts like a calendar or a ZIP archive. Runs in constant time."""
    if content.startswith(_ZIP_MAGIC):
        return True
    return ical.to_utf8(content[:_SNIFF_BYTES]).lstrip().upper().startswith(_BEGIN_VCALENDAR)


def extract_files(content: bytes) -> list[bytes]:
    """Return the calendar files in a ZIP archive, such as Google's export, or the file itself. Raise CalendarError."""
    if len(content) > MAX_FILE_BYTES:
        raise CalendarError(f"It is larger than {MAX_FILE_BYTES >> 20} MiB. {SIZE_REMEDY}")
    if not content.startswith(_ZIP_MAGIC):
        return [content]
    try:
        with ZipFile(BytesIO(content)) as archive:
            files = _read_archive(archive)
    except (BadZipFile, EOFError, NotImplementedError, OSError, zlib.error):
        raise CalendarError("The ZIP file is damaged.") from None
    if not files:
        raise CalendarError("The ZIP file contains no .ics file.")
    return files


def _read_archive(archive: ZipFile) -> list[bytes]:
    members = [member for member in archive.infolist() if _is_calendar_file(member)]
    if len(members) > MAX_FILES:
        raise CalendarError(f"The ZIP file contains more than {MAX_FILES} calendars.")
    if any(member.flag_bits & _ZIP_ENCRYPTED_FLAG for member in members):
        raise CalendarError("The ZIP file is protected by a password. Upload it without one.")
    files = []
    remaining_bytes = MAX_FILE_BYTES
    for member in members:
        with archive.open(member) as stream:
            content = stream.read(remaining_bytes + 1)
        remaining_bytes -= len(content)
        if remaining_bytes < 0:
            raise CalendarError(
                f"The calendars in the ZIP file are larger than {MAX_FILE_BYTES >> 20} MiB. {SIZE_REMEDY}"
            )
        files.append(content)
    return files


def _is_calendar_file(member: ZipInfo) -> bool:
    name = member.filename.rpartition("/")[2].lower()
    # macOS adds a metadata file for each file: __MACOSX/._work.ics
    return name.endswith(_FILE_EXTENSIONS) and not name.startswith("._")


def extract_calendars(
    content: bytes, emails: Iterable[str], start: int, *, transparent_is_busy: bool = False
) -> list[Component]:
    """Parse a file, and reduce its calendars to what the busy times from the minute `start` on depend on.

    `emails` are the owner's. In the result, TRANSP marks the events during which the owner is free, and STATUS the
    tentative ones. Time zones have IANA names, and UIDs are numbers. Past events are dropped, and so are free ones that
    override nothing. Serializing the result and parsing it again yields the same busy times.

    Raises:
        CalendarError: The file is not a calendar, or has too many events.
    """
    owner_emails = {spelling for email in emails for spelling in _get_spellings(email)}
    reducer = _EventReducer(owner_emails, (EPOCH + start * MINUTE).date(), transparent_is_busy=transparent_is_busy)
    top_level = parse_lines(_iter_relevant_lines(content, owner_emails), reducer.accept).components

    calendars = [component for component in top_level if component.name == "VCALENDAR"]
    if not calendars:
        raise CalendarError("It has no line BEGIN:VCALENDAR.")
    if orphans := [component for component in top_level if component.name in ("VEVENT", "VFREEBUSY")]:
        calendars.append(Component("VCALENDAR", components=orphans))
    for calendar in calendars:
        if calendar.text("METHOD").upper() == "CANCEL":  # regardless of STATUS (RFC 5546, section 3.2.5)
            for component in calendar.components:
                _record_status(component, _BusyStatus.FREE)
        _drop_free_events(calendar)
        tzid.normalize_timezones(calendar)
        _reduce_component(calendar)
    return calendars


def _iter_relevant_lines(content: bytes, owner_emails: set[str]) -> Iterator[str]:
    """Yield the lines that busy times can depend on, and add the owners that the file names to `owner_emails`.

    Most lines are irrelevant, and skipping a line is much faster than parsing it.
    """
    for block in ical.iter_unfolded_blocks(content):
        text = b"\n" + block
        owner_emails.update(email.decode(errors="replace").lower() for email in _OWNER_EMAIL.findall(text))
        for line in b"\n".join(_RELEVANT_LINE.findall(text)).decode(errors="replace").split("\n"):
            if not line.startswith("ATTENDEE") or _mentions_any(line, owner_emails):
                yield line


def _mentions_any(line: str, emails: Iterable[str]) -> bool:
    text = unquote(line).lower()
    return any(email in text for email in emails)


def _record_status(component: Component, status: _BusyStatus) -> None:
    component.properties["TRANSP"] = _TRANSPARENT if status is _BusyStatus.FREE else []
    component.properties["STATUS"] = _STATUS_PROPERTIES[status]


def _drop_free_events(calendar: Component) -> None:
    """Drop free events, except those that share their UID: they may override an occurrence, or have overrides."""
    uid_counts = Counter(component.text("UID") for component in calendar.components if component.name == "VEVENT")
    calendar.components = [
        component
        for component in calendar.components
        if "TRANSP" not in component.properties or uid_counts[component.text("UID")] > 1
    ]


def _compute_published_end(calendars: list[Component], start: int) -> int | None:
    """Return the minute at which a calendar published by Exchange ends, or None for other calendars.

    Exchange publishes three months by default. A later event shows that the owner has chosen a longer range.
    """
    if not any(calendar.text("PRODID").startswith(_EXCHANGE_PRODID) for calendar in calendars):
        return None
    vevents = [component for calendar in calendars for component in calendar.components if component.name == "VEVENT"]
    start_dates = [match[0] for vevent in vevents if (match := _VALID_DATE.match(vevent.text("DTSTART")))]
    last_date = date.fromisoformat(max(start_dates)) if start_dates else EPOCH.date()
    return max((last_date - EPOCH.date() + DAY) // MINUTE, start + _EXCHANGE_DEFAULT_RANGE // MINUTE)


def _get_spellings(email: str) -> set[str]:
    """Return an email in lower case, with its domain both as it is and in ASCII (IDNA)."""
    local_part, _, domain = email.lower().rpartition("@")
    ascii_domain = domain if domain.isascii() else idna.encode(domain).decode()
    return {f"{local_part}@{domain}", f"{local_part}@{ascii_domain}"}


class _EventReducer:
    """Reduces each event as soon as it is parsed, so that large calendars need little memory."""

    def __init__(self, owner_emails: set[str], today: date, *, transparent_is_busy: bool) -> None:
        self._transparent_is_busy = transparent_is_busy
        self._owner_emails = owner_emails
        self._past_cutoff = f"{today - _PAST_MARGIN:%Y%m%d}"
        self._override_cutoff = f"{today - _MAX_OVERRIDDEN_DURATION:%Y%m%d}"
        self._uid_numbers: dict[str, int] = {}
        self._event_count = 0

    def accept(self, component: Component) -> bool:
        """Return whether a component can affect busy times; reduce an event. Raise CalendarError beyond MAX_EVENTS."""
        if component.name != "VEVENT":
            return component.name in _ALLOWLISTS
        if self._is_past(component):
            return False
        self._event_count += 1
        if self._event_count > MAX_EVENTS:
            raise CalendarError(f"It has more than {MAX_EVENTS:,} events that are not over. {SIZE_REMEDY}")

        status = _busy_status(component, self._owner_emails, transparent_is_busy=self._transparent_is_busy)
        _record_status(component, status)
        # A UID may contain a name, and most contain a domain. An event without a UID gets a unique one.
        uid = component.text("UID") or f"\n{self._event_count}"
        uid_number = self._uid_numbers.setdefault(uid, len(self._uid_numbers))
        component.properties["UID"] = [Property({}, str(uid_number))]
        _reduce_component(component)
        return True

    def _is_past(self, vevent: Component) -> bool:
        """Return whether an event, including its series, has certainly ended. Dates are compared as strings."""
        properties = vevent.properties
        if "RDATE" in properties:
            return False
        if "DURATION" in properties and not _DURATION_UP_TO_A_DAY.fullmatch(vevent.text("DURATION")):
            return False
        if "RECURRENCE-ID" in properties:
            recurrence_id = properties["RECURRENCE-ID"][0]
            if "RANGE" in recurrence_id.params or recurrence_id.value[:8] >= self._override_cutoff:
                return False
        dates = [vevent.text("DTSTART"), vevent.text("DTEND") or vevent.text("DTSTART")]
        for rule in properties.get("RRULE", []):
            until = _UNTIL_DATE.search(rule.value)
            if not until:
                return False
            dates.append(until[1])
        return all(_DATE_PREFIX.match(value) and value[:8] < self._past_cutoff for value in dates)


def _busy_status(vevent: Component, owner_emails: set[str], *, transparent_is_busy: bool) -> _BusyStatus:
    """Return how an event affects its owner, considering its status and the owner's reply."""
    partstats = {
        params.get("PARTSTAT", "").upper()
        for params, address, _ in vevent.properties.get("ATTENDEE", [])
        # iCloud writes a path as the address, and the email as a parameter (RFC 7986, section 6.2).
        if not owner_emails.isdisjoint((_normalize_address(address), _normalize_address(params.get("EMAIL", ""))))
    }
    event_status = vevent.text("STATUS").upper()
    # The owner may have accepted under one address and declined under another.
    has_declined = "DECLINED" in partstats and not partstats & {"ACCEPTED", "TENTATIVE"}
    if event_status in ("CANCELLED", "CANCELED") or has_declined:
        return _BusyStatus.FREE

    outlook_status = vevent.text(_OUTLOOK_BUSY_STATUS).upper()
    # Phones write a number (vCalendar 1.0).
    is_marked_free = vevent.text("TRANSP").upper() in ("TRANSPARENT", "1") or outlook_status == "FREE"
    is_transparent = is_marked_free and not transparent_is_busy
    if is_transparent:
        status = _BusyStatus.FREE
    elif event_status == "TENTATIVE":
        status = _BusyStatus.TENTATIVE
    else:
        status = _BusyStatus.BUSY

    # Outlook's own property is more precise (MS-OXCICAL), except that every invitation starts out as tentative.
    if outlook_status != "TENTATIVE" or not (is_transparent or "ACCEPTED" in partstats):
        status = _OUTLOOK_STATUSES.get(outlook_status, status)

    if status is _BusyStatus.BUSY and "TENTATIVE" in partstats:
        return _BusyStatus.TENTATIVE
    return status


def _normalize_address(address: str) -> str:
    return unquote(address).strip().lower().removeprefix("mailto:")


def _reduce_component(component: Component) -> None:
    """Remove the properties, parameters and subcomponents that are not allowed."""
    allowlist = _ALLOWLISTS[component.name]
    component.properties = {
        name: [_reduce_property(prop) for prop in props]
        for name in allowlist.properties
        if (props := component.properties.get(name))
    }
    component.components = [child for child in component.components if child.name in allowlist.components]
    for child in component.components:
        if child.name != "VEVENT":  # already reduced by _EventReducer
            _reduce_component(child)


def _reduce_property(prop: Property) -> Property:
    params, value, error = prop
    if not error and params.keys() <= _ALLOWED_PARAMETERS:
        return prop
    return Property({key: params[key] for key in params.keys() & _ALLOWED_PARAMETERS}, value, "" if value else error)
