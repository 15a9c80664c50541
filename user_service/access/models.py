"""Callers, their scopes and their tokens.

Other releases read the same tokens, so the stored names in `Token.encode` must not change when an attribute is renamed.
"""

from collections.abc import Mapping
from dataclasses import dataclass
from datetime import UTC, datetime
from enum import StrEnum
from typing import ClassVar, NamedTuple, Self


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
class Token:
    """An API token or a browser session. Its secret is never stored.

    Attributes:
        user_id: Empty in a session whose user has not signed up yet.
        hint: The last characters of the secret.
        parent: For a session that was started with a token, the digest of that token. The session ends with it.
        is_provider_verified: Whether an OpenID provider has verified that `account` owns `email`.
        ancestor_ids: The id of the token that created this one, then that of its creator, and so on. Each token has its
            own copy, so that the chain survives the revocation or expiry of a link.
    """

    id: str
    email: str
    user_id: str
    scopes: tuple[str, ...]
    name: str
    created_at: datetime
    expires_at: datetime
    used_at: datetime | None = None
    hint: str = ""
    parent: str = ""
    is_session: bool = False
    is_provider_verified: bool = False
    account: str = ""
    ancestor_ids: tuple[str, ...] = ()

    @property
    def created_by(self) -> str | None:
        """The id of the token that created this one. None for a command, an OpenID login, and releases up to 1.7."""
        return self.ancestor_ids[0] if self.ancestor_ids else None

    @property
    def lineage(self) -> tuple[str, ...]:
        """The token's own id, and those of its ancestors."""
        return self.id, *self.ancestor_ids

    def encode(self) -> dict[str, str]:
        """Return the fields of the stored hash."""
        fields = {
            "id": self.id,
            "email": self.email,
            "user_id": self.user_id,
            "scopes": " ".join(self.scopes),
            "name": self.name,
            "created_at": f"{self.created_at.timestamp():.0f}",
            "expires_at": f"{self.expires_at.timestamp():.0f}",
            "used_at": f"{self.used_at.timestamp():.0f}" if self.used_at else "0",
            "hint": self.hint,
            "parent": self.parent,
            "is_session": str(int(self.is_session)),
            "is_vouched_for": str(int(self.is_provider_verified)),
            "account": self.account,
        }
        if self.ancestor_ids:
            fields["ancestors"] = " ".join(self.ancestor_ids)
        return fields

    @classmethod
    def decode(cls, stored: Mapping[bytes, bytes]) -> Self:
        """Return the token of a stored hash. Fields of later releases are ignored."""
        data = {name.decode(): value.decode() for name, value in stored.items()}
        used_at = int(data["used_at"])
        return cls(
            id=data["id"],
            email=data["email"],
            user_id=data["user_id"],
            scopes=tuple(data["scopes"].split()),
            name=data["name"],
            created_at=datetime.fromtimestamp(int(data["created_at"]), UTC),
            expires_at=datetime.fromtimestamp(int(data["expires_at"]), UTC),
            used_at=datetime.fromtimestamp(used_at, UTC) if used_at else None,
            hint=data.get("hint", ""),
            parent=data.get("parent", ""),
            is_session=data["is_session"] == "1",
            is_provider_verified=data["is_vouched_for"] == "1",
            account=data.get("account", ""),
            ancestor_ids=tuple(data.get("ancestors", "").split()),
        )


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
ADMINISTRATOR = Caller(
    email=None,
    scopes=frozenset(ALL_SCOPES) - {Scope.READ_BOOKINGS},  # `/me` lists them, and older generated clients reject it
    token_id="-",  # noqa: S106
    sees_all=True,
)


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
