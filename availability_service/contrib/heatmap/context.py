"""The template context of the heat map page."""

from datetime import datetime
from itertools import chain
from typing import Any, NamedTuple

from django.utils.html import format_html, format_html_join
from django.utils.safestring import SafeString
from django.utils.translation import gettext

from availability_service.contrib.heatmap import grid
from availability_service.contrib.heatmap.models import Heatmap
from common.domain.timezones import to_local
from common.domain.week import HOURS_PER_DAY
from common.domain.yielding import yield_often
from common.scheduling import formatting

TEMPLATE_NAME = "availability_service/heatmap.html"


class Row(NamedTuple):
    """An hour of the day, and the markup of its table cell for each day."""

    hour: int
    cells: SafeString
    follows_gap: bool  # the row above is not the previous hour


class Table(NamedTuple):
    """Days side by side."""

    dates: list[datetime]
    rows: list[Row]


def build_page_context(heatmap: Heatmap) -> dict[str, Any]:
    common_time = heatmap.common_time
    query, window, reason = common_time.query, common_time.query.window, common_time.empty_reason
    days = grid.build_cells(heatmap)
    cells = list(chain.from_iterable(days))
    visible_hours = grid.compute_visible_hours(days)
    return {
        "has_result": True,
        "people": formatting.format_attendees(query.all_attendees, common_time.names),
        "optional": formatting.format_attendees(query.optional_attendees, common_time.names),
        "quorum": query.quorum if query.quorum < len(query.attendees) else None,
        "timezone_name": window.tz.key,
        "first_day": to_local(window.start, window.tz),
        "last_day": to_local(window.end - 1, window.tz),
        "reason": formatting.format_empty_reason(reason) if reason else "",
        "blockers": formatting.format_blockers(common_time, common_time.names),
        "calendar_notes": formatting.format_calendar_notes(common_time),
        "has_unread_time": common_time.has_unread_time,
        "tables": [_build_table(week, visible_hours) for week in yield_often(grid.split_into_weeks(days))],
        # The map hides the early and late hours in which nobody is free. 0 means that it hides none on that side.
        "hidden_before": visible_hours.start,
        "hidden_after": visible_hours.stop % HOURS_PER_DAY,
        "levels": grid.build_legend_levels(len(common_time.attendee_index.emails)),
        "signs": _build_signs(cells),
        "details": grid.build_details(heatmap, cells),
        "include_names": query.include_names,
        "best_cells": [cell for cell in cells if cell.is_best],
    }


def _build_signs(cells: list[grid.Cell]) -> list[tuple[grid.Cell, str]]:
    """Return a cell with each sign that the map uses, and what the sign means."""
    cells_by_meaning = {
        gettext("best hours"): (cell for cell in cells if cell.is_best),
        gettext("more for a part of the hour"): (cell for cell in cells if cell.hour.partly),
        gettext("can’t meet"): (cell for cell in cells if cell.lacks_quorum),
    }
    return [(cell, meaning) for meaning, matching in cells_by_meaning.items() if (cell := next(matching, None))]


def _build_table(days: grid.Days, visible_hours: range) -> Table:
    """Return a table with a row for each visible hour that at least one of the days has.

    A table cell is empty if its hour is outside the window or skipped by a DST change. It has two links if a DST
    change repeats the hour. A template would take ten times as long to render the 2,208 hours of 92 days.
    """
    hours = sorted({cell.start.hour for day in days for cell in day}.intersection(visible_hours))
    rows = []
    for hour in hours:
        links_by_day = (
            format_html_join("", "{}", ((_render_link(cell),) for cell in day if cell.start.hour == hour))
            for day in days
        )
        cells = format_html_join("", "<td>{}</td>", ((links,) for links in links_by_day))
        rows.append(Row(hour, cells, follows_gap=hour != hours[0] and hour - 1 not in hours))
    return Table([day[0].start for day in days], rows)


def _render_link(cell: grid.Cell) -> SafeString:
    # Only the label needs escaping. Everything else is numbers and constants.
    return format_html(
        f'<a class="{cell.css_classes}" href="#{cell.anchor}" aria-label="{{}}">{cell.text}</a>', cell.label
    )
