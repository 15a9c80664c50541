"""The title and the place of a poll or a booking."""

from common.api.fields import TextField
from common.api.serializers import ServiceSerializer

TITLE_MAX_LENGTH = 200
PLACE_MAX_LENGTH = 2000  # the link to a video call can have several hundred characters


class MeetingDetailsSerializer(ServiceSerializer):
    """The fields that events and bookings share."""

    title = TextField(min_length=1, max_length=TITLE_MAX_LENGTH)
    place = TextField(
        default=None, allow_null=True, max_length=PLACE_MAX_LENGTH, help_text="An address, a room, or a link."
    )
