"""Credentials for events: the key of the organizer or of a person, or a user's token."""

from collections.abc import Callable
from functools import partial
from hmac import compare_digest
from ipaddress import ip_address, ip_network
from typing import NamedTuple

from django.conf import settings
from django.http import HttpRequest
from django.utils import timezone
from django.utils.translation import gettext
from rest_framework.exceptions import AuthenticationFailed, NotAuthenticated, PermissionDenied
from rest_framework.permissions import AllowAny
from rest_framework.request import Request

from common.api import authentication
from common.api.fields import EVENT_ID_PATTERN
from common.api.schema import path_parameter
from common.api.views import ServiceView, check_preconditions
from user_service import exceptions
from user_service.access.authentication import authenticate_token
from user_service.access.models import ADMINISTRATOR, SELF, WRITE_USERS, Caller
from user_service.access.services import enforce_rate_limit
from user_service.contrib.events.identifiers import NO_KEY, hash_key, is_key
from user_service.contrib.events.models import Event, EventAggregate, Participant
from user_service.store import tokens, users

EVENT_ID_PARAMETER = path_parameter("event_id", EVENT_ID_PATTERN, "The last part of the event's link.")

# What visitors at one address may do. Guests need no account, so they could fill Redis. A whole school may share one.
REQUESTS_PER_MINUTE = {
    "new": 300,  # events and answers of guests
    "changes": 2000,  # requests of guests that change an answer, whether they succeed or not
    "mail": 10,  # to addresses that people enter, logged in or not
}

_ORGANIZER_ONLY = "Only the organizer can do this. Send the organizer's key: Authorization: Bearer KEY."


class KeyRequired(NotAuthenticated):
    """The call needs a key or a token. Its text says which, unlike that of a plain NotAuthenticated."""


class Credentials(NamedTuple):
    """The credentials of a request: an event key, the calling user, if any, and else the address of a guest.

    The `creator` of an event needs no key. It is None on pages, where a personal link shows whose page it is.
    A `visitor` is whom this browser remembers without logins: that only counts for people who were booked by others.
    The `mailbox` is that of a visitor who has opened a link in our mail. `check_version` takes the current entity tags,
    and raises PreconditionFailed if the request expects another one.
    """

    key: str | None = None
    caller: Caller | None = None
    address: str = ""
    creator: str | None = None
    check_version: Callable[..., None] = lambda *tags, exists=True: None
    visitor: str = ""
    notification_email: str = ""

    def is_organizer(self, event: Event) -> bool:
        creator = self.creator
        if (
            event.buffer is not None and self.caller and self.caller.has_scope(SELF)
        ):  # on all devices, and on pages, too
            creator = self.caller.user_id or None
        return self._holds(event.key) or (creator is not None and creator == event.creator)

    def is_participant(self, answer: Participant) -> bool:
        """Whether the key, the mailbox or the user belongs to this answer."""
        is_user = self.caller is not None and bool(answer.email) and self.caller.is_self(answer.email)
        is_visitor = self.visitor == answer.email and answer.key == NO_KEY + answer.user_id
        is_reader = self.notification_email != "" and self.notification_email == answer.notification_email
        return self._holds(answer.key) or is_reader or ((is_user or is_visitor) and owns_email(answer))

    def get_own_participant(self, record: EventAggregate) -> Participant | None:
        """Return the visitor's own answer. A personal link may open that of somebody else than the user logged in."""
        people = record.answers.values()
        of_key = (answer for answer in people if self._holds(answer.key))
        return next(of_key, None) or next(filter(self.is_participant, people), None)

    def check_organizer(self, event: Event) -> None:
        """Raise KeyNeeded without a key, and PermissionDenied for another one."""
        if not self.is_organizer(event):
            raise PermissionDenied(_ORGANIZER_ONLY) if self.key else KeyRequired(_ORGANIZER_ONLY)

    def check_can_change(self, record: EventAggregate) -> None:
        """Check the organizer's key, then the version of the event."""
        self.check_organizer(record.event)
        self.check_version(record.version(timezone.now()))

    def limit(self, what: str) -> None:
        """Count what a visitor is about to do. Raise Throttled above the limit in PER_MINUTE."""
        if self.address and (self.caller is None or what == "mail"):  # else, users are counted by their token
            enforce_rate_limit(tokens.count_request(f"{what}:{self.address}", REQUESTS_PER_MINUTE[what]))

    def _holds(self, digest: str) -> bool:
        return self.key is not None and compare_digest(hash_key(self.key), digest)


def owns_email(answer: Participant) -> bool:
    """Return whether the email of an answer still belongs to the user who gave it."""
    try:
        return users.get(answer.email).id == answer.user_id
    except exceptions.UnknownUser:
        return False


class EventAuthentication(authentication.BearerAuthentication):
    """Accept an event's key, and, with ACCESS=token, what other calls accept. No credentials are fine, too."""

    def authenticate(self, request: Request) -> tuple[Caller | None, str] | None:
        try:
            token = authentication.get_request_token(request)
            if token is None:
                return None
            if settings.IS_OPEN:
                return ADMINISTRATOR, token
            return (None if is_key(token) else authenticate_token(token)), token
        except (AuthenticationFailed, PermissionDenied):
            if authentication.AUTH_HEADER in request.headers:
                raise
            return None  # browsers also send the cookie of a session that has ended


def get_credentials(request: Request) -> Credentials:
    key = request.auth if isinstance(request.auth, str) and is_key(request.auth) else None
    caller = request.user if isinstance(request.user, Caller) else None
    # A token that can only read must not change an event.
    creator = (caller.user_id or None) if caller and {SELF, WRITE_USERS} & caller.scopes else None
    return Credentials(key, caller, get_client_address(request), creator, partial(check_preconditions, request))


def check_can_create(caller: Caller | None) -> None:
    """Raise KeyNeeded or PermissionDenied unless EVENTS lets the caller create an event."""
    if settings.EVENTS == "nobody":
        raise PermissionDenied(gettext("Creating events is disabled: EVENTS=nobody."))
    if settings.EVENTS == "users" and caller is None:
        raise KeyRequired("Log in to create an event, or send Authorization: Bearer TOKEN.")


def get_client_address(request: HttpRequest | Request) -> str:
    """Return the client's address. X-Forwarded-For counts only from a proxy that gunicorn trusts as well."""
    peer = str(request.META.get("REMOTE_ADDR", ""))
    trusted = settings.FORWARDED_ALLOW_IPS
    is_proxy = "*" in trusted or any(peer and ip_address(peer) in ip_network(each) for each in trusted)
    forwarded = str(request.META.get("HTTP_X_FORWARDED_FOR", "")).rpartition(",")[2].strip()
    return forwarded if is_proxy and forwarded else peer


class EventBaseView(ServiceView):
    """A call about an event. The link is enough to see it; keys protect what can be changed."""

    authentication_classes = [EventAuthentication]
    permission_classes = [AllowAny]
