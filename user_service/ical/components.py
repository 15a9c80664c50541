"""A tolerant parser for the components and properties of iCalendar files (RFC 5545, section 3).

The library `icalendar` is not used for this. It evaluates every VTIMEZONE in a file, however many there are, and caches
them by name for the whole process.
"""

import codecs
import json
import re
import reprlib
from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass, field
from datetime import timedelta
from typing import NamedTuple

from icalendar import vDuration

MAX_DEPTH = 8
VTIMEZONE = "VTIMEZONE"
DEFAULT_TIMEZONE_PROPERTY = "X-WR-TIMEZONE"  # the time zone of floating times, as Apple and Google write it

_PARAMETER_VALUE = r'(?:"[^"]*"|[^";:])*'
_CONTENT_LINE = re.compile(rf"([\w-]+)((?:;[\w-]+={_PARAMETER_VALUE})*):(.*)", re.ASCII)
_PARAMETER = re.compile(rf";([\w-]+)=({_PARAMETER_VALUE})", re.ASCII)
_SYNTAX_ERROR = "Write this as NAME:value or NAME;PARAMETER=value:value."
_TIME_PROPERTIES = {"DTSTART", "DTEND", "RDATE", "EXDATE", "RECURRENCE-ID"}
# Some programs omit the quotes around a TZID with a colon: DTSTART;TZID=tzone://Microsoft/Utc:20270105T100000
_UNQUOTED_TIME_LINE = re.compile(r"[\w-]+(;.*?)?:\s*(\d{4}-?\d\d-?\d\d.*)", re.ASCII)
_UNQUOTED_PARAMETER = re.compile(r';([\w-]+)="?(.*?)"?(?=;[\w-]+=|$)', re.ASCII)
# A value that is folded as in vCalendar 1.0, with an equals sign at the end of each line.
_QUOTED_PRINTABLE = re.compile(
    rb"^(?>[^:\n]*?QUOTED-PRINTABLE)[^:\n]*+:[^\n]*+(?:(?<==)\n[^\n]*+)+", re.IGNORECASE | re.MULTILINE
)
# The continuation of a description that lacks its leading space, such as "Status: cancelled" or "End: 21:00".
_STRAY_TEXT = re.compile(r"(?=[A-Z-]*+[a-z])[A-Za-z-]++: |(?:BEGIN|END|begin|end|Begin|End):[\w -]*+[^\w -]")
# Web servers append HTML to the last line. If files are concatenated, the next calendar may begin there.
_CALENDAR_END = re.compile(r"END:\s*VCALENDAR(?:.*?(BEGIN:VCALENDAR)\s*$)?", re.IGNORECASE)
_EVENT_START = re.compile(rb"[\r\n]BEGIN:VEVENT", re.IGNORECASE)
_BLOCK_BYTES = 256 << 10


class CalendarError(ValueError):
    """The text is not an iCalendar file."""


class Property(NamedTuple):
    """A property. The names in `params` are in upper case. `error` is set if the line was not fully parsed."""

    params: dict[str, str]
    value: str
    error: str = ""


@dataclass(slots=True)
class Component:
    """A component. Its name and the names of its properties are in upper case."""

    name: str
    properties: dict[str, list[Property]] = field(default_factory=dict)
    components: list[Component] = field(default_factory=list)

    def text(self, name: str) -> str:
        """Return the value of the first property with this name, or an empty string."""
        properties = self.properties.get(name)
        return properties[0].value if properties else ""


def parse(body: bytes) -> Component:
    """Parse a file. Return a nameless root that contains the outermost components, or raise CalendarError."""
    return parse_lines(unfold(body).decode(errors="replace").split("\n"))


def parse_lines(lines: Iterable[str], should_keep: Callable[[Component], bool] = lambda component: True) -> Component:
    """Like `parse`, for unfolded lines. A component that `should_keep` rejects is dropped as soon as it ends.

    Only broken nesting raises CalendarError. Any other malformed line affects just its own property.
    """
    root = Component("")
    stack = [root]
    for line in _repair_lines(lines, stack):
        name, prop = _parse_line(line)
        if name == "BEGIN":
            if len(stack) > MAX_DEPTH:
                raise CalendarError(f"Components are nested deeper than {MAX_DEPTH} levels.")
            component = Component(prop.value.upper())
            stack[-1].components.append(component)
            stack.append(component)
        elif name == "END":
            if not prop.value or stack[-1].name != prop.value.upper():
                raise CalendarError(f"{reprlib.repr(line)} does not match a BEGIN.")
            if not should_keep(stack.pop()):
                stack[-1].components.pop()
        elif name:
            stack[-1].properties.setdefault(name, []).append(prop)
    if len(stack) > 1:
        raise CalendarError(f"BEGIN:{reprlib.repr(stack[-1].name)} has no END.")
    if not root.components:
        raise CalendarError("It has no line BEGIN:VCALENDAR.")
    return root


