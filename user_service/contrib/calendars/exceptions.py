"""API errors of calendars. Errors of a sync are in `sandbox.exceptions`."""

from http import HTTPStatus

from common.exceptions import APIProblem, Conflict
from user_service.contrib.calendars.models import MAX_CALENDARS


class UnknownCalendar(APIProblem):
    """The user has no calendar with this name."""

    status_code = HTTPStatus.NOT_FOUND
    default_code = "unknown-calendar"

    def __init__(self, name: str) -> None:
        super().__init__(f"There is no calendar {name}.")


class TooManyCalendars(Conflict):
    """The user has reached the maximum number of calendars."""

    default_code = "too-many-calendars"
    default_detail = f"A user has at most {MAX_CALENDARS} calendars."


class CalendarExists(Conflict):
    """The user already has a calendar with this name, and did not ask to replace it."""

    default_code = "calendar-exists"


class ProviderNotConfigured(APIProblem):
    """The operator has not registered W2Meet as an OAuth client of the provider."""

    status_code = HTTPStatus.SERVICE_UNAVAILABLE
    default_code = "not-configured"


class CalendarListUnavailable(APIProblem):
    """The calendars of an account cannot be listed at the moment."""

    status_code = HTTPStatus.BAD_GATEWAY
    default_code = "cannot-list"
