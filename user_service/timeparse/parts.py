"""Split a typed text into parts, each with days, times or both."""

import re
from collections.abc import Iterator
from itertools import pairwise
from typing import NamedTuple

from common.domain.week import DAYS
from user_service.timeparse.ranges import TIME_PATTERN, Range, build_syntax_error, parse_range

_OFF_PATTERN = r"(?:none|off|closed)\b"
_DAY_PATTERN = rf"(?!{_OFF_PATTERN})([a-z]+)(?![a-z])\.?"
# Three groups: the first day, the last day, and the colon or dash after them.
_DAYS_PATTERN = rf"{_DAY_PATTERN}(?:-{_DAY_PATTERN})?( ?:-*|-+)?"
_HYPHEN_PATTERN = r"[-\u2010-\u2015\u2212]"
# The words are English, German, French and Spanish.
_DASH_PATTERN = rf"(?:{_HYPHEN_PATTERN}|\b(?:to|through|thru|until|bis|à|hasta|a(?=\s+\d))\b)"
_PART = re.compile(
    rf"(?:{_DAYS_PATTERN})?\s*(?:({_OFF_PATTERN})|{TIME_PATTERN}-{TIME_PATTERN})?", re.ASCII | re.IGNORECASE
)
# A dash joins lines, unless it ends one before the next day, as in "Tue -".
# The lookbehind tries a run of whitespace only once, from its start. Otherwise the time would grow with its square.
_DASH = re.compile(rf"(?:(?<!\s)\s+)?(?:{_HYPHEN_PATTERN}(?= *\n\s*[a-z])|{_DASH_PATTERN}\s*)", re.IGNORECASE)
_BULLET = re.compile(
    rf"^ *(?:[*+•·◦▪●]|\d[.)](?= +[a-z]{{2}})|{_HYPHEN_PATTERN}(?= *{TIME_PATTERN} ?{_DASH_PATTERN}))(?= *\w)",
    re.IGNORECASE,
)
_HYPHEN_BEFORE_DAY = re.compile(rf"^ *{_HYPHEN_PATTERN}(?= *[a-z])", re.IGNORECASE | re.MULTILINE)
_HYPHEN_LIST = re.compile(rf"(?:^|(?:[\d:]|[ap]m) *\n\s*){_HYPHEN_PATTERN} *[a-z]", re.IGNORECASE)
_WRAPPED_DAYS = re.compile(
    rf"{_DAY_PATTERN} *{_HYPHEN_PATTERN}\n{_DAY_PATTERN}(?![. ]*{_HYPHEN_PATTERN})", re.IGNORECASE
)
_SEPARATOR = re.compile(r"([,;&\n]|/(?= *(?:[a-z]{2}|[mwf]\b))|\b(?:and|und|et|y|from|von|de)\b)", re.IGNORECASE)
_UNICODE_SPACE = re.compile(r"[^\S\n]+")  # includes the no-break spaces that browsers and spreadsheets put before "AM"
_EVERY_DAY = re.compile(r"\bevery ?day\b", re.IGNORECASE)
_DAY_SETS = {"daily": DAYS, "weekday": DAYS[:5], "weekend": DAYS[5:]}
_TO_AFTER_DAYS = re.compile(rf"\D*\bto\b\W*(?:\d|{_OFF_PATTERN}|$)", re.IGNORECASE)
_LINE_NUMBER = re.compile(r"^[^\S\n]*(\d)([.)])\s+[a-z]{2}", re.IGNORECASE | re.MULTILINE)


class Part(NamedTuple):
    """The text between two separators: days, times, or both.

    Attributes:
        separator: The separators before the part, without spaces.
        is_label: Whether a colon or a dash follows the days, which ends a list of days.
        is_off: Whether it has a word such as "off" in place of a range.
    """

    text: str
    separator: str
    days: list[str]
    range: Range | None
    is_label: bool
    is_off: bool

    @property
    def has_times(self) -> bool:
        return self.is_off or self.range is not None

    @property
    def starts_line(self) -> bool:
        return "\n" in self.separator

    @property
    def starts_sentence(self) -> bool:
        return self.starts_line or ";" in self.separator


Entry = list[Part]  # consecutive days, and the times that follow them, if any


