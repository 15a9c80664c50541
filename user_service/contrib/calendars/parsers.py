"""The parser for uploaded calendar files."""

from typing import IO, Any

from rest_framework.exceptions import ParseError
from rest_framework.parsers import BaseParser

from common.api.limits import MAX_CALENDAR_BYTES
from common.api.parsers import read_limited
from common.ical import files as ical
from user_service.contrib.calendars.sandbox.files import looks_like_calendar


class CalendarFileParser(BaseParser):
    """Returns a calendar file as bytes. Only its first line is checked here: the worker parses it in the sandbox."""

    media_type = ical.MEDIA_TYPE

    def parse(self, stream: IO[Any], *args: Any, **kwargs: Any) -> Any:
        return read_calendar_file(stream)


def read_calendar_file(stream: IO[Any]) -> bytes:
    """Return the whole file. Raise BodyTooLarge, or ParseError if it does not start like a calendar."""
    content = read_limited(stream, "calendar", MAX_CALENDAR_BYTES)
    if not looks_like_calendar(content):
        raise ParseError("This is not a calendar file: it does not begin with BEGIN:VCALENDAR.")
    return content
