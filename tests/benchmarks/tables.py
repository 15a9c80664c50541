"""Format the results of `make bench` as tables."""

from rich.table import Table

from tests.benchmarks import events, meetings, nodes
from tests.benchmarks.load import Row, Times

AIM_SECONDS = 1  # for the first suggestion, if everyone in the largest group has meetings


def milliseconds(seconds: float) -> str:
    """Format a time in milliseconds with three significant digits."""
    return f"{seconds * 1000:.3g}"


def table(title: str, *columns: str) -> Table:
    """Return a table with text in the first column and numbers in the others."""
    result = Table(title=title, title_justify="left")
    for index, column in enumerate(columns):
        result.add_column(column, justify="right" if index else "left")
    return result


def endpoints_table(rows: list[Row]) -> Table:
    """Show requests per second, and milliseconds per request."""
    result = table("Each call", "call", "req/s", "median ms", "99 % ms", "MGET ms")
    for row in rows:
        figures = map(milliseconds, (row.times.median, row.times.p99, row.mget.median))
        result.add_row(row.name, f"{row.per_second or 0:.0f}", *figures)
    return result


def groups_table(rows: list[Row]) -> Table:
    """Show milliseconds per group, and microseconds per attendee."""
    result = table("Groups", "query", "attendees", "median ms", "µs each", "MGET µs each")
    for row in rows:
        each = (f"{times.median / row.size * 1e6:.3g}" for times in (row.times, row.mget))
        result.add_row(row.name, f"{row.size:,}", milliseconds(row.times.median), *each)
    return result


def calendars_table(rows: dict[str, tuple[Times, Times]], group_size: int) -> Table:
    """Show milliseconds for the first suggestion, without and with busy time."""
    busy = f"{meetings.MEETINGS} meetings in {meetings.DAYS} days"
    title = f"First hour in 7 days for {group_size:,} attendees, without and with {busy} for each"
    result = table(title, "required", "median ms", "with meetings", "aim")
    for name, (before, after) in rows.items():
        result.add_row(name, *map(milliseconds, (before.median, after.median)), f"< {AIM_SECONDS * 1000:,}")
    return result


def events_table(rows: dict[str, Times]) -> Table:
    """Show milliseconds for calls about events."""
    result = table(f"Events with {events.PARTICIPANTS} participants", "call", "median ms", "99 % ms")
    for name, times in rows.items():
        result.add_row(name, milliseconds(times.median), milliseconds(times.p99))
    return result


def nodes_table(engines: dict[str, dict[str, Times]]) -> Table:
    """Show milliseconds per call, on each kind of Redis."""
    result = table("Kinds of Redis", "call", *(f"{name}, median ms" for name in engines))
    for call in engines[nodes.ONE]:
        result.add_row(call, *(milliseconds(times[call].median) for times in engines.values()))
    return result


def look_ups_table(rows: list[Row]) -> Table:
    """Show milliseconds per call, by the number of users."""
    result = table("Populations", "call", "users", "median ms", "99 % ms", "MGET of 50, ms")
    for row in rows:
        figures = map(milliseconds, (row.times.median, row.times.p99, row.mget.median))
        result.add_row(row.name, f"{row.size:,}", *figures)
    return result
