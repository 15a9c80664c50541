"""Apply the rules in `models/ownership.py` to a request, and look up the users that they need."""

from dataclasses import replace

from django.conf import settings

from user_service.contrib.events.identifiers import hash_key, normalize_name
from user_service.contrib.events.models import Event, Owner, Participant
from user_service.contrib.events.models.ownership import HoursEdit, decide_owner, is_user_name
from user_service.contrib.events.permissions import Credentials
from user_service.contrib.events.services.meetings import get_logged_in_user
from user_service.exceptions import UnknownUser
from user_service.store import users


def get_next_owner(
    event: Event, participant: Participant, name: str, credentials: Credentials, *, is_marked: bool
) -> Owner | None:
    """Return who owns the response once these credentials have saved it with hours, under `name`."""
    if settings.IS_OPEN and participant.is_user:  # anyone can have chosen that week
        return None
    login = get_logged_in_user(credentials.caller)
    if login and not login.id:  # early releases stored users without an id
        login = users.get_and_ensure_id(login.email)
    edit = HoursEdit(
        name=name,
        login=login,
        is_marked=is_marked,
        has_key=credentials.matches_key(participant.key_digest),
        is_organizers_own=credentials.is_organizer(event) and event.has_organizer_key(participant),
        week_user_name=_get_user_name(participant.email),
    )
    return decide_owner(participant, edit)


def record_rename(participant: Participant, former_name: str, credentials: Credentials) -> Participant:
    """Return a participant whom these credentials have just renamed, with what `is_handover` needs to know of that."""
    is_owner = Credentials(caller=credentials.own_caller).is_participant(participant)
    is_own_rename = is_owner and not credentials.matches_key(participant.key_digest)
    digest = _hash_name(participant.name) if is_own_rename else ""
    return replace(participant, former_name=former_name, own_rename_digest=digest)


def is_handover(event: Event, participant: Participant) -> bool:
    """Return whether a new key for this response is meant for someone else than its owner."""
    owner = participant.owner
    if owner is None:
        return False
    is_organizers = owner.id == event.creator_id  # the organizer needs no key, so she cannot have lost one
    if is_organizers and event.has_organizer_key(participant):
        return True
    if not is_organizers and participant.own_rename_digest == _hash_name(participant.name):
        return False
    return bool(participant.former_name) and not is_user_name(participant.name, _get_user_name(owner.email))


def hand_over(participant: Participant) -> Participant:
    """Return the participant without their owner, and without the owner's emails, whose links can decline.

    A week stays its user's until hours replace it: the response would otherwise lose its availability.
    """
    email = participant.owner_email
    has_owners_address = email == participant.notification_email or hash_key(email) == participant.unsubscribed_digest
    if email and has_owners_address and not participant.is_user:
        participant = replace(
            participant, notification_email="", language="", unsubscribed_digest="", unsubscribed_at=None
        )
    return participant.with_owner(None)


def _hash_name(name: str) -> str:
    return hash_key(normalize_name(name))


def _get_user_name(email: str) -> str:
    try:
        return users.get(email).name if email else ""
    except UnknownUser:
        return ""
