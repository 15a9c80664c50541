"""Find the columns of a table that may hold a week. Only a listed header or an option has one of them read."""

import re
from collections import defaultdict

from user_service.contrib.bulk.exceptions import FileFormatError
from user_service.contrib.bulk.hours import EVERY_DAY
from user_service.contrib.bulk.readers.tables import hour_values as values
from user_service.contrib.bulk.readers.tables.columns import Column
from user_service.contrib.bulk.readers.tables.week_layouts import Times, WeekLayout
from user_service.contrib.bulk.readers.values import is_usual

# The manual prints these lists. They match a whole header, without its weekdays and spaces.
_FREE_TIME = re.compile(
    "(?:your)?(?:weekly)?availability|workinghours|intervals|verfugbarkeit|disponibilites?|disponibilidad"
)
_OTHER_HOURS = re.compile("schedule|hours")
_SHIFT = re.compile("days?|workingdays|(?:start|end|from|to|in|out)(?:time)?|time(?:in|out)")

# These only tell a start from an end, and have no column read.
_START = re.compile(r"\b(?:starts?|begin|from|in|first day|von|beginn|debut|desde|inicio)\b(?: times?)?(?: \d$)?")
_END = re.compile(r"\b(?:ends?|finish|to|until|out|last day|bis|ende|fin|hasta)\b(?: times?)?(?: \d$)?")
_DAYS_OFF = re.compile(r"\b(?:off|not?|non|rest|unavailable|closed|except)\b")
_BREAK_WORD = r"\b(?:lunch|meal|break|(?:mittags)?pause|descanso)(?:s|time)?\b"
_NO_BREAK = r"availability|shift(?! break)|before|after|pre|post|with(?:out)?|minus|less|(?:in|ex)cl\w*|vor|nach|ohne"
_BREAK = re.compile(rf"(?!.*\b(?:{_NO_BREAK}|no (?:\w+ )?{_BREAK_WORD})\b).*{_BREAK_WORD}")
_LUNCH_SHIFT = re.compile("lunch(?: service| hours)?")
_ABSENCE = re.compile(
    r"absen[ct]|(?<!last )\bleave\b(?! time)|vacation|holiday|time off|\bpto\b|\bsick|out of office|"
    r"abwesen|urlaub|\bcong[eé]s?\b|ausencia|vacaciones",
    re.IGNORECASE,
)
_RECORD_HEADER = re.compile("creat|updat|modif|chang|edit|export")
_TIMESTAMP_HEADER = re.compile(
    r"time ?stamp|submitted (?:at|on)|(?:submission|submit|completion) (?:date|time)|date submitted|zeitstempel|"
    "horodat|marca temporal|carimbo"
)
_BREAK_DAYS = "The break {!r} may be for only some days. Name its days in its header, as in Mon-Thu lunch."


