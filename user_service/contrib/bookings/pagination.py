"""Pagination of bookings and meetings."""

from collections.abc import Sequence

from django.http import QueryDict
from rest_framework.request import Request
from rest_framework.response import Response

from common.domain.timezones import DEFAULT_TIMEZONE, format_rfc3339
from common.domain.window import Window
from user_service.contrib.bookings.models import BookingCandidates, ListedBooking, ListedMeeting
from user_service.contrib.bookings.serializers import BookingPageSerializer, MeetingPageSerializer
from user_service.contrib.meetings.services.agenda import PositionedMeeting
from user_service.pagination import KeysetPagination


class WindowPagination[T](KeysetPagination[T]):
    """Items that are ordered by their first meeting in a window."""

    def __init__(self, window: Window, limit: int, cursor: str) -> None:
        super().__init__(limit, cursor)
        self.window = window

    def get_link_params(self) -> QueryDict:
        """Repeat the query with an explicit start and time zone, because their defaults can change between pages."""
        params = super().get_link_params()
        params["start"] = format_rfc3339(self.window.start, self.window.tz)
        params["timezone"] = self.window.tz.key
        return params


class BookingPagination(WindowPagination[ListedBooking]):
    """The API bookings of some users."""

    serializer_class = BookingPageSerializer
    has_unlisted = False

    def get_key(self, item: ListedBooking) -> str:
        return item.key

    def paginate_candidates(self, candidates: BookingCandidates, request: Request) -> list[ListedBooking]:
        """Return the current page of `limit` + 1 bookings. A meeting that follows its last item belongs to the next."""
        page = self.paginate_queryset(lambda _after, _count: candidates.bookings, request)
        if key := candidates.first_unlisted_key:
            self.has_unlisted = self.next_cursor is None or key < page[-1].key
        return page

    def get_paginated_response(self, data: Sequence[ListedBooking]) -> Response:
        tz = self.window.tz
        page = {"timezone": tz.key, "unlisted": self.has_unlisted, "results": data, "next": self.get_next_link()}
        return Response(self.serializer_class.serialize(page, tz=None if tz.key == DEFAULT_TIMEZONE else tz))


class MeetingPagination(WindowPagination[PositionedMeeting]):
    """All meetings of one user."""

    serializer_class = MeetingPageSerializer

    def get_key(self, item: PositionedMeeting) -> str:
        return item.key

    def get_paginated_response(self, data: Sequence[ListedMeeting]) -> Response:
        page = {"results": data, "next": self.get_next_link()}
        return Response(self.serializer_class.serialize(page, request=self.request, tz=self.window.tz))
