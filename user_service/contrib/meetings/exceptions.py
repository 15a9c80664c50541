"""Errors of events."""

from http import HTTPStatus

from django.utils.text import format_lazy
from django.utils.translation import gettext, gettext_lazy
from rest_framework.exceptions import NotAuthenticated

from common.exceptions import APIProblem, Conflict, ServiceUnavailable
from user_service.contrib.meetings.formatting import format_truncated_list
from user_service.contrib.meetings.models import MAX_PARTICIPANTS


class KeyRequired(NotAuthenticated):
    """The request needs an event key or a token. Unlike with NotAuthenticated, the client gets the given message."""


class NameTaken(APIProblem):
    """Another participant has this name."""

    status_code = HTTPStatus.FORBIDDEN
    default_code = "name-taken"

    def __init__(self, name: str) -> None:
        super().__init__(
            gettext("%(name)s has answered already. If that is you, use your personal link; otherwise add an initial.")
            % {"name": name}
        )


class UnknownParticipant(APIProblem):
    """The event has no participant with this name."""

    status_code = HTTPStatus.NOT_FOUND
    default_code = "unknown-person"

    def __init__(self, name: str) -> None:
        super().__init__(gettext("There is no answer by %(name)s.") % {"name": name})


class NoAnswers(APIProblem):
    """The event has no participants, so there is no availability to query."""

    status_code = HTTPStatus.NOT_FOUND
    default_code = "no-answers"
    default_detail = "This event has no answers yet."


class EventClosed(Conflict):
    """The event accepts no more answers. If it is scheduled, the extra member `slot` has the time."""

    default_code = "event-closed"
    default_detail = gettext_lazy("This poll takes no more answers. Only the organizer can still change them.")


class TooManyParticipants(Conflict):
    """The event already has the maximum number of participants."""

    default_code = "too-many-people"
    default_detail = format_lazy(gettext_lazy("A poll or meeting has at most {count} people."), count=MAX_PARTICIPANTS)


class NotFree(Conflict):
    """Some participants have conflicts.

    The extra member `people` has their names. For a series, `absences` has the dates that each of them would miss.
    For an API booking, `because` has their reasons. The link or key of an event does not reveal those.
    """

    default_code = "not-free"
    has_unread_time = False  # some participant's calendar has not been read at that time

    @property
    def page_message(self) -> str:
        """The message that pages show."""
        values = {"names": format_truncated_list(self.extra["people"])}
        if self.has_unread_time:
            return gettext("%(names)s can’t come then (someone’s calendar isn’t fully synced)") % values
        return gettext("%(names)s can’t come then") % values


class OrganizerCannotDecline(Conflict):
    """The others would wait for the organizer, who can skip a date or cancel the meeting instead."""

    default_detail = gettext_lazy("As the organizer, you can’t decline. Reschedule or cancel the meeting instead.")


class OutsideHours(Conflict):
    """The slot is not within the hours of the event."""

    default_code = "outside-hours"
    default_detail = """This time is outside the event's hours. Choose another one, or send "if_free": false."""


class ReservationConflict(Conflict):
    """The participants or their availability changed after they were checked. The operation is retried."""


class LeaseLost(Conflict):
    """Another process has taken over the lease, or the event has changed."""


class TooManyEventChanges(ServiceUnavailable):
    """Concurrent changes of the same event made every attempt fail."""

    default_detail = gettext_lazy("Too many changes are being made at the moment.")
