"""Which users get emails without subscribing, and which dates, time zone and language each recipient has."""

from collections.abc import Collection, Mapping
from dataclasses import replace
from datetime import date
from itertools import chain
from typing import NamedTuple

from django.utils import timezone

from common.web.i18n import get_language_tag
from user_service.contrib.meetings.identifiers import hash_key
from user_service.contrib.meetings.models import EventAggregate, Owner, Participant, Slot
from user_service.contrib.meetings.models.attendance import compute_upcoming_left_out
from user_service.contrib.meetings.services.ownership import (
    get_existing_owners,
    is_organizers_own,
    without_borrowed_key,
)
from user_service.models import User, decode_user
from user_service.store import users


class MissedDates(NamedTuple):
    """The dates that a recipient does not attend. She has declined those that she is not `left_out` of."""

    dates: frozenset[date] = frozenset()
    left_out: frozenset[date] = frozenset()


def with_reserved_users(old: EventAggregate, new: EventAggregate) -> EventAggregate:
    """Subscribe the users whose meetings this update of a poll changes, or whose subscription it ends.

    That includes those who are left out.
    Others are left alone, so that a meeting which an earlier release has scheduled sends no email by itself.
    A user who was deleted while the poll reserved nothing loses the subscription.
    """
    if not (new.event.rules.takes_answers and new.event.slot):
        return new
    affected = {
        owner: participant
        for owner, participant in new.reserving_participants
        if (meetings := _get_meetings(new, owner))
        and (meetings != _get_meetings(old, owner) or _has_lost_address(old, new, owner))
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


def get_recipient_timezone(aggregate: EventAggregate, email: str, accounts: Mapping[str, User] | None = None) -> str:
    """Return the time zone of the recipient's account, else of their answer to a poll, or "" if they have neither.

    `accounts` is the result of `get_accounts`, if the caller has it.
    """
    account = (get_accounts(aggregate, [email]) if accounts is None else accounts).get(email)
    if account and account.has_timezone:
        return account.timezone
    if not aggregate.event.rules.takes_answers:  # a booking has only a copy of the account's
        return ""
    everyone = (*aggregate.participants.values(), *aggregate.absent_participants.values())
    own = chain(get_participants(aggregate, email).values(), (each for each in everyone if each.is_addressed_as(email)))
    return next((participant.answer.timezone for participant in own), "")


def with_account_languages(languages: Mapping[str, str], accounts: Mapping[str, User]) -> dict[str, str]:
    """Replace the language of each address with that of its user's last login.

    An event stores the language of the browser that has added the address, which may be someone else's.
    """
    return {**languages, **{address: user.language for address, user in accounts.items() if user.language}}


def get_account_language(aggregate: EventAggregate | None, address: str) -> str:
    """Return the language of the last login of the user who reads an address, or "" if there is none."""
    account = get_accounts(aggregate, [address]).get(address)
    return account.language if account else ""


def get_accounts(aggregate: EventAggregate | None, addresses: Collection[str]) -> dict[str, User]:
    """Return the user who reads each address: the owner of its answer, or else its own user.

    The address of a guest's answer is omitted, as is any other that leads to no user. `aggregate` is None if the
    event was deleted.
    """
    emails = {address: address for address in addresses}
    by_digest = {hash_key(address): address for address in addresses}
    participants = [*aggregate.absent_participants.values(), *aggregate.participants.values()] if aggregate else []
    for participant in participants:
        address = participant.notification_email or by_digest.get(participant.unsubscribed_digest, "")
        if address in emails:
            emails[address] = participant.owner.email if participant.owner else ""
    user_emails = list(filter(None, set(emails.values())))
    records = zip(user_emails, users.get_records(user_emails), strict=True)
    by_email = {email: decode_user(email, record) for email, record in records if record}
    return {address: by_email[email] for address, email in emails.items() if email in by_email}


def get_participants(aggregate: EventAggregate, email: str) -> dict[str, Participant]:
    """Return the participants whose notifications go to this address. Several may share one.

    The organizer's address is in `Event.subscribers`, not in their own answer.
    """
    event = aggregate.event
    is_organizer = email in event.organizer_subscribers
    return {
        name: participant
        for name, participant in aggregate.participants.items()
        if participant.notification_email == email or (is_organizer and event.has_organizer_key(participant))
    }


def get_missed_dates(aggregate: EventAggregate, email: str) -> MissedDates:
    """Return the dates that all participants with this address miss.

    An organizer's further address, such as that of an assistant, is not left out with her.
    """
    event = aggregate.event
    missed, left_out = [], set[date]()
    for participant in get_participants(aggregate, email).values():
        is_own_address = participant.owner and email in (participant.notification_email, participant.owner.email)
        own_left_out = aggregate.left_out_for_owner(participant) if is_own_address else {}
        left_out.update(own_left_out)
        missed.append(frozenset([*own_left_out, *(participant.absences if event.series else ())]))
    dates = frozenset.intersection(*missed) if missed else frozenset()
    return MissedDates(dates, dates & left_out)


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


def _get_meetings(aggregate: EventAggregate, owner: Owner) -> dict[Slot, bool]:
    """Return the upcoming meetings that a user has not declined, each with whether she attends it."""
    event, now = aggregate.event_for_user(owner.email, owner.id), timezone.now()
    meetings = {
        slot: False
        for own in aggregate.participants.values()
        if own.is_owned_by(owner.email, owner.id)
        for slot in compute_upcoming_left_out(aggregate.event, own, now).values()
    }
    return meetings | dict.fromkeys(event.upcoming_meetings(now) if event else (), True)
