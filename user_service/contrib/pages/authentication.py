"""Identify the visitor of an event page, by their session and by the keys in their cookies."""

import re
from dataclasses import replace

from django.conf import settings
from django.http import HttpRequest

from common.contrib.pages.cookies import get_visitor_email
from user_service.access.authentication import get_optional_caller
from user_service.access.models import ADMINISTRATOR, Caller
from user_service.contrib.events.authentication import get_client_address
from user_service.contrib.meetings import store as event_store
from user_service.contrib.meetings.identifiers import KEY_LENGTH, normalize_name
from user_service.contrib.meetings.models import EventAggregate
from user_service.contrib.meetings.permissions import Credentials
from user_service.contrib.pages import cookies

# A key follows a "#", which email clients may have URL-encoded once or several times.
_KEY_IN_LINK = re.compile(rf"(?:^|#|%(?:25)*23)([0-9a-z]{{{KEY_LENGTH}}})(?![0-9a-z])")

ORGANIZER_NAME = ""  # stands for the organizer, who need not have answered


def parse_personal_link(text: str) -> str:
    """Return the key in a personal link, or "" if there is none."""
    match = _KEY_IN_LINK.search(text.strip().lower())
    return match[1] if match else ""


def get_page_caller(request: HttpRequest) -> Caller | None:
    """Return the logged-in user, if any. With ACCESS=open, every visitor is an administrator."""
    return ADMINISTRATOR if settings.IS_OPEN else get_optional_caller(request)


def get_credentials(request: HttpRequest) -> Credentials:
    """Return all that authorizes a request: its tab's key and the login, even if these belong to two people."""
    if get_sent_tab_name(request) is None:
        return _get_active_credentials(request)
    assert request.resolver_match
    aggregate = event_store.get(request.resolver_match.kwargs["event_id"])
    return replace(get_visitor_credentials(request, aggregate), is_caller_someone_else=False)


def get_visitor_credentials(request: HttpRequest, aggregate: EventAggregate, name: str | None = None) -> Credentials:
    """Return the credentials of the tab's person. `name` stands in for a missing parameter `as`.

    A form with `new_guest` is a guest's unless it has the organizer's name. `?person=` uses a login that may edit.
    """
    sent_name = get_sent_tab_name(request)
    credentials = get_tab_credentials(request, aggregate, name if sent_name is None else sent_name)
    if credentials.is_organizer(aggregate.event):
        namesake = aggregate.get_participant(request.POST.get("name", ""))
        is_own_name = namesake is not None and namesake is credentials.get_visitor(aggregate)
        if "new_guest" in request.POST and not is_own_name:  # another tab has switched to the organizer
            is_organizers_login = Credentials(caller=credentials.caller).is_organizer(aggregate.event)
            caller = None if is_organizers_login else credentials.caller
            return replace(credentials, key=None, caller=caller, is_caller_someone_else=False)
    elif "person" in request.GET and credentials.is_caller_someone_else:
        login = replace(credentials, key=None, is_caller_someone_else=False)
        edited = aggregate.get_participant(request.GET.get("person", ""))
        if login.is_organizer(aggregate.event) or (edited and login.is_participant(edited)):
            return login
    return credentials


def _prefer_key(aggregate: EventAggregate, credentials: Credentials) -> Credentials:
    """Return credentials that identify one person. In a poll, that is the owner of the key, whoever is logged in."""
    if not aggregate.event.rules.takes_answers or credentials.caller in (None, ADMINISTRATOR):
        return credentials
    key, login = Credentials(key=credentials.key), Credentials(caller=credentials.caller)
    if key.is_organizer(aggregate.event):
        is_someone_else = not login.is_organizer(aggregate.event)
    else:
        is_someone_else = key.get_visitor(aggregate) not in (None, login.get_visitor(aggregate))
    return replace(credentials, is_caller_someone_else=is_someone_else)


