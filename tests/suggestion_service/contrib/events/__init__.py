"""Suggestions for the participants of an event."""
