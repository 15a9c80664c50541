"""Components, properties and time zones of an iCalendar file (RFC 5545, section 3), as any program may write them.

`icalendar` is not used for this: it works out the clock changes of every VTIMEZONE in the file, however many there are,
and caches them by name for the whole process.
"""

import codecs
import functools
import re
import reprlib
from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass, field
from datetime import UTC, datetime, timedelta
from typing import NamedTuple

from icalendar import vDuration
from icalendar.timezone.windows_to_olson import WINDOWS_TO_OLSON

from common.domain import timezones

MAX_DEPTH = 8
_VALUE = r'(?:"[^"]*"|[^";:])*'
_LINE = re.compile(rf"([\w-]+)((?:;[\w-]+={_VALUE})*):(.*)", re.ASCII)
_PARAMETER = re.compile(rf";([\w-]+)=({_VALUE})", re.ASCII)
_HOW_TO_WRITE = "Write this as NAME:value or NAME;PARAMETER=value:value."
_TIMES = {"DTSTART", "DTEND", "RDATE", "EXDATE", "RECURRENCE-ID"}
# Some programs forget the quotes around a TZID with a colon: DTSTART;TZID=tzone://Microsoft/Utc:20270105T100000
_UNQUOTED = re.compile(r"[\w-]+(;.*?)?:\s*(\d{4}-?\d\d-?\d\d.*)", re.ASCII)
_UNQUOTED_PARAMETER = re.compile(r';([\w-]+)="?(.*?)"?(?=;[\w-]+=|$)', re.ASCII)
# Text of several lines, each ending in an equals sign, as vCalendar 1.0 folds it.
_QUOTED_PRINTABLE = re.compile(
    rb"^(?>[^:\n]*?QUOTED-PRINTABLE)[^:\n]*+:[^\n]*+(?:(?<==)\n[^\n]*+)+", re.IGNORECASE | re.MULTILINE
)
# A line of text whose leading blank was forgotten, such as Status: cancelled, or End: 21:00.
_TEXT = re.compile(r"(?=[A-Z-]*+[a-z])[A-Za-z-]++: |(?:BEGIN|END|begin|end|Begin|End):[\w -]*+[^\w -]")
_read_duration: Callable[[str], timedelta] = vDuration.from_ical
# UTF-32 begins like UTF-16, so it is looked for first.
_ENCODINGS: dict[str, bytes | tuple[bytes, ...]] = {
    "utf-32": (codecs.BOM_UTF32_LE, codecs.BOM_UTF32_BE),
    "utf-16": (codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE),
    "utf-16-le": b"B\0E\0",
    "utf-16-be": b"\0B\0E",
}

DEFAULT_TIMEZONE_PROPERTY = "X-WR-TIMEZONE"  # the zone of times without one, as Apple and Google write it
USED_TIMEZONES_PROPERTY = "X-W2MEET-ZONES"  # the IANA names of the definitions that name_zones removes
VTIMEZONE = "VTIMEZONE"
# The IANA name of a definition, as libical writes it.
_LOCATION = "X-LIC-LOCATION"
_OFFSET = re.compile(r"(?:UTC|GMT)([+-])(\d\d?)(?::?00)?", re.ASCII)
# Outlook displays zones like this: (UTC+01:00) Amsterdam, Berlin, Bern, Rome, Stockholm. The offset may be missing.
_SHOWN_BY_OUTLOOK = re.compile(r"(\((?:UTC|GMT)([+-][01]\d:[0-5]\d)?\) )?(.+)", re.ASCII)
# GMT, EST, MST: python-vobject names a zone by its abbreviation in winter. That, or a blank name, identifies no place.
_NO_PLACE = re.compile(r"(?:[A-Z]{3,4})?", re.ASCII)
_BLANK = "Blank"
_SEASONS = [datetime(2026, month, 1, tzinfo=UTC) for month in (1, 7)]


class CalendarError(ValueError):
    """The text is not an iCalendar file."""


class Property(NamedTuple):
    """A property as written. With a `fault`, it could not be read, or not all of it. Names are in upper case."""

    params: dict[str, str]
    value: str
    fault: str = ""


@dataclass(slots=True)
class Component:
    """A component. Names are in upper case."""

    name: str
    properties: dict[str, list[Property]] = field(default_factory=dict)
    components: list["Component"] = field(default_factory=list)

    def text(self, name: str) -> str:
        """Return the value of the first property of that name, or an empty text."""
        found = self.properties.get(name)
        return found[0].value if found else ""


def parse_duration(text: str) -> timedelta:
    """Return the length of a duration such as PT1H30M. Raise ValueError or OverflowError."""
    # Some programs write a week as PT1W.
    return _read_duration(re.sub(r"PT(?=\d+[WD])", "P", text.upper()))


