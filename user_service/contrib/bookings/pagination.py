"""Pagination of bookings."""

from django.http import QueryDict

from common.domain.timezones import format_rfc3339
from common.domain.window import Window
from user_service.contrib.bookings.models import BookingPosition
from user_service.contrib.bookings.serializers import BookingPageSerializer
from user_service.pagination import KeysetPagination


class BookingPagination(KeysetPagination[BookingPosition]):
    """Bookings, ordered by their first meeting in a window."""

    serializer_class = BookingPageSerializer

    def __init__(self, window: Window, limit: int, cursor: str) -> None:
        super().__init__(limit, cursor)
        self.window = window

    def get_key(self, item: BookingPosition) -> str:
        return item.key

    def get_link_params(self) -> QueryDict:
        """Repeat the query with an explicit start: the default is now, which would move the window between pages."""
        assert self.request is not None
        params = self.request.query_params.copy()
        params["start"] = format_rfc3339(self.window.start, self.window.tz)
        return params
