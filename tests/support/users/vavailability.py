"""Build iCalendar files with VAVAILABILITY components."""

from datetime import UTC, datetime
from typing import Any

from hypothesis import strategies as st

from user_service.models import User

AVAILABILITY_PATH = "/users/ann@example.org/availability"
ICS = "text/calendar"


def join_lines(*lines: str) -> str:
    return "".join(f"{line}\r\n" for line in lines)


def vavailability_calendar(*lines: str) -> str:
    return join_lines("BEGIN:VCALENDAR", "BEGIN:VAVAILABILITY", *lines, "END:VAVAILABILITY", "END:VCALENDAR")


def available_calendar(*lines: str) -> str:
    """Return a calendar with one AVAILABLE that has these lines and the required ones."""
    present = {line.partition(":")[0].partition(";")[0] for line in lines}
    present |= {"DTEND"} if "DURATION" in present else set()
    defaults = {
        "DTSTART": "DTSTART;TZID=Europe/Berlin:20240101T090000",
        "DTEND": "DTEND;TZID=Europe/Berlin:20240101T120000",
        "RRULE": "RRULE:FREQ=WEEKLY",
    }
    return vavailability_calendar(
        "BEGIN:AVAILABLE", *lines, *(line for name, line in defaults.items() if name not in present), "END:AVAILABLE"
    )


def build_user(free: int, timezone: str, **extra: Any) -> User:
    timestamp = datetime(2026, 11, 23, tzinfo=UTC)
    return User(
        email="ann@example.org",
        name="Ann",
        timezone=timezone,
        week=free,
        created_at=timestamp,
        updated_at=timestamp,
        **extra,
    )


@st.composite
def damaged_calendars(draw: st.DrawFn, calendar: str) -> bytes:
    """Draw a calendar in which one to three lines have been damaged."""
    lines = calendar.splitlines()
    for _ in range(draw(st.integers(1, 3))):
        index = draw(st.integers(0, len(lines) - 1))
        cut = draw(st.integers(0, len(lines[index])))
        inserted = draw(st.one_of(st.sampled_from(lines), st.text(max_size=8), st.sampled_from(':;="\\,\n0129')))
        lines[index] = lines[index][:cut] + inserted + lines[index][cut + draw(st.integers(0, 4)) :]
    return "\n".join(lines).encode(errors="surrogatepass")
