"""Find the columns of a table that hold the weekly availability. Stop if a column of hours would be lost or misread."""

import re
from collections import defaultdict
from collections.abc import Callable, Sequence

from user_service.contrib.bulk.exceptions import ColumnError
from user_service.contrib.bulk.readers import hour_values as values
from user_service.contrib.bulk.readers.columns import Column
from user_service.contrib.bulk.readers.headers import REMARK, normalize_words
from user_service.contrib.bulk.readers.timezones import mentions_timezone
from user_service.contrib.bulk.readers.values import is_usual
from user_service.contrib.bulk.readers.week_layouts import DayColumns, ShiftColumns, Times, WeekColumn, WeekLayout

# These patterns match headers after `normalize_words`.
_HOURS = (
    r"avail\w*|free|intervals|hours|hrs|schedules?|shifts?|rota|roster|timetable|work(?:ing)? ?(?:times?|week|pattern)|"
    r"verfugbar\w*|(?:arbeits|buro|dienst|sprech)zeit(?:en)?|disponib\w*|horaires?|heures|horarios?"
)
_HOURS_WORD = re.compile(rf"\b(?:{_HOURS}|work(?:ing)?hours|when .*work)\b")
_NEGATION = re.compile(
    r"\b(?:not?|non|never|cannot|can t|except|off|out of|outside|after|busy|blocked|away|lunch|breaks?|quiet|class|"
    r"on call|unavail\w*|nicht|keine?|pas|hors|sin|indisponib\w*)\b"
)
_START = "start|starts|begin|from|in|von|beginn|anfang|debut|de|desde|inicio|entrada"
_END = "end|ends|finish|stop|to|until|till|out|bis|ende|fin|a|hasta|salida"
_EDGE = {
    edge: re.compile(rf"^(?:{words})\b|\b(?:{words})(?: times?| at)?(?: \d)?$")
    for edge, words in (("start", _START), ("end", _END))
}
_FILLER = "times?|zeit|uhrzeit|heure|hora|work|working|office|morning|afternoon|what|when|are|you|your|on|at"
_TIMES_WORD = re.compile(rf"\b(?:{_HOURS}|{_START}|{_END}|{_FILLER})\b(?: \d$)?")
_DAYS_WORD = re.compile(
    r"\b(?:(?:work(?:ing)?|week)?days?|(?:wochen|arbeits)?tage?|jours?|dias?|week(?:ly)?|which|do|of|the|s)\b"
)
_DATE_HEADERS = ("date", "datum", "fecha")
_RECORD_HEADER = re.compile("creat|updat|modif|chang|edit|export")
_TIMESTAMP_HEADER = re.compile(
    r"time ?stamp|submitted (?:at|on)|(?:submission|submit|completion) (?:date|time)|date submitted|zeitstempel|"
    "horodat|marca temporal|carimbo"
)


def find_week_layout(
    columns: list[Column], chosen: Column | None, is_own: Callable[[Column], bool]
) -> WeekLayout | None:
    """Return the layout that has the `chosen` column, or else the only one. Raise ColumnError if there is doubt."""
    usable = [column for column in columns if not _NEGATION.search(column.words)]
    with_days = [column for column in usable if _holds_days(column)]
    layouts: list[WeekLayout] = [*_find_day_layouts(usable)]
    if chosen:
        layouts += _find_shift_layouts(usable, with_days)
        if len(with_days) == 1 and _holds_ranges(chosen):
            layouts.append(ShiftColumns(with_days[0], [(chosen,)]))
        if len(with_days) == 1 and (edges := _find_edge_columns(usable)):
            layouts.append(ShiftColumns(with_days[0], _pair_columns(edges)))
        chosen_layout = next((layout for layout in layouts if chosen in layout.columns), WeekColumn(chosen))
        _validate_times_have_headers(chosen_layout, columns)
        return chosen_layout

    layouts += _find_shift_layouts(usable, [column for column in with_days if _has_days_header(column)])
    used = [column for layout in layouts for column in layout.columns]
    unused = [column for column in columns if column not in used]
    labeled = [column for column in unused if column in usable and _HOURS_WORD.search(column.words) and is_own(column)]
    filled = [WeekColumn(column) for column in labeled if _holds_weeks(column)]
    layouts += filled
    if len(layouts) > 1:
        raise _build_error("Several columns may hold the weekly availability.", layouts)
    layout = layouts[0] if layouts else None
    others = [column for column in unused if WeekColumn(column) not in filled]
    _validate_times_have_headers(layout, others)
    _validate_other_hours(layout, others)
    _validate_times_have_days(layout, others)
    if layout and any(mentions_timezone(column.header.text) for column in layout.columns):
        raise _build_error(
            "A header of the hours names a time zone, but hours are stored in each user's own time zone. "
            "If that is the same, choose the column. Without a column of time zones, also pass --timezone.",
            [layout],
        )
    # A column that is empty in the sample may have hours further down.
    return layout or next((WeekColumn(column) for column in labeled if not column.values), None)


