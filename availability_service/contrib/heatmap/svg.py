"""The layout of a heat map as a picture. Lengths are pixels."""

from collections.abc import Iterator
from itertools import groupby
from typing import NamedTuple

from availability_service.contrib.heatmap import services
from common.domain.yielding import yield_often

ROW, LEFT, HEAD, FOOT = 20, 40, 36, 14
WIDTH, LEGEND, NOTE = 392, 56, 16
_WIDEST = 88
_SWATCH_WIDTH = 28


class Label(NamedTuple):
    """A text beside the hours, centered at `x`. A time of day ends there."""

    x: float
    y: float
    text: str
    is_time: bool = False


class Box(NamedTuple):
    """The place of an hour."""

    x: float
    y: float
    width: float
    height: float
    cell: services.Cell


class Picture(NamedTuple):
    """All parts of the picture. `legend_y` is the top of the legend.

    `swatches` are the colors of the legend: left edge, center, level, and the number of people.
    """

    width: float
    height: float
    legend_y: float
    labels: list[Label]
    boxes: list[Box]
    swatches: list[tuple[float, float, int, str]]


def draw_picture(heatmap: services.Heatmap, *, has_note: bool) -> Picture:
    """Lay out the hours of the day in which anyone is free, with room for a note below the legend."""
    days = services.build_cells(heatmap)
    first, last = services.find_free_hours(days)
    shown = range(first, last + 1)
    weeks = services.split_into_weeks(days)
    height = HEAD + len(shown) * ROW + FOOT
    width = min(_WIDEST, (WIDTH - LEFT) / len(weeks[0]))
    labels: list[Label] = []
    boxes: list[Box] = []
    for line, week in enumerate(weeks):
        y = line * height
        labels += [
            Label(LEFT - 5, y + HEAD + row * ROW + 13, f"{hour:02d}:00", is_time=True) for row, hour in enumerate(shown)
        ]
        for column, cells in enumerate(yield_often(week)):
            x = LEFT + column * width
            middle, day = round(x + width / 2, 2), cells[0].start
            labels += [Label(middle, y + 14, f"{day:%a}"), Label(middle, y + 28, f"{day:%-d %b}")]
            boxes += _draw_day([cell for cell in cells if cell.start.hour in shown], x, y + HEAD - first * ROW, width)
    legend_y = len(weeks) * height
    swatches: list[tuple[float, float, int, str]] = []
    people = len(heatmap.group.people.emails)
    for nth, (level, fewest, most) in enumerate(services.list_levels(people)):
        left = LEFT + nth * _SWATCH_WIDTH
        # Where a color stands for several numbers, only the first and the last are shown.
        words = str(most) if most in (fewest, people) else str(fewest) if fewest == 1 else ""
        swatches.append((left, left + _SWATCH_WIDTH / 2, level, words))
    return Picture(WIDTH, legend_y + LEGEND + NOTE * has_note, legend_y, labels, boxes, swatches)


def _draw_day(cells: list[services.Cell], left: float, top: float, width: float) -> Iterator[Box]:
    """Yield the hours of a day in a column. Midnight is at `top`.

    A shorter hour is drawn lower. Hours with the same number share a row.
    """
    for _, group in groupby(cells, key=lambda cell: cell.start.hour):
        same = list(group)
        for nth, cell in enumerate(same):
            minute = cell.start.minute
            yield Box(
                x=round(left + nth * width / len(same), 2),
                y=round(top + (cell.start.hour + minute / 60) * ROW, 2),
                width=round(width / len(same) - 1, 2),
                height=round(max(min(cell.hour.end - cell.hour.start, 60 - minute) / 60 * ROW - 1, 0.5), 2),
                cell=cell,
            )
