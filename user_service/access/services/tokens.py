"""Issue and verify tokens, and describe their callers. A browser session is a token in a cookie."""

import secrets
from collections.abc import Collection
from contextlib import suppress
from datetime import datetime, timedelta
from typing import Any

from django.conf import settings
from django.utils import timezone
from django.utils.translation import gettext_lazy
from rest_framework.exceptions import AuthenticationFailed, Throttled

from common.api import authentication
from user_service.access.crypto import generate_secret, hash_secret, is_well_formed
from user_service.access.models import Caller, CallerProfile, IssuedToken, Token
from user_service.exceptions import UnknownUser
from user_service.models import User
from user_service.store import tokens, users

SESSION_DAYS = 7
_HINT_LENGTH = 4
_TIMESTAMP_PRECISION = timedelta(seconds=1)  # of stored tokens
_INVALID_TOKEN = gettext_lazy("This token is not valid. It may be misspelled, expired or revoked.")


def get_caller_profile(caller: Caller) -> CallerProfile:
    name = None
    if caller.email:
        with suppress(UnknownUser):
            name = users.get(caller.email).name
    return CallerProfile(email=caller.email, name=name, is_stored=name is not None, scopes=caller.known_scopes)


def issue_token(email: str, *, name: str, scopes: Collection[str], days: int) -> IssuedToken:
    """Create a token for a user.

    Raises:
        UnknownUser: There is no user with this email.
        TooManyTokens: The user already has the maximum number of tokens and sessions.
    """
    user = users.get_and_ensure_id(email)
    return _create_token(days=days, email=email, user_id=user.id, name=name, scopes=tuple(scopes))


def start_session(caller: Caller, secret: str = "") -> IssuedToken:
    """Create a session with the email and the scopes of a caller, or raise TooManyTokens.

    If the caller logged in with a W2Meet token, pass its secret. The session then ends with that token at the latest.
    """
    assert caller.email is not None, "a program cannot log in"
    parent = caller.token
    return _create_token(
        days=SESSION_DAYS,
        max_expiry=parent.expires_at if parent else None,
        email=caller.email,
        user_id=parent.user_id if parent else "",
        scopes=caller.known_scopes,
        name="A browser",
        parent=hash_secret(secret) if parent else "",
        is_session=True,
        is_provider_verified=caller.is_provider_verified,
        account=caller.account,
    )


def _create_token(*, days: int, max_expiry: datetime | None = None, **fields: Any) -> IssuedToken:
    now = timezone.now().replace(microsecond=0)
    expires_at = now + timedelta(days=days)
    if max_expiry:
        expires_at = min(expires_at, max_expiry)
    secret = generate_secret()
    token = Token(id=secrets.token_hex(8), hint=secret[-_HINT_LENGTH:], created_at=now, expires_at=expires_at, **fields)
    tokens.create(token, hash_secret(secret))
    return IssuedToken(secret, token)


def verify_token(secret: str) -> Caller:
    """Return the caller with this W2Meet token or session, and count the request towards their rate limit.

    Raises:
        AuthenticationFailed: The token is malformed, unknown, expired or revoked.
        Throttled: The caller has exceeded the rate limit.
    """
    lookup = tokens.look_up(hash_secret(secret), settings.RATE_PER_MINUTE) if is_well_formed(secret) else None
    if lookup is None:
        raise AuthenticationFailed(_INVALID_TOKEN)
    token, user, wait_milliseconds = lookup
    authentication.audit_token_id.set(token.id)
    if not _is_valid_for(token, user):
        raise AuthenticationFailed(_INVALID_TOKEN)
    enforce_rate_limit(wait_milliseconds)
    return Caller(
        email=token.email,
        scopes=frozenset(token.scopes),
        token_id=token.id,
        token=token,
        is_provider_verified=token.is_provider_verified,
        user_id=user.id if user else "",
        account=token.account,
    )


def _is_valid_for(token: Token, user: User | None) -> bool:
    """Return whether a token is valid for `user`, the current owner of its email. None means that there is none."""
    if not token.is_provider_verified:
        return user is not None and user.id == token.user_id
    if user is None:
        return True  # the caller has yet to sign up
    if user.accounts and not token.account:
        return False  # the session is from release 1.4 or earlier, which admitted any account with this email
    if user.id == token.user_id:
        return True
    # The provider verified the email when the session started, so the session is valid for a user who existed then.
    # A user who was created later may be another person.
    return user.created_at < token.created_at + _TIMESTAMP_PRECISION


def enforce_rate_limit(wait_milliseconds: int) -> None:
    """Raise Throttled if the store has reported that the caller must wait."""
    if wait_milliseconds:
        raise Throttled(wait_milliseconds / 1000)
