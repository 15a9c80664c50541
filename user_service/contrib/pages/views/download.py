"""Download the meeting of an event as a calendar file."""

from typing import Any

from django.http import HttpRequest, HttpResponse
from django.utils.http import content_disposition_header
from django.utils.translation import gettext

from common.exceptions import Conflict
from common.ical import files as ical
from user_service.contrib.meetings import store as event_store
from user_service.contrib.meetings.ical import build_event_calendar
from user_service.contrib.meetings.links import build_event_url
from user_service.contrib.pages.authentication import get_visitor_credentials
from user_service.contrib.pages.forms.schedule import parse_series_date
from user_service.contrib.pages.views.base import EventPageView


class CalendarDownloadView(EventPageView):
    """The meeting as an iCalendar file. A series omits the dates that the visitor does not attend.

    With `?date=`, the file has only that moved date, so that it does not replace the visitor's own copy of the series.
    """

    def get(self, request: HttpRequest, event_id: str, **kwargs: Any) -> HttpResponse:
        aggregate = event_store.get(event_id)
        if visitor := get_visitor_credentials(request, aggregate).get_visitor(aggregate):
            attended = aggregate.event_for_participant(visitor)
            is_absent = visitor not in aggregate.participants.values() or attended.slot is None
            if aggregate.event.slot and is_absent:
                raise Conflict(gettext("You’re not attending, so there is nothing to add to your calendar."))
            aggregate = aggregate.with_event(attended)
        event = aggregate.event
        if "date" in request.GET:
            day = parse_series_date(request.GET["date"])
            if day not in event.moved_dates:
                raise Conflict(
                    gettext("There is no upcoming meeting on this date. It may have been moved or canceled.")
                )
            aggregate = aggregate.with_event(event.without_dates(event.meetings_by_date.keys() - {day}))
        if event.slot is None:
            raise Conflict(gettext("No time is scheduled at the moment. Go back, and reload the page."))
        filename = f"{event.title.replace('/', '-')}.{ical.FORMAT}"
        return HttpResponse(
            build_event_calendar(aggregate, build_event_url(event, request)).to_ical(),
            content_type=f"{ical.MEDIA_TYPE}; charset=utf-8",
            headers={"Content-Disposition": str(content_disposition_header(as_attachment=True, filename=filename))},
        )
