"""Parsers for request bodies."""

from typing import IO, Any

from rest_framework.parsers import BaseParser

from common.api.parsers import read_limited
from common.ical import files as ical
from user_service.ical.reader import parse_availability

# Enough for the largest file that W2Meet exports. Parsing more would delay other requests.
MAX_ICAL_BYTES = 768 * 1024


class ICalendarParser(BaseParser):
    """Parses an iCalendar file with VAVAILABILITY components. `request.data` becomes a `ParsedAvailability`."""

    media_type = ical.MEDIA_TYPE

    def parse(self, stream: IO[Any], *args: Any, **kwargs: Any) -> Any:
        return parse_availability(read_limited(stream, "calendar", MAX_ICAL_BYTES))
