"""Map the time zone names (TZIDs) that calendar programs write to IANA names."""

import functools
import re
from collections.abc import Callable
from datetime import UTC, datetime, timedelta

from icalendar.timezone.windows_to_olson import WINDOWS_TO_OLSON

from common.domain import timezones
from user_service.ical.components import DEFAULT_TIMEZONE_PROPERTY, VTIMEZONE, Component, Property

# `normalize_timezones` removes VTIMEZONEs, and records their IANA names in this property of the VCALENDAR.
USED_TIMEZONES_PROPERTY = "X-W2MEET-ZONES"

# These have no DST, unlike the zones of the USA after which their time is named. icalendar's table lacks some of them.
_REGIONS_WITHOUT_DST = {
    "Alberta": "America/Edmonton",
    "Arizona": "US/Arizona",
    "British Columbia": "America/Vancouver",
    "Manitoba": "America/Winnipeg",
    "Saskatchewan": "Canada/Saskatchewan",
    "Yukon": "Canada/Yukon",
}
_LOCATION_PROPERTY = "X-LIC-LOCATION"  # the IANA name of a VTIMEZONE, as libical writes it
_FIXED_OFFSET = re.compile(r"(?:UTC|GMT)([+-])(\d\d?)(?::?00)?", re.ASCII)
# For example "(UTC+01:00) Amsterdam, Berlin, Bern, Rome, Stockholm". The offset can be missing.
_OUTLOOK_DISPLAY_NAME = re.compile(r"(\((?:UTC|GMT)([+-][01]\d:[0-5]\d)?\) )?(.+)", re.ASCII)
# python-vobject names a time zone by its abbreviation in winter: GMT, EST, MST. Like an empty name, that is ambiguous.
_AMBIGUOUS_TZID = re.compile(r"(?:[A-Z]{3,4})?", re.ASCII)
_EMPTY_TZID_SUBSTITUTE = "Blank"  # the name that a VTIMEZONE with an empty TZID gets, and so do the times that use it
_WINTER_AND_SUMMER = [datetime(2026, month, 1, tzinfo=UTC) for month in (1, 7)]


def resolve_timezone(tzid: str) -> str:
    """Return the IANA name for a TZID, or raise ValueError.

    This understands Windows names, and names with a prefix, such as /freeassociation.sourceforge.net/Europe/Berlin or
    tzone://Microsoft/Utc.
    """
    return _look_up(tzid) or _guess(tzid) or timezones.get_timezone(tzid).key


def normalize_timezones(calendar: Component) -> None:
    """Replace the TZIDs in a VCALENDAR by IANA names, in place. Unknown TZIDs stay.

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
        return _look_up(tzid) or _guess(tzid) or tzid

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
    return iana_name is not None and len(offsets) == 1 and len(_get_seasonal_offsets(iana_name)) > 1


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
    """Return the most likely time zone for an offset, a shortened name, or a display name of Outlook."""
    if match := _FIXED_OFFSET.fullmatch(tzid):
        # GMT+8 is east of Greenwich, but Etc/GMT+8 follows POSIX, where west is positive.
        sign = "-" if match[1] == "+" else "+"
        fixed_name = f"Etc/GMT{sign}{int(match[2])}"
        return fixed_name if fixed_name in timezones.get_timezone_names() else None

    by_name = _get_timezones_by_name()
    short_name = tzid.rpartition("/")[2].lower().replace("daylight time", "standard time")
    return (
        by_name.get(f"{short_name} standard time")
        or by_name.get(short_name)
        or _get_timezones_by_place().get(tzid)
        or _guess_from_display_name(tzid)
    )


def _guess_from_display_name(tzid: str) -> str | None:
    """Return the time zone of the first listed place. If the name has an offset, that must be its standard offset."""
    match = _OUTLOOK_DISPLAY_NAME.fullmatch(tzid)
    if match is None:
        return None
    prefix, offset, places = match.groups()
    for region, region_timezone in _REGIONS_WITHOUT_DST.items():
        if places == region or places.endswith(f"({region})"):  # the offset may be from before or after DST ended there
            return region_timezone
    standard_offset = datetime.strptime(offset or "+00:00", "%z").utcoffset()
    for place in re.split(r", | Time", places):
        name = _get_timezones_by_place().get(place)
        if name and (not prefix or min(_get_seasonal_offsets(name)) == standard_offset):
            return name
    return None


@functools.cache
def _get_timezones_by_name() -> dict[str, str]:
    """Return IANA names by lower-case IANA and Windows names."""
    windows_names = {f"{region} Standard Time": name for region, name in _REGIONS_WITHOUT_DST.items()}
    windows_names.update(WINDOWS_TO_OLSON)
    by_name = {windows_name.lower(): name for windows_name, name in windows_names.items()}
    by_name["asia/beijing"] = "Asia/Shanghai"  # not an IANA name, although it looks like one
    by_name.update({name.lower(): name for name in sorted(timezones.get_timezone_names())})
    return by_name


@functools.cache
def _get_timezones_by_place() -> dict[str, str]:
    """Return IANA names by their last segment. `US/` sorts late, so it wins for names such as "Eastern"."""
    by_place = {name.rpartition("/")[2].replace("_", " "): name for name in sorted(timezones.get_timezone_names())}
    by_place["Coordinated Universal"] = timezones.DEFAULT_TIMEZONE
    return by_place


def _get_seasonal_offsets(name: str) -> set[timedelta]:
    tz = timezones.get_timezone(name)
    return {instant.astimezone(tz).utcoffset() or timedelta() for instant in _WINTER_AND_SUMMER}
