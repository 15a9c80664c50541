"""Issue, verify and revoke tokens, and describe their callers. A browser session is a token in a cookie."""

import secrets
from collections.abc import Collection, Iterable, Iterator
from contextlib import suppress
from dataclasses import replace
from datetime import datetime, timedelta
from typing import Any

from django.conf import settings
from django.utils import timezone
from django.utils.translation import gettext_lazy
from rest_framework.exceptions import AuthenticationFailed, Throttled

from common.api import authentication
from common.exceptions import ServiceUnavailable
from common.monitoring import audit
from common.web.i18n import get_language_tag
from user_service.access.crypto import generate_secret, hash_secret, is_well_formed
from user_service.access.models import Caller, CallerProfile, DescendantPolicy, IssuedToken
from user_service.access.services.scopes import reject_outsider
from user_service.audit import identify_token, identify_user, look_up_user
from user_service.exceptions import TokenHasDescendants, UnknownToken, UnknownUser
from user_service.models import Token, User
from user_service.store import tokens, users

SESSION_DAYS = 7
# Rotation makes the chain of a token's ancestors grow forever. See `_build_ancestor_ids` for what remains beyond this.
RECENT_ANCESTORS = 100
_HINT_LENGTH = 4
_TIMESTAMP_PRECISION = timedelta(seconds=1)  # of stored tokens
_INVALID_TOKEN = gettext_lazy("This token is not valid. It may be misspelled, expired or revoked.")


def get_caller_profile(caller: Caller) -> CallerProfile:
    name = None
    if caller.email:
        with suppress(UnknownUser):
            name = users.get(caller.email).name
    return CallerProfile(email=caller.email, name=name, is_stored=name is not None, scopes=caller.known_scopes)


def issue_token(
    email: str, *, name: str, scopes: Collection[str], days: int, creator: Caller | None = None
) -> IssuedToken:
    """Create a token for a user. Without a `creator`, as in a command, this writes no audit entry.

    The token may outlive that of its creator, because that is how tokens are rotated.

    Raises:
        AuthenticationFailed: The creator's token has just been revoked.
        UnknownUser: There is no user with this email.
        TooManyTokens: The user already has the maximum number of tokens and sessions.
    """
    user = users.get_and_ensure_id(email)
    ancestor_ids = _build_ancestor_ids(creator) if creator else ()
    issued = _create_token(
        days=days, email=email, user_id=user.id, name=name, scopes=tuple(scopes), ancestor_ids=ancestor_ids
    )
    if creator is None:
        return issued
    # Check after the write. Then either this sees a concurrent revocation, or `revoke_descendants` sees the new token.
    if creator.token and creator.token_id not in _get_stored_ids(email):
        with suppress(UnknownToken):
            tokens.revoke(email, issued.token.id)
        raise AuthenticationFailed(_INVALID_TOKEN)
    _log_change("created", creator, user.id, issued.token.id)
    return issued


def start_session(caller: Caller, secret: str = "") -> IssuedToken:
    """Create a session with the email and the scopes of a caller. Raise SignUpDisabled or TooManyTokens.

    It expires with the caller's token at the latest. If that is a W2Meet token, pass its secret, so that revoking it
    ends the session too. The active language becomes that of the user's emails.
    """
    assert caller.email is not None, "a program cannot log in"
    reject_outsider(caller)
    parent = caller.token
    session = _create_token(
        days=SESSION_DAYS,
        max_expiry=caller.expires_at,
        email=caller.email,
        user_id=parent.user_id if parent else "",
        scopes=caller.known_scopes,
        name="A browser",
        parent=hash_secret(secret) if parent else "",
        is_session=True,
        is_provider_verified=caller.is_provider_verified,
        account=caller.account,
        ancestor_ids=_build_ancestor_ids(caller) if parent else (),
    )
    _log_change("created", caller, caller.user_id, session.token.id)
    with suppress(UnknownUser, ServiceUnavailable):  # neither must prevent the login
        users.transform(caller.email, lambda user: replace(user, language=get_language_tag()))
    return session


def end_session(secret: str) -> Token | None:
    """Revoke the session with this secret and return it, or return None if there is none.

    This does not count towards the rate limit, which must not keep anyone from logging out.
    """
    session = tokens.get_by_digest(hash_secret(secret)) if is_well_formed(secret) else None
    if session is None or not session.is_session:
        return None
    user = look_up_user(session.email)
    with suppress(UnknownToken):  # it has just expired, or was revoked
        tokens.revoke(session.email, session.id)
        audit.log_token_change("revoked", session.id, [user, identify_token(session.id)])
    return session


def _build_ancestor_ids(creator: Caller) -> tuple[str, ...]:
    """Return the ancestors of a token that this caller creates.

    Beyond RECENT_ANCESTORS, only the first token of the chain and those that are still valid remain. So even a long
    chain cannot hide a token from `revoke_descendants` of a valid one.
    """
    if creator.token is None:  # an access token of an OpenID provider
        return (creator.token_id,)
    chain = creator.token.lineage
    recent, older = chain[:RECENT_ANCESTORS], chain[RECENT_ANCESTORS:]
    if not older:
        return recent
    kept_ids = {chain[-1], *_get_stored_ids(creator.token.email)}
    return (*recent, *(token_id for token_id in older if token_id in kept_ids))


