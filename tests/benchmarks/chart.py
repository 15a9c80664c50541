"""Draw the results of the benchmark."""

from collections.abc import Iterable
from pathlib import Path

import matplotlib as mpl
from matplotlib.axes import Axes
from matplotlib.figure import Figure

from tests.benchmarks.load import Row

# Make the file reproducible except for the results.
mpl.rcParams |= {"svg.hashsalt": "w2meet", "svg.fonttype": "none"}
COLORS = ("#0072b2", "#d55e00", "#009e73", "#cc79a7")  # safe for color-blind readers (Okabe and Ito)


def draw(groups: Iterable[Row], look_ups: Iterable[Row], file: Path) -> None:
    """Draw two diagrams into an SVG file: time by size of the group, and time by number of users."""
    figure = Figure(figsize=(10, 4), layout="constrained")
    left, right = figure.subplots(1, 2)
    _lines(left, list(groups), each=True)
    left.set(title="A group", xlabel="attendees", ylabel="µs for each attendee")
    _lines(right, list(look_ups), each=False)
    right.set(title="user-service", xlabel="users stored", ylabel="ms for a call")
    left.legend(loc="upper right")
    right.legend(loc="upper left", bbox_to_anchor=(1, 1))
    figure.savefig(file, metadata={"Date": None})


def _lines(axes: Axes, rows: list[Row], *, each: bool) -> None:
    names = list(dict.fromkeys(row.name for row in rows))
    for name, color in zip(names, COLORS, strict=False):
        series_rows = [row for row in rows if row.name == name]
        figures = [row.times.median * (1e6 / row.size if each else 1e3) for row in series_rows]
        axes.plot([row.size for row in series_rows], figures, marker="o", color=color, label=name)
    first = [row for row in rows if row.name == names[0]]
    mget = [row.mget.median * (1e6 / row.size if each else 1e3) for row in first]
    axes.plot([row.size for row in first], mget, "--", color="#555555", label="Redis's own MGET")
    axes.set(xscale="log", yscale="log")
    axes.grid(alpha=0.3)
