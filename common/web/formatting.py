"""Dates, times and lists in the conventions of the active language: 13:00 or 1:00 PM, 7 Jan or Jan 7."""

import re
from collections.abc import Sequence
from datetime import date, datetime
from math import ceil
from zoneinfo import ZoneInfo

from django.utils.formats import date_format, time_format
from django.utils.translation import gettext, ngettext

from common.domain.timezones import DAY_MINUTES, get_day_bounds, to_local
from common.web.i18n import AMERICAN, AUSTRALIAN, BRITISH, get_language_tag

# strftime formats for the variants of English. Other languages use Django's formats.
DAY_FORMATS = {BRITISH: "%a %-d %b", AMERICAN: "%a, %b %-d", AUSTRALIAN: "%a %-d %b"}
TIME_FORMATS = {BRITISH: "%H:%M", AMERICAN: "%-I:%M %p", AUSTRALIAN: "%-I:%M %p"}
_HOUR_FRACTIONS = {0: "", 15: "¼", 30: "½", 45: "¾"}


def format_day(value: date) -> str:
    """Format a date with its weekday, such as `Mon 7 Jan`."""
    if english_format := DAY_FORMATS.get(get_language_tag()):
        return value.strftime(english_format)
    return date_format(value, gettext("D j M"))


def format_date(value: date) -> str:
    """Format a date without its weekday, such as `7 Jan`."""
    _weekday, _, day_and_month = format_day(value).partition(" ")
    return day_and_month


def format_time_of_day(value: datetime) -> str:
    """Format a time of day, such as `13:00`."""
    if english_format := TIME_FORMATS.get(get_language_tag()):
        return value.strftime(english_format)
    return time_format(value)


def format_day_and_time(value: datetime) -> str:
    """Format a date and a time, such as `Mon 7 Jan, 13:00`."""
    return f"{format_day(value)}, {format_time_of_day(value)}"


def format_hour(hour: int, minutes: int = 0) -> str:
    """Format the label of a table row, such as `13:00` or `1 PM`."""
    if get_language_tag() not in (AMERICAN, AUSTRALIAN):
        return f"{hour:02}:{minutes:02}"
    minutes_suffix = f":{minutes}" if minutes else ""
    period = "PM" if hour >= 12 else "AM"
    return f"{hour % 12 or 12}{minutes_suffix} {period}"


def format_weekday(day: str) -> str:
    """Return the display name of a lowercase English weekday. Django provides the translations."""
    return gettext(day.capitalize())


def format_slot(slot: tuple[int, int], tz: ZoneInfo) -> str:
    """Format a slot, such as `Tue 8 Jan, 12:00 to 13:00`, or `Tue 8 Jan` if it covers exactly one day."""
    start, end = (to_local(minute, tz) for minute in slot)
    if slot == get_day_bounds(start.date(), tz):
        return format_day(start)
    format_end = format_time_of_day if end.date() == start.date() else format_day_and_time
    labels = {"start": format_day_and_time(start), "end": format_end(end)}
    return gettext("%(start)s to %(end)s") % labels


def format_duration(minutes: int) -> str:
    """Return a duration, such as `1½ hours`."""
    if minutes == DAY_MINUTES:
        return gettext("a whole day")
    hours, remainder = divmod(minutes, 60)
    if not hours or remainder not in _HOUR_FRACTIONS:
        return gettext("%(count)s minutes") % {"count": minutes}
    count = f"{hours}{_HOUR_FRACTIONS[remainder]}"
    return ngettext("%(count)s hour", "%(count)s hours", ceil(minutes / 60)) % {"count": count}


def join_words(words: Sequence[str], conjunction: str = "") -> str:
    """Format a list that is not empty, such as `Ann, Ben and Cleo`. The default conjunction is "and"."""
    conjunction = conjunction or gettext("and")
    if conjunction == "y" and re.match(r"h?[ií](?!e)", words[-1], re.IGNORECASE):
        conjunction = "e"  # Spanish, before the sound "i": Ben e Inés
    parts = [", ".join(words[:-1]), words[-1]]
    return f" {conjunction} ".join(part for part in parts if part)
