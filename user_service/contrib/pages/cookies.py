"""Cookies of the event pages. All but the lists of recent events are scoped to the path of one event."""

import re
from collections.abc import Iterable
from enum import StrEnum
from itertools import islice

from django.http import HttpRequest, HttpResponse

from user_service.access.models import Caller
from user_service.contrib.meetings.identifiers import hash_key, is_key
from user_service.contrib.pages.paths import event_path

KEY_COOKIE = "w2meet_event"  # the active key, of the organizer or of a participant
_OTHER_KEYS_COOKIE = "w2meet_event_others"  # the keys of others who have used this browser
_TIMEZONE_CHOICE_COOKIE = "w2meet_event_clock"  # "event" selects the event's time zone instead of the visitor's
_FLASH_COOKIE = "w2meet_event_saved"
# Not in localStorage, which Safari clears after a week without a visit.
_RECENT_EVENTS_COOKIE = "w2meet_events"
_LOGIN_EVENTS_COOKIE = re.compile(rf"{_RECENT_EVENTS_COOKIE}_[0-9a-f]{{8}}")

MAX_OTHER_KEYS = 20
MAX_RECENT_EVENTS = 100  # a cookie of 1.7 kB
# The longest lifetime that browsers allow. Cookies do not expire with their event, because an update can extend it.
_MAX_AGE_SECONDS = 400 * 24 * 3600
_FLASH_SECONDS = 60
_SEPARATOR = "."
_EVENT_TIMEZONE_CHOICE = "event"


class Flash(StrEnum):
    """What the visitor has just done. `event_flash.html` has the messages."""

    SAVED = "1"  # an answer
    ANSWER_DELETED = "deleted"
    BOOKED = "booked"
    EDITED = "edited"
    RESCHEDULED = "rescheduled"
    DATE_MOVED = "moved"


def get_key(request: HttpRequest) -> str | None:
    """Return the active key for the event of the request's path."""
    key = request.COOKIES.get(KEY_COOKIE, "")
    return key if is_key(key) else None


def get_other_keys(request: HttpRequest) -> list[str]:
    """Return the browser's other keys for the event, the most recently used first."""
    values = request.COOKIES.get(_OTHER_KEYS_COOKIE, "").split(_SEPARATOR)
    return list(islice(filter(is_key, values), MAX_OTHER_KEYS))


def get_all_keys(request: HttpRequest) -> list[str]:
    """Return the active key, if there is one, and then the other keys."""
    return list(filter(None, [get_key(request), *get_other_keys(request)]))


def set_key(request: HttpRequest, response: HttpResponse, event_id: str, key: str) -> None:
    """Make `key` the active one. The previous key moves to the other keys."""
    replace_keys(request, response, event_id, key, get_all_keys(request))


def replace_keys(
    request: HttpRequest, response: HttpResponse, event_id: str, active_key: str | None, keys: Iterable[str]
) -> None:
    """Replace all keys for the event. `keys` may include the active one."""
    if active_key:
        _set_cookie(request, response, KEY_COOKIE, active_key, event_path(event_id))
    elif KEY_COOKIE in request.COOKIES:
        response.delete_cookie(KEY_COOKIE, path=event_path(event_id), samesite="Lax")
    other_keys = [key for key in dict.fromkeys(keys) if key != active_key][:MAX_OTHER_KEYS]
    if other_keys or _OTHER_KEYS_COOKIE in request.COOKIES:
        _set_cookie(request, response, _OTHER_KEYS_COOKIE, _SEPARATOR.join(other_keys), event_path(event_id))


def get_recent_event_ids(request: HttpRequest, caller: Caller | None) -> list[str]:
    """Return the events that this browser has opened under the caller's login or, for a guest, without one."""
    values = request.COOKIES.get(_get_recent_events_cookie(caller), "").lower().split(_SEPARATOR)
    return list(islice(filter(None, values), MAX_RECENT_EVENTS))


def add_recent_event(request: HttpRequest, response: HttpResponse, event_id: str, caller: Caller | None) -> None:
    """Put an event first in the caller's list. A login's list replaces those of others, which limits the cookies."""
    name = _get_recent_events_cookie(caller)
    if name != _RECENT_EVENTS_COOKIE:
        for other_name in _get_login_cookies(request) - {name}:
            response.delete_cookie(other_name, samesite="Lax")
    event_ids = list(dict.fromkeys([event_id, *get_recent_event_ids(request, caller)]))
    _set_cookie(request, response, name, _SEPARATOR.join(event_ids[:MAX_RECENT_EVENTS]), "/")


def forget_events(request: HttpRequest, response: HttpResponse) -> None:
    """Delete all lists of recent events. That of guests has what a user opened before logging in."""
    for name in (_RECENT_EVENTS_COOKIE, *_get_login_cookies(request)):
        response.delete_cookie(name, samesite="Lax")


def _get_login_cookies(request: HttpRequest) -> set[str]:
    return set(filter(_LOGIN_EVENTS_COOKIE.fullmatch, request.COOKIES))


def _get_recent_events_cookie(caller: Caller | None) -> str:
    """Each login has its own list, so that the next person does not see it after a session has expired."""
    if caller is None or caller.email is None:
        return _RECENT_EVENTS_COOKIE
    return f"{_RECENT_EVENTS_COOKIE}_{hash_key(caller.user_id or caller.email)[:8]}"


def prefers_event_timezone(request: HttpRequest) -> bool:
    """Return whether the visitor chose the event's time zone, with `?clock=event` in this request or an earlier one."""
    return request.GET.get("clock", request.COOKIES.get(_TIMEZONE_CHOICE_COOKIE)) == _EVENT_TIMEZONE_CHOICE


def remember_timezone_choice(request: HttpRequest, response: HttpResponse) -> None:
    if "clock" in request.GET:
        choice = request.GET["clock"][: len(_EVENT_TIMEZONE_CHOICE)]  # limits the size of the cookie
        _set_cookie(request, response, _TIMEZONE_CHOICE_COOKIE, choice, request.path)


def get_flash(request: HttpRequest) -> Flash | None:
    value = request.COOKIES.get(_FLASH_COOKIE, "")
    return Flash(value) if value in set(Flash) else None


def set_flash(request: HttpRequest, response: HttpResponse, event_id: str, flash: Flash) -> None:
    """Make the page of the event report once what has happened."""
    _set_cookie(request, response, _FLASH_COOKIE, flash, event_path(event_id), max_age=_FLASH_SECONDS)


def clear_flash(request: HttpRequest, response: HttpResponse) -> None:
    if get_flash(request):
        response.delete_cookie(_FLASH_COOKIE, path=request.path, samesite="Lax")


def _set_cookie(
    request: HttpRequest, response: HttpResponse, name: str, value: str, path: str, max_age: int = _MAX_AGE_SECONDS
) -> None:
    response.set_cookie(name, value, max_age, path=path, secure=request.is_secure(), httponly=True, samesite="Lax")
