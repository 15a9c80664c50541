"""The endpoint that schedules and reopens an event."""

from collections.abc import Mapping
from typing import Any

from django.utils import timezone
from drf_spectacular.utils import OpenApiExample, extend_schema
from rest_framework.request import Request
from rest_framework.response import Response

from common.api.schema import with_etag
from user_service.contrib.events.authentication import get_credentials
from user_service.contrib.events.serializers import examples
from user_service.contrib.events.serializers.events import EventSerializer
from user_service.contrib.events.services.scheduling import schedule_event
from user_service.contrib.events.views.base import EVENT_ID_PARAMETER, OrganizerView
from user_service.contrib.meetings import store
from user_service.contrib.meetings.formatting import format_api_slot
from user_service.contrib.meetings.models.poll_needs import Needs
from user_service.contrib.meetings.serializers.slots import ScheduleSerializer, SeriesSerializer, to_series, to_slot
from user_service.contrib.meetings.services.moved_dates import get_moved_date, reschedule_moved_date


@with_etag(EVENT_ID_PARAMETER)
class ScheduleView(OrganizerView):
    """Set or remove the scheduled time of an event."""

    name = "Slot"
    serializer_class = ScheduleSerializer

    def get_example(self) -> Mapping[str, Any]:
        return examples.build_slot(store.get(self.kwargs["event_id"]).event.as_poll, timezone.now())

    def get_stored_etag(self, request: Request, *args: Any, **kwargs: Any) -> str | None:
        return store.get(kwargs["event_id"]).etag(timezone.now())

    def get_stored_values(self, request: Request, *args: Any, **kwargs: Any) -> Mapping[str, Any] | None:
        """Show a series from its first date. The API shows the next one, and a change from there drops past dates."""
        event = store.get(kwargs["event_id"]).event
        if self.moved_date_reference:
            return format_api_slot(get_moved_date(event, self.moved_date_reference).slot, event.tz)
        if event.slot is None:
            return None
        series = SeriesSerializer.serialize(event.series) if event.series else {}
        return {**format_api_slot(event.slot, event.tz), **series}

    @extend_schema(
        operation_id="agree_on_slot",
        responses=EventSerializer,
        examples=[
            OpenApiExample("Noon", examples.SLOT, request_only=True),
            OpenApiExample("Agreed", examples.EVENT | {"state": "agreed", "slot": examples.SLOT}, response_only=True),
        ],
    )
    def put(self, request: Request, event_id: str) -> Response:
        """Schedule an event.

        Needs the organizer's key. The event then accepts no more answers, and participants who are users are busy at
        this time in all other events and queries. `repeat` schedules a series. The response is a 409 if a user whom the
        poll needs is not free, or a participant whom `if_free` covers. Their names are in `people`.

        A meeting that was booked in the browser ignores `if_free` and `buffer`, and so do its moved dates. All its
        attendees are checked for the time that it gains, with the buffer that it was booked with.
        """
        attrs = ScheduleSerializer.parse(request.data, get_event=lambda: store.get(event_id).event)
        slot, series, credentials = to_slot(attrs), to_series(attrs), get_credentials(request)
        if self.moved_date_reference:
            aggregate = reschedule_moved_date(self.moved_date_reference, slot, series, credentials)
        else:
            if_free = attrs.get("if_free")
            needs = None if if_free is False else Needs(if_free, attrs["buffer"])
            aggregate = schedule_event(event_id, slot, credentials, series, needs)
        return self.render_event(aggregate)

    @extend_schema(operation_id="drop_slot", responses={200: EventSerializer})
    def delete(self, request: Request, event_id: str) -> Response:
        """Remove the scheduled time.

        Needs the organizer's key. The event accepts answers again.

        For a meeting that was booked in the browser, or one of its moved dates, the response is a 409. Cancel it with
        `DELETE /events/{event_id}` instead.
        """
        return self.render_event(schedule_event(event_id, None, get_credentials(request)))
