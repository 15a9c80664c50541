"""Who may see which meetings."""

from user_service.access.models import Caller, Scope
from user_service.contrib.bookings.models import ListedMeeting
from user_service.contrib.events.identifiers import BOOKING_ID_PREFIX
from user_service.contrib.events.services.meetings import UserMeeting
from user_service.models import User


def redact_meeting(caller: Caller, user: User, meeting: UserMeeting) -> ListedMeeting:
    """Return a user's meeting with the details that the caller may see.

    The link of an event is a credential, so only the user gets it.
    """
    event = meeting.aggregate.event_for_user(user.email, user.id)
    assert event, "the user attends the meeting"
    is_own = caller.is_self(user.email)
    shows_details = is_own or caller.has_scope(Scope.WRITE_USERS)
    return ListedMeeting(
        event,
        meeting.slots,
        shows_details=shows_details,
        shows_link=is_own and not event.id.startswith(BOOKING_ID_PREFIX),
    )
