"""Emails to users who are logged in."""
