"""Read the labels that calendar programs show for time zones.

Outlook lists places: "(UTC+01:00) Amsterdam, Berlin". Google names a region's time, and then a city, which can have
rules of its own: "(GMT-07:00) Mountain Time - Phoenix". In both forms, the offset can be missing.
"""

import functools
import re
from collections.abc import Iterable
from datetime import UTC, datetime, timedelta
from typing import NamedTuple

from icalendar.timezone.windows_to_olson import WINDOWS_TO_OLSON

from common.domain import timezones

# These have no DST, unlike the zones of the USA after which their time is named. icalendar's table lacks some of them.
REGIONS_WITHOUT_DST = {
    "Alberta": "America/Edmonton",
    "Arizona": "US/Arizona",
    "British Columbia": "America/Vancouver",
    "Manitoba": "America/Winnipeg",
    "Saskatchewan": "Canada/Saskatchewan",
    "Yukon": "Canada/Yukon",
}
_LABEL = re.compile(r"(\((?:UTC|GMT)([+-][01]?\d:[0-5]\d)?\) )?(.+)", re.ASCII)
# For example "Mountain Standard Time - Phoenix", or "Moscow+03 - Omsk".
_REGION_AND_CITIES = re.compile(r"(.+?)(?:(?: Standard| Daylight| Summer)? Time\b(?: [Zz]one)?|[+-]\d\d - )(.*)")
_CITY_SEPARATOR = re.compile(r"[,;()\N{EN DASH}\N{EM DASH}]|(?:^| )[-:]")
# For example "US & Canada", "EST" and "UTC-5".
_NOT_A_CITY = re.compile(r"$|(?:USA?|United States|North America|UTC|[A-Z]{1,3}T)\b")
# "Melbourne, FL" is a namesake of the city in the database. These are the US states with DST, and Ontario.
_STATE_WITH_DST = re.compile(
    r", (?:A[KLR]|C[AOT]|DE|FL|GA|I[ADLN]|K[SY]|LA|M[ADEINOST]"
    r"|N[CDEHJMVY]|O[HKNR]|PA|RI|S[CD]|T[NX]|UT|V[AT]|W[AIVY])\b"
)
_WHOLE_REGION = re.compile(r"(?:Atlantic|Eastern) Time \(Canada\)$")
# For example "Eastern Time (US & Canada), Bogota, Lima".
_REGION_IN_LIST = re.compile(r"\b(\w+(?: Standard| Daylight)? Time) \((?:U\.?S[^()]*|Canada)\)[,;](.*)")
# Labels may be outdated, so they can have any offset of these years. Raising the first would reject accepted labels.
_YEARS = range(2010, 2060)
_RECENT_YEARS = slice(_YEARS.index(2026), None)


class LabelMatch(NamedTuple):
    """The IANA name for a label. If the label's city is unknown, it is that of the region, which may be wrong."""

    timezone: str
    has_unknown_city: bool = False


@functools.lru_cache(maxsize=1024)
def parse_label(label: str) -> LabelMatch | None:
    """Return the time zone of the label's city, or else of a place or region that has the label's offset."""
    match = _LABEL.fullmatch(" ".join(label.split()))
    if match is None:
        return None
    prefix, offset_text, text = match.groups()
    for place, name in REGIONS_WITHOUT_DST.items():
        if text == place or text.endswith(f"({place})"):  # the offset may be from before or after DST ended there
            return LabelMatch(name)
    text = _drop_foreign_places(text)
    offset = datetime.strptime((offset_text or "+0:00").zfill(len("+00:00")), "%z").utcoffset() if prefix else None
    listed = _find_listed_place(text, offset)
    region, cities = _split_cities(text)
    city = _find_city(cities, _get_region_offsets(region) if offset is None else [offset])
    # A city that follows its region gets the region's name, so that the users of a region share one time zone.
    if city and not (listed and get_yearly_offsets(city)[-1] == get_yearly_offsets(listed)[-1]):
        return (
            LabelMatch(listed, has_unknown_city=True) if listed and _STATE_WITH_DST.search(text) else LabelMatch(city)
        )
    return LabelMatch(listed, has_unknown_city=bool(cities) and not city) if listed else None


def _drop_foreign_places(text: str) -> str:
    """Reduce a list to its region of the USA or Canada if it continues abroad, where DST can differ."""
    match = _REGION_IN_LIST.search(text)
    if match is None:
        return text
    names = (timezones.find_city_timezone(place.strip()) for place in _CITY_SEPARATOR.split(match[2]))
    countries = {timezones.get_country(name) for name in names if name}
    return text if countries <= {"US", "CA", ""} else match[1]


def _find_listed_place(text: str, offset: timedelta | None) -> str | None:
    """Return the time zone of a place in the text, or of the text as a Windows name."""
    places = map(_get_timezones_by_place().get, re.split(r", | Time", text))
    names = filter(None, [*places, WINDOWS_TO_OLSON.get(text.replace("Daylight Time", "Standard Time"))])
    return next(names, None) if offset is None else _choose_by_offset(names, offset)


def _split_cities(text: str) -> tuple[str, list[str]]:
    """Split "Eastern Time - Melbourne, Sydney" into "Eastern" and its cities."""
    match = _REGION_AND_CITIES.fullmatch(text)
    if match is None or text in WINDOWS_TO_OLSON or _WHOLE_REGION.match(text):
        return text, []
    parts = map(str.strip, _CITY_SEPARATOR.split(match[2]))
    return match[1], [part for part in parts if not _NOT_A_CITY.match(part)]


def _find_city(cities: list[str], offsets: list[timedelta]) -> str | None:
    """Return the time zone of a city. The offsets, if any, rule out namesakes, as in "Eastern Time - London"."""
    names = [name for city in cities if (name := REGIONS_WITHOUT_DST.get(city) or timezones.find_city_timezone(city))]
    matching = (_choose_by_offset(names, offset) for offset in offsets)
    return next(filter(None, matching if offsets else names), None)


def _get_region_offsets(region: str) -> list[timedelta]:
    """Return the standard offsets that a region can mean. Australia has an Eastern and a Central Time too."""
    names = (WINDOWS_TO_OLSON.get(f"{country}{region} Standard Time") for country in ("", "AUS "))
    return [min(get_yearly_offsets(name)[-1]) for name in names if name]


def _choose_by_offset(names: Iterable[str], offset: timedelta) -> str | None:
    """Of the time zones that ever have the offset, return the first whose standard it is for longest since 2026."""
    standard_years = {}
    for name in dict.fromkeys(names):
        years = get_yearly_offsets(name)
        if any(offset in year for year in years):
            standard_years[name] = sum(min(year) == offset for year in years[_RECENT_YEARS])
    return max(standard_years, key=lambda name: standard_years[name], default=None)


@functools.cache
def get_yearly_offsets(name: str) -> list[set[timedelta]]:
    """Return a time zone's UTC offsets in winter and summer, for each year. The last has the latest rules."""
    tz = timezones.get_timezone(name)
    return [
        {datetime(year, month, 1, tzinfo=UTC).astimezone(tz).utcoffset() or timedelta() for month in (1, 7)}
        for year in _YEARS
    ]


@functools.cache
def _get_timezones_by_place() -> dict[str, str]:
    """Return IANA names by their last segment. `US/` sorts late, so it wins for names such as "Eastern"."""
    names = sorted(timezones.get_timezone_names())
    return {timezones.format_city(name): name for name in names} | {"Coordinated Universal": timezones.DEFAULT_TIMEZONE}