class WeekFinder:
    """The `layouts` that some columns can form, best first. Those that are `listed` need no option."""

    def __init__(self, columns: list[Column]) -> None:
        self.day_columns = list(filter(_holds_days, columns))
        self._columns = [column for column in columns if column not in self.day_columns]
        headers = values.split_headers([column.header.text for column in self._columns])
        self._days = {column: days for column, (days, _) in zip(self._columns, headers, strict=True)}
        self._words = {column: words for column, (_, words) in zip(self._columns, headers, strict=True)}
        self._labels = {column: _END.sub("", _START.sub("", words)).strip() for column, words in self._words.items()}
        self._breaks = self._find_break_columns()
        without_breaks = self._find_layouts_without(self._breaks)
        self.listed = list(filter(self._is_listed, without_breaks))
        self.all_layouts = self._find_layouts(self._columns) if self._breaks else without_breaks  # also of breaks
        layouts = without_breaks + list(filter(self._is_divided_by_one_break, self.all_layouts))
        self.layouts = sorted(layouts, key=lambda layout: (layout not in self.listed, -len(layout.columns)))

    def choose(self, chosen: list[Column]) -> WeekLayout | None:
        """Return the layout of the columns that options name, or None if they fit layouts with different days."""
        labels = {self._labels[column] for column in chosen if self._days.get(column)}
        alike = [column for column in self._columns if self._days[column] and self._labels[column] in labels]
        exact = self._build(sorted({*chosen, *alike}, key=lambda column: column.index))
        larger = [layout for layout in self.layouts if set(chosen) <= set(layout.columns)]
        # Only an option that names the shift confirms that the ticks stand for it.
        larger = [layout for layout in larger if not layout.shift or not all(map(self._days.get, chosen))]
        if exact.day_columns and exact.has_any_hours:
            return exact
        is_whole = any(set(chosen) == set(layout.columns) for layout in larger)
        if not is_whole and len({frozenset(layout.times_by_days) for layout in larger}) > 1:
            return None
        return min(larger, key=lambda layout: (layout not in self.listed, len(layout.columns)), default=exact)

    def find_lost_day(self, layout: WeekLayout) -> Column | None:
        """Return a column of hours that the layout omits, although it seems to be a misspelled day or a part of one."""
        indexes = [column.index for column in layout.columns if self._days.get(column) or layout.day_columns]
        omitted = [column for column in self._columns if column not in layout.columns and not self._days[column]]
        for column in omitted if indexes else ():
            reach = 1 if len(column.words) <= len("Mon") else 0  # such as Di after Mo
            is_among = min(indexes) - reach <= column.index <= max(indexes) + reach
            is_misspelled = not layout.day_columns and values.resembles_day(column.words.partition(" ")[0])
            is_lost = is_misspelled or (is_among and not (column.words and layout.day_columns))
            if is_lost and any(values.has_range(c) or (is_misspelled and values.is_time(c)) for c in column.values):
                return column
        return None

    def find_breaks(self, layout: WeekLayout) -> tuple[list[Column], list[Column]]:
        """Return the columns beside a layout whose header names a break, and those that only split its hours."""
        named, guessed = [], []
        for column in self._columns:
            if column in layout.columns:
                continue
            if column in self._breaks and any(values.has_range(cell) or values.is_time(cell) for cell in column.values):
                named.append(column)
            elif not self._days[column] and is_usual(layout.find_splits(column)):
                guessed.append(column)
        return named, guessed

    def get_break_days(self, column: Column, layout: WeekLayout | None) -> str:
        """Return the days in the header of a break, or else all days. Raise FileFormatError if they are in doubt."""
        [(days, words)] = values.split_headers([column.header.text])
        abbreviated_days = self._find_abbreviated_days(words)
        if days or abbreviated_days:
            if _DAYS_OFF.search(words) or len(abbreviated_days) > 1:
                raise FileFormatError(_BREAK_DAYS.format(column.header.text))
            return days or abbreviated_days.pop()

        has_unread_days = any(map(values.find_weekdays, words.split()))  # as in "Pause Mo-Do"
        if has_unread_days or (layout and self._is_between_days(column, layout)):
            raise FileFormatError(_BREAK_DAYS.format(column.header.text))
        return EVERY_DAY

    def _find_abbreviated_days(self, words: str) -> set[str]:
        """Return the days of the columns whose whole header is one of these words, such as "Di" in "Di Pause"."""
        return {days for column, days in self._days.items() if days and column.words in words.split()}

    def _is_between_days(self, column: Column, layout: WeekLayout) -> bool:
        with_days = layout.day_columns or [each for each in layout.columns if self._days.get(each)]
        indexes = [each.index for each in with_days]
        return bool(indexes) and min(indexes) < column.index < max(indexes)

    def _find_break_columns(self) -> set[Column]:
        """Return the columns whose header names a break. If all other hours include a dinner, a lunch is a shift."""
        breaks = {column for column in self._columns if _BREAK.match(self._labels[column])}
        lunches = {column for column in breaks if _LUNCH_SHIFT.fullmatch(self._labels[column])}
        layouts = self._find_layouts_without(breaks) if lunches else []
        if layouts and all(map(_has_dinner, layouts)):
            return breaks - lunches
        return breaks

    def _is_divided_by_one_break(self, layout: WeekLayout) -> bool:
        labels = {self._labels[column] for column in layout.columns if column in self._breaks}
        return len(labels) == 1 and layout.is_divided_by(self._breaks)

    def _find_layouts_without(self, breaks: set[Column]) -> list[WeekLayout]:
        return self._find_layouts([column for column in self._columns if column not in breaks])

    def _find_layouts(self, columns: list[Column]) -> list[WeekLayout]:
        days = [column for column in columns if self._days[column]]
        weeks = [column for column in columns if column not in days and _holds_weeks(column)]
        times = [column for column in columns if column not in days + weeks]
        return [WeekLayout({"": [(c,)]}) for c in weeks] + self._find_grids(days, times) + self._find_shifts(times)

    def _find_grids(self, days: list[Column], times: list[Column]) -> list[WeekLayout]:
        """Return the layouts with weekdays in their headers. Only a listed one may lack a day that another has."""
        grids = [self._build(group) for group in self._group(days, [])]
        if ticked := [self._build(group) for group in self._group(times, days)] if self._find_ticks(days) else []:
            cells = [cell for column in days for cell in column.values]
            has_more_ticks = sum(cell.lower() in values.TICKS for cell in cells) >= sum(map(values.has_range, cells))
            grids = ticked if has_more_ticks else grids + ticked
        day_count = max((len(grid.times_by_days) for grid in grids), default=0)
        return [grid for grid in grids if len(grid.times_by_days) == day_count or self._is_listed(grid)]

    def _find_ticks(self, columns: list[Column]) -> frozenset[str]:
        """Return the ticks in a single column for each of several days. Beside another tick, an x may mean no."""
        days = [self._days[column] for column in columns]
        if not 1 < len(days) == len(set(days)) or any(_DAYS_OFF.search(column.words) for column in columns):
            return frozenset()
        ticks = values.TICKS & {cell.lower() for column in columns for cell in column.values}
        return ticks - {"x"} if ticks - {"x", "1"} else ticks  # a 1 may be in a row of totals

    def _find_shifts(self, times: list[Column]) -> list[WeekLayout]:
        groups = {days: self._group(times, [days]) for days in self.day_columns}
        used = {column for found in groups.values() for group in found for column in group}
        repeated = self._build([*self.day_columns, *(column for column in times if column in used)])
        if len(repeated.day_columns) > 1:  # Day 1, Start 1, End 1, Day 2, ...
            return [repeated]
        return [self._build(group) for found in groups.values() for group in found]

    def _group(self, columns: list[Column], days: list[Column]) -> list[list[Column]]:
        """Group the columns with hours by their other words, such as "morning". Add all together, unless they clash."""
        by_words: dict[str, list[Column]] = defaultdict(list)
        for column in columns:
            by_words[self._labels[column]].append(column)
        groups: list[list[Column]] = []
        unpaired = []  # such as "Earliest" and "Latest"
        for group in by_words.values():
            has_failed = any(column.has_errors for column in group) and self._is_listed(self._build(days + group))
            if self._build(group).has_any_hours or has_failed:
                groups.append(group)
            elif any(values.is_clock_time(cell) for column in group for cell in column.values):
                unpaired += group
        if unpaired and self._build(unpaired).has_any_hours:
            groups.append(unpaired)
        union = [column for column in columns if any(column in group for group in groups)]
        are_valid = [any(map(self._build(days + each).is_valid, each[0].sample)) for each in [union, *groups] if each]
        if len(groups) > 1 and (are_valid[0] or not all(are_valid[1:])):
            groups.append(union)
        return [days + group for group in groups]

    def _build(self, columns: list[Column]) -> WeekLayout:
        """Times without days in their header have those of the preceding column of days."""
        day_columns = [column for column in columns if column in self.day_columns]
        by_days: dict[str | Column, list[Column]] = defaultdict(list)
        for column in columns:
            if column not in day_columns:
                nearest = [days for days in day_columns if days.index < column.index][-1:] or day_columns
                by_days[nearest[0] if nearest else self._days.get(column, "")].append(column)
        times_by_days = {days: _pair(group) for days, group in by_days.items()}
        ticks = self._find_ticks([column for column in columns if self._days.get(column)])
        if ticks and "" in by_days and not any(map(_holds_weeks, by_days[""])):
            return WeekLayout(times_by_days, times_by_days.pop(""), ticks)
        return WeekLayout(times_by_days or {"": [(column,) for column in columns]})

    def _is_listed(self, layout: WeekLayout) -> bool:
        words = [self._words.get(column, column.words).replace(" ", "") for column in layout.columns]
        if layout.is_one_cell:
            return is_free_time(layout.columns[0]) or bool(_OTHER_HOURS.fullmatch(words[0]))
        return not layout.shift and all(_SHIFT.fullmatch(word) or not (word or layout.day_columns) for word in words)


