"""Pagination of bookings and meetings."""

from collections.abc import Sequence

from django.http import QueryDict
from rest_framework.response import Response

from common.domain.timezones import format_rfc3339
from common.domain.window import Window
from user_service.contrib.bookings.models import ListedBooking, ListedMeeting
from user_service.contrib.bookings.serializers import BookingPageSerializer, MeetingPageSerializer
from user_service.contrib.meetings.services.agenda import PositionedMeeting
from user_service.pagination import KeysetPagination


class WindowPagination[T](KeysetPagination[T]):
    """Items that are ordered by their first meeting in a window."""

    def __init__(self, window: Window, limit: int, cursor: str) -> None:
        super().__init__(limit, cursor)
        self.window = window

    def get_link_params(self) -> QueryDict:
        """Repeat the query with an explicit start: the default is now, which would move the window between pages."""
        params = super().get_link_params()
        params["start"] = format_rfc3339(self.window.start, self.window.tz)
        return params


class BookingPagination(WindowPagination[ListedBooking]):
    """The API bookings of some users."""

    serializer_class = BookingPageSerializer

    def get_key(self, item: ListedBooking) -> str:
        return item.key

    def get_paginated_response(self, data: Sequence[ListedBooking]) -> Response:
        """Show the meetings in UTC, unless the query names a time zone."""
        tz = self.window.tz if self.get_link_params().get("timezone") else None
        return Response(self.serializer_class.serialize({"results": data, "next": self.get_next_link()}, tz=tz))


class MeetingPagination(WindowPagination[PositionedMeeting]):
    """All meetings of one user."""

    serializer_class = MeetingPageSerializer

    def get_key(self, item: PositionedMeeting) -> str:
        return item.key

    def get_paginated_response(self, data: Sequence[ListedMeeting]) -> Response:
        page = {"results": data, "next": self.get_next_link()}
        return Response(self.serializer_class.serialize(page, request=self.request, tz=self.window.tz))
