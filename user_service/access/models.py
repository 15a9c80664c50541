"""Callers and their scopes."""

from dataclasses import dataclass
from datetime import datetime
from enum import StrEnum
from typing import ClassVar, NamedTuple

from user_service.models import Token


class Scope(StrEnum):
    """A permission that a token grants. `services.scopes.SCOPE_DESCRIPTIONS` explains each of them."""

    SELF = "self"
    FREEBUSY = "freebusy:read"
    FREEBUSY_ALL = "freebusy:read:all"
    READ_USERS = "users:read"
    WRITE_USERS = "users:write"
    BOOKINGS = "bookings"
    READ_BOOKINGS = "bookings:read"


ALL_SCOPES = tuple(scope.value for scope in Scope)
DEFAULT_SCOPES = (Scope.SELF.value, Scope.FREEBUSY.value)
# For each scope, the wider ones that include it.
_WIDER_SCOPES: dict[str, tuple[str, ...]] = {
    Scope.BOOKINGS: (Scope.WRITE_USERS,),
    Scope.READ_BOOKINGS: (Scope.BOOKINGS, Scope.WRITE_USERS),
}


class DescendantPolicy(StrEnum):
    """What becomes of the tokens that a revoked token has created: a rotation keeps them, and a leak ends them."""

    KEEP = "keep"
    END = "end"


@dataclass(frozen=True, slots=True, kw_only=True)
class Caller:
    """The authenticated sender of a request, which is `request.user`.

    Attributes:
        email: None for a program, which has no user of its own.
        token_id: Identifies the credentials in the audit log.
        token: The W2Meet token or session. None for an access token of an OpenID provider.
        expires_at: When the caller's token expires, whoever issued it. None for a login at an OpenID provider.
        is_provider_verified: Whether an OpenID provider has verified that `account` owns `email`.
        sees_all: Whether the caller bypasses all sharing settings.
        user_id: Empty if no user has this email.
        account: The account at an OpenID provider with which the caller logged in. Empty if there is none.
    """

    is_authenticated: ClassVar[bool] = True

    email: str | None
    scopes: frozenset[str]
    token_id: str
    token: Token | None = None
    expires_at: datetime | None = None
    is_provider_verified: bool = False
    sees_all: bool = False
    user_id: str = ""
    account: str = ""

    @property
    def known_scopes(self) -> tuple[str, ...]:
        """The caller's scopes in their standard order, without those that only a later release knows."""
        return tuple(scope for scope in ALL_SCOPES if scope in self.scopes)

    @property
    def is_outsider(self) -> bool:
        """Whether the OpenID provider knows this person, who has no user, may not sign up, and so has no scopes."""
        return self.is_provider_verified and not self.scopes

    def has_scope(self, scope: str) -> bool:
        """Return whether the caller has a scope, or one that includes it."""
        return scope in self.scopes or not self.scopes.isdisjoint(_WIDER_SCOPES.get(scope, ()))

    def is_self(self, email: str) -> bool:
        """Return whether the caller may act as the user with this normalized email."""
        return self.email == email and Scope.SELF in self.scopes


# With ACCESS=open, this is the caller of every request.
ADMINISTRATOR = Caller(email=None, scopes=frozenset(ALL_SCOPES), token_id="-", sees_all=True)  # noqa: S106


def get_administrator() -> Caller:
    """REST framework's UNAUTHENTICATED_USER with ACCESS=open. That setting needs a callable."""
    return ADMINISTRATOR


class IssuedToken(NamedTuple):
    """A new token and its secret, which can be shown only once."""

    secret: str
    token: Token


class CallerProfile(NamedTuple):
    """A caller and their name. `is_stored` is whether a user with their email exists."""

    email: str | None
    name: str | None
    is_stored: bool
    scopes: tuple[str, ...]