def _get_stored_ids(email: str) -> set[str]:
    return {token.id for token in tokens.get_all(email)}


def _create_token(*, days: int, max_expiry: datetime | None = None, **fields: Any) -> IssuedToken:
    now = timezone.now().replace(microsecond=0)
    expires_at = now + timedelta(days=days)
    if max_expiry:
        expires_at = min(expires_at, max_expiry)
    secret = generate_secret()
    token = Token(id=secrets.token_hex(8), hint=secret[-_HINT_LENGTH:], created_at=now, expires_at=expires_at, **fields)
    tokens.create(token, hash_secret(secret))
    return IssuedToken(secret, token)


def revoke_own_token(caller: Caller, token_id: str, descendants: DescendantPolicy | None = None) -> None:
    """Revoke a token or a session of the caller, and write audit entries.

    Raises:
        UnknownToken: The caller has no such token.
        TokenHasDescendants: The request needs `descendants`, because it may be a rotation or the answer to a leak.
    """
    email, own = caller.email or "", caller.token
    if descendants is None and own and not own.is_session and token_id in own.lineage:
        _check_no_other_descendants(own, token_id)
        descendants = DescendantPolicy.END  # also those that are created from now on

    if descendants is DescendantPolicy.KEEP:
        tokens.revoke(email, token_id)
        _log_change("revoked", caller, caller.user_id, token_id)
        return
    spares_nothing = descendants is DescendantPolicy.END and token_id == caller.token_id
    for revoked_id in revoke_token(email, token_id, None if spares_nothing else caller):
        _log_change("revoked", caller, caller.user_id, revoked_id)


def _check_no_other_descendants(own: Token, token_id: str) -> None:
    """Raise if the token has valid descendants. `own` and its descendants count only if it is that token."""
    valid = tokens.get_all(own.email)
    if token_id not in {token.id for token in valid}:
        raise UnknownToken(own.email, token_id)
    others = [token for token in select_descendants(valid, token_id) if not token.is_session]
    if token_id != own.id:
        others = [token for token in others if own.id not in token.lineage]
    if others:
        raise TokenHasDescendants(others)


def revoke_token(email: str, token_id: str, caller: Caller | None = None) -> Iterator[str]:
    """Revoke a token and its `select_descendants`, and yield the id of each afterwards. Raise UnknownToken."""
    stored = tokens.get_stored(email)
    target = next((token for token in stored if token.id == token_id), None)
    if target is None:
        raise UnknownToken(email, token_id)
    # The token goes after its descendants, so that a request that fails halfway can be repeated.
    yield from _revoke_each([*select_descendants(stored, token_id, caller), target])
    yield from revoke_descendants(email, token_id, caller)


def revoke_descendants(email: str, token_id: str, caller: Caller | None = None) -> Iterator[str]:
    """Like `revoke_token`, for a token that has ended. This includes what its descendants create in the meantime."""
    while descendants := select_descendants(tokens.get_stored(email), token_id, caller):
        yield from _revoke_each(descendants)


def select_descendants(candidates: Iterable[Token], token_id: str, caller: Caller | None = None) -> list[Token]:
    """Return the tokens and sessions that end with a token: those that it has created, directly or through others.

    A caller who descends from the token, or is that token, keeps itself and what it has created: that is a rotation.
    A session stands for the token that started it, unless that is the one to revoke.
    """
    descendants = [token for token in candidates if token_id in token.ancestor_ids]
    own = caller.token if caller else None
    if own is None or token_id not in own.lineage:
        return descendants
    is_login_spared = bool(own.parent) and token_id not in (own.id, own.created_by)
    spared_id = own.created_by if is_login_spared else own.id
    return [token for token in descendants if spared_id not in token.lineage]


def _revoke_each(targets: Iterable[Token]) -> Iterator[str]:
    for token in targets:
        try:
            tokens.revoke(token.email, token.id)
        except UnknownToken:  # someone else was faster
            continue
        yield token.id


def _log_change(outcome: str, caller: Caller, user_id: str, token_id: str) -> None:
    audit.log_token_change(outcome, caller.token_id, [identify_user(user_id), identify_token(token_id)])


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
        expires_at=token.expires_at,
        is_provider_verified=token.is_provider_verified,
        user_id=user.id if user else "",
        account=token.account,
    )


def _is_valid_for(token: Token, user: User | None) -> bool:
    """Return whether a token is valid for `user`, the current owner of its email. None means that there is none."""
    if not token.is_provider_verified:
        return user is not None and user.id == token.user_id
    if user is None:
        return bool(settings.SIGN_UP)
    if user.accounts and token.account not in user.accounts:
        # The user has moved to an email with which someone else had logged in, or the session is so old that it was
        # given to any account with this email.
        return False
    if user.id == token.user_id:
        return True
    # The provider verified the email when the session started, so the session is valid for a user who existed then.
    # A user who was created later may be another person.
    return user.created_at < token.created_at + _TIMESTAMP_PRECISION


def enforce_rate_limit(wait_milliseconds: int) -> None:
    """Raise Throttled if the store has reported that the caller must wait."""
    if wait_milliseconds:
        raise Throttled(wait_milliseconds / 1000)
