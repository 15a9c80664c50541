"""URLs of events."""

from django.urls import path

from user_service.contrib.events.services.availability import EventQueryView
from user_service.contrib.events.services.schedule import SlotView
from user_service.contrib.events.views import events
from user_service.contrib.events.views.participants import KeyView, PersonView

urlpatterns = [
    path("events", events.EventsView.as_view(), name="events"),
    path("events/changes", events.ChangesView.as_view(), name="events-changes"),
    path("events/query", EventQueryView.as_view(), name="events-query"),
    path("events/<event:event_id>", events.EventView.as_view(), name="event"),
    path("events/<event:event_id>/slot", SlotView.as_view(), name="event-slot"),
    path("events/<event:event_id>/people/<path:name>/key", KeyView.as_view(), name="event-key"),
    path("events/<event:event_id>/people/<path:name>", PersonView.as_view(), name="event-person"),
    path("events/<path:rest>", events.not_found, name="not-found"),
]
