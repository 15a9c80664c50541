"""Clients for feeds, CalDAV servers, Google and Microsoft."""