def _get_active_credentials(request: HttpRequest) -> Credentials:
    """Return the active key and the login. `?new` ignores the login, so that somebody else can answer."""
    key = cookies.get_key(request)
    address = get_client_address(request)
    if "new" in request.GET:
        return Credentials(key=key, rate_limit_key=address)
    return Credentials(
        key=key, caller=get_page_caller(request), rate_limit_key=address, visitor_email=get_visitor_email(request)
    )


def get_sent_tab_name(request: HttpRequest) -> str | None:
    """Return the parameter `as`, which event-tab.js adds to the links and forms of a poll."""
    return request.POST.get("as", request.GET.get("as"))


def get_tab_name(aggregate: EventAggregate, credentials: Credentials) -> str | None:
    """Return the name by which a tab asks for these credentials again, or None if they identify nobody."""
    if credentials.is_organizer(aggregate.event):
        return ORGANIZER_NAME
    participant = credentials.get_visitor(aggregate)
    return participant.name if participant else None


def get_tab_names(request: HttpRequest, aggregate: EventAggregate) -> list[str]:
    """Return the tab names of everyone for whom this browser can act."""
    names = (get_tab_name(aggregate, credentials) for credentials in _get_all_credentials(request, aggregate))
    return [name for name in dict.fromkeys(names) if name is not None]


def get_tab_credentials(request: HttpRequest, aggregate: EventAggregate, name: str | None) -> Credentials:
    """Return the credentials of the person to whom a browser tab belongs.

    All tabs share the active key, which changes if somebody else answers in this browser. A tab therefore sends a
    `name`, which selects one of the browser's keys or its login. If `name` is None, the active key is used.

    If that person is gone, the tab belongs to nobody, and its next answer creates a new participant.
    """
    if name is not None and (credentials := find_credentials(request, aggregate, name)):
        return credentials
    active = _get_active_credentials(request)
    if name is None:
        return _prefer_key(aggregate, active)
    for credentials in (active, replace(active, key=None)):
        if get_tab_name(aggregate, credentials) is None:
            return credentials
    return Credentials(rate_limit_key=active.rate_limit_key)


def find_credentials(request: HttpRequest, aggregate: EventAggregate, name: str) -> Credentials | None:
    """Return the credentials that this browser has for a participant, even a renamed one, or for ORGANIZER_NAME."""
    normalized_name = normalize_name(name)
    renamed = None
    for credentials in _get_all_credentials(request, aggregate):
        if name == ORGANIZER_NAME:
            if credentials.is_organizer(aggregate.event):
                return credentials
        elif participant := credentials.get_visitor(aggregate):
            if normalize_name(participant.name) == normalized_name:
                return credentials
            if participant.former_name == aggregate.resolve_name(name):
                renamed = renamed or credentials
    return renamed


def _get_all_credentials(request: HttpRequest, aggregate: EventAggregate) -> list[Credentials]:
    """Return the login with each of the browser's keys, the active one first, and then with none."""
    active = _get_active_credentials(request)
    keys = [active.key, *cookies.get_other_keys(request), None]
    return [_prefer_key(aggregate, replace(active, key=key)) for key in keys]


def get_identities(request: HttpRequest, aggregate: EventAggregate) -> dict[str, str | None]:
    """Return the keys that the visitor can switch to, by participant name.

    A name can be ORGANIZER_NAME. The logged-in user needs no key, and has None.
    """
    keys_by_name: dict[str, str | None] = {}
    login = Credentials(caller=get_page_caller(request))
    for credentials in [*(Credentials(key=key) for key in cookies.get_all_keys(request)), login]:
        if participant := credentials.get_visitor(aggregate):
            keys_by_name.setdefault(participant.name, credentials.key)
        elif credentials.is_organizer(aggregate.event):
            keys_by_name.setdefault(ORGANIZER_NAME, credentials.key)
    return keys_by_name


def is_valid_key(aggregate: EventAggregate, key: str | None) -> bool:
    """Return whether the key belongs to the organizer or to a participant, even one who has declined."""
    credentials = Credentials(key=key)
    return credentials.is_organizer(aggregate.event) or credentials.get_visitor(aggregate) is not None
