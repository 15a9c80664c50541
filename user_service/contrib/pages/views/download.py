"""Download the meeting of an event as a calendar file."""

from typing import Any

from django.http import HttpRequest, HttpResponse
from django.utils.http import content_disposition_header
from django.utils.translation import gettext

from common import ical
from common.api.exceptions import Conflict
from user_service.contrib.events import store as event_store
from user_service.contrib.events.ical import build_event_calendar
from user_service.contrib.events.links import build_event_url
from user_service.contrib.pages.authentication import get_credentials
from user_service.contrib.pages.views.base import EventPageView


class CalendarDownloadView(EventPageView):
    """The meeting as an iCalendar file. A series omits the dates that the visitor has declined."""

    def get(self, request: HttpRequest, event_id: str, **kwargs: Any) -> HttpResponse:
        aggregate = event_store.get(event_id)
        if participant := get_credentials(request).get_own_participant(aggregate):
            aggregate = aggregate.with_event(aggregate.event.without_dates(participant.absences))
        event = aggregate.event
        if event.slot is None:
            raise Conflict(gettext("No time is scheduled at the moment. Go back, and reload the page."))
        filename = f"{event.title.replace('/', '-')}.{ical.FORMAT}"
        return HttpResponse(
            build_event_calendar(aggregate, build_event_url(event, request)).to_ical(),
            content_type=f"{ical.MEDIA_TYPE}; charset=utf-8",
            headers={"Content-Disposition": str(content_disposition_header(as_attachment=True, filename=filename))},
        )