def has_responses(columns: list[Column], layout: WeekLayout | None) -> bool:
    """Return whether the rows are a form's responses, each of which has a whole week and corrects earlier ones."""
    if isinstance(layout, ShiftColumns) and not any("," in values.find_weekdays(cell) for cell in layout.days.values):
        return False  # a response for each day
    # Forms put their time stamps first, under a header in any language.
    first = columns[0]
    has_timestamps = is_usual(values.has_date(cell) and ":" in cell for cell in first.values)
    is_form = has_timestamps and first.distinct_count == len(first.values) and not _RECORD_HEADER.search(first.words)
    return is_form or any(_TIMESTAMP_HEADER.search(column.words) for column in columns)


def _holds_weeks(column: Column) -> bool:
    """Other products use "Availability" and "Hours" for values such as "Full-time" and 20. "Intervals" is ours."""
    return any(map(values.has_range, column.values)) or (column.header.kind == "intervals" and bool(column.values))


def _has_days_header(column: Column) -> bool:
    """Accept "Day" and "Working days", but not "Remote days"."""
    return bool(column.words) and not _DAYS_WORD.sub("", _TIMES_WORD.sub("", _get_label(column))).strip()


def _holds_days(column: Column) -> bool:
    if _has_days_header(column) and _DAYS_WORD.search(column.words):
        return any(map(values.find_weekdays, column.values))
    return is_usual(len(cell) > 2 and values.find_weekdays(cell) for cell in column.values)  # M and F may be genders


def _holds_ranges(column: Column) -> bool:
    return is_usual(values.starts_with_range(cell) for cell in column.values if not values.is_day_off(cell))


def _find_day_layouts(columns: list[Column]) -> list[DayColumns]:
    by_days: dict[str, list[Column]] = defaultdict(list)
    abbreviated = values.find_abbreviated_week([column.words for column in columns])
    for position, column in enumerate(columns):
        days = abbreviated.get(position) or _find_header_days(column.header.text)
        if days and not _holds_days(column):  # "Weekday" may be above the days of shifts
            by_days[days].append(column)
    layout = DayColumns({days: _pair_columns(group) for days, group in by_days.items()})
    # Any value with digits counts, because spreadsheets turn 9-12 into a date. But 8 or 7.5 is a number of hours.
    has_times = any(
        re.search(r"\d", cell) and (_find_edge(column) or not re.fullmatch(r"[\d.,]+", cell))
        for column in layout.columns
        for cell in column.values
    )
    cells = [cell for column in layout.columns for cell in column.values]
    has_only_days_off = len(by_days) > 1 and cells and all(map(values.is_day_off, cells))
    return [layout] if has_times or has_only_days_off else []


def _find_header_days(header: str) -> str:
    """Return the days of a header such as "Mon-Fri", "Monday start" or "Availability [Monday]", or ""."""
    outside = REMARK.sub(" ", header)
    texts = [outside, *(REMARK.findall(header) if _HOURS_WORD.search(normalize_words(outside)) else [])]
    for text in texts:
        # The words lose their punctuation, so keep the dash of a range as a word.
        words = normalize_words(re.sub(r"[-–]|\bto\b", " thru ", text.replace("/", " and ")))
        rest = re.sub(r"^(?:\s|thru\b)+|(?:\s|\bthru)+$", "", _TIMES_WORD.sub("", words))
        if days := values.find_weekdays(text) or values.find_weekdays(rest):
            return days
    return ""


def _find_shift_layouts(columns: list[Column], day_columns: list[Column]) -> list[ShiftColumns]:
    labeled = [column for column in columns if column.words and not _TIMES_WORD.sub("", _get_label(column)).strip()]
    with_times = [column for column in labeled if _holds_times(column)]
    if not with_times:
        return []
    # The other half of a shift may be empty in the sample.
    times = [column for column in labeled if column in with_times or (_find_edge(column) and not column.values)]
    return [ShiftColumns(days, _pair_columns(times)) for days in day_columns]


def _get_label(column: Column) -> str:
    return normalize_words(REMARK.sub(" ", column.header.text))


def _holds_times(column: Column) -> bool:
    return any(map(values.is_time, column.values)) if _find_edge(column) else _holds_ranges(column)


def _find_edge(column: Column) -> str:
    """Return "start" or "end" if a column holds one end of a range, and otherwise ""."""
    edges = [edge for edge, pattern in _EDGE.items() if pattern.search(_get_label(column))]
    return edges[0] if len(edges) == 1 and not _holds_ranges(column) else ""