def is_free_time(column: Column) -> bool:
    return bool(_FREE_TIME.fullmatch(column.words.replace(" ", "")))


def has_responses(columns: list[Column], layout: WeekLayout | None) -> bool:
    """Return whether the rows are a form's responses, each of which has a whole week and corrects earlier ones."""
    day_columns = layout.day_columns if layout else []
    if len(day_columns) == 1 and not any("," in values.find_weekdays(cell) for cell in day_columns[0].values):
        return False  # a response for each day
    # Forms put their time stamps first, under a header in any language.
    first = columns[0]
    has_timestamps = is_usual(values.has_date(cell) and ":" in cell for cell in first.values)
    is_form = has_timestamps and first.distinct_count == len(first.values) and not _RECORD_HEADER.search(first.words)
    return is_form or any(_TIMESTAMP_HEADER.search(column.words) for column in columns)


def lists_absences(columns: list[Column], emails: list[Column], title: str) -> bool:
    """Return whether each person's row has a start and an end date, and the table names an absence."""
    rows = [row for row in columns[0].sample if any(row[email.index] for email in emails)]
    dated = [column for column in columns if rows and all(values.has_date(row[column.index]) for row in rows)]
    texts = [title, *(text for column in columns for text in (column.words, *column.values) if "@" not in text)]
    return {_START, _END} <= set(map(_find_edge, dated)) and any(map(_ABSENCE.search, texts))


