"""Find the column of a table that holds time zones, and parse its cells."""

import re
from functools import cache, lru_cache

from common.api.emails import is_valid_email, parse_email
from common.clock import current_minute
from common.domain import timezones
from common.domain.shared_timezones import timezones_agree
from user_service.contrib.bulk.models import ColumnChoices
from user_service.contrib.bulk.readers.tables.columns import Column
from user_service.contrib.bulk.readers.values import can_parse, extract_emails, is_usual
from user_service.ical.tzid import resolve_user_timezone

# The manual prints this list. It matches a whole header, without its spaces.
_HEADER = re.compile("(?:your)?timezone|tz|timezonesidkey|zeitzone|fuseauhoraire|zonahoraria")
# Values that mean a time zone, even if they do not identify one. Countries and US states do not count.
_LIKE_A_TIMEZONE = re.compile(
    r"\(?(?:UTC|GMT)\b|(?:[ECMP][SD]T|[CEW]ES?T|[BIJK]ST|A[CEW][SD]T|MSK|SGT)$|.{,40} (?:Standard|Daylight) Time\b|"
    r"(?:Eastern|Central|Mountain|Pacific|Atlantic)(?: European)? Time\b",
    re.IGNORECASE,
)
# Zones whose city shares its name with a place that is as well known. So do most that are named after a province.
_NAMESAKE = re.compile(
    ".+/.+/.+|Antarctica/.+|.+/(?:Antigua|Chatham|Cordoba|Creston|Dawson|Jersey|Merida|Midway|Norfolk|Samoa|Santarem|"
    "St_Johns|St_Thomas|Stanley|Wake)"
)


def find_timezone_columns(
    columns: list[Column], emails: list[Column], choices: ColumnChoices
) -> tuple[Column | None, list[Column]]:
    """Return the only column with a listed header, and all to choose from if others seem to hold other zones."""
    listed = [column for column in columns if _HEADER.fullmatch(column.words.replace(" ", ""))]
    filled = [column for column in listed if column.values] or listed
    found = filled[0] if filled and all(column.cells == filled[0].cells for column in filled) else None
    others = [column for column in columns if not (found and column.cells == found.cells)]
    rivals = [each for each in others if _holds_timezones(each) or _holds_other_cities(each, found, emails, choices)]
    return found, [found, *rivals] if found and found.values and rivals else rivals


def _holds_other_cities(column: Column, listed: Column | None, emails: list[Column], choices: ColumnChoices) -> bool:
    """Return whether a new user who would get the default zone has a city in another. A lone Sofia may be a name."""
    cities = [cell for cell in column.values if "/" in (timezones.find_city_timezone(cell) or "")]  # not Japan
    zones = {city: parse_timezone(city) for city in cities if can_parse(parse_timezone, city)}
    if len(zones) < 2 and not is_usual(cell in zones for cell in column.values):
        return False
    default = choices.default_timezone or timezones.DEFAULT_TIMEZONE
    elsewhere = {city for city, zone in zones.items() if not timezones_agree(zone, default, current_minute())}
    rows = [row for row in column.sample if row[column.index] in elsewhere and not (listed and row[listed.index])]
    addresses = [address for row in rows for address in extract_emails(row[email.index] for email in emails)[:1]]
    parsed = {parse_email(address) for address in addresses if is_valid_email(address)}
    return bool(parsed.difference(choices.get_kept_timezones(list(parsed)) if choices.get_kept_timezones else ()))


def _holds_timezones(column: Column) -> bool:
    is_labeled = column.header.kind == "timezone" or "zone" in column.words.split()
    has_iana_name = any("/" in value and _fold(value) in _get_names_by_folded_name() for value in column.values)
    return has_iana_name or (is_labeled and bool(column.values)) or is_usual(map(_LIKE_A_TIMEZONE.match, column.values))


@lru_cache(maxsize=1024)  # a file has few time zones, in every row
def parse_timezone(text: str) -> str:
    """Return the IANA name for a name in any letter case, its city, a Windows name or a label. Raise ValueError."""
    name = _get_names_by_folded_name().get(_fold(text))
    if not name and (city := timezones.find_city_timezone(text)) and not city.startswith(("US/", "Canada/")):
        if _NAMESAKE.fullmatch(city):
            raise ValueError(f"Several places are named {text[:64]!r}. Write an IANA name, such as Europe/Berlin.")
        return city
    if not name and len(words := text.split()) > 1:
        return resolve_user_timezone(" ".join(words))
    return timezones.parse_timezone(name or text).key


@cache
def _get_names_by_folded_name() -> dict[str, str]:
    return {_fold(name): name for name in timezones.get_timezone_names()}


def _fold(name: str) -> str:
    return "".join(name.replace("_", " ").split()).lower()
