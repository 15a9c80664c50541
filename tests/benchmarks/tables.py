"""Format the results of `make bench` as tables."""

from rich.table import Table

from tests.benchmarks import events, meetings, nodes
from tests.benchmarks.load import Latencies, Result

TARGET_SECONDS = 1  # for the first suggestion, if everyone in the largest group has meetings


def format_milliseconds(seconds: float) -> str:
    """Format a time in milliseconds with three significant digits."""
    return f"{seconds * 1000:.3g}"


def _create_table(title: str, *columns: str) -> Table:
    """Return a table with text in the first column and numbers in the others."""
    table = Table(title=title, title_justify="left")
    for index, column in enumerate(columns):
        table.add_column(column, justify="right" if index else "left")
    return table


def endpoints_table(results: list[Result]) -> Table:
    """Show requests per second, and milliseconds per request."""
    table = _create_table("Endpoints", "endpoint", "req/s", "median ms", "p99 ms", "MGET ms")
    for result in results:
        figures = map(format_milliseconds, (result.latencies.median, result.latencies.p99, result.mget.median))
        table.add_row(result.name, f"{result.requests_per_second or 0:.0f}", *figures)
    return table


def groups_table(results: list[Result]) -> Table:
    """Show milliseconds per group, and microseconds per attendee."""
    table = _create_table("Groups", "query", "attendees", "median ms", "µs/attendee", "MGET µs/attendee")
    for result in results:
        per_attendee = (f"{latencies.median / result.size * 1e6:.3g}" for latencies in (result.latencies, result.mget))
        table.add_row(result.name, f"{result.size:,}", format_milliseconds(result.latencies.median), *per_attendee)
    return table


def busy_times_table(results: dict[str, tuple[Latencies, Latencies]], group_size: int) -> Table:
    """Show milliseconds for the first suggestion, without and with busy time."""
    busy = f"{meetings.MEETINGS_PER_USER} meetings in {meetings.DAYS} days"
    title = f"First free hour in 7 days for {group_size:,} attendees, without and with {busy} for each"
    table = _create_table(title, "quorum", "median ms", "with meetings", "target")
    for name, (before, after) in results.items():
        table.add_row(name, *map(format_milliseconds, (before.median, after.median)), f"< {TARGET_SECONDS * 1000:,}")
    return table


def events_table(results: dict[str, Latencies]) -> Table:
    """Show milliseconds per request about an event."""
    table = _create_table(f"Events with {events.PARTICIPANTS} participants", "request", "median ms", "p99 ms")
    for name, latencies in results.items():
        table.add_row(name, format_milliseconds(latencies.median), format_milliseconds(latencies.p99))
    return table


def topologies_table(results: dict[str, dict[str, Latencies]]) -> Table:
    """Show milliseconds per request, for each Redis topology."""
    table = _create_table("Redis topologies", "request", *(f"{name}, median ms" for name in results))
    for request in results[nodes.SINGLE_NODE]:
        table.add_row(request, *(format_milliseconds(latencies[request].median) for latencies in results.values()))
    return table


def scaling_table(results: list[Result]) -> Table:
    """Show milliseconds per request, by the number of stored users."""
    table = _create_table("Number of stored users", "request", "users", "median ms", "p99 ms", "MGET of 50, ms")
    for result in results:
        figures = map(format_milliseconds, (result.latencies.median, result.latencies.p99, result.mget.median))
        table.add_row(result.name, f"{result.size:,}", *figures)
    return table
