"""The template context of the overrides page."""

from collections.abc import Collection
from dataclasses import dataclass
from datetime import date
from itertools import groupby

from django.utils.translation import gettext

from common.domain import timezones
from common.domain.timezones import to_local
from common.web.formatting import format_day, format_slot
from user_service.contrib.meetings.formatting import format_day_hours, format_truncated_list
from user_service.contrib.meetings.services.agenda import get_meetings_during_overrides
from user_service.contrib.pages.context.start import EventRow, get_page_path
from user_service.contrib.pages.overrides.forms import AVAILABILITY_CHOICES, AWAY
from user_service.models import Overrides, User, group_consecutive_dates


@dataclass(frozen=True, slots=True, kw_only=True)
class OverrideRange:
    """Consecutive dates with the same availability. `date_labels` has one entry for a single date, else two."""

    first: date
    last: date
    day_count: int
    date_labels: list[str]
    availability_label: str


def build_override_ranges(overrides: Overrides) -> list[OverrideRange]:
    """Group the overrides into as few ranges as possible, in chronological order."""
    ranges = []
    for consecutive_dates in group_consecutive_dates(overrides):
        for quarters, group in groupby(consecutive_dates, key=lambda day: overrides[day]):
            days = list(group)
            first, last = days[0], days[-1]
            if quarters:
                label = gettext("Free %(times)s") % {"times": format_day_hours(quarters)}
            else:
                label = str(AVAILABILITY_CHOICES[AWAY])
            ranges.append(
                OverrideRange(
                    first=first,
                    last=last,
                    day_count=len(days),
                    date_labels=_format_range(first, last),
                    availability_label=label,
                )
            )
    return ranges


def build_missed_meeting_rows(user: User, opened_ids: Collection[str], *, is_own: bool) -> list[EventRow]:
    """Return a row for each meeting during the user's overrides.

    A link is a credential. As on the start page, only the logged-in user gets it, or a browser that has opened it.
    """
    tz = timezones.get_timezone(user.timezone)
    rows = []
    for aggregate, event, slots in get_meetings_during_overrides(user):
        if len(slots) == 1:
            when = format_slot(slots[0], tz)
        else:
            when = format_truncated_list([format_day(to_local(start, tz)) for start, _ in slots])
        path = get_page_path(aggregate.event) if is_own or aggregate.event.id in opened_ids else ""
        rows.append(EventRow(title=event.title, when=when, path=path))
    return rows


def _format_range(first: date, last: date) -> list[str]:
    """Return the first and the last date, or the only one. A year that they share follows the last."""
    last_label = f"{format_day(last)} {last.year}"
    if first == last:
        return [last_label]
    return [format_day(first) if first.year == last.year else f"{format_day(first)} {first.year}", last_label]
