"""The template context of the overrides page."""

from dataclasses import dataclass
from datetime import date
from itertools import groupby

from django.utils.translation import gettext

from common.web.formatting import format_day
from user_service.contrib.events.formatting import format_day_hours
from user_service.contrib.pages.forms.overrides import AVAILABILITY_CHOICES, AWAY
from user_service.models import Overrides, group_consecutive_dates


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
                    date_labels=[f"{format_day(day)} {day.year}" for day in sorted({first, last})],
                    availability_label=label,
                )
            )
    return ranges