def _repair_lines(lines: Iterable[str], stack: list[Component]) -> Iterator[str]:
    """Drop stray text, also on the line that ends a calendar. `stack` holds the components that are currently open."""
    for line in lines:
        if stack[-1].name == "VCALENDAR" and (match := _CALENDAR_END.match(line)):
            yield "END:VCALENDAR"
            if match[1]:
                yield match[1]
        elif not _STRAY_TEXT.match(line):
            yield line


def _parse_line(line: str) -> tuple[str, Property]:
    match = _CONTENT_LINE.fullmatch(line)
    if match:
        name, value = match[1].upper(), match[3].strip()
    else:
        name, value = line.partition(":")[0].partition(";")[0].strip().upper(), ""

    # A valid time contains no colon. If the value does, the line was probably split inside an unquoted TZID.
    may_have_unquoted_tzid = name in _TIME_PROPERTIES and (not match or ":" in value)
    if may_have_unquoted_tzid and (unquoted := _UNQUOTED_TIME_LINE.fullmatch(line)):
        pairs = _UNQUOTED_PARAMETER.findall(unquoted[1] or "")
        value = unquoted[2].strip()
        if unquoted[1] and not pairs:
            return name, Property({}, value, _SYNTAX_ERROR)
    elif match:
        pairs = _PARAMETER.findall(match[2]) if match[2] else []
    else:
        return name, Property({}, "", _SYNTAX_ERROR)

    params = {key.upper(): text.replace('"', "").strip() for key, text in pairs}
    error = "A parameter is named twice." if len(params) < len(pairs) else ""
    return name, Property(params, value, error)


def parse_duration(text: str) -> timedelta:
    """Parse a duration such as PT1H30M. Raise ValueError or OverflowError."""
    repaired = re.sub(r"PT(?=\d+[WD])", "P", text.upper())  # some programs write a week as PT1W
    duration: timedelta = vDuration.from_ical(repaired)  # type: ignore[no-untyped-call]
    return duration


def to_utf8(body: bytes) -> bytes:
    """Convert UTF-16 and UTF-32 to UTF-8, and remove a byte order mark. Supersets of ASCII are left as they are."""
    encoding = json.detect_encoding(body)
    if not encoding.startswith("utf-8"):
        return body.decode(encoding, errors="replace").encode()
    return body.removeprefix(codecs.BOM_UTF8)


def unfold(body: bytes) -> bytes:
    """Return the content lines in UTF-8, separated by line feeds. This works on bytes: a fold can split a character."""
    text = to_utf8(body).lstrip().replace(b"\r\r\n", b"\n").replace(b"\r\n", b"\n").replace(b"\r", b"\n")
    while b"\n\n" in text:  # an empty line can separate a line from its continuation
        text = text.replace(b"\n\n", b"\n")
    text = text.replace(b"\n ", b"").replace(b"\n\t", b"")
    if b"quoted-printable" not in text.lower():  # much faster than the pattern
        return text
    return _QUOTED_PRINTABLE.sub(lambda match: match[0].replace(b"=\n", b""), text)


def iter_unfolded_blocks(body: bytes) -> Iterator[bytes]:
    """Like `unfold`, in blocks of whole events. Unfolding a large file at once needs several times its size."""
    text = to_utf8(body)
    start = 0
    while match := _EVENT_START.search(text, start + _BLOCK_BYTES):
        yield unfold(text[start : match.start()])
        start = match.start()
    yield unfold(text[start:])


def serialize(*components: Component) -> bytes:
    """Return components as a file. A property with an error is written as a malformed line, to preserve that state."""
    return "\n".join(line for component in components for line in _serialize_lines(component)).encode()


def _serialize_lines(component: Component) -> Iterator[str]:
    yield f"BEGIN:{component.name}"
    for name, properties in component.properties.items():
        for prop in properties:
            if prop.error:
                yield f"{name};:"
            else:
                params = "".join(f';{key}="{text}"' for key, text in prop.params.items())
                yield f"{name}{params}:{prop.value}"
    for child in component.components:
        yield from _serialize_lines(child)
    yield f"END:{component.name}"
