"""Authenticate callers by the tokens of the OpenID provider."""

import logging

from django.conf import settings

from common.api.authentication import audit_token_id
from user_service.access.models import DEFAULT_SCOPES, Caller, Scope
from user_service.access.services.scopes import SCOPE_DESCRIPTIONS
from user_service.access.services.tokens import enforce_rate_limit
from user_service.contrib.openid import store
from user_service.contrib.openid.exceptions import AccountMismatch
from user_service.contrib.openid.models import Claims
from user_service.contrib.openid.tokens import verify_access_token
from user_service.store import tokens

logger = logging.getLogger("user_service.access.authentication")  # operators filter failed logins by this name


def authenticate_token(token: str) -> Caller:
    """Verify an access token and return its caller."""
    return authenticate_claims(verify_access_token(token))


def authenticate_claims(claims: Claims) -> Caller:
    """Return the caller for verified claims, and count the request against their rate limit.

    Raises:
        AccountMismatch: The email belongs to a user who is linked to a different account.
        Throttled: The caller has exceeded the rate limit.
    """
    audit_token_id.set(claims.token_id)
    try:
        user = store.get_user_for_account(claims.account, claims.email) if claims.email else None
    except AccountMismatch:
        logger.warning(
            "Rejected the account %s. Its subject at the OpenID provider is %r.", claims.account, claims.subject
        )
        raise
    email = user.email if user else claims.email
    enforce_rate_limit(tokens.count_request(email or f"program:{claims.subject}", settings.RATE_PER_MINUTE))

    scopes = claims.scopes & SCOPE_DESCRIPTIONS.keys()
    if email is None:  # a machine client has no user of its own, and gets no default scopes
        scopes -= {Scope.SELF}
    elif user is None and not settings.SIGN_UP:
        scopes = frozenset()
    elif not scopes:
        scopes = frozenset(DEFAULT_SCOPES)
    return Caller(
        email=email,
        scopes=scopes,
        token_id=claims.token_id,
        expires_at=claims.expires_at,
        is_provider_verified=email is not None,
        user_id=user.id if user else "",
        account=claims.account,
    )
