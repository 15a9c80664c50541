"""Which users get emails at their account's address without subscribing, and in which time zone a user reads them."""

from collections.abc import Collection
from dataclasses import replace

from django.utils import timezone

from common.web.i18n import get_language_tag
from user_service.contrib.events.identifiers import hash_key
from user_service.contrib.events.models import EventAggregate, Owner, Slot
from user_service.contrib.events.services.ownership import get_existing_owners, is_organizers_own, without_borrowed_key
from user_service.models import decode_user
from user_service.store import users


def with_reserved_users(old: EventAggregate, new: EventAggregate) -> EventAggregate:
    """Subscribe the users whose reserved time this update of a poll changes, or whose subscription it ends.

    Others are left alone, so that a meeting which an earlier release has scheduled sends no email by itself.
    A user who was deleted while the poll reserved nothing loses the subscription.
    """
    if not (new.event.rules.takes_responses and new.event.slot):
        return new
    affected = {
        owner: participant
        for owner, participant in new.reserving_participants
        if (meetings := _get_reserved_meetings(new, owner))
        and (meetings != _get_reserved_meetings(old, owner) or _has_lost_address(old, new, owner))
    }
    existing_owners = get_existing_owners(new) if affected else set()
    participants = {}
    for owner, participant in affected.items():
        name = new.resolve_name(participant.name)
        if owner not in existing_owners and participant.notification_email == owner.email:
            participants[name] = replace(participant, notification_email="")
        elif owner in existing_owners and not _has_chosen_address(new, owner):
            language = participant.language or get_language_tag()
            subscribed = replace(participant, notification_email=owner.email, language=language)
            participants[name] = without_borrowed_key(new, subscribed)
    return replace(new, participants={**new.participants, **participants})


def get_account_timezones(aggregate: EventAggregate, addresses: Collection[str]) -> dict[str, str]:
    """Return the time zone of the user who reads each address: the owner of its response, or else its own user.

    The address of a guest's response is omitted, as is any other that leads to no user.
    """
    emails = {address: address for address in addresses}
    by_digest = {hash_key(address): address for address in addresses}
    for participant in (*aggregate.declined_participants.values(), *aggregate.participants.values()):
        address = participant.notification_email or by_digest.get(participant.unsubscribed_digest, "")
        if address in emails:
            emails[address] = participant.owner.email if participant.owner else ""
    user_emails = list(filter(None, set(emails.values())))
    records = zip(user_emails, users.get_records(user_emails), strict=True)
    timezones = {email: decode_user(email, record).timezone for email, record in records if record}
    return {address: timezones[email] for address, email in emails.items() if email in timezones}


def _has_lost_address(old: EventAggregate, new: EventAggregate, owner: Owner) -> bool:
    return _has_chosen_address(old, owner) and not _has_chosen_address(new, owner)


def _has_chosen_address(aggregate: EventAggregate, owner: Owner) -> bool:
    """Return whether a user gets the poll's emails, as a participant or as its organizer, or has unsubscribed."""
    has_subscribers = bool(aggregate.event.subscribers)
    return any(
        own.notification_email or own.has_unsubscribed or (has_subscribers and is_organizers_own(aggregate, own))
        for own in aggregate.participants.values()
        if own.is_owned_by(owner.email, owner.id)
    )


def _get_reserved_meetings(aggregate: EventAggregate, owner: Owner) -> list[Slot]:
    event = aggregate.event_for_user(owner.email, owner.id)
    return event.upcoming_meetings(timezone.now()) if event else []