def to_utf8(body: bytes) -> bytes:
    """Return the file in UTF-8, without a byte-order mark. Other supersets of ASCII stay as they are."""
    for encoding, starts in _ENCODINGS.items():
        if body.startswith(starts):
            return body.decode(encoding, errors="replace").encode()
    return body.removeprefix(codecs.BOM_UTF8)


def unfold(body: bytes) -> bytes:
    """Return the content lines in UTF-8, each ended by a line feed. A fold may split the bytes of one character."""
    text = to_utf8(body).lstrip().replace(b"\r\r\n", b"\n").replace(b"\r\n", b"\n").replace(b"\r", b"\n")
    while b"\n\n" in text:  # an empty line between a line and its continuation
        text = text.replace(b"\n\n", b"\n")
    text = text.replace(b"\n ", b"").replace(b"\n\t", b"")
    return _QUOTED_PRINTABLE.sub(lambda found: found[0].replace(b"=\n", b""), text)


def parse(body: bytes) -> Component:
    """Return a nameless component that contains the outermost ones. Raise CalendarError."""
    return build(unfold(body).decode(errors="replace").split("\n"))


def build(lines: Iterable[str], is_wanted: Callable[[Component], bool] = lambda component: True) -> Component:
    """Build components from content lines and drop those that are not wanted as soon as they end.

    Raise CalendarError if the nesting is broken. A bad line affects its own property alone.
    """
    path = [Component("")]
    for line in (line for line in lines if not _TEXT.match(line)):
        name, content = _read_line(line)
        if name == "BEGIN":
            if len(path) > MAX_DEPTH:
                raise CalendarError(f"Components are nested deeper than {MAX_DEPTH} levels.")
            component = Component(content.value.upper())
            path[-1].components.append(component)
            path.append(component)
        elif name == "END":
            if not content.value or path[-1].name != content.value.upper():
                raise CalendarError(f"{reprlib.repr(line)} does not match a BEGIN.")
            if not is_wanted(path.pop()):
                path[-1].components.pop()
        elif name:
            path[-1].properties.setdefault(name, []).append(content)
    if len(path) > 1:
        raise CalendarError(f"BEGIN:{reprlib.repr(path[-1].name)} has no END.")
    if not path[0].components:
        raise CalendarError("It has no line BEGIN:VCALENDAR.")
    return path[0]


def serialize(*components: Component) -> bytes:
    """Return the components as a file. A property with a fault is written so that it has one again."""
    return "\n".join(line for component in components for line in _write_lines(component)).encode()


def _write_lines(component: Component) -> Iterator[str]:
    yield f"BEGIN:{component.name}"
    for name, properties in component.properties.items():
        for params, value, fault in properties:
            content = "".join([*(f';{key}="{text}"' for key, text in params.items()), ":", value])
            yield f"{name};:" if fault else f"{name}{content}"
    for inner in component.components:
        yield from _write_lines(inner)
    yield f"END:{component.name}"


def _read_line(line: str) -> tuple[str, Property]:
    match = _LINE.fullmatch(line)
    name = (match[1] if match else line.partition(":")[0].partition(";")[0].strip()).upper()
    value = match[3].strip() if match else ""
    if name in _TIMES and (not match or ":" in value) and (unquoted := _UNQUOTED.fullmatch(line)):
        pairs, value = _UNQUOTED_PARAMETER.findall(unquoted[1] or ""), unquoted[2].strip()
        if unquoted[1] and not pairs:
            return name, Property({}, value, _HOW_TO_WRITE)
    elif not match:
        return name, Property({}, "", _HOW_TO_WRITE)
    else:
        pairs = _PARAMETER.findall(match[2]) if match[2] else []
    params = {key.upper(): text.replace('"', "").strip() for key, text in pairs}
    return name, Property(params, value, "" if len(params) == len(pairs) else "A parameter is named twice.")


