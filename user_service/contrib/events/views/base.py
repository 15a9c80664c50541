"""The base views of the event endpoints, and their 404 handler."""

from typing import Any

from django.http import HttpRequest
from django.http.response import HttpResponseBase
from django.utils import timezone
from django.views.decorators.csrf import csrf_exempt
from rest_framework.permissions import AllowAny
from rest_framework.request import Request
from rest_framework.response import Response

from common.api.fields import EVENT_REFERENCE_PATTERN, to_event_id
from common.api.schema import path_parameter
from common.api.views import ServiceView
from common.views import NotFoundView
from user_service.contrib.events.authentication import EventAuthentication, get_credentials
from user_service.contrib.events.serializers.events import EventSerializer
from user_service.contrib.meetings import store
from user_service.contrib.meetings.models import EventAggregate

EVENT_ID_PARAMETER = path_parameter(
    "event_id",
    EVENT_REFERENCE_PATTERN,
    "The last part of the event's link. With the reference of a moved date, scheduling the event, deleting it and "
    "removing a participant act on that date alone, and everything else on its series.",
)


class EventBaseView(ServiceView):
    """An endpoint of events. Anyone with the link can read an event; the services check keys for changes.

    Attributes:
        moved_date_reference: Set if the path names a moved date. The handlers then get the `event_id` of its series.
    """

    authentication_classes = [EventAuthentication]
    permission_classes = [AllowAny]
    moved_date_reference = ""

    def dispatch(self, request: HttpRequest, *args: Any, **kwargs: Any) -> HttpResponseBase:
        reference = kwargs.get("event_id", "")
        if (event_id := to_event_id(reference)) != reference:
            self.moved_date_reference, kwargs["event_id"] = reference, event_id
        return super().dispatch(request, *args, **kwargs)

    def render_event(self, aggregate: EventAggregate) -> Response:
        data = EventSerializer.serialize(aggregate, request=self.request)
        return Response(data, headers={"ETag": aggregate.etag(timezone.now())})


class OrganizerView(EventBaseView):
    """An endpoint at which only the organizer can make changes."""

    missing_credential = "KEY"

    def check_can_submit(self, request: Request, *args: Any, **kwargs: Any) -> None:
        get_credentials(request).check_organizer(store.get(kwargs["event_id"]).event)


@csrf_exempt
def not_found(request: HttpRequest, **kwargs: Any) -> HttpResponseBase:
    """Return a 404 for an unknown path below /events, instead of a 401 for the event key that was sent with it.

    This is a function, because the browsable API would show a view class in the breadcrumbs of other endpoints.
    """
    view = NotFoundView.as_view(authentication_classes=[EventAuthentication], permission_classes=[AllowAny])
    return view(request)
