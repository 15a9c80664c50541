"""Reduces a calendar file to what busy times depend on: times and rules, without titles, locations or people."""

import re
from array import array
from collections import Counter
from collections.abc import Iterable, Iterator
from datetime import date, timedelta
from enum import Enum, auto
from typing import NamedTuple
from urllib.parse import unquote

import idna
import orjson

from common.domain.timezones import from_epoch_minutes
from user_service.contrib.calendars.sandbox.exceptions import SIZE_REMEDY
from user_service.contrib.calendars.sandbox.rrules import repair_until
from user_service.contrib.calendars.sandbox.vevents import TRAVEL_DURATION
from user_service.ical import components as ical
from user_service.ical import tzid
from user_service.ical.components import CalendarError, Component, Property, parse_lines

MAX_EVENTS = 60_000
# Keeping more ended series could use up the sandbox's CPU time: each is compared with every override of its UID.
# The same limits apply, separately, to past revisions of single events.
MAX_ENDED_SERIES = 5_000
MAX_ENDED_SERIES_PER_UID = 10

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
# Outlook's published feeds have no attendees. A declined meeting is marked as free there, and only a prefix of its
# title distinguishes it from other free events. That prefix is the only part of any title that is parsed.
_DECLINED_TITLE = "SUMMARY(?:;[^:\n]*)?:(?:Declined|Abgelehnt|Rechazad[ao]|Refusée?)(?: |\N{NO-BREAK SPACE})?:"
# These patterns begin with a line feed, which is found much faster than ^.
_RELEVANT_LINE = re.compile(
    rf"\n((?:{'|'.join(_PARSED_NAMES)})(?:[;:].*|$)|{_DECLINED_TITLE})".encode(), re.IGNORECASE | re.MULTILINE
)
# Google names a calendar after its owner's address. Outlook has a property for the owner.
_OWNER_EMAIL = re.compile(
    rb"\n(?:X-WR-CALNAME(?:;[^:\n]*)?:|X-OWNER[;:](?:.*:)?mailto:)([^\s:;<>]+@[^\s:;<>]+)[ \t]*$",
    re.IGNORECASE | re.MULTILINE,
)
_UNTIL_DATE = re.compile(r"(?:^|;)UNTIL=(\d{8})", re.ASCII | re.IGNORECASE)
_DATE_PREFIX = re.compile(r"\d{8}(?:T|$)", re.ASCII)
_DURATION_UP_TO_A_DAY = re.compile(r"P1D|PT(?:1?\dH)?(?:\d{1,3}M)?(?:\d{1,4}S)?", re.ASCII)
# This long after its last date, an event has ended in every time zone.
_PAST_MARGIN = timedelta(days=3)
# An override of a past occurrence still matters if the original occurrence would last until today. No occurrence is
# assumed to last longer than this.
_MAX_OVERRIDDEN_DURATION = timedelta(days=400)
_LONG_AGO = [Property({}, "19710101T000000Z")]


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


def extract_calendars(
    content: bytes,
    emails: Iterable[str],
    start: int,
    *,
    transparent_is_busy: bool = False,
    uid_numbers: dict[str, int] | None = None,
) -> list[Component]:
    """Parse a file, and reduce its calendars to what the busy times from the minute `start` on depend on.

    `emails` are the owner's. In the result, a free event has TRANSP and STATUS, a tentative one has only STATUS, and a
    busy one has neither. Time zones have IANA names, and UIDs are numbers. Past events are dropped unless another
    event depends on them, and so are free ones that override nothing. Serializing the result and parsing it again
    yields the same busy times.

    `uid_numbers` receives the number of each UID. Files that share it have the same number for the same UID.

    Raises:
        CalendarError: The file is not a calendar, or has too many events.
    """
    owner_emails = {spelling for email in emails for spelling in _get_spellings(email)}
    today = from_epoch_minutes(start).date()
    uid_numbers = {} if uid_numbers is None else uid_numbers
    reducer = _EventReducer(owner_emails, today, uid_numbers, transparent_is_busy=transparent_is_busy)
    top_level = parse_lines(_iter_relevant_lines(content, owner_emails), reducer.accept).components

    calendars = [component for component in top_level if component.name == "VCALENDAR"]
    if not calendars:
        raise CalendarError("It has no line BEGIN:VCALENDAR.")
    if orphans := [component for component in top_level if component.name in ("VEVENT", "VFREEBUSY")]:
        calendars.append(Component("VCALENDAR", components=orphans))
        reducer.restore_past_events(calendars[-1])
    for calendar in calendars:
        if calendar.text("METHOD").upper() == "CANCEL":  # regardless of STATUS (RFC 5546, section 3.2.5)
            for component in calendar.components:
                _record_status(component, _BusyStatus.FREE)
        _drop_free_events(calendar)
        tzid.normalize_timezones(calendar)
        _reduce_component(calendar)
    return calendars