def normalize_timezones(calendar: Component) -> None:
    """Replace the names of time zones in a VCALENDAR by IANA names.

    A definition (VTIMEZONE) is removed if its name, or its X-LIC-LOCATION, says which place it is for. If that could
    only be guessed, or if the name is an abbreviation, the definition and its name stay. Unknown names stay, too.
    """
    definitions = {_text(inner, "TZID"): inner for inner in calendar.components if inner.name == VTIMEZONE}
    located = {tzid: _recognize(_text(definition, _LOCATION)) for tzid, definition in definitions.items()}
    steady = {tzid for tzid, definition in definitions.items() if _has_lost_summer_time(tzid, definition)}

    def rename(text: str) -> str:
        if text.strip() in definitions and _NO_PLACE.fullmatch(text.strip()):
            return located[text.strip()] or text.strip() or _BLANK
        if text in steady:
            return text
        guess = None if text in definitions else _guess(text)
        return _recognize(text) or located.get(text) or guess or text

    if displays := calendar.properties.get(DEFAULT_TIMEZONE_PROPERTY):
        calendar.properties[DEFAULT_TIMEZONE_PROPERTY] = [each._replace(value=rename(each.value)) for each in displays]
    others = [inner for inner in calendar.components if inner.name != VTIMEZONE]
    for inner in others:
        _rename_within(inner, rename)
    for tzid, inner in definitions.items():
        inner.properties["TZID"] = [Property({}, tzid or _BLANK)]
    kept = [
        inner
        for tzid, inner in definitions.items()
        if rename(tzid) not in timezones.get_timezone_names() or (_NO_PLACE.fullmatch(tzid) and not located[tzid])
    ]
    if used := {rename(tzid) for tzid in definitions} & timezones.get_timezone_names():
        calendar.properties[USED_TIMEZONES_PROPERTY] = [Property({}, ",".join(sorted(used)))]
    calendar.components = kept + others


def _has_lost_summer_time(tzid: str, definition: Component) -> bool:
    """Return whether clocks never change here, although they do where the Windows name usually means.

    Other differences are old definitions, as of Mexico before 2022: there the name is right.
    """
    usual = WINDOWS_TO_OLSON.get(tzid)
    offsets = {part.text("TZOFFSETTO") for part in definition.components}
    return usual is not None and len(offsets) == 1 and len({*_list_offsets(usual)}) > 1


def resolve_timezone(text: str) -> str:
    """Return the IANA name of a time zone. Raise ValueError.

    Understands the names of Windows, and names with a prefix, such as /freeassociation.sourceforge.net/Europe/Berlin
    or tzone://Microsoft/Utc.
    """
    return _recognize(text) or _guess(text) or timezones.get_timezone(text).key


def _text(component: Component, name: str) -> str:
    """Return the text of a property without the backslashes of RFC 5545, section 3.3.11. Parameters have none."""
    return re.sub(r"\\([\\,;])", r"\1", component.text(name))


def _rename_within(component: Component, rename: Callable[[str], str]) -> None:
    for properties in component.properties.values():
        for found in properties:
            if "TZID" in found.params:
                found.params["TZID"] = rename(found.params["TZID"])
    for inner in component.components:
        _rename_within(inner, rename)


@functools.lru_cache(maxsize=1 << 10)
def _recognize(text: str) -> str | None:
    """Return the zone of an IANA name, with or without a prefix, or of a Windows name."""
    text = re.sub(r"(?<= Time) \d+$", "", text.strip())  # Outlook numbers zones that it knows twice
    parts = text.rsplit("/", 3)
    candidates = text, "/".join(parts[-3:]), "/".join(parts[-2:])
    return next((name for each in candidates if (name := _names().get(each.lower()))), None)


@functools.lru_cache(maxsize=1 << 10)
def _guess(text: str) -> str | None:
    """Return the zone that a shortened name, an offset or a Windows display name most likely means."""
    if offset := _OFFSET.fullmatch(text):
        # GMT+8 is east of Greenwich, but Etc/GMT+8 has the sign of POSIX: west is positive.
        fixed = f"Etc/GMT{'-' if offset[1] == '+' else '+'}{int(offset[2])}"
        return fixed if fixed in timezones.get_timezone_names() else None
    last = text.rpartition("/")[2].lower().replace("daylight time", "standard time")
    if name := _names().get(f"{last} standard time") or _names().get(last) or _places().get(text):
        return name
    if shown := _SHOWN_BY_OUTLOOK.fullmatch(text):
        standard = datetime.strptime(shown[2] or "+00:00", "%z").utcoffset()
        named = (_places().get(place, "") for place in re.split(r", | Time", shown[3]))
        return next((name for name in named if name and (not shown[1] or min(_list_offsets(name)) == standard)), None)
    return None


@functools.cache
def _names() -> dict[str, str]:
    """Return the IANA names by IANA and Windows names in lower case."""
    windows = {name.lower(): zone for name, zone in WINDOWS_TO_OLSON.items()}
    return (
        windows
        | {"asia/beijing": "Asia/Shanghai"}
        | {name.lower(): name for name in sorted(timezones.get_timezone_names())}
    )


@functools.cache
def _places() -> dict[str, str]:
    """Return the zones by the last part of their names. Those of the United States come last ("Eastern")."""
    places = {name.rpartition("/")[2].replace("_", " "): name for name in sorted(timezones.get_timezone_names())}
    return places | {"Coordinated Universal": timezones.DEFAULT_TIMEZONE}


def _list_offsets(name: str) -> list[timedelta]:
    """Return the offsets of a zone in winter and in summer."""
    zone = timezones.get_timezone(name)
    return [moment.astimezone(zone).utcoffset() or timedelta() for moment in _SEASONS]