def parse_entries(text: str, *, allows_nights: bool = False) -> list[Entry]:
    """Split a week into its entries. One without times ends with a colon or a dash, as in "Tue: -", and is off."""
    _validate_line_numbers(text)
    entries: list[Entry] = []
    previous = None
    for part in parse_parts(text, allows_nights=allows_nights):
        if part.days and _TO_AFTER_DAYS.match(part.text):  # Danish and Norwegian abbreviate Thursday to "To"
            raise ValueError(f"{part.text!r} has no day after 'to'. For Thursday, write Thu.")
        if previous and _may_be_wrapped(previous, part, is_first=len(entries) == 1):
            raise ValueError(f"{previous.text!r} has no times. Write 'off' after it, or a range of days on one line.")
        if part.days:
            if previous is None or previous.has_times or previous.is_label:  # otherwise a list of days continues
                entries.append([])
        elif previous is None or previous.is_off or (part.is_off and previous.range):
            raise ValueError(f"{part.text!r} has no days.")
        entries[-1].append(part)
        previous = part
    if previous and not previous.has_times:
        is_day_off = previous.is_label and any(entry[-1].has_times for entry in entries)
        if not is_day_off:
            raise ValueError(f"{previous.text!r} has no times. Write its times or 'off' after it.")
    return entries


def _may_be_wrapped(previous: Part, part: Part, *, is_first: bool) -> bool:
    """Detect "Mon -" above "Fri 9-17". Above Tuesday, or alone on a later line, it is a day off."""
    is_range = len(previous.days) == len(part.days) == 1 and _WRAPPED_DAYS.match(f"{previous.text}\n{part.text}")
    if not is_range or not part.starts_line or part.is_off or (previous.starts_line and not is_first):
        return False
    return (DAYS.index(part.days[0]) - DAYS.index(previous.days[0])) % len(DAYS) > 1


def _validate_line_numbers(text: str) -> None:
    """Reject a number that is not that of a list item: "1. Sa" is the first Saturday of a month."""
    line_numbers = _LINE_NUMBER.findall(text)
    steps = {int(number) - int(previous) for (previous, _), (number, _) in pairwise(line_numbers)}
    is_list = bool(steps) and steps <= {0, 1}
    for number, mark in line_numbers:
        if mark == "." and not is_list:
            raise ValueError(f"A line applies to every week, so remove the {number}. For dates, use overrides.")


def parse_parts(text: str, *, allows_nights: bool = False) -> Iterator[Part]:
    for separator, part in _split(text):
        match = _PART.fullmatch(_DASH.sub("-", _EVERY_DAY.sub("daily", part)))
        if match is None:
            raise build_syntax_error(part)
        first_day, last_day, label_mark, off_word, *times = match.groups()
        days = _expand_days(first_day, last_day) if first_day else []
        time_range = parse_range(part, times, allows_nights=allows_nights) if any(times) else None
        yield Part(part, separator, days, time_range, is_label=bool(label_mark), is_off=bool(off_word))


def _split(text: str) -> Iterator[tuple[str, str]]:
    """Yield the separators before each part, and the part as it was typed, without its bullet."""
    lines = _UNICODE_SPACE.sub(" ", text).split("\n")
    text = "\n".join(_BULLET.sub("", line) for line in lines).strip()
    if _HYPHEN_LIST.search(text):  # outside a list, "- Fri" continues the line before it
        text = _HYPHEN_BEFORE_DAY.sub("", text)
    text = _DASH.sub(lambda dash: dash[0].replace("\n", " "), text)
    pieces = ["", *_SEPARATOR.split(text)]
    separators = []
    for separator, part in zip(pieces[::2], pieces[1::2], strict=True):
        separators.append(separator)
        if part.strip():
            yield "".join(separators), part.strip()
            separators.clear()


def _expand_days(first: str, last: str | None) -> list[str]:
    """Return the days from `first` through `last`. The range can wrap around, as in Fri-Mon."""
    if not last and (days := _DAY_SETS.get(first.lower().removesuffix("s"))):
        return list(days)
    start = _parse_day(first)
    length = (_parse_day(last or first) - start) % len(DAYS) + 1
    if last and length == 1:
        raise ValueError(f"'{first}-{last}' could be one day or all seven. Write one day, or Mon-Sun.")
    return [DAYS[(start + offset) % len(DAYS)] for offset in range(length)]


def _parse_day(word: str) -> int:
    """Return the index of a weekday. It can be plural, or any abbreviation that fits only one day."""
    matches = [index for index, day in enumerate(DAYS) if day.startswith(word.lower().removesuffix("s"))]
    if len(matches) != 1:
        raise ValueError(f"{word!r} is no day.")
    return matches[0]
