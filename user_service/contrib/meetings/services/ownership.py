"""Whose response it is. That is decided when it is made, and only the functions here change it. No name does."""

from dataclasses import replace

from django.conf import settings

from common.web.i18n import get_language_tag
from user_service.access.models import Caller, Scope
from user_service.contrib.meetings import key_digests
from user_service.contrib.meetings.models import Event, EventAggregate, Owner, Participant
from user_service.contrib.meetings.permissions import Credentials
from user_service.contrib.meetings.services.agenda import get_logged_in_user
from user_service.models import SharingRule, User, decode_user
from user_service.services.sharing import get_sharing_or_default
from user_service.store import users


def get_user_without_response(aggregate: EventAggregate, caller: Caller | None) -> User | None:
    """Return the logged-in user, unless they own a response. A page shows each person only one."""
    user = get_logged_in_user(caller)
    if user is None or any(other.is_owned_by(user.email, user.id) for other in aggregate.participants.values()):
        return None
    return user


def get_existing_owners(aggregate: EventAggregate) -> set[Owner]:
    """Return the owners of the responses. Marked hours may still name a user who was deleted through the API."""
    owners = {owner for owner, _ in aggregate.reserving_participants}
    user_ids = users.get_ids([owner.email for owner in owners]) if owners else {}
    return {owner for owner in owners if user_ids.get(owner.email) == owner.id}


def is_organizers_own(aggregate: EventAggregate, participant: Participant) -> bool:
    """Return whether the organizer's account owns this response.

    Earlier releases also stored the organizer's key for the users whom a program added with it.
    """
    event = aggregate.event
    if not (participant.owner and event.has_organizer_key(participant)):
        return False
    if event.creator_id:
        return participant.owner.id == event.creator_id
    return sum(map(event.has_organizer_key, aggregate.participants.values())) == 1


def without_borrowed_key(aggregate: EventAggregate, participant: Participant) -> Participant:
    """Take the organizer's key from the response of another user, who must not get the organizer's emails."""
    is_borrowed = aggregate.event.has_organizer_key(participant) and not is_organizers_own(aggregate, participant)
    return replace(participant, key_digest=key_digests.generate_unmatched()) if is_borrowed else participant


def give_to_user(event: Event, participant: Participant, user: User, credentials: Credentials) -> Participant:
    """Make a response this user's, and end its key. The organizer's own response is known by the organizer's key."""
    user_id = user.id or users.get_and_ensure_id(user.email).id  # early releases stored users without an id
    is_organizer = credentials.is_organizer(event) or Credentials(caller=credentials.caller).is_organizer(event)
    key_digest = event.key_digest if is_organizer else key_digests.generate_unmatched()
    language = participant.language or get_language_tag()  # of the invitation
    if marks := participant.marks:  # a week stays with its user
        participant = participant.with_answer(replace(marks, owner=Owner(user_id, user.email)))
    return replace(participant, key_digest=key_digest, language=language)


def keep_user_of_week(event: Event, participant: Participant) -> Participant:
    """Leave the marks that have replaced a week with its user. Its key ends, unless it is the organizer's."""
    if settings.IS_OPEN:  # anyone can have chosen that week
        return participant.without_owner()
    if event.has_organizer_key(participant):
        return participant
    return replace(participant, key_digest=key_digests.generate_unmatched())


def is_locked(participant: Participant, caller: Caller | None) -> bool:
    """Return whether this is another user's answer. Whoever changes its hours could read her meetings in them.

    No key unlocks it, because the organizer can get every key. `users:write` does, unless she shares with nobody.
    """
    owner = participant.owner
    if settings.IS_OPEN or not (owner and owner.email) or (caller and caller.is_self(owner.email)):
        return False
    [record] = users.get_records([owner.email])
    user = decode_user(owner.email, record) if record else None
    if user is None or user.id != owner.id:  # she was deleted
        return False
    if caller is None or not caller.has_scope(Scope.WRITE_USERS):
        return True
    return not caller.sees_all and get_sharing_or_default(user).rule == SharingRule.NOBODY


def give_to_key(participant: Participant, key: str) -> Participant:
    """Give a response a new key. Hours become a guest's, but a week stays its user's.

    The subscription ends, because the links in its emails can decline. The user of a week keeps that of their account.
    """
    participant = replace(participant.without_owner(), key_digest=key_digests.of_key(key))
    if participant.is_user and participant.is_addressed_as(participant.email):
        return participant
    return replace(participant, notification_email="", language="", unsubscribed_digest="", unsubscribed_at=None)
