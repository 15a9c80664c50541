"""Map the time zone names (TZIDs) that calendar programs write to IANA names."""

import functools
import re
from collections.abc import Callable

from icalendar.timezone.windows_to_olson import WINDOWS_TO_OLSON

from common.domain import timezones
from user_service.ical.components import DEFAULT_TIMEZONE_PROPERTY, VTIMEZONE, Component, Property
from user_service.ical.timezone_labels import REGIONS_WITHOUT_DST, get_yearly_offsets, parse_label

# `normalize_timezones` removes VTIMEZONEs, and records their IANA names in this property of the VCALENDAR.
USED_TIMEZONES_PROPERTY = "X-W2MEET-ZONES"

_LOCATION_PROPERTY = "X-LIC-LOCATION"  # the IANA name of a VTIMEZONE, as libical writes it
_FIXED_OFFSET = re.compile(r"(?:UTC|GMT)([+-])(\d\d?)(?::?00)?", re.ASCII)
# python-vobject names a time zone by its abbreviation in winter: GMT, EST, MST. Like an empty name, that is ambiguous.
_AMBIGUOUS_TZID = re.compile(r"(?:[A-Z]{3,4})?", re.ASCII)
_EMPTY_TZID_SUBSTITUTE = "Blank"  # the name that a VTIMEZONE with an empty TZID gets, and so do the times that use it


def resolve_timezone(tzid: str) -> str:
    """Return the IANA name for a TZID, or raise ValueError.

    This understands Windows names, and names with a prefix, such as /freeassociation.sourceforge.net/Europe/Berlin or
    tzone://Microsoft/Utc.
    """
    return _look_up(tzid) or _guess(tzid) or timezones.get_timezone(tzid).key


def resolve_user_timezone(tzid: str) -> str:
    """Like `resolve_timezone`, for the time zone that a user gets: an unknown city may differ from its region."""
    if has_unknown_city(tzid):
        raise ValueError(f"{tzid[:64]!r} has an unknown city. Write an IANA name, such as America/Phoenix.")
    return resolve_timezone(tzid)


def has_unknown_city(tzid: str) -> bool:
    """Return whether `resolve_timezone` goes by the region alone, as for "Mountain Time - Tucson"."""
    label = None if _look_up(tzid) else parse_label(tzid)
    return label is not None and label.has_unknown_city


def normalize_timezones(calendar: Component) -> None:
    """Replace the TZIDs in a VCALENDAR by IANA names, in place. Unknown TZIDs stay, as do those of unknown cities.

    A VTIMEZONE is removed if its TZID or its X-LIC-LOCATION identifies an IANA time zone. If that could only be
    guessed, or if the TZID is an abbreviation, both the VTIMEZONE and its TZID stay.
    """
    vtimezones = {_get_unescaped(child, "TZID"): child for child in calendar.components if child.name == VTIMEZONE}
    other_components = [child for child in calendar.components if child.name != VTIMEZONE]
    locations = {tzid: _look_up(_get_unescaped(child, _LOCATION_PROPERTY)) for tzid, child in vtimezones.items()}
    tzids_without_dst = {tzid for tzid, child in vtimezones.items() if _lacks_expected_dst(tzid, child)}

    def normalize(tzid: str) -> str:
        stripped = tzid.strip()
        if stripped in vtimezones and _AMBIGUOUS_TZID.fullmatch(stripped):  # only its location can identify it
            return locations[stripped] or stripped or _EMPTY_TZID_SUBSTITUTE
        if tzid in tzids_without_dst:  # the definition contradicts the name, and takes precedence
            return tzid
        if tzid in vtimezones:  # the file's own definition is better than a guess
            return _look_up(tzid) or locations[tzid] or tzid
        name = _look_up(tzid) or _guess(tzid)
        return name if name and not has_unknown_city(tzid) else tzid

    if defaults := calendar.properties.get(DEFAULT_TIMEZONE_PROPERTY):
        calendar.properties[DEFAULT_TIMEZONE_PROPERTY] = [
            prop._replace(value=normalize(prop.value)) for prop in defaults
        ]
    for child in other_components:
        _replace_tzids(child, normalize)

    iana_names = timezones.get_timezone_names()
    remaining_vtimezones = []
    for tzid, vtimezone in vtimezones.items():
        vtimezone.properties["TZID"] = [Property({}, tzid or _EMPTY_TZID_SUBSTITUTE)]
        is_ambiguous = _AMBIGUOUS_TZID.fullmatch(tzid) and not locations[tzid]
        if is_ambiguous or normalize(tzid) not in iana_names:
            remaining_vtimezones.append(vtimezone)
    if used_names := {normalize(tzid) for tzid in vtimezones} & iana_names:
        calendar.properties[USED_TIMEZONES_PROPERTY] = [Property({}, ",".join(sorted(used_names)))]
    calendar.components = remaining_vtimezones + other_components


