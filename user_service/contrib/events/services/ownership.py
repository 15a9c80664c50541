"""Whose response it is. That is decided when it is made, and only the functions here change it. No name does."""

from dataclasses import replace

from django.conf import settings

from common.web.i18n import get_language_tag
from user_service.access.models import Caller
from user_service.contrib.events.identifiers import build_keyless_digest, generate_key, hash_key
from user_service.contrib.events.models import Event, EventAggregate, Owner, Participant, ResponseInput
from user_service.contrib.events.permissions import Credentials
from user_service.contrib.events.services.double_booking import sees_all_meetings
from user_service.contrib.events.services.meetings import get_logged_in_user
from user_service.models import User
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
    return replace(participant, key_digest=_build_unmatched_digest()) if is_borrowed else participant


def give_to_user(event: Event, participant: Participant, user: User, credentials: Credentials) -> Participant:
    """Make a response this user's, and end its key. The organizer's own response is known by the organizer's key."""
    user_id = user.id or users.get_and_ensure_id(user.email).id  # early releases stored users without an id
    is_organizer = credentials.is_organizer(event) or Credentials(caller=credentials.caller).is_organizer(event)
    key_digest = event.key_digest if is_organizer else _build_unmatched_digest()
    language = participant.language or get_language_tag()  # of the invitation
    return replace(participant.with_owner(Owner(user_id, user.email)), key_digest=key_digest, language=language)


def keep_user_of_week(event: Event, participant: Participant, credentials: Credentials) -> Participant:
    """Prepare a week for the hours that replace it. Its key ends, unless the sender needs it to save them again."""
    if settings.IS_OPEN:  # anyone can have chosen that week
        return participant.with_owner(None)
    participant = participant.with_owner(participant.owner)
    if credentials.matches_key(participant.key_digest) or event.has_organizer_key(participant):
        return participant
    return replace(participant, key_digest=_build_unmatched_digest())


def with_own_hours(
    aggregate: EventAggregate, old: Participant, new: Participant, response: ResponseInput, credentials: Credentials
) -> Participant:
    """Remember which hours the owner has offered, as long as the response also has those of someone else."""
    if new.is_user or new.owner is None:
        return new
    is_owner = sees_all_meetings(credentials, new.owner)
    if is_owner and response.own_hours is not None:
        timezone = old.own_timezone if aggregate.event.is_all_day else new.timezone  # a grid of days converts nothing
        if (response.own_hours, timezone) != (new.hours, new.timezone):
            return replace(new, own_hours=response.own_hours, own_timezone=timezone)
    if old.owner != new.owner or is_owner or is_organizers_own(aggregate, new):
        return replace(new, own_hours={}, own_timezone="")
    if old.own_timezone or (old.hours, old.timezone) == (new.hours, new.timezone):
        return new
    hours, timezone = old.resolve_seen_hours(aggregate.event.get_poll()) if old.is_user else (old.hours, old.timezone)
    return replace(new, own_hours=hours, own_timezone=timezone)


def give_to_key(participant: Participant, key: str) -> Participant:
    """Give a response a new key. Hours become a guest's, but a week stays its user's.

    The subscription ends, because the links in its emails can decline. The user of a week keeps that of their account.
    """
    participant = replace(participant.with_owner(None), key_digest=hash_key(key))
    if participant.is_user and participant.is_addressed_as(participant.email):
        return participant
    return replace(participant, notification_email="", language="", unsubscribed_digest="", unsubscribed_at=None)


def _build_unmatched_digest() -> str:
    """Return a digest that no key matches. It is unique, because an opt-in link finds its participant by it."""
    return build_keyless_digest("owned", generate_key())
