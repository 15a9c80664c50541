"""Suggestions as the table of the browsable API."""

from collections.abc import Mapping, Sequence
from datetime import date, datetime
from typing import Any

from common.api.cells import Cell, Link, Period, Row
from common.domain.group import Segment
from common.domain.timezones import format_rfc3339, from_epoch_minutes
from common.ical import files as ical
from common.scheduling.views import QueryView
from suggestion_service.models import Suggestions


class SuggestionTable:
    """The rows of a result. Each is one meeting: of a range or a series, the first."""

    def __init__(self, view: QueryView, suggestions: Suggestions) -> None:
        self._suggestions = suggestions
        self._window = suggestions.common_time.query.window
        # Encoding 50 attendees for each row would take longer than the query.
        self._calendar_url = self._build_shared_calendar_url(view) if view.fits_in_url else ""

    def build_rows(self, items: Sequence[Mapping[str, Any]]) -> list[Row]:
        """Return a row for each of the serialized suggestions."""
        return [self._build_row(item, meeting) for item, meeting in zip(items, self.meetings, strict=True)]

    @property
    def meetings(self) -> Sequence[Segment]:
        suggestions, criteria = self._suggestions, self._suggestions.criteria
        if suggestions.series:
            return [series.meetings[0] for series in suggestions.series]
        if criteria.as_ranges and not criteria.is_all_day:
            return [meeting._replace(end=meeting.start + criteria.duration) for meeting in suggestions.meetings]
        return suggestions.meetings

    def build_calendar_url(self, meeting: Segment) -> str:
        """Repeat the query so that only this meeting matches. If it has begun or is taken, `index` makes that a 404."""
        if self._suggestions.series:
            return f"{self._calendar_url}&first_meeting={self._encode_time(meeting.start)}"
        return f"{self._calendar_url}&{self._encode_slot(meeting)}"

    def _build_shared_calendar_url(self, view: QueryView) -> str:
        window = self._window.to_params() if self._suggestions.series else {"timezone": self._window.tz.key}
        return view.build_query_url(omit=("start", "end", "first_meeting"), **window, index=0, format=ical.FORMAT)

    def _build_row(self, item: Mapping[str, Any], meeting: Segment) -> Row:
        row: dict[str, Cell] = {"Time": Period(from_epoch_minutes(meeting.start), from_epoch_minutes(meeting.end))}
        if self._suggestions.criteria.as_ranges:
            row["Free until"] = datetime.fromisoformat(item["end"])
        if self._suggestions.series:
            row["Last date"] = date.fromisoformat(item["until"])
            row["Skipped"] = [date.fromisoformat(day) for day in item["skipped"]]
            row["Not free"] = [
                f"{email}: {len(days)} of {item['meetings_count']} dates"
                for email, days in item.get("absences", {}).items()
            ]
        else:
            row["Not free"] = item.get("missing")
        row["Actions"] = self._build_links(meeting)
        return row

    def _build_links(self, meeting: Segment) -> list[Link]:
        return [Link("ics", self.build_calendar_url(meeting))] if self._calendar_url else []

    def _encode_slot(self, meeting: Segment) -> str:
        return f"start={self._encode_time(meeting.start)}&end={self._encode_time(meeting.end)}"

    def _encode_time(self, minute: int) -> str:
        return format_rfc3339(minute, self._window.tz).replace("+", "%2B")
