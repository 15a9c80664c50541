"""An OpenID provider that also returns forged tokens and errors."""

import base64
import functools
import hashlib
import json
import secrets
import time
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from typing import Any
from urllib.parse import parse_qs, urlsplit

import jwt
from cryptography.hazmat.primitives.asymmetric import ec, ed25519, rsa
from cryptography.hazmat.primitives.serialization import Encoding, PublicFormat
from jwt.algorithms import ECAlgorithm, OKPAlgorithm, RSAAlgorithm

from tests.support.api.stub_server import Behavior, StubServer, respond_with

AUDIENCE = "https://w2meet.example.org"
CLIENT_ID = "w2meet"
DISCOVERY = "/.well-known/openid-configuration"
KEYS = "/keys"
TOKEN = "/token"
USERINFO = "/userinfo"

# Keys of unknown kinds, and keys for other purposes.
UNUSABLE_KEYS: list[object] = [
    {"kty": "AKP", "alg": "ML-DSA-44", "kid": "odd", "pub": "AA"},
    {"kty": "EC", "crv": "X", "kid": "odd", "x": "AA", "y": "AA"},
    {"kty": "OKP", "crv": "X25519", "kid": "odd", "use": "enc", "x": "AA"},
    {"kty": "RSA", "kid": "odd", "n": 1},
    {"kty": "oct", "kid": "secret", "k": "AA"},
    7,
]

PrivateKey = rsa.RSAPrivateKey | ec.EllipticCurvePrivateKey | ed25519.Ed25519PrivateKey


@dataclass(frozen=True)
class Key:
    """A key of a provider, for one algorithm."""

    algorithm: str
    private: PrivateKey
    id: str = field(default_factory=lambda: secrets.token_hex(4))

    @property
    def jwk(self) -> dict[str, Any]:
        """The public key (RFC 7517)."""
        public = self.private.public_key()
        if isinstance(public, rsa.RSAPublicKey):
            members = RSAAlgorithm.to_jwk(public, as_dict=True)
        elif isinstance(public, ec.EllipticCurvePublicKey):
            members = ECAlgorithm.to_jwk(public, as_dict=True)
        else:
            members = OKPAlgorithm.to_jwk(public, as_dict=True)
        return {**members, "kid": self.id, "alg": self.algorithm, "use": "sig"}

    @property
    def pem(self) -> bytes:
        """The public key in PEM."""
        return self.private.public_key().public_bytes(Encoding.PEM, PublicFormat.SubjectPublicKeyInfo)

    def sign(self, content: bytes, algorithm: str | None = None) -> bytes:
        """Sign these bytes."""
        return bytes(jwt.get_algorithm_by_name(algorithm or self.algorithm).sign(content, self.private))


@functools.cache
def make_key(algorithm: str, number: int = 0) -> Key:
    """Return a key for an algorithm. Keys are cached by number, since creating one is slow."""
    if algorithm.startswith(("RS", "PS")):
        return Key(algorithm, rsa.generate_private_key(public_exponent=65537, key_size=2048))
    if algorithm.startswith("ES"):
        return Key(algorithm, ec.generate_private_key(ec.SECP384R1() if algorithm == "ES384" else ec.SECP256R1()))
    return Key(algorithm, ed25519.Ed25519PrivateKey.generate())


def base64url(content: bytes) -> str:
    """Encode as base64url without padding."""
    return base64.urlsafe_b64encode(content).rstrip(b"=").decode()


def build_jwt(header: object, payload: object, sign: Callable[[bytes], bytes]) -> str:
    """Return a token with any header and payload: bytes as they are, or anything else as JSON."""
    parts = [part if isinstance(part, bytes) else json.dumps(part).encode() for part in (header, payload)]
    content = ".".join(map(base64url, parts))
    return f"{content}.{base64url(sign(content.encode()))}"


class Provider(StubServer):
    """A provider that follows the specification, unless `path_behaviors` overrides a path.

    `grants` maps a code to the claims of the ID token and the PKCE challenge, as if a user had logged in.
    """

    def __init__(self) -> None:
        super().__init__()
        self.behave = self._route
        self.issuer = self.url
        self.keys = [make_key(algorithm) for algorithm in ("RS256", "ES256", "EdDSA")]
        self.description: dict[str, Any] = {
            "issuer": self.issuer,
            "jwks_uri": self.url + KEYS,
            "authorization_endpoint": f"{self.url}/authorize",
            "token_endpoint": self.url + TOKEN,
        }
        self.other_keys: list[object] = []
        self.path_behaviors: dict[str, Behavior] = {}
        self.grants: dict[str, tuple[dict[str, Any], str]] = {}
        self.userinfo: dict[str, Any] = {}

    @property
    def requested(self) -> list[str]:
        """The paths of all requests, in order."""
        return [urlsplit(received.line.split()[1]).path for received in self.received]

    @property
    def key(self) -> Key:
        """The first key."""
        return self.keys[0]

    def _route(self, connection: Any) -> None:
        """Handle the latest request according to its path."""
        path = self.requested[-1]
        behaviors: dict[str, Callable[[], Behavior]] = {
            DISCOVERY: lambda: respond_with(self.description),
            KEYS: lambda: respond_with({"keys": [*self.other_keys, *(key.jwk for key in self.keys)]}),
            TOKEN: self.redeem,
            USERINFO: lambda: respond_with(self.userinfo),
        }
        behave = self.path_behaviors.get(path) or behaviors.get(path, lambda: respond_with({}, "404 Not Found"))()
        behave(connection)

    def redeem(self) -> Behavior:
        """Exchange a code for tokens, once (RFC 6749, section 4.1.3; RFC 7636, section 4.6)."""
        form = {name: values[0] for name, values in parse_qs(self.received[-1].body.decode()).items()}
        claims, challenge = self.grants.pop(form.get("code", ""), ({}, ""))
        if challenge != base64url(hashlib.sha256(form.get("code_verifier", "").encode()).digest()):
            return respond_with({"error": "invalid_grant"}, "400 Bad Request")
        tokens = {"access_token": "opaque", "token_type": "Bearer", "expires_in": 30}
        return respond_with(tokens | {"id_token": self.sign(claims, typ="JWT")})

    def claims(self, **changes: object) -> dict[str, Any]:
        """Return the claims of a valid access token with changes. None removes a claim."""
        now = int(time.time())
        claims = {
            "iss": self.issuer,
            "aud": AUDIENCE,
            "sub": "ann",
            "client_id": CLIENT_ID,
            "iat": now,
            "exp": now + 600,
            "jti": "the-id",
        }
        return {name: value for name, value in (claims | changes).items() if value is not None}

    def sign(self, claims: object, key: Key | None = None, **header: object) -> str:
        """Return a token with these claims, or with a payload of bytes. None removes a member of the header."""
        key = key or self.key
        members: Mapping[str, object] = {"typ": "at+jwt", "alg": key.algorithm, "kid": key.id} | header
        return build_jwt({name: value for name, value in members.items() if value is not None}, claims, key.sign)

    def token(self, **changes: object) -> str:
        """Return an access token that is valid except for these claims."""
        return self.sign(self.claims(**changes))
