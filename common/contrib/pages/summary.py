"""The card that names a meeting and its time on each step of a change: `common/meeting_summary.html`."""

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date


@dataclass(frozen=True, slots=True, kw_only=True)
class MeetingSummary:
    """The content of the card. It omits what is empty.

    Attributes:
        day: The date on the card's calendar sheet.
        time: The formatted time. For a series, it ends with how that repeats.
        next_slot: The part of `time` that is the next meeting. What follows it is a line of its own.
        other_times: Lines about meetings that `time` does not cover.
        timezone: The time zone of `time`. A whole day has none.
        current_time: If `time` is only proposed, the time that it would replace.
        place: Text, or safe HTML with links.
    """

    title: str = ""
    day: date | None = None
    time: str = ""
    next_slot: str = ""
    other_times: Sequence[str] = ()
    timezone: str = ""
    current_time: str = ""
    place: str = ""
    organizer: str = ""
