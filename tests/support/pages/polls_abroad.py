"""Polls that a guest opens in another time zone, and a simple model of the hours that the guest should see."""

from dataclasses import dataclass
from datetime import UTC, date, datetime, time, timedelta
from typing import Any
from zoneinfo import ZoneInfo

from hypothesis import strategies as st

from user_service.contrib.pages.grid import find_typical_week

QUARTER = timedelta(minutes=15)
BERLIN, LOS_ANGELES = "Europe/Berlin", "America/Los_Angeles"
TUESDAY_TO_THURSDAY = (date(2030, 1, 8), date(2030, 1, 9), date(2030, 1, 10))
_ZONES = [
    BERLIN,
    LOS_ANGELES,
    "America/New_York",
    "America/Santiago",  # changes to DST at midnight
    "America/St_Johns",
    "Asia/Kathmandu",
    "Asia/Kolkata",
    "Australia/Lord_Howe",  # by half an hour
    "Pacific/Auckland",
    "Pacific/Kiritimati",
    "Pacific/Pago_Pago",
]
# The DST changes of these zones, and the end of a year.
_SPECIAL_DATES = [
    date.fromisoformat(f"2030-{day}")
    for day in ("03-10", "03-31", "04-07", "09-08", "09-29", "10-06", "10-27", "11-03", "12-31")
]


@dataclass(frozen=True)
class PollAbroad:
    """A poll and the time zone of its guest. With `is_weekly`, the poll is on the weekdays of `dates`."""

    guest_zone: str
    zone: str = BERLIN
    dates: tuple[date, ...] = TUESDAY_TO_THURSDAY
    start: time = time(8)
    end: time = time(20)
    is_weekly: bool = False

    @property
    def fields(self) -> dict[str, Any]:
        """The fields with which the API creates the poll."""
        return {
            "timezone": self.zone,
            "dates": None if self.is_weekly else [str(day) for day in self.dates],
            "weekdays": [f"{day:%A}".lower() for day in self.dates] if self.is_weekly else None,
            "start": f"{self.start:%H:%M}",
            "end": f"{self.end:%H:%M}".replace("00:00", "24:00"),
        }

    def list_quarters(self) -> list[datetime]:
        """Return the start of each quarter of the poll, in the guest's time zone."""
        tz, guest_tz = ZoneInfo(self.zone), ZoneInfo(self.guest_zone)
        monday = find_typical_week({tz, guest_tz}, datetime.now(tz).date())
        dates = [monday + timedelta(days=day.weekday()) for day in self.dates] if self.is_weekly else self.dates
        quarters = []
        for day in dates:
            start = datetime.combine(day, self.start)
            end = datetime.combine(day + timedelta(days=self.end <= self.start), self.end)
            for number in range(-96, 2 * 96):
                instant = start.replace(tzinfo=UTC) + number * QUARTER
                if start <= instant.astimezone(tz).replace(tzinfo=None) < end:
                    quarters.append(instant.astimezone(guest_tz))
        return quarters

    def format_heading(self, day: date) -> str:
        """Return the heading of a day's column in British English."""
        return f"{day:%a}" if self.is_weekly else f"{day:%a %-d %b}"


@st.composite
def polls_abroad(draw: st.DrawFn) -> PollAbroad:
    """Draw a poll of 3 to 23 hours on up to four days."""
    special_date = draw(st.sampled_from(_SPECIAL_DATES))
    offsets = draw(st.sets(st.integers(-2, 1), min_size=1))
    start = datetime.combine(special_date, time()) + draw(st.integers(0, 95)) * QUARTER
    end = start + draw(st.integers(12, 92)) * QUARTER
    return PollAbroad(
        guest_zone=draw(st.sampled_from(_ZONES)),
        zone=draw(st.sampled_from(_ZONES)),
        dates=tuple(special_date + timedelta(days=offset) for offset in sorted(offsets)),
        start=start.time(),
        end=end.time(),
        is_weekly=draw(st.booleans()),
    )
