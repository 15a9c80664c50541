"""Fetches and parses untrusted calendars in resource-limited processes.

A malicious file could take over such a process, so this package must not import Django, the settings or the store.
"""
