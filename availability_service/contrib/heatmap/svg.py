"""The layout of a heat map as an SVG image. Lengths are pixels."""

from collections.abc import Iterator, Sequence
from itertools import groupby
from typing import NamedTuple

from django.utils.html import format_html, format_html_join
from django.utils.safestring import SafeString

from availability_service.contrib.heatmap import grid
from availability_service.contrib.heatmap.models import Heatmap
from common.domain.yielding import yield_often

IMAGE_WIDTH = 392
LEFT_MARGIN = 40
HEADER_HEIGHT = 36
ROW_HEIGHT = 20
FOOTER_HEIGHT = 14
LEGEND_HEIGHT = 56
NOTE_HEIGHT = 16
MAX_COLUMN_WIDTH = 88
SWATCH_WIDTH = 28
DIGIT_WIDTH = 7
BOX_GAP = 1  # between adjacent boxes
MIN_BOX_HEIGHT = 0.5
MIN_HEIGHT_FOR_TEXT = 6
MIN_HEIGHT_FOR_LARGE_TEXT = 13
TIME_LABEL_GAP = 5  # between a time of day and its row
FRAME_INSET = 2.5  # of the frame around the best hours
# Text baselines, from the top of the row or the header.
TIME_BASELINE = 13
WEEKDAY_BASELINE = 14
DATE_BASELINE = 28
# Text baselines, from the middle of a box.
SMALL_TEXT_BASELINE = 3
LARGE_TEXT_BASELINE = 4.5


class Label(NamedTuple):
    """A text in the margin. A time of day ends at `x`; any other text is centered on it."""

    x: float
    y: float
    text: str
    is_time: bool = False


class Box(NamedTuple):
    """The rectangle of a cell."""

    x: float
    y: float
    width: float
    height: float
    cell: grid.Cell


class Swatch(NamedTuple):
    """A color of the legend, and the number of attendees below it."""

    x: float
    center: float
    level: int
    text: str


class Layout(NamedTuple):
    """All parts of the image. `legend_y` is the top of the legend."""

    width: float
    height: float
    legend_y: float
    labels: list[Label]
    boxes: list[Box]
    swatches: list[Swatch]


def build_layout(heatmap: Heatmap, *, has_note: bool) -> Layout:
    """Lay out the weeks one below the other. With `has_note`, leave room for a line below the legend."""
    days = grid.build_cells(heatmap)
    visible_hours = grid.compute_visible_hours(days)
    weeks = grid.split_into_weeks(days)
    week_height = HEADER_HEIGHT + len(visible_hours) * ROW_HEIGHT + FOOTER_HEIGHT
    column_width = min(MAX_COLUMN_WIDTH, (IMAGE_WIDTH - LEFT_MARGIN) / len(weeks[0]))

    labels: list[Label] = []
    boxes: list[Box] = []
    for week_number, week in enumerate(weeks):
        top = week_number * week_height
        midnight_y = top + HEADER_HEIGHT - visible_hours.start * ROW_HEIGHT
        labels.extend(
            Label(
                LEFT_MARGIN - TIME_LABEL_GAP,
                midnight_y + hour * ROW_HEIGHT + TIME_BASELINE,
                f"{hour:02d}:00",
                is_time=True,
            )
            for hour in visible_hours
        )
        for column, cells in enumerate(yield_often(week)):
            left = LEFT_MARGIN + column * column_width
            center, day = round(left + column_width / 2, 2), cells[0].start
            labels.append(Label(center, top + WEEKDAY_BASELINE, f"{day:%a}"))
            labels.append(Label(center, top + DATE_BASELINE, f"{day:%-d %b}"))
            visible_cells = [cell for cell in cells if cell.start.hour in visible_hours]
            boxes.extend(_build_day_boxes(visible_cells, left, midnight_y, column_width))

    legend_y = len(weeks) * week_height
    height = legend_y + LEGEND_HEIGHT + (NOTE_HEIGHT if has_note else 0)
    swatches = _build_legend(len(heatmap.common_time.attendee_index.emails))
    return Layout(IMAGE_WIDTH, height, legend_y, labels, boxes, swatches)


def _build_day_boxes(cells: Sequence[grid.Cell], left: float, midnight_y: float, width: float) -> Iterator[Box]:
    """Yield the boxes of one column. A shorter hour gets a shorter box, and a repeated hour shares its row."""
    for _, group in groupby(cells, key=lambda cell: cell.start.hour):
        row = list(group)
        for position, cell in enumerate(row):
            minutes = min(cell.hour.end - cell.hour.start, 60 - cell.start.minute)
            yield Box(
                x=round(left + position * width / len(row), 2),
                y=round(midnight_y + (cell.start.hour + cell.start.minute / 60) * ROW_HEIGHT, 2),
                width=round(width / len(row) - BOX_GAP, 2),
                height=round(max(minutes / 60 * ROW_HEIGHT - BOX_GAP, MIN_BOX_HEIGHT), 2),
                cell=cell,
            )


def _build_legend(attendee_count: int) -> list[Swatch]:
    swatches = []
    for position, (level, min_count, max_count) in enumerate(grid.build_legend_levels(attendee_count)):
        # If colors stand for ranges of numbers, only both ends of the scale are labeled.
        is_single_count = min_count == max_count
        if is_single_count or max_count == attendee_count:
            text = str(max_count)
        elif min_count == 1:
            text = "1"
        else:
            text = ""
        left = LEFT_MARGIN + position * SWATCH_WIDTH
        swatches.append(Swatch(left, left + SWATCH_WIDTH / 2, level, text))
    return swatches


def render_boxes(boxes: Sequence[Box]) -> SafeString:
    """Return the markup of the cells. A template would take ten times as long for the 2,208 hours of 92 days."""
    return format_html_join("\n", "{}", ((_render_box(box),) for box in yield_often(boxes)))


def _render_box(box: Box) -> SafeString:
    """Return a rectangle with the cell's text, if that fits. The best hours get a frame."""
    x, y, width, height, cell = box
    shapes = f'<rect x="{x}" y="{y}" width="{width}" height="{height}" rx="2"/>'
    if cell.text and height >= MIN_HEIGHT_FOR_TEXT:
        if cell.is_best:
            frame_width, frame_height = round(width - 2 * FRAME_INSET, 2), round(height - 2 * FRAME_INSET, 2)
            corner = f"{round(x + FRAME_INSET, 2)} {round(y + FRAME_INSET, 2)}"
            shapes += f'<path d="M{corner}h{frame_width}v{frame_height}h-{frame_width}z"/>'
        is_small = height < MIN_HEIGHT_FOR_LARGE_TEXT or len(cell.text) * DIGIT_WIDTH > width - 1
        baseline = round(y + height / 2 + (SMALL_TEXT_BASELINE if is_small else LARGE_TEXT_BASELINE), 2)
        class_attribute = ' class="small"' if is_small else ""
        shapes += f'<text{class_attribute} x="{round(x + width / 2, 2)}" y="{baseline}">{cell.text}</text>'
    # Only the label needs escaping. Everything else is numbers and constants.
    return format_html(f'<g class="{cell.css_classes}"><title>{{}}</title>{shapes}</g>', cell.label)
