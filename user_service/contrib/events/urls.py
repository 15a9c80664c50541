"""URLs of events."""

from django.urls import path

from user_service.contrib.events.views.availability import EventAvailabilityView
from user_service.contrib.events.views.base import not_found
from user_service.contrib.events.views.events import EventChangesView, EventCreateView, EventDetailView
from user_service.contrib.events.views.participants import ParticipantKeyView, ParticipantView
from user_service.contrib.events.views.schedule import ScheduleView

urlpatterns = [
    path("events", EventCreateView.as_view(), name="events"),
    path("events/changes", EventChangesView.as_view(), name="events-changes"),
    path("events/query", EventAvailabilityView.as_view(), name="events-query"),
    path("events/<event:event_id>", EventDetailView.as_view(), name="event"),
    path("events/<event:event_id>/slot", ScheduleView.as_view(), name="event-slot"),
    path("events/<event:event_id>/people/<path:name>/key", ParticipantKeyView.as_view(), name="event-key"),
    path("events/<event:event_id>/people/<path:name>", ParticipantView.as_view(), name="event-person"),
    path("events/<path:rest>", not_found, name="not-found"),
]
