"""Who may do what with an event: organizers and participants have keys, and users have tokens."""

from dataclasses import dataclass
from enum import StrEnum
from hmac import compare_digest
from typing import Protocol

from django.conf import settings
from django.utils import timezone
from django.utils.translation import gettext
from rest_framework.exceptions import APIException, PermissionDenied

from common.exceptions import DeniedForEveryAccount
from user_service.access.models import Caller, Scope
from user_service.access.services.scopes import reject_outsider
from user_service.access.services.tokens import enforce_rate_limit
from user_service.contrib.meetings import key_digests
from user_service.contrib.meetings.exceptions import KeyRequired, UnknownParticipant
from user_service.contrib.meetings.identifiers import hash_key
from user_service.contrib.meetings.key_digests import KeyDigest
from user_service.contrib.meetings.models import Event, EventAggregate, Participant
from user_service.exceptions import UnknownUser
from user_service.store import tokens, users


class RateLimit(StrEnum):
    """The actions that are limited per `Credentials.rate_limit_key`. The value is part of a Redis key."""

    CREATE = "new"  # a guest creates an event or an answer
    UPDATE = "changes"  # a guest tries to change an answer, whether that succeeds or not
    EMAIL = "mail"  # a guest or a user enters an address, to which an email is then sent


# Guests need no account, so they could fill Redis. The limits are high because a whole school may share one address.
REQUESTS_PER_MINUTE = {RateLimit.CREATE: 300, RateLimit.UPDATE: 2000, RateLimit.EMAIL: 10}


class Precondition(Protocol):
    """A callback that receives the current entity tags, and raises PreconditionFailed if the client expects others."""

    def __call__(self, *etags: str, exists: bool = True) -> None: ...


def no_precondition(*etags: str, exists: bool = True) -> None:
    """Accept any version."""


