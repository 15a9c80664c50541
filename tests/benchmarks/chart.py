"""Draw the results of the benchmark."""

from collections.abc import Iterable
from pathlib import Path

import matplotlib as mpl
from matplotlib.axes import Axes
from matplotlib.figure import Figure

from tests.benchmarks.load import Result

# Make the file reproducible except for the results.
mpl.rcParams |= {"svg.hashsalt": "w2meet", "svg.fonttype": "none"}
COLORS = ("#0072b2", "#d55e00", "#009e73", "#cc79a7")  # safe for color-blind readers (Okabe and Ito)


def draw(groups: Iterable[Result], scaling: Iterable[Result], file: Path) -> None:
    """Save two charts to an SVG file: latency by group size, and latency by the number of stored users."""
    figure = Figure(figsize=(10, 4), layout="constrained")
    left, right = figure.subplots(1, 2)
    _plot(left, list(groups), per_attendee=True)
    left.set(title="Group queries", xlabel="attendees", ylabel="µs per attendee")
    _plot(right, list(scaling), per_attendee=False)
    right.set(title="user-service", xlabel="users stored", ylabel="ms per request")
    left.legend(loc="upper right")
    right.legend(loc="upper left", bbox_to_anchor=(1, 1))
    figure.savefig(file, metadata={"Date": None})


def _plot(axes: Axes, results: list[Result], *, per_attendee: bool) -> None:
    """Plot one line for each kind of request, in microseconds per attendee or in milliseconds per request."""
    names = list(dict.fromkeys(result.name for result in results))
    for name, color in zip(names, COLORS, strict=False):
        series = [result for result in results if result.name == name]
        values = [result.latencies.median * (1e6 / result.size if per_attendee else 1e3) for result in series]
        axes.plot([result.size for result in series], values, marker="o", color=color, label=name)
    first_series = [result for result in results if result.name == names[0]]
    mget = [result.mget.median * (1e6 / result.size if per_attendee else 1e3) for result in first_series]
    axes.plot([result.size for result in first_series], mget, "--", color="#555555", label="Redis MGET (baseline)")
    axes.set(xscale="log", yscale="log")
    axes.grid(alpha=0.3)