def _iter_relevant_lines(content: bytes, owner_emails: set[str]) -> Iterator[str]:
    """Yield the lines that busy times can depend on. Skipping the others is much faster than parsing them.

    If the file contains its owner's email, this function adds that email to `owner_emails`.
    """
    for block in ical.iter_unfolded_blocks(content):
        text = b"\n" + block
        owner_emails.update(email.decode(errors="replace").lower() for email in _OWNER_EMAIL.findall(text))
        for line in b"\n".join(_RELEVANT_LINE.findall(text)).decode(errors="replace").split("\n"):
            if not line.startswith("ATTENDEE") or _mentions_any(line, owner_emails):
                yield line


def _mentions_any(line: str, emails: Iterable[str]) -> bool:
    text = _normalize_address(line)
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


def _get_spellings(email: str) -> set[str]:
    """Return an email in lower case, with its domain both as it is and in ASCII (IDNA)."""
    local_part, _, domain = email.lower().rpartition("@")
    ascii_domain = domain if domain.isascii() else idna.encode(domain).decode()
    return {f"{local_part}@{domain}", f"{local_part}@{ascii_domain}"}


class _EventReducer:
    """Reduces each event as soon as it is parsed, so that large calendars need little memory.

    A past event can supersede another one with its UID, and a past part of a series can be moved by one. That event may
    come later in the file, so past events are set aside until their calendar ends.
    """

    def __init__(
        self, owner_emails: set[str], today: date, uid_numbers: dict[str, int], *, transparent_is_busy: bool
    ) -> None:
        self._transparent_is_busy = transparent_is_busy
        self._owner_emails = owner_emails
        self._past_cutoff_date = today - _PAST_MARGIN
        self._past_cutoff = f"{self._past_cutoff_date:%Y%m%d}"
        self._override_cutoff = f"{today - _MAX_OVERRIDDEN_DURATION:%Y%m%d}"
        self._uid_numbers = uid_numbers
        self._event_count = 0
        self._restored_counts: Counter[bool] = Counter()  # by whether they recur
        # The UID and the properties of each. As JSON, these need a fraction of the memory.
        self._past_events: list[tuple[str, str]] = []
        # Most past events are single ones that were never revised. They only matter in that they show that a UID is
        # reused, so a hash of it is enough.
        self._unrevised_uids = array("q")
        self._kept_uids: dict[int, str] = {}  # by their hash

    def accept(self, component: Component) -> bool:
        """Return whether to keep a component, because it can affect busy times. A kept event is reduced in place.

        Raise CalendarError if there are more than MAX_EVENTS that are not over.
        """
        if component.name == "VCALENDAR":
            self.restore_past_events(component)
        if component.name != "VEVENT":
            return component.name in _ALLOWLISTS
        if self._is_past(component):
            self._set_aside(component)
            return False
        self._event_count += 1
        if self._event_count > MAX_EVENTS:
            raise CalendarError(f"It has more than {MAX_EVENTS:,} events that are not over. {SIZE_REMEDY}")
        self._reduce(component)
        return True

    def _set_aside(self, vevent: Component) -> None:
        uid, properties = vevent.text("UID"), vevent.properties
        if "RECURRENCE-ID" in properties:
            if vevent.text("RECURRENCE-ID")[:8] < self._override_cutoff:
                return
        elif "RRULE" not in properties:
            if not vevent.text("SEQUENCE").lstrip("0").isdecimal():
                self._unrevised_uids.append(hash(uid))
                return
            properties = {name: properties[name] for name in ("UID", "DTSTART", "SEQUENCE") if name in properties}
        self._past_events.append((uid, orjson.dumps(properties, default=tuple).decode()))

    def restore_past_events(self, calendar: Component) -> None:
        """Add what was set aside to a calendar, if that has a kept event with the same UID. Forget the rest."""
        kept_numbers = {int(child.text("UID")) for child in calendar.components if child.name == "VEVENT"}
        reused = Counter(filter(None, map(self._kept_uids.get, self._unrevised_uids)))
        for uid, count in reused.items():
            if self._uid_numbers[uid] in kept_numbers:
                for _ in range(min(count, 2)):  # two with the same SEQUENCE show that they are no revisions
                    self._restore(calendar, {"UID": [Property({}, uid)], "DTSTART": _LONG_AGO})
        uid_counts: Counter[tuple[str, bool]] = Counter()
        for uid, packed in self._past_events:
            if self._uid_numbers.get(uid) not in kept_numbers:
                continue
            properties = orjson.loads(packed)
            if "RECURRENCE-ID" not in properties:
                recurs = "RRULE" in properties
                is_file_full = self._restored_counts[recurs] == MAX_ENDED_SERIES
                if is_file_full or uid_counts[uid, recurs] == MAX_ENDED_SERIES_PER_UID:
                    continue
                self._restored_counts[recurs] += 1
                uid_counts[uid, recurs] += 1
            self._restore(calendar, {name: list(map(Property._make, props)) for name, props in properties.items()})
        self._past_events.clear()
        del self._unrevised_uids[:]

    def _restore(self, calendar: Component, properties: dict[str, list[Property]]) -> None:
        vevent = Component("VEVENT", properties)
        self._reduce(vevent)
        calendar.components.append(vevent)

    def _reduce(self, component: Component) -> None:
        status = _busy_status(component, self._owner_emails, transparent_is_busy=self._transparent_is_busy)
        _record_status(component, status)
        # A UID may contain a name, and most contain a domain. An event without a UID gets a unique one.
        uid = component.text("UID") or f"\n{len(self._uid_numbers)}"
        self._kept_uids[hash(uid)] = uid
        uid_number = self._uid_numbers.setdefault(uid, len(self._uid_numbers))
        component.properties["UID"] = [Property({}, str(uid_number))]
        _reduce_component(component)

    def _is_past(self, vevent: Component) -> bool:
        """Return whether an event, including its last occurrence, has certainly ended."""
        properties = vevent.properties
        if "RDATE" in properties:
            return False
        if "DURATION" in properties and not _DURATION_UP_TO_A_DAY.fullmatch(vevent.text("DURATION")):
            return False
        if "RECURRENCE-ID" in properties and "RANGE" in properties["RECURRENCE-ID"][0].params:
            return False
        start = vevent.text("DTSTART")
        end = vevent.text("DTEND") or start
        for rule in properties.get("RRULE", []):
            until = _UNTIL_DATE.search(rule.value)
            if not until or until[1] >= self._past_cutoff:
                return False
            try:
                length = date.fromisoformat(end[:8]) - date.fromisoformat(start[:8])
                last_start = repair_until(until[1]) or date.fromisoformat(until[1])
                if self._past_cutoff_date - last_start <= length:
                    return False
            except ValueError:  # an impossible date, such as a DTEND on 30 February, is only compared as a string
                continue
        return all(_DATE_PREFIX.match(value) and value[:8] < self._past_cutoff for value in (start, end))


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
    outlook_status = vevent.text(_OUTLOOK_BUSY_STATUS).upper()
    has_declined_in_outlook = outlook_status == "FREE" and "SUMMARY" in vevent.properties  # see _DECLINED_TITLE
    if event_status in ("CANCELLED", "CANCELED") or has_declined or has_declined_in_outlook:
        return _BusyStatus.FREE

    # Phones write a number (vCalendar 1.0).
    is_marked_free = vevent.text("TRANSP").upper() in ("TRANSPARENT", "1") or outlook_status == "FREE"
    is_transparent = is_marked_free and not transparent_is_busy
    if is_transparent:
        status = _BusyStatus.FREE
    elif event_status == "TENTATIVE":
        status = _BusyStatus.TENTATIVE
    else:
        status = _BusyStatus.BUSY

    # Outlook's own property is more precise (MS-OXCICAL). But every invitation starts out as tentative there, so that
    # value does not override an acceptance or a transparent event.
    ignore_outlook_status = outlook_status == "TENTATIVE" and (is_transparent or "ACCEPTED" in partstats)
    if not ignore_outlook_status:
        status = _OUTLOOK_STATUSES.get(outlook_status, status)

    if status is _BusyStatus.BUSY and "TENTATIVE" in partstats:
        return _BusyStatus.TENTATIVE
    return status


def _normalize_address(address: str) -> str:
    # Trailing spaces on a folded line end up inside the address.
    return "".join(unquote(address).split()).lower().removeprefix("mailto:")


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
    # A property with a value is usable despite its error. Only one without a value stays marked as malformed.
    return Property({key: params[key] for key in params.keys() & _ALLOWED_PARAMETERS}, value, "" if value else error)