@dataclass(frozen=True, slots=True)
class Credentials:
    """Everything in a request that can grant access to an event.

    Attributes:
        key: The key of the organizer or of a participant.
        caller: The authenticated user or client.
        rate_limit_key: Whose actions are counted: the client's IP address, or the email of a user who books.
        precondition: Checks the conditional headers of the request.
        visitor_email: The email that the browser remembers with ACCESS=open, where nobody logs in. It only identifies
            participants who were booked by someone else.
        notification_email: The recipient of a notification whose link the visitor has opened.
        is_caller_someone_else: The key and the login of a shared browser belong to different people. The login then
            makes the visitor neither the organizer nor a participant.
    """

    key: str | None = None
    caller: Caller | None = None
    rate_limit_key: str = ""
    precondition: Precondition = no_precondition
    visitor_email: str = ""
    notification_email: str = ""
    is_caller_someone_else: bool = False

    @property
    def own_caller(self) -> Caller | None:
        return None if self.is_caller_someone_else else self.caller

    @property
    def creator_id(self) -> str | None:
        """The caller's user id, if they may manage the events that they created. A read-only token may not."""
        if self.own_caller and not self.own_caller.scopes.isdisjoint({Scope.SELF, Scope.WRITE_USERS}):
            return self.own_caller.user_id or None
        return None

    def is_organizer(self, event: Event) -> bool:
        """Return whether these are the organizer's key, or the login or token of the user who created the event."""
        is_creator = self.creator_id is not None and self.creator_id == event.creator_id
        return is_creator or self.matches_key(event.key_digest)

    def is_participant(self, participant: Participant) -> bool:
        """Return whether these credentials identify the participant.

        Any one of these is enough:

        - The participant's key.
        - The link in a notification to the participant, even after they have unsubscribed.
        - A login or token of the answer's owner.
        - For a participant who was booked by someone else, and so has no key: the user's email.
        """
        if self.matches_key(participant.key_digest):
            return True
        if self.notification_email and (
            self.notification_email == participant.notification_email
            or hash_key(self.notification_email) == participant.unsubscribed_digest
        ):
            return True
        caller = self.own_caller
        if participant.marks and participant.owner:
            return caller is not None and caller.has_scope(Scope.SELF) and caller.user_id == participant.owner.id
        is_caller = caller is not None and participant.is_user and caller.is_self(participant.email)
        was_booked_by_other = participant.key_digest == key_digests.of_booked_user(participant.user_id)
        is_visitor = was_booked_by_other and participant.email in (self.visitor_email, self.notification_email)
        return (is_caller or is_visitor) and owns_email(participant)

    def get_visitor(self, aggregate: EventAggregate) -> Participant | None:
        """Return the visitor's participant, even if they have declined the meeting.

        The key has priority: a personal link works whoever is logged in.
        """
        event, participants = aggregate.event, list(aggregate.participants.values())
        # An organizer cannot decline, but someone who was added with their key can. A reopened poll asks anew.
        if event.slot and not self.is_organizer(event):
            participants += aggregate.absent_participants.values()
        for participant in participants:
            if self.matches_key(participant.key_digest):
                return participant
        own = next(filter(self.is_participant, participants), None)
        if own is None and self.is_organizer(event):  # they may have answered with their key elsewhere
            return next(filter(event.is_organized_by, participants), None)
        return own

    def get_own_participant(self, aggregate: EventAggregate) -> Participant | None:
        """Return the visitor's participant, unless they have declined the meeting."""
        visitor = self.get_visitor(aggregate)
        return visitor if visitor in aggregate.participants.values() else None

    def check_organizer(self, event: Event) -> None:
        """Raise KeyRequired or PermissionDenied unless these are the organizer's credentials."""
        if not self.is_organizer(event):
            raise self._deny("Only the organizer can do this. Send the organizer's key: Authorization: Bearer KEY.")

    def check_participant(self, participant: Participant) -> None:
        """Raise KeyRequired or PermissionDenied unless these are the participant's credentials."""
        if not self.is_participant(participant):
            raise self._deny(gettext("Only %(name)s can do this.") % {"name": participant.name})

    def check_participant_or_organizer(self, event: Event, participant: Participant) -> None:
        """Raise KeyRequired or PermissionDenied unless these are the participant's or the organizer's credentials."""
        if not (self.is_participant(participant) or self.is_organizer(event)):
            raise self._deny(
                "Only this participant and the organizer can do this. Send either key: Authorization: Bearer KEY."
            )

    def get_permitted_participant(self, aggregate: EventAggregate, name: str) -> Participant:
        participant = aggregate.get_participant(name)
        if participant is None:
            raise UnknownParticipant(name)
        self.check_participant_or_organizer(aggregate.event, participant)
        return participant

    def check_can_change(self, aggregate: EventAggregate) -> None:
        """Check that these are the organizer's credentials, and then that the client has the current version."""
        self.check_organizer(aggregate.event)
        self.precondition(aggregate.etag(timezone.now()))

    def check_rate_limit(self, limit: RateLimit) -> None:
        """Count an action under `rate_limit_key`. Raise Throttled above its limit."""
        # Authenticated callers already have the general rate limit, so only the limit on emails applies to them.
        is_limited = self.caller is None or limit == RateLimit.EMAIL
        if self.rate_limit_key and is_limited:
            enforce_rate_limit(tokens.count_request(f"{limit}:{self.rate_limit_key}", REQUESTS_PER_MINUTE[limit]))

    def matches_key(self, key_digest: KeyDigest) -> bool:
        return self.key is not None and compare_digest(key_digests.of_key(self.key), key_digest)

    def _deny(self, message: str) -> APIException:
        return PermissionDenied(message) if self.key else KeyRequired(message)


def get_verified_organizer(aggregate: EventAggregate) -> Participant | None:
    """Return the participant whom pages and emails may name as the organizer, because they were logged in.

    With ACCESS=open there is none, because anyone can claim to be any user.
    """
    return None if settings.IS_OPEN else aggregate.creator


def owns_email(participant: Participant) -> bool:
    """Return whether the participant's email still belongs to the user who answered."""
    try:
        return users.get(participant.email).id == participant.user_id
    except UnknownUser:
        return False


def check_can_create(caller: Caller | None) -> None:
    """Raise KeyRequired or PermissionDenied unless the EVENTS setting lets the caller create an event."""
    if settings.EVENTS == "nobody":
        raise DeniedForEveryAccount(gettext("Creating polls and meetings is disabled: EVENTS=nobody."))
    if settings.EVENTS == "users":
        if caller is None:
            raise KeyRequired("Log in to create an event, or send Authorization: Bearer TOKEN.")
        reject_outsider(caller)
