"""List the calendars of a Google, Microsoft or CalDAV account, and select which of them to sync."""

import posixpath
import time
from collections.abc import Collection
from dataclasses import replace
from typing import NamedTuple
from urllib.parse import urlsplit

from rest_framework.exceptions import ParseError

from user_service.contrib.calendars import services, store
from user_service.contrib.calendars.connect.providers import get_oauth_app
from user_service.contrib.calendars.connect.services import save_connection
from user_service.contrib.calendars.crypto import decrypt, decrypt_credentials, encrypt_credentials
from user_service.contrib.calendars.exceptions import CalendarListUnavailable, UnknownCalendar
from user_service.contrib.calendars.models import (
    ACCOUNT_KINDS,
    MAX_SELECTED_CALENDARS,
    Calendar,
    CalendarCredentials,
    CalendarKind,
)
from user_service.contrib.calendars.sandbox.clients import caldav, http, oauth
from user_service.contrib.calendars.sandbox.clients.webdav import normalize_path
from user_service.contrib.calendars.sandbox.exceptions import NOT_LISTED, SELECTION_GONE, SyncError, has_reason
from user_service.models import User

LIST_TIMEOUT_SECONDS = 10.0


class CalendarChoice(NamedTuple):
    """A calendar of an account that the user can select for syncing."""

    id: str
    name: str
    is_selected: bool
    is_missing: bool = False  # tells a CalDAV calendar that is gone from a new one with the same name


def has_list_permission(calendar: Calendar, user: User) -> bool:
    """Return whether W2Meet may list the account's calendars. Raise ProviderNotConfigured, CalendarListUnavailable."""
    app = get_oauth_app(calendar.kind)
    try:
        credentials = decrypt_credentials(calendar, user)
    except SyncError as exc:
        raise CalendarListUnavailable(exc.reason) from None
    return not app.list_scope or app.list_scope in str(credentials.get("scope")).split()


def list_choices(email: str, name: str) -> list[CalendarChoice]:
    """Return the calendars of an account.

    Raises:
        UnknownUser, UnknownCalendar: There is no such user, or no such account.
        ProviderNotConfigured: The provider is not configured.
        CalendarListUnavailable: The provider failed, or a CalDAV account has not been synced yet.
    """
    user, calendar = store.get_calendar(email, name, ACCOUNT_KINDS, with_cache=True)
    try:
        if calendar.kind == CalendarKind.CALDAV:
            return _get_caldav_choices(calendar, user)
        return _fetch_oauth_choices(calendar, user)
    except (SyncError, oauth.AccountAccessError) as exc:
        raise CalendarListUnavailable(str(exc)) from None


def _get_caldav_choices(calendar: Calendar, user: User) -> list[CalendarChoice]:
    """Return the calendars that the last sync discovered or missed. The selection may have changed since."""
    sync_state = calendar.sync_state
    if not sync_state.encrypted_names:
        raise CalendarListUnavailable("Its calendars can be chosen after the next successful sync.")
    selected_paths = {normalize_path(url) for url in decrypt_credentials(calendar, user).get("calendars", [])}
    synced_urls = caldav.get_synced_urls(sync_state.caldav_state or {})
    unlisted_names = {item.name for item in calendar.missing if has_reason(item.reason, NOT_LISTED)}
    choices = [
        CalendarChoice(
            url,
            name,
            is_selected=normalize_path(url) in selected_paths if selected_paths else was_selected,
            is_missing=was_selected and url not in synced_urls and name in unlisted_names,
        )
        for url, (name, was_selected) in decrypt(sync_state.encrypted_names, calendar, user).items()
    ]
    return sorted(choices, key=lambda choice: choice.name.casefold())  # some servers list them in random order


def _fetch_oauth_choices(calendar: Calendar, user: User) -> list[CalendarChoice]:
    """Fetch the calendar list from Google or Microsoft, and store any refreshed tokens."""
    credentials = decrypt_credentials(calendar, user)
    client = oauth.AccountClient(
        get_oauth_app(calendar.kind), credentials.copy(), int(time.time()), LIST_TIMEOUT_SECONDS
    )
    names = oauth.list_calendars(client)
    if client.credentials != credentials:
        secret = encrypt_credentials(client.credentials, calendar, user)
        store.change_calendar_if_current(
            user.email, calendar.name, calendar.generation, lambda current: replace(current, secret=secret)
        )

    selected_ids = credentials.get("calendars", [oauth.PRIMARY_CALENDAR])
    # Offer selected calendars even if the provider no longer lists them, so that the user can deselect them.
    for calendar_id in selected_ids:
        names.setdefault(calendar_id, credentials.get("names", {}).get(calendar_id, calendar_id))
    return [CalendarChoice(calendar_id, name, calendar_id in selected_ids) for calendar_id, name in names.items()]


def select_calendars(email: str, name: str, ids: Collection[str]) -> None:
    """Select the calendars of an account to sync. Raise ParseError, or the errors of `list_choices`."""
    selection = {choice.id: choice.name for choice in list_choices(email, name) if choice.id in ids}
    if not 0 < len(selection) <= MAX_SELECTED_CALENDARS:
        raise ParseError(f"Choose 1 to {MAX_SELECTED_CALENDARS} calendars. To leave out the whole account, remove it.")
    _, current = store.get_calendar(email, name)
    if current.kind == CalendarKind.CALDAV:
        services.change_caldav_account(email, name, {"calendars": list(selection)}, host=current.host)
    else:
        calendar = Calendar(name=name, kind=current.kind, tentative=current.tentative, transparent=current.transparent)
        save_connection(email, calendar, selection)


def get_selection_to_keep(email: str, name: str, credentials: CalendarCredentials) -> list[str]:
    """Return the selected calendars of a stored CalDAV account, if `credentials` have its host.

    The user name does not matter, because it may be mistyped. The result is empty for the URL of one calendar in the
    same collection as a selected one, and if the server has none of the selected ones any more. Raise UnknownUser.
    """
    try:
        user, calendar = store.get_calendar(email, name, (CalendarKind.CALDAV,))
        stored = decrypt_credentials(calendar, user)
        url, _ = http.normalize_url(credentials["url"])
        selection = stored.get("calendars", [])
        homes = {posixpath.dirname(normalize_path(selected_url)) for selected_url in selection}
    except UnknownCalendar, SyncError, ValueError:  # a PUT can select a malformed URL
        return []
    is_one_calendar = posixpath.dirname(normalize_path(url)) in homes
    is_same_host = urlsplit(url).hostname == calendar.host
    is_gone = has_reason(calendar.reason, SELECTION_GONE)
    return selection if is_same_host and not (is_one_calendar or is_gone) else []
