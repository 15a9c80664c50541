"""How an API series remembers the bookings that have taken some of its dates."""

from datetime import date, datetime
from typing import NamedTuple

from user_service.contrib.meetings.identifiers import derive_booking_event_id


class SeriesLink(NamedTuple):
    """A link to the replacement of one date, or to an earlier part of the series. Stored as a JSON array.

    Attributes:
        created_at: That of the linked booking, whose id can be canceled and booked again.
        day: The replaced date, or the last date of the earlier part. See `Event.get_linked_date`.
        repeat: How the series repeated then. None for the part of a canceled series, until its id is booked again.
        is_canceled: The booking was canceled, or still has to be after a request has died.
    """

    booking_id: str
    created_at: datetime
    day: date
    repeat: str | None
    is_earlier_part: bool = False
    is_canceled: bool = False

    @property
    def event_id(self) -> str:
        return derive_booking_event_id(self.booking_id)