def _find_edge_columns(columns: list[Column]) -> list[Column]:
    return [column for column in columns if _find_edge(column) and _holds_clock_times(column)]


def _pair_columns(columns: list[Column]) -> list[Times]:
    starts, ends = ([column for column in columns if _find_edge(column) == edge] for edge in _EDGE)
    pairs: list[Times] = list(zip(starts, ends, strict=False))
    return pairs + [(column,) for column in columns if not any(column in pair for pair in pairs)]


def _validate_times_have_headers(layout: WeekLayout | None, columns: list[Column]) -> None:
    """Reject a header that spans two columns, such as a day above "Start" and "End". Only the first would be read."""
    if not isinstance(layout, DayColumns | ShiftColumns):
        return
    headers = {column.index: column.header.text for column in layout.columns}
    for column in columns:
        is_spanned = not column.header.text and column.index - 1 in headers
        if is_spanned and any(values.is_time(cell) or values.has_range(cell) for cell in column.values):
            raise _build_error(
                f"Column {column.index + 1}, after {headers[column.index - 1]!r}, has times but no header. "
                "Use one row of headers, with one for each column, such as Mon start and Mon end, "
                "or Mon morning and Mon afternoon.",
                [],
            )


def _validate_other_hours(layout: WeekLayout | None, others: list[Column]) -> None:
    layouts = [layout] if layout else []
    with_weeks = [column for column in others if any(map(values.has_days_with_times, column.values))]
    with_ranges = [column for column in others if _holds_ranges(column)]
    if isinstance(layout, WeekColumn):
        # A few such cells right after the week are the ends of weeks without quotes, and errors of their rows.
        with_weeks = [column for column in with_weeks if column.index != layout.column.index + 1 or _is_full(column)]
    if with_weeks:
        message = f"The column {with_weeks[0].header.text!r} holds hours, but may not be the weekly availability."
        if layout:
            message += " If they are the rest of a week, put quotes around that week."
        raise _build_error(message, [*layouts, *map(WeekColumn, with_weeks)])
    if not isinstance(layout, WeekColumn) and len(with_ranges) > (0 if layout else 1):
        indexes = [column.index for column in layout.columns] if isinstance(layout, DayColumns) else [0]
        is_among_days = any(min(indexes) < column.index < max(indexes) for column in with_ranges)
        raise _build_error(
            f"The column {with_ranges[0].header.text!r} holds hours, but its header is no day. "
            "If it is one, write only its name, in English, such as Tuesday.",
            [] if is_among_days else layouts,
        )
    if isinstance(layout, ShiftColumns) and any(column.words in _DATE_HEADERS and column.values for column in others):
        raise _build_error("The table has dates, but the import stores hours for every week.", layouts)


def _validate_times_have_days(layout: WeekLayout | None, others: list[Column]) -> None:
    """Reject times without days. If a column has days under an unclear header, offer to combine both."""
    edges = _find_edge_columns(others)
    days = [column for column in others if _holds_days(column) and not _NEGATION.search(column.words)]
    if isinstance(layout, WeekColumn):
        with_times = layout.columns if all(map(values.starts_with_range, layout.column.values)) else []
    elif set(map(_find_edge, edges)) == _EDGE.keys():
        with_times = edges
    else:
        with_times = [column for column in others if days and not layout and _holds_ranges(column)]
    if not with_times:
        return
    header = with_times[0].header.text
    if days and not isinstance(layout, DayColumns | ShiftColumns):
        message = f"It is unclear whether {days[0].header.text!r} and {header!r} are the weekly availability."
        raise _build_error(message, [WeekColumn(with_times[0])])
    raise _build_error(
        f"The column {header!r} has times, but no column has their days. "
        "Add a column Days, with weekdays such as Mon-Fri, or use headers such as Mon start. A date is no weekday.",
        [layout] if isinstance(layout, DayColumns | ShiftColumns) else [],
    )


def _holds_clock_times(column: Column) -> bool:
    """A bare number may also be a grade or an age, unless the header is just a word such as "Start"."""
    is_plain = not _TIMES_WORD.sub("", column.words).strip()
    return any(values.is_time(cell) and (not cell.isdigit() or (is_plain and len(cell) <= 2)) for cell in column.values)


def _is_full(column: Column) -> bool:
    return is_usual(map(values.has_days_with_times, column.cells)) or bool(_NEGATION.search(column.words))


def _build_error(message: str, layouts: Sequence[WeekLayout]) -> ColumnError:
    return ColumnError(message, "availability", [layout.columns[0].index for layout in layouts])
