"""Identify the visitor of an event page, by their session and by the keys in their cookies."""

import re
from dataclasses import replace

from django.conf import settings
from django.http import HttpRequest

from common.contrib.pages.cookies import get_visitor_email
from user_service.access.authentication import get_optional_caller
from user_service.access.models import ADMINISTRATOR, Caller
from user_service.contrib.events.authentication import get_client_address
from user_service.contrib.events.identifiers import KEY_LENGTH
from user_service.contrib.events.models import EventAggregate
from user_service.contrib.events.permissions import Credentials
from user_service.contrib.pages import cookies

# A key follows a "#", which email clients may have URL-encoded once or several times.
_KEY_IN_LINK = re.compile(rf"(?:^|#|%(?:25)*23)([0-9a-z]{{{KEY_LENGTH}}})(?![0-9a-z])")

ORGANIZER_NAME = ""  # stands for an organizer who has not responded


def parse_personal_link(text: str) -> str:
    """Return the key in a personal link, or "" if there is none."""
    match = _KEY_IN_LINK.search(text.strip().lower())
    return match[1] if match else ""


def get_page_caller(request: HttpRequest) -> Caller | None:
    """Return the logged-in user, if any. With ACCESS=open, every visitor is an administrator."""
    return ADMINISTRATOR if settings.IS_OPEN else get_optional_caller(request)


def get_credentials(request: HttpRequest) -> Credentials:
    """Return the visitor's credentials. `?new` ignores the login, so that somebody else can respond in this browser."""
    key = cookies.get_key(request)
    address = get_client_address(request)
    if "new" in request.GET:
        return Credentials(key=key, rate_limit_key=address)
    return Credentials(
        key=key, caller=get_page_caller(request), rate_limit_key=address, visitor_email=get_visitor_email(request)
    )


def get_tab_credentials(request: HttpRequest, aggregate: EventAggregate, name: str | None) -> Credentials:
    """Return the credentials of the participant whom a browser tab shows.

    All tabs share the active key, which changes if somebody else responds in this browser. A tab therefore sends the
    `name` that it shows, which may be ORGANIZER_NAME. If `name` is None, the active key is used.
    """
    credentials = get_credentials(request)
    active = credentials.get_own_participant(aggregate)
    active_name = active.name if active else ORGANIZER_NAME
    is_editing_by_name = "person" in request.GET
    if name is None or name == active_name or is_editing_by_name:
        return credentials
    keys_by_name = get_other_identities(request, aggregate, credentials.caller)
    if name in keys_by_name:
        return replace(credentials, key=keys_by_name[name])
    if name == ORGANIZER_NAME or not active:
        return credentials
    was_renamed = active.former_name == aggregate.resolve_name(name)
    if was_renamed:
        return credentials
    # The tab's participant was removed. Without a key, the tab's next response creates a new participant.
    return Credentials(rate_limit_key=credentials.rate_limit_key)


def get_other_identities(
    request: HttpRequest, aggregate: EventAggregate, caller: Caller | None
) -> dict[str, str | None]:
    """Return the keys that the visitor can switch to, by participant name.

    A name can be ORGANIZER_NAME. The logged-in user needs no key, and has None.
    """
    keys_by_name: dict[str, str | None] = {}
    for key in cookies.get_other_keys(request):
        credentials = Credentials(key=key)
        if participant := credentials.get_own_participant(aggregate):
            keys_by_name.setdefault(participant.name, key)
        elif credentials.is_organizer(aggregate.event):
            keys_by_name.setdefault(ORGANIZER_NAME, key)
    login = Credentials(caller=caller)
    if participant := login.get_own_participant(aggregate):
        keys_by_name.setdefault(participant.name, None)
    elif login.is_organizer(aggregate.event) and is_valid_key(aggregate, cookies.get_key(request)):
        keys_by_name.setdefault(ORGANIZER_NAME, None)  # a guest has responded in the organizer's browser
    return keys_by_name


def is_valid_key(aggregate: EventAggregate, key: str | None) -> bool:
    """Return whether the key belongs to the organizer or to a participant."""
    credentials = Credentials(key=key)
    return credentials.is_organizer(aggregate.event) or credentials.get_own_participant(aggregate) is not None
