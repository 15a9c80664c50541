"""Settings of logins at an OpenID provider."""

from common import env

# The OpenID provider whose access tokens are accepted, and the audience that they must have.
OIDC_ISSUER = env.issuer("OIDC_ISSUER")
OIDC_AUDIENCE = env.string("OIDC_AUDIENCE", "")
# The OAuth client for logins. Without a secret, it is a public client.
OIDC_CLIENT_ID = env.string("OIDC_CLIENT_ID", "")
OIDC_CLIENT_SECRET = env.string("OIDC_CLIENT_SECRET", "")
# Accept emails that the provider does not call verified or unverified: only for one where users cannot choose theirs.
OIDC_TRUST_EMAIL = env.boolean("OIDC_TRUST_EMAIL", default=False)

# How long a browser may take at a provider, to log in or to connect a calendar.
LOGIN_SECONDS = 600