def _holds_weeks(column: Column) -> bool:
    """Other products use "Availability" for values such as "Full-time". "Intervals" is ours."""
    is_ours = (column.words == "intervals" and bool(column.values)) or (is_free_time(column) and column.has_errors)
    return is_ours or any(map(values.has_days_with_times, column.values))


def _holds_days(column: Column) -> bool:
    if _SHIFT.fullmatch(column.words.replace(" ", "")):
        return any(map(values.find_weekdays, column.values))
    are_days = (len(cell) > 2 and values.find_weekdays(cell) for cell in column.values)  # M and F may be genders
    return is_usual(are_days) and not _DAYS_OFF.search(column.words)


def _has_dinner(layout: WeekLayout) -> bool:
    return any("dinner" in column.words for column in layout.columns)


def _find_edge(column: Column) -> re.Pattern[str] | None:
    edges = [edge for edge in (_START, _END) if edge.search(column.words)]
    return edges[0] if len(edges) == 1 else None


def _pair(columns: list[Column]) -> list[Times]:
    """Pair each start with its end: by their headers, or else in their order."""
    unranged = [column for column in columns if not is_usual(map(values.has_range, column.values))]
    halves = [column for column in unranged if _find_edge(column) or any(map(values.is_time, column.values))]
    starts, ends = ([column for column in halves if _find_edge(column) is edge] for edge in (_START, _END))
    if len(starts + ends) < len(halves):
        starts, ends = halves[::2], halves[1::2]
    pairs: list[Times] = list(zip(starts, ends, strict=False))
    return pairs + [(column,) for column in columns if not any(column in pair for pair in pairs)]
