"""Accounts at a login provider."""
