"""The notes with which the response form says that marked hours reserve no time."""

from django.utils.translation import gettext

from user_service.contrib.events.identifiers import to_participant_name
from user_service.contrib.events.models import Event, EventAggregate, Participant
from user_service.contrib.events.permissions import Credentials
from user_service.contrib.events.services.meetings import get_logged_in_user
from user_service.contrib.events.services.ownership import get_next_owner


def format_hours_note(aggregate: EventAggregate, participant: Participant | None, credentials: Credentials) -> str:
    """Return the note for a form that offers or follows a week. It is empty if marked hours reserve time."""
    event, login = aggregate.event, get_logged_in_user(credentials.caller)
    if participant is None and login:  # the form starts with the user's name
        return ""
    if participant and _would_reserve(event, participant, participant.name, credentials):
        if participant.reserves_time:
            return ""
        return gettext("Save this answer again, so that the meeting reserves your time.")
    name = to_participant_name(login.name) if login else ""
    is_name_free = name and not aggregate.get_participant(name)
    if participant and is_name_free and _would_reserve(event, participant, name, credentials):
        return gettext("Marked hours reserve time for %(name)s only under that name.") % {"name": name}
    return gettext("Hours marked here don’t reserve the meeting’s time.")


def format_rename_note(event: Event, participant: Participant | None, credentials: Credentials) -> str:
    """Return a warning if hours that reserve time would no longer do so under another name."""
    if not (participant and participant.reserves_time):
        return ""
    another_name = f"Not {participant.name}"
    if _would_reserve(event, participant, another_name, credentials):
        return ""
    return gettext("Under another name, marked hours are a guest’s, and reserve no time.")


def _would_reserve(event: Event, participant: Participant, name: str, credentials: Credentials) -> bool:
    owner = get_next_owner(event, participant, name, credentials, is_marked=True)
    return bool(owner and owner.email)
