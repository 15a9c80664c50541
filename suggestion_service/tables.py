"""Suggestions as the table of the browsable API."""

from collections.abc import Mapping, Sequence
from datetime import date, datetime
from functools import cached_property, reduce
from operator import or_
from typing import Any
from urllib.parse import quote, urlencode

from common.api.cells import Cell, Link, Period, Row
from common.api.drafts import DRAFT_PARAM, Draft
from common.domain.group import Segment
from common.domain.timezones import format_rfc3339, from_epoch_minutes
from common.ical import files as ical
from common.scheduling.views import QueryView
from common.web.links import get_page_url
from suggestion_service.models import Suggestions


class SuggestionTable:
    """The rows of a result. Each is one meeting: of a range or a series, the first."""

    def __init__(self, view: QueryView, suggestions: Suggestions) -> None:
        self._suggestions = suggestions
        self._window = suggestions.common_time.query.window
        self._bookings_url = get_page_url(view.request, "bookings") if view.fits_in_url else ""
        # Encoding 50 attendees for each row would take longer than the query.
        self._calendar_url = self._build_shared_calendar_url(view) if view.fits_in_url else ""
        self._new_booking_urls: dict[int, str] = {}  # by the set of attendees

    def build_rows(self, items: Sequence[Mapping[str, Any]]) -> list[Row]:
        """Return a row for each of the serialized suggestions."""
        return [self._build_row(item, index) for index, item in enumerate(items)]

    @cached_property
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

    def _build_row(self, item: Mapping[str, Any], index: int) -> Row:
        meeting = self.meetings[index]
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
        calendar_link = Link("ics", self.build_calendar_url(meeting)) if self._calendar_url else None
        row["Actions"] = [link for link in (self._build_booking_link(item, index), calendar_link) if link]
        return row

    def _build_booking_link(self, item: Mapping[str, Any], index: int) -> Link | None:
        """Return the link to the form of a booking. The participants of a poll have no emails to book."""
        suggestions, query = self._suggestions, self._suggestions.common_time.query
        if not self._bookings_url or query.event_id or (query.booking_id and suggestions.series):
            return None
        slot = self._encode_slot(self.meetings[index])
        if query.booking_id:
            url = f"{self._bookings_url}/{quote(query.booking_id, safe='@')}"
            return Link("Move here", f"{url}?{DRAFT_PARAM}={Draft.MOVE}&{slot}")
        if not suggestions.series:
            return Link("Book", f"{self._get_new_booking_url(self.meetings[index].present)}&{slot}")
        ever_present = reduce(or_, (meeting.present for meeting in suggestions.series[index].meetings))
        series = {"repeat": suggestions.criteria.repeat, "until": item["until"], "skipped": item["skipped"]}
        return Link("Book", f"{self._get_new_booking_url(ever_present)}&{slot}&{urlencode(series, doseq=True)}")

    def _get_new_booking_url(self, attendees: int) -> str:
        if attendees not in self._new_booking_urls:
            common_time = self._suggestions.common_time
            params = {
                DRAFT_PARAM: Draft.NEW,
                "attendees": common_time.attendee_index.to_emails(attendees),
                "timezone": self._window.tz.key,
                "buffer": common_time.query.buffer or (),
            }
            self._new_booking_urls[attendees] = f"{self._bookings_url}?{urlencode(params, doseq=True, safe='/@')}"
        return self._new_booking_urls[attendees]

    def _encode_slot(self, meeting: Segment) -> str:
        return f"start={self._encode_time(meeting.start)}&end={self._encode_time(meeting.end)}"

    def _encode_time(self, minute: int) -> str:
        return format_rfc3339(minute, self._window.tz).replace("+", "%2B")
