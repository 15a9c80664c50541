"""Helpers for the commands that list and show stored objects, including the commands of optional apps."""

import heapq
import shlex
from argparse import ArgumentParser, ArgumentTypeError
from collections.abc import Callable, Iterable, Sequence
from datetime import date
from typing import Any, NamedTuple
from zoneinfo import ZoneInfo

from rest_framework.exceptions import ValidationError

from common.domain.intervals import Interval
from common.domain.timezones import format_rfc3339, to_local
from common.management.options import add_serializer_arguments
from user_service.fields import DateField
from user_service.pagination import PageQuerySerializer

EMPTY_CELL = "-"


class Section(NamedTuple):
    """A table that an optional app adds to `show_user`. With --json, `records` are printed under the key `name`."""

    name: str
    records: list[dict[str, Any]]
    columns: Sequence[str]
    rows: list[list[str]]


def add_list_arguments(parser: ArgumentParser, *, search_help: str) -> None:
    """Add the options --limit and --cursor of `PageQuerySerializer`, and --search."""
    add_serializer_arguments(parser, PageQuerySerializer)
    parser.add_argument("--search", default="", metavar="TEXT", help=search_help)


def add_from_argument(parser: ArgumentParser) -> None:
    """Add the option --from. Its value is `options["from_date"]`, a date or None."""
    parser.add_argument(
        "--from",
        dest="from_date",
        type=_parse_date,
        metavar="DATE",
        help="The first date, such as 2030-01-08, in the user's time zone. Default: today.",
    )


def _parse_date(text: str) -> date:
    try:
        day: date = DateField().run_validation(text)
    except ValidationError as exc:
        raise ArgumentTypeError(" ".join(map(str, exc.detail))) from None
    return day


def serialize_interval(interval: Interval, tz: ZoneInfo) -> dict[str, str]:
    start, end = interval
    return {"start": format_rfc3339(start, tz), "end": format_rfc3339(end, tz)}


def format_interval(interval: Interval, tz: ZoneInfo) -> str:
    """Format an interval for a table, such as `Tue 2030-01-08 10:00-11:00`."""
    start, end = (to_local(minute, tz) for minute in interval)
    end_text = f"-{end:%H:%M}" if start.date() == end.date() else f" to {end:%a %Y-%m-%d %H:%M}"
    return f"{start:%a %Y-%m-%d %H:%M}{end_text}"


def format_next_page(cursor: str, search: str, flags: Sequence[str] = ()) -> str:
    """Return the hint with the options that print the next page."""
    search_option = ["--search", search] if search else []
    return f"There are more: {shlex.join([*flags, *search_option, '--cursor', cursor])}"


def select_first[Item](items: Iterable[Item], count: int, key: Callable[[Item], str]) -> list[Item]:
    """Return the `count` items with the smallest keys, in order. Memory does not grow with the number of items.

    Items with the same key count as one, because a scan of Redis can return a key twice.
    """
    selected: dict[str, Item] = {}
    for item in items:
        selected[key(item)] = item
        if len(selected) > 2 * count:
            selected = {item_key: selected[item_key] for item_key in heapq.nsmallest(count, selected)}
    return [selected[item_key] for item_key in heapq.nsmallest(count, selected)]
