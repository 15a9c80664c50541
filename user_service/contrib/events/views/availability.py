"""The endpoint from which availability-service reads the availability of an event's participants."""

from drf_spectacular.utils import extend_schema
from rest_framework.request import Request
from rest_framework.response import Response

from common.api.schema import INTERNAL_TAG
from user_service.contrib.events.serializers.availability import (
    EventAvailabilityQuerySerializer,
    EventAvailabilitySerializer,
)
from user_service.contrib.events.services.queries import query_availability
from user_service.contrib.events.views.base import EventBaseView


class EventAvailabilityView(EventBaseView):
    """Query the availability of an event's participants."""

    name = "Event Query"
    serializer_class = EventAvailabilityQuerySerializer

    @extend_schema(operation_id="query_event", tags=[INTERNAL_TAG], responses=EventAvailabilitySerializer)
    def post(self, request: Request) -> Response:
        """Read the availability of an event's participants in a compact form.

        availability-service uses this endpoint. It changes nothing.
        """
        values = EventAvailabilityQuerySerializer.parse(request.data)
        availability = query_availability(EventAvailabilityQuerySerializer.shared().create(values))
        return Response(EventAvailabilitySerializer.serialize(availability))
