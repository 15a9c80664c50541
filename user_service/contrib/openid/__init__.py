"""Logins and access tokens from an OpenID Connect provider."""
