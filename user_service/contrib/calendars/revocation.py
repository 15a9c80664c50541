"""Revoke W2Meet's access to the Google and Microsoft accounts of deleted calendars."""

import logging
from collections.abc import Iterable
from http import HTTPStatus

import requests

from user_service.audit import identify_user
from user_service.contrib.calendars.connect.providers import get_oauth_app
from user_service.contrib.calendars.crypto import decrypt_credentials
from user_service.contrib.calendars.exceptions import ProviderNotConfigured
from user_service.contrib.calendars.models import OAUTH_KINDS, Calendar, CalendarKind
from user_service.contrib.calendars.sandbox.clients.oauth import PROVIDER_NAMES, OAuthClient
from user_service.contrib.calendars.sandbox.exceptions import UserActionRequired
from user_service.models import User

logger = logging.getLogger(__name__)


class _RevocationError(Exception):
    """A token stays valid. The message is the reason."""


def revoke_for_deleted_user(*, user: User, calendars: list[bytes], **kwargs: object) -> None:
    revoke_access(user, map(Calendar.decode, calendars))


def revoke_access(user: User, calendars: Iterable[Calendar]) -> None:
    """Revoke the tokens of deleted calendars. Log a warning for each one that stays valid, instead of raising."""
    network_error = ""
    for calendar in calendars:
        if calendar.kind not in OAUTH_KINDS:
            continue
        try:
            _revoke_token(user, calendar, network_error)
        except requests.RequestException as exc:
            network_error = f"the request failed with {type(exc).__name__}"
            _log_failure(user, calendar, network_error)
        except _RevocationError as exc:
            _log_failure(user, calendar, str(exc))


def _revoke_token(user: User, calendar: Calendar, network_error: str) -> None:
    """Revoke a calendar's token, if it has one. After a `network_error`, fail without waiting for another timeout."""
    try:
        token = decrypt_credentials(calendar, user).get("refresh_token")
    except UserActionRequired:
        raise _RevocationError("CALENDAR_KEYS cannot decrypt its token") from None
    if not token:
        return
    if calendar.kind == CalendarKind.MICROSOFT:
        raise _RevocationError("Microsoft has no endpoint for that")
    if network_error:
        raise _RevocationError(network_error)
    try:
        app = get_oauth_app(calendar.kind)
    except ProviderNotConfigured:
        raise _RevocationError("GOOGLE_CLIENT_ID and GOOGLE_CLIENT_SECRET are not both set") from None

    response = OAuthClient(app).request("POST", app.revoke_url, data={"token": token}, withhold_token=True)
    was_already_invalid = response.status_code == HTTPStatus.BAD_REQUEST and "invalid_token" in response.text
    if response.status_code != HTTPStatus.OK and not was_already_invalid:
        raise _RevocationError(f"Google responded with {response.status_code}")
    logger.info("Revoked a token at Google.")


def _log_failure(user: User, calendar: Calendar, reason: str) -> None:
    message = "Access to the %s account of %s was not revoked: %s. The user can revoke it there."
    logger.warning(message, PROVIDER_NAMES[calendar.kind], identify_user(user.id), reason)
