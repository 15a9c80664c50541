"""The hours that the rows of a table give for one person."""

from functools import cache, lru_cache
from itertools import product

from rest_framework.exceptions import ValidationError

from common.domain import week
from user_service.contrib.bulk.models import Hours, Shift
from user_service.serializers.availability import IntervalSerializer, serialize_week
from user_service.serializers.forms import MAX_TEXT_LENGTH, format_week
from user_service.timeparse import has_am_or_pm, parse_days, parse_partial_week

WEEK_EXAMPLE = "Mon-Fri 9:00-17:00; Sat 10:00-12:00"
EVERY_DAY = "Mon-Sun"
_HALF_DAY = week.QUARTERS_PER_DAY // 2
_DAYS_OFF = tuple(Shift(day, 0, week.QUARTERS_PER_DAY, is_off=True) for day in range(len(week.DAYS)))


@lru_cache(maxsize=4096)  # many people have the same hours
def parse_hours(text: str) -> Hours:
    """Parse the text of a week, or of a part of it. Raise ValueError with a message for the user."""
    if len(text) > MAX_TEXT_LENGTH:
        raise ValueError(f"A week may have at most {MAX_TEXT_LENGTH} characters.")
    intervals, days_off = parse_partial_week(text)
    shifts = [_build_shift(**interval) for interval in intervals]
    return (*shifts, *(_DAYS_OFF[week.DAYS.index(day)] for day in days_off))


@cache  # all users share these objects, and there are only about 30,000
def _build_shift(day: str, start: str, end: str, next_day_end: str = "") -> Shift:
    morning_end = _build_shift(day, "00:00", next_day_end).end if next_day_end else 0
    try:
        interval = IntervalSerializer.parse({"day": day, "start": start, "end": end})
    except ValidationError:
        message = f"Each time in {start}-{end} must be a quarter of an hour up to 24:00, such as 08:30."
        raise ValueError(message) from None
    return Shift(week.DAYS.index(day), interval["start"], interval["end"], next_day_end=morning_end)


def add_hours(earlier: Hours, later: Hours) -> Hours:
    """Raise ValueError if the hours overlap, or if one has a day off on which the other has hours."""
    for old, new in product(earlier, later):
        if new.contradicts(old):
            raise ValueError(f"{new} contradicts {old}")
    return tuple(dict.fromkeys(earlier + later))


@lru_cache(maxsize=4096)
def subtract_break(hours: Hours, text: str, days: str = EVERY_DAY, *, is_24_hour: bool = False) -> Hours:
    """Remove a range such as 12-13 from each shift on `days`. Raise ValueError with a message for the user."""
    shifts = [shift for shift in hours if not shift.is_off and week.DAYS[shift.day] in parse_days(days)]
    if not shifts:
        return hours
    if any(shift.next_day_end for shift in shifts):
        raise ValueError("A night shift cannot have a break. Leave the break's cell empty.")
    try:
        pause, *others = parse_hours(f"Mon {text}")
    except ValueError as exc:
        raise ValueError(f"The break {text[:64]!r} is unclear. {exc}") from None
    if others or pause.next_day_end:
        raise ValueError(f"The break {text[:64]!r} must be one range in the daytime. Give each break its own column.")
    if pause.is_off:
        return hours
    if not (is_24_hour or has_am_or_pm(text)):
        _validate_time_of_day(pause, text, shifts)
    before = (shift._replace(end=min(shift.end, pause.start)) for shift in shifts)
    after = (shift._replace(start=max(shift.start, pause.end)) for shift in shifts)
    untouched = (shift for shift in hours if shift not in shifts)
    return (*(part for part in (*before, *after) if part.start < part.end), *untouched)


def _validate_time_of_day(pause: Shift, text: str, shifts: list[Shift]) -> None:
    """Raise ValueError if a break without am or pm, such as 1-2, meets a day's shift only twelve hours later."""
    days_with_break = {shift.day for shift in shifts if pause.overlaps(shift)}
    looks_like_24_hour = pause.end > _HALF_DAY or text.startswith("0")
    if days_with_break and looks_like_24_hour:
        return
    later = pause._replace(start=pause.start + _HALF_DAY, end=pause.end + _HALF_DAY)
    for shift in shifts:
        if shift.day not in days_with_break and later.overlaps(shift):
            raise ValueError(f"The break {text[:64]!r} misses the shift {shift}. Add am or pm to both times.")


@lru_cache(maxsize=4096)
def to_bitmask(hours: Hours) -> int | None:
    """Return the week, or None if the hours are only some days off."""
    intervals = [week.DayInterval(day, start, end) for day, start, end, is_off, _ in hours if not is_off]
    intervals += [week.DayInterval((day + 1) % len(week.DAYS), 0, end) for day, *_, end in hours if end]
    return week.from_intervals(intervals) if intervals or len(hours) == len(week.DAYS) else None


def format_bitmask(bitmask: int) -> str:
    """Return a week on one line, such as `Mon-Fri 09:00-17:00; Sat 10:00-12:00`."""
    return format_week(serialize_week(bitmask)["intervals"]).replace("\n", "; ") or "never available"