def _lacks_expected_dst(tzid: str, vtimezone: Component) -> bool:
    """Return whether a VTIMEZONE has a fixed offset, although its Windows name stands for a time zone with DST.

    Other differences come from outdated definitions, such as Mexico's before 2022. There the name is correct.
    """
    iana_name = WINDOWS_TO_OLSON.get(tzid)
    offsets = {observance.text("TZOFFSETTO") for observance in vtimezone.components}
    return iana_name is not None and len(offsets) == 1 and len(get_yearly_offsets(iana_name)[-1]) > 1


def _get_unescaped(component: Component, name: str) -> str:
    """Return a text property without its backslash escapes (RFC 5545, section 3.3.11), which parameters lack."""
    return re.sub(r"\\([\\,;])", r"\1", component.text(name))


def _replace_tzids(component: Component, normalize: Callable[[str], str]) -> None:
    for properties in component.properties.values():
        for prop in properties:
            if "TZID" in prop.params:
                prop.params["TZID"] = normalize(prop.params["TZID"])
    for child in component.components:
        _replace_tzids(child, normalize)


@functools.lru_cache(maxsize=1024)
def _look_up(tzid: str) -> str | None:
    """Return the time zone for a Windows name, or for an IANA name with or without a prefix."""
    tzid = re.sub(r"(?<= Time) \d+$", "", tzid.strip())  # Outlook numbers duplicate time zones
    segments = tzid.rsplit("/", 3)
    for candidate in (tzid, "/".join(segments[-3:]), "/".join(segments[-2:])):
        if name := _get_timezones_by_name().get(candidate.lower()):
            return name
    return None


@functools.lru_cache(maxsize=1024)
def _guess(tzid: str) -> str | None:
    """Return the most likely time zone for an offset, a shortened name, or a label."""
    if match := _FIXED_OFFSET.fullmatch(tzid):
        # GMT+8 is east of Greenwich, but Etc/GMT+8 follows POSIX, where west is positive.
        sign = "-" if match[1] == "+" else "+"
        fixed_name = f"Etc/GMT{sign}{int(match[2])}"
        return fixed_name if fixed_name in timezones.get_timezone_names() else None

    by_name = _get_timezones_by_name()
    short_name = tzid.rpartition("/")[2].lower().replace("daylight time", "standard time")
    if name := by_name.get(f"{short_name} standard time") or by_name.get(short_name):
        return name
    label = parse_label(tzid)
    return label.timezone if label else None


@functools.cache
def _get_timezones_by_name() -> dict[str, str]:
    """Return IANA names by lower-case IANA and Windows names."""
    windows_names = {f"{region} Standard Time": name for region, name in REGIONS_WITHOUT_DST.items()}
    windows_names.update(WINDOWS_TO_OLSON)
    by_name = {windows_name.lower(): name for windows_name, name in windows_names.items()}
    by_name["asia/beijing"] = "Asia/Shanghai"  # not an IANA name, although it looks like one
    by_name.update({name.lower(): name for name in sorted(timezones.get_timezone_names())})
    return by_name
