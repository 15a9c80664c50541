"""The calendar from which an organizer picks the dates of an event."""

from calendar import MONDAY, SUNDAY
from collections.abc import Collection, Iterable, Sequence
from dataclasses import dataclass
from datetime import date
from functools import lru_cache

from django.utils import dateformat
from django.utils.formats import date_format
from django.utils.html import format_html, format_html_join
from django.utils.safestring import SafeString
from django.utils.translation import get_language, gettext

from common.domain.timezones import DAY
from common.domain.window import LAST_YEAR

PAGE_WEEKS = 70
EXPANDED_WEEKS = 5  # the rest is collapsed under "Later dates"
_WEEK = 7 * DAY

_Week = Sequence[date]


@dataclass(frozen=True, slots=True)
class Section:
    """A table of weeks. Each row is the HTML of seven cells."""

    rows: list[SafeString]
    has_selection: bool
    months: str  # such as `December 2030 – January 2031`


@dataclass(frozen=True, slots=True, kw_only=True)
class DatePicker:
    """PAGE_WEEKS weeks from `first_day` on, and the weeks of any `extra_dates`."""

    today: date
    first_day: date
    extra_dates: Iterable[date]
    selected: Collection[str]  # ISO dates
    starts_on_sunday: bool

    @property
    def next_page(self) -> date:
        """The `first_day` of the following page."""
        return self.first_day + PAGE_WEEKS * _WEEK

    @property
    def sections(self) -> list[Section]:
        """The expanded weeks, then the collapsed ones."""
        weeks = self._build_weeks()
        return [self._render_section(weeks[:EXPANDED_WEEKS]), self._render_section(weeks[EXPANDED_WEEKS:])]

    def _build_weeks(self) -> list[_Week]:
        days = [self.first_day + number * _WEEK for number in range(PAGE_WEEKS)]
        days += self.extra_dates
        first_weekday = SUNDAY if self.starts_on_sunday else MONDAY
        week_starts = {day - ((day.weekday() - first_weekday) % 7) * DAY for day in days}
        return [[week_start + number * DAY for number in range(7)] for week_start in sorted(week_starts)]

    def _render_section(self, weeks: Sequence[_Week]) -> Section:
        days = {day for week_days in weeks for day in week_days if day >= self.today and day.year <= LAST_YEAR}
        language = get_language()

        def render_cell(day: date) -> str:
            if day not in days:
                return format_html('<span class="past" data-day="{}"></span>', day.day)
            show_month = day.day == 1 or day - DAY not in days
            return _render_checkbox(day, language, show_month, str(day) in self.selected)

        rows = [format_html_join("", "<td>{}</td>", ((render_cell(day),) for day in week_days)) for week_days in weeks]
        bounds = (min(days), max(days)) if days else ()
        months = dict.fromkeys(date_format(day, "YEAR_MONTH_FORMAT") for day in bounds)
        return Section(rows, has_selection=any(str(day) in self.selected for day in days), months=" – ".join(months))


@lru_cache(maxsize=8192)  # a template takes ten times as long
def _render_checkbox(day: date, language: str, show_month: bool, is_selected: bool) -> SafeString:
    """Render in the active language. `language` is only part of the cache key."""
    return format_html(
        '<label><input type="checkbox" name="dates" value="{}"{} aria-label="{}">'
        '<span aria-hidden="true">{}<small>{}</small></span></label>',
        day.isoformat(),
        " checked" if is_selected else "",
        dateformat.format(day, gettext("l j F")),
        day.day,
        dateformat.format(day, "M") if show_month else "",
    )
