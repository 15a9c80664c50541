"""The identity of a caller according to the OpenID provider."""

import re
from dataclasses import dataclass
from datetime import datetime

# An account id is `NAMESPACE-DIGEST`. The namespace is a hash of the issuer and the audience, because one person may
# have a different subject for each. The digest is a hash of the subject.
ACCOUNT_ID_PATTERN = re.compile(r"[0-9a-f]{8}-[0-9a-f]{24}")


@dataclass(frozen=True, slots=True)
class Claims:
    """The verified claims of an ID token or access token.

    Attributes:
        subject: The `sub` claim.
        account: The account id, derived from issuer, audience and subject.
        email: The verified, normalized email. None for a machine client, or if the email is not verified.
        scopes: All scopes of an access token, including those that W2Meet does not know.
        token_id: Identifies the token in the audit log. It is not a secret.
        expires_at: When an access token is no longer accepted. None for an ID token, which only proves a login.
    """

    subject: str
    account: str
    email: str | None
    scopes: frozenset[str]
    token_id: str
    expires_at: datetime | None = None
