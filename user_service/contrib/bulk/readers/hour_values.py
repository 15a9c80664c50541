"""Recognize days, times and ranges in the cells and headers of a table. `timeparse` reads them."""

import re
from collections.abc import Sequence
from functools import lru_cache
from itertools import product, takewhile

from common.domain.week import DAYS
from user_service.contrib.bulk.readers.headers import normalize_words
from user_service.timeparse import AmbiguousRangeError, parse_days
from user_service.timeparse.parts import parse_parts

_DAYS_IN_OTHER_LANGUAGES = (
    "montag dienstag mittwoch donnerstag freitag samstag sonntag",
    "lundi mardi mercredi jeudi vendredi samedi dimanche",
    "lunes martes miercoles jueves viernes sabado domingo",
)
_ENGLISH_DAYS = {name: day for names in _DAYS_IN_OTHER_LANGUAGES for name, day in zip(names.split(), DAYS, strict=True)}
_OTHER_DAY_NAME = re.compile(rf"\b(?:{'|'.join(_ENGLISH_DAYS)}|mi[éÉ]rcoles|s[áÁ]bado)\b", re.ASCII | re.IGNORECASE)
_FULL_DAY_NAMES = "|".join([*DAYS, *_ENGLISH_DAYS])
_SHORT_DAY_NAMES = "mon?|tue?|wed?|th(?:ur?)?|fri?|sat?|sun?|m(?=-)|di|mi|do|so|lun?"

_HOUR = r"(?:2[0-4]|[01]?\d)"
_SUFFIX = r" ?(?:[ap]\.?m?\.?|h|uhr)"
_TIME = rf"(?:{_HOUR}(?:[:.h]\d\d(?::\d\d)?)?(?:{_SUFFIX})?|[0-2]\d[0-5]\d|noon|midnight)"
# Within a longer run of digits and dashes, a range is part of a date or a phone number.
_RANGE = rf"(?<![\d/.+]){_TIME}\s*(?:[-\u2010-\u2015\u2212~]|to|till?|until|bis|[aà])\s*{_TIME}(?!\d|[-/]\d)"
_ANY_RANGE = re.compile(rf"(?<!\d-){_RANGE}", re.IGNORECASE)
_BARE_RANGE = re.compile(rf"(?:from )?{_RANGE}", re.IGNORECASE)
_STARTS_WITH_DAY = re.compile(
    rf"\W*(?:{_FULL_DAY_NAMES}|{_SHORT_DAY_NAMES}|week(?:day|end)|daily|every)s?\b", re.IGNORECASE
)
_BARE_TIME = re.compile(_TIME, re.IGNORECASE)
_DATE = re.compile(r"\d{1,4}[-./]\d\d?[-./]\d{1,4}|\d\d?/\d\d?")
_DAY_OFF = re.compile(r"(?:day )?off|none|closed|n/a|(?:not |un)available|[-\u2010-\u2015\u2212]+", re.IGNORECASE)

_DAY_NAMES = "|".join(name for day in DAYS for name in (day, day[:3]))
# After other digits, a range is the end of a phone number: "+49 30 1234-56".
_STRAY_RANGE = r"(?<!\S)(?<!\d )(?<!\d\) )[\d.:]{1,5} ?[-–] ?\d\d?(?![\d-])"
_DAY_OR_RANGE = re.compile(rf"\b(?:{_DAY_NAMES})s?\b|{_STRAY_RANGE}", re.IGNORECASE)
_WORKING_DAYS = 5
_START_LENGTH = 100  # parsing no more of a cell keeps a column of long notes fast


def has_range(cell: str) -> bool:
    """Return whether a cell has something like a range of times, whether or not it can be parsed."""
    return bool(_ANY_RANGE.search(cell))


def starts_with_range(cell: str) -> bool:
    return bool(_BARE_RANGE.match(cell))


def has_days_with_times(cell: str) -> bool:
    return bool(_STARTS_WITH_DAY.match(cell)) and has_range(cell)


def is_time(cell: str) -> bool:
    """A number up to 24 counts too."""
    return bool(_BARE_TIME.fullmatch(" ".join(cell.split())))


def has_date(cell: str) -> bool:
    return bool(_DATE.search(cell[:_START_LENGTH]))


def is_day_off(cell: str) -> bool:
    return bool(_DAY_OFF.fullmatch(cell))


@lru_cache(maxsize=4096)
def translate_days(text: str) -> str:
    """Replace whole German, French and Spanish names. Their abbreviations clash: Di is Dienstag or dimanche."""
    return _OTHER_DAY_NAME.sub(lambda name: _ENGLISH_DAYS[normalize_words(name[0].lower())], text)


@lru_cache(maxsize=256)
def parse_weekdays(text: str) -> str:
    """Return days such as "Mon-Tue" or "Montag" as the start of a typed week. Raise ValueError."""
    return ", ".join(day[:3].title() for day in parse_days(translate_days(text)))


def find_weekdays(text: str) -> str:
    """Like `parse_weekdays`, but return "" for any other text."""
    try:
        return parse_weekdays(text)
    except ValueError:
        return ""


def find_abbreviated_week(headers: Sequence[str]) -> dict[int, str]:
    """Return the days of headers such as M, T, W, T, F by their index. Only their order tells which days they are."""
    for names, start in product((" ".join(DAYS), *_DAYS_IN_OTHER_LANGUAGES), range(len(headers))):
        pairs = zip(headers[start:], names.split(), strict=False)
        count = len(list(takewhile(lambda pair: pair[0] and pair[1].startswith(pair[0]), pairs)))
        if count >= _WORKING_DAYS:
            return {start + offset: DAYS[offset][:3].title() for offset in range(count)}
    return {}


def find_stray_hours(cells: Sequence[str], surplus: int) -> str | None:
    """Return the first of the cells after a week that reads as hours. It may also be a room, such as `10-12`.

    `surplus` is the number of cells that the row has more than its header. That many may be parts of the week, so
    a day or a range anywhere in them is enough.
    """
    for index, cell in enumerate(cells):
        if index < surplus and _DAY_OR_RANGE.search(cell):
            return cell
        try:
            if any(part.range or (part.days and part.is_off) for part in parse_parts(cell[:_START_LENGTH])):
                return cell
        except AmbiguousRangeError:
            return cell
        except ValueError:  # the content of another column
            return None
    return None
