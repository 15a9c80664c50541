"""Recognize days, times and ranges in the cells and headers of a table. `timeparse` reads them."""

import re
from collections.abc import Sequence
from difflib import get_close_matches
from functools import lru_cache
from itertools import product, takewhile

from common.domain.week import DAYS
from user_service.contrib.bulk.readers.tables.headers import normalize_words
from user_service.timeparse import AmbiguousRangeError, parse_days
from user_service.timeparse.parts import parse_parts

_DAY_NAMES = (
    " ".join(DAYS),
    "montag dienstag mittwoch donnerstag freitag samstag sonntag",
    "lundi mardi mercredi jeudi vendredi samedi dimanche",
    "lunes martes miercoles jueves viernes sabado domingo",
)
_ENGLISH_DAYS = {name: day for names in _DAY_NAMES[1:] for name, day in zip(names.split(), DAYS, strict=True)}
_OTHER_DAY_NAME = re.compile(rf"\b(?:{'|'.join(_ENGLISH_DAYS)}|mi[éÉ]rcoles|s[áÁ]bado)\b", re.ASCII | re.IGNORECASE)
_DAY = rf"(?:{'|'.join(DAYS)}|mon|tue|wed|thur?|fri|sat|sun|weekday|weekend)s?"
_FIRST_DAY = rf"{'|'.join(_ENGLISH_DAYS)}|mo|tu|we|th|fr|sa|su|m(?=-)|di|mi|do|so|lun?|daily|every"

_HOUR = r"(?:2[0-4]|[01]?\d)"
_SUFFIX = r" ?(?:[ap]\.?m?\.?|h|uhr)"
_TIME = rf"(?:{_HOUR}(?:[:.h]\d\d(?::\d\d)?)?(?:{_SUFFIX})?|[0-2]\d[0-5]\d|noon|midnight)"
DECIMAL = re.compile(rf"{_HOUR}[.,]\d+")  # a spreadsheet turns a typed 8.30 into 8.3, which cannot be read
# Within a longer run of digits and dashes, a range is part of a date or a phone number.
_RANGE = rf"(?<![\d/.+]){_TIME}\s*(?:[-\u2010-\u2015\u2212~]|to|till?|until|bis|[aà])\s*{_TIME}(?!\d|[-/]\d)"
_ANY_RANGE = re.compile(rf"(?<!\d-){_RANGE}", re.IGNORECASE)
_HEX_ID = re.compile(r"(?:[\da-f]{8}(?:-[\da-f]{4}){3}-)?[\da-f]{12,}", re.IGNORECASE)  # a UUID may contain "4a9"
_ANY_DAY = re.compile(rf"^\W*(?:{_FIRST_DAY})s?\b|\b{_DAY}\b", re.IGNORECASE)
_DAYS = re.compile(rf"\b{_DAY}(?:\W+(?:to |through |and )?{_DAY})*\b", re.IGNORECASE)
_BARE_TIME = re.compile(_TIME, re.IGNORECASE)
_MONTH = "(?:Jan|Feb|Mar|Apr|May|Jun|Jul|Aug|Sep|Oct|Nov|Dec)"
_DATE = re.compile(rf"\d[-./]\d\d?[-./]\d|\d\d?/\d\d?|\d[- ]{_MONTH}|\b{_MONTH}[a-z]* \d")
_DAY_OFF = re.compile(r"(?:day )?off|none|closed|n/a|(?:not |un)available|[-\u2010-\u2015\u2212]+", re.IGNORECASE)
TICKS = frozenset({"x", "✓", "✔", "✔️", "✅", "☑", "yes", "y", "true", "1", "ja", "oui", "sí"})
NO_TICKS = frozenset({"☐", "no", "n", "false", "0", "nein", "non"})

# After other digits, a range is the end of a phone number: "+49 30 1234-56".
_STRAY_RANGE = r"(?<!\S)(?<!\d )(?<!\d\) )[\d.:]{1,5} ?[-–] ?\d\d?(?![\d-])"
_DAY_OR_RANGE = re.compile(rf"\b{_DAY}\b|{_STRAY_RANGE}", re.IGNORECASE)
_WORKING_DAYS = 5
_START_LENGTH = 100  # parsing no more of a cell keeps a column of long notes fast


def has_range(cell: str) -> bool:
    """Return whether a cell has something like a range of times, whether or not it can be parsed."""
    return bool(_ANY_RANGE.search(_HEX_ID.sub("#", cell)))


def has_days_with_times(cell: str) -> bool:
    return has_range(cell) and bool(_ANY_DAY.search(cell))


def is_time(cell: str) -> bool:
    """A number up to 24 counts too."""
    return bool(_BARE_TIME.fullmatch(" ".join(cell.split())))


def is_clock_time(cell: str) -> bool:
    return is_time(cell) and not cell.isdigit()


def has_date(cell: str) -> bool:
    return bool(_DATE.search(cell[:_START_LENGTH]))


@lru_cache(maxsize=4096)
def is_day_off(cell: str) -> bool:
    return bool(_DAY_OFF.fullmatch(cell))


@lru_cache(maxsize=4096)
def translate_days(text: str) -> str:
    """Replace whole German, French and Spanish names. Their abbreviations clash: Di is Dienstag or dimanche."""
    return _OTHER_DAY_NAME.sub(lambda name: _ENGLISH_DAYS[normalize_words(name[0].lower())], text)


def parse_weekdays(text: str) -> str:
    """Return days such as "Mon-Tue" or "Montag" as the start of a typed week. Raise ValueError."""
    return ", ".join(day[:3].title() for day in parse_days(translate_days(text)))


def find_weekdays(text: str) -> str:
    """Like `parse_weekdays`, but return "" for any other text."""
    try:
        return parse_weekdays(text)
    except ValueError:
        return ""


def resembles_day(word: str) -> bool:
    """Return whether a word in lower case may be a misspelled weekday, such as "satuday" or "thrus"."""
    names = [name[: len(word) + 1] for name in (*DAYS, *_ENGLISH_DAYS) if name[0] == word[:1]]
    return len(word) > len("mon") and bool(get_close_matches(word, names, cutoff=0.7))


def split_headers(headers: Sequence[str]) -> list[tuple[str, str]]:
    """Return the weekdays in each header, such as "Mon-Fri start", and its other words."""
    words = [normalize_words(header).partition(" ") for header in headers]
    abbreviated = _find_abbreviated_week([first for first, _, _ in words])
    results = []
    for index, header in enumerate(headers):
        text = translate_days(re.sub("_|(?<=[a-z]{2})(?=[A-Z])", " ", header))
        match = _DAYS.search(text)
        if index in abbreviated:
            results.append((abbreviated[index], words[index][2]))
        elif days := find_weekdays(text):
            results.append((days, ""))
        else:
            days = find_weekdays(match[0]) if match else ""
            results.append((days, normalize_words(_DAYS.sub(" ", text, count=1) if days else header)))
    return results


def _find_abbreviated_week(headers: Sequence[str]) -> dict[int, str]:
    """Return the days of headers such as M, T, W, T, F by their index. Only their order tells which days they are."""
    for start, names, first_day, width in product(range(len(headers)), _DAY_NAMES, (0, -1), (1, 2)):
        days = [day for day in range(first_day, first_day + len(DAYS)) for _ in range(width)]
        pairs = zip(headers[start:], [names.split()[day] for day in days], strict=False)
        count = len(list(takewhile(lambda pair: pair[0] and pair[1].startswith(pair[0]), pairs)))
        if count >= _WORKING_DAYS * width:
            return {start + offset: DAYS[days[offset]][:3].title() for offset in range(count)}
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
