"""Settings for OpenID Connect."""

from common.config import env

# The OpenID provider whose access tokens are accepted, and the audience that they must have.
OIDC_ISSUER = env.issuer("OIDC_ISSUER")
OIDC_AUDIENCE = env.string("OIDC_AUDIENCE", "")
# The OAuth client for logins. Without a secret, it is a public client.
OIDC_CLIENT_ID = env.string("OIDC_CLIENT_ID", "")
OIDC_CLIENT_SECRET = env.string("OIDC_CLIENT_SECRET", "")
# Accept emails without an `email_verified` claim. Safe only if users cannot choose their email at the provider.
OIDC_TRUST_EMAIL = env.boolean("OIDC_TRUST_EMAIL", default=False)
