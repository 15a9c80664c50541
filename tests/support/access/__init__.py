"""Tokens, the fixtures of the tests with ACCESS=token, and OpenID providers."""
