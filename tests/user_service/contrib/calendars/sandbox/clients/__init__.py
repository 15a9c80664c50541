"""Tests of the clients for feeds and CalDAV servers."""
