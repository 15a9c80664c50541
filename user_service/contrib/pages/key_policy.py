"""An organizer's power ends with their login.

Cookies and forms stay in a browser after a logout. So if a login manages an event, nothing that the organizer does
there depends on a key that the browser has:

- The browser gets no key, and loses the organizer's key if it had it: `activate_key` and `refresh_keys`.
- The organizer's answer belongs to whoever manages the event: `get_answer_digest`.
- The key in a booking form opens nothing, and works for one user: `build_booking_digest` and `can_resubmit_booking`.
- After a logout, pages ask for the login instead of a personal link: `has_login` and `belongs_to_login`.

Nor does a browser get a key for any other answer that a login owns, or for someone for whom the organizer answers.
"""

from django.conf import settings
from django.http import HttpRequest, HttpResponse

from user_service.access.models import Caller, Scope
from user_service.contrib.meetings import key_digests
from user_service.contrib.meetings.identifiers import generate_key
from user_service.contrib.meetings.key_digests import KeyDigest
from user_service.contrib.meetings.models import CanceledMeeting, Event, Participant
from user_service.contrib.meetings.permissions import Credentials
from user_service.contrib.pages import cookies


def is_managed_by(event: Event, caller: Caller | None) -> bool:
    """Return whether the caller can manage the event without a key."""
    return Credentials(caller=caller).is_organizer(event)


def activate_key(
    request: HttpRequest, response: HttpResponse, event: Event, key: str | None, caller: Caller | None
) -> None:
    """Make `key` the active one, and keep the browser's other keys. Without an active key, only the login counts."""
    active_key = key if _may_keep(key, event, caller) else None
    other_keys = [other for other in cookies.get_all_keys(request) if _may_keep(other, event, caller)]
    cookies.replace_keys(request, response, event.id, active_key, other_keys)


def refresh_keys(request: HttpRequest, response: HttpResponse, event: Event, caller: Caller | None) -> None:
    """Update the keys of a browser that opens the page of an event."""
    key = cookies.get_key(request)
    can_own_answer = caller is not None and bool(caller.email) and caller.has_scope(Scope.SELF)
    if key is None and not (can_own_answer or is_managed_by(event, caller)):
        # Issue the key now, so that submitting the form twice does not add a second participant.
        activate_key(request, response, event, generate_key(), caller)
    elif not all(_may_keep(other, event, caller) for other in cookies.get_all_keys(request)):
        activate_key(request, response, event, key, caller)


def get_ended_key(event: Event, old: Participant | None, new: Participant, credentials: Credentials) -> str | None:
    """Return the request's key if it opened an answer before that was saved, and now opens neither it nor the event."""
    had_key = old is not None and credentials.matches_key(old.key_digest)
    is_valid = credentials.matches_key(new.key_digest) or credentials.matches_key(event.key_digest)
    return credentials.key if had_key and not is_valid else None


def drop_key(request: HttpRequest, response: HttpResponse, event: Event, key: str) -> None:
    """Remove a key that has ended. The next guest would get it, although other devices may still have it."""
    active_key, keys = cookies.get_key(request), [other for other in cookies.get_all_keys(request) if other != key]
    cookies.replace_keys(request, response, event.id, active_key if active_key in keys else None, keys)


def _may_keep(key: str | None, event: Event, caller: Caller | None) -> bool:
    return not (is_managed_by(event, caller) and Credentials(key=key).is_organizer(event))


def get_answer_digest(event: Event, credentials: Credentials, *, is_for_other: bool) -> KeyDigest | None:
    """Return the `key_digest` for a new answer, or None if it gets the browser's key."""
    if is_for_other:
        return key_digests.generate_unmatched()
    return event.key_digest if credentials.is_organizer(event) else None


def build_booking_digest(form_key: str, caller: Caller) -> KeyDigest:
    """Return the `key_digest` of a booking. The form's key becomes the organizer's, unless a login can manage it."""
    return (
        key_digests.of_form("login", form_key)
        if Credentials(caller=caller).creator_id
        else key_digests.of_key(form_key)
    )


def can_resubmit_booking(earlier: Event | CanceledMeeting, booking: Event) -> bool:
    """Return whether a form has the same user and key as when it booked `earlier`, as far as those are stored."""
    is_same_user = not earlier.creator_id or earlier.creator_id == booking.creator_id
    is_same_key = not earlier.key_digest or earlier.key_digest == booking.key_digest
    return is_same_user and is_same_key


def has_login(event: Event) -> bool:
    """Return whether the organizer can log in to manage the event."""
    return bool(event.creator_id) and not settings.IS_OPEN


def belongs_to_login(event: Event, participant: Participant) -> bool:
    """Return whether the participant can log in to edit their answer. Pages show them no personal link."""
    if participant.owner:
        return not settings.IS_OPEN
    return has_login(event) and event.has_organizer_key(participant)
